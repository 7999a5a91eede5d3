// Watches through the gRPC proxy, on virtual time: whoever watches sees each change once and in
// order, however many share a watch of the cluster, whenever they come, read or not, and members
// die.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../../src/host/prng.js';
import { put, restart, until } from '../harness/virtual/single-member.js';
import { type SeenWatch, WatchStream, withProxy } from './proxy-and-member.js';

const SECOND_MS = 1000;
const CLIENTS = 1000;

test('a thousand clients watch a key, the cluster sees one', () =>
  withProxy(async (proxied, cluster, direct) => {
    const clients = Array.from({ length: 20 }, () => proxied.client());
    const watches = Array.from({ length: CLIENTS }, (_, i) => {
      const client = clients[i % clients.length] ?? assert.fail();
      return new WatchStream(client).watch({ key: 'k' });
    });
    await until(cluster, () => watches.every(({ begun }) => begun !== undefined));
    assert.equal(proxied.watchers(), 1);
    assert.equal(proxied.figure('etcd_grpc_proxy_watchers_coalescing_total'), CLIENTS - 1);
    const written: number[] = [];
    for (let life = 0; life < 3; life++) {
      for (let i = 0; i < 5; i++) {
        if (i === 3) cluster.network.cut('m1', 'proxy');
        written.push(await put(direct, 'k', 'v'));
      }
      assert.ok(watches[0].revisions.length < written.length, 'some events are not delivered');
      await restart(cluster);
      cluster.network.heal();
      await until(cluster, () => watches[0].revisions.length >= written.length);
    }
    await until(cluster, () =>
      watches.every(({ revisions }) => revisions.length >= written.length),
    );
    await cluster.sleep(SECOND_MS);
    for (const { revisions } of watches) assert.deepEqual(revisions, written);
    assert.equal(proxied.watchers(), 1);
  }));

/** What the watch has to tell of: the changes of its keys from where it began. */
function expectedOf({ request, begun = 0 }: SeenWatch, history: ReadonlyMap<number, string>) {
  const { key = '', rangeEnd = '', startRevision = 0 } = request;
  const from = startRevision || begun + 1;
  const isWatched = (one: string): boolean =>
    rangeEnd === '' ? one === key : one >= key && one < rangeEnd;
  return [...history].flatMap(([revision, one]) =>
    revision >= from && isWatched(one) ? [revision] : [],
  );
}

const RANGES = [{ key: 'a' }, { key: 'b' }, { key: 'a', rangeEnd: 'c' }];

for (const seed of [1, 2]) {
  test(`watches that begin anywhere and read now and then miss nothing: seed ${seed}`, () =>
    withProxy(async (proxied, cluster, direct) => {
      const random = createPrng(seed);
      const streams = Array.from({ length: 5 }, () => new WatchStream(proxied.client()));
      const streamOf = (): WatchStream => streams[random.below(streams.length)] ?? assert.fail();
      const seen: SeenWatch[] = [];
      const history = new Map<number, string>();
      let newest = 1;
      for (let step = 0; step < 300; step++) {
        const die = random.below(100);
        if (die < 50) {
          const key = 'abc'[random.below(3)] ?? 'a';
          newest = await put(direct, key, 'x'.repeat(random.below(20_000)));
          history.set(newest, key);
        } else if (die < 75) {
          const startRevision = random.below(2) * (1 + random.below(newest + 3));
          seen.push(streamOf().watch({ ...RANGES[random.below(RANGES.length)], startRevision }));
        } else if (die < 80) streamOf().pause();
        else if (die < 88) streamOf().resume();
        else if (die < 94) await cluster.sleep(random.below(300));
        else {
          await restart(cluster);
        }
      }
      for (const stream of streams) stream.resume();
      await cluster.sleep(10 * SECOND_MS);
      assert.ok(seen.length > 50);
      for (const watch of seen) {
        assert.deepEqual(
          watch.revisions,
          expectedOf(watch, history),
          JSON.stringify(watch.request),
        );
      }
      // One for each of what is watched: who came from the past has joined the others.
      assert.equal(proxied.watchers(), RANGES.length);
    }));
}

