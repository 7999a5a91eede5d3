// Directories of the real server with more in them than keys: users, learners, leases. They pass
// from one server to the other, from database and log.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertServes, startServer } from '../../../harness/built-server.js';
import type { MemberProcess } from '../../../harness/member-process.js';
import { OUR_ETCD } from '../../../harness/oracles.js';
import { GO_ETCD, goEtcdctl, skip } from '../../../harness/go-etcd.js';

test('foreign: users without authentication are kept', { skip }, async (t) => {
  const member = await startServer(t, { binary: GO_ETCD });
  goEtcdctl(member, 'user', 'add', 'root:secret');
  goEtcdctl(member, 'role', 'add', 'reader');
  await member.stop();
  member.useBinary(OUR_ETCD);
  await member.start();
  await assertServes(member, 'users and roles');
  await member.stop();
  member.useBinary(GO_ETCD);
  await member.start();
  assert.equal(goEtcdctl(member, 'user', 'list'), 'root\n');
  assert.match(goEtcdctl(member, 'role', 'list'), /^reader$/m);
});

test('foreign: a learner that never came is kept in the list', { skip }, async (t) => {
  const member = await startServer(t, { binary: GO_ETCD });
  goEtcdctl(member, 'member', 'add', 'm2', '--learner', '--peer-urls=http://127.0.0.1:1');
  const list = goEtcdctl(member, 'member', 'list');
  await member.stop();
  member.useBinary(OUR_ETCD);
  await member.start();
  assert.equal(goEtcdctl(member, 'member', 'list'), list);
  await assertServes(member, 'a learner beside it');
});

/** Nothing reaches the database before the kill: all is in the log alone. */
const LOG_ONLY = ['--backend-batch-interval=1h', '--backend-batch-limit=1000000'];

test('foreign: entries that only the log holds are applied', { skip }, async (t) => {
  const member = await startServer(t, { binary: GO_ETCD });
  await member.stop();
  await member.start(LOG_ONLY);
  const kept = grant(member);
  const gone = grant(member);
  goEtcdctl(member, 'put', 'only-in', 'the log', `--lease=${kept}`);
  goEtcdctl(member, 'put', 'never', 'seen', `--lease=${gone}`);
  goEtcdctl(member, 'lease', 'revoke', gone);
  const hash = goEtcdctl(member, 'endpoint', 'hashkv');
  await member.kill9();
  member.useBinary(OUR_ETCD);
  await member.start();
  assert.equal(goEtcdctl(member, 'get', '', '--prefix', '--print-value-only'), 'the log\n');
  assert.equal(keysOf(member, kept), 'only-in');
  assert.doesNotMatch(goEtcdctl(member, 'lease', 'list'), new RegExp(gone));
  assert.equal(goEtcdctl(member, 'endpoint', 'hashkv'), hash);
});

function grant(member: MemberProcess): string {
  const id = /lease ([0-9a-f]+) granted/.exec(goEtcdctl(member, 'lease', 'grant', '3600'))?.[1];
  assert.ok(id !== undefined);
  return id;
}

function keysOf(member: MemberProcess, lease: string): string {
  const told = goEtcdctl(member, 'lease', 'timetolive', lease, '--keys');
  const keys = /attached keys\(\[(.*)\]\)/.exec(told)?.[1] ?? told;
  return keys.split(' ').sort().join(' ');
}

test('foreign: leases and their keys go through our hands untouched', { skip }, async (t) => {
  const member = await startServer(t, { binary: GO_ETCD });
  const kept = grant(member);
  const other = grant(member);
  for (const key of ['a', 'b', 'c', 'd']) goEtcdctl(member, 'put', key, '1', `--lease=${kept}`);
  goEtcdctl(member, 'put', 'o', '1', `--lease=${other}`);
  assert.equal(keysOf(member, kept), 'a b c d');
  await member.stop();

  member.useBinary(OUR_ETCD);
  await member.start();
  assert.match(goEtcdctl(member, 'get', 'a', '-w', 'json'), /"lease":/);
  goEtcdctl(member, 'put', 'a', '2', '--ignore-lease'); // stays attached
  goEtcdctl(member, 'put', 'b', '2'); // is detached
  goEtcdctl(member, 'del', 'c'); // is gone
  goEtcdctl(member, 'put', 'o', '2', `--lease=${kept}`); // changes its lease
  goEtcdctl(member, 'put', 'n', '1', `--lease=${other}`); // a new one
  await member.kill9();
  await member.start();
  await assertServes(member, 'leased keys');
  await member.stop();

  member.useBinary(GO_ETCD);
  await member.start();
  assert.equal(goEtcdctl(member, 'get', 'a', '--print-value-only'), '2\n');
  assert.equal(keysOf(member, kept), 'a d o');
  assert.equal(keysOf(member, other), 'n');
  goEtcdctl(member, 'lease', 'revoke', kept);
  assert.equal(
    goEtcdctl(member, 'get', '', '--prefix', '--keys-only').replace(/\n+/g, ' ').trim(),
    'b n sign-of-life',
  );
});
