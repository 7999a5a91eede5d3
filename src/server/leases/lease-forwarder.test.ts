// The queue of forwarded lease requests, against a leader that responds only when told to.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LeaseForwarder } from './lease-forwarder.js';
import { BATCH_IDS_HEADER, encodeIds, encodeResults, parseIds } from './renewal-batch.js';

const UNKNOWN = { status: 404, header: () => undefined };
const batchOf = (...ttls) => ({ status: 200, header: () => encodeResults(ttls) });

function start(count, kind = 'renewal') {
  let nowUs = 1e6;
  const [sent, results] = [[], []];
  const askLeader = (question, respond) => {
    const ids = parseIds(new Map(question.headers).get(BATCH_IDS_HEADER) ?? '')?.map(Number);
    const call = { ...question, ids, respond, isCanceled: false };
    sent.push(call);
    return { cancel: () => Object.assign(call, { isCanceled: true }) };
  };
  const forwarder = new LeaseForwarder({ nowUs: () => nowUs, timeoutMs: 7000, askLeader }, kind);
  const add = (length) =>
    Array.from({ length }, (_, id) =>
      forwarder.forward(BigInt(id), (lease) => results.push([id, lease?.ttlSeconds])),
    );
  const tick = (ticks = 1) => {
    for (let i = 0; i < ticks; i++) {
      nowUs += 100_000;
      forwarder.tick(nowUs);
    }
    return sent.length;
  };
  return { forwarder, sent, results, add, tick, requests: add(count) };
}

test('queued renewals leave together, and an undecided one is repeated once a tick', () => {
  const { sent, results, tick } = start(7);
  assert.equal(sent[0].latestUs, 8e6);
  assert.equal(sent[0].respond({ status: 400 }), false);
  assert.equal(sent[0].respond(batchOf(5)), true);
  sent[4].respond(batchOf(9, undefined, 0));
  assert.deepEqual(results, [
    [0, 5],
    [4, 9],
    [6, undefined],
  ]);
  sent[1].respond(undefined);
  assert.equal(sent.length, 5);
  tick(2);
  assert.deepEqual(
    sent.slice(4).map(({ ids }) => ids),
    [
      [4, 5, 6],
      [5, 1],
    ],
  );
});

test('a leader that takes batches gets four connections', () => {
  const { sent, tick } = start(1000);
  sent[0].respond(batchOf(5));
  assert.equal(sent[4].ids.length, 256);
  assert.equal(tick(50), 5);
});

test('the connections shrink to four when the leader starts to take batches', () => {
  const { sent, tick } = start(10_000);
  assert.equal(tick(5), 8);
  sent.shift().respond(batchOf(5));
  tick();
  for (const call of sent.splice(0)) call.respond(batchOf(5));
  assert.equal(sent.length, 4);
});

test('without batches, connections double while a queue persists, and then shrink', () => {
  const { sent, tick, add } = start(2000);
  sent.shift().respond(UNKNOWN);
  assert.equal(tick(4), 4);
  add(1);
  assert.deepEqual([tick(), tick(4), tick(), tick(100)], [8, 8, 16, 1024]);
  while (sent.length > 0) sent.shift().respond(UNKNOWN);
  tick(1018);
  add(10);
  assert.equal(tick(), 6);
});

test('other requests are not batched', () => {
  assert.deepEqual([start(100, 'ttl').tick(5), start(100, 'keys').tick(5)], [8, 8]);
});

test('a canceled request keeps its connection, and is neither answered nor repeated', () => {
  const { sent, results, tick, requests } = start(7);
  for (const at of [0, 4]) requests[at].cancel();
  assert.deepEqual([sent[0].isAbandoned(), sent[0].isCanceled], [true, false]);
  sent[0].respond(batchOf(5));
  requests[5].cancel();
  assert.deepEqual([sent[4].ids, sent[4].isAbandoned()], [[5, 6], false]);
  sent[4].respond(undefined);
  requests[6].cancel();
  assert.deepEqual([tick(), results], [5, []]);
});

test('a reset forgets the requests, and expects the same kind of leader', () => {
  const { forwarder, sent, tick, add } = start(100);
  sent.shift().respond(UNKNOWN);
  tick(10);
  sent.shift().respond(batchOf(undefined));
  forwarder.reset();
  assert.ok(sent.splice(0).every(({ isCanceled }) => isCanceled));
  assert.equal(tick(), 0);
  add(7);
  assert.deepEqual([sent.length, tick(5)], [4, 4]);
});

test('a batch has any valid IDs, and a limited length', () => {
  const ids = [-(2n ** 63n), 0n, 2n ** 63n - 1n];
  assert.deepEqual(parseIds(encodeIds(ids)), ids);
  for (const text of ['', '1,x', '1,,2', encodeIds(Array(257).fill(1n))])
    assert.equal(parseIds(text), undefined);
});
