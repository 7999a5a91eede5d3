// The features that Go etcd lacks, used in a cluster with a Go member. Afterwards all members must have
// the same HashKV, and Go etcd must open our data directory. Each feature is a row of FEATURES.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { Code } from '../../../src/base/errors.js';
import type { Client } from '../../../src/client/client.js';
import { EtcdctlProcess } from '../../harness/etcdctl-process.js';
import { freePort, type MemberProcess } from '../../harness/member-process.js';
import { threeMembersIn, etcdctlAt } from '../../harness/cluster-processes.js';
import { temporaryFolder } from '../../harness/folders.js';
import { IdentityProvider } from '../../harness/identity-provider.js';
import { findOracles, OUR_ETCD, skipWithout } from '../../harness/oracles.js';
import { newMember } from '../../harness/built-server.js';
import { openClient } from '../../harness/open-client.js';

const oracles = findOracles();
const skip = skipWithout(oracles);
const DENIED = { reason: 'permissionDenied' };
const PATIENT = ['--dial-timeout=60s', '--command-timeout=60s'];

/** Authentication is enabled, and each password is the user's name. */
interface Mixed {
  readonly provider: IdentityProvider;
  readonly go: MemberProcess;
  readonly ours: readonly MemberProcess[];
  connect(member: MemberProcess, user?: string): Client;
}

const FEATURES: Readonly<Record<string, (mixed: Mixed) => Promise<void>>> = {
  counters,
  tenants,
  logins,
  transfers,
};

async function counters({ go, ours, connect }: Mixed): Promise<void> {
  const clients = [go, ...ours].map((member) => connect(member));
  const lease = await clients[0].grantLease(3600);
  await clients[0].kv.put('counter', '0', { lease });
  const increments = Array.from({ length: 200 }, (_, i) => clients[i % 3].kv.increment('counter'));
  assert.equal(new Set(await Promise.all(increments)).size, 200);
  const stored = await clients[0].kv.get('counter');
  assert.deepEqual([stored?.text, stored?.lease], ['200', lease.id]);
}

async function tenants({ go, ours, connect }: Mixed): Promise<void> {
  const root = connect(ours[0]);
  for (const name of ['red', 'blue', 'gone']) {
    await root.rpc.auth.userAdd({ name, password: name });
    await root.rpc.tenant.tenantAdd({ name, maxKeys: 5 });
    await root.rpc.tenant.tenantUpdate({ name, maxKeys: 2 });
    await root.rpc.tenant.tenantAddUser({ name, user: name });
    await etcdctlAt(ours[1].clientUrl, ...PATIENT, `--user=${name}:${name}`, 'put', 'k', name);
    const client = connect(ours[1], name);
    await client.kv.increment('n');
    await client.rpc.lease.leaseGrant({ id: 1n, ttl: 3600 });
    assert.equal((await client.rpc.lease.leaseKeepAlive({ id: 1n }).next()).value?.ttl, 3600);
  }
  await root.rpc.tenant.tenantDelete({ name: 'gone' });

  const { prefix } = (await root.rpc.tenant.tenantGet({ name: 'blue' })).tenant ?? assert.fail();
  const stored = 1n ^ BigInt(`0x${prefix.split('/')[2]}`);
  const red = connect(go, 'red');
  for (const keys of ['k', `${prefix}k`, { prefix: '' }]) {
    await assert.rejects(red.kv.list(keys), DENIED);
    await assert.rejects(red.kv.delete(keys), DENIED);
  }
  await assert.rejects(red.kv.put('k', 'v'), DENIED);
  await assert.rejects(red.kv.compact(2), DENIED);
  await assert.rejects(red.revokeLease(stored), DENIED);
  await assert.rejects(red.rpc.lease.leaseLeases(), DENIED);
  await assert.rejects(red.rpc.auth.roleDelete({ role: '__tenants/red' }), DENIED);
}

/** Every kind of login leads into the user's tenant. */
async function logins({ ours, provider }: Mixed): Promise<void> {
  const token = `--auth-jwt-token=${await provider.tokenFor('red')}`;
  for (const login of [
    '--user=red:red --sasl-mechanism=SCRAM-SHA-256',
    token,
    `${token} --sasl-mechanism=OAUTHBEARER`,
  ]) {
    assert.match(
      await new EtcdctlProcess(ours[1].clientUrl, `history k ${login}`).output(),
      /^revision \d+ PUT red\n$/,
    );
  }
}

