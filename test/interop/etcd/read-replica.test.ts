// An etcd-ts read replica, and a joining voter, on a cluster of three Go etcd members.

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createNodeHost } from '../../../src/host/node/node-host.js';
import { createPrng } from '../../../src/host/prng.js';
import type { History } from '../../../src/sim/checkers/history.js';
import {
  RecordedClients,
  type RecordedWatch,
} from '../../../src/sim/workloads/recorded-clients.js';
import { encodeKeyValue } from '../../../src/wire/gen/mvccpb.js';
import type { MemberProcess } from '../../harness/member-process.js';
import {
  type ClusterProcesses,
  etcdctlAt,
  threeMembersIn,
} from '../../harness/cluster-processes.js';
import { eventually } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { ROOT } from '../../harness/oracles.js';
import { GO_ETCD, GO_ETCDCTL, skip } from '../../harness/go-etcd.js';
import { startServer } from '../../harness/built-server.js';
import { clientOf } from '../../harness/open-client.js';
import { SEED } from '../../harness/run-settings.js';

const REQUESTS_PER_PHASE = 200;

async function goCluster(t: TestContext, flags: readonly string[] = []): Promise<ClusterProcesses> {
  t.after(() => cluster.kill9());
  const cluster: ClusterProcesses = await threeMembersIn(temporaryFolder(t, 'replica'), GO_ETCD);
  await cluster.start(flags);
  return cluster;
}

/** Go's etcdctl, for commands that may be repeated. */
function etcdctl(member: MemberProcess, ...args: string[]): Promise<string> {
  return eventually(async () => (await etcdctlAt(member.clientUrl, ...args)).trim());
}

/**
 * Takes the committed history from a watch on the Go members. The time of a commit is not visible from
 * outside, so each is placed just before the first response that shows it.
 */
function publish(history: History, { responses }: RecordedWatch): void {
  for (const { type, kv = assert.fail() } of responses.flatMap(({ events }) => events)) {
    const shownAt = history.operations
      .filter(
        ({ outcome }) =>
          outcome.kind === 'answer' &&
          (outcome.response.message.header?.revision ?? 0) >= kv.modRevision,
      )
      .reduce((first, { answeredAt }) => Math.min(first, answeredAt), history.stamp());
    const earlier = history.published.get(kv.modRevision)?.changes ?? [];
    const changes = [...earlier, { key: kv.key, tombstone: type === 1, bytes: encodeKeyValue(kv) }];
    history.published.set(kv.modRevision, { changes, at: shownAt - 0.5, boot: 0 });
  }
  // An error has no revision, so it cannot be placed. Without its request, any effect is a violation.
  const placed = history.operations.filter(({ outcome }) => outcome.kind !== 'refused');
  history.operations.splice(0, history.operations.length, ...placed);
}

test('a replica of Go members is linearizable through crashes and a snapshot', {
  skip,
}, async (t) => {
  const cluster = await goCluster(t, ['--snapshot-count=50', '--snapshot-catchup-entries=10']);
  const [a, b, c] = cluster.members;
  const host = createNodeHost({ onFatal: assert.ifError });
  const clients = new RecordedClients(host, createPrng(SEED));
  t.after(() => {
    clients.close();
    host.close();
  });
  const progress = ({ clientUrl }: MemberProcess): Promise<void> => {
    const goal = clients.succeeded(clientUrl) + REQUESTS_PER_PHASE;
    return eventually(() => assert.ok(clients.succeeded(clientUrl) >= goal, `${clientUrl} serves`));
  };
  const committed = clients.watch([c.clientUrl]);
  clients.work([b.clientUrl], 10, 'put');
  await progress(b);
  const replica = await cluster.join('replica', ['--read-replica']);
  assert.match(replica.logText, /restored snapshot/);
  clients.watch([replica.clientUrl]);
  for (let i = 0; i < 4; i++) clients.work([replica.clientUrl], 20);
  await progress(replica);

  await eventually(() => cluster.lead('a'));
  await a.kill9();
  await progress(replica);
  await a.start();

  await replica.kill9();
  await progress(b);
  await replica.start();
  await progress(replica);

  clients.stop();
  await eventually(() => assert.ok(clients.isSettled(), 'the watchers catch up'));
  publish(clients.history, committed);
  const events = clients.check();
  assert.ok(events > REQUESTS_PER_PHASE);
  t.diagnostic(`${clients.succeeded()} requests and ${events} events checked`);
  assert.match(await etcdctl(a, 'member', 'list'), /started, replica, .*, true/);
});

