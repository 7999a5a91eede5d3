// A run in CI cannot pass by skipping.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../test/harness/folders.js';
import { ROOT } from '../../test/harness/oracles.js';

const TOOLS = JSON.stringify(join(ROOT, 'dist/test/harness/required-tools.js'));
const CASES = [
  ['a skipped suite', `describe('a', { skip: true }, () => test('b'))`, /a was skipped/],
  ['a skip option', `test('a', { skip: true }, () => {})`, /a was skipped/],
  [
    'a skipped subtest',
    `test('a', (t) => t.test('b', (s) => s.skip('why')))`,
    /b was skipped.*why/,
  ],
  [
    'a missing tool',
    `(await import(${TOOLS})).requireTool('no-such-tool')`,
    /CI needs no-such-tool/,
  ],
];

for (const [name, body, message] of CASES) {
  test(`${name} fails under .ci/run only`, (t) => {
    const file = join(temporaryFolder(t, 'skip'), 'a.test.mjs');
    writeFileSync(
      file,
      `import { describe, test } from 'node:test';\n${body};\ntest('other', () => {});`,
    );
    const reporter = `--test-reporter=${join(ROOT, 'tools/testing/test-summary.mjs')}`;
    const run = (TEST_STRICT) =>
      spawnSync(process.execPath, ['--test', reporter, file], {
        env: { CI: 'true', TEST_STRICT },
        encoding: 'utf8',
      });
    assert.equal(run('').status, 0);
    const { status, stdout } = run('true');
    assert.equal(status, 1);
    assert.match(stdout, message);
  });
}

for (const [name, body, flags, message] of [
  ['a file without tests', '', [], /a.test.mjs ran no test/],
  ['a run of only skipped tests', `test('a', { skip: true })`, [], /no test ran/],
  ['a name pattern that matches nothing', `test('a')`, ['--test-name-pattern=zzz'], /no test ran/],
]) {
  test(`${name} fails`, (t) => {
    const file = join(temporaryFolder(t, 'empty'), 'a.test.mjs');
    writeFileSync(file, `import { test } from 'node:test';\n${body}`);
    const args = [
      ...flags,
      '--test',
      `--test-reporter=${join(ROOT, 'tools/testing/test-summary.mjs')}`,
    ];
    const run = spawnSync(process.execPath, [...args, file], { env: {}, encoding: 'utf8' });
    assert.equal(run.status, 1);
    assert.match(run.stdout, message);
  });
}

test('a failure names the TypeScript line', (t) => {
  const file = join(temporaryFolder(t, 'line'), 'a.test.mjs');
  const body = `test('a', async () => (await import(${TOOLS})).requireTool('a', false))`;
  writeFileSync(file, `import { test } from 'node:test';\n${body}`);
  const args = ['--test', `--test-reporter=${join(ROOT, 'tools/testing/test-summary.mjs')}`, file];
  const { stdout } = spawnSync(process.execPath, args, {
    env: { TEST_STRICT: 'true' },
    encoding: 'utf8',
  });
  const [, path, line] = /\((.*required-tools\.ts):(\d+)/.exec(stdout) ?? assert.fail(stdout);
  assert.match(readFileSync(path, 'utf8').split('\n')[line - 1], /throw new Error/);
});
