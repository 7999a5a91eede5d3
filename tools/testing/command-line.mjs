// What the test commands share: usage errors, and the translation between the source paths that a
// contributor types and the built files that run.
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ROOT, SOURCE_FOLDERS } from '../build/install.mjs';
import { TIERS } from './tiers.mjs';

/** Reports a usage error, with the names of the valid `choices`. */
export function exitWith(message, choices = []) {
  console.error([message, ...new Set(choices.map(({ name }) => name))].join('\n  '));
  process.exit(2);
}

/** `parseArgs` with `--help`, and with the usage text in place of a stack trace. */
export function parseCommandLine(usage, config) {
  if (process.argv.includes('--help')) {
    console.log(usage);
    process.exit(0);
  }
  try {
    return parseArgs(config);
  } catch (error) {
    return exitWith(`${error.message}\n\n${usage}`);
  }
}

/** The source of a built file, relative to the checkout. */
export function sourceOf(file) {
  const path = relative(ROOT, resolve(ROOT, file));
  return /^dist[\\/]/.test(path) ? path.slice('dist/'.length).replace(/\.js$/, '.ts') : path;
}

/** Finds `path` in the folder where npm was called, or else in the root of the checkout. */
export function sourcePath(path) {
  const candidates = [resolve(process.env.INIT_CWD ?? '.', path), resolve(ROOT, path)];
  const found =
    candidates.find(existsSync) ??
    exitWith(`${path}: no such file or folder; to run a suite, use --only`);
  const source = sourceOf(found);
  if (!SOURCE_FOLDERS.includes(source.split(/[\\/]/)[0]))
    exitWith(`${path} is in none of the folders ${SOURCE_FOLDERS.join(', ')}`);
  return source;
}

function testsBeside(source) {
  if (source.endsWith('.test.ts')) return [source];
  const stem = source.replace(/\.(tsx?|mjs)$/, '');
  return [`${stem}.test.ts`, ...TIERS.map((tier) => `${stem}.${tier}.test.ts`)];
}

/** The built tests of each test file, folder, or source file with a test beside it. */
export function testsAt(paths) {
  const tests = paths.flatMap((path) => {
    const source = sourcePath(path);
    const files = statSync(join(ROOT, source)).isDirectory()
      ? readdirSync(join(ROOT, source), { recursive: true }).map((name) => join(source, name))
      : testsBeside(source);
    const found = files.filter((file) => file.endsWith('.test.ts') && existsSync(join(ROOT, file)));
    return found.length > 0 ? found : exitWith(`${path} has no test file (*.test.ts)`);
  });
  return [...new Set(tests)].map((file) => join('dist', file.replace(/\.ts$/, '.js')));
}
