// Spans through an OpenTelemetry SDK that was loaded into this process before the server:
//
//   NODE_OPTIONS='--import ./tracing.mjs' bin/etcd --enable-distributed-tracing
//
// An SDK registers itself with @opentelemetry/api, an optional peer dependency. The SDK decides on
// sampling and on where spans go.

import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import type * as OpenTelemetry from '@opentelemetry/api';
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

type Api = typeof OpenTelemetry;
type Sdk = OpenTelemetry.TracerProvider & { forceFlush?(): Promise<void> };

const API_PACKAGE = '@opentelemetry/api';
const API_FILE = /[\\/]@opentelemetry[\\/]api[\\/].*index\.c?js$/;
const PRELOAD = /--import[= ]+(?:"([^"]+)"|(\S+))/g;
const FLUSH_MS = 3000;

/** The locations of the modules that Node loaded with --import. */
function preloads(): string[] {
  const options = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ');
  return [...options.matchAll(PRELOAD)]
    .map(([, quoted, plain = '']) => quoted ?? plain)
    .map((specifier) => (specifier.startsWith('file:') ? specifier : resolve(specifier)));
}

/**
 * The copies of the API that an SDK may have used: those loaded as CommonJS, those next to a
 * preloaded module, then the peer dependency. A global or standalone etcd has no peer installed,
 * and a newer copy of the API ignores an SDK that registered with an older one.
 */
function* apiCopies(): Generator<Partial<Api> | undefined> {
  // A standalone executable has no module URL.
  const self = import.meta.url ?? process.execPath;
  for (const [path, loaded] of Object.entries(createRequire(self).cache)) {
    if (API_FILE.test(path)) yield loaded?.exports;
  }
  for (const location of [...preloads(), self]) {
    try {
      yield createRequire(location)(API_PACKAGE);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'MODULE_NOT_FOUND') throw error;
    }
  }
}

/** Returns undefined if no SDK is registered. */
export function findSdk(): Tracing | undefined {
  for (const api of apiCopies()) {
    const provider: (Sdk & Partial<OpenTelemetry.ProxyTracerProvider>) | undefined =
      api?.trace?.getTracerProvider();
    if (provider === undefined) continue;
    // Without an SDK, the API returns a proxy that has no delegate.
    if (provider.getDelegateTracer && !provider.getDelegateTracer(Scope.call)) continue;
    return tracingOf(api as Api, provider.getDelegate?.() ?? provider);
  }
  return undefined;
}

function tracingOf(api: Api, sdk: Sdk): Tracing {
  return {
    startSpan: starterOf(api, sdk),
    stop: (done) => {
      // At once where nothing waits; never later than a stop may take.
      const late = new Promise((resolve) => setTimeout(resolve, FLUSH_MS));
      const sent = Promise.resolve(sdk.forceFlush?.()).catch(() => undefined);
      void Promise.race([sent, late]).then(done);
    },
  };
}

function starterOf(api: Api, provider: Sdk): StartSpan {
  const calls = provider.getTracer(Scope.call);
  const work = provider.getTracer(Scope.work);
  const getter = {
    get: (request: TracedRequest, name: string) => request.metadata(name),
    keys: () => [],
  };
  return (request, name, attributes) => {
    const caller = api.propagation.extract(api.ROOT_CONTEXT, request, getter);
    const options = { kind: api.SpanKind.SERVER, attributes: sdkAttributes(attributes) };
    const span = calls.startSpan(name, options, caller);
    return span.isRecording() ? new SpanOfSdk(api, work, span, caller) : undefined;
  };
}

class SpanOfSdk implements Span {
  private readonly api: Api;
  private readonly tracer: OpenTelemetry.Tracer;
  private readonly span: OpenTelemetry.Span;
  private readonly context: OpenTelemetry.Context;

  constructor(
    api: Api,
    tracer: OpenTelemetry.Tracer,
    span: OpenTelemetry.Span,
    parent: OpenTelemetry.Context,
  ) {
    this.api = api;
    this.tracer = tracer;
    this.span = span;
    this.context = api.trace.setSpan(parent, span);
  }

  child(name: string, attributes: SpanAttributes): Span {
    const options = { kind: this.api.SpanKind.INTERNAL, attributes: sdkAttributes(attributes) };
    const span = this.tracer.startSpan(name, options, this.context);
    return new SpanOfSdk(this.api, this.tracer, span, this.context);
  }

  event(name: string, attributes: SpanAttributes = {}): void {
    this.span.addEvent(name, sdkAttributes(attributes));
  }

  end(result?: SpanResult): void {
    if (result !== undefined) this.span.setAttributes(sdkAttributes(result.attributes));
    const fault = result?.fault;
    if (fault !== undefined)
      this.span.setStatus({ code: this.api.SpanStatusCode.ERROR, message: fault });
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
