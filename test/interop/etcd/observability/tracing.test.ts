// Distributed tracing of the real etcd and of ours: the same calls, and a collector that compares
// what it gets of them: names, kinds, attributes, events, parents.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  decodeExportTraceServiceRequest,
  encodeExportTraceServiceRequest,
  type KeyValue,
  type Span,
} from '../../../../src/wire/gen/otlp.js';
import { SpanCollector } from '../../../doubles/span-collector.js';
import { OUR_ETCD } from '../../../harness/oracles.js';
import { makeTracedCalls, TRACE } from './tracing-calls.js';
import { GO_ETCD, skip } from '../../../harness/go-etcd.js';
import { startServer } from '../../../harness/built-server.js';

const FLAGS = [
  '--enable-distributed-tracing',
  '--distributed-tracing-service-name=shop',
  '--distributed-tracing-instance-id=7',
];

const ID_GIVEN_MAX = 1000;

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

/** Attributes by name; what a server has chosen itself is told as `any`. */
function valuesOf(attributes: readonly KeyValue[]): Record<string, unknown> {
  const told = attributes.map(({ key, value }) => {
    const known = value?.stringValue ?? value?.intValue ?? value?.boolValue;
    const isChosen = key === 'server.port' || (key === 'id' && Number(known) > ID_GIVEN_MAX);
    return [key, isChosen ? 'any' : known];
  });
  return Object.fromEntries(told);
}

/** A span with those in it, without ids and times. */
function describe(scope: string, span: Span, all: readonly (readonly [string, Span])[]): unknown {
  const { name, kind, flags, traceState, status, attributes, events } = span;
  assert.ok(span.endTimeUnixNano >= span.startTimeUnixNano, name);
  return {
    ...{ scope, name, kind, flags, traceState, status },
    attributes: valuesOf(attributes),
    events: events.map((event) => [event.name, valuesOf(event.attributes)]),
    inner: all
      .filter(([, each]) => hexOf(each.parentSpanId) === hexOf(span.spanId))
      .sort(([, a], [, b]) => Number(a.startTimeUnixNano - b.startTimeUnixNano))
      .map(([innerScope, each]) => describe(innerScope, each, all)),
  };
}

/** By the number of the call, which was the caller's span. */
function byCall(collector: SpanCollector): Map<string, unknown> {
  const received = collector.received();
  for (const { resource } of received) {
    const whose = { 'service.name': 'shop', 'service.instance.id': '7' };
    assert.deepEqual(valuesOf(resource?.attributes ?? []), whose);
  }
  const all = received.flatMap(({ scopeSpans }) =>
    scopeSpans.flatMap(({ scope, spans }) =>
      spans.map((span) => [scope?.name ?? '', span] as const),
    ),
  );
  assert.ok(all.every(([, span]) => hexOf(span.traceId) === TRACE));
  const inner = new Set(all.map(([, span]) => hexOf(span.spanId)));
  return new Map(
    all
      .filter(([, span]) => !inner.has(hexOf(span.parentSpanId)))
      .map(([scope, span]) => [hexOf(span.parentSpanId), describe(scope, span, all)]),
  );
}

async function spansOf(t: TestContext, binary: string): Promise<SpanCollector> {
  const collector = await SpanCollector.open();
  t.after(() => collector.close());
  const member = await startServer(t, {
    binary,
    flags: [...FLAGS, `--distributed-tracing-address=${collector.target}`],
  });
  await makeTracedCalls(member.clientUrl);
  await member.stop();
  return collector;
}

test('a collector gets the same spans from both', { skip }, async (t) => {
  const real = await spansOf(t, GO_ETCD);
  const ours = await spansOf(t, OUR_ETCD);
  for (const bytes of real.requests) {
    const again = encodeExportTraceServiceRequest(decodeExportTraceServiceRequest(bytes));
    assert.deepEqual(again, bytes, 'our messages are not those of the protocol');
  }
  const theirs = byCall(real);
  const own = byCall(ours);
  assert.ok(theirs.size > 30);
  assert.deepEqual([...own.keys()].sort(), [...theirs.keys()].sort());
  for (const [number, wanted] of theirs) assert.deepEqual(own.get(number), wanted, number);
});
