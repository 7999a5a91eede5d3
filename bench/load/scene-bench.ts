// What the benches of scenes have in common: their flags, our server and the real one in turn, and
// the table. Nothing there fails on time.
//
//   --peer PATH     the real etcd's binary; without it only our side is measured
//   --rows a,b      only these scenarios; --scenes is an alias
//   --dir FOLDER    where the data directories are made (and removed); the system's temporary one
//   --flags FLAGS   for etcd-ts alone, such as --flags=--snapshot-count=1000
//   --node FLAGS    for our server's Node, such as --node="--cpu-prof --cpu-prof-dir=/tmp/profiles"

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { dataFolder, selectScenarios } from './command-line.js';
import { type Figures, type Marks, printTable, type Results, tableOf } from './figures-table.js';
import { type ServerKind, ServerProcess } from './server-process.js';
import { ROOT } from '../../test/harness/oracles.js';

const PROBE = join(ROOT, 'dist', 'bench', 'load', 'probe.js');

const text = { type: 'string' } as const;
/** For parseArgs. */
export const SCENE_OPTIONS = {
  peer: text,
  rows: text,
  scenes: text,
  dir: text,
  node: text,
  flags: text,
} as const;

export interface SceneValues {
  readonly peer?: string | undefined;
  readonly rows?: string | undefined;
  readonly scenes?: string | undefined;
  readonly dir?: string | undefined;
  readonly node?: string | undefined;
  readonly flags?: string | undefined;
}

/** Measures one kind of server in a folder of its own, and gives figures by row of the table. */
export type Scene = (kind: ServerKind, folder: string) => Promise<Record<string, Figures>>;

export interface SceneBench {
  readonly scenes: Readonly<Record<string, Scene>>;
  readonly marks: Marks;
  /** Runs of each scenario on each server, alternately. The table has their medians. */
  readonly rounds?: number;
  /** Scenarios that are too long for more than one round. */
  readonly once?: readonly string[];
  /** Scenarios in which both servers run at the same time. */
  readonly sideBySide?: readonly string[];
  /** Runs etcd-ts without the event-loop probe, which costs CPU that Go etcd does not pay. */
  readonly isUnprobed?: boolean;
}

/** A scene that needs one server, which is there when it begins. */
export function onServer<Result = Record<string, Figures>>(
  flags: readonly string[],
  measure: (server: ServerProcess) => Promise<Result>,
): (kind: ServerKind, folder: string) => Promise<Result> {
  return async (kind, folder) => {
    const server = new ServerProcess(kind, folder, { flags });
    try {
      await server.timedStart();
      return await measure(server);
    } finally {
      // What Node was told to write it writes at the end.
      await (kind.isProfiled ? server.stop() : server.kill9());
    }
  };
}

export async function runScenes(bench: SceneBench, values: SceneValues): Promise<void> {
  const { scenes, marks } = bench;
  const names = selectScenarios(values.rows ?? values.scenes, Object.keys(scenes));
  const kinds = kindsOf(values, bench.isUnprobed !== true);
  const folder = dataFolder(values.dir);
  let running = '';
  process.once('exit', (status) => status !== 0 && console.error(`failed in ${running}`));
  printTable(tableOf([], {}, marks));
  try {
    for (const name of names) {
      const scene = scenes[name];
      const measured: Results = {};
      const runs = new Map<string, Figures[]>();
      const rounds = bench.once?.includes(name) ? 1 : (bench.rounds ?? 1);
      const measure = async (kind: ServerKind): Promise<void> => {
        const place = join(folder, `${name}-${kind.name}`);
        for (const [row, figures] of Object.entries(await scene(kind, place))) {
          const all = [...(runs.get(`${kind.name} ${row}`) ?? []), figures];
          runs.set(`${kind.name} ${row}`, all);
          measured[row] = { ...measured[row], [kind.name]: mediansOf(all) };
        }
        rmSync(place, { recursive: true, force: true });
      };
      const groups = bench.sideBySide?.includes(name) ? [kinds] : kinds.map((kind) => [kind]);
      for (const group of Array.from({ length: rounds }, () => groups).flat()) {
        const servers = group.map((kind) => (kind.name === 'ours' ? 'etcd-ts' : 'Go etcd'));
        running = `${name} on ${servers.join(' or ')}`;
        await Promise.all(group.map(measure));
      }
      printTable(tableOf(Object.keys(measured), measured, marks).slice(1));
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export function mediansOf(runs: readonly Figures[]): Figures {
  const medianOf = (name: string): number =>
    runs.map((run) => run[name]).sort((a, b) => a - b)[runs.length >> 1];
  return Object.fromEntries(Object.keys(runs[0]).map((name) => [name, medianOf(name)]));
}

export function kindsOf({ node, flags, peer }: SceneValues, hasProbe: boolean): ServerKind[] {
  const nodeFlags = node?.split(' ') ?? [];
  const launcher = hasProbe
    ? ['--max-semi-space-size=16', ...nodeFlags, '--import', PROBE]
    : nodeFlags;
  const ours: ServerKind = {
    name: 'ours',
    command: [process.execPath, ...launcher, join(ROOT, 'bin', 'etcd')],
    flags: flags?.split(' '),
    hasProbe,
    isProfiled: nodeFlags.length > 0,
  };
  return peer === undefined ? [ours] : [ours, { name: 'etcd', command: [peer], hasProbe: false }];
}
