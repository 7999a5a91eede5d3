// Faults from public reports about etcd that need a Go etcd member or certificates.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { Client } from '../../../src/client/client.js';
import { freePort } from '../../harness/member-process.js';
import { Authority } from '../../harness/authority.js';
import { threeMembersIn } from '../../harness/cluster-processes.js';
import { temporaryFolder } from '../../harness/folders.js';
import { findOracles, OUR_ETCD, ROOT, skipWithout } from '../../harness/oracles.js';
import { until } from '../../harness/eventually.js';

const oracles = findOracles();
const skip = skipWithout(oracles);

test('a Txn that would corrupt a Go etcd member is refused', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'open-delete');
  const cluster = await threeMembersIn(folder, [OUR_ETCD, oracles.etcd, OUR_ETCD]);
  t.after(() => cluster.kill9());
  await cluster.start();
  const [ours, go] = cluster.members;
  const clients = [ours, go].map(({ clientUrl }) => new Client({ endpoints: clientUrl }));
  t.after(() => clients.map((client) => client.close()));
  const [{ kv, rpc }, { kv: kvOfGo }] = clients;
  const remove = { requestDeleteRange: { key: 'a', rangeEnd: '\0' } };
  const put = { requestPut: { key: 'a', value: 'new' } };
  await kv.put('a', 'old');
  await assert.rejects(rpc.kv.txn({ success: [remove, put] }), /corrupts Go etcd members/);
  const { header } = await rpc.kv.txn({ success: [put, remove] });
  await kvOfGo.compact(header.revision, { physical: true });
  assert.equal(await kvOfGo.get('a'), undefined);

  await go.stop();
  go.useBinary(OUR_ETCD);
  await go.start();
  await until(() => rpc.kv.txn({ success: [remove, put] }).catch(() => false));
});

test('a promotion by certificate through a follower says what to do', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'promotion');
  const authority = new Authority(folder);
  const extensions = ['subjectAltName=IP:127.0.0.1'];
  const { cert, key } = authority.issue('root', { subject: '/CN=root', extensions });
  const ca = join(folder, 'ca.pem');
  const cluster = await threeMembersIn(folder, OUR_ETCD);
  t.after(() => cluster.kill9());
  await cluster.start();
  const [leader, follower] = cluster.members;
  const secureUrl = `https://127.0.0.1:${await freePort()}`;
  await follower.stop();
  const urls = `--listen-client-urls=${follower.clientUrl},${secureUrl}`;
  const files = [`--cert-file=${cert}`, `--key-file=${key}`, `--trusted-ca-file=${ca}`];
  await follower.start([urls, ...files, '--client-cert-auth']);
  await cluster.lead(leader.name);
  const etcdctl = (...words: string[]) =>
    promisify(execFile)(join(ROOT, 'bin', 'etcdctl'), [
      ...[`--endpoints=${secureUrl}`, `--cacert=${ca}`, `--cert=${cert}`, `--key=${key}`],
      ...words,
    ]);
  await etcdctl('user', 'add', 'root', '--no-password');
  await etcdctl('user', 'grant-role', 'root', 'root');
  await etcdctl('auth', 'enable');
  await assert.rejects(etcdctl('member', 'promote', '1'), /send the request to the leader/);
});
