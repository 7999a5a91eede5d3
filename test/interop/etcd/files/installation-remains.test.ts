// Stops of one of our members while it puts a snapshot into place, finished by the real etcd: it
// starts alone from what is left (--force-new-cluster) and has the content that our own start has.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { MemberProcess } from '../../../harness/member-process.js';
import { InstallationSweep } from '../../../harness/crashes/installation-sweep.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { writeOut } from './written-drive.js';
import { GO_ETCD, skip } from '../../../harness/go-etcd.js';
import { startServer } from '../../../harness/built-server.js';
import { SEED } from '../../../harness/run-settings.js';

/** One stop in so many. */
const ONE_IN = 5;

async function hashOf(member: MemberProcess): Promise<readonly [revision: number, hash: number]> {
  const url = `${member.clientUrl}/v3/maintenance/hashkv`;
  const response = await fetch(url, { method: 'POST', body: '{}' });
  const answer = (await response.json()) as Record<string, unknown>;
  return [Number(answer.hash_revision), Number(answer.hash)];
}

test('the real etcd finishes the installation of a snapshot that ours has begun', {
  skip,
}, async (t) => {
  const folder = temporaryFolder(t, 'installation');
  const sweep = new InstallationSweep({ seed: SEED + 2, isStop: (way) => way % ONE_IN === 0 });
  const revisions = new Map<string, Set<number>>();
  for (const [i, stop] of sweep.install().entries()) {
    const dataDir = join(folder, `${i}`);
    writeOut(stop.drive, '/data', dataDir);
    const finding = sweep.judge(stop);
    const flags = ['--force-new-cluster', '--heartbeat-interval=10', '--election-timeout=100'];
    const member = await startServer(t, { binary: GO_ETCD, name: 'c', dataDir, flags });
    const [revision, hash] = await hashOf(member);
    await member.kill9();
    assert.equal(hash, sweep.hashAt(revision), `${stop.where}: at revision ${revision}`);
    revisions.set(finding, (revisions.get(finding) ?? new Set()).add(revision));
  }
  const [old] = revisions.get('old') ?? [];
  const [finished] = revisions.get('finished by the start') ?? [];
  console.log([...revisions].map(([name, found]) => `${name}: revision ${[...found]}`).join(', '));
  assert.ok(old !== undefined && finished !== undefined && old < finished);
  assert.deepEqual(revisions.get('new') ?? new Set([finished]), new Set([finished]));
});
