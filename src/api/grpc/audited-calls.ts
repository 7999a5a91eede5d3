// The audit log: one JSON line when a call ends, and one for each watch that a stream creates.
// It observes calls at the transport, so it sees the gateway and calls rejected before their handler.

import { type Identity, NOBODY } from '../../auth/identity.js';
import { concatBytes } from '../../base/bytes.js';
import {
  Code,
  codeName,
  isEtcdError,
  type RejectionReason,
  type StatusCode,
} from '../../base/errors.js';
import type { CallTrace } from '../../rpc/call-trace.js';
import type {
  CallKind,
  CallObserver,
  GrpcObserver,
  Peer,
  SentMessage,
  ServerCall,
} from '../../rpc/server-call.js';
import type { MessageDescription } from '../../wire/description.js';
import {
  decodeWatchRequest,
  decodeWatchResponse,
  encodeWatchCreateRequest,
  TxnRequestDescription,
  WatchCreateRequestDescription,
  WatchRequestDescription,
} from '../../wire/gen/etcdserverpb.js';
import { ProtobufError } from '../../wire/protobuf.js';
import { type MethodRecord, recordOf } from '../methods/records.js';
import type { MemberView } from '../server-views.js';
import { revisionOf } from './audit/audit-fields.js';
import { type AuditEntry, type AuditLog, isRejection } from './audit/audit-log.js';
import { identityOf } from './callers.js';

interface AuditPorts {
  /** undefined while the member starts. */
  server(): MemberView | undefined;
  readonly log: AuditLog;
}

/** Enough of a response for its header and the flag after it. */
const HEAD_BYTES = 64;
/** The response to a watch creation is never larger. */
const WATCH_CREATED_BYTES_MAX = 1024;
const SUCCEEDED_TAG = 16;
const OK = { code: Code.ok, message: '' };

export class AuditedCalls implements GrpcObserver {
  private readonly observer: GrpcObserver;
  private readonly ports: AuditPorts;

  constructor(observer: GrpcObserver, ports: AuditPorts) {
    this.observer = observer;
    this.ports = ports;
  }

  started(call: ServerCall, kind: CallKind): CallObserver {
    const observer = this.observer.started(call, kind);
    const method = recordOf(call.path);
    if (method === undefined || method.audit === 'no line') return observer;
    return new AuditedCall(this.ports, observer, call, method, method.audit);
  }
}

/** undefined: authentication is enabled, and the caller has no valid identity. */
function callerOf(server: MemberView | undefined, call: ServerCall): Identity | undefined {
  if (server === undefined || !server.state.auth.isEnabled) return NOBODY;
  const identity = identityOf(server, call);
  return isEtcdError(identity) || identity === NOBODY ? undefined : identity;
}

function cancelCode(reason: string): StatusCode {
  const name = /code = (\w+)/.exec(reason)?.[1];
  return Object.values(Code).find((code) => codeName(code) === name) ?? Code.canceled;
}

function bytesOf(message: SentMessage): Uint8Array {
  return message instanceof Uint8Array ? message : concatBytes(message);
}

function headOf(message: SentMessage): Uint8Array {
  if (message instanceof Uint8Array) return message;
  if (message.length === 1 || message[0]?.length >= HEAD_BYTES) return message[0];
  return concatBytes(message.slice(0, 4).map((chunk) => chunk.subarray(0, HEAD_BYTES)));
}

class AuditedCall implements CallObserver, AuditEntry {
  readonly trace: CallTrace | undefined;
  readonly peer: Peer;
  readonly path: string;
  readonly description: MessageDescription;
  readonly recorded: readonly string[];
  private readonly ports: AuditPorts;
  private readonly observer: CallObserver;
  private readonly call: ServerCall;
  readonly method: MethodRecord;
  user: string;
  tenant: string | undefined;
  isAnonymous: boolean;
  request: Uint8Array | undefined = undefined;
  fields = '';
  revision = 0;
  readonly startedUs: number;
  requestBytes = 0;
  responseBytes = 0;
  /** The watch creations that await their responses, which come in order. */
  private watches: Uint8Array[] | undefined = undefined;

