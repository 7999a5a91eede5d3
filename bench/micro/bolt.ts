// Times of the storage engine on a real file: load, commit, boot, random and sequential reads,
// seals.
//
//   npm run bench -- micro/bolt [records] [folder]
//
// 1,000,000 records of 256 bytes by default, in a temporary folder. Figures are of this machine and
// moment; compare lines of one run. Goals: random get 1.6 µs, sequential 0.22 µs a key, a seal of
// 10,000 records of 300 bytes 1.6 ms in memory, 1,000 scattered leaves 5-11 ms, boot 0.3 s.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '../../src/base/log.js';
import { createBorder } from '../../src/host/node/border.js';
import { createJobs } from '../../src/host/jobs.js';
import { createNodeTimers, nodeClock } from '../../src/host/node/node-clock.js';
import { NodeDisk } from '../../src/host/node/node-disk.js';
import { createPrng } from '../../src/host/prng.js';
import type {
  Backend,
  BackendHost,
  BackendOptions,
  CommitTimings,
} from '../../src/storage/backend/backend.js';
import { openBackend } from '../../src/storage/backend/backend-open.js';

const RECORDS = Number(process.argv[2] ?? 1_000_000);
const VALUE_BYTES = 256;
const BATCH = 10_000;

const border = createBorder((error) => {
  console.error(error);
  process.exit(1);
});
const timers = createNodeTimers(border);
const host: BackendHost = {
  clock: nodeClock,
  timers,
  jobs: createJobs(nodeClock, timers),
  disk: new NodeDisk(border),
};
const folder = mkdtempSync(join(process.argv[3] ?? tmpdir(), 'bolt-bench-'));
const random = createPrng(1);
const timings: CommitTimings[] = [];
/** What the cases compute, so that none is optimized away. */
let sink = 0;

function nowMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

function open(name: string, onKey?: () => void): Promise<Backend> {
  const options: BackendOptions = {
    path: join(folder, name),
    logger: silentLogger,
    unsafeNoLock: true,
    onFatal: (error) => {
      throw error;
    },
    onCommit: (timing) => timings.push(timing),
  };
  return new Promise((resolve, reject) => {
    openBackend(host, options, onKey === undefined ? {} : { key: onKey }, (refusal, backend) => {
      if (backend === undefined) reject(new Error(refusal?.message));
      else resolve(backend);
    });
  });
}

const committed = (backend: Backend): Promise<void> => new Promise((done) => backend.commit(done));
const closed = (backend: Backend): Promise<void> => new Promise((done) => backend.close(done));
const nextTurn = (): Promise<void> => new Promise((done) => setImmediate(done));

function report(name: string, text: string): void {
  console.log(`${name.padEnd(34)} ${text}`);
}

function percentile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0;
}

function reportTimings(name: string): void {
  const pick = (field: keyof CommitTimings): number[] => timings.map((timing) => timing[field]);
  const both = (values: number[]): string =>
    `${(percentile(values, 0.5) / 1000).toFixed(2)}/${(percentile(values, 0.99) / 1000).toFixed(2)}`;
  report(
    name,
    `ms p50/p99: build ${both(pick('buildUs'))}, pages ${both(pick('writeUs'))}, ` +
      `meta ${both(pick('metaUs'))}, whole ${both(pick('totalUs'))}; ` +
      `${percentile(pick('pages'), 0.5)} pages`,
  );
  timings.length = 0;
}

async function load(): Promise<void> {
  const backend = await open('db');
  await committed(backend);
  timings.length = 0;
  const value = new Uint8Array(VALUE_BYTES).fill(7);
  const startMs = nowMs();
  let putMs = 0;
  for (let i = 0; i < RECORDS; i += BATCH) {
    const batchMs = nowMs();
    for (let j = i; j < i + BATCH; j++) backend.putRevision(j + 2, 0, false, value);
    putMs += nowMs() - batchMs;
    await committed(backend);
  }
  const tookMs = nowMs() - startMs;
  report('load', `${RECORDS} records in ${(tookMs / 1000).toFixed(2)} s`);
  report('put into the open batch', `${((putMs * 1e6) / RECORDS).toFixed(0)} ns`);
  reportTimings('seal of 10,000 ascending');
  await closed(backend);
}

async function boot(): Promise<Backend> {
  let keys = 0;
  const startMs = nowMs();
  const backend = await open('db', () => keys++);
  report('boot', `${((nowMs() - startMs) / 1000).toFixed(3)} s for ${keys} keys`);
  return backend;
}

async function reads(backend: Backend): Promise<void> {
  for (const [name, span] of [
    ['random get, 100,000 records', 100_000],
    ['random get, all records', RECORDS],
  ] as const) {
    for (let round = 0; round < 3; round++) {
      const startMs = nowMs();
      for (let i = 0; i < 200_000; i++) {
        const value = backend.getRevision(2 + random.below(span), 0);
        sink += (value as Uint8Array)[0] as number;
        if (i % 1000 === 999) await nextTurn();
      }
      if (round === 2) report(name, `${(((nowMs() - startMs) * 1000) / 200_000).toFixed(2)} µs`);
    }
  }
  for (let round = 0; round < 2; round++) {
    const startMs = nowMs();
    let main = 0;
    for (let slice = 0; slice * 10_000 < RECORDS; slice++) {
      const end = { main: main + 10_000, sub: 0 };
      backend.scanRevisions({ main, sub: 0 }, end, (_main, _sub, _tombstone, value) => {
        sink += value.length;
        return true;
      });
      main = end.main;
      await nextTurn();
    }
    if (round === 1) {
      report('sequential', `${(((nowMs() - startMs) * 1000) / RECORDS).toFixed(3)} µs a key`);
    }
  }
}

/** Deletes one record in each of 1,000 leaves, as compaction does in an old store. */
async function scattered(backend: Backend): Promise<void> {
  await committed(backend);
  timings.length = 0;
  for (let round = 0; round < 20; round++) {
    const step = Math.floor(RECORDS / 1000);
    for (let i = 0; i < 1000; i++) backend.deleteRevision(2 + i * step + round, 0, false);
    await committed(backend);
  }
  reportTimings('seal of 1,000 scattered leaves');
}

async function small(backend: Backend): Promise<void> {
  const value = new Uint8Array(VALUE_BYTES);
  for (let round = 0; round < 100; round++) {
    for (let i = 0; i < 20; i++) backend.putRevision(RECORDS + 2 + round * 20 + i, 0, false, value);
    backend.setConsistentIndex(round + 1, 1);
    await committed(backend);
  }
  reportTimings('seal of 20 puts');
}

async function main(): Promise<void> {
  await load();
  const backend = await boot();
  await reads(backend);
  await scattered(backend);
  await small(backend);
  const { rss } = process.memoryUsage();
  report('file', `${(backend.sizeBytes() / 1e6).toFixed(0)} MB; rss ${(rss / 1e6).toFixed(0)} MB`);
  await closed(backend);
}

await main().finally(() => rmSync(folder, { recursive: true }));
if (sink === 0) console.log('nothing was read');
