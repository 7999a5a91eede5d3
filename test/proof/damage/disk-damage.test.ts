// Seeded damage to the directory of a stopped member, on real processes. The member must serve all its
// data, repair itself, or refuse with a cause. `etcdutl check` and `salvage` run on each directory too.
//
// DAMAGES sets the count, and SEED the first seed: `SEED=57 DAMAGES=1` repeats one.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createPrng } from '../../../src/host/prng.js';
import { imageOf } from '../../harness/built-server.js';
import { databasePath } from '../../harness/disks/data-directory.js';
import { temporaryFolder } from '../../harness/folders.js';
import { GO_ETCDUTL, skip } from '../../harness/go-etcd.js';
import { countFrom, SEED } from '../../harness/run-settings.js';
import { damageDirectory } from './seeded-damage.js';
import { makeSpecimen, reset, served } from './specimens.js';
import { assertReportCovers, contentOf, ETCDUTL, run, runSalvage } from './true-loss.js';

const SEEDS = Array.from({ length: countFrom('DAMAGES', 4) }, (_, i) => SEED + i);
/** A seed selects one by its remainder. */
const SPECIMENS = [
  { size: 3, compactRevision: 60, isPurged: true },
  { compactRevision: 60 },
  { isPurged: true },
  { compactRevision: 180, isPurged: true },
];

async function salvageOutcome(t, { member: { dataDir }, truth }, isLogWhole) {
  const folder = temporaryFolder(t, 'salvaged');
  const path = join(folder, 'out.db');
  let { report, stderr } = await runSalvage(dataDir, path);
  if (report === undefined) {
    assert.match(stderr, /the authentication setting is lost/);
    ({ report, stderr } = await runSalvage(dataDir, path, '--allow-auth-off'));
  }
  assert.ok(report, stderr);
  if (isLogWhole) assert.notEqual(report.result, 'incomplete', 'one of two copies is intact');
  const salvaged = await contentOf(path);
  const differing = assertReportCovers(report, salvaged, truth);
  for (const [name, program] of Object.entries({ go: GO_ETCDUTL, ts: ETCDUTL })) {
    const restored = join(folder, name);
    const result = await run(
      program,
      'snapshot',
      'restore',
      path,
      `--data-dir=${restored}`,
      '--bump-revision=0',
    );
    assert.equal(result.code, 0, result.stderr);
    assert.deepEqual(await contentOf(databasePath(restored)), salvaged);
  }
  return `salvage ${report.result}${differing.length > 0 ? ', keys differ' : ''}`;
}

async function startOutcome({ cluster, member, expected }, check) {
  const others = cluster.members.slice(1);
  for (const other of others) other.spawn();
  member.spawn(others.length > 0 ? ['--auto-repair'] : []);
  try {
    await member.untilServing();
  } catch (error) {
    if (others.length > 0 || member.isRunning) throw error;
    assert.equal((await member.ended(30_000)).code, 1);
    const last = JSON.parse(member.logText.trimEnd().split('\n').at(-1));
    assert.equal(last.msg, 'the data directory is damaged', last.error);
    assert.match(last.error, /wal|db|database/i);
    assert.equal(check.wouldStart, false);
    return 'refused';
  }
  assert.deepEqual(await served(member), expected);
  const isRepaired = existsSync(join(member.dataDir, 'member/damaged-1'));
  assert.equal(check.wouldStart, !isRepaired, check.reason);
  return isRepaired ? 'repaired' : 'harmless';
}

async function outcomesOf(t, specimen, options) {
  const { dataDir } = specimen.member;
  const image = imageOf(dataDir);
  const checked = await run(ETCDUTL, 'check', `--data-dir=${dataDir}`, '-w=json');
  const check = JSON.parse(checked.stdout || assert.fail(checked.stderr));
  assert.ok(check.wouldStart || check.damage.length > 0, `no damage listed for: ${check.reason}`);
  const salvage = await salvageOutcome(t, specimen, !options.isPurged);
  assert.equal(imageOf(dataDir), image, 'check or salvage changed the directory');
  const start = await startOutcome(specimen, check);
  if (start === 'refused') assert.equal(imageOf(dataDir), image, 'a refused directory was changed');
  return [start, salvage];
}

test('damage is harmless, repaired or refused', { skip, concurrency: true }, async (t) => {
  const counts = {};
  const lanes = SPECIMENS.map(async (options, lane) => {
    const seeds = SEEDS.filter((seed) => seed % SPECIMENS.length === lane);
    const specimen = seeds.length > 0 && (await makeSpecimen(t, options));
    for (const seed of seeds) {
      await reset(specimen);
      const damage = damageDirectory(specimen.member.dataDir, specimen.earlier, createPrng(seed));
      await t.test(`seed ${seed}: ${damage}`, async (t) => {
        for (const outcome of await outcomesOf(t, specimen, options))
          counts[outcome] = (counts[outcome] ?? 0) + 1;
      });
    }
  });
  await Promise.all(lanes);
  for (const [outcome, count] of Object.entries(counts).sort()) console.log(`${outcome}: ${count}`);
});
