// A simulation with one planted bug in it, bundled into one file: to load hundreds of modules would
// take as long as most seeds. Bundles have nothing in common, so one process can hold several.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';
import type { Bug, Edit } from './bug.js';

const ROOT = join(dirname(fileURLToPath(import.meta.url)), '..', '..', '..');

const MODULES: Readonly<Record<Bug['simulation'], string>> = {
  keys: 'simulation.ts',
  leases: 'suites/lease-simulation.ts',
  cluster: 'suites/cluster-simulation.ts',
  'cluster unrest': 'suites/cluster-simulation.ts',
  'cluster leases': 'suites/cluster-leases.ts',
  disasters: 'suites/disaster-simulation.ts',
  damage: 'suites/damage-simulation.ts',
  migration: 'suites/migration-simulation.ts',
  sessions: 'suites/session-simulation.ts',
};

/** What a seed of the bug's simulation finds; undefined: every promise was kept. */
export type RunSeed = (seed: number) => string | undefined | Promise<string | undefined>;

export interface MutatedCopy {
  readonly run: RunSeed;
  remove(): void;
}

export async function copyWith(bug: Bug): Promise<MutatedCopy> {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-mutant-'));
  const outfile = join(folder, 'simulation.mjs');
  await build({
    entryPoints: [join(ROOT, 'src', 'sim', MODULES[bug.simulation])],
    plugins: [inPlaceOf(sourcesWith(bug))],
    outfile,
    ...{ bundle: true, platform: 'node', format: 'esm', target: 'node20', logLevel: 'error' },
  });
  return {
    run: await simulationIn(outfile, bug.simulation),
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}

/** The program as it is. */
export function runnerWithout({ simulation }: Bug): Promise<RunSeed> {
  const built = MODULES[simulation].replace(/\.ts$/, '.js');
  return simulationIn(join(ROOT, 'dist', 'src', 'sim', built), simulation);
}

function inPlaceOf(sources: ReadonlyMap<string, string>): Plugin {
  const byPath = new Map([...sources].map(([file, source]) => [join(ROOT, file), source]));
  return {
    name: 'planted-bug',
    setup: ({ onLoad }) =>
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const contents = byPath.get(path);
        return contents === undefined ? undefined : { contents, loader: 'ts' };
      }),
  };
}

/** The files that the bug touches, with the bug in them. */
export function sourcesWith(bug: Bug): Map<string, string> {
  const sources = new Map<string, string>();
  for (const edit of bug.edits) {
    const source = sources.get(edit.file) ?? readFileSync(join(ROOT, edit.file), 'utf8');
    sources.set(edit.file, edited(source, edit));
  }
  return sources;
}

function edited(source: string, { file, find, replace, times = 1 }: Edit): string {
  const parts = source.split(find);
  if (parts.length - 1 === times) return parts.join(replace);
  throw new Error(
    `${file} has changed: this text stands there ${parts.length - 1} times, not ${times}; ` +
      `plant the same mistake in the new text (tools/mutants/bugs.ts):\n${find}`,
  );
}

async function simulationIn(path: string, kind: Bug['simulation']): Promise<RunSeed> {
  const loaded = await import(pathToFileURL(path).href);
  if (kind === 'disasters') {
    const { simulateDisasters }: typeof import('../../src/sim/suites/disaster-simulation.js') =
      loaded;
    return async (seed) => (await simulateDisasters({ seed })).failure;
  }
  if (kind === 'damage') {
    const { simulateDamage }: typeof import('../../src/sim/suites/damage-simulation.js') = loaded;
    return async (seed) => (await simulateDamage({ seed })).failure;
  }
  if (kind === 'migration') {
    const { simulateMigration }: typeof import('../../src/sim/suites/migration-simulation.js') =
      loaded;
    return async (seed) => (await simulateMigration({ seed })).failure;
  }
  if (kind === 'sessions') {
    const { simulateSessions }: typeof import('../../src/sim/suites/session-simulation.js') =
      loaded;
    return async (seed) => (await simulateSessions({ seed })).failure;
  }
  if (kind === 'leases') {
    const { simulateLeases }: typeof import('../../src/sim/suites/lease-simulation.js') = loaded;
    return (seed) => simulateLeases({ seed }).failure;
  }
  if (kind === 'cluster' || kind === 'cluster unrest') {
    const { simulateCluster }: typeof import('../../src/sim/suites/cluster-simulation.js') = loaded;
    const options = kind === 'cluster' ? {} : { isUnrest: true };
    return (seed) => simulateCluster({ seed, ...options }).failure;
  }
  if (kind === 'cluster leases') {
    const { simulateClusterLeases }: typeof import('../../src/sim/suites/cluster-leases.js') =
      loaded;
    return (seed) => simulateClusterLeases({ seed }).failure;
  }
  const { simulate }: typeof import('../../src/sim/simulation.js') = loaded;
  return (seed) => simulate({ seed }).failure;
}
