// One suite for the client library, on a cluster of etcd-ts and on one of Go etcd: the shared API,
// recipes together with Go's clientv3, administration, and recipes while members fail.

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { setMaxListeners } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import * as library from '../../../src/client/client.js';
import { type ClusterProcesses, startCluster } from '../../harness/cluster-processes.js';
import { freePort } from '../../harness/member-process.js';
import { RecipeWorkload } from '../../harness/virtual/recipe-workload.js';
import { temporaryFolder } from '../../harness/folders.js';
import {
  findInteropProgram,
  findOracles,
  OUR_ETCD,
  ROOT,
  skipWithout,
} from '../../harness/oracles.js';

const { tour } = await import(join(ROOT, 'test/interop/clients/client-tour.mjs'));
const oracles = findOracles();
const participant = findInteropProgram('recipes') ?? '';

function newClient(t: TestContext, options: library.ClientOptions): library.Client {
  const client = new library.Client({ timeoutMs: 60_000, ...options });
  t.after(() => client.close());
  return client;
}

/** `waiting` must stay pending until `release` runs. */
async function blockedUntil<Result>(
  waiting: Promise<Result>,
  release: () => Promise<unknown>,
): Promise<Result> {
  assert.equal(await Promise.race([waiting, sleep(200, 'blocked')]), 'blocked');
  await release();
  return waiting;
}

async function withGo(t: TestContext, endpoints: string): Promise<void> {
  const client = newClient(t, { endpoints });
  const child = spawn(participant, [endpoints], { stdio: ['pipe', 'pipe', 'inherit'] });
  t.after(() => child.kill());
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const go = async (command: string, expected = 'ok'): Promise<void> => {
    child.stdin.write(`${command}\n`);
    assert.equal((await lines.next()).value, expected, command);
  };

  await client.withLock('m', () => go('try-lock m', 'mutex: Locked by another session'));
  await go('try-lock m');
  assert.equal(await client.tryLock('m'), undefined);

  const shared = client.readWriteLock('l');
  await go('write-lock l');
  const reader = await blockedUntil(shared.readLock(), () => go('finish l'));
  await go('read-lock l');
  await reader.unlock();
  const writer = await blockedUntil(shared.writeLock(), () => go('finish l'));
  await blockedUntil(go('read-lock l'), () => writer.unlock());
  await go('finish l');
  const second = await shared.readLock();
  await blockedUntil(go('write-lock l'), () => second.unlock());

  const barrier = client.barrier('b');
  await go('hold b');
  await assert.rejects(barrier.hold(), { reason: 'keyExists' });
  await blockedUntil(barrier.wait(), () => go('release b'));
  await barrier.hold();
  await blockedUntil(go('wait b'), () => barrier.release());

  const phase = client.doubleBarrier('d', 2);
  let own = await blockedUntil(phase.enter(), () => go('enter d 2'));
  await blockedUntil(go('finish d'), () => own.leave());
  await blockedUntil(go('enter d 2'), async () => {
    own = await phase.enter();
  });
  await blockedUntil(own.leave(), () => go('finish d'));

  const queue = client.queue('q');
  await blockedUntil(go('dequeue q', 'a'), () => queue.enqueue('a'));
  assert.equal((await blockedUntil(queue.dequeue(), () => go('enqueue q b'))).text, 'b');
  assert.equal(await queue.tryDequeue(), undefined);

  const ranked = client.priorityQueue('p');
  await ranked.enqueue('b', 10);
  await go('enqueue-priority p c 10');
  await ranked.enqueue('d', 10);
  await go('enqueue-priority p a 9');
  assert.equal((await client.kv.get('__p/00010'))?.version, 3);
  for (const [first, next] of ['ab', 'cd']) {
    assert.equal((await ranked.dequeue()).text, first);
    await go('dequeue-priority p', next);
  }

  const service = client.service('s');
  using found = await service.discover();
  {
    await using _registration = await service.register('ts:1', { metadata: { zone: 'a' } });
    await go('endpoints s', '{"s/ts:1":{"Addr":"ts:1","Metadata":{"zone":"a"}}}');
  }
  await go('register s go:1 b');
  await client.kv.put('s/other', 'not JSON');
  await found.sync();
  assert.deepEqual(found.endpoints, [{ key: 's/go:1', address: 'go:1', metadata: 'b' }]);
  assert.deepEqual(await service.list(), found.endpoints);
}

