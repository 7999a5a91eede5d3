// The order and the limits of a keep-alive stream, with a leader whose responses the test releases.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { concatBytes } from '../../base/bytes.js';
import { Errors } from '../../base/errors.js';
import * as pb from '../../wire/gen/etcdserverpb.js';
import { KeepAliveStreams } from './keep-alive.js';

const DENIED_ID = 99;

function startMember() {
  const member = { nowUs: 0, leads: false, forwarded: new Set(), timers: [] };
  const ask = ({ id, ...kind }, done) => {
    assert.deepEqual(kind, { isRenewal: true, isFromPeer: false });
    const request = { id: Number(id), done };
    if (member.leads) done({ ttlSeconds: 5 });
    else member.forwarded.add(request);
    return { cancel: () => member.forwarded.delete(request) };
  };
  member.streams = new KeepAliveStreams({
    host: {
      clock: { monotonicUs: () => member.nowUs },
      timers: { after: (_, run) => member.timers.push(run) },
    },
    state: { store: { currentRevision: 1 } },
    header: () => new Uint8Array(),
    leases: { ask },
  });
  member.ids = () => [...member.forwarded].map(({ id }) => id);
  member.nextIteration = () => member.timers.pop()?.();
  member.decide = (id, result) => {
    const request = [...member.forwarded].find((each) => each.id === id);
    member.forwarded.delete(request);
    request.done(typeof result === 'number' ? { ttlSeconds: result } : result);
  };
  return member;
}

function open(member, ...ids) {
  const stream = { output: [], isPaused: false, isRead: true };
  const call = {
    onCancel: (cancel) => Object.assign(stream, { cancel }),
    onDrain: (drain) => Object.assign(stream, { drain }),
    pause: () => Object.assign(stream, { isPaused: true }),
    resume: () => Object.assign(stream, { isPaused: false }),
    finish: () => stream.output.push('end'),
    fail: (error) => stream.output.push(error),
    sendChunks(chunks) {
      const { id, ttl } = pb.decodeLeaseKeepAliveResponse(concatBytes(chunks));
      stream.output.push(`${id}:${ttl}`);
      return stream.isRead;
    },
  };
  const authorize = (id) => (Number(id) === DENIED_ID ? Errors.permissionDenied : undefined);
  stream.events = member.streams.open(call, authorize);
  stream.send = (id) => stream.events.onMessage(pb.encodeLeaseKeepAliveRequest({ id: BigInt(id) }));
  for (const id of ids) stream.send(id);
  return stream;
}

/** The number of requests that the stream accepts. */
function fill(stream) {
  let count = 0;
  for (; !stream.isPaused && count < 1000; count++) stream.send(1);
  return count;
}

test('responses and the end of the stream keep the order of the requests', () => {
  const member = startMember();
  const { events, output } = open(member, 1, 2, 3);
  events.onHalfClose();
  member.decide(2, undefined);
  assert.deepEqual(output, []);
  member.decide(1, 10);
  member.decide(3, 30);
  assert.deepEqual([output, member.streams.pendingCount], [['1:10', '2:0', '3:30', 'end'], 0]);
});

test('a TTL excludes the wait for earlier renewals, and is renewed if nothing remains', () => {
  for (const leads of [false, true]) {
    const member = startMember();
    const { output } = open(member, 1, 2, 3, 4, 5, 6, DENIED_ID);
    member.decide(2, 20);
    member.decide(3, 1);
    member.decide(4, undefined);
    member.nowUs = 2_100_000;
    member.decide(5, 50);
    Object.assign(member, { nowUs: 2_500_000, leads });
    member.decide(1, 10);
    member.decide(6, 1);
    assert.deepEqual(member.ids(), leads ? [] : [3]);
    if (!leads) member.decide(3, 5);
    assert.deepEqual(output, [
      '1:10',
      '2:17',
      '3:5',
      '4:0',
      '5:50',
      '6:1',
      Errors.permissionDenied,
    ]);
  }
});

test('an error or a cancellation leaves no renewal behind', () => {
  const member = startMember();
  const denied = open(member, DENIED_ID);
  assert.deepEqual([denied.output, denied.isPaused], [[Errors.permissionDenied], true]);
  open(member, 1, 2).cancel();
  const { output } = open(member, 3, 4);
  member.decide(3, Errors.noLeader);
  assert.deepEqual([output, member.ids(), member.streams.pendingCount], [[Errors.noLeader], [], 0]);
});

test('pending renewals are limited for each stream and for the member', () => {
  const member = startMember();
  const streams = Array.from({ length: 32 }, () => open(member));
  for (const stream of streams) {
    assert.equal(fill(stream), 256);
    member.nextIteration();
  }
  member.decide(1, 10);
  assert.equal(streams[0].isPaused, false);
  assert.deepEqual([fill(open(member)), fill(open(member))], [1, 1]);
  const late = open(member, 2);
  member.decide(2, 20);
  assert.deepEqual([late.output, late.isPaused], [['2:20'], false]);
});

test('input pauses for a slow reader, and after a share of the event loop', () => {
  const member = Object.assign(startMember(), { leads: true });
  const stream = Object.assign(open(member), { isRead: false });
  assert.equal(fill(stream), 1);
  stream.isRead = true;
  stream.drain();
  assert.equal(fill(stream), 512);
  member.nextIteration();
  assert.equal(stream.isPaused, false);
});
