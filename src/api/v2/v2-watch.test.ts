// The work of a v2 watch per step of the output queue is bounded, however large the revision is.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { concatBytes, fromLatin1 } from '../../base/bytes.js';
import { encodeWatchResponse, newWatchResponse } from '../../wire/gen/etcdserverpb.js';
import { newEvent, newKeyValue } from '../../wire/gen/mvccpb.js';
import { watch } from './v2-watch.js';

/** Delivers one response with 1,000 events, and then `tail`. */
function deliver(flags: string[], tail: Uint8Array[]) {
  const steps: (() => void)[] = [];
  let events: { onMessage(message: Uint8Array): void };
  const lines: object[] = [];
  const ignore = () => undefined;
  const kv = newKeyValue({ key: '/_etcd/v2/d/a', value: fromLatin1('v'), modRevision: 2 });
  const event = encodeWatchResponse(newWatchResponse({ events: [newEvent({ kv })] }));
  const chunks = [...Array(1000).fill(event), ...tail];
  const call = {
    ports: {
      output: { add: (step) => steps.push(step) },
      server: { state: { store: { compactRevision: 0 } } },
    },
    gate: { count: ignore },
    sendEvent: (event) => lines.push(event),
    isOver: false,
    begin: ignore,
    finish: () => {
      call.isOver = true;
    },
    stream: (_path, receiver) => {
      events = receiver;
      return { send: ignore, pause: ignore, resume: ignore };
    },
  };
  watch(call, { path: '/d', flags: new Set(['recursive', ...flags]), waitIndex: 0 });
  events.onMessage(encodeWatchResponse(newWatchResponse({ created: true })));
  events.onMessage(concatBytes(chunks));
  steps.shift()();
  return { lines, steps };
}

test('a waiter for one event does not decode the others', () => {
  const undecodable = Uint8Array.of(0x5a, 1, 0xff);
  assert.equal(deliver([], [undecodable]).lines.length, 1);
});

test('a stream sends a large revision over several steps', () => {
  const { lines, steps } = deliver(['stream'], []);
  assert.ok(lines.length <= 100, `${lines.length} events at once`);
  for (const step of steps) step();
  assert.equal(lines.length, 1000);
});
