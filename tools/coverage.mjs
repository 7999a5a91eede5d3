// `npm run coverage [-- FOLDER…]`: line, branch and function coverage of src/, or of some folders of it,
// under the unit, contract, scenario and simulation tests. Code that only the built programs run, such
// as src/cli, shows as uncovered, because those processes load bundles.
//
// Prints a table, and writes dist/lcov.info. It runs on the newest Node, which maps coverage to sources.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { binOf, installNodes, VERSIONS } from './nodes.mjs';
import {
  ROOT,
  scenarioTests,
  slowUnitTests,
  testArguments,
  testFiles,
  unitTests,
} from './suites.mjs';

if (!(await installNodes())) process.exit(1);
const folders = process.argv.length > 2 ? process.argv.slice(2) : ['src'];
const flags = [
  '--experimental-test-coverage',
  ...folders
    .flatMap((folder) => [folder, `dist/${folder}`])
    .map((folder) => `--test-coverage-include=${folder}/**`),
  ...['**/*.test.*', '**/wire/gen/**', '**/src/sim/**'].map(
    (glob) => `--test-coverage-exclude=${glob}`,
  ),
  '--test-reporter=lcov',
  '--test-reporter-destination=dist/lcov.info',
  '--test-reporter-destination=stdout',
];
const files = [
  ...unitTests(),
  ...scenarioTests(),
  ...slowUnitTests(),
  ...testFiles('test/contract', 'test/simulation'),
];
const node = join(binOf(VERSIONS.at(-1)), 'node');
const { status } = spawnSync(node, [...flags, ...testArguments(files)], {
  cwd: ROOT,
  stdio: 'inherit',
});
process.exitCode = status ?? 1;
