// `npm run bench -- --peer PATH_OF_ETCD`: our server beside the real etcd, the same load on the
// same disk in turn, syncs on. Prints a table and the marks, and writes everything as JSON. Ratios
// of one run count; nothing here fails on time.
//
//   --peer PATH     the real etcd's binary; without it only our side is measured
//   --rows a,b      only these rows (names as in the table); `sizes` stands for those of sizes.ts
//   --json FILE     where the figures go; bench-results.json
//   --record        writes them into bench/results, and the tables of BENCHMARKS.md
//   --dir FOLDER    where the data directories are made (and removed); the system's temporary one
//   --seconds N     measured seconds of each row; 6
//   --rounds N      how often each side has its turn; 2
//   --server PATH   another launcher of our server (to compare two builds)
//   --tls           the small rows come over TLS (1.3, a key on the curve P-256)

import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { dataFolder, parseFlags, selectScenarios } from '../load/command-line.js';
import { writePage } from '../load/page.js';
import { marksOf, printMarks, printRow, printTitle, type RowResult } from '../load/report.js';
import {
  BIG_ROWS,
  type Durations,
  fillRows,
  grow,
  LOAD_ROWS,
  pause,
  runLoad,
  type Sample,
} from '../load/rows.js';
import { type ServerKind, ServerProcess } from '../load/server-process.js';
import { ROOT } from '../../test/harness/oracles.js';

const PROBE = join(ROOT, 'dist', 'bench', 'load', 'probe.js');
const RECORD = join(ROOT, 'bench', 'results', 'benchmarks.json');

interface Plan {
  readonly kinds: readonly ServerKind[];
  readonly rows: ReadonlySet<string>;
  readonly folder: string;
  readonly rounds: number;
  readonly isSecure: boolean;
  readonly durations: Durations;
}

/** Both servers stay up: an idle one uses a hundredth of a core. */
async function smallRows(plan: Plan, results: RowResult[]): Promise<void> {
  const rows = Object.keys(LOAD_ROWS).filter((row) => plan.rows.has(row));
  if (rows.length === 0) return;
  const servers = plan.kinds.map(
    (kind) => new ServerProcess(kind, join(plan.folder, kind.name), { isSecure: plan.isSecure }),
  );
  try {
    for (const server of servers) {
      await server.timedStart();
      await fillRows(server);
    }
    for (const row of rows) {
      const samples = await inTurn(plan, servers, (server) => runLoad(server, row, plan.durations));
      results.push(printRow({ row, samples }));
    }
  } finally {
    for (const server of servers) await server.kill9();
  }
}

async function inTurn(
  plan: Plan,
  servers: readonly ServerProcess[],
  run: (server: ServerProcess) => Promise<Sample>,
): Promise<Record<string, Sample[]>> {
  const samples: Record<string, Sample[]> = {};
  for (let round = 0; round < plan.rounds; round++) {
    for (const server of servers) {
      samples[server.name] ??= [];
      samples[server.name]?.push(await run(server));
    }
  }
  return samples;
}

async function bigRows(plan: Plan, results: RowResult[]): Promise<void> {
  if (!BIG_ROWS.some((row) => plan.rows.has(row))) return;
  const { durations } = plan;
  const servers = plan.kinds.map(
    (kind) => new ServerProcess(kind, join(plan.folder, `${kind.name}-big`)),
  );
  try {
    const emptyBytes = new Map<string, number>();
    for (const server of servers) await server.timedStart();
    await pause(Math.min(5000, durations.idleMs));
    for (const server of servers) emptyBytes.set(server.name, server.residentBytes());
    const grown = await inTurn({ ...plan, rounds: 1 }, servers, (server) =>
      grow(server, durations),
    );
    results.push(printRow({ row: 'grow', samples: grown }));
    if (plan.rows.has('memory')) {
      // Both are idle at the same time.
      await pause(durations.idleMs);
      const memory = await inTurn({ ...plan, rounds: 1 }, servers, async (server) => {
        const grownBytes = server.residentBytes() - (emptyBytes.get(server.name) ?? 0);
        return { bytesPerKey: grownBytes / durations.grownKeys };
      });
      results.push(printRow({ row: 'memory', samples: memory }));
    }
    if (plan.rows.has('restart')) {
      const restarts = await inTurn(plan, servers, async (server) => {
        await server.stop();
        return { restartMs: await server.timedStart() };
      });
      results.push(printRow({ row: 'restart', samples: restarts }));
    }
  } finally {
    for (const server of servers) await server.kill9();
  }
}

