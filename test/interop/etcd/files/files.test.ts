// Files, both ways: our directory is booted by the real etcd and taken back, after tens of
// thousands of writes, compactions, clean stops and kills; the log alone is enough to rebuild the
// database; pages are neither lost nor leaked.
//
// Everything is measured from outside (file names, bbolt's own tools, the API), so the same test
// runs with the real server on both sides: INTEROP_OURS=interop/bin/etcd.

import assert from 'node:assert/strict';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { MemberProcess } from '../../../harness/member-process.js';
import { assertBoltClean, boltMeta, boltPages, hasInterruptedCompaction } from './bolt-file.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { OUR_ETCD } from '../../../harness/oracles.js';
import { Workload } from '../workload.js';
import { GO_BBOLT, GO_ETCD, skip } from '../../../harness/go-etcd.js';
import { newMember } from '../../../harness/built-server.js';
import { countFrom, SEED } from '../../../harness/run-settings.js';

const WORKLOAD_SEED = SEED + 6;
const OPERATIONS = countFrom('FILES_OPERATIONS', 25_000, { deep: 50_000 });
const PHASES = 12;
const VALUE_BYTES_MAX = 1_400_000;
/** Snapshots every thousand entries; compactions slow enough to be caught half-way. */
const FLAGS = [
  '--snapshot-count=1000',
  '--snapshot-catchup-entries=500',
  '--compaction-batch-limit=100',
  '--max-wals=0',
  '--max-snapshots=0',
];

/** What a run must have seen, each more than once in passing. */
interface Counters {
  kills: number;
  stops: number;
  splits: number;
  merges: number;
  overflowPages: number;
  walCuts: number;
  ownSnapshots: number;
  interruptedCompactions: number;
}

function database(member: MemberProcess): string {
  return join(member.dataDir, 'member', 'snap', 'db');
}

/** Looks at the files of a member that has ended, and counts what changed since the last look. */
function inspect(member: MemberProcess, counters: Counters, leavesBefore: number): number {
  const path = database(member);
  assertBoltClean(GO_BBOLT, path);
  const pages = boltPages(GO_BBOLT, path);
  counters.splits += Math.max(0, pages.leaf - leavesBefore);
  counters.merges += Math.max(0, leavesBefore - pages.leaf);
  counters.overflowPages = Math.max(counters.overflowPages, pages.overflow);
  if (hasInterruptedCompaction(GO_BBOLT, path)) counters.interruptedCompactions += 1;
  const wals = readdirSync(join(member.dataDir, 'member', 'wal'));
  const sequences = wals.map((name) => /^([0-9a-f]{16})-[0-9a-f]{16}\.wal$/.exec(name)?.[1]);
  for (const sequence of sequences) {
    counters.walCuts = Math.max(counters.walCuts, Number.parseInt(sequence ?? '0', 16));
  }
  const snapshots = readdirSync(join(member.dataDir, 'member', 'snap'));
  counters.ownSnapshots = Math.max(
    counters.ownSnapshots,
    snapshots.filter((name) => /^[0-9a-f]{16}-[0-9a-f]{16}\.snap$/.test(name)).length,
  );
  return pages.leaf;
}

/** One phase: writes, compactions on the way, and an end in the middle of both. */
async function runPhase(
  member: MemberProcess,
  workload: Workload,
  options: { readonly operations: number; readonly kill: boolean },
): Promise<void> {
  workload.connect(member.clientUrl);
  await workload.verify();
  await workload.run(Math.floor(options.operations / 2));
  // After a clean stop's phase the file has shrunk; after a kill's it is in the middle of things.
  const compacted = workload.compact(0.9, !options.kill);
  // Writers that continued until its end would, on a fast machine, double the next one's work.
  const written = workload.run(Math.ceil(options.operations / 2)).then(() => workload.finish());
  await Promise.all([compacted, written]);
  await workload.run(1);
  // The job of this one is long (100 records a batch, 10 ms between): under way at the end.
  await workload.compact(0.98, false);
  const ended = options.kill ? member.kill9() : member.stop();
  await Promise.all([ended, workload.finish()]);
}

/** Starts `binary` on the member's directory; all acknowledged writes and hashes must be there. */
async function handOver(member: MemberProcess, workload: Workload, binary: string): Promise<void> {
  workload.connect(member.clientUrl);
  await workload.verify();
  const before = await workload.hashes();
  await member.stop();
  assertBoltClean(GO_BBOLT, database(member));
  member.useBinary(binary);
  await member.start();
  workload.connect(member.clientUrl);
  await workload.verify();
  const after = await Promise.all(before.map((hash) => workload.hash(Number(hash.hash_revision))));
  assert.deepEqual(after, before, 'HashKV of one revision differs between the two servers');
  console.log(`hashes agree at revisions ${before.map((hash) => hash.hash_revision).join(', ')}`);
}

