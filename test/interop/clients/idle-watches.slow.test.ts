// clientv3 gets a response without events only for a watch that would otherwise fail as compacted.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { OUR_ETCD, startServer } from '../../harness/built-server.js';
import { until } from '../../harness/eventually.js';
import { GO_ETCD, goEtcdctl } from '../../harness/go-etcd.js';
import { clientOf } from '../../harness/open-client.js';
import { findInteropProgram, skipWithout } from '../../harness/oracles.js';
import { startProxy } from '../../harness/proxy-process.js';
import { WatcherProgram } from './access/watcher-program.js';

const program = findInteropProgram('clientv3-watchers');
const skip = skipWithout(program);
const ROOT_USER = { user: 'root', password: 'secret' };
const KEYS = ['idle', 'before', 'at', 'after'];

/** One stream has a watcher for each key. Returns what each reports besides its events. */
async function interrupted(t: TestContext, member, url: string, interrupt: () => unknown) {
  const { kv } = clientOf(t, member);
  const watchers = await new WatcherProgram(t, { command: [program] }).watch(url, KEYS, ROOT_USER);
  await kv.put('before', 'old');
  // This watcher resumes exactly at the compaction.
  await kv.put('at', 'old');
  const { revision } = await kv.put('after', 'old');
  await kv.compact(revision);
  await kv.put('other', 'value');
  await until(() => watchers.slice(1).every(({ reports }) => reports.value.length === 1));
  await interrupt();
  for (const key of KEYS) goEtcdctl(member, '--user=root:secret', 'put', key, 'new');
  await until(() =>
    watchers.every(({ reports }) => reports.value.at(-1) === 'new' || reports.error.length > 0),
  );
  return watchers.map(({ reports }) =>
    [...reports.progress.map(() => 'progress'), ...reports.error].join(),
  );
}

async function restart(member): Promise<void> {
  await member.stop();
  await member.start();
}

const EXPECTED = ['progress', 'progress', '', ''];

test('Go etcd ends only the watches that precede the compaction', { skip }, async (t) => {
  const member = await startServer(t, { binary: GO_ETCD });
  const compacted = 'etcdserver: mvcc: required revision has been compacted';
  const reports = await interrupted(t, member, member.clientUrl, async () => {
    // A graceful stop would wait for the stream.
    await clientOf(t, member).rpc.maintenance.defragment({});
    await member.kill9();
    await member.start();
  });
  assert.deepEqual(reports, [compacted, compacted, '', '']);
});

test('a member stops', { skip }, async (t) => {
  const member = await startServer(t);
  assert.deepEqual(await interrupted(t, member, member.clientUrl, () => restart(member)), EXPECTED);
});

test('authentication is enabled', { skip }, async (t) => {
  const member = await startServer(t, { flags: ['--bcrypt-cost=4'] });
  goEtcdctl(member, 'user', 'add', 'root:secret');
  goEtcdctl(member, 'user', 'grant-role', 'root', 'root');
  const enable = () => goEtcdctl(member, 'auth', 'enable');
  assert.deepEqual(await interrupted(t, member, member.clientUrl, enable), EXPECTED);
});

for (const [name, binary] of Object.entries({ 'etcd-ts': OUR_ETCD, 'Go etcd': GO_ETCD })) {
  test(`the gRPC proxy of a member of ${name} stops`, { skip }, async (t) => {
    const member = await startServer(t, { binary });
    const options = { kind: 'grpc-proxy', endpoints: [member.clientUrl] } as const;
    const proxy = await startProxy(t, OUR_ETCD, options);
    const reports = await interrupted(t, member, proxy.url, async () => {
      await proxy.end('SIGTERM');
      await startProxy(t, OUR_ETCD, { ...options, flags: [`--listen-addr=${proxy.address}`] });
    });
    assert.deepEqual(reports, EXPECTED);
  });
}
