// Which requests get a span, and what it says of its trace, its parent and its time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SPANS_OPEN_MAX } from '../base/limits.js';
import { createPrng } from '../host/prng.js';
import { VirtualTime } from '../../test/doubles/virtual-time.js';
import { SpanKind, StatusCode } from '../wire/gen/otlp.js';
import { type EndedSpan, Scope, Tracer } from './tracer.js';

const TRACE = '4bf92f3577b34da6a3ce929d0e0e4736';
const CALLER = '00f067aa0ba902b7';

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

function world(tracesPerMillion: number) {
  const time = new VirtualTime();
  const ended: EndedSpan[] = [];
  const lost = { count: 0 };
  const tracer = new Tracer({
    clock: time,
    random: createPrng(1),
    tracesPerMillion,
    ended: (span) => ended.push(span),
    lost: () => lost.count++,
  });
  const start = (metadata: Readonly<Record<string, string>>) =>
    tracer.startSpan({ metadata: (name) => metadata[name] }, 'a.B/C', { 'rpc.method': 'a.B/C' });
  return { time, ended, lost, start };
}

test('the caller decides; without one the sampler does', () => {
  const rows: readonly (readonly [traceparent: string, perMillion: number, isTraced: boolean])[] = [
    [`00-${TRACE}-${CALLER}-01`, 0, true],
    [`00-${TRACE}-${CALLER}-00`, 1_000_000, false],
    ['', 0, false],
    ['', 1_000_000, true],
    ['nonsense', 0, false],
    ['nonsense', 1_000_000, true],
  ];
  for (const [traceparent, perMillion, isTraced] of rows) {
    const span = world(perMillion).start(traceparent === '' ? {} : { traceparent });
    assert.equal(span !== undefined, isTraced, `${traceparent} at ${perMillion}`);
  }
});

test('a call, its work and what happened meanwhile', () => {
  const { time, ended, start } = world(0);
  const call = start({ traceparent: `00-${TRACE}-${CALLER}-01`, tracestate: 'x=1' });
  time.advance(1);
  const work = call?.child('put', { key: 'a', lease: 2n ** 62n, len: 3, is: true });
  time.advance(2);
  work?.event('sent');
  work?.end();
  work?.event('too late');
  work?.end();
  call?.end({ attributes: { code: 'INTERNAL' }, fault: 'why' });

  assert.deepEqual(
    ended.map(({ scope, message }) => [scope, message.name, message.kind]),
    [
      [Scope.work, 'put', SpanKind.internal],
      [Scope.call, 'a.B/C', SpanKind.server],
    ],
  );
  const [inner, outer] = ended.map(({ message }) => message);
  assert.ok(inner !== undefined && outer !== undefined);
  assert.deepEqual([hexOf(outer.traceId), hexOf(outer.parentSpanId)], [TRACE, CALLER]);
  assert.deepEqual([inner.traceId, inner.parentSpanId], [outer.traceId, outer.spanId]);
  assert.deepEqual([inner.traceState, outer.traceState], ['x=1', 'x=1']);
  assert.deepEqual([outer.flags, inner.flags], [0x301, 0x101]);
  assert.equal(inner.startTimeUnixNano - outer.startTimeUnixNano, 1_000_000n);
  assert.equal(inner.endTimeUnixNano - inner.startTimeUnixNano, 2_000_000n);
  assert.deepEqual(
    inner.events.map(({ name, timeUnixNano }) => [name, timeUnixNano]),
    [['sent', inner.endTimeUnixNano]],
  );
  const values = inner.attributes.map(({ value }) => value);
  assert.deepEqual(
    values.map((value) => value?.stringValue ?? value?.intValue ?? value?.boolValue),
    ['a', 2n ** 62n, 3n, true],
  );
  assert.deepEqual(outer.status, { code: StatusCode.error, message: 'why' });
  assert.equal(outer.attributes.length, 2);
});

test('a trace that begins here has a parent nowhere, and an id of its own', () => {
  const { ended, start } = world(1_000_000);
  start({})?.end();
  start({})?.end();
  const [first, second] = ended.map(({ message }) => message);
  assert.deepEqual([first?.parentSpanId.length, first?.flags], [0, 0x101]);
  assert.notDeepEqual(first?.traceId, second?.traceId);
  assert.notDeepEqual(first?.spanId, second?.spanId);
});

test('of too many spans that do not end the oldest are lost', () => {
  const { ended, lost, start } = world(1_000_000);
  const call = start({});
  const watchers = Array.from({ length: SPANS_OPEN_MAX + 2 }, (_each, at) =>
    call?.child(`${at}`, {}),
  );
  assert.equal(lost.count, 3, 'the call and two watchers');
  for (const each of watchers) each?.end();
  call?.end();
  assert.equal(ended.length, SPANS_OPEN_MAX);
  assert.equal(ended[0]?.message.name, '2');
  assert.equal(ended[0]?.message.parentSpanId.length, 8, 'they still know where they belong');
  start({})?.end();
  assert.deepEqual([ended.length, lost.count], [SPANS_OPEN_MAX + 1, 3]);
});
