// What every benchmark does as a program: it checks its flags before it starts a server, and removes
// its data when it is interrupted.

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ParseArgsConfig, parseArgs } from 'node:util';

export function fail(message: string): never {
  console.error(message);
  process.exit(2);
}

function usageOf({ options = {} }: ParseArgsConfig): string {
  const flags = Object.entries(options).map(([name, { type, default: value }]) =>
    type === 'boolean' ? `  --${name}` : `  --${name} VALUE${value ? ` (default ${value})` : ''}`,
  );
  return ['Flags (see bench/README.md):', ...flags].join('\n');
}

/** Like `parseArgs`, but handles --help and exits on an invalid flag. */
export function parseFlags<Config extends ParseArgsConfig>(
  config: Config,
): ReturnType<typeof parseArgs<Config>> {
  if (process.argv.includes('--help')) {
    console.log(usageOf(config));
    process.exit(0);
  }
  try {
    const parsed = parseArgs(config);
    checkPeer(parsed.values);
    return parsed;
  } catch (error) {
    return fail(`${(error as Error).message}\n${usageOf(config)}`);
  }
}

function checkPeer({ peer }: Readonly<Record<string, unknown>>): void {
  if (typeof peer !== 'string') return;
  const { error } = spawnSync(peer, ['--version']);
  if (error === undefined) return;
  fail(
    `cannot run --peer ${peer}: ${error.message}\n` +
      'Build Go etcd with: (cd interop && go build -o bin/etcd ./etcd)',
  );
}

/** The scenarios that a comma-separated flag selects; all of them by default. */
export function selectScenarios(flag: string | undefined, all: readonly string[]): string[] {
  const names = flag?.split(',') ?? [...all];
  const unknown = names.find((name) => !all.includes(name));
  if (unknown !== undefined) fail(`unknown scenario "${unknown}"; choose from ${all.join(', ')}`);
  return names;
}

const dataFolders: string[] = [];

/** A new temporary directory, which is removed on exit at the latest. */
export function dataFolder(parent: string = tmpdir()): string {
  if (dataFolders.length === 0) {
    // The terminal sends SIGINT to the servers too, which may still be writing.
    const options = { recursive: true, force: true, maxRetries: 10 };
    process.on('SIGINT', () => process.exit(130));
    process.on('exit', () => {
      for (const folder of dataFolders) rmSync(folder, options);
    });
  }
  const folder = mkdtempSync(join(parent, 'etcd-bench-'));
  dataFolders.push(folder);
  return folder;
}
