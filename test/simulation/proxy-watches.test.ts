// Watches through the gRPC proxy, compared with direct ones.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClientCluster, ROOT_ACCOUNT } from '../../src/sim/client-cluster.js';
import {
  decodeWatchResponse,
  encodeWatchRequest,
  newWatchCreateRequest,
  newWatchProgressRequest,
  newWatchRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { connected, proxyClient, scenario } from './client-scenario.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const SEEDS = countFrom('PROXY_SEEDS', 30);
const STEPS = 40;

/** One Watch stream, without the client library's retries. */
function openStream(client) {
  const stream = { responses: [], status: undefined, send: undefined };
  const call = client.connection.stream(
    '/etcdserverpb.Watch/Watch',
    {},
    {
      onMessage: (message) => stream.responses.push(decodeWatchResponse(message)),
      onStatus: (status) => {
        stream.status = status;
      },
    },
  );
  stream.send = (request) => call.send(encodeWatchRequest(newWatchRequest(request)));
  return stream;
}

/** For each watch ID, what its client has learned. Events can be batched differently. */
function summaryOf({ responses }) {
  const byId = {};
  for (const { watchId, created, canceled, compactRevision, events, header } of responses) {
    byId[watchId] ??= [];
    if (created) byId[watchId].push(`created at ${header.revision}`);
    for (const { type, kv, prevKv } of events)
      byId[watchId].push(`${type} ${kv.key}@${kv.modRevision} after ${prevKv?.modRevision}`);
    if (canceled) byId[watchId].push(`canceled, compacted at ${compactRevision}`);
    if (!created && !canceled && events.length === 0)
      byId[watchId].push(`progress ${header.revision}`);
  }
  return byId;
}

/** No event at or before a progress message follows it, and no open watch starts after it. */
function checkProgress({ responses }, starts: Map<bigint, number>, lastRevision: number): void {
  const open = new Map<bigint, number>();
  for (const { watchId, created, canceled, events, header } of responses) {
    if (created) open.set(watchId, 0);
    for (const { kv } of events) assert.ok(kv.modRevision > open.get(watchId));
    if (canceled) open.delete(watchId);
    if (watchId !== -1n) continue;
    assert.ok(header.revision <= lastRevision);
    for (const id of open.keys()) {
      assert.ok(header.revision >= starts.get(id), `progress before the start of watch ${id}`);
      open.set(id, header.revision);
    }
  }
}

async function compare(cluster: ClientCluster): Promise<void> {
  const below = (end: number) => cluster.world.streams.config.below(end);
  const pick = (items) => items[below(items.length)];
  await cluster.start(1);
  const direct = await connected(cluster, cluster.newClient('client'));
  const proxied = await proxyClient(cluster);
  const pairs = [0, 1, 2].map(() => [openStream(direct), openStream(proxied)]);
  const send = (request) => {
    for (const stream of pick(pairs)) stream.send(request);
  };
  let [revision, watches] = [1, 0];
  const starts = new Map<bigint, number>();
  const create = () => {
    const startRevision = pick([0, 0, 0, 1 + below(revision), revision + 1 + below(4), 1000]);
    const keys = pick([{ key: 'a' }, { key: 'a' }, { key: 'a', rangeEnd: 'c' }]);
    const options = pick([{}, {}, {}, { prevKv: true }, { filters: [1] }]);
    const fields = { ...keys, ...options, startRevision, watchId: BigInt(++watches) };
    starts.set(fields.watchId, startRevision);
    send({ createRequest: newWatchCreateRequest(fields) });
  };
  const putsOfA: number[] = [];
  const put = async () => {
    const key = pick(['a', 'a', 'b', 'z']);
    ({ revision } = await direct.kv.put(key, 'v'));
    if (key === 'a') putsOfA.push(revision);
  };
  const steps = [
    ...[create, create, create, put, put, put],
    async () => {
      ({ revision } = await direct.kv.delete(pick(['a', 'b'])));
    },
    () => send({ cancelRequest: { watchId: BigInt(1 + below(watches + 1)) } }),
    () => send({ progressRequest: newWatchProgressRequest() }),
    () => below(3) === 0 && direct.kv.compact(revision).catch(() => undefined),
  ];
  for (let i = 0; i < STEPS; i++) {
    await pick(steps)();
    // The proxy repeats an unanswered progress request twice a second.
    await cluster.sleep(600);
  }
  for (const [expected, actual] of pairs) {
    const [wanted, got] = [expected, actual].map(summaryOf);
    // A member keeps the ID of a compacted watch, and confirms its cancellation once more.
    for (const [id, lines] of Object.entries(wanted)) {
      const end = lines.findIndex((line) => line.startsWith('canceled'));
      if (end >= 0) wanted[id] = lines.slice(0, end + 1);
      // The proxy can serve a compacted start revision if nothing has happened since.
      const isServed =
        /compacted at [1-9]/.test(lines[1]) && !/compacted at [1-9]/.test(got[id][1]);
      if (!isServed) continue;
      const [from, to] = [starts.get(BigInt(id)), Number(lines[0].split(' ').at(-1))];
      assert.ok(!putsOfA.some((each) => each >= from && each <= to));
      delete wanted[id];
      delete got[id];
    }
    // A member drops a progress request that it cannot answer yet. The proxy may answer it later.
    const [
      { '-1': wantedProgress = [], ...wantedWatches },
      { '-1': progress = [], ...gotWatches },
    ] = [wanted, got];
    assert.deepEqual(gotWatches, wantedWatches);
    for (const line of wantedProgress) assert.ok(progress.includes(line), line);
    checkProgress(actual, starts, revision);
  }
}

test('watches through the proxy receive what direct ones do', async () => {
  const first = SEED;
  for (let seed = first; seed < first + SEEDS; seed++) {
    const cluster = new ClientCluster(seed);
    await cluster
      .run(() => compare(cluster))
      .catch((error) => {
        throw new Error(`seed ${seed}: ${error.message}`);
      });
  }
});

scenario('a watch from a future revision does not hold up another', 1, async (cluster, direct) => {
  const client = await proxyClient(cluster);
  await client.watch('k', { fromRevision: 1000 }).begun;
  const watch = client.watch('k');
  await watch.begun;
  const batches = watch[Symbol.asyncIterator]();
  for (let i = 0; i < 5; i++) {
    const { revision } = await direct.kv.put('k', 'v');
    assert.equal((await batches.next()).value.revision, revision);
  }
});

scenario('an expired token ends the stream instead of its watches', 1, async (cluster, admin) => {
  await cluster.enableAuth(admin);
  const client = await proxyClient(cluster, { account: ROOT_ACCOUNT });
  const stream = openStream(client);
  stream.send({ createRequest: newWatchCreateRequest({ key: 'k' }) });
  const watch = client.watch('k');
  await watch.begun;
  const { running } = cluster.leader();
  await cluster.sleep(100_000);
  running.stop();
  await cluster.sleep(3000);
  running.start();
  await cluster.sleep(10_000);
  assert.equal(stream.status?.code, 14);
  assert.deepEqual(summaryOf(stream), { 0: ['created at 1'] });
  const { revision } = await client.kv.put('k', 'v');
  assert.equal((await watch[Symbol.asyncIterator]().next()).value.revision, revision);
});

/** Returns a function that requests progress for an idle watch through the proxy, and collects the responses. */
async function idleWatch(cluster: ClientCluster) {
  const stream = openStream(await proxyClient(cluster));
  stream.send({ createRequest: newWatchCreateRequest({ key: 'idle' }) });
  await cluster.until(() => stream.responses.length > 0);
  return async () => {
    stream.responses.length = 0;
    stream.send({ progressRequest: newWatchProgressRequest() });
    await cluster.sleep(3000);
    return stream.responses.map(({ header }) => header.revision);
  };
}

scenario('an idle watch reports progress after a time without a leader', 3, async (cluster) => {
  const progress = await idleWatch(cluster);
  for (const { name } of cluster.members) cluster.cutOff(name, 10_000);
  await cluster.sleep(20_000);
  assert.deepEqual(await progress(), [1]);
});

scenario('the progress of a new watch waits for a slow member', 1, async (cluster, client) => {
  const progress = await idleWatch(cluster);
  const { revision } = await client.kv.put('other', 'v');
  cluster.inject(cluster.leader(), 'frozen', 1000);
  assert.deepEqual(await progress(), [revision]);
});
