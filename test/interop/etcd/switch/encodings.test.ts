// Every request that a client can put into the log has the same effect on etcd-ts and on the Go
// member beside it, in whatever valid encoding the client sends it.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { createPrng } from '../../../../src/host/prng.js';
import { SERVICES } from '../../../../src/wire/gen/services.js';
import { LEASES, RandomRequests } from '../../../doubles/random-requests.js';
import { startCluster } from '../../../harness/cluster-processes.js';
import { unusualEncoding } from '../../../harness/inputs/unusual-encodings.js';
import { findInteropProgram, OUR_ETCD } from '../../../harness/oracles.js';
import { framed, GrpcConnection } from '../../../harness/protocols/grpc-call.js';
import { countFrom, SEED } from '../../../harness/run-settings.js';
import { GO_35_EARLY, GO_36_EARLY, skip } from './old-releases.js';
import { v3 } from './switching.js';

const ROUNDS = countFrom('ENCODING_ROUNDS', 2);
const WRITES_PER_ROUND = 40;
const RELEASES = [
  ['3.5.16', GO_35_EARLY],
  ['3.6.14', GO_36_EARLY],
  ['3.7', findInteropProgram('etcd')],
];
const METHODS = SERVICES.flatMap((service) => service.methods);
const EVERYTHING = { key: btoa('\0'), range_end: btoa('\0') };
const LEASE_IDS = LEASES.filter((id) => id !== 0n).slice(0, -1);

const startBeside = (t, binary) =>
  startCluster(t, { binaries: [OUR_ETCD, binary], flags: ['--bcrypt-cost=4'] });

/** Sends each request to the etcd-ts member, in an unusual encoding. */
class UnusualClient {
  private readonly random = createPrng(SEED);
  private readonly connection: GrpcConnection;
  private readonly goMember;
  token: string | undefined;

  constructor(t, { members }) {
    this.goMember = members[1];
    this.connection = new GrpcConnection(members[0].clientUrl);
    t.after(() => this.connection.close());
  }

  async attempt(name, fields = {}) {
    const { path, request, response } = METHODS.find((method) => method.name === name);
    const canonical = request.encode({ ...request.create(), ...fields });
    const body = framed(unusualEncoding(request, canonical, this.random));
    const result = await this.connection.call({ path, body, headers: { token: this.token } });
    assert.ok(this.goMember.isRunning, `Go etcd exited:\n${this.goMember.logText.slice(-2000)}`);
    return result.code === 0 ? response.decode(result.messages[0]) : new Error(result.message);
  }

  async call(name, fields = {}) {
    const response = await this.attempt(name, fields);
    assert.ok(!(response instanceof Error), `${name}: ${response.message}`);
    return response;
  }
}

async function stateOf(member) {
  const read = async (path, request) => ({ ...(await v3(member, path, request)), header: null });
  // This linearizable read comes first, because the member responds to some others locally.
  const { kvs, header } = await v3(member, 'kv/range', EVERYTHING);
  const [{ users = [] }, { roles = [] }] = [
    await read('auth/user/list'),
    await read('auth/role/list'),
  ];
  return {
    kvs,
    revision: header.revision,
    leases: (await read('lease/leases')).leases?.map(({ ID }) => ID).sort(),
    alarms: await read('maintenance/alarm'),
    authentication: await read('auth/status'),
    users: await Promise.all(users.map((name) => read('auth/user/get', { name }))),
    // For the role root, later releases respond with a fixed permission instead of the stored ones.
    roles: await Promise.all(
      roles.filter((role) => role !== 'root').map((role) => read('auth/role/get', { role })),
    ),
  };
}

async function assertEqualState(cluster) {
  const [ours, theirs] = cluster.members;
  assert.deepEqual(await stateOf(theirs), await stateOf(ours));
}

