// The write-ahead log on a real disk: time of one group, entries per second, boot, checksum.
//
//   npm run bench -- micro/wal [DIRECTORY]
//
// DIRECTORY must be on the disk to be measured (default: the system's temporary folder). Figures of
// one run compare with each other; a disk drifts by a third from run to run.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32c } from '../../src/base/crc32c.js';
import { silentLogger } from '../../src/base/log.js';
import { createBorder } from '../../src/host/node/border.js';
import { createNodeTimers, nodeClock } from '../../src/host/node/node-clock.js';
import { NodeDisk } from '../../src/host/node/node-disk.js';
import { openWal, createWal, type Wal, type WalOptions } from '../../src/storage/wal/wal.js';
import { replayWal } from '../../src/storage/wal/wal-replay.js';
import { type Entry, newEntry } from '../../src/wire/gen/raftpb.js';

const root = mkdtempSync(join(process.argv[2] ?? tmpdir(), 'wal-bench-'));
const border = createBorder((error) => {
  throw error;
});
const timers = createNodeTimers(border);
const disk = new NodeDisk(border);
const syncUs: number[] = [];
const encodeUs: number[] = [];

function options(name: string, segmentBytes = 64_000_000): WalOptions {
  return {
    directory: join(root, name),
    disk,
    timers,
    clock: nodeClock,
    logger: silentLogger,
    segmentBytes,
    durableWrites: true,
    observer: {
      synced: (seconds) => void syncUs.push(seconds * 1e6),
      encoded: (seconds) => void encodeUs.push(seconds * 1e6),
      wrote: () => undefined,
    },
    onFailure: (error) => border.fatal(error),
  };
}

function entry(index: number, sizeBytes: number): Entry {
  return newEntry({ term: 1, index, data: new Uint8Array(sizeBytes).fill(index) });
}

function quantile(values: number[], q: number): string {
  const sorted = [...values].sort((a, b) => a - b);
  return (sorted[Math.floor(q * (sorted.length - 1))] ?? 0).toFixed(0);
}

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** One append of `count` entries after the other: what one client at a time sees. */
async function groups(name: string, of: { rounds: number; count: number; size: number }) {
  const wal = createWal(options(name), { nodeId: 1n, clusterId: 2n });
  await pause(500); // the zeros ahead
  syncUs.length = 0;
  encodeUs.length = 0;
  let index = 0;
  for (let round = 0; round < of.rounds; round++) {
    const entries: Entry[] = [];
    for (let i = 0; i < of.count; i++) entries.push(entry(++index, of.size));
    const commit = index - of.count;
    await appended(wal, entries, commit);
  }
  const bytes = of.count * of.size;
  console.log(
    `group of ${of.count} x ${of.size} B (${bytes} B): write p50 ${quantile(syncUs, 0.5)} us, ` +
      `p99 ${quantile(syncUs, 0.99)} us, encode p50 ${quantile(encodeUs, 0.5)} us`,
  );
  await closed(wal);
}

function appended(wal: Wal, entries: Entry[], commit: number): Promise<void> {
  return new Promise((resolve) => {
    wal.append({ entries, hardState: { term: 1, vote: 1n, commit }, snapshot: undefined }, resolve);
  });
}

function closed(wal: Wal): Promise<void> {
  return new Promise((resolve) => wal.close(resolve));
}

/** As many appends as `inFlight` waiting at once: what many clients get. */
async function throughput(name: string, of: { entries: number; size: number; inFlight: number }) {
  const wal = createWal(options(name), { nodeId: 1n, clusterId: 2n });
  await pause(500);
  syncUs.length = 0;
  const startedUs = nodeClock.monotonicUs();
  let index = 0;
  await new Promise<void>((resolve) => {
    let done = 0;
    const next = () => {
      if (index === of.entries) return;
      const one = entry(++index, of.size);
      const hardState = { term: 1, vote: 1n, commit: index - 1 };
      wal.append({ entries: [one], hardState, snapshot: undefined }, () => {
        if (++done === of.entries) resolve();
        else next();
      });
    };
    for (let i = 0; i < of.inFlight; i++) next();
  });
  const seconds = (nodeClock.monotonicUs() - startedUs) / 1e6;
  console.log(
    `${of.entries} entries of ${of.size} B, ${of.inFlight} in flight: ` +
      `${(of.entries / seconds).toFixed(0)} entries/s, ` +
      `${((of.entries * of.size) / seconds / 1e6).toFixed(0)} MB/s, ${syncUs.length} writes, ` +
      `${wal.segmentNames().length} segments, write p99 ${quantile(syncUs, 0.99)} us`,
  );
  await closed(wal);
}

function boot(name: string): void {
  const startedUs = nodeClock.monotonicUs();
  const replay = replayWal(disk, { directory: join(root, name), logger: silentLogger });
  if (replay.kind === 'wal-error') throw new Error(replay.message);
  const replayedUs = nodeClock.monotonicUs();
  const wal = openWal(options(name), replay);
  const openedUs = nodeClock.monotonicUs();
  console.log(
    `boot: ${replay.entries.length} entries in ` +
      `${((replayedUs - startedUs) / 1000).toFixed(0)} ms, ` +
      `open in ${((openedUs - replayedUs) / 1000).toFixed(1)} ms`,
  );
  wal.close(() => undefined);
}

function checksum(): void {
  const bytes = new Uint8Array(16 << 20).fill(0x5a);
  for (const size of [64, 300, 4096, 1 << 20]) {
    let best = Infinity;
    let crc = 0;
    for (let round = 0; round < 5; round++) {
      const startedUs = nodeClock.monotonicUs();
      for (let at = 0; at + size <= bytes.length; at += size)
        crc = crc32c(crc, bytes, at, at + size);
      best = Math.min(best, nodeClock.monotonicUs() - startedUs);
    }
    console.log(`crc32c of ${size} B: ${(bytes.length / best).toFixed(0)} MB/s`);
  }
}

try {
  checksum();
  await groups('small', { rounds: 2000, count: 1, size: 300 });
  await groups('page', { rounds: 2000, count: 12, size: 300 });
  await groups('large', { rounds: 200, count: 12, size: 65_536 });
  await throughput('many', { entries: 200_000, size: 300, inFlight: 1000 });
  await throughput('heavy', { entries: 20_000, size: 10_000, inFlight: 100 });
  boot('many');
  await pause(200);
} finally {
  border.close();
  rmSync(root, { recursive: true });
}
process.exit(0);
