// The lines of the audit log, for every entry point. A request that may have had an effect is always
// written. All others share a rate limit, which is separate for clients without a login.

import { EMPTY_BYTES, utf8 } from '../../../base/bytes.js';
import { Code, codeName } from '../../../base/errors.js';
import { AUDIT_FIELDS_BYTES } from '../../../base/limits.js';
import type { Registry } from '../../../base/metrics.js';
import type { Clock, Host } from '../../../host/host.js';
import type { Peer } from '../../../rpc/server-call.js';
import type { MessageDescription } from '../../../wire/description.js';
import { PutRequestDescription } from '../../../wire/gen/etcdserverpb.js';
import type { GrpcStatus } from '../../../wire/grpc.js';
import { hostAndPort } from '../../../wire/ip-address.js';
import { ProtobufError } from '../../../wire/protobuf.js';
import type { MethodRecord } from '../../methods/records.js';
import type { AuditSink } from './audit-buffer.js';
import { isChange, mayChange } from './audited-changes.js';
import { addPutFields, textField } from './audit-fields.js';
import { RejectionLimit } from './audit-rejections.js';
import { RequestFields } from './audit-request.js';

/** A rejected request's share of an audit line. */
const AUDIT_REJECTED_FIELDS_BYTES = 1024;

export interface AuditEntry {
  readonly peer: Peer;
  /** The gRPC method or the HTTP route; never text from the client. */
  readonly path: string;
  /** Undefined for an HTTP route, whose effects have the lines of their gRPC calls. */
  readonly method?: MethodRecord;
  readonly user: string;
  /** The user's tenant, to which the request's keys are relative. */
  readonly tenant: string | undefined;
  /** Authentication is enabled, and the client has not proven an identity. */
  readonly isAnonymous: boolean;
  /** It is decoded only if its line is written. */
  readonly request: Uint8Array | undefined;
  readonly description: MessageDescription | undefined;
  /** The fields of `request` to copy. */
  readonly recorded?: readonly string[];
  /** Further JSON members, each with a leading comma. */
  readonly fields: string;
  readonly revision: number;
  /** Of a gRPC call, from any entry point: when it began, and the sizes of all its messages. */
  readonly startedUs?: number;
  readonly requestBytes?: number;
  readonly responseBytes?: number;
}

/** After any other error, such as a timeout, a write may have been applied. */
const REJECTIONS: ReadonlySet<number> = new Set([
  ...[Code.invalidArgument, Code.notFound, Code.alreadyExists, Code.permissionDenied],
  ...[Code.failedPrecondition, Code.outOfRange, Code.unimplemented, Code.unauthenticated],
]);
const SUMMARY_USER_LENGTH_MAX = 64;
const OK = utf8(',"result":"OK"}\n');
const REVISION = utf8(',"revision":');
const REQUEST_BYTES = utf8(',"request_bytes":');
const RESPONSE_BYTES = utf8(',"response_bytes":');
const DURATION = utf8(',"duration_us":');

export function isRejection({ code, rejectedFor }: GrpcStatus): boolean {
  return rejectedFor !== undefined || REJECTIONS.has(code);
}

export function sampleAuditLog(registry: Registry, sink: Pick<AuditSink, 'waitingBytes'>): void {
  registry.diagnostic.sampled(
    'gauge',
    'etcd_server_audit_log_waiting_bytes',
    'The size of the audit lines that the member could not write yet. At 24 MiB, it refuses changes.',
    () => sink.waitingBytes,
  );
}

export class AuditLog {
  readonly clock: Clock;
  private readonly sink: AuditSink;
  private readonly anonymous: RejectionLimit;
  private readonly rejected: RejectionLimit;
  /** The fields that a connection's calls usually share. */
  private readonly callers = new WeakMap<
    Peer,
    Pick<AuditEntry, 'user' | 'tenant' | 'path'> & { text: Uint8Array }
  >();
  private second = -1;
  private timeText: Uint8Array = EMPTY_BYTES;

  constructor(host: Pick<Host, 'clock' | 'timers'>, sink: AuditSink) {
    this.clock = host.clock;
    this.sink = sink;
    this.anonymous = new RejectionLimit(host, (members) => this.writeSummary(members));
    this.rejected = new RejectionLimit(host, (members) => this.writeSummary(members));
  }

