// Databases as etcd 3.5 and 3.6 keep them, made by the real etcdutl out of one of 3.7: our server
// opens them with all that they hold, and brings them up to the version of the cluster.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { Client } from '../../../../src/client/client.js';
import { MemberProcess } from '../../../harness/member-process.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { findOracles, OUR_ETCD, skipWithout } from '../../../harness/oracles.js';

const oracles = findOracles();
const skip = skipWithout(oracles);
const KEYS = 50;
const PATIENCE_MS = 20_000;

function migrate(dataDir: string, version: string): void {
  const args = ['migrate', '--data-dir', dataDir, '--target-version', version, '--force'];
  const { status, stderr } = spawnSync(oracles?.etcdutl ?? '', args, { encoding: 'utf8' });
  assert.equal(status, 0, stderr);
}

test('databases of 3.5 and 3.6 are opened and upgraded', { skip }, async (t) => {
  const dataDir = join(temporaryFolder(t, 'versions'), 'data');
  const member = new MemberProcess({ binary: oracles?.etcd ?? '', dataDir });
  t.after(() => member.kill9());
  await member.start();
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
    const deadlineMs = Date.now() + PATIENCE_MS;
    let { storageVersion } = await client.rpc.maintenance.status({});
    while (storageVersion !== '3.7.0' && Date.now() < deadlineMs) {
      await new Promise((resolve) => setTimeout(resolve, 100));
      ({ storageVersion } = await client.rpc.maintenance.status({}));
    }
    assert.equal(storageVersion, '3.7.0');
    assert.match(member.logText, /updated storage version/);
    await member.stop();
  }
});
