// The log of the built server: where it goes, in which form, and what signals change of it.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'node:test';
import { temporaryFolder } from '../../harness/folders.js';
import { assertServes, startServer } from '../../harness/built-server.js';
import { freePort, MemberProcess } from '../../harness/member-process.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { until } from '../../harness/eventually.js';

function textOf(path: string): string {
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

test('lines for people, in two places; signals', async (t) => {
  const path = join(temporaryFolder(t, 'logs'), 'etcd.log');
  const flags = ['--log-format=console', `--log-outputs=${path},stderr`];
  const member = await startServer(t, { flags });
  const served = /^\S+\tinfo\t\S+:\d+\tready to serve client requests$/m;
  assert.match(textOf(path), served);
  assert.match(member.logText, served);

  renameSync(path, `${path}.1`);
  process.kill(member.pid ?? 0, 'SIGUSR1');
  await until(() => existsSync(path));
  process.kill(member.pid ?? 0, 'SIGUSR2');
  await until(() => textOf(path).includes('\tlog level changed\t{"log-level": "debug"}'));
  process.kill(member.pid ?? 0, 'SIGUSR2');
  await until(() => textOf(path).includes('\tlog level changed\t{"log-level": "info"}'));
  await assertServes(member, 'signals');
});

test('a member outlives who reads its log', async (t) => {
  const dataDir = join(temporaryFolder(t, 'logs'), 'data');
  const [clientPort, peerPort] = [await freePort(), await freePort()];
  const member = new MemberProcess({ binary: OUR_ETCD, dataDir, clientPort, peerPort });
  const { clientUrl, peerUrl } = member;
  const flags = [
    `--data-dir=${dataDir}`,
    `--listen-client-urls=${clientUrl}`,
    `--advertise-client-urls=${clientUrl}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=default=${peerUrl}`,
  ];
  const child = spawn(OUR_ETCD, flags, { stdio: ['ignore', 'ignore', 'pipe'] });
  t.after(() => child.kill('SIGKILL'));
  await new Promise((resolve) => child.stderr.once('data', resolve));
  child.stderr.destroy();
  const isUp = async (): Promise<boolean> => {
    const answer = await fetch(`${clientUrl}/health`).catch(() => undefined);
    return answer?.status === 200;
  };
  while (!(await isUp())) {
    assert.equal(child.exitCode, null);
    await sleep(10);
  }
});
