// A benchmark refuses a mistaken command line before it starts a server or rewrites the docs.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

const CASES = [
  ['main', ['--help'], 0, /--peer VALUE/],
  ['main', ['--peer=missing', '--rows=put-1'], 2, /^cannot run --peer missing: .*\nBuild Go etcd/],
  ['sizes', ['--rows=idle,nope'], 2, /^unknown scenario "nope"; choose from cold, 256B/],
  ['record', ['--rounds=0'], 2, /^--rounds must be a positive integer/],
  ['nope', [], 2, /^unknown benchmark "nope"\nUsage.*micro\/mvcc/s],
  ['cluster', ['--nope'], 2, /^Unknown option '--nope'.*\nFlags/],
];

for (const [name, args, status, output] of CASES) {
  test(`benchmark ${name} ${args.join(' ')}`, () => {
    const program = fileURLToPath(new URL('../../bench/main.js', import.meta.url));
    const result = spawnSync(process.execPath, [program, name, ...args], { encoding: 'utf8' });
    assert.match(result.stdout + result.stderr, output);
    assert.equal(result.status, status);
  });
}