test('a replica adds a console, logins, leases and a backup to Go members', { skip }, async (t) => {
  const cluster = await goCluster(t, ['--bcrypt-cost=4']);
  const [a, b, c] = cluster.members;
  const folder = temporaryFolder(t, 'archive');
  const archive = `file://${folder}/archive`;
  const root = '--user=root:secret';
  await etcdctl(a, 'user', 'add', 'root:secret');
  await etcdctl(a, 'auth', 'enable');
  const replica = await cluster.join('replica', [
    '--read-replica',
    '--join-user=root:secret',
    `--backup-url=${archive}`,
  ]);
  const get = (path: string): Promise<Response> => fetch(`${replica.clientUrl}${path}`);
  assert.doesNotMatch(replica.logText, /root:secret/);
  assert.equal((await get('/console/')).status, 200);

  await t.test('simple tokens are valid in both directions', async () => {
    for (const [issuer, other] of [
      [replica, a],
      [a, replica],
    ]) {
      const client = clientOf(t, issuer);
      const { token } = await eventually(() =>
        client.rpc.auth.authenticate({ name: 'root', password: 'secret' }),
      );
      const request = { method: 'POST', headers: { authorization: token }, body: '{"key":"aw=="}' };
      await eventually(async () =>
        assert.equal((await fetch(`${other.clientUrl}/v3/kv/range`, request)).status, 200),
      );
    }
  });

  await t.test('leases and locks work', async () => {
    const [, lease] = (await etcdctl(replica, root, 'lease', 'grant', '600')).split(' ');
    assert.match(
      await etcdctl(replica, root, 'lease', 'keep-alive', '--once', lease),
      /TTL\(600\)/,
    );
    assert.match(await etcdctl(replica, root, 'lease', 'timetolive', lease), /remaining\(\d{3}s\)/);
    assert.equal(await etcdctl(replica, root, 'lock', 'mutex', 'echo', 'locked'), 'locked');
  });

  await t.test(
    'without a quorum the replica is not ready, and clientv3 is notified',
    async (inner) => {
      const args = [`--endpoints=${replica.clientUrl}`, root, 'watch', '--rev=1', 'watched'];
      const watcher = spawn(GO_ETCDCTL, args);
      inner.after(() => watcher.kill());
      let output = '';
      for (const stream of [watcher.stdout, watcher.stderr]) {
        stream.on('data', (chunk) => {
          output += chunk;
        });
      }
      await etcdctl(a, root, 'put', 'watched', 'before');
      await eventually(() => assert.match(output, /before/));
      await Promise.all([b.kill9(), c.kill9()]);
      // etcdctl watches with WithRequireLeader.
      await eventually(() => assert.match(output, /no leader/));
      const notReady = await get('/readyz');
      assert.equal(notReady.status, 503);
      assert.match(await notReady.text(), /read replica is cut off/);
      assert.equal((await get('/livez')).status, 200);
      const lag = /^etcd_server_read_replica_lag_seconds (.+)$/m.exec(
        await (await get('/metrics')).text(),
      );
      assert.ok(Number(lag?.[1]) > 5);
      await Promise.all([b.start(), c.start()]);
      await eventually(async () => assert.equal((await get('/readyz')).status, 200));
    },
  );

  await t.test('Go etcd starts on a point restored from the backup', async (inner) => {
    const etcdutl = (...args: string[]) =>
      eventually(() =>
        execFileSync(join(ROOT, 'bin', 'etcdutl'), ['backup', ...args], { stdio: 'pipe' }),
      );
    await etcdutl('verify', archive);
    const { header } = JSON.parse(await etcdctl(a, root, 'put', 'key', 'wanted', '-w=json'));
    await etcdctl(a, root, 'del', 'key');
    const dataDir = join(folder, 'restored');
    await etcdutl('restore', archive, `--data-dir=${dataDir}`, `--revision=${header.revision}`);
    const restored = await startServer(inner, { binary: GO_ETCD, dataDir });
    assert.equal(await etcdctl(restored, root, 'get', 'key', '--print-value-only'), 'wanted');
  });
});

test('voters join Go members at once, and one replaces a Go member', { skip }, async (t) => {
  const cluster = await goCluster(t);
  const [a, , c] = cluster.members;
  await etcdctl(a, 'put', 'key', 'kept');
  await Promise.all([cluster.join('d', []), cluster.join('e', [])]);
  const oldId = await eventually(() => cluster.idOf('c'));
  await c.kill9();
  rmSync(c.dataDir, { recursive: true });
  const successor = await cluster.join('c', ['--join-replace']);
  const list = await etcdctl(a, 'member', 'list');
  const roles = list.split('\n').map((line) => line.replace(/^\w+, started, (\w+), .*, /, '$1:'));
  assert.deepEqual(roles.sort(), ['a:false', 'b:false', 'c:false', 'd:false', 'e:false']);
  assert.ok(!list.includes(oldId));
  assert.equal(await etcdctl(successor, 'get', 'key', '--print-value-only'), 'kept');
});
