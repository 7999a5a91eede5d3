// The embedded server and the programs of etcd: the real etcdctl speaks to it, and its directory
// passes to the real server, to ours, and back.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { startEtcd } from '../../../src/embed/etcd.js';
import { temporaryFolder } from '../../harness/folders.js';
import { findOracles, OUR_ETCD, skipWithout } from '../../harness/oracles.js';
import { startServer } from '../../harness/built-server.js';

const oracles = findOracles();

test('its directory is etcd’s', { skip: skipWithout(oracles) }, async (t) => {
  const { etcd: goEtcd = '', etcdctl = '' } = oracles ?? {};
  const dataDir = join(temporaryFolder(t, 'embedded'), 'data');
  const ctl = async (endpoints: string, ...args: readonly string[]): Promise<string> => {
    const { stdout } = await promisify(execFile)(etcdctl, ['--endpoints', endpoints, ...args]);
    return stdout;
  };
  const embedded = await startEtcd({ dataDir });
  t.after(() => embedded.stop());
  await embedded.client.kv.put('a', 'embedded');
  assert.equal(await ctl(`${embedded.endpoints}`, 'put', 'b', 'etcdctl'), 'OK\n');
  assert.match(await ctl(`${embedded.endpoints}`, 'endpoint', 'status'), /, true, false, /);
  await embedded.stop();

  for (const binary of [goEtcd, OUR_ETCD]) {
    const member = await startServer(t, { binary, dataDir, name: 'default' });
    const kvs = await ctl(member.clientUrl, 'get', '', '--prefix', '--print-value-only');
    assert.equal(kvs, 'embedded\netcdctl\n');
    await ctl(member.clientUrl, 'put', 'last', binary);
    await member.stop();

    const again = await startEtcd({ dataDir });
    assert.equal((await again.client.kv.get('last'))?.text, binary);
    await again.client.kv.delete('last');
    await again.stop();
  }
});