test('files: writes, kills and compactions, then the real etcd and back', { skip }, async (t) => {
  const member = newMember(t, { dataDir: join(temporaryFolder(t, 'files'), 'data'), flags: FLAGS });
  const workload = new Workload({
    seed: WORKLOAD_SEED,
    workers: 32,
    keysPerWorker: 120,
    valueBytesMax: VALUE_BYTES_MAX,
  });
  t.after(() => workload.close());
  const counters: Counters = {
    kills: 0,
    stops: 0,
    splits: 0,
    merges: 0,
    overflowPages: 0,
    walCuts: 0,
    ownSnapshots: 0,
    interruptedCompactions: 0,
  };
  let leaves = 0;
  for (let phase = 0; phase < PHASES; phase += 1) {
    await member.start();
    const kill = phase % 2 === 0;
    await runPhase(member, workload, { operations: Math.ceil(OPERATIONS / PHASES), kill });
    counters[kill ? 'kills' : 'stops'] += 1;
    leaves = inspect(member, counters, leaves);
  }
  console.log(`seed ${WORKLOAD_SEED}: ran ${workload.acknowledged} of ${OPERATIONS} operations`);
  console.log(
    Object.entries(counters)
      .map(([name, count]) => `${name} ${count}`)
      .join(', '),
  );
  for (const [name, count] of Object.entries(counters)) assert.ok(count > 0, `${name} is 0`);

  await member.start();
  await handOver(member, workload, GO_ETCD);
  await writeMore(workload, 3_000);
  await handOver(member, workload, OUR_ETCD);
  await writeMore(workload, 1_000);
  await member.kill9();
  assertBoltClean(GO_BBOLT, database(member));
});

async function writeMore(workload: Workload, operations: number): Promise<void> {
  await workload.run(operations);
  await workload.compact(0.5, true);
  await workload.finish();
}

test('files: the log alone rebuilds the database', { skip }, async (t) => {
  const member = newMember(t, {
    dataDir: join(temporaryFolder(t, 'wal-alone'), 'data'),
    flags: [],
  });
  const workload = new Workload({
    seed: WORKLOAD_SEED + 1,
    workers: 16,
    keysPerWorker: 50,
    valueBytesMax: 200_000,
  });
  t.after(() => workload.close());
  for (const kill of [true, false, true]) {
    await member.start();
    await runPhase(member, workload, { operations: 1_000, kill });
  }
  await member.start();
  workload.connect(member.clientUrl);
  await workload.verify();
  const before = await workload.hashes();
  await member.stop();
  const snapshots = readdirSync(join(member.dataDir, 'member', 'snap'));
  assert.ok(!snapshots.some((name) => name.endsWith('.snap')), 'a snapshot was made already');
  rmSync(database(member));
  member.useBinary(GO_ETCD);
  await member.start();
  assert.ok(existsSync(database(member)));
  workload.connect(member.clientUrl);
  await workload.verify();
  for (const hash of before) {
    assert.deepEqual(await workload.hash(Number(hash.hash_revision)), hash);
  }
  console.log(`ran ${workload.acknowledged} operations, rebuilt from the log, hashes agree`);
});

test('files: freed pages are used again', { skip }, async (t) => {
  const CYCLES = 20;
  const WARM_UP_CYCLES = 5;
  const member = newMember(t, {
    dataDir: join(temporaryFolder(t, 'pages'), 'data'),
    flags: ['--snapshot-count=1000'],
  });
  await member.start();
  const workload = new Workload({
    seed: WORKLOAD_SEED + 2,
    workers: 16,
    keysPerWorker: 40,
    valueBytesMax: 50_000,
  });
  t.after(() => workload.close());
  workload.connect(member.clientUrl);
  const sizes: number[] = [];
  for (let cycle = 0; cycle < WARM_UP_CYCLES + CYCLES; cycle += 1) {
    await workload.rewriteAll(4_000);
    await workload.compact(1, true);
    sizes.push(await workload.databaseBytes());
  }
  await member.stop();
  assertBoltClean(GO_BBOLT, database(member));
  boltPages(GO_BBOLT, database(member));
  const settled = sizes.slice(WARM_UP_CYCLES);
  const [first = 0] = settled;
  const growth = Math.max(...settled) / first;
  const { highWater, pageBytes } = boltMeta(database(member));
  console.log(
    `ran ${CYCLES} of ${CYCLES} cycles; ${(first / 1e6).toFixed(2)} MB after warming up, ` +
      `growth ${growth.toFixed(3)}, high-water mark ${highWater} pages of ${pageBytes} bytes`,
  );
  assert.ok(growth <= 1.1, `the file grew from ${first} to ${Math.max(...settled)} bytes`);
});
