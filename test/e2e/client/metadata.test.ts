// The client's `metadata` option, with OpenTelemetry's API and the spans that the built server exports.

import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { test } from 'node:test';
import { context, propagation, ROOT_CONTEXT, trace } from '@opentelemetry/api';
import { Client } from '../../../src/client/client.js';
import { SpanCollector } from '../../doubles/span-collector.js';
import { startServer } from '../../harness/built-server.js';
import { until } from '../../harness/eventually.js';

// The two parts that an OpenTelemetry SDK registers.
const storage = new AsyncLocalStorage();
context.setGlobalContextManager({
  active: () => storage.getStore() ?? ROOT_CONTEXT,
  with: (active, run) => storage.run(active, run),
});
propagation.setGlobalPropagator({
  inject(active, carrier, setter) {
    const span = trace.getSpanContext(active);
    if (span) setter.set(carrier, 'traceparent', `00-${span.traceId}-${span.spanId}-01`);
  },
});

function inTrace(digit: string, run) {
  const span = { traceId: digit.repeat(32), spanId: digit.repeat(16), traceFlags: 1 };
  return context.with(trace.setSpanContext(ROOT_CONTEXT, span), run);
}

test("the server's spans belong to the trace of each call", async (t) => {
  const collector = await SpanCollector.open();
  t.after(() => collector.close());
  const member = await startServer(t, {
    flags: ['--enable-distributed-tracing', `--distributed-tracing-address=${collector.target}`],
  });
  const client = new Client({
    endpoints: member.clientUrl,
    timeoutMs: 60_000,
    metadata() {
      const carrier = {};
      propagation.inject(context.active(), carrier);
      return carrier;
    },
  });
  t.after(() => client.close());
  await Promise.all([
    inTrace('1', () => client.kv.put('k', 'v')),
    inTrace('2', () => client.kv.get('k', { requireLeader: true })),
  ]);
  // The later calls of a waiter are made from the callbacks of the connection that trace 1 has opened.
  const held = await client.lock('lock');
  const waiting = inTrace('3', () => client.lock('lock'));
  await until(async () => (await client.kv.count({ prefix: 'lock/' })) === 2);
  await held.unlock();
  await waiting;
  // This waiter is started by the release of the session's first lock.
  const session = await client.openSession();
  const first = await client.lock('shared', { session });
  const queued = inTrace('4', () => client.lock('shared', { session }));
  await first.unlock();
  await queued;
  client.close();
  await member.stop();

  const spans = collector.received().flatMap((all) => all.scopeSpans.flatMap(({ spans }) => spans));
  const callsOf = (digit: string) =>
    spans
      .filter(({ parentSpanId }) => Buffer.from(parentSpanId).toString('hex') === digit.repeat(16))
      .map(({ name }) => name.split('/')[1]);
  assert.deepEqual([callsOf('1'), callsOf('2')], [['Put'], ['Range']]);
  for (const name of ['LeaseGrant', 'Txn', 'Watch']) assert.ok(callsOf('3').includes(name), name);
  assert.ok(callsOf('4').includes('Txn'));
});

test('invalid metadata causes a warning, and fails no call', async (t) => {
  const { clientUrl: endpoints } = await startServer(t);
  const warn = t.mock.method(process, 'emitWarning', () => {});
  for (const [metadata, cause] of [
    [() => assert.fail('broken hook'), /broken hook/],
    [async () => ({}), /must be an object.*Promise/],
    [() => ({ 'a b': 'v' }), /"a b" is not a valid metadata name/],
    [() => ({ 'Content-Type': 'text/plain' }), /"content-type" is reserved/],
    [() => ({ 'grpc-timeout': '1n' }), /"grpc-timeout" is reserved/],
    [() => ({ name: 'a\nb' }), /"name" must be a string of printable ASCII/],
  ]) {
    using client = new Client({ endpoints, metadata, timeoutMs: 60_000 });
    await client.kv.put('k', 'v');
    assert.match(warn.mock.calls.at(-1).arguments[0], cause);
  }
  assert.throws(() => new Client({ metadata: {} }), /options.metadata must be a function/);
});