  /** HOT: bench/wide grpc/put-audit. */
  record(entry: AuditEntry, status: GrpcStatus, isRejected: boolean): void {
    if (!this.sink.hasCapacity('other') && (isRejected || !isChangeEntry(entry))) {
      this.sink.dropLine();
      return;
    }
    const limit = entry.isAnonymous ? this.anonymous : isRejected ? this.rejected : undefined;
    if (limit?.hasCapacity() === false) {
      limit.drop(groupOf(entry, status));
      return;
    }
    const result = status.code === Code.ok ? OK : resultOf(status);
    const request = decode(entry, limit ? AUDIT_REJECTED_FIELDS_BYTES : AUDIT_FIELDS_BYTES);
    const sizeBytes = this.write(entry, (request?.text ?? '') + entry.fields, result);
    if (limit !== undefined) limit.charge(sizeBytes);
    else if (request !== undefined) {
      for (const fields of request.continuations()) this.write(entry, fields, result);
    }
  }

  /** Writes the pending summaries. */
  flush(): void {
    this.anonymous.flush();
    this.rejected.flush();
  }

  /** Returns the size of the line. */
  private write(entry: AuditEntry, fields: string, result: Uint8Array): number {
    const { peer, path, user, tenant, request } = entry;
    let caller = this.callers.get(peer);
    if (caller?.user !== user || caller.tenant !== tenant || caller.path !== path) {
      const text = [
        textField('user', user),
        tenant === undefined ? '' : textField('tenant', tenant),
        textField('address', addressOf(peer)),
        `,"method":"${path}"`,
      ].join('');
      caller = { user, tenant, path, text: utf8(text) };
      this.callers.set(peer, caller);
    }
    const { buffer } = this.sink;
    const start = this.startLine();
    buffer.add(caller.text);
    if (entry.description !== PutRequestDescription) buffer.add(utf8(fields));
    else if (request !== undefined) addPutFields(buffer, request);
    if (entry.startedUs !== undefined) {
      buffer.add(REQUEST_BYTES);
      buffer.addInteger(entry.requestBytes ?? 0);
      buffer.add(RESPONSE_BYTES);
      buffer.addInteger(entry.responseBytes ?? 0);
      buffer.add(DURATION);
      buffer.addInteger(Math.round(this.clock.monotonicUs() - entry.startedUs));
    }
    buffer.add(REVISION);
    buffer.addInteger(Math.max(0, entry.revision));
    buffer.add(result);
    return this.endLine(start, entry.method !== undefined && mayChange(entry.method));
  }

  private writeSummary(members: string): number {
    if (!this.sink.hasCapacity('other')) {
      this.sink.dropLine();
      return members.length;
    }
    const start = this.startLine();
    this.sink.buffer.add(utf8(`${members}}\n`));
    return this.endLine(start, false);
  }

  private startLine(): number {
    const { buffer } = this.sink;
    const start = buffer.length;
    this.updateTime();
    buffer.add(this.timeText);
    return start;
  }

  private endLine(start: number, isOfChange: boolean): number {
    const sizeBytes = this.sink.buffer.length - start;
    this.sink.endLine(isOfChange);
    return sizeBytes;
  }

  /** Formatting a date is slow, so only the millisecond digits change within a second. */
  private updateTime(): void {
    const nowMs = Math.floor(this.clock.wallUs() / 1000);
    const second = Math.floor(nowMs / 1000);
    if (second !== this.second) {
      this.second = second;
      this.timeText = utf8(`{"time":"${new Date(nowMs).toISOString()}"`);
    }
    const end = this.timeText.length - 'Z"'.length;
    for (let i = 1, rest = nowMs - second * 1000; i <= 3; i++, rest = Math.floor(rest / 10)) {
      this.timeText[end - i] = 0x30 + (rest % 10);
    }
  }
}

function isChangeEntry({ method, request }: AuditEntry): boolean {
  return method !== undefined && isChange(method, request);
}

/** Puts are written without decoding, by `addPutFields`. */
function decode(entry: AuditEntry, limitBytes: number): RequestFields | undefined {
  const { request, description, recorded = [] } = entry;
  if (!request || !description || description === PutRequestDescription) return undefined;
  try {
    return new RequestFields(description, description.decode(request), recorded, limitBytes);
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
    return undefined;
  }
}

function groupOf({ user, peer, path }: AuditEntry, { code }: GrpcStatus): string {
  const host = peer.address.kind === 'unix' ? 'unix' : peer.address.host;
  const caller = textField('user', user, SUMMARY_USER_LENGTH_MAX) + textField('address', host);
  return `${caller},"method":"${path}","result":"${codeName(code)}"`;
}

function addressOf({ address }: Peer): string {
  return address.kind === 'unix' ? `unix:${address.path}` : hostAndPort(address);
}

function resultOf({ code, message }: GrpcStatus): Uint8Array {
  const error = message === '' ? '' : textField('error', message);
  return utf8(`,"result":"${codeName(code)}"${error}}\n`);
}
