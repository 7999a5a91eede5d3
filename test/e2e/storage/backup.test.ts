// A backup with our own three programs, as docs/operating/BACKUP.md has it: saved from a server that goes
// on, looked at, restored, served.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { ROOT } from '../../harness/oracles.js';
import { newMember } from '../../harness/built-server.js';
import { temporaryFolder } from '../../harness/folders.js';

const execute = promisify(execFile);

test('a backup is saved, looked at, restored and served', async (t) => {
  const folder = temporaryFolder(t, 'backup');
  const run = async (program: string, ...args: string[]): Promise<string> =>
    (await execute(join(ROOT, 'bin', program), args, { cwd: folder })).stdout;
  const members = ['old.etcd', 'new.etcd'].map((name) =>
    newMember(t, { dataDir: join(folder, name) }),
  );
  const [old, restored] = members;
  assert.ok(old !== undefined && restored !== undefined);
  await old.start();
  for (const value of ['1', '2'])
    await run('etcdctl', `--endpoints=${old.clientUrl}`, 'put', 'a', value);
  await run('etcdctl', `--endpoints=${old.clientUrl}`, 'snapshot', 'save', 'backup.db');
  await run('etcdctl', `--endpoints=${old.clientUrl}`, 'put', 'a', 'too late');
  const inUse = ['snapshot', 'status', 'old.etcd/member/snap/db', '--timeout=100ms'];
  await assert.rejects(run('etcdutl', ...inUse), /failed to open database .*: timeout/);
  assert.match(await run('etcdutl', 'snapshot', 'status', 'backup.db'), /^[0-9a-f]+, 3, 1, /);
  const bytes = readFileSync(join(folder, 'backup.db'));
  writeFileSync(join(folder, 'cut.db'), bytes.subarray(0, -10));
  await assert.rejects(run('etcdutl', 'snapshot', 'status', 'cut.db'), /checksum is truncated/);
  const { hash, hashRevision } = JSON.parse(await run('etcdutl', 'hashkv', 'backup.db', '-w=json'));
  const flags = [`--endpoints=${old.clientUrl}`, 'endpoint', 'hashkv', '-w=json'];
  const [live] = JSON.parse(await run('etcdctl', ...flags, `--rev=${hashRevision}`));
  assert.equal(live.HashKV.hash, hash);
  await run('etcdutl', 'snapshot', 'restore', 'backup.db', '--data-dir=new.etcd');
  assert.deepEqual(readdirSync(join(folder, 'new.etcd')), ['member']);
  await restored.start();
  assert.equal(await run('etcdctl', `--endpoints=${restored.clientUrl}`, 'get', 'a'), 'a\n2\n');
});
