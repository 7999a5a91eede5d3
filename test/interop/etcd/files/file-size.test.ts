// The size of the database beside that of Go etcd's backend, for the same transactions.
// SIZE_STEPS=100 sweeps that many sizes from 10 B to 100 KB, and both sides of every page fraction.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { createPrng } from '../../../../src/host/prng.js';
import type { Backend } from '../../../../src/storage/backend/backend.js';
import { PATH, World } from '../../../doubles/backend-world.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { findInteropProgram, skipWithout } from '../../../harness/oracles.js';
import { outputOf } from '../../../harness/program-output.js';
import { countFrom, SEED } from '../../../harness/run-settings.js';

const program = findInteropProgram('boltsizes');
const checker = findInteropProgram('boltcheck');
const STEPS = countFrom('SIZE_STEPS', 1);
/** The element header and the key of a revision. */
const OVERHEAD_BYTES = 33;
const ZEROS = new Uint8Array(110_000);
const prng = createPrng(SEED);

/** As the input of interop/boltsizes. */
type Transactions = number[][];

function range(count: number): number[] {
  return Array.from({ length: count }, (_, i) => i + 1);
}

function sweptSizes(): number[] {
  if (STEPS === 1) return [10, 1300, 1900, 2100, 4050, 12_244, 13_000, 17_000, 100_000];
  const edges = [
    ...range(8).flatMap((count) => [4080 / count, 3670 / count]),
    ...range(24).map((pages) => pages * 4096 - 16),
    ...range(49).map((pages) => (pages * 4096 - 16) / 2),
  ].map((bytes) => Math.floor(bytes) - OVERHEAD_BYTES);
  const steps = range(STEPS).map((i) => Math.round(10 * 10_000 ** ((i - 1) / (STEPS - 1))));
  return [...new Set([...steps, ...edges, ...edges.map((bytes) => bytes + 1)])];
}

function appends(sizeOf: (index: number) => number, perCommit: number): Transactions {
  const transactions: Transactions = [];
  for (let i = 0, bytes = 0; i < 100 || (bytes < 2_000_000 && i < 5000); i++) {
    if (i % perCommit === 0) transactions.push([]);
    const sizeBytes = sizeOf(i);
    transactions.at(-1)?.push(sizeBytes);
    bytes += sizeBytes;
  }
  return transactions;
}

function write(world: World, transactions: Transactions): Backend {
  const backend = world.open({ unsafeNoSync: true });
  let revision = 0;
  for (const transaction of transactions) {
    for (const number of transaction) {
      if (number < 0) backend.deleteRevision(-number, 0, false);
      else backend.putRevision(++revision, 0, false, ZEROS.subarray(0, number));
    }
    world.commit(backend);
  }
  return backend;
}

function defragmentedBytes(world: World, backend: Backend): number {
  const before = backend.sizeInUseBytes();
  const results: unknown[] = [];
  backend.defragment({ path: PATH, temporaryPath: `${PATH}.tmp.1` }, (error) =>
    results.push(error),
  );
  world.time.runUntil(() => results.length > 0);
  assert.deepEqual(results, [undefined]);
  const after = backend.sizeInUseBytes();
  assert.ok(after <= before, `the bytes in use grew from ${before} to ${after}`);
  return backend.sizeBytes();
}

function compare(t: TestContext, transactions: Transactions): void {
  const folder = temporaryFolder(t, 'sizes');
  const input = transactions.map((transaction) => transaction.join(' ')).join('\n');
  const output = outputOf(program ?? '', [folder], { input });
  const [goWritten, , goDefragmented] = output.split(/\s/).map(Number);
  const [own, switched] = [new World(), new World()];
  const backend = write(own, transactions);
  switched.write(readFileSync(`${folder}/written`).subarray(0, goWritten));
  const ratios = {
    written: backend.sizeBytes() / goWritten,
    defragmented: defragmentedBytes(own, backend) / goDefragmented,
    switched: defragmentedBytes(switched, switched.open({ unsafeNoSync: true })) / goDefragmented,
  };
  if (STEPS > 1) t.diagnostic(`${t.name} ${JSON.stringify(ratios)}`);
  assert.ok(Math.max(...Object.values(ratios)) <= 1.1, JSON.stringify(ratios));
  writeFileSync(`${folder}/switched`, switched.bytes());
  assert.match(outputOf(checker ?? '', ['check', `${folder}/switched`]), /^OK/);
}

const WORKLOADS: [string, (index: number) => number][] = [
  ...sweptSizes().map((bytes): [string, () => number] => [`${bytes} bytes`, () => bytes]),
  ['up to 4 KB', () => prng.between(10, 4000)],
  ['every magnitude', () => Math.round(10 ** (prng.between(100, 500) / 100))],
  ['100 bytes and 25 KB alternately', (i) => (i % 2 === 0 ? 100 : 25_000)],
];

for (const [name, sizeOf] of WORKLOADS) {
  const options = { skip: skipWithout(program) };
  for (const perCommit of STEPS === 1 ? [7] : [1, 500]) {
    test(`records of ${name}, ${perCommit} per commit`, options, (t) =>
      compare(t, appends(sizeOf, perCommit)),
    );
  }
  test(`records of ${name}, with a compaction of half`, options, (t) => {
    const first = appends(sizeOf, 50);
    const deleted = range(first.flat().length).filter(() => prng.chance(1, 2));
    compare(t, [...first, deleted.map((revision) => -revision), ...appends(sizeOf, 50)]);
  });
}
