// The work of a v2 watch per event-loop iteration is bounded, however large the revision is.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { concatBytes, fromLatin1 } from '../../base/bytes.js';
import { VirtualTime } from '../../host/memory/virtual-time.js';
import { encodeWatchResponse, newWatchResponse } from '../../wire/gen/etcdserverpb.js';
import { newEvent, newKeyValue } from '../../wire/gen/mvccpb.js';
import { watch } from './v2-watch.js';

/** Delivers one response with 1,000 events, and then `tail`. */
function deliver(flags: string[], tail: Uint8Array[]) {
  const timers = new VirtualTime();
  const lines: Uint8Array[] = [];
  const ignore = () => undefined;
  const kv = newKeyValue({ key: '/_etcd/v2/d/a', value: fromLatin1('v'), modRevision: 2 });
  const event = encodeWatchResponse(newWatchResponse({ events: [newEvent({ kv })] }));
  const chunks = [...Array(1000).fill(event), ...tail];
  const call = {
    ports: { server: { host: { timers }, state: { store: { compactRevision: 0 } } } },
    exchange: { write: (line) => lines.push(line) > 0, end: ignore, onDrain: ignore },
    isOver: false,
    begin: ignore,
    end: () => {
      call.isOver = true;
    },
    stream: (_path, events) => {
      events.onMessage(encodeWatchResponse(newWatchResponse({ created: true })));
      events.onMessage(concatBytes(chunks));
    },
  };
  watch(call, { path: '/d', flags: new Set(['recursive', ...flags]), waitIndex: 0 });
  return { lines, timers };
}

test('a waiter for one event does not decode the others', () => {
  const undecodable = Uint8Array.of(0x5a, 1, 0xff);
  assert.equal(deliver([], [undecodable]).lines.length, 1);
});

test('a stream sends a large revision over several iterations', () => {
  const { lines, timers } = deliver(['stream'], []);
  assert.ok(lines.length <= 100, `${lines.length} events at once`);
  timers.advance(1000);
  assert.equal(lines.length, 1000);
});
