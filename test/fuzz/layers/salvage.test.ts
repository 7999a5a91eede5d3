// Data directories with random damage, some of it older than the checksums. Salvage throws only errors that
// its command prints, changes no file, and reports every key that it gets wrong.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BackupError } from '../../../src/host/object-store.js';
import { del, put } from '../../doubles/mvcc-requests.js';
import {
  by,
  compactionOf,
  deleteOf,
  grantOf,
  lazySpecimen,
  numbered,
  numberedPuts,
  PAGE,
  PATHS,
  putOf,
  SalvageWorld,
  segmentPath,
  summaryOf,
  txnOf,
  WITH_AUTH,
} from '../../doubles/salvage-world.js';
import { fuzzAsync, pick, wound } from '../../harness/inputs/inputs.js';
import { SEED } from '../../harness/run-settings.js';

const WRITES = [
  grantOf(1n),
  ...numberedPuts(2, 9),
  putOf('k3', 'leased', { lease: 1n }),
  deleteOf('k4'),
  txnOf(put('k5', 'both'), del('k6', 'k8'), put('k20', 'both')),
  compactionOf(7),
  ...numberedPuts(13, 16),
  { leaseRevoke: { id: 1n } },
  grantOf(2n),
  numbered(18, { lease: 2n }),
];
const AUTHENTICATED = [...WITH_AUTH, ...WRITES.map((request) => by('root', request))];
const SPECIMENS = [
  { hasWholeLog: true, load: lazySpecimen(WRITES) },
  { hasWholeLog: true, load: lazySpecimen(AUTHENTICATED, { version: '3.6.0' }) },
  { hasWholeLog: true, load: lazySpecimen(WRITES, { stored: WRITES.slice(0, 14) }) },
  { hasWholeLog: false, load: lazySpecimen(WRITES, { firstIndex: 9 }) },
  {
    hasWholeLog: false,
    load: lazySpecimen(AUTHENTICATED, { firstIndex: 17, stored: AUTHENTICATED.slice(0, 22) }),
  },
];

/** Prefers headers and small records to padding and free space. */
function positionIn(bytes, random) {
  let at = 0;
  for (let tries = 0; tries < 300 && [0, 0x2e].includes(bytes[at] ?? 0); tries++)
    at = random.below(bytes.length);
  return at || random.below(bytes.length);
}

function damaged(bytes, random) {
  const at = positionIn(bytes, random);
  const page = at - (at % PAGE);
  const kind = random.below(12);
  if (kind === 0) return bytes.subarray(0, at);
  if (kind === 1) return bytes.fill(0, page, Math.min(bytes.length, page + PAGE));
  if (kind === 2)
    bytes.copy(bytes, PAGE * random.below(Math.ceil(bytes.length / PAGE)), page, page + PAGE);
  else if (kind < 6)
    Buffer.from(wound(new Uint8Array(bytes.subarray(at, at + 24)), random)).copy(bytes, at);
  else bytes[at] ^= 1 << random.below(8);
  return bytes;
}

function assertReported(report, { isLogWhole }) {
  const { result, differing, keys, doubts } = report;
  if (result === 'complete') assert.deepEqual(differing, []);
  if (result === 'unverified') assert.notDeepEqual(doubts, []);
  if (!isLogWhole || report.hasUnlocatedDamage || result === 'incomplete') return;
  for (const key of differing)
    assert.ok(
      keys.some((each) => each.key === key),
      `${key} is not named`,
    );
}

test(`salvage (SEED=${SEED})`, () =>
  fuzzAsync('salvage', { passing: 'give a snapshot', cost: 500 }, async (random) => {
    const { load, hasWholeLog } = pick(SPECIMENS, random);
    const { files, truth } = await load();
    const world = new SalvageWorld(files);
    const damage = (path) => world.write(path, damaged(world.read(path), random));
    const [isOfGo, isLogWhole] = [random.chance(1, 2), hasWholeLog && random.chance(2, 3)];
    for (let count = random.below(3); count >= 0; count--) damage(PATHS.dbPath);
    if (isOfGo && world.read(PATHS.dbPath).length >= 2 * PAGE) world.removeStamps();
    // A start refuses most damage, and takes checksums of the rest.
    if (isOfGo && isLogWhole && random.chance(1, 2)) await world.commit().catch(() => undefined);
    if (random.chance(1, 8)) damage(PATHS.checksumsPath);
    if (!isLogWhole && random.chance(2, 3)) damage(segmentPath());
    const image = world.image();
    const report = await world.salvage(truth, true).catch((error) => {
      if (!(error instanceof BackupError)) throw error;
      assert.ok(!isLogWhole, error.message);
    });
    assert.deepEqual(world.image(), image);
    try {
      if (report) assertReported(report, { isLogWhole });
    } catch (cause) {
      throw new Error(JSON.stringify(summaryOf(report)), { cause });
    }
    return report !== undefined;
  }));
