// Real processes: sessions and watches while a member is stopped by SIGSTOP or its WAL writes hang,
// and etcdctl's commands when they lose their lock, leadership or member.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client, Session } from '../../src/client/client.js';
import { startServer } from '../harness/built-server.js';
import { startCluster, statusOf } from '../harness/cluster-processes.js';
import { delayCalls } from '../harness/disks/disk-fault.js';
import type { MemberProcess } from '../harness/member-process.js';
import { findOracles, OUR_ETCD, skipWithout } from '../harness/oracles.js';
import { requireTool } from '../harness/required-tools.js';
import { openClient } from '../harness/open-client.js';

const TTL_SECONDS = 10;
const timeout = 90_000;

function clientOf(t: TestContext, members: readonly MemberProcess[]): Client {
  return openClient(t, { endpoints: members.map(({ clientUrl }) => clientUrl) });
}

function openSessions(client: Client): Promise<Session[]> {
  return Promise.all(
    Array.from({ length: 30 }, () => client.openSession({ ttlSeconds: TTL_SECONDS })),
  );
}

async function assertOutliveTtl(sessions: readonly Session[]): Promise<void> {
  await sleep(TTL_SECONDS * 1000 + 1000);
  assert.deepEqual(
    sessions.flatMap(({ signal }) => signal.reason?.message ?? []),
    [],
  );
}

async function freeze(t: TestContext, binary: string, role: 'leader' | 'follower'): Promise<void> {
  const cluster = await startCluster(t, { binaries: [binary, binary, binary] });
  const leader = await cluster.leader();
  const [follower, healthy] = cluster.members.filter((member) => member !== leader);
  const client = clientOf(t, cluster.members);
  const sessions = await openSessions(client);
  const watches = cluster.members.map(() => client.watch('k'));
  for (const watch of watches) await watch.begun;
  const batches = watches.map((watch) => watch[Symbol.asyncIterator]());
  await client.kv.put('k', 'before');
  for (const each of batches) await each.next();
  process.kill({ leader, follower }[role].pid ?? assert.fail(), 'SIGSTOP');
  await assertOutliveTtl(sessions);
  const { revision } = await clientOf(t, [healthy]).kv.put('k', 'after');
  for (const each of batches) assert.equal((await each.next()).value?.revision, revision);
}

async function hangLeaderWal(t: TestContext): Promise<void> {
  const cluster = await startCluster(t, { binaries: [OUR_ETCD, OUR_ETCD, OUR_ETCD] });
  const leader = await cluster.leader();
  const follower = cluster.members.find((member) => member !== leader) ?? assert.fail();
  const before = await statusOf(follower);
  const wal = join(leader.dataDir, 'member', 'wal');
  const paths = readdirSync(wal).map((name) => join(wal, name));
  await delayCalls(t, leader.pid ?? assert.fail(), { calls: 'pwrite64,pwritev', paths }, 20_000);
  await assertOutliveTtl(await openSessions(clientOf(t, cluster.members)));
  assert.notEqual((await statusOf(follower)).leader, before.leader);
}

test('no session is lost', { concurrency: 2 }, async (t) => {
  const go = findOracles();
  const withStrace = { timeout, skip: requireTool('strace') };
  await Promise.all([
    t.test("when the leader's WAL hangs", withStrace, hangLeaderWal),
    t.test('when a follower is frozen', { timeout }, (t) => freeze(t, OUR_ETCD, 'follower')),
    t.test('when the leader of Go etcd is frozen', { timeout, skip: skipWithout(go) }, (t) =>
      freeze(t, go?.etcd ?? assert.fail(), 'leader'),
    ),
  ]);
});

function etcdctl(t: TestContext, server: MemberProcess, args: readonly string[]) {
  const child = spawn(join(dirname(OUR_ETCD), 'etcdctl'), [
    '--endpoints',
    server.clientUrl,
    ...args,
  ]);
  t.after(() => child.kill('SIGKILL'));
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) {
    child[name].on('data', (bytes) => {
      output[name] += bytes;
    });
  }
  return {
    printed: () => once(child.stdout, 'data'),
    // The pipes close only when every descendant has exited as well.
    ended: once(child, 'close').then(([code]) => ({ code, ...output })),
  };
}

test('etcdctl', async (t) => {
  const server = await startServer(t);
  const client = clientOf(t, [server]);
  const options = { timeout: 45_000 };

  await t.test('lock terminates its command and the descendants', options, async (t) => {
    const stubborn = '(trap "" TERM; echo started; sleep 30; echo survived)';
    const script = `trap "echo terminated; exit 0" TERM; ${stubborn} & wait`;
    const run = etcdctl(t, server, ['lock', 'job', '--', 'sh', '-c', script]);
    await run.printed();
    await client.revokeLease((await client.kv.list({ prefix: 'job/' })).kvs[0].lease);
    const { code, stdout, stderr } = await run.ended;
    assert.deepEqual([code, stdout], [1, 'started\nterminated\n']);
    assert.match(stderr, /^Error: lock lost/);
  });

  await t.test('lock and elect exit when their key is deleted', options, async (t) => {
    for (const line of ['lock held', 'elect held me']) {
      const run = etcdctl(t, server, line.split(' '));
      await run.printed();
      await client.kv.delete({ prefix: 'held/' });
      const { code, stderr } = await run.ended;
      assert.equal(code, 1);
      assert.match(stderr, /session expired/);
    }
  });

  await t.test(
    'watch passes a NUL, and reports a value too large for the environment',
    options,
    async (t) => {
      const { revision } = await client.kv.put('w', 'a\0b');
      await client.kv.put('w', 'x'.repeat(1_200_000));
      const run = etcdctl(t, server, [
        'watch',
        `--rev=${revision}`,
        'w',
        '--',
        'printenv',
        'ETCD_WATCH_VALUE',
      ]);
      const { code, stdout, stderr } = await run.ended;
      assert.equal(code, 1);
      assert.ok(stdout.includes('"a\\x00b"'));
      assert.match(stderr, /^command .* error \(fork\/exec printenv: argument list too long\)\n$/);
    },
  );

  await t.test(
    'lease keep-alive reports expiry when its only member is frozen',
    options,
    async (t) => {
      const { id } = await client.grantLease(5);
      const run = etcdctl(t, server, ['lease', 'keep-alive', id.toString(16)]);
      await run.printed();
      const pid = server.pid ?? assert.fail();
      process.kill(pid, 'SIGSTOP');
      t.after(() => process.kill(pid, 'SIGCONT'));
      assert.match((await run.ended).stdout, /expired or revoked\.\n$/);
    },
  );
});
