// A member shows its etcd-ts release, and what other programs parse stays as in Go etcd.

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { OUR_ETCD, ROOT } from '../../harness/oracles.js';
import { startServer } from '../../harness/built-server.js';

const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));

test('--version ends with the release, and only its first line has the etcd version', () => {
  const lines = execFileSync(OUR_ETCD, ['--version'], { encoding: 'utf8' }).trim().split('\n');
  assert.equal(lines.at(-1), `etcd-ts Release: ${version}`);
  // Kubernetes' scripts take the first line; etcd's e2e framework searches for the prefix.
  assert.match(lines[0], /^etcd Version: 3\.7\.\d+$/);
  assert.equal(lines.filter((line) => /etcd.*version/i.test(line)).length, 1);
});

test('the log, a metric and doctor show the release, and /version does not', async (t) => {
  const member = await startServer(t);
  const get = async (path) => (await fetch(`${member.clientUrl}${path}`)).text();
  assert.ok(member.logText.includes(`"etcd-ts-release":"${version}"`));
  assert.ok((await get('/metrics')).includes(`\netcd_server_release{release="${version}"} 1\n`));
  const args = ['doctor', `--endpoints=${member.clientUrl}`];
  const { stdout } = spawnSync(join(ROOT, 'bin', 'etcdctl'), args, { encoding: 'utf8' });
  assert.ok(stdout.includes(`. etcd-ts ${version} on all.\n`), stdout);
  // Patroni converts each dot-separated part to an integer, and kubeadm compares the version.
  assert.match(await get('/version'), /^\{"etcdserver":"3\.7\.\d+","etcdcluster":"[\w.]+",/);
});