  constructor(
    ports: AuditPorts,
    observer: CallObserver,
    call: ServerCall,
    method: MethodRecord,
    recorded: readonly string[],
  ) {
    this.ports = ports;
    this.observer = observer;
    this.call = call;
    this.method = method;
    this.trace = observer.trace;
    this.peer = call.peer;
    this.path = method.path;
    this.description = method.request;
    this.recorded = recorded;
    this.startedUs = call.origin?.startedUs || ports.log.clock.monotonicUs();
    // Not at the end, because the call may invalidate its own token.
    const caller = callerOf(ports.server(), call);
    this.user = caller?.username ?? '';
    this.isAnonymous = caller === undefined;
    this.tenant = this.findTenant();
  }

  private findTenant(): string | undefined {
    const server = this.user === '' || this.isAnonymous ? undefined : this.ports.server();
    return server?.isRunning() ? server.state.tenants.nameFor(this.user) : undefined;
  }

  noteUser(name: string): void {
    this.user = name;
    // The user of a login is only a claim until the login succeeds.
    this.isAnonymous = name === '' || this.method.access === 'nothing';
    this.tenant = this.findTenant();
  }

  received(sizeBytes: number, message?: Uint8Array): void {
    this.observer.received(sizeBytes);
    this.requestBytes += sizeBytes;
    if (message === undefined) return;
    if (!this.method.clientStreaming) this.request = message;
    else if (this.description === WatchRequestDescription) this.receiveWatch(message);
  }

  private receiveWatch(message: Uint8Array): void {
    try {
      const { createRequest } = decodeWatchRequest(message);
      this.watches ??= [];
      if (createRequest) this.watches.push(encodeWatchCreateRequest(createRequest));
    } catch (error) {
      if (!(error instanceof ProtobufError)) throw error;
    }
  }

  sent(sizeBytes: number, message?: SentMessage): void {
    this.observer.sent(sizeBytes);
    this.responseBytes += sizeBytes;
    if (message === undefined) return;
    if (!this.method.serverStreaming) {
      const head = headOf(message);
      this.revision = revisionOf(head);
      if (this.description === TxnRequestDescription)
        this.fields = `,"succeeded":${head[2 + head[1]] === SUCCEEDED_TAG}`;
      const id = this.method.createdId?.(this.method.response.decode(bytesOf(message)));
      if (id !== undefined) this.fields = `,"created_ID":"${id.toString(16)}"`;
    } else if (this.watches?.length && sizeBytes <= WATCH_CREATED_BYTES_MAX) {
      this.recordWatch(bytesOf(message));
    }
  }

  private recordWatch(response: Uint8Array): void {
    const { created, canceled, cancelReason, header } = decodeWatchResponse(response);
    if (!created) return;
    if (!canceled) this.identifyAgain();
    const { peer, path, user, tenant, isAnonymous } = this;
    const watch = {
      request: this.watches?.shift(),
      description: WatchCreateRequestDescription,
      recorded: this.recorded,
    };
    this.ports.log.record(
      {
        peer,
        path,
        user,
        tenant,
        isAnonymous,
        ...watch,
        fields: '',
        revision: header?.revision ?? 0,
      },
      canceled ? { code: cancelCode(cancelReason), message: cancelReason } : OK,
      canceled,
    );
  }

  refused(code: StatusCode, message: string): void {
    this.observer.refused(code, message);
    this.ports.log.record(this, { code, message }, true);
  }

  finished(code: StatusCode, message: string, rejectedFor?: RejectionReason): void {
    this.observer.finished(code, message);
    const status = code === Code.ok ? OK : { code, message, rejectedFor };
    const isRejected = status !== OK && isRejection(status);
    if (status === OK && this.user !== '') this.isAnonymous = false;
    if (!isRejected) this.identifyAgain();
    this.ports.log.record(this, status, isRejected);
  }

  /** While a request waited, its token may have become valid, or authentication been disabled. */
  private identifyAgain(): void {
    const server = this.isAnonymous ? this.ports.server() : undefined;
    const caller = server?.isRunning() ? callerOf(server, this.call) : undefined;
    if (caller === undefined) return;
    this.isAnonymous = false;
    this.user ||= caller.username;
    this.tenant = this.findTenant();
  }
}
