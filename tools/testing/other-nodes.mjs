// Does it work on newer Nodes too? `npm test` runs on the one that is installed; this fetches Node 22,
// 24 and 26 (nodes.mjs), and runs on each the unit tests, a start of the built programs,
// and the package in an empty project. CI runs it after `npm test`, which has built everything.
//
//   node tools/testing/other-nodes.mjs
//
// Plain JavaScript, as the other programs that only start others.
import { delimiter, join } from 'node:path';
import { binOf, HAS_PACKAGES, installNodes, VERSIONS } from './nodes.mjs';
import {
  isOfHost,
  runSuite,
  scenarioTests,
  slowUnitTests,
  testArguments,
  unitTests,
} from './suites.mjs';

const PROGRAM_TESTS = [
  join('dist', 'test', 'e2e', 'programs', 'quiet-start.test.js'),
  join('dist', 'test', 'e2e', 'programs', 'code-cache.test.js'),
  join('dist', 'test', 'interop', 'package', 'package.test.js'),
];

/**
 * The scenarios and the tests of simulator, storage, server and restore run on virtual time and use no
 * API of Node. Their slow parts run on the Node of releases, so only CI_FULL=true repeats the quick ones here.
 */
function testsToRun() {
  const ofHost = slowUnitTests().filter(isOfHost);
  if (process.env.CI_FULL === 'true') return [...unitTests(), ...scenarioTests(), ...ofHost];
  return [
    ...unitTests().filter((file) => !/src.(sim|mvcc|storage|server|restore)/.test(file)),
    ...ofHost,
  ];
}

/** One file after the other: all versions run at the same time. */
function runOn(version) {
  const bin = binOf(version);
  // First in the path, so that whatever a test starts by the name `node` is this one, too.
  const env = { PATH: `${bin}${delimiter}${process.env.PATH}` };
  const files = [...testsToRun(), ...PROGRAM_TESTS];
  const args = testArguments(files, { atOnce: 1 });
  return runSuite({ name: `Node ${version}`, command: join(bin, 'node'), args, env });
}

if (!HAS_PACKAGES) {
  console.log('other Nodes: skipped, the packages hold binaries for linux x64 only');
  process.exit(0);
}
const havePassed = (await installNodes()) && (await Promise.all(VERSIONS.map(runOn)));
process.exitCode = havePassed && havePassed.every(Boolean) ? 0 : 1;