function planOf(values: Readonly<Record<string, string | undefined>>, isSecure: boolean): Plan {
  const server = values.server ?? join(ROOT, 'bin', 'etcd');
  const ours: ServerKind = {
    name: 'ours',
    command: [process.execPath, '--max-semi-space-size=16', '--import', PROBE, server],
    hasProbe: true,
  };
  const all = [
    ...Object.keys(LOAD_ROWS),
    ...BIG_ROWS,
    ...(isSecure || values.server ? [] : ['sizes']),
  ];
  const rows = new Set(selectScenarios(values.rows, all));
  const peer = values.peer;
  const etcd: ServerKind[] =
    peer === undefined ? [] : [{ name: 'etcd', command: [peer], hasProbe: false }];
  return {
    kinds: [ours, ...etcd],
    rows,
    folder: dataFolder(values.dir),
    rounds: Number(values.rounds ?? 2),
    isSecure,
    durations: {
      warmUpMs: 1000,
      measuredMs: Number(values.seconds ?? 6) * 1000,
      idleMs: 60_000,
      grownKeys: 1_000_000,
    },
  };
}

/** Rows that were not measured now stay as they are. */
function withRecorded(results: readonly RowResult[]): RowResult[] {
  const recorded: RowResult[] = JSON.parse(readFileSync(RECORD, 'utf8')).results;
  return [...new Map([...recorded, ...results].map((result) => [result.row, result])).values()];
}

const text = { type: 'string' } as const;
const { values } = parseFlags({
  options: {
    peer: text,
    rows: text,
    json: text,
    dir: text,
    seconds: text,
    rounds: text,
    server: text,
    record: { type: 'boolean' },
    tls: { type: 'boolean', default: false },
  },
});
const { record: _record, tls: isSecure, ...texts } = values;
const plan = planOf(texts, isSecure);
const startMs = Date.now();
const results: RowResult[] = [];
try {
  printTitle();
  await smallRows(plan, results);
  await bigRows(plan, results);
  printMarks(marksOf(results));
  const machine = `${cpus().length} cores, ${process.platform} ${process.arch}`;
  const seconds = Math.round((Date.now() - startMs) / 1000);
  const facts = { when: new Date().toISOString(), node: process.version, machine, seconds };
  const isRecord = values.record === true && results.length > 0;
  const file = isRecord ? RECORD : values.json;
  const all = isRecord ? withRecorded(results) : results;
  const run = { marks: marksOf(all), results: all };
  writeFileSync(
    file ?? 'bench-results.json',
    `${JSON.stringify({ ...facts, ...run }, undefined, 2)}\n`,
  );
  if (isRecord) writePage(join(ROOT, 'docs', 'reference', 'BENCHMARKS.md'), facts, run);
  console.log(`\n${seconds} s in all; results in ${file ?? 'bench-results.json'}`);
} finally {
  rmSync(plan.folder, { recursive: true, force: true });
}
if (plan.rows.has('sizes')) {
  const flags = (['peer', 'dir', 'rounds'] as const).flatMap((name) =>
    values[name] === undefined ? [] : [`--${name}=${values[name]}`],
  );
  const program = join(ROOT, 'dist', 'bench', 'suites', 'sizes.js');
  execFileSync(process.execPath, [program, ...flags, ...(values.record ? ['--record'] : [])], {
    stdio: 'inherit',
  });
}
