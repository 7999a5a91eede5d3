// `npm run coverage`: line, branch and function coverage of src/, or of some folders of it. The built
// programs count through their source maps, except for a process that a test kills.
//
// Prints a table, and writes dist/lcov.info. It runs on the newest Node, which maps coverage to sources.
import { spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { binOf, installNodes, VERSIONS } from './nodes.mjs';
import { ROOT, testArguments, testFiles } from './suites.mjs';
import { tierOf } from './tiers.mjs';
import { parseCommandLine, sourcePath, testsAt } from './command-line.mjs';

const USAGE = `Usage: npm run coverage -- [FOLDER...] [--tests PATH]...

  FOLDER        the sources to report (default: src)
  --tests PATH  the tests to run (default: unit, contract, scenario, simulation and quick e2e tests)`;
const { values, positionals } = parseCommandLine(USAGE, {
  allowPositionals: true,
  options: { tests: { type: 'string', multiple: true } },
});
const folders = positionals.length > 0 ? positionals.map(sourcePath) : ['src'];
if (!(await installNodes(VERSIONS.slice(-1)))) process.exit(1);
const flags = [
  '--enable-source-maps',
  '--experimental-test-coverage',
  '--test-coverage-include=dist/bin/**',
  ...folders
    .flatMap((folder) => [folder, `dist/${folder}`])
    .map((folder) => `--test-coverage-include=${folder}/**`),
  ...['**/*.test.*', '**/wire/gen/**', '**/src/sim/**', 'dist/bin/{inlined-files,yaml}.cjs'].map(
    (glob) => `--test-coverage-exclude=${glob}`,
  ),
  '--test-reporter=lcov',
  '--test-reporter-destination=dist/lcov.info',
  '--test-reporter-destination=stdout',
];
const files = values.tests
  ? testsAt(values.tests)
  : [
      ...testFiles('src', 'tools', 'test/contract', 'test/scenarios', 'test/simulation'),
      ...testFiles('test/e2e').filter((file) => tierOf(file) === 'quick'),
    ];
const bin = binOf(VERSIONS.at(-1));
const { status } = spawnSync(join(bin, 'node'), [...flags, ...testArguments(files)], {
  cwd: ROOT,
  env: { ...process.env, PATH: `${bin}${delimiter}${process.env.PATH}` },
  stdio: 'inherit',
});
process.exitCode = status ?? 1;
