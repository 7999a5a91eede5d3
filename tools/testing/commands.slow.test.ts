// The contributor's commands run what they are asked to, and fail if that is nothing.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { SIMULATIONS } from '../../src/sim/catalog.js';
import { parseFlags } from '../../src/sim/runner-flags.js';
import { temporaryFolder } from '../../test/harness/folders.js';
import { ROOT } from '../../test/harness/oracles.js';
import { parseCount } from '../../test/harness/run-settings.js';

const { testsAt } = await import(join(ROOT, 'tools/testing/command-line.mjs'));
const { changesIn } = await import(join(ROOT, 'tools/testing/watch.mjs'));

function run(line: string, env = {}): string {
  const options = { cwd: ROOT, env: { PATH: process.env.PATH, ...env }, encoding: 'utf8' };
  const { status, stdout, stderr } = spawnSync(process.execPath, line.split(' '), options);
  return `${status} ${stdout}${stderr}`;
}

test('a test file, its source, its built file and its folder select it', () => {
  const built = 'dist/src/base/crc32c.test.js';
  for (const path of ['src/base/crc32c.test.ts', join(ROOT, 'src/base/crc32c.ts'), built])
    assert.deepEqual(testsAt([path]), [built]);
  const folder = testsAt(['src/base/']);
  assert.ok(folder.length > 1 && folder.includes(built));
});

test('a selection of nothing is a usage error', () => {
  for (const [line, expected] of [
    ['tools/test.mjs src/nosuch.test.ts', /^2 src.nosuch.test.ts: no such file/],
    ['tools/test.mjs src/base src/wire/gen', /^2 src.wire.gen has no test file/],
    ['tools/test.mjs --nosuch', /^2 Unknown option.*Usage/s],
    ['tools/testing/coverage.mjs src/nosuch', /^2 src.nosuch: no such file/],
    ['dist/tools/mutants/main.js --only nosuch', /^2 no mutant's name contains/],
    ['dist/tools/differential/main.js --ours= --theirs= --only nosuch', /^2 no table has/],
  ])
    assert.match(run(line), expected);
  for (const text of ['0', '', '-1', '1.5', '10k'])
    assert.throws(() => parseCount('N', text), /N must be a positive integer/);
});

test("the simulator's flags select one simulation and at least one seed", () => {
  for (const name of Object.keys(SIMULATIONS))
    assert.equal(parseFlags(name.split(' ').reverse()).simulation, name);
  assert.equal(parseFlags(['--seam=direct']).simulation, '--alone');
  assert.throws(() => parseFlags(['--seeds=0']), /--seeds must be/);
  assert.throws(() => parseFlags(['--backup', '--tenants']), /different simulations/);
  assert.throws(() => parseFlags(['--bakup']), /Unknown option/);
});

test('the search prints the replay command of a seed that crashes its process', (t) => {
  const preload = join(temporaryFolder(t, 'search'), 'crash.cjs');
  writeFileSync(preload, `process.on('message', () => process.exit(7));`);
  const output = run('tools/testing/search.mjs --only unrest --minutes 1e-9', {
    NODE_OPTIONS: `--require=${preload}`,
  });
  const seed = /^1 .*suite unrest, seed (\d+): FAILED/s.exec(output)?.[1];
  const failure = `exited with 7 (npm run sim -- --seed ${seed} --unrest --trace)`;
  assert.ok(output.split('\nsearch: ')[1].includes(failure), output);
});

test('watching sees new folders, and files saved by renaming', { timeout: 60_000 }, async (t) => {
  const folder = temporaryFolder(t, 'watch');
  const save = () => {
    writeFileSync(join(folder, 'new/.a.ts'), '');
    renameSync(join(folder, 'new/.a.ts'), join(folder, 'new/a.ts'));
  };
  const edits = [() => mkdirSync(join(folder, 'new')), save, save];
  for await (const _ of changesIn([folder])) {
    if (edits.length === 0) break;
    edits.shift()();
  }
  assert.deepEqual(edits, []);
});

test("a bundle's source map leads to the TypeScript line", () => {
  const read = (path) => readFileSync(join(ROOT, 'dist/bin', path), 'utf8');
  const lineOf = (text) => text.split('\n').findIndex((line) => line.includes('function crc32c('));
  const map = new SourceMap(JSON.parse(read('etcd.cjs.map')));
  const { originalSource, originalLine } = map.findEntry(lineOf(read('etcd.cjs')), 10);
  assert.equal(originalSource, '../../src/base/crc32c.ts');
  assert.equal(originalLine, lineOf(read(originalSource)));
});
