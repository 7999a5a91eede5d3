// What is kept of the history, as the flags say it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tell } from '../../test/doubles/told-server.js';
import type { Retention } from './member-options.js';

async function settled(mode: string, retention: string): Promise<Retention | string | undefined> {
  const flags = [`--auto-compaction-mode=${mode}`, `--auto-compaction-retention=${retention}`];
  const { settings, lines } = await tell(flags);
  if (settings !== undefined) return settings.member.retention;
  return JSON.parse(/\{.*\}$/.exec(lines.at(-1) ?? '')?.[0] ?? '{}').error;
}

const MANY = '9'.repeat(20);
const CASES: readonly (readonly [string, string, Retention | string | undefined])[] = [
  ['periodic', '0', undefined],
  ['periodic', '2', { kind: 'periodic', periodMs: 7_200_000 }],
  ['periodic', '30m', { kind: 'periodic', periodMs: 1_800_000 }],
  ['revision', '0', undefined],
  ['revision', '0s', undefined],
  ['periodic', '1d', 'error parsing CompactionRetention: time: unknown unit "d" in duration "1d"'],
  ['periodic', '0.5', 'error parsing CompactionRetention: time: missing unit in duration "0.5"'],
  ['revision', '1000', { kind: 'revision', revisions: 1000 }],
  [
    'revision',
    '10m',
    '--auto-compaction-retention=10m is invalid for the compaction mode revision, which takes a number of revisions, such as 10000; to keep 10m of history, set --auto-compaction-mode=periodic. Go etcd counts the nanoseconds as revisions, and so keeps all history in practice; for that, set the retention to 0',
  ],
  [
    'periodic',
    '-1h',
    '--auto-compaction-retention=-1h is invalid for the compaction mode; it must not be negative',
  ],
  ['periodic', 'abc', 'error parsing CompactionRetention: time: invalid duration "abc"'],
  ['periodic', '', undefined],
  ['periodic', MANY, `error parsing CompactionRetention: time: invalid duration "${MANY}"`],
  ['periodic', '-1', 'error parsing CompactionRetention: time: missing unit in duration "-1"'],
  ['foo', '1', 'unknown auto-compaction-mode "foo"'],
  ['', '1', 'undefined auto-compaction-mode'],
];

test('--auto-compaction-mode and --auto-compaction-retention', async () => {
  for (const [mode, retention, expected] of CASES) {
    assert.deepEqual(await settled(mode, retention), expected, `${mode} ${retention}`);
  }
});
