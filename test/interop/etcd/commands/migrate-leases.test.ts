// Leased keys under a following `migrate` and `make-mirror`, on real processes: their copies live
// while the command runs, expire without it or its source, and are copied again afterwards.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { startServer } from '../../../harness/built-server.js';
import { EtcdctlProcess } from '../../../harness/etcdctl-process.js';
import { until } from '../../../harness/eventually.js';
import { GO_ETCD, skip as noGo } from '../../../harness/go-etcd.js';
import { openClient } from '../../../harness/open-client.js';
import { OUR_ETCD } from '../../../harness/oracles.js';

const LOCK_TTL_SECONDS = 5;

/** The source has a held lock, a key with a long TTL and a permanent key. */
async function start(t, binaries, command) {
  const [source, destination] = await Promise.all(
    binaries.map((binary) => startServer(t, { binary })),
  );
  const [from, to] = [source, destination].map((it) => openClient(t, { endpoints: it.clientUrl }));
  const ctl = (member, line) => {
    const running = new EtcdctlProcess(member.clientUrl, line);
    t.after(() => running.child.kill('SIGKILL'));
    return running;
  };
  const copy = (flags = '') =>
    ctl(source, `${command} ${destination.clientUrl} --prefix=a/ --dest-prefix=b/${flags}`);
  const locks = async () => (await to.kv.list({ prefix: 'b/lock/' })).kvs;
  const untilLocks = (count) => until(async () => (await locks()).length === count);
  await from.kv.put('a/long', 'v', { ttlSeconds: 600 });
  await from.kv.put('a/permanent', 'v');
  const running = copy();
  await until(async () => (await to.kv.get('b/permanent')) !== undefined);
  const holder = ctl(source, `lock a/lock --ttl=${LOCK_TTL_SECONDS}`);
  await untilLocks(1);
  return { source, destination, from, to, ctl, copy, running, holder, locks, untilLocks };
}

/** Waits for longer than a copy of the lock lives without a renewal. */
async function outlastLock({ to }) {
  await to.kv.put('timer', '', { ttlSeconds: LOCK_TTL_SECONDS + 5 });
  await until(async () => (await to.kv.get('timer')) === undefined);
}

for (const [name, binaries, skip] of [
  ['etcd-ts to Go etcd', [OUR_ETCD, GO_ETCD], noGo],
  ['Go etcd to etcd-ts', [GO_ETCD, OUR_ETCD], noGo],
]) {
  describe(`from ${name}`, { skip, concurrency: true }, () => {
    for (const command of ['migrate', 'make-mirror']) {
      test(`${command} holds a lock until the source is killed`, async (t) => {
        const it = await start(t, binaries, command);
        const before = await it.locks();
        await outlastLock(it);
        assert.deepEqual(await it.locks(), before);
        await it.source.kill9();
        assert.equal(await it.ctl(it.destination, 'lock b/lock echo mine').output(), 'mine\n');
        const { ttl } = await it.to.rpc.lease.leaseTimeToLive({
          id: (await it.to.kv.get('b/long')).lease,
        });
        assert.ok(ttl > 400 && ttl < 595, `${ttl} s are left`);
        assert.equal((await it.to.kv.get('b/permanent')).lease, 0n);
      });

      test(`${command} copies a lock again after a stall and after a downtime`, async (t) => {
        const it = await start(t, binaries, command);
        it.running.child.kill('SIGSTOP');
        await it.untilLocks(0);
        it.running.child.kill('SIGCONT');
        await it.untilLocks(1);
        it.running.child.kill('SIGKILL');
        await it.untilLocks(0);
        const { revision } = await it.from.kv.put('a/later', 'v');
        const resumed = it.copy(command === 'migrate' ? '' : ` --rev=${revision}`);
        await it.untilLocks(1);
        await until(async () => (await it.to.kv.get('b/later')) !== undefined);
        assert.doesNotMatch(it.running.stderr + resumed.stderr, /another client/);
        it.holder.child.kill('SIGTERM');
        await it.untilLocks(0);
        if (command === 'migrate')
          assert.match(await it.copy(' --once').output(), /verified 3 keys/);
      });
    }
  });
}

test('a tenant gets the leases that have keys, and no copy of a revoked one stays', async (t) => {
  const members = await Promise.all([startServer(t), startServer(t)]);
  for (const { clientUrl } of members) {
    for (const line of ['user add root:pw', 'user grant-role root root', 'auth enable'])
      await new EtcdctlProcess(clientUrl, line).output();
    for (const line of ['tenant add shop', 'user add alice:pw', 'tenant add-user shop alice'])
      await new EtcdctlProcess(clientUrl, `--user=root:pw ${line}`).output();
  }
  const [from, to] = members.map(({ clientUrl }) =>
    openClient(t, { endpoints: clientUrl, account: { user: 'alice', password: 'pw' } }),
  );
  const line = `migrate ${members[1].clientUrl} --user=alice:pw --dest-user=alice:pw --prefix=a/`;
  const running = new EtcdctlProcess(members[0].clientUrl, line);
  t.after(() => running.child.kill('SIGKILL'));
  const leases = await Promise.all(Array.from({ length: 300 }, () => from.grantLease(3600)));
  await Promise.all(leases.map((lease, i) => from.kv.put(`a/${i}`, 'v', { lease })));
  const untilCopies = (count) =>
    until(async () => {
      assert.equal(running.child.exitCode, null, running.stderr);
      const { kvs } = await to.kv.list({ prefix: 'a/' });
      const all = (await to.rpc.lease.leaseLeases()).leases;
      return kvs.filter(({ lease }) => lease !== 0n).length === count && all.length === count;
    });
  await untilCopies(300);
  await Promise.all(leases.slice(1).map(({ id }) => from.rpc.lease.leaseRevoke({ id })));
  await untilCopies(1);
});
