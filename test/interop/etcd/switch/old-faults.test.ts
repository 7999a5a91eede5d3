// Requests that Go etcd 3.5 and 3.6 treat differently from later versions.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { eventually } from '../../../harness/eventually.js';
import { OUR_ETCD } from '../../../harness/oracles.js';
import { startCluster } from '../../../harness/cluster-processes.js';
import { GrpcConnection } from '../../../harness/protocols/grpc-call.js';
import { GO_35_EARLY, GO_36_EARLY, skip } from './old-releases.js';
import { enableAuthentication, v3 } from './switching.js';

const FLAGS = ['--bcrypt-cost=4', '--heartbeat-interval=50', '--election-timeout=500'];
const startBeside = (t, binary) => startCluster(t, { binaries: [OUR_ETCD, binary], flags: FLAGS });
const put = (key) => ({ request_put: { key: btoa(key) } });
const range = (key, revision = 0) => ({ request_range: { key: btoa(key), revision } });
const NEVER = [{ key: btoa('a'), target: 'VERSION', version: 99 }];

async function assertAbsent(members, key, token = undefined) {
  for (const member of members) {
    const { kvs } = await v3(member, 'kv/range', { key: btoa(key) }, token);
    assert.equal(kvs, undefined, member.name);
  }
}

describe('beside an old member', { skip, concurrency: 4 }, () => {
  for (const [release, binary] of [
    ['3.5.16', GO_35_EARLY],
    ['3.6.14', GO_36_EARLY],
  ])
    test(`a Txn with an invalid revision writes nothing on Go etcd ${release}`, async (t) => {
      const cluster = await startBeside(t, binary);
      const [ours] = cluster.members;
      for (const value of '123') await v3(ours, 'kv/put', { key: btoa('a'), value: btoa(value) });
      await v3(ours, 'kv/compaction', { revision: 3, physical: true });
      for (const [revision, error] of [
        [2, /compacted/],
        [-5, /compacted/],
        [99, /future revision/],
      ] as const) {
        const ops = [put('x'), range('a', revision)];
        await assert.rejects(v3(ours, 'kv/txn', { success: ops }), error);
        await assert.rejects(v3(ours, 'kv/txn', { compare: NEVER, failure: ops }), error);
        await assertAbsent(cluster.members, 'x');
      }

      // Go etcd logs the Txn as it is, so its response is the reference.
      const taken = [range('a', 3), put('y'), { request_txn: { success: [range('a', 4)] } }];
      const other = [put('x'), put('z'), range('a', 99)];
      const withoutHeaders = (key, value) => (key === 'header' ? undefined : value);
      for (const txn of [
        { success: taken, failure: other },
        { compare: NEVER, success: other, failure: taken },
      ]) {
        const responses: string[] = [];
        for (const member of cluster.members)
          responses.push(JSON.stringify(await v3(member, 'kv/txn', txn), withoutHeaders));
        assert.equal(responses[0], responses[1]);
      }
      await cluster.assertEqualHashes();
    });

  test('a Txn with a forbidden range writes nothing on Go etcd 3.6.14', async (t) => {
    const { members } = await startBeside(t, GO_36_EARLY);
    const [ours] = members;
    const user = { name: 'writer', password: 'secret' };
    await v3(ours, 'auth/user/add', user);
    await v3(ours, 'auth/role/add', { name: 'x' });
    await v3(ours, 'auth/role/grant', { name: 'x', perm: { permType: 2, key: btoa('x') } });
    await v3(ours, 'auth/user/grant', { user: user.name, role: 'x' });
    await enableAuthentication(ours);
    const { token } = await v3(ours, 'auth/authenticate', user);
    const txn = { success: [put('x'), range('a')] };
    await assert.rejects(v3(ours, 'kv/txn', txn, token), /permission denied/);
    await assertAbsent(members, 'x', token);
  });

  test('a name that is not UTF-8 stops the member with the way out', async (t) => {
    const [ours, theirs] = (await startBeside(t, GO_36_EARLY)).members;
    const connection = new GrpcConnection(theirs.clientUrl);
    t.after(() => connection.close());
    await connection.unary('/etcdserverpb.Auth/RoleAdd', Buffer.from('0a01f6', 'hex'));
    await eventually(async () => assert.match(ours.logText, /delete that user or role/));
  });
});
