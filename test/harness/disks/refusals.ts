// What "refused" means for a data directory, checked in one place for all of them: exit code 1, one
// line of level fatal and that the last one, nothing on stderr but the log, and not a byte changed.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { imageOf, runToEnd } from '../built-server.js';
import { copyOf } from './data-directory.js';

export interface Refused {
  readonly name: string;
  readonly damage: (dataDir: string) => void | Promise<void>;
  readonly words: RegExp;
  /** Beside the usual ones. */
  readonly flags?: (dataDir: string) => readonly string[];
}

/** Flags of a member on ports that the kernel chooses. */
export function flagsOf(dataDir: string): string[] {
  return [
    '--name=m1',
    `--data-dir=${dataDir}`,
    '--listen-client-urls=http://127.0.0.1:0',
    '--advertise-client-urls=http://127.0.0.1:2379',
    '--listen-peer-urls=http://127.0.0.1:0',
    '--initial-advertise-peer-urls=http://127.0.0.1:2380',
    '--initial-cluster=m1=http://127.0.0.1:2380',
  ];
}

async function assertRefused(dataDir: string, row: Refused): Promise<void> {
  const parent = join(dataDir, '..');
  const before = imageOf(parent);
  const ended = await runToEnd([...flagsOf(dataDir), ...(row.flags?.(dataDir) ?? [])]);
  const seen = `${row.name}: exit ${ended.code}\n${ended.stderr.slice(-2000)}`;
  assert.equal(ended.code, 1, seen);
  assert.equal(ended.stdout, '', seen);
  const lines = ended.stderr.trimEnd().split('\n');
  const levels = lines.map((line) => levelOf(line, seen));
  assert.equal(levels.filter((each) => each === 'fatal').length, 1, seen);
  assert.equal(levels.at(-1), 'fatal', seen);
  assert.match(ended.lastWords, row.words, seen);
  assert.equal(imageOf(parent), before, `${row.name}: the directory was changed`);
}

function levelOf(line: string, seen: string): string {
  assert.ok(line.startsWith('{'), `not a line of the log: ${line}\n${seen}`);
  return (JSON.parse(line) as { level: string }).level;
}

/** A start is mostly the start of a process, which has idle moments: for tests of many rows. */
export const CONCURRENCY = { concurrency: 3 } as const;

/** Each row is a subtest on a copy of its own. */
export async function refuseAll(
  t: TestContext,
  template: string,
  rows: readonly Refused[],
): Promise<void> {
  const one = async (subtest: TestContext, row: Refused): Promise<void> => {
    const dataDir = copyOf(subtest, template);
    await row.damage(dataDir);
    await assertRefused(dataDir, row);
  };
  await Promise.all(rows.map((row) => t.test(row.name, (subtest) => one(subtest, row))));
}