async function writeKeys(client, requests) {
  for (const id of LEASE_IDS) await client.attempt('LeaseGrant', { id, ttl: 600 });
  let revision = 1;
  let acceptedCount = 0;
  for (let i = 0; i < WRITES_PER_ROUND; i++) {
    const writes = [
      await client.attempt('Put', requests.put()),
      await client.attempt('Txn', requests.txn(revision, 2)),
      ...(i % 2 === 0 ? [await client.attempt('DeleteRange', requests.delete())] : []),
    ].filter((response) => !(response instanceof Error));
    revision = writes.at(-1)?.header.revision ?? revision;
    acceptedCount += writes.length;
  }
  assert.ok(acceptedCount > WRITES_PER_ROUND, `only ${acceptedCount} writes were accepted`);
  await client.call('LeaseRevoke', { id: LEASE_IDS[requests.below(LEASE_IDS.length)] });
  return revision;
}

async function changeUsers(client, name) {
  const role = name;
  await client.call('RoleAdd', { name });
  await client.call('UserAdd', { name, password: 'first' });
  await client.call('UserChangePassword', { name, password: 'secret' });
  await client.call('UserGrantRole', { user: name, role });
  for (const key of ['a', 'b', 'c'])
    for (const rangeEnd of ['', 'x'])
      await client.call('RoleGrantPermission', { name, perm: { permType: 2, key, rangeEnd } });
  await client.call('RoleRevokePermission', { role, key: 'a' });
  await client.call('RoleRevokePermission', { role, key: 'b', rangeEnd: 'x' });
  await client.call('UserGet', { name });
  await client.call('RoleGet', { role });
  for (const method of ['UserList', 'RoleList', 'AuthStatus']) await client.call(method);
}

async function removeUser(client, name) {
  await client.call('UserRevokeRole', { name, role: name });
  await client.call('UserDelete', { name });
  await client.call('RoleDelete', { role: name });
}

async function toggleAuthentication(client) {
  await changeUsers(client, 'root');
  await client.call('AuthEnable');
  client.token = (await client.call('Authenticate', { name: 'root', password: 'secret' })).token;
  await client.call('Put', { key: 'by root' });
  await client.call('AuthDisable');
}

describe(`unusual encodings (SEED=${SEED})`, { skip, concurrency: 3 }, () => {
  for (const [release, binary] of RELEASES)
    test(`give equal state beside Go etcd ${release}`, async (t) => {
      const cluster = await startBeside(t, binary);
      const client = new UnusualClient(t, cluster);
      const requests = new RandomRequests(SEED, { judged: true });
      let revision = 0;
      for (let round = 0; round < ROUNDS; round++) {
        revision = await writeKeys(client, requests);
        await changeUsers(client, `user${round}`);
        await client.call('Alarm', { action: 1, memberId: 7n, alarm: 1 });
        await assertEqualState(cluster);
        await cluster.assertEqualHashes();
        await client.call('Alarm', { action: 2, memberId: 7n, alarm: 1 });
        await removeUser(client, `user${round}`);
      }
      await client.call('Compact', { revision, physical: true });
      await toggleAuthentication(client);
      await assertEqualState(cluster);
      for (const member of cluster.members) {
        await v3(member, 'kv/range', { ...EVERYTHING, revision });
        const older = v3(member, 'kv/range', { ...EVERYTHING, revision: revision - 1 });
        await assert.rejects(older, /has been compacted/);
      }
    });
});

describe('a delete of one key with an explicitly empty range_end', { skip, concurrency: 3 }, () => {
  for (const [release, binary] of RELEASES)
    test(`keeps the other keys on Go etcd ${release}`, async (t) => {
      const { members } = await startBeside(t, binary);
      for (const key of 'abcd') await v3(members[0], 'kv/put', { key: btoa(key) });
      const connection = new GrpcConnection(members[0].clientUrl);
      t.after(() => connection.close());
      await connection.unary('/etcdserverpb.KV/DeleteRange', Buffer.from('0a01621200', 'hex'));
      for (const member of members) {
        const { kvs } = await v3(member, 'kv/range', EVERYTHING);
        assert.equal(kvs.map(({ key }) => atob(key)).join(''), 'acd', member.name);
      }
    });
});
