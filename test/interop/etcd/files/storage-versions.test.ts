// Databases as etcd 3.5 and 3.6 keep them, made by the real etcdutl out of one of 3.7: our server
// opens them with all that they hold, and brings them up to the version of the cluster.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { Client } from '../../../../src/client/client.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { OUR_ETCD } from '../../../harness/oracles.js';
import { GO_ETCD, GO_ETCDUTL, skip } from '../../../harness/go-etcd.js';
import { startServer } from '../../../harness/built-server.js';
import { outputOf } from '../../../harness/program-output.js';
import { eventually } from '../../../harness/eventually.js';

const KEYS = 50;

function migrate(dataDir: string, version: string): void {
  const args = ['migrate', '--data-dir', dataDir, '--target-version', version, '--force'];
  outputOf(GO_ETCDUTL, args);
}

test('databases of 3.5 and 3.6 are opened and upgraded', { skip }, async (t) => {
  const dataDir = join(temporaryFolder(t, 'versions'), 'data');
  const member = await startServer(t, { binary: GO_ETCD, dataDir });
  let client = new Client({ endpoints: [member.clientUrl] });
  t.after(() => client.close());
  for (let i = 0; i < KEYS; i++) await client.kv.put(`k${i}`, `v${i}`);
  await client.rpc.lease.leaseGrant({ id: 7n, ttl: 1000 });
  const { hash } = await client.rpc.maintenance.hashKv({});
  await member.stop();
  member.useBinary(OUR_ETCD);
  for (const version of ['3.6', '3.5']) {
    migrate(dataDir, version);
    await member.start();
    client.close();
    client = new Client({ endpoints: [member.clientUrl] });
    assert.equal((await client.rpc.maintenance.hashKv({})).hash, hash, version);
    assert.deepEqual((await client.rpc.lease.leaseLeases({})).leases, [{ id: 7n }]);
    await eventually(async () =>
      assert.equal((await client.rpc.maintenance.status({})).storageVersion, '3.7.0'),
    );
    assert.match(member.logText, /updated storage version/);
    await member.stop();
  }
});
