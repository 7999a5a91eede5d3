// The client library beside `etcd3` of npm: the same puts and gets on one server of ours, in turn,
// each turn in a process of its own, so that its CPU time is that of the library.
//
//   npm run bench -- client [--seconds 3 --rounds 2 --release COMMIT --scenarios throughput,mixed-stm]
//
// A hundred requests are always open, on the one connection that each library makes by itself.
// Ratios of one run count. The other scenarios, in bench/client, compare the library with a release.

import { execFile } from 'node:child_process';
import { performance } from 'node:perf_hooks';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Etcd3 } from 'etcd3';
import { Client } from '../../src/client/client.js';
import { PREVIOUS_RELEASE } from '../../test/harness/release-checkout.js';
import { compareWithRelease } from '../client/comparison.js';
import { SCENARIOS } from '../client/scenarios.js';
import { dataFolder, parseFlags, selectScenarios } from '../load/command-line.js';
import { pause } from '../load/rows.js';
import { kindsOf, onServer } from '../load/scene-bench.js';

const PROGRAM = fileURLToPath(import.meta.url);
const OPEN_REQUESTS = 100;
const KEYS = 10_000;
const VALUE = Buffer.alloc(256, 'v');
const WARM_UP_MS = 1000;

interface Library {
  put(key: string): Promise<unknown>;
  get(key: string): Promise<Uint8Array | null | undefined>;
  close(): void;
}

interface Figures {
  readonly perSecond: number;
  /** Of the whole process: user and system time for each request. */
  readonly cpuUs: number;
}

const LIBRARIES: Readonly<Record<string, (url: string) => Library>> = {
  'etcd-ts/client': (url) => {
    const client = new Client({ endpoints: url });
    return {
      put: (key) => client.kv.put(key, VALUE),
      get: async (key) => (await client.kv.get(key))?.value,
      close: () => client.close(),
    };
  },
  etcd3: (url) => {
    const client = new Etcd3({ hosts: url });
    return {
      put: (key) => client.put(key).value(VALUE).exec(),
      get: (key) => client.get(key).buffer(),
      close: () => client.close(),
    };
  },
};

const OPERATIONS: Readonly<Record<string, (library: Library, key: string) => Promise<void>>> = {
  put: async (library, key) => {
    await library.put(key);
  },
  get: async (library, key) => {
    const value = await library.get(key);
    if (value?.length !== VALUE.length) throw new Error(`${key}: not the value that was put`);
  },
};

interface Turn {
  readonly name: string;
  readonly operation: string;
  readonly url: string;
  readonly measuredMs: number;
}

/** One turn, in its own process. */
async function load({ name, operation, url, measuredMs }: Turn): Promise<Figures> {
  const library = LIBRARIES[name]?.(url);
  const run = OPERATIONS[operation];
  if (library === undefined || run === undefined) throw new Error(`no ${operation} of ${name}`);
  let done = 0;
  let isOver = false;
  const loops = Array.from({ length: OPEN_REQUESTS }, async () => {
    while (!isOver) await run(library, `key-${done++ % KEYS}`);
  });
  await pause(WARM_UP_MS);
  const [sinceMs, cpu, before] = [performance.now(), process.cpuUsage(), done];
  await pause(measuredMs);
  const { user, system } = process.cpuUsage(cpu);
  const count = done - before;
  const perSecond = (count * 1000) / (performance.now() - sinceMs);
  isOver = true;
  await Promise.all(loops);
  library.close();
  return { perSecond, cpuUs: (user + system) / count };
}

async function loadInProcess(turn: Turn): Promise<Figures> {
  const args = [PROGRAM, '--turn', JSON.stringify(turn)];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  return JSON.parse(stdout) as Figures;
}

async function compare(url: string, measuredMs: number, rounds: number): Promise<void> {
  await fill(url);
  console.log('\n| Row | Library | ops/s | client CPU µs |\n|---|---|---|---|');
  for (const operation of Object.keys(OPERATIONS)) {
    const turns = Object.keys(LIBRARIES).map((name) => ({ name, figures: [] as Figures[] }));
    for (let round = 0; round < rounds; round++) {
      for (const { name, figures } of turns) {
        figures.push(await loadInProcess({ name, operation, url, measuredMs }));
      }
    }
    for (const { name, figures } of turns) {
      const perSecond = mean(figures.map((each) => each.perSecond)).toFixed(0);
      const cpuUs = mean(figures.map((each) => each.cpuUs)).toFixed(1);
      console.log(`| ${operation} | ${name} | ${perSecond} | ${cpuUs} |`);
    }
  }
}

/** Every key exists before the first get. */
async function fill(url: string): Promise<void> {
  const client = new Client({ endpoints: url });
  let next = 0;
  const loops = Array.from({ length: OPEN_REQUESTS }, async () => {
    while (next < KEYS) await client.kv.put(`key-${next++}`, VALUE);
  });
  await Promise.all(loops);
  client.close();
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

const { values } = parseFlags({
  options: {
    seconds: { type: 'string', default: '3' },
    rounds: { type: 'string', default: '2' },
    release: { type: 'string', default: PREVIOUS_RELEASE.commit },
    scenarios: { type: 'string' },
    turn: { type: 'string' },
  },
});
if (values.turn === undefined) {
  const names = selectScenarios(values.scenarios, [...Object.keys(SCENARIOS), 'throughput']);
  const compared = names.filter((name) => name in SCENARIOS);
  if (compared.length > 0)
    await compareWithRelease(values.release, compared, Number(values.rounds));
  if (!names.includes('throughput')) process.exit();
  const [kind] = kindsOf({ node: '--max-semi-space-size=16' }, false);
  await onServer([], ({ clientUrl }) =>
    compare(clientUrl, Number(values.seconds) * 1000, Number(values.rounds)),
  )(kind, dataFolder());
} else console.log(JSON.stringify(await load(JSON.parse(values.turn) as Turn)));
