// What the tests of a restore or a forced start share: running etcdutl, and resuming a watch.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { MemberProcess } from './member-process.js';
import { ROOT } from './oracles.js';

export function etcdutl(...args: string[]) {
  return spawnSync(join(ROOT, 'bin', 'etcdutl'), args, { encoding: 'utf8' });
}

/** Replaces the directory of each member. `command` has the source and any further flags. */
export function restoreAll(members: readonly MemberProcess[], ...command: string[]): void {
  const initialCluster = members.map(({ name, peerUrl }) => `${name}=${peerUrl}`);
  for (const { name, dataDir, peerUrl } of members) {
    rmSync(dataDir, { recursive: true, force: true });
    const { status, stderr } = etcdutl(
      ...[...command, `--name=${name}`, `--data-dir=${dataDir}`],
      ...[`--initial-cluster=${initialCluster}`, `--initial-advertise-peer-urls=${peerUrl}`],
    );
    assert.equal(status, 0, stderr);
  }
}

async function post({ clientUrl }: MemberProcess, route: string, request: object) {
  const body = JSON.stringify(request);
  const signal = AbortSignal.timeout(20_000);
  const response = await fetch(`${clientUrl}/v3/${route}`, { method: 'POST', body, signal });
  assert.equal(response.status, 200);
  return response;
}

/** Puts the key `k`, and returns the revision. */
export async function write(member: MemberProcess, value: string): Promise<number> {
  const response = await post(member, 'kv/put', { key: btoa('k'), value: btoa(value) });
  return Number((await response.json()).header.revision);
}

export async function read(member: MemberProcess, revision = 0): Promise<string> {
  const response = await post(member, 'kv/range', { key: btoa('k'), revision });
  return atob((await response.json()).kvs[0].value);
}

/** A plain watcher that has seen `revision` must learn that it cannot continue. */
export async function assertWatchFails(member: MemberProcess, revision: number): Promise<void> {
  const request = { create_request: { key: btoa('k'), start_revision: revision + 1 } };
  let text = '';
  for await (const bytes of (await post(member, 'watch', request)).body) {
    text += Buffer.from(bytes).toString();
    if (/"canceled":true/.test(text)) break;
    const current = Number(/"revision":"(\d+)"/.exec(text)?.[1]);
    assert.ok(current > revision, `it waits at revision ${current} for ${revision + 1}`);
  }
  assert.match(text, /"compact_revision":"\d+"/);
}
