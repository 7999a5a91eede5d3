// The key index and the store: bytes a key, nanoseconds an operation, garbage collector pauses.
//
//   npm run bench -- micro/mvcc [keys]
//   [part…]
//
// Parts: index (1,000,000 random 8-byte keys), restore (the same from records), store (the store on
// the real backend over a disk in memory). Goals: <= 130 bytes a key in all, pauses < 5 ms, 1M keys
// restored in a fraction of a second. Figures are CPU time of this machine
// and moment (wall time where it says ms only).

import { GCProfiler } from 'node:v8';
import { Arena } from '../../src/base/arena.js';
import { loggerTo } from '../../src/base/log.js';
import { Registry } from '../../src/base/metrics.js';
import { createBorder } from '../../src/host/node/border.js';
import { createJobs } from '../../src/host/jobs.js';
import { MemoryDisk } from '../../src/host/memory/memory-disk.js';
import { createNodeTimers, nodeClock } from '../../src/host/node/node-clock.js';
import { createPrng } from '../../src/host/prng.js';
import { KeyIndex } from '../../src/mvcc/index/key-index.js';
import { encodeKeyValue } from '../../src/mvcc/key-value.js';
import { KeyWalk, keyEndOf, WALK_END } from '../../src/mvcc/index/key-walk.js';
import { storeMetrics } from '../../src/mvcc/metrics.js';
import { Restore } from '../../src/mvcc/restore.js';
import { encodePutResponse, encodeRangeResponse } from '../../src/mvcc/response.js';
import { Store } from '../../src/mvcc/store.js';
import { Slice } from '../../src/mvcc/work.js';
import type { Backend } from '../../src/storage/backend/backend.js';
import { openBackend } from '../../src/storage/backend/backend-open.js';
import {
  newDeleteRangeRequest,
  newPutRequest,
  newRangeRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { parseCount } from '../../test/harness/run-settings.js';

const KEYS = parseCount('the number of keys', process.argv[2] ?? '1000000');
const ALL_PARTS = ['index', 'restore', 'store'];
const PARTS = process.argv.length > 3 ? process.argv.slice(3) : ALL_PARTS;
if (!PARTS.every((part) => ALL_PARTS.includes(part)))
  throw new Error(`the parts are ${ALL_PARTS.join(', ')}`);
const random = createPrng(1);

/** Of the measured operations, without the collections that `memoryBytes` forces. */
let longestPauseMs = 0;

/** Returns the function that ends the recording. A PerformanceObserver would report too late. */
function recordPauses(): () => void {
  const profiler = new GCProfiler();
  profiler.start();
  return () => {
    for (const { cost: pauseUs } of profiler.stop().statistics)
      longestPauseMs = Math.max(longestPauseMs, pauseUs / 1000);
  };
}

function say(what: string, figure: string): void {
  console.log(`${what.padEnd(44)} ${figure}`);
}

/** Runs `count` operations; prints ns each. */
function time(what: string, count: number, run: () => void): void {
  const stopRecording = recordPauses();
  const start = process.cpuUsage();
  run();
  const ns = process.cpuUsage(start).user * 1000;
  stopRecording();
  say(what, `${(ns / count).toFixed(0).padStart(7)} ns   (${(ns / 1e6).toFixed(1)} ms)`);
}

function randomKeys(count: number): string[] {
  const keys: string[] = [];
  for (let i = 0; i < count; i++) {
    const bytes = Buffer.alloc(8);
    bytes.writeUInt32LE(random.u32(), 0);
    bytes.writeUInt32LE(random.u32(), 4);
    keys.push(bytes.toString('latin1'));
  }
  return keys;
}

function memoryBytes(): number {
  globalThis.gc?.();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

function walk(index: KeyIndex, key: string, count: number, revision: number): number {
  const keys = new KeyWalk(index, key, keyEndOf('\0'), revision);
  const slice = new Slice(() => false);
  let found = 0;
  while (found < count && keys.next(slice) !== WALK_END) found++;
  return found;
}

function countAll(index: KeyIndex, key: string, revision: number): number {
  const keys = new KeyWalk(index, key, keyEndOf('\0'), revision);
  keys.count(new Slice(() => false));
  return keys.counted;
}

function benchIndex(): void {
  const keys = randomKeys(KEYS);
  const before = memoryBytes();
  const index = new KeyIndex(1);
  let main = 1;
  time('index: put of a new key', KEYS, () => {
    for (const key of keys) index.put(index.find(key), ++main, 0);
  });
  say('index: bytes a key, taken', ((memoryBytes() - before) / KEYS).toFixed(1));
  time('index: get', KEYS, () => {
    for (const key of keys) index.get(index.find(key), main);
  });
  const first = main;
  time('index: put of a known key', KEYS, () => {
    for (const key of keys) index.put(index.find(key), ++main, 0);
  });
  say('index: bytes a key with two revisions', ((memoryBytes() - before) / KEYS).toFixed(1));
  const starts = keys.slice(0, 20_000);
  time('index: range of 1 key', starts.length, () => {
    for (const key of starts) walk(index, key, 1, main);
  });
  time('index: range of 100 keys', starts.length, () => {
    for (const key of starts) walk(index, key, 100, main);
  });
  time('index: count of half the keys, now', 2000, () => {
    for (let i = 0; i < 2000; i++) countAll(index, starts[i], main);
  });
  time('index: count of half the keys, 1000 changes ago', 20, () => {
    for (let i = 0; i < 20; i++) countAll(index, starts[i], main - 1000);
  });
  time('index: count of half the keys, 1M changes ago', 4, () => {
    for (let i = 0; i < 4; i++) countAll(index, starts[i], first);
  });
  time('index: compaction, a key', KEYS, () => {
    for (let id = 1; id < index.recordsEnd(); id++) index.compactKey(id, main);
  });
  say('index: longest gc pause', `${longestPauseMs.toFixed(1)} ms`);
}

function benchRestore(): void {
  const value = new Uint8Array(256).fill(120);
  const arena = new Arena();
  const records: Uint8Array[] = [];
  const keys = randomKeys(KEYS);
  for (let i = 0; i < KEYS; i++) {
    const numbers = { created: i + 2, main: i + 2, version: 1 };
    records.push(encodeKeyValue(keys[i], numbers, value, 0n, arena));
  }
  const prefix = '/registry/pods/default/application-';
  const named = keys.map((_, i) =>
    encodeKeyValue(
      `${prefix}${(i * 7919) % KEYS}`,
      { created: i + 2, main: i + 2, version: 1 },
      value,
      0n,
      arena,
    ),
  );
  for (const [name, list] of [
    ['random 8-byte keys', records],
    ['keys of 41 bytes with a prefix', named],
  ] as const) {
    const restore = new Restore(1);
    time(`restore: ${name}`, KEYS, () => {
      for (let i = 0; i < KEYS; i++) restore.addRevision(i + 2, 0, false, list[i]);
      restore.finish();
    });
    say('restore: index bytes a key', (restore.index.sizeBytes() / KEYS).toFixed(1));
  }
}

function storeParts(): Omit<ConstructorParameters<typeof Store>[0], 'backend'> {
  const border = createBorder((error) => {
    console.error(error);
    process.exit(1);
  });
  const timers = createNodeTimers(border);
  return {
    timers,
    jobs: createJobs(nodeClock, timers),
    clock: nodeClock,
    leases: { exists: () => false, of: () => 0n, attach: () => false, detach: () => undefined },
    log: loggerTo(() => undefined),
    metrics: storeMetrics(new Registry()),
    batchLimit: 1000,
    sleepMs: 10,
    published: () => undefined,
    index: new KeyIndex(1),
  };
}

function benchStore(backend: Backend): void {
  const store = new Store({ ...storeParts(), backend });
  const count = Math.min(KEYS, 200_000);
  const keys = randomKeys(count);
  const value = new Uint8Array(256).fill(120);
  const header = new Uint8Array(12);
  const arena = new Arena();
  const puts = keys.map((key) => newPutRequest({ key, value }));
  const inTurns = (run: (i: number) => void, done: (ns: number) => void): void => {
    let at = 0;
    let ns = 0;
    const turn = (): void => {
      const start = process.cpuUsage();
      for (let end = Math.min(count, at + 500); at < end; at++) run(at);
      ns += process.cpuUsage(start).user * 1000;
      if (at < count) setImmediate(turn);
      else done(ns / count);
    };
    turn();
  };
  const step = (what: string, run: (i: number) => void, next: () => void): void =>
    inTurns(run, (ns) => {
      say(what, `${ns.toFixed(0).padStart(7)} ns`);
      next();
    });
  const putOne = (i: number): void => {
    const result = store.put(puts[i]);
    if (result.kind === 'put') encodePutResponse(result, header, arena);
  };
  const getOne = (i: number): void => {
    store.range(newRangeRequest({ key: keys[i] }), (answer) => {
      if (answer.kind === 'range') encodeRangeResponse(answer, header, arena);
    });
  };
  const rangeTen = (i: number): void => {
    store.range(newRangeRequest({ key: keys[i], rangeEnd: '\0', limit: 10 }), (answer) => {
      if (answer.kind === 'range') encodeRangeResponse(answer, header, arena);
    });
  };
  longestPauseMs = 0;
  const stopRecording = recordPauses();
  step('store: put of a new key, 256 B, with answer', putOne, () =>
    step('store: put of a known key', putOne, () =>
      step('store: range of one key', getOne, () =>
        step('store: range of 10 keys', rangeTen, () => benchBig(store, count, stopRecording)),
      ),
    ),
  );
}

function benchBig(store: Store, count: number, stopRecording: () => void): void {
  const started = performance.now();
  const since = (): string => `${(performance.now() - started).toFixed(0)} ms`;
  const all = { key: '\0', rangeEnd: '\0' };
  store.range(newRangeRequest(all), (answer) => {
    if (answer.kind === 'range') say(`store: range of ${answer.count} keys, in slices`, since());
    const deleteAt = performance.now();
    store.deleteRange(newDeleteRangeRequest(all), (result) => {
      say(
        `store: delete of ${result.deleted} keys, in slices`,
        `${(performance.now() - deleteAt).toFixed(0)} ms`,
      );
      const compactAt = performance.now();
      store.compact(store.currentRevision, () => {
        say(
          `store: compaction of ${3 * count} records`,
          `${(performance.now() - compactAt).toFixed(0)} ms`,
        );
        stopRecording();
        say('store: longest gc pause', `${longestPauseMs.toFixed(1)} ms`);
        process.exit(0);
      });
    });
  });
}

function openStore(): void {
  const parts = storeParts();
  const disk = new MemoryDisk(parts.timers);
  disk.makeDirectory('/data');
  const { timers, jobs } = parts;
  openBackend(
    { clock: nodeClock, timers, jobs, disk },
    { path: '/data/db', logger: parts.log, onFatal: (error) => console.error(error) },
    {},
    (refusal, backend) => {
      if (backend === undefined) throw new Error(refusal?.message);
      benchStore(backend);
    },
  );
}

if (PARTS.includes('index')) benchIndex();
if (PARTS.includes('restore')) benchRestore();
if (PARTS.includes('store')) openStore();