test('who has caught up joins the others, though nothing is written any more', async () => {
  // The member dies before, while and after it could say that there is nothing more.
  for (let diesAfterMs = 0; diesAfterMs < 8; diesAfterMs++) {
    await withProxy(async (proxied, cluster, direct) => {
      const written: number[] = [];
      for (let i = 0; i < 3; i++) written.push(await put(direct, 'k', 'v'));
      const live = new WatchStream(proxied.client()).watch({ key: 'k' });
      await until(cluster, () => live.begun !== undefined);
      const late = new WatchStream(proxied.client());
      const past = late.watch({ key: 'k', startRevision: 2 });
      await cluster.sleep(diesAfterMs);
      await restart(cluster);
      await until(cluster, () => past.revisions.length === written.length);
      late.askProgress();
      await cluster.sleep(2 * SECOND_MS);
      assert.equal(proxied.watchers(), 1, `died after ${diesAfterMs} ms`);
      assert.deepEqual(late.progress, written.slice(-1));
      written.push(await put(direct, 'k', 'v'));
      await cluster.sleep(SECOND_MS);
      assert.deepEqual([past.revisions, live.revisions], [written, written.slice(-1)]);
    });
  }
});

test('a progress request gets a response after each restart of an idle member', () =>
  withProxy(async (proxied, cluster, direct) => {
    const stream = new WatchStream(proxied.client());
    const watch = stream.watch({ key: 'k' });
    await until(cluster, () => watch.begun !== undefined);
    for (let life = 0; life < 2; life++) {
      const revision = await put(direct, 'k', 'v');
      await restart(cluster);
      // The proxy resumes its watch at a revision that does not exist yet.
      await cluster.sleep(5 * SECOND_MS);
      assert.equal(proxied.watchers(), 1);
      stream.askProgress();
      await cluster.sleep(SECOND_MS);
      assert.deepEqual(stream.progress.splice(0), [revision]);
    }
  }));

test('clients are answered as by a member', () =>
  withProxy(async (proxied, cluster, direct) => {
    const client = proxied.client();
    const stream = new WatchStream(client);
    const isBegun = ({ begun }: SeenWatch): boolean => begun !== undefined;
    const watches = [{ key: 'k' }, { key: 'k', watchId: 7n }, { key: 'k', watchId: 7n }].map(
      (one) => stream.watch(one),
    );
    await until(cluster, () => watches.every(isBegun));
    assert.deepEqual([...stream.watches.keys()], [0n, 7n]);
    assert.match(watches[2]?.canceled?.cancelReason ?? '', /duplicate watch ID/);

    let last = 0;
    for (let i = 0; i < 3; i++) last = await put(direct, 'k', 'x');
    stream.askProgress();
    await until(cluster, () => stream.progress.length > 0);
    assert.deepEqual(stream.progress, [last]);
    assert.deepEqual(watches[0]?.revisions, [2, 3, 4]);

    stream.cancel(7n);
    await until(cluster, () => watches[1]?.canceled !== undefined);

    const request = { key: 'long', rangeEnd: 'loni', prevKv: true };
    const long = new WatchStream(client).watch({ ...request, fragment: true });
    await until(cluster, () => isBegun(long));
    for (let i = 0; i < 3; i++) await put(direct, `long${i}`, 'x'.repeat(1_000_000));
    await direct.rpc.kv.deleteRange(request);
    await until(cluster, () => long.revisions.length === 6);
    assert.ok(long.fragments > 0);

    await direct.rpc.kv.compact({ revision: 3 });
    const late = new WatchStream(client).watch({ key: 'k', startRevision: 2 });
    await until(cluster, () => late.canceled !== undefined);
    assert.equal(late.canceled?.compactRevision, 3);
    assert.equal(proxied.watchers(), 2);
  }));
