// Directories of the real server with more in them than keys: users, learners, leases. They pass
// from one server to the other, from database and log.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { assertServes } from '../../../harness/built-server.js';
import { MemberProcess } from '../../../harness/member-process.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { findOracles, OUR_ETCD, skipWithout } from '../../../harness/oracles.js';

const oracles = findOracles();
const skip = skipWithout(oracles);
const REAL_ETCD = oracles?.etcd ?? '';

function ctl(member: MemberProcess, ...args: string[]): string {
  const flags = ['--endpoints', member.clientUrl, ...args];
  const result = spawnSync(oracles?.etcdctl ?? '', flags, { encoding: 'utf8' });
  assert.equal(result.status, 0, `etcdctl ${args.join(' ')}: ${result.stderr}`);
  return result.stdout;
}

async function startReal(t: TestContext, flags: readonly string[] = []): Promise<MemberProcess> {
  const dataDir = join(temporaryFolder(t, 'foreign'), 'data');
  const member = new MemberProcess({ binary: REAL_ETCD, dataDir, flags });
  t.after(() => member.kill9());
  await member.start();
  return member;
}

test('foreign: users without authentication are kept', { skip }, async (t) => {
  const member = await startReal(t);
  ctl(member, 'user', 'add', 'root:secret');
  ctl(member, 'role', 'add', 'reader');
  await member.stop();
  member.useBinary(OUR_ETCD);
  await member.start();
  await assertServes(member, 'users and roles');
  await member.stop();
  member.useBinary(REAL_ETCD);
  await member.start();
  assert.equal(ctl(member, 'user', 'list'), 'root\n');
  assert.match(ctl(member, 'role', 'list'), /^reader$/m);
});

test('foreign: a learner that never came is kept in the list', { skip }, async (t) => {
  const member = await startReal(t);
  ctl(member, 'member', 'add', 'm2', '--learner', '--peer-urls=http://127.0.0.1:1');
  const list = ctl(member, 'member', 'list');
  await member.stop();
  member.useBinary(OUR_ETCD);
  await member.start();
  assert.equal(ctl(member, 'member', 'list'), list);
  await assertServes(member, 'a learner beside it');
});

/** Nothing reaches the database before the kill: all is in the log alone. */
const LOG_ONLY = ['--backend-batch-interval=1h', '--backend-batch-limit=1000000'];

test('foreign: entries that only the log holds are applied', { skip }, async (t) => {
  const member = await startReal(t);
  await member.stop();
  await member.start(LOG_ONLY);
  const kept = grant(member);
  const gone = grant(member);
  ctl(member, 'put', 'only-in', 'the log', `--lease=${kept}`);
  ctl(member, 'put', 'never', 'seen', `--lease=${gone}`);
  ctl(member, 'lease', 'revoke', gone);
  const hash = ctl(member, 'endpoint', 'hashkv');
  await member.kill9();
  member.useBinary(OUR_ETCD);
  await member.start();
  assert.equal(ctl(member, 'get', '', '--prefix', '--print-value-only'), 'the log\n');
  assert.equal(keysOf(member, kept), 'only-in');
  assert.doesNotMatch(ctl(member, 'lease', 'list'), new RegExp(gone));
  assert.equal(ctl(member, 'endpoint', 'hashkv'), hash);
});

function grant(member: MemberProcess): string {
  const id = /lease ([0-9a-f]+) granted/.exec(ctl(member, 'lease', 'grant', '3600'))?.[1];
  assert.ok(id !== undefined);
  return id;
}

function keysOf(member: MemberProcess, lease: string): string {
  const told = ctl(member, 'lease', 'timetolive', lease, '--keys');
  const keys = /attached keys\(\[(.*)\]\)/.exec(told)?.[1] ?? told;
  return keys.split(' ').sort().join(' ');
}

test('foreign: leases and their keys go through our hands untouched', { skip }, async (t) => {
  const member = await startReal(t);
  const kept = grant(member);
  const other = grant(member);
  for (const key of ['a', 'b', 'c', 'd']) ctl(member, 'put', key, '1', `--lease=${kept}`);
  ctl(member, 'put', 'o', '1', `--lease=${other}`);
  assert.equal(keysOf(member, kept), 'a b c d');
  await member.stop();

  member.useBinary(OUR_ETCD);
  await member.start();
  assert.match(ctl(member, 'get', 'a', '-w', 'json'), /"lease":/);
  ctl(member, 'put', 'a', '2', '--ignore-lease'); // stays attached
  ctl(member, 'put', 'b', '2'); // is detached
  ctl(member, 'del', 'c'); // is gone
  ctl(member, 'put', 'o', '2', `--lease=${kept}`); // changes its lease
  ctl(member, 'put', 'n', '1', `--lease=${other}`); // a new one
  await member.kill9();
  await member.start();
  await assertServes(member, 'leased keys');
  await member.stop();

  member.useBinary(REAL_ETCD);
  await member.start();
  assert.equal(ctl(member, 'get', 'a', '--print-value-only'), '2\n');
  assert.equal(keysOf(member, kept), 'a d o');
  assert.equal(keysOf(member, other), 'n');
  ctl(member, 'lease', 'revoke', kept);
  assert.equal(
    ctl(member, 'get', '', '--prefix', '--keys-only').replace(/\n+/g, ' ').trim(),
    'b n sign-of-life',
  );
});
