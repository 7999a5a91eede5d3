// What a call of the library fails with: etcd's own words and code, and its own name for the error.
//
// The words are what the server sent; nothing is added to them, because programs search for them.
// Where a connection could not be made, `cause` says why.

import { Code, codeName, Errors, type StatusCode, TENANT_NO_SPACE } from '../../base/errors.js';
import type { GrpcStatus } from '../../wire/grpc.js';

/** etcd's names of its errors: `leaseNotFound`, `compacted`, `permissionDenied`, … */
export type Reason = keyof typeof Errors | ClientReason;

/** Errors outside etcd's table. Those without a name of their own have that of their gRPC code. */
export type ClientReason =
  | keyof typeof Code
  | 'accountFailed'
  | 'closed'
  | 'conflict'
  | 'differentClusters'
  | 'fellBehind'
  | 'keyExists'
  | 'locked'
  | 'lockLost'
  | 'released'
  | 'restored'
  | 'sessionClosed'
  | 'tooManyClients';

export interface ClientStatus extends Omit<GrpcStatus, 'rejectedFor'> {
  readonly reason?: Reason;
  readonly compactRevision?: number | undefined;
  readonly hint?: string | undefined;
}

export class EtcdError extends Error {
  override readonly name = 'EtcdError';
  /** gRPC status code: 5 for NotFound. */
  readonly code: StatusCode;
  /** Undefined only for an `etcdserver:` error that this version does not know. */
  readonly reason: Reason | undefined;
  /** With `compacted`: the oldest revision that can still be read. */
  declare readonly compactRevision?: number;
  /** From a tenant's rate limit: the time after which a request is admitted again. */
  declare readonly retryAfterMs?: number;
  /**
   * The cause and the remedy: of a lock's or a campaign's timeout, and of a refused `auth.enable()`.
   * If no endpoint is connected: a line for each, with the cause and the option to set.
   */
  declare readonly hint?: string;

  constructor(status: ClientStatus, cause?: unknown) {
    super(status.message, cause === undefined ? undefined : { cause });
    this.code = status.code;
    this.reason = status.reason ?? REASONS.get(status.message) ?? reasonOfCode(status);
    if (status.compactRevision !== undefined) this.compactRevision = status.compactRevision;
    if (status.retryAfterMs !== undefined) this.retryAfterMs = status.retryAfterMs;
    if (status.hint !== undefined) this.hint = status.hint;
  }

  /** The code's name as Go prints it: `NotFound`. */
  get codeName(): string {
    return codeName(this.code);
  }
}

const REASONS: ReadonlyMap<string, Reason> = new Map(
  (Object.keys(Errors) as (keyof typeof Errors)[]).map((reason) => [
    Errors[reason].message,
    reason,
  ]),
);

/** A refusal of this library, before anything is sent. */
export function invalidArgument(message: string): EtcdError {
  return new EtcdError({ code: Code.invalidArgument, message: `etcdclient: ${message}` });
}

export function clientError(code: StatusCode, reason: Reason, message: string): EtcdError {
  return new EtcdError({ code, reason, message: `etcdclient: ${message}` });
}

/** A hint about the connection takes precedence. */
export function withHint(error: EtcdError, hint: string): EtcdError {
  if (error.hint !== undefined) return error;
  return new EtcdError({ ...error, message: error.message, hint } as ClientStatus, error.cause);
}

/**
 * Resolve a promise with this to reject it from a callback. V8 then adds the functions that await
 * that promise to the stack trace, so a call that succeeds pays nothing for it.
 */
export async function rejection(error: unknown): Promise<never> {
  // A promise takes one microtask to follow the one that resolves it.
  await undefined;
  await undefined;
  if (error instanceof EtcdError) (Error as V8Error).captureStackTrace?.(error);
  throw error;
}

type V8Error = { captureStackTrace?(error: Error): void };

export function hasReason(error: unknown, ...reasons: readonly Reason[]): error is EtcdError {
  return error instanceof EtcdError && reasons.some((reason) => reason === error.reason);
}

/** Whether a tenant's `max-keys` or `max-bytes` has rejected a write. */
export function exceedsQuota(error: unknown): boolean {
  return error instanceof EtcdError && /tenant \S+ exceeded its quota/.test(error.message);
}

function reasonOfCode({ code, message }: GrpcStatus): Reason | undefined {
  // The gRPC channel ends the calls in flight with this text.
  if (message === 'grpc: the client connection is closing') return 'closed';
  if (message.startsWith(TENANT_NO_SPACE)) return 'noSpace';
  if (message.startsWith('etcdserver: ')) return undefined;
  return (Object.keys(Code) as (keyof typeof Code)[]).find((name) => Code[name] === code);
}