/** Imports through the Go member, and migrates into a tenant with a rate limit. */
async function transfers({ go, ours, connect }: Mixed): Promise<void> {
  const { auth, tenant } = connect(ours[0]).rpc;
  await auth.userAdd({ name: 'copy', password: 'copy' });
  await tenant.tenantAdd({ name: 'copy', maxRps: 4 });
  await tenant.tenantAddUser({ name: 'copy', user: 'copy' });
  const run = (line: string, input = '') =>
    new EtcdctlProcess(go.clientUrl, `${line} --user=root:root`, input).output();
  await run('import', '{"key":"app/a","value":"1"}');
  const login = '--dest-user=copy:copy --dest-sasl-mechanism=SCRAM-SHA-256';
  assert.match(
    await run(`migrate ${ours[0].clientUrl} --once --prefix=app/ ${login}`),
    /verified 1 keys/,
  );
}

test('extensions in a cluster with a Go member', { skip }, async (t) => {
  const { etcd, etcdutl } = oracles ?? assert.fail();
  const folder = temporaryFolder(t, 'extensions');
  const cluster = await threeMembersIn(folder, [etcd, OUR_ETCD, OUR_ETCD]);
  t.after(() => cluster.kill9());
  const provider = new IdentityProvider(await freePort());
  t.after(() => provider.stop());
  await provider.start();
  const flags = ['--auth-scram', `--oidc-issuer=${provider.issuer}`, '--oidc-audience=etcd'];
  // A stalled machine must not cause an election.
  await cluster.start(
    ['--election-timeout=5000', '--bcrypt-cost=4'],
    [[], flags, [...flags, `--audit-log=${folder}/audit.log`]],
  );
  const [go, ...ours] = cluster.members;
  const connect = ({ clientUrl: endpoints }: MemberProcess, user = 'root'): Client => {
    return openClient(t, { endpoints, account: { user, password: user }, timeoutMs: 60_000 });
  };
  await etcdctlAt(go.clientUrl, ...PATIENT, 'user', 'add', 'root:root');
  await etcdctlAt(go.clientUrl, ...PATIENT, 'auth', 'enable');

  for (const [name, use] of Object.entries(FEATURES))
    await t.test(name, () => use({ provider, go, ours, connect }));

  const { revision } = await connect(go).kv.put('last', '');
  const stateOf = async (member: MemberProcess) => {
    const { rpc } = connect(member);
    const { authRevision } = await rpc.auth.authStatus();
    return { authRevision, hash: (await rpc.maintenance.hashKv({ revision })).hash };
  };
  const expected = await stateOf(go);

  await t.test('HashKV and the auth revision are equal', async () => {
    for (const member of ours) assert.deepEqual(await stateOf(member), expected);
  });

  await t.test('tenants survive a snapshot that Go etcd saves and restores', async () => {
    const file = join(folder, 'snapshot.db');
    const restored = newMember(t, { dataDir: join(folder, 'restored') });
    await etcdctlAt(go.clientUrl, ...PATIENT, '--user=root:root', 'snapshot', 'save', file);
    await promisify(execFile)(etcdutl, [
      'snapshot',
      'restore',
      file,
      '--data-dir',
      restored.dataDir,
    ]);
    await restored.choosePorts();
    restored.spawn();
    const red = connect(restored, 'red');
    assert.equal((await red.kv.get('k'))?.text, 'red');
    assert.deepEqual((await red.rpc.lease.leaseLeases()).leases, [{ id: 1n }]);
    await assert.rejects(red.kv.put('third', ''), { code: Code.resourceExhausted });
  });

  await t.test('Go etcd opens our data directory', async () => {
    await ours[0].stop();
    ours[0].useBinary(etcd);
    const { logBytes } = ours[0];
    ours[0].spawn();
    await ours[0].untilLogged(/ready to serve client requests/, 60_000, logBytes);
    assert.deepEqual(await stateOf(ours[0]), expected);
  });
});
