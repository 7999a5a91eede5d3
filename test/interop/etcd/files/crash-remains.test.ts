// What a crash of the simulated member has left, written out as real directories: `bbolt check`
// finds the database sound, and the real etcd starts from it, at the same revision and with the
// same hash as our own start.

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createPrng } from '../../../../src/host/prng.js';
import type { SimDrive } from '../../../../src/sim/world/sim-drive.js';
import type { MemberProcess } from '../../../harness/member-process.js';
import { crash, nameOf, REMAINDERS } from '../../../harness/crashes/crash-sweep.js';
import type { Finding } from '../../../harness/crashes/ledger.js';
import { judgeRemains } from '../../../harness/crashes/remains.js';
import { Script } from '../../../harness/crashes/script.js';
import { assertBoltClean } from './bolt-file.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { writeOut } from './written-drive.js';
import { GO_BBOLT, GO_ETCD, skip } from '../../../harness/go-etcd.js';
import { startServer } from '../../../harness/built-server.js';
import { countFrom, SEED } from '../../../harness/run-settings.js';

const WORKLOAD_SEED = SEED + 4;
const STOPS = countFrom('REMAINS_STOPS', 80, { deep: 200 });
/** Of some 1500 moments of the script; the first STOPS are taken. */
const ONE_IN = 6;
const AT_ONCE = 3;
/** One member alone need not wait long for others. */
const FLAGS = ['--heartbeat-interval=10', '--election-timeout=100', '--log-level=warn'];

interface Remains {
  readonly drive: SimDrive;
  readonly finding: Finding;
}

/** Random stops of a member that has acknowledged something. */
function drawRemains(): Remains[] {
  const prng = createPrng(WORKLOAD_SEED);
  const remains: Remains[] = [];
  const script = new Script({
    seed: WORKLOAD_SEED,
    faults: {
      judge: () => undefined,
      see: (operation, moment) => {
        if (script.ledger.acknowledgedRevision < 2 || remains.length === STOPS) return;
        if (!prng.chance(1, ONE_IN)) return;
        const remainder = REMAINDERS[prng.below(REMAINDERS.length)] ?? 'drawn';
        const drive = script.drive.copy();
        crash(drive, prng, { operation, moment, remainder });
        const where = `${nameOf(operation, moment)}, unsynced ${remainder}`;
        const { ledger } = script;
        const finding = judgeRemains({ drive: drive.copy(), ledger, seed: WORKLOAD_SEED, where });
        remains.push({ drive, finding });
      },
    },
  });
  script.run();
  script.ledger.close();
  return remains;
}

async function hashOf(member: MemberProcess, revision: number): Promise<Record<string, unknown>> {
  const url = `${member.clientUrl}/v3/maintenance/hashkv`;
  const response = await fetch(url, { method: 'POST', body: JSON.stringify({ revision }) });
  return (await response.json()) as Record<string, unknown>;
}

async function judgeByEtcd(t: TestContext, remains: Remains, folder: string): Promise<void> {
  const { drive, finding } = remains;
  writeOut(drive, '/data', folder);
  assertBoltClean(GO_BBOLT, join(folder, 'member', 'snap', 'db'));
  const member = await startServer(t, { binary: GO_ETCD, dataDir: folder, flags: FLAGS });
  const { hash, hash_revision: revision } = await hashOf(member, finding.revision);
  await member.kill9();
  assert.deepEqual([Number(revision), hash], [finding.revision, finding.hash], finding.where);
  rmSync(folder, { recursive: true });
}

test('the real etcd starts from what a crash has left', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'remains');
  const remains = drawRemains();
  assert.equal(remains.length, STOPS);
  const waiting = remains.entries();
  const work = async (): Promise<void> => {
    for (const [i, one] of waiting) await judgeByEtcd(t, one, join(folder, `${i}`));
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  console.log(
    `seed ${WORKLOAD_SEED}: the real etcd started from ${STOPS} of ${STOPS} crashes, hashes agree`,
  );
});
