// What each tier runs. A suite is one process: test files, a block of seeds or a static check.
// Import this after the build.
import { readdirSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { SIMULATIONS } from '../../dist/src/sim/catalog.js';
import { SEED } from '../../dist/test/harness/run-settings.js';
import { ROOT, SOURCE_FOLDERS } from '../build/install.mjs';
import { sourceOf } from './command-line.mjs';
import { binOf, OLDEST_VERSION, RELEASE_VERSION, VERSIONS } from './nodes.mjs';
import { testArguments, testFiles, together } from './suites.mjs';
import { isIn, tierOf } from './tiers.mjs';

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {string[]} args The arguments of Node.js.
 * @property {Record<string, string>} [env]
 * @property {string[]} [files] The test files that it runs.
 * @property {string} [nodeVersion] By default, the version that runs this program.
 * @property {number} [timeoutMs]
 * @property {boolean} [isSetup] It runs alone, before the others.
 * @property {boolean} [isRealTime] It starts servers, whose timers a busy processor disturbs.
 * @property {boolean} [needsDisk] Its temporary files must not be in memory.
 */

const TSC = 'node_modules/typescript/bin/tsc';
const BIOME = 'node_modules/@biomejs/biome/bin/biome';

/** The seeds of each simulation in the slow tier. A new entry of the catalog gets the default. */
const SEEDS = {
  '--alone': 6,
  '--cluster': 16,
  '--sessions': 6,
  '--stalls': 8,
  '--bursts': 4,
  '--false-alarms': 1,
  '--damage': 12,
  '--scaling': 12,
  '--backup': 2,
  '--disasters': 8,
};
const SEEDS_DEFAULT = 3;
const DEEP_SEEDS_FACTOR = 4;
/** The simulator runs seed 50 twice, and compares the traces. */
const FIRST_SEED = SEED + 49;

/** The tests with deadlines on the real clock, in the order of their start. */
const REAL_TIME_TESTS = [
  /\/test\/e2e\//,
  /\/test\/(clusters|compatibility|console)\//,
  /\/test\/(proof\/(?!bit-rot)|contract\/object-store|big\/|fuzz\/server-bytes)/,
  /\/test\/drill\/(.*\/real\/|drill\.|stories\/restored-with-go)/,
  /\/test\/(documents|interop)\/(?!kubernetes\/.*fixtures)/,
];
/** Their slow tests share processes, except those that run on the real clock. */
const COMPUTING_FOLDERS = ['simulation', 'sweep', 'drill', 'scenarios', 'fuzz'].map(
  (name) => `test/${name}`,
);
/** At a low priority, a larger suite would near the timeout, or run alone at the end. */
const SHARED_FILES_MAX = 14;
/** A start of the programs, and the installed package. */
const START_TESTS = /\/(programs\/(quiet-start|code-cache)|package\/package)\./;

const startOrder = (file) => REAL_TIME_TESTS.findIndex((pattern) => pattern.test(file));
const ALL_FILES = testFiles(...SOURCE_FOLDERS).sort((a, b) => startOrder(a) - startOrder(b));
/** Whether the test only reads the source tree. */
const isStaticCheck = (file) => /\/(tidy\.quick|generated-pages)\.test\./.test(file);
const filesOf = (tier) => ALL_FILES.filter((file) => tierOf(file) === tier);

/** @type {Record<string, () => Suite[]>} */
export const SUITES_OF_TIER = {
  quick: () => [
    program('lint', BIOME, 'check', '--error-on-warnings'),
    program('types', TSC, '-p', '.'),
    program('types of the console', TSC, '-p', 'src/console'),
    ...filesOf('quick').filter(isStaticCheck).map(test),
    ...unitTests(filesOf('quick').filter((file) => !isStaticCheck(file))),
  ],
  slow: () => [
    goPrograms(),
    ...simulations(1),
    ...slowTests(),
    ...startTests().map((suite) => onNode(OLDEST_VERSION, suite)),
  ],
  ecosystem: () => [goPrograms('--ecosystem'), ...filesOf('ecosystem').map(longTest)],
  deep: () => [
    goPrograms(),
    mutants(),
    ...simulations(DEEP_SEEDS_FACTOR),
    ...ALL_FILES.filter((file) => tierOf(file) === 'deep' || hasDeepCounts(file)).map(deepTest),
    ...[OLDEST_VERSION, ...VERSIONS].flatMap((version) =>
      testsOfEachNode().map((suite) => onNode(version, suite)),
    ),
  ],
};

function program(name, ...args) {
  return { name, args };
}

function goPrograms(...flags) {
  const args = ['dist/test/interop/build-oracles.js', ...flags];
  return { name: 'build of the Go programs', args, isSetup: true };
}

function mutants() {
  const args = ['--single-threaded-gc', 'dist/tools/mutants/main.js', '--known'];
  return { name: 'mutants', args, nodeVersion: RELEASE_VERSION, timeoutMs: 180 * 60_000 };
}

function simulations(factor) {
  return Object.keys(SIMULATIONS).map((flags) => {
    const seeds = factor * (SEEDS[flags] ?? SEEDS_DEFAULT);
    const line = `dist/src/sim/runner.js ${flags} --from ${FIRST_SEED} --seeds ${seeds} --jobs 1`;
    return { name: `simulation ${flags}`, args: line.split(' '), nodeVersion: RELEASE_VERSION };
  });
}

function test(file) {
  const printsFigures = isIn(file, 'test/sweep', 'test/proof', 'test/big', 'test/interop');
  return {
    name: sourceOf(file),
    args: testArguments([file]),
    files: [file],
    env: { TEST_FIGURES: String(printsFigures) },
    isRealTime: startOrder(file) >= 0,
    needsDisk: isIn(file, 'src', 'test/contract', 'test/proof', 'test/big'),
  };
}

/** On the version that the executables and the image ship. */
function onReleaseNode(suite) {
  return { ...onNode(RELEASE_VERSION, suite), name: suite.name };
}

function longTest(file) {
  return onReleaseNode(test(file));
}

/** Files in memory count towards the memory limit of the member that writes them. */
function deepTest(file) {
  const suite = longTest(file);
  const hasMemoryLimit = readFileSync(join(ROOT, file), 'utf8').includes('limitedLauncher');
  return { ...suite, needsDisk: suite.needsDisk || hasMemoryLimit };
}

/** The tests of a module share a process, because starting one takes longer than most of them. */
function unitTests(files) {
  const modules = readdirSync(join(ROOT, 'dist', 'src')).map((name) => `src/${name}`);
  const folders = ['test/scenarios', ...modules];
  const shared = folders.flatMap((folder) => {
    const own = files.filter((file) => isIn(file, folder));
    return own.length === 0 ? [] : { ...sharedProcess(folder, own), needsDisk: true };
  });
  return [...shared, ...files.filter((file) => !isIn(file, ...folders)).map(test)];
}

/** Tests that only compute share processes, so that V8 loads and optimizes the server fewer times. */
function slowTests() {
  const files = filesOf('slow');
  const isShared = (file) =>
    startOrder(file) < 0 && isIn(file, ...COMPUTING_FOLDERS) && !needsOwnProcess(file);
  const shared = COMPUTING_FOLDERS.flatMap((folder) => {
    const own = files.filter((file) => isShared(file) && isIn(file, folder));
    const count = Math.ceil(own.length / SHARED_FILES_MAX);
    const size = Math.ceil(own.length / count);
    return Array.from({ length: count }, (_, at) =>
      sharedProcess(`${folder}, slow ${at + 1} of ${count}`, own.slice(at * size, (at + 1) * size)),
    );
  });
  return [...shared, ...files.filter((file) => !isShared(file)).map(test)].map(onReleaseNode);
}

/** The client library emits each warning once in a process, and a bare import changes the process. */
function needsOwnProcess(file) {
  return /emitWarning|warningsOf|^import ['"]/m.test(readFileSync(join(ROOT, file), 'utf8'));
}

function sharedProcess(name, files) {
  return { ...test(files[0]), name, files, args: testArguments([together(name, files)]) };
}

function startTests() {
  return ALL_FILES.filter((file) => START_TESTS.test(file)).map(test);
}

function testsOfEachNode() {
  const units = filesOf('quick').filter((file) => isIn(file, 'src', 'test/scenarios'));
  const ofHost = filesOf('slow').filter((file) => isIn(file, 'src/host'));
  const suites = [...unitTests(units), ...ofHost.map(test), ...startTests()];
  // The full input counts run once, in suites of their own.
  return suites.map((suite) => ({ ...suite, env: { ...suite.env, TEST_TIER: 'slow' } }));
}

/** The programs that the suite starts use this version too. */
function onNode(nodeVersion, suite) {
  const PATH = `${binOf(nodeVersion)}${delimiter}${process.env.PATH}`;
  const name = `${suite.name} on Node ${nodeVersion}`;
  return { ...suite, name, nodeVersion, env: { ...suite.env, PATH } };
}

/** Whether the file passes `{ deep }` to `countFrom`. The fuzzers do so through their harness. */
function hasDeepCounts(file) {
  if (isIn(file, 'test/fuzz/layers')) return true;
  return /countFrom\([^)]*\bdeep:/.test(readFileSync(join(ROOT, file), 'utf8'));
}
