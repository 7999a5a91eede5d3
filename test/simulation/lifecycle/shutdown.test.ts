// `await using` releases what a client holds, in bounded time, and never hides the block's error.

import assert from 'node:assert/strict';
import { connected, scenario } from '../client-scenario.js';
import { OUTAGES, warningsOf } from './outage.js';

const keysOf = async (client) => (await client.kv.list({ prefix: '' })).kvs.map(({ key }) => key);
const dispose = (handle) => handle[Symbol.asyncDispose]();
const aborted = (signal) => new Promise((resolve) => signal.addEventListener('abort', resolve));

/** Resolves once `work` runs as the leader. */
function lead(client, work, options?) {
  return new Promise((resolve) => {
    const run = (leadership) => {
      resolve({ loop });
      return work(leadership);
    };
    const loop = client.election('loop').runWhileLeader('v', run, options);
  });
}

scenario('a disposed client releases all that it holds', 3, async (cluster, other) => {
  const client = cluster.newClient('leaving');
  const app = client.within('app/');
  const session = await app.openSession();
  await app.kv.put('ephemeral', '', { lease: session });
  const handles = [
    session,
    await app.lock('lock'),
    await app.readWriteLock('rw').readLock(),
    await app.semaphore('semaphore', 2).acquire(),
    await app.election('election').campaign(session, 'v'),
    await app.doubleBarrier('barrier', 1).enter(),
    await app.service('service').register('a:1'),
  ];
  const { loop } = await lead(app, ({ signal }) => aborted(signal));
  const waiter = assert.rejects(app.lock('lock'), { reason: 'closed' });
  await cluster.sleep(100);
  const startMs = cluster.nowMs;
  await Promise.all([dispose(client), dispose(client)]);
  assert.ok(cluster.nowMs - startMs < 500);
  assert.deepEqual(await keysOf(other), ['app/barrier/ready']);
  assert.deepEqual(await other.listLeases(), []);
  assert.ok(handles.every(({ signal }) => signal.aborted));
  await Promise.all([loop, waiter]);
  await assert.rejects(client.kv.get('k'), { reason: 'closed' });
});

scenario('it revokes no lease that it has attached to or left', 1, async (cluster, other) => {
  const client = cluster.newClient('leaving');
  const theirs = await other.openSession();
  const [granted, attached] = [await client.grantLease(60), await other.grantLease(60)];
  const left = await client.openSession();
  await client.kv.put('ttl', '', { ttlSeconds: 60 });
  await client.openSession({ lease: attached });
  await client.lock('on-lease', { lease: granted });
  await client.lock('on-their-session', { session: theirs });
  left.leave();
  await dispose(client);
  assert.equal((await other.listLeases()).length, 5);
  assert.equal(theirs.signal.aborted, false);
});

scenario('it repeats releases that have failed', 1, async (cluster, other) => {
  const client = cluster.newClient('leaving');
  const [session, lock] = [await client.openSession(), await client.lock('lock')];
  await assert.rejects(session.close({ signal: AbortSignal.abort() }), { name: 'AbortError' });
  cluster.inject(cluster.leader(), 'frozen', 500);
  await assert.rejects(lock.unlock({ timeoutMs: 100 }), { reason: 'deadlineExceeded' });
  await dispose(client);
  assert.deepEqual(await other.listLeases(), []);
});

scenario('it acquires nothing while it shuts down', 1, async (cluster, other) => {
  const client = await connected(cluster, cluster.newClient('leaving'));
  await lead(client, ({ signal }) => aborted(signal).then(() => cluster.sleep(1000)));
  const before = assert.rejects(client.lock('before'), { reason: 'closed' });
  const disposal = dispose(client);
  await assert.rejects(client.service('after').register('a:1'), { reason: 'closed' });
  await Promise.all([before, disposal]);
  assert.deepEqual(await keysOf(other), []);
});

for (const [workMs, keysLeft] of [
  [2000, 0],
  [30_000, 1],
])
  scenario(`a leader that stops in ${workMs} ms leads until then`, 1, async (cluster, other) => {
    const client = cluster.newClient('leaving');
    await lead(client, ({ signal }) => aborted(signal).then(() => cluster.sleep(workMs)));
    const startMs = cluster.nowMs;
    const disposal = warningsOf(() => dispose(client));
    await cluster.sleep(1900);
    assert.equal((await keysOf(other)).length, 1);
    assert.equal(/runWhileLeader is still running\)/.test(await disposal), keysLeft > 0);
    assert.ok(cluster.nowMs - startMs < 5100);
    assert.equal((await keysOf(other)).length, keysLeft);
  });

scenario('withLock keeps its lock until its function has stopped', 1, async (cluster, other) => {
  const client = cluster.newClient('leaving');
  const work = ({ signal }) => aborted(signal).then(() => cluster.sleep(2000));
  const locked = assert.rejects(client.withLock('lock', work), { reason: 'closed' });
  await cluster.sleep(500);
  const disposal = dispose(client);
  await cluster.sleep(1900);
  assert.equal((await keysOf(other)).length, 1);
  await Promise.all([disposal, locked]);
  assert.deepEqual(await keysOf(other), []);
});

