// `etcdutl salvage` on directories of etcd 3.4, which applies some entries differently, and of 3.5.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { newHost } from '../../../../src/cli/etcdutl/database-file.js';
import { newMember } from '../../../harness/built-server.js';
import { databasePath } from '../../../harness/disks/data-directory.js';
import { ROOT } from '../../../harness/oracles.js';
import { GO_34, GO_35, skip } from './old-releases.js';

const etcdutl = (...args) => spawnSync(join(ROOT, 'bin', 'etcdutl'), args, { encoding: 'utf8' });

async function call({ clientUrl }, route, request, authorization = '') {
  const body = JSON.stringify(request, (name, value) =>
    ['key', 'value', 'range_end'].includes(name) ? btoa(value) : value,
  );
  const headers = authorization ? { authorization } : {};
  const response = await fetch(`${clientUrl}/v3/${route}`, { method: 'POST', headers, body });
  const result = await response.json();
  assert.equal(response.status, 200, JSON.stringify(result));
  return result;
}

const logIn = async (member, name) =>
  (await call(member, 'auth/authenticate', { name, password: 'secret' })).token;

/** A user without read permission puts k0, and then k1 to k3 in Txns that ask for the previous value. */
async function writeWith34(t) {
  const member = newMember(t, { binary: GO_34 });
  await member.start();
  for (const name of ['root', 'writer']) {
    await call(member, 'auth/user/add', { name, password: 'secret' });
    await call(member, 'auth/role/add', { name });
    await call(member, 'auth/user/grant', { user: name, role: name });
  }
  const perm = { permType: 'WRITE', key: 'k', range_end: 'l' };
  await call(member, 'auth/role/grant', { name: 'writer', perm });
  await call(member, 'auth/enable', {});
  const token = await logIn(member, 'writer');
  await call(member, 'kv/put', { key: 'k0', value: 'v' }, token);
  for (const key of ['k1', 'k2', 'k3'])
    await call(member, 'kv/txn', { success: [{ request_put: { key, prev_kv: true } }] }, token);
  await member.stop();
  return member.dataDir;
}

async function keysAfterRestore(t, path) {
  const member = newMember(t);
  await member.choosePorts();
  const { status, stderr } = etcdutl(
    ...['snapshot', 'restore', path, `--data-dir=${member.dataDir}`, '--name=m1'],
    `--initial-cluster=m1=${member.peerUrl}`,
    `--initial-advertise-peer-urls=${member.peerUrl}`,
  );
  assert.equal(status, 0, stderr);
  await member.start();
  const range = { key: 'k', range_end: 'l' };
  const { kvs } = await call(member, 'kv/range', range, await logIn(member, 'root'));
  return kvs.map(({ key }) => atob(key));
}

describe('salvage of etcd 3.4', { skip }, () => {
  test('keeps its writes and passwords, with or without the database', async (t) => {
    const dataDir = await writeWith34(t);
    const path = `${dataDir}.db`;
    const salvage = () => etcdutl('salvage', `--data-dir=${dataDir}`, path);

    writeFileSync(`${path}.part`, 'of an interrupted run');
    const { disk } = newHost();
    const held = disk.open(`${path}.part`, { mode: 'read' });
    await new Promise((done) => disk.lock(held, done));
    assert.match(salvage().stderr, /another salvage is writing/);
    held.close();

    const intact = salvage();
    assert.match(
      intact.stdout,
      /the database and the WAL disagree\n {2}"k1"\n {2}"k2"\n {2}"k3"\n/,
    );
    assert.deepEqual([intact.status, existsSync(`${path}.part`)], [3, false]);
    assert.deepEqual(await keysAfterRestore(t, path), ['k0', 'k1', 'k2', 'k3']);

    for (const each of [path, databasePath(dataDir)]) rmSync(each);
    const replayed = salvage();
    assert.match(replayed.stdout, /older etcd may have applied\n {2}"k1"\n {2}"k2"\n {2}"k3"\n/);
    assert.match(replayed.stdout, /with 1 key at revision 2: data may be lost or wrong/);
    assert.deepEqual(await keysAfterRestore(t, path), ['k0']);
  });
});

test('the v2 keys of etcd 3.5 are not dropped silently', { skip }, async (t) => {
  const member = newMember(t, { binary: GO_35, flags: ['--enable-v2'] });
  await member.start();
  const response = await fetch(`${member.clientUrl}/v2/keys/a?value=b`, { method: 'PUT' });
  assert.equal(response.status, 201, await response.text());
  await member.stop();
  const { dataDir } = member;
  const { status, stdout } = etcdutl(
    'salvage',
    `--data-dir=${dataDir}`,
    '-w=json',
    `${dataDir}.db`,
  );
  assert.equal(status, 3);
  assert.match(JSON.parse(stdout).doubts.join(), /the v2 store may have keys/);
});
