// `etcdctl snapshot save` whose server goes away in the middle, or that another one overtakes: it says
// so, its exit code tells, and what has the name of the backup is whole.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ROOT } from '../../harness/oracles.js';
import type { MemberProcess } from '../../harness/member-process.js';
import { passSome } from '../bad-input/slow-passage.js';
import { startServer } from '../../harness/built-server.js';
import { clientOf } from '../../harness/open-client.js';
import { temporaryFolder } from '../../harness/folders.js';

interface Ended {
  readonly code: unknown;
  readonly stderr: string;
}

function save(cwd: string, endpoint: string, path: string): Promise<Ended> {
  const args = ['--endpoints', endpoint, 'snapshot', 'save', path];
  return new Promise((resolve) => {
    execFile(join(ROOT, 'bin', 'etcdctl'), args, { cwd }, (error, _stdout, stderr) => {
      resolve({ code: error === null ? 0 : error.code, stderr });
    });
  });
}

interface Filled {
  readonly member: MemberProcess;
  readonly backups: string;
  readonly grow: (key: string) => Promise<unknown>;
}

/** A member with four megabytes, and a folder for its backups. */
async function filledMember(t: TestContext): Promise<Filled> {
  const folder = temporaryFolder(t, 'save');
  const member = await startServer(t, { dataDir: join(folder, 'm.etcd') });
  const client = clientOf(t, member);
  const grow = (key: string) => client.kv.put(key, key.repeat(500_000));
  for (let i = 0; i < 4; i++) await grow(`k${i}`);
  const backups = join(folder, 'backups');
  mkdirSync(backups);
  return { member, backups, grow };
}

test('a save that breaks off leaves the earlier backup', async (t) => {
  const { member, backups } = await filledMember(t);
  writeFileSync(join(backups, 'b.db'), 'of yesterday');
  const cut = await passSome(t, member.clientPort, { bytesMax: 2_000_000 });
  for (const path of ['b.db', 'new.db']) {
    const { code, stderr } = await save(backups, cut, path);
    assert.equal(code, 5, stderr);
    assert.match(stderr, /^Error: /m);
  }
  assert.deepEqual(readdirSync(backups), ['b.db']);
  assert.equal(readFileSync(join(backups, 'b.db'), 'utf8'), 'of yesterday');
  assert.equal((await save(backups, member.clientUrl, 'b.db')).code, 0);
  assert.ok(readFileSync(join(backups, 'b.db')).length > 4_000_000);
});

test('a save whose bytes were changed on the way leaves the earlier backup', async (t) => {
  const { member, backups } = await filledMember(t);
  writeFileSync(join(backups, 'b.db'), 'of yesterday');
  let isAltered = false;
  const alter = (bytes: Buffer): void => {
    const at = bytes.indexOf('k2k2k2k2');
    if (isAltered || at < 0) return;
    isAltered = true;
    bytes.write('K', at);
  };
  const through = await passSome(t, member.clientPort, { bytesMax: Infinity, alter });
  const { code, stderr } = await save(backups, through, 'b.db');
  assert.match(stderr, /does not match its sha256 checksum/);
  assert.equal(code, 5);
  assert.deepEqual(readdirSync(backups), ['b.db']);
  assert.equal(readFileSync(join(backups, 'b.db'), 'utf8'), 'of yesterday');
});

test('of two saves under one name at once, the one that says so is there', async (t) => {
  const { member, backups, grow } = await filledMember(t);
  let second: Ended | undefined;
  const mayGoOn = async (): Promise<void> => {
    for (const key of ['m0', 'm1', 'm2']) await grow(key);
    second = await save(backups, member.clientUrl, 'b.db');
  };
  const held = await passSome(t, member.clientPort, { bytesMax: 2_000_000, mayGoOn });
  const first = await save(backups, held, 'b.db');
  assert.equal(second?.code, 0, second?.stderr);
  assert.deepEqual(readdirSync(backups), ['b.db']);
  const file = readFileSync(join(backups, 'b.db'));
  const pages = file.subarray(0, -32);
  assert.deepEqual(file.subarray(-32), createHash('sha256').update(pages).digest());
  assert.equal(first.code, 5);
  assert.match(first.stderr, /another snapshot save/);
});