scenario('withLock and the disposal share their wait in an outage', 3, async (cluster, client) => {
  await client.openSession();
  const startMs = cluster.nowMs;
  await warningsOf(async () => {
    await client.withLock('lock', () => OUTAGES['no quorum'](cluster));
    await dispose(client);
  });
  assert.ok(cluster.nowMs - startMs < 7000, `${cluster.nowMs - startMs} ms`);
});

scenario('the release outlasts the loss of the Raft leader', 3, async (cluster, other) => {
  const client = await connected(cluster, cluster.newClient('leaving'));
  for (const name of 'abc') await client.lock(name);
  cluster.inject(cluster.leader(), 'frozen', 60_000);
  await dispose(client);
  assert.deepEqual(await keysOf(other), []);
});

for (const [outage, begin] of Object.entries(OUTAGES))
  scenario(`a block ends in time and with its own error with ${outage}`, 3, async (cluster) => {
    const failure = new Error('the real error');
    let startMs = 0;
    const block = async () => {
      await using client = cluster.newClient('leaving');
      await using session = await client.openSession();
      await using _lock = await client.lock('lock');
      await using _leadership = await client.election('election').campaign(session, 'v');
      await client.service('service').register('a:1');
      const stopping = new AbortController();
      const { loop } = await lead(client, ({ signal }) => aborted(signal), {
        signal: stopping.signal,
      });
      begin(cluster);
      startMs = cluster.nowMs;
      stopping.abort();
      await loop;
      throw failure;
    };
    const warnings = await warningsOf(() => assert.rejects(block, (error) => error === failure));
    assert.ok(cluster.nowMs - startMs < 7000, `${cluster.nowMs - startMs} ms`);
    if (outage === 'all members down') assert.match(warnings, /could not release .* TTL/);
  });

scenario('handles of a closed client are disposed at once', 1, async (cluster, client) => {
  const handles = [await client.openSession(), await client.lock('lock'), client];
  client.close();
  const startMs = cluster.nowMs;
  assert.equal(await warningsOf(() => Promise.all(handles.map(dispose))), '');
  assert.ok(cluster.nowMs - startMs < 10);
});

scenario('a shared session stays until its last function has ended', 1, async (cluster, other) => {
  const client = cluster.newClient('leaving');
  const session = await client.openSession();
  const hold = (name, ms) => client.withLock(name, () => cluster.sleep(ms), { session });
  const held = Promise.allSettled([hold('long', 3000), hold('short', 300), hold('middle', 1000)]);
  await cluster.sleep(500);
  const disposal = dispose(client);
  await cluster.sleep(2000);
  assert.equal(await other.kv.count({ prefix: 'long/' }), 1);
  await Promise.all([disposal, held]);
  assert.deepEqual(await keysOf(other), []);
});

scenario('overlapping waits end with the first, also after others', 3, async (cluster, client) => {
  const [earlier, first, second] = await Promise.all([1, 2, 3].map(() => client.openSession()));
  await dispose(earlier);
  await cluster.sleep(2000);
  await OUTAGES['no quorum'](cluster);
  const startMs = cluster.nowMs;
  const tookMs = (handle) => dispose(handle).then(() => Math.round(cluster.nowMs - startMs));
  await warningsOf(async () => {
    const both = [tookMs(first), cluster.sleep(3000).then(() => tookMs(second))];
    for (const ms of await Promise.all(both)) assert.ok(ms >= 5000 && ms < 5050, `${ms} ms`);
  });
});

scenario('short waits do not prolong an outage', 3, async (cluster, client) => {
  const [first, second, third] = await Promise.all([1, 2, 3].map(() => client.openSession()));
  await OUTAGES['no quorum'](cluster);
  await warningsOf(async () => {
    await dispose(first);
    await cluster.sleep(9000);
    await dispose(second);
    await cluster.sleep(2000);
    const startMs = cluster.nowMs;
    await dispose(third);
    assert.ok(cluster.nowMs - startMs >= 5000);
  });
});

scenario('a lease that is gone already causes no warning', 1, async (cluster, other) => {
  const client = cluster.newClient('leaving');
  await other.revokeLease((await client.openSession()).id);
  assert.equal(await warningsOf(() => dispose(client)), '');
});

scenario('a revocation that is denied causes a warning', 1, async (cluster, other) => {
  const client = cluster.newClient('leaving');
  await client.lock('lock');
  await other.users.add('root', 'secret');
  await other.users.grantRole('root', 'root');
  await other.auth.enable();
  assert.match(await warningsOf(() => dispose(client)), /client's sessions \(etcdserver: /);
});

scenario(
  'a closed session does not delay the disposal in an outage',
  3,
  async (cluster, client) => {
    await (await client.openSession()).close();
    await OUTAGES['no quorum'](cluster);
    const startMs = cluster.nowMs;
    await dispose(client);
    assert.equal(cluster.nowMs, startMs);
  },
);
