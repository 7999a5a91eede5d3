// The audit log: one JSON line when a call ends, and one for each watch that a stream creates.
// It observes calls at the transport, so it sees the gateway and calls rejected before their handler.

import { concatBytes, EMPTY_BYTES, utf8 } from '../../base/bytes.js';
import { Code, codeName, isEtcdError, type StatusCode } from '../../base/errors.js';
import type { Clock } from '../../host/host.js';
import type { CallTrace } from '../../rpc/call-trace.js';
import type {
  CallKind,
  CallObserver,
  GrpcObserver,
  Peer,
  SentMessage,
  ServerCall,
} from '../../rpc/server-call.js';
import type { MethodDescription } from '../../wire/description.js';
import {
  decodeWatchRequest,
  decodeWatchResponse,
  PutRequestDescription,
  TxnRequestDescription,
  WatchCreateRequestDescription,
  WatchRequestDescription,
} from '../../wire/gen/etcdserverpb.js';
import { EXTENSION_SERVICES, SERVICES } from '../../wire/gen/services.js';
import { ProtobufError } from '../../wire/protobuf.js';
import type { MemberView } from '../server-views.js';
import type { AuditSink } from './audit-buffer.js';
import { addPutFields, messageFields, revisionOf, textField } from './audit-fields.js';
import { identityOf } from './callers.js';

interface AuditPorts {
  readonly clock: Clock;
  /** undefined while the member starts. */
  server(): MemberView | undefined;
  readonly sink: AuditSink;
}

interface Line {
  readonly user: string;
  /** An encoded PutRequest, whose fields are written without intermediate strings. */
  readonly put: Uint8Array | undefined;
  readonly fields: string;
  readonly revision: number;
}

/** Enough of a response for its header and the flag after it. */
const HEAD_BYTES = 64;
/** The response to a watch creation is never larger. */
const WATCH_CREATED_BYTES_MAX = 1024;
const SUCCEEDED_TAG = 16;
const OK = utf8(',"result":"OK"}\n');
const REVISION = utf8(',"revision":');

export class AuditedCalls implements GrpcObserver {
  private readonly observer: GrpcObserver;
  private readonly ports: AuditPorts;
  private readonly methods = new Map<string, MethodDescription>();
  /** The fields that a connection's calls usually share. */
  private readonly callers = new WeakMap<Peer, { user: string; path: string; text: Uint8Array }>();
  private second = -1;
  private timeText: Uint8Array = EMPTY_BYTES;

  constructor(observer: GrpcObserver, ports: AuditPorts) {
    this.observer = observer;
    this.ports = ports;
    for (const { name, methods } of [...SERVICES, ...EXTENSION_SERVICES]) {
      if (!name.endsWith('Health'))
        for (const method of methods) this.methods.set(method.path, method);
    }
  }

  started(call: ServerCall, kind: CallKind): CallObserver {
    const observer = this.observer.started(call, kind);
    const method = this.methods.get(call.path);
    return method === undefined ? observer : new AuditedCall(this, observer, call, method);
  }

  userOf(call: ServerCall): string {
    const server = this.ports.server();
    if (server === undefined || !server.state.auth.isEnabled) return '';
    const identity = identityOf(server, call);
    return isEtcdError(identity) ? '' : identity.username;
  }

  /** HOT: bench/load/audit. */
  write(
    { peer, path }: ServerCall,
    { user, put, fields, revision }: Line,
    result: Uint8Array,
  ): void {
    this.updateTime();
    let caller = this.callers.get(peer);
    if (caller?.user !== user || caller.path !== path) {
      const text = [
        textField('user', user),
        textField('address', addressOf(peer)),
        `,"method":"${path}"`,
      ].join('');
      caller = { user, path, text: utf8(text) };
      this.callers.set(peer, caller);
    }
    const { sink } = this.ports;
    const { buffer } = sink;
    buffer.add(this.timeText);
    buffer.add(caller.text);
    if (put === undefined) buffer.add(utf8(fields));
    else addPutFields(buffer, put);
    buffer.add(REVISION);
    buffer.addInteger(Math.max(0, revision));
    buffer.add(result);
    sink.endLine();
  }