async function administer(t: TestContext, endpoints: string): Promise<void> {
  const client = newClient(t, { endpoints, account: { user: 'root', password: 'secret' } });
  const { users, roles, auth, members, alarms, snapshots } = client;
  await roles.add('app');
  const ranges = [{ prefix: '' }, 'a', { from: 'b', to: 'x' }, { from: 'y' }, { prefix: '配置/' }];
  for (const keys of ranges) await roles.grant('app', 'read', keys);
  assert.deepEqual(
    (await roles.get('app')).permissions,
    ranges.map((keys) => ({ type: 'read', keys })),
  );
  await roles.revoke('app', { prefix: '' });
  await users.add('root', 'secret');
  await users.grantRole('root', 'root');
  await users.add('certificate', null);
  await users.add('ada', 'old');
  await users.changePassword('ada', 'new');
  await users.grantRole('ada', 'app');
  await auth.enable();
  assert.equal(await auth.isEnabled(), true);
  const { kv } = newClient(t, { endpoints, account: { user: 'ada', password: 'new' } });
  assert.equal((await kv.scan({ prefix: '配置/' }).next()).done, true);
  await assert.rejects(kv.put('a', ''), { reason: 'permissionDenied' });
  await users.revokeRole('ada', 'app');
  assert.deepEqual(await users.get('ada'), { name: 'ada', roles: [] });
  await users.delete('ada');
  await roles.delete('app');
  assert.deepEqual([await users.list(), await roles.list()], [['certificate', 'root'], []]);
  await auth.disable();

  const learner = await members.add(`http://127.0.0.1:${await freePort()}`, { isLearner: true });
  await assert.rejects(members.promote(learner), /in sync with leader/);
  await members.remove(learner);
  const [{ id: memberId, peerUrls }, ...others] = await members.list();
  assert.equal(others.length, 2);
  await assert.rejects(members.update(others[0], peerUrls), { reason: 'peerURLExist' });
  await client.rpc.maintenance.alarm({ action: 1, alarm: 1, memberId });
  assert.deepEqual(await alarms.list(), [{ memberId, type: 'nospace' }]);
  await alarms.disarm({ memberId, type: 'nospace' });
  assert.deepEqual(await alarms.list(), []);

  const cwd = temporaryFolder(t, 'snapshot');
  await snapshots.save(join(cwd, 'a.db'));
  await assert.rejects(snapshots.save(join(cwd, 'a.db'), { signal: AbortSignal.abort() }), {
    name: 'AbortError',
  });
  assert.deepEqual(readdirSync(cwd), ['a.db']);
  execFileSync(oracles?.etcdutl ?? '', ['snapshot', 'restore', 'a.db'], { cwd, stdio: 'pipe' });
  await client.syncEndpoints();
  assert.equal(client.endpoints.length, 3);
}

async function underFaults(t: TestContext, cluster: ClusterProcesses): Promise<void> {
  const endpoints = cluster.members.map(({ clientUrl }) => clientUrl);
  const clients = endpoints.map(() => newClient(t, { endpoints, timeoutMs: 5000 }));
  let pauses = 0;
  setMaxListeners(0, t.signal);
  // The signal ends the other loops when one has failed. They would keep the process alive.
  const pause = () => sleep((pauses++ * 137) % 600, undefined, { signal: t.signal });
  const workload = new RecipeWorkload(clients, pause);
  await workload.run(async () => {
    const killed = await cluster.leader();
    await killed.kill9();
    await workload.progress();
    await killed.start();
    const frozen = (await cluster.leader()).pid ?? assert.fail();
    process.kill(frozen, 'SIGSTOP');
    await workload.progress();
    process.kill(frozen, 'SIGCONT');
    await workload.progress();
  });
}

for (const [name, binary = ''] of [
  ['etcd-ts', OUR_ETCD],
  ['Go etcd', oracles?.etcd],
]) {
  test(name, { skip: skipWithout(oracles), timeout: 400_000 }, async (t) => {
    const { mock } = t.mock.method(process, 'emitWarning');
    // A long election timeout keeps the leader in place on a loaded machine.
    const flags = ['--strict-reconfig-check=false', '--bcrypt-cost=4', '--election-timeout=3000'];
    const cluster = await startCluster(t, { binaries: [binary, binary, binary], flags });
    const endpoints = (await cluster.leader()).clientUrl;
    await t.test('keys, leases, watches and caches', () => tour(library, { endpoints }, 'tour'));
    await t.test('recipes with a Go participant', (t) => withGo(t, endpoints));
    await t.test('administration', (t) => administer(t, endpoints));
    await t.test('recipes with a killed and a frozen leader', (t) => underFaults(t, cluster));
    assert.deepEqual(
      mock.calls.filter((call) => call.arguments[1] === 'EtcdWarning'),
      [],
    );
  });
}
