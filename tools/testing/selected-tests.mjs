// `npm test -- PATH` and `npm test -- --watch`. Unlike a suite, these print their output as it comes.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { ROOT, SOURCE_FOLDERS } from '../build/install.mjs';
import { suiteEnvironment, testArguments } from './suites.mjs';
import { testsAt } from './command-line.mjs';
import { changesIn } from './watch.mjs';

async function runNode(args, env = process.env) {
  const child = spawn(process.execPath, args, { cwd: ROOT, env, stdio: 'inherit' });
  const [status] = await once(child, 'exit');
  return status ?? 1;
}

/** Builds what has changed, runs the tests at `paths`, and returns the exit status. */
export async function runSelected(paths, namePattern) {
  const files = testsAt(paths);
  const env = { TEST_FIGURES: 'true', TEST_STDERR: 'true', ...suiteEnvironment() };
  const filter = namePattern === undefined ? [] : [`--test-name-pattern=${namePattern}`];
  return (
    (await runNode([join('tools', 'build.mjs'), '--quiet'], env)) ||
    (await runNode(['--enable-source-maps', ...filter, ...testArguments(files)], env))
  );
}

/** Repeats this command without `--watch` after each change, until it is interrupted. */
export async function watchTests() {
  const args = process.argv.slice(1).filter((arg) => arg !== '--watch');
  const folders = [...SOURCE_FOLDERS, 'bin', 'docs'].map((folder) => join(ROOT, folder));
  let isFirst = true;
  for await (const _ of changesIn(folders)) {
    const status = await runNode(args, { INIT_CWD: process.cwd(), ...process.env });
    if (isFirst && status === 2) process.exit(status);
    isFirst = false;
    console.log('Waiting for changes. Press Ctrl-C to stop.');
  }
}
