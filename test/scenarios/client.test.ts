// What the client's core promises while its member dies, comes back, compacts or says nothing; on
// virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LeaderWatch } from '../../src/client/streams/leader-watch.js';
import { type Place, PlaceInLine } from '../../src/client/streams/line.js';
import { kvMethods } from '../../src/wire/gen/methods.js';
import { Renewal } from '../../src/client/streams/renewal.js';
import { Watcher } from '../../src/client/streams/watcher.js';
import type { GrpcStatus } from '../../src/rpc/grpc/grpc-channel.js';
import {
  decodeWatchResponse,
  newPutRequest,
  newRequestOp,
  type WatchCreateRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { ClientAndMember } from '../harness/virtual/client-and-member.js';

const SECOND_MS = 1000;

class Seen {
  readonly revisions: number[] = [];
  begin = 0;
  end: GrpcStatus | undefined;
  readonly watcher: Watcher;

  constructor(world: ClientAndMember, request: Partial<WatchCreateRequest>) {
    this.watcher = new Watcher(
      world.connection,
      request,
      {},
      {
        decode: decodeWatchResponse,
        onBegin: (revision) => {
          this.begin = revision;
        },
        onResponse: ({ events }) => {
          for (const { kv } of events) this.revisions.push(kv?.modRevision ?? 0);
        },
        onEnd: (status) => {
          this.end = status;
        },
      },
    );
    world.runUntil(() => this.begin > 0 || this.end !== undefined);
  }
}

test('a watch sees each change once, whenever the member dies', () => {
  const world = new ClientAndMember();
  const seen = new Seen(world, { key: 'w', rangeEnd: 'x' });
  const expected: number[] = [];
  for (let life = 0; life < 4; life++) {
    for (let i = 0; i < 5; i++) expected.push(world.put(`w${i}`, 'v'));
    // At once, so that some were not delivered.
    world.kill();
    world.start();
  }
  world.runUntil(() => seen.revisions.length >= expected.length);
  world.time.advance(SECOND_MS);
  assert.deepEqual(seen.revisions, expected);
  assert.equal(seen.end, undefined);
});

test('an idle watch outlives a compaction behind it', () => {
  const world = new ClientAndMember();
  const seen = new Seen(world, { key: 'idle' });
  for (let i = 0; i < 10; i++) world.put('other', 'v');
  world.time.advance(130 * SECOND_MS);
  world.call(kvMethods.compact, { revision: world.put('other', 'v') - 1 });
  world.kill();
  world.start();
  const revision = world.put('idle', 'v');
  world.runUntil(() => seen.revisions.length > 0 || seen.end !== undefined);
  assert.deepEqual([seen.end, seen.revisions], [undefined, [revision]]);
});

test('a watch that begins in what was compacted ends and says so', () => {
  const world = new ClientAndMember();
  for (let i = 0; i < 5; i++) world.put('a', 'v');
  world.call(kvMethods.compact, { revision: 5 });
  const seen = new Seen(world, { key: 'a', startRevision: 2 });
  world.runUntil(() => seen.end !== undefined);
  assert.equal(seen.end?.message, 'etcdserver: mvcc: required revision has been compacted');
  assert.deepEqual(seen.revisions, []);
});

test('a renewed lease outlives its member; one that cannot be renewed is given up in time', () => {
  const world = new ClientAndMember();
  const id = world.grant(10);
  world.put('mine', 'v', id);
  const lost: GrpcStatus[] = [];
  const grantedUs = world.time.monotonicUs();
  const renewal = new Renewal(
    world.connection,
    { id, ttlSeconds: 10, grantedUs },
    {
      onLost: (status) => void lost.push(status),
    },
  );
  world.time.advance(25 * SECOND_MS);
  assert.deepEqual(world.keys('mine'), ['mine']);
  world.kill();
  world.time.advance(5 * SECOND_MS);
  assert.equal(lost.length, 0);
  world.start();
  world.time.advance(25 * SECOND_MS);
  assert.deepEqual([lost, world.keys('mine')], [[], ['mine']]);

  world.kill();
  const killedUs = world.time.monotonicUs();
  world.runUntil(() => lost.length > 0);
  const waitedMs = (world.time.monotonicUs() - killedUs) / 1000;
  assert.ok(waitedMs > 6 * SECOND_MS && waitedMs <= 10 * SECOND_MS, `${waitedMs} ms`);
  renewal.stop();
});

test('a line moves on when a lease in it ends, and over the death of the member', () => {
  const world = new ClientAndMember();
  const won: Place[] = [];
  const refused: string[] = [];
  const stand = (lease: bigint): PlaceInLine => {
    const before = world.keys('l/').length;
    const line = { prefix: 'l/', lease, value: new Uint8Array(0), replacesValue: false, call: {} };
    const place = new PlaceInLine(world.connection, line, {
      onEnd: (status, got) =>
        void (got === undefined ? refused.push(status.message) : won.push(got)),
    });
    world.runUntil(() => world.keys('l/').length > before);
    return place;
  };
  const short = world.grant(5);
  const long = [world.grant(600), world.grant(600), world.grant(600)] as const;
  stand(short);
  const [, second, third] = [stand(long[0]), stand(long[1]), stand(long[2])];
  assert.equal(won.length, 1);
  second.leave();
  world.kill();
  world.start();
  world.runUntil(() => won.length === 2);
  assert.equal(won[1]?.key, `l/${long[0].toString(16)}`);
  assert.ok((won[1]?.revision ?? 0) > (won[0]?.revision ?? 0));
  third.leave();
  world.runUntil(() => world.keys('l/').length === 1);
  assert.deepEqual(refused, []);
});

test('a contender in the server joins the wait queue with one request', () => {
  const world = new ClientAndMember();
  const line = { prefix: 'l/', value: new Uint8Array(0), replacesValue: false, call: {} };
  const events: string[] = [];
  const before = world.figure('etcd_mvcc_range_total');
  for (const lease of [world.grant(600), world.grant(600)]) {
    new PlaceInLine(
      world.connection,
      { ...line, lease, isInProcess: true },
      { onWait: () => void events.push('waits'), onEnd: () => void events.push('holds') },
    );
    world.time.advance(1000);
  }
  assert.deepEqual(events, ['holds', 'waits']);
  // Each transaction reads the own key for its comparison, and then the queue.
  assert.equal(world.figure('etcd_mvcc_range_total') - before, 4);
});

test('a remote contender needs no watch if the holder leaves while it joins', () => {
  const world = new ClientAndMember();
  const line = { prefix: 'l/', value: new Uint8Array(0), replacesValue: false, call: {} };
  const lease = world.grant(600);
  const events: string[] = [];
  world.put('l/holder', '');
  new PlaceInLine(
    world.connection,
    { ...line, lease },
    { onWait: () => void events.push('waits'), onEnd: () => void events.push('holds') },
  );
  world.call(kvMethods.deleteRange, { key: 'l/holder' });
  world.time.advance(1000);
  assert.deepEqual(events, ['holds']);
});

test('a lock is handed over with one read, and keys of the own revision hide no holder', () => {
  const world = new ClientAndMember();
  const lease = world.grant(600);
  world.put('l/holder', '');
  const keys = ['l/a', 'l/b', 'l/c'];
  const success = keys.map((key) => newRequestOp({ requestPut: newPutRequest({ key, lease }) }));
  const won: string[] = [];
  const stand = (key: string): void => {
    const line = { prefix: 'l/', key, lease, value: new Uint8Array(0), replacesValue: false };
    new PlaceInLine(world.connection, { ...line, call: {} }, { onEnd: () => void won.push(key) });
    world.time.advance(1000);
  };
  stand('l/next');
  world.call(kvMethods.txn, { success });
  stand('l/b');
  assert.deepEqual(won, []);
  const before = world.figure('etcd_mvcc_range_total');
  world.call(kvMethods.deleteRange, { key: 'l/holder' });
  world.time.advance(1000);
  assert.deepEqual(won, ['l/next']);
  assert.equal(world.figure('etcd_mvcc_range_total') - before, 1);
});

test('a leader is told once for each value, over the death of the member', () => {
  const world = new ClientAndMember();
  const seen: string[] = [];
  const watch = new LeaderWatch(
    world.connection,
    'e/',
    {},
    {
      onLeader: (_header, { value }) => void seen.push(Buffer.from(value).toString()),
      onEnd: ({ message }) => assert.fail(message),
    },
  );
  world.time.advance(SECOND_MS);
  world.put('e/1', 'a');
  // The watch goes on behind a compaction: the leader is looked up again, and not told again.
  world.call(kvMethods.compact, { revision: world.put('e/2', 'b') });
  world.kill();
  world.start();
  world.put('e/1', 'a2');
  world.runUntil(() => seen.length === 2);
  world.call(kvMethods.deleteRange, { key: 'e/1' });
  world.runUntil(() => seen.length === 3);
  watch.cancel();
  assert.deepEqual(seen, ['a', 'a2', 'b']);
});
