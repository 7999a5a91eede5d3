// What watches, renewals and lines need of whoever makes their calls: the client's connection, or
// the server itself, where its own Lock and Election services call its other methods. A client
// needs a little more.

import { Code } from '../../base/errors.js';
import type { Address, Clock, Random, Timers } from '../../host/host.js';
import type {
  CallOptions,
  ClientCall,
  ClientStream,
  ClientStreamEvents,
  GrpcStatus,
} from '../../rpc/grpc/grpc-channel.js';
import { ProtobufError } from '../../wire/protobuf.js';
import type { Endpoint } from './endpoint.js';
import type { ClientStatus, EtcdError } from './etcd-error.js';

/** What a call is sent to: the path of its method, and whether a second time does no harm. */
export interface Target {
  readonly path: string;
  readonly isRepeatable: boolean;
  /** False: the call may take long, and stays on its endpoint even if that is unhealthy. */
  readonly isQuick?: boolean;
  /** The caller retries by itself: on an unhealthy endpoint the call fails with Unavailable. */
  readonly failsFast?: boolean;
  /** Inside a member: a timeout ends the outer call, and this one still reports its outcome. */
  readonly awaitsOutcome?: boolean;
  /** Inside a member: the call outlives the outer one, and is repeated after transient errors. */
  readonly isCleanup?: boolean;
}

/** The endpoints that earlier attempts have used. The next attempt prefers another, and adds it. */
export type Tried = Set<Address>;

export type UnaryDone = (status: GrpcStatus, message: Uint8Array) => void;

export interface StreamOptions extends CallOptions {
  /** How long the stream waits for a connection; as long as it takes if not given. */
  readonly readyTimeoutMs?: number;
  readonly tried?: Tried;
  /** The owner reopens the stream: on an unhealthy endpoint it ends with Unavailable. */
  readonly failsFast?: boolean;
  /** Its endpoint was removed, and the owner should reopen it soon. By default it ends with Unavailable. */
  readonly onRemoved?: () => void;
}

export interface CallPort {
  readonly host: {
    readonly clock: Clock;
    readonly timers: Timers;
    readonly random: Random;
    /** Of an embedded server: keeps the process alive until the result is called. */
    readonly hold?: () => () => void;
  };
  /** Undefined for the calls that a member makes to itself. */
  readonly endpointCount?: number;
  unary(target: Target, request: Uint8Array, options: CallOptions, done: UnaryDone): ClientCall;
  stream(path: string, options: StreamOptions, events: ClientStreamEvents): ClientStream;
  /** Whether the token was rejected, and a new one may help. `isRepeated`: new ones were rejected too. */
  renewsToken(status: GrpcStatus, isRepeated?: boolean): boolean;
}

/** What a client stands on: its connections, or the member that lives in the same program. */
export interface ClientPort extends CallPort {
  /** The application has stopped the embedded server. */
  readonly isStopped?: boolean;
  /** For who reads it: where no member could be reached, also why. */
  errorOf(status: ClientStatus): EtcdError;
  setEndpoints(endpoints: readonly Endpoint[]): void;
  /** Ends every call; there are none after it. */
  close(): void;
}

/** A unary call with its response decoded; without one, the status says why. */
export function callWith<Response>(
  port: CallPort,
  target: Target,
  request: Uint8Array,
  options: CallOptions,
  decode: (bytes: Uint8Array) => Response,
  done: (status: GrpcStatus, response: Response | undefined) => void,
): ClientCall {
  return port.unary(target, request, options, (status, message) => {
    if (status.code === Code.ok) decodeFor(decode, message, done);
    else done(status, undefined);
  });
}

/** Bytes that are no message end the call: a wrong answer is no fault of this program. */
export function decodeFor<Response>(
  decode: (bytes: Uint8Array) => Response,
  message: Uint8Array,
  done: (status: GrpcStatus, response: Response | undefined) => void,
): void {
  let response: Response;
  try {
    response = decode(message);
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
    done({ code: Code.internal, message: `grpc: ${error.message}` }, undefined);
    return;
  }
  done({ code: Code.ok, message: '' }, response);
}
