// Runs the mutation tool on a small project in a temporary folder.

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Runner } from './runner.js';

const MAIN = fileURLToPath(new URL('./main.js', import.meta.url));
const SOURCE = `export const isAdult = (age) => age >= 18;
export function countTo(end) {
  let count = 0;
  while (count !== end) count++;
  return count;
}
Object.freeze(countTo);
`;

test('it reports survivors, ends endless loops and selects changed lines', (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'mutate-test-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  const write = (path, text) => writeFileSync(join(cwd, path), text);
  const git = (...args) => execFileSync('git', args, { cwd, stdio: 'pipe' });
  const mutate = (assertions, ...args) => {
    write(
      'dist/src/a.test.js',
      `import { equal } from 'node:assert'; import { test } from 'node:test';
       import { countTo, isAdult } from './a.js'; test('rules', () => { ${assertions} });`,
    );
    return spawnSync(process.execPath, [MAIN, ...args], { cwd, encoding: 'utf8' });
  };
  for (const folder of ['src', 'dist/src']) mkdirSync(join(cwd, folder), { recursive: true });
  write('package.json', '{ "type": "module" }');
  write('src/a.test.ts', '');
  write('dist/src/a.js', '');
  write('src/a.ts', SOURCE.replace('18', '21').replace('count++', 'count += 1'));
  git('init');
  git('add', '.');
  const tree = git('write-tree').toString().trim();
  write('src/a.ts', SOURCE);

  const weak = 'equal(isAdult(30), true); equal(isAdult(3), false); equal(countTo(2), 2);';
  const { status, stdout } = mutate(weak, '--since', tree);
  assert.deepEqual(stdout.split('\n').slice(0, 2), [
    '  src/a.ts:1: survived: age >= 18  →  age > 18',
    'src/a.ts: 5 of 6 caught (83.3 %)',
  ]);
  assert.equal(status, 1);
});

test('a test that fails without a mutant ends the run', async (t) => {
  const code = "import { test } from 'node:test'; test('rules', () => { throw 'broken'; });";
  const testUrls = [`data:text/javascript,${code}`];
  const runner = new Runner({ modules: {}, testUrls, temporaryFolder: tmpdir() });
  t.after(() => runner.stop());
  await assert.rejects(runner.measureCoverage(), /"rules" fails without a mutant: broken/);
});