  /** Formatting a date is slow, so only the millisecond digits change within a second. */
  private updateTime(): void {
    const nowMs = Math.floor(this.ports.clock.wallUs() / 1000);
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

function addressOf({ address }: Peer): string {
  if (address.kind === 'unix') return `unix:${address.path}`;
  return `${address.host.includes(':') ? `[${address.host}]` : address.host}:${address.port}`;
}

function resultOf(name: string, error: string): Uint8Array {
  return utf8(`,"result":"${name}"${error === '' ? '' : textField('error', error)}}\n`);
}

function headOf(message: SentMessage): Uint8Array {
  if (message instanceof Uint8Array) return message;
  if (message.length === 1 || message[0]?.length >= HEAD_BYTES) return message[0];
  return concatBytes(message.slice(0, 4).map((chunk) => chunk.subarray(0, HEAD_BYTES)));
}

class AuditedCall implements CallObserver, Line {
  readonly trace: CallTrace | undefined;
  private readonly log: AuditedCalls;
  private readonly observer: CallObserver;
  private readonly call: ServerCall;
  private readonly method: MethodDescription;
  user: string;
  put: Uint8Array | undefined = undefined;
  fields = '';
  revision = 0;
  /** The fields of watch creations that await their responses, which come in order. */
  private watches: string[] | undefined = undefined;

  constructor(
    log: AuditedCalls,
    observer: CallObserver,
    call: ServerCall,
    method: MethodDescription,
  ) {
    this.log = log;
    this.observer = observer;
    this.call = call;
    this.method = method;
    this.trace = observer.trace;
    // Not at the end, because the call may invalidate its own token.
    this.user = log.userOf(call);
  }

  noteUser(name: string): void {
    this.user = name;
  }

  received(sizeBytes: number, message?: Uint8Array): void {
    this.observer.received(sizeBytes);
    if (message === undefined) return;
    const { request, clientStreaming } = this.method;
    try {
      if (request === PutRequestDescription) this.put = message;
      else if (!clientStreaming) this.fields = messageFields(request, request.decode(message));
      else if (request === WatchRequestDescription) {
        const { createRequest } = decodeWatchRequest(message);
        this.watches ??= [];
        if (createRequest)
          this.watches.push(messageFields(WatchCreateRequestDescription, createRequest));
      }
    } catch (error) {
      if (!(error instanceof ProtobufError)) throw error;
    }
  }

  sent(sizeBytes: number, message?: SentMessage): void {
    this.observer.sent(sizeBytes);
    if (message === undefined) return;
    if (!this.method.serverStreaming) {
      const head = headOf(message);
      this.revision = revisionOf(head);
      if (this.method.request === TxnRequestDescription)
        this.fields += `,"succeeded":${head[2 + head[1]] === SUCCEEDED_TAG}`;
    } else if (this.watches?.length && sizeBytes <= WATCH_CREATED_BYTES_MAX) {
      const { created, canceled, cancelReason, header } = decodeWatchResponse(
        message instanceof Uint8Array ? message : concatBytes(message),
      );
      if (!created) return;
      const result = canceled
        ? resultOf(/code = (\w+)/.exec(cancelReason)?.[1] ?? 'Canceled', cancelReason)
        : OK;
      this.log.write(
        this.call,
        {
          user: this.user,
          put: undefined,
          fields: this.watches.shift() ?? '',
          revision: header?.revision ?? 0,
        },
        result,
      );
    }
  }

  refused(code: StatusCode, message: string): void {
    this.observer.refused(code, message);
    this.end(code, message);
  }

  finished(code: StatusCode, message: string): void {
    this.observer.finished(code, message);
    this.end(code, message);
  }

  private end(code: StatusCode, message: string): void {
    const result = code === Code.ok ? OK : resultOf(codeName(code), message);
    this.log.write(this.call, this, result);
  }
}
