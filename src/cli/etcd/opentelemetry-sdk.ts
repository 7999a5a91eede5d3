// Spans through an OpenTelemetry SDK that was loaded into this process before the server:
//
//   NODE_OPTIONS='--import ./tracing.mjs' bin/etcd --enable-distributed-tracing
//
// SDKs register themselves through the package @opentelemetry/api, which keeps them where all its
// copies find them, of whichever version and folder. This file finds them there, too, without the
// package. The SDK decides on sampling, and on where spans go.
// Source: @opentelemetry/api 1.x, internal/global-utils, context/context, trace/context-utils.

import type {
  Span,
  SpanAttributes,
  SpanResult,
  StartSpan,
  TracedRequest,
  Tracing,
} from '../../rpc/call-trace.js';
import { Scope } from '../../tracing/tracer.js';

type Attributes = Readonly<Record<string, string | number | boolean>>;

/** What of the API's interfaces is used here. */
interface SdkSpan {
  isRecording(): boolean;
  setAttributes(attributes: Attributes): unknown;
  addEvent(name: string, attributes: Attributes): unknown;
  setStatus(status: { readonly code: number; readonly message: string }): unknown;
  end(): void;
}

interface SdkTracer {
  startSpan(
    name: string,
    options: { readonly kind: number; readonly attributes: Attributes },
    context: SdkContext,
  ): SdkSpan;
}

interface TracerProvider {
  getTracer(scope: string): SdkTracer;
  getDelegate?(): TracerProvider;
  forceFlush?(): Promise<void>;
}

interface Propagator {
  extract(
    context: SdkContext,
    carrier: TracedRequest,
    getter: { get(carrier: TracedRequest, name: string): string | undefined; keys(): string[] },
  ): SdkContext;
}

interface Registered {
  readonly trace?: TracerProvider;
  readonly propagation?: Propagator;
}

const REGISTERED = Symbol.for('opentelemetry.js.api.1');
const SPAN = Symbol.for('OpenTelemetry Context Key SPAN');
const Kind = { internal: 0, server: 1 } as const;
const STATUS_ERROR = 2;
const FLUSH_MS = 3000;

/** Values that are handed on along a request; never changed. */
class SdkContext {
  private readonly values: ReadonlyMap<symbol, unknown>;

  constructor(values: ReadonlyMap<symbol, unknown>) {
    this.values = values;
  }

  getValue(key: symbol): unknown {
    return this.values.get(key);
  }

  setValue(key: symbol, value: unknown): SdkContext {
    return new SdkContext(new Map(this.values).set(key, value));
  }

  deleteValue(key: symbol): SdkContext {
    return new SdkContext(new Map([...this.values].filter(([each]) => each !== key)));
  }
}

const ROOT = new SdkContext(new Map());

/** undefined: none has registered itself. */
export function findSdk(): Tracing | undefined {
  const { trace, propagation } = (globalThis as { [REGISTERED]?: Registered })[REGISTERED] ?? {};
  if (trace === undefined) return undefined;
  const sdk = trace.getDelegate?.() ?? trace;
  return {
    startSpan: starterOf(trace, propagation),
    stop: (done) => {
      // At once where nothing waits; never later than a stop may take.
      const late = new Promise((resolve) => setTimeout(resolve, FLUSH_MS));
      const sent = Promise.resolve(sdk.forceFlush?.()).catch(() => undefined);
      void Promise.race([sent, late]).then(done);
    },
  };
}

function starterOf(provider: TracerProvider, propagation: Propagator | undefined): StartSpan {
  const calls = provider.getTracer(Scope.call);
  const work = provider.getTracer(Scope.work);
  const getter = {
    get: (request: TracedRequest, name: string) => request.metadata(name),
    keys: () => [],
  };
  return (request, name, attributes) => {
    const caller = propagation?.extract(ROOT, request, getter) ?? ROOT;
    const options = { kind: Kind.server, attributes: sdkAttributes(attributes) };
    const span = calls.startSpan(name, options, caller);
    return span.isRecording() ? new SpanOfSdk(work, span, caller) : undefined;
  };
}

class SpanOfSdk implements Span {
  private readonly tracer: SdkTracer;
  private readonly span: SdkSpan;
  private readonly context: SdkContext;

  constructor(tracer: SdkTracer, span: SdkSpan, parent: SdkContext) {
    this.tracer = tracer;
    this.span = span;
    this.context = parent.setValue(SPAN, span);
  }

  child(name: string, attributes: SpanAttributes): Span {
    const options = { kind: Kind.internal, attributes: sdkAttributes(attributes) };
    const span = this.tracer.startSpan(name, options, this.context);
    return new SpanOfSdk(this.tracer, span, this.context);
  }

  event(name: string, attributes: SpanAttributes = {}): void {
    this.span.addEvent(name, sdkAttributes(attributes));
  }

  end(result?: SpanResult): void {
    if (result !== undefined) this.span.setAttributes(sdkAttributes(result.attributes));
    const fault = result?.fault;
    if (fault !== undefined) this.span.setStatus({ code: STATUS_ERROR, message: fault });
    this.span.end();
  }
}

/** They know no bigint: a large identity is told as the nearest number. */
function sdkAttributes(attributes: SpanAttributes): Attributes {
  const told = Object.entries(attributes).map(([name, value]) => {
    return [name, typeof value === 'bigint' ? Number(value) : value];
  });
  return Object.fromEntries(told) as Attributes;
}
