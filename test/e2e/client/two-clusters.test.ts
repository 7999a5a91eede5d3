// A client and `etcdctl endpoint health` with endpoints of two clusters, as after a recovery.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster, startEtcd } from '../../../src/embed/etcd.js';
import { EtcdctlProcess } from '../../harness/etcdctl-process.js';
import { eventually } from '../../harness/eventually.js';
import { openClient } from '../../harness/open-client.js';

for (const account of [undefined, { user: 'root', password: 'secret' }]) {
  test(`two clusters ${account ? 'with' : 'without'} authentication`, async (t) => {
    const old = await startCluster({ members: 2, bcryptCost: 4 });
    t.after(() => old.stop());
    const successor = await startEtcd({ bcryptCost: 4 });
    t.after(() => successor.stop());
    for (const [name, { client }] of Object.entries({ old, successor })) {
      await client.kv.put('key', name);
      if (account === undefined) continue;
      await client.rpc.auth.userAdd({ name: 'root', password: account.password });
      await client.rpc.auth.userGrantRole({ user: 'root', role: 'root' });
      await client.rpc.auth.authEnable({});
    }
    const endpoints = [...old.endpoints, ...successor.endpoints];
    const client = openClient(t, { endpoints: successor.endpoints, account });
    await client.kv.get('key');
    client.setEndpoints(endpoints);
    const refusal = { reason: 'differentClusters', codeName: 'Unavailable' };
    await eventually(() => assert.rejects(client.kv.get('key'), refusal));
    await assert.rejects(client.kv.put('key', 'refused'), refusal);

    const health = `endpoint health${account ? ' --user=root:secret' : ''}`;
    await new EtcdctlProcess(endpoints.join(), health).fails(
      /unhealthy cluster: .* different clusters \((\S+ to \w+(, )?){3}\)/,
    );

    // The other old member keeps running, without a quorum.
    await old.members[1].kill();
    await eventually(() => client.kv.get('key'));
    for (let i = 0; i < 10; i++) assert.equal((await client.kv.get('key')).text, 'successor');
  });
}
