// Runs a program that must succeed.

import assert from 'node:assert/strict';
import { type SpawnSyncOptions, spawnSync } from 'node:child_process';

/** Returns the standard output. A failure includes both streams. */
export function outputOf(
  program: string,
  args: readonly string[],
  options: SpawnSyncOptions = {},
): string {
  const result = spawnSync(program, args, { encoding: 'utf8', maxBuffer: 2 ** 30, ...options });
  if (result.status === 0) return String(result.stdout);
  assert.fail(
    `${program} ${args.join(' ')}: ${result.error ?? ''}${result.stdout}${result.stderr}`,
  );
}
