// What the client's core promises while its member dies, comes back, compacts or says nothing; on
// virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LeaderWatch } from '../../src/client/streams/leader-watch.js';
import { type Place, PlaceInLine } from '../../src/client/streams/line.js';
import { Renewal } from '../../src/client/streams/renewal.js';
import { Watcher } from '../../src/client/streams/watcher.js';
import type { GrpcStatus } from '../../src/rpc/grpc/grpc-channel.js';
import {
  decodeWatchResponse,
  newPutRequest,
  newRequestOp,
  type WatchCreateRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import {
  grant,
  keysOf,
  kill,
  metricOf,
  put,
  restart,
  until,
  withMember,
} from '../harness/virtual/single-member.js';

const SECOND_MS = 1000;

class Seen {
  readonly revisions: number[] = [];
  begin = 0;
  end: GrpcStatus | undefined;
  readonly watcher: Watcher;

  constructor(client, request: Partial<WatchCreateRequest>) {
    this.watcher = new Watcher(
      client.connection,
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
  }
}

async function watched(cluster, client, request: Partial<WatchCreateRequest>): Promise<Seen> {
  const seen = new Seen(client, request);
  await until(cluster, () => seen.begin > 0 || seen.end !== undefined);
  return seen;
}

test('a watch sees each change once, whenever the member dies', () =>
  withMember(async (cluster, client) => {
    const seen = await watched(cluster, cluster.newClient('watcher'), { key: 'w', rangeEnd: 'x' });
    const expected: number[] = [];
    for (let life = 0; life < 4; life++) {
      for (let i = 0; i < 5; i++) {
        if (i === 3) cluster.network.cut('m1', 'watcher');
        expected.push(await put(client, `w${i}`, 'v'));
      }
      assert.ok(seen.revisions.length < expected.length, 'some events are not delivered');
      await restart(cluster);
      cluster.network.heal();
      await until(cluster, () => seen.revisions.length >= expected.length);
    }
    await cluster.sleep(SECOND_MS);
    assert.deepEqual(seen.revisions, expected);
    assert.equal(seen.end, undefined);
  }));

test('an idle watch outlives a compaction behind it', () =>
  withMember(async (cluster, client) => {
    const seen = await watched(cluster, client, { key: 'idle' });
    for (let i = 0; i < 10; i++) await put(client, 'other', 'v');
    await cluster.sleep(130 * SECOND_MS);
    await client.rpc.kv.compact({ revision: (await put(client, 'other', 'v')) - 1 });
    await restart(cluster);
    const revision = await put(client, 'idle', 'v');
    await until(cluster, () => seen.revisions.length > 0 || seen.end !== undefined);
    assert.deepEqual([seen.end, seen.revisions], [undefined, [revision]]);
  }));

test('a watch that begins in what was compacted ends and says so', () =>
  withMember(async (cluster, client) => {
    for (let i = 0; i < 5; i++) await put(client, 'a', 'v');
    await client.rpc.kv.compact({ revision: 5 });
    const seen = await watched(cluster, client, { key: 'a', startRevision: 2 });
    await until(cluster, () => seen.end !== undefined);
    assert.equal(seen.end?.message, 'etcdserver: mvcc: required revision has been compacted');
    assert.deepEqual(seen.revisions, []);
  }));

test('a renewed lease outlives its member; one that cannot be renewed is given up in time', () =>
  withMember(async (cluster, client) => {
    const id = await grant(client, 10);
    await put(client, 'mine', 'v', id);
    const lost: GrpcStatus[] = [];
    const grantedUs = cluster.world.nowUs;
    const renewal = new Renewal(
      client.connection,
      { id, ttlSeconds: 10, grantedUs },
      {
        onLost: (status) => void lost.push(status),
      },
    );
    await cluster.sleep(25 * SECOND_MS);
    assert.deepEqual(await keysOf(client, 'mine'), ['mine']);
    await kill(cluster);
    await cluster.sleep(5 * SECOND_MS);
    assert.equal(lost.length, 0);
    await restart(cluster);
    await cluster.sleep(25 * SECOND_MS);
    assert.deepEqual([lost, await keysOf(client, 'mine')], [[], ['mine']]);

    await kill(cluster);
    const killedUs = cluster.world.nowUs;
    await until(cluster, () => lost.length > 0);
    const waitedMs = (cluster.world.nowUs - killedUs) / 1000;
    assert.ok(waitedMs > 6 * SECOND_MS && waitedMs <= 10 * SECOND_MS, `${waitedMs} ms`);
    renewal.stop();
  }));

test('a line moves on when a lease in it ends, and over the death of the member', () =>
  withMember(async (cluster, client) => {
    const won: Place[] = [];
    const refused: string[] = [];
    const queued = async () => (await keysOf(client, 'l/')).length;
    const stand = async (lease: bigint): Promise<PlaceInLine> => {
      const before = await queued();
      const line = {
        prefix: 'l/',
        lease,
        value: new Uint8Array(0),
        replacesValue: false,
        call: {},
      };
      const place = new PlaceInLine(client.connection, line, {
        onEnd: (status, got) =>
          void (got === undefined ? refused.push(status.message) : won.push(got)),
      });
      await until(cluster, async () => (await queued()) > before);
      return place;
    };
    const short = await grant(client, 5);
    const long = [
      await grant(client, 600),
      await grant(client, 600),
      await grant(client, 600),
    ] as const;
    await stand(short);
    const [, second, third] = [await stand(long[0]), await stand(long[1]), await stand(long[2])];
    assert.equal(won.length, 1);
    second.leave();
    await restart(cluster);
    await until(cluster, () => won.length === 2);
    assert.equal(won[1]?.key, `l/${long[0].toString(16)}`);
    assert.ok((won[1]?.revision ?? 0) > (won[0]?.revision ?? 0));
    third.leave();
    await until(cluster, async () => (await queued()) === 1);
    assert.deepEqual(refused, []);
  }));

test('a contender in the server joins the wait queue with one request', () =>
  withMember(async (cluster, client) => {
    const line = { prefix: 'l/', value: new Uint8Array(0), replacesValue: false, call: {} };
    const events: string[] = [];
    const before = metricOf(cluster, 'etcd_mvcc_range_total');
    for (const lease of [await grant(client, 600), await grant(client, 600)]) {
      new PlaceInLine(
        client.connection,
        { ...line, lease, isInProcess: true },
        { onWait: () => void events.push('waits'), onEnd: () => void events.push('holds') },
      );
      await cluster.sleep(1000);
    }
    assert.deepEqual(events, ['holds', 'waits']);
    // Each transaction reads the own key for its comparison, and then the queue.
    assert.equal(metricOf(cluster, 'etcd_mvcc_range_total') - before, 4);
  }));

test('a remote contender needs no watch if the holder leaves while it joins', () =>
  withMember(async (cluster, client) => {
    const line = { prefix: 'l/', value: new Uint8Array(0), replacesValue: false, call: {} };
    const lease = await grant(client, 600);
    const events: string[] = [];
    await put(client, 'l/holder', '');
    new PlaceInLine(
      client.connection,
      { ...line, lease },
      { onWait: () => void events.push('waits'), onEnd: () => void events.push('holds') },
    );
    await client.rpc.kv.deleteRange({ key: 'l/holder' });
    await cluster.sleep(1000);
    assert.deepEqual(events, ['holds']);
  }));

test('a lock is handed over with one read, and keys of the own revision hide no holder', () =>
  withMember(async (cluster, client) => {
    const lease = await grant(client, 600);
    await put(client, 'l/holder', '');
    const keys = ['l/a', 'l/b', 'l/c'];
    const success = keys.map((key) => newRequestOp({ requestPut: newPutRequest({ key, lease }) }));
    const won: string[] = [];
    const stand = async (key: string): Promise<void> => {
      const line = { prefix: 'l/', key, lease, value: new Uint8Array(0), replacesValue: false };
      new PlaceInLine(
        client.connection,
        { ...line, call: {} },
        { onEnd: () => void won.push(key) },
      );
      await cluster.sleep(1000);
    };
    await stand('l/next');
    await client.rpc.kv.txn({ success });
    await stand('l/b');
    assert.deepEqual(won, []);
    const before = metricOf(cluster, 'etcd_mvcc_range_total');
    await client.rpc.kv.deleteRange({ key: 'l/holder' });
    await cluster.sleep(1000);
    assert.deepEqual(won, ['l/next']);
    assert.equal(metricOf(cluster, 'etcd_mvcc_range_total') - before, 1);
  }));

test('a leader is told once for each value, over the death of the member', () =>
  withMember(async (cluster, client) => {
    const seen: string[] = [];
    const watch = new LeaderWatch(
      client.connection,
      'e/',
      {},
      {
        onLeader: (_header, { value }) => void seen.push(Buffer.from(value).toString()),
        onEnd: ({ message }) => assert.fail(message),
      },
    );
    await cluster.sleep(SECOND_MS);
    await put(client, 'e/1', 'a');
    // The watch goes on behind a compaction: the leader is looked up again, and not told again.
    await client.rpc.kv.compact({ revision: await put(client, 'e/2', 'b') });
    await restart(cluster);
    await put(client, 'e/1', 'a2');
    await until(cluster, () => seen.length === 2);
    await client.rpc.kv.deleteRange({ key: 'e/1' });
    await until(cluster, () => seen.length === 3);
    watch.cancel();
    assert.deepEqual(seen, ['a', 'a2', 'b']);
  }));
