// Spans of gRPC calls, for who traces requests through several programs: one for each call, and in
// it those for what it does, which the methods tell (traced-work.ts).
//
// Names, attributes and what counts as a fault are OpenTelemetry's conventions for gRPC, as with
// etcd. Source: otelgrpc stats_handler.go.

import { Code, codeName, type StatusCode } from '../../base/errors.js';
import type { Address } from '../../host/host.js';
import type { CallTrace, Span, SpanAttributes, StartSpan } from '../../rpc/call-trace.js';
import type { CallKind, CallObserver, GrpcObserver, ServerCall } from '../../rpc/server-call.js';

/** What the server is to blame for. */
const FAULTS: ReadonlySet<StatusCode> = new Set([
  ...[Code.unknown, Code.deadlineExceeded, Code.unimplemented],
  ...[Code.internal, Code.unavailable, Code.dataLoss],
]);

export class TracedCalls implements GrpcObserver {
  private readonly observer: GrpcObserver;
  private readonly startSpan: StartSpan;

  /** `observer` hears of all calls as before. */
  constructor(observer: GrpcObserver, startSpan: StartSpan) {
    this.observer = observer;
    this.startSpan = startSpan;
  }

  started(call: ServerCall, kind: CallKind): CallObserver {
    const observer = this.observer.started(call, kind);
    const name = call.path.slice(1);
    const { local } = call.peer;
    const span = this.startSpan(call, name, {
      ...{ 'rpc.method': name, 'rpc.system.name': 'grpc' },
      ...(local !== undefined && serverAttributes(local)),
    });
    return span === undefined ? observer : new TracedCall(observer, span);
  }
}

function serverAttributes(local: Address): SpanAttributes {
  if (local.kind === 'unix') return { 'server.address': local.path };
  return { 'server.address': local.host, 'server.port': local.port };
}

class TracedCall implements CallObserver, CallTrace {
  readonly trace: CallTrace = this;
  private readonly observer: CallObserver;
  private readonly span: Span;
  /** Work that has not ended; a watch stream may have much of it. */
  private readonly work = new Set<Span>();
  private latest: Span;
  private isOver = false;

  constructor(observer: CallObserver, span: Span) {
    this.observer = observer;
    this.span = span;
    this.latest = span;
  }

  begin(name: string, attributes: SpanAttributes): { end(): void } {
    const span = this.span.child(name, attributes);
    this.work.add(span);
    this.latest = span;
    return {
      end: () => {
        if (this.work.delete(span)) span.end();
      },
    };
  }

  event(name: string, attributes?: SpanAttributes): void {
    if (!this.isOver) this.latest.event(name, attributes);
  }

  received(sizeBytes: number): void {
    this.observer.received(sizeBytes);
  }

  sent(sizeBytes: number): void {
    this.observer.sent(sizeBytes);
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
    this.isOver = true;
    for (const span of this.work) span.end();
    this.work.clear();
    const attributes = { 'rpc.response.status_code': statusName(code) };
    this.span.end({ attributes, fault: FAULTS.has(code) ? message : undefined });
  }
}

/** `DEADLINE_EXCEEDED` */
function statusName(code: StatusCode): string {
  if (code === Code.canceled) return 'CANCELLED';
  return codeName(code)
    .replace(/([a-z])([A-Z])/g, '$1_$2')
    .toUpperCase();
}
