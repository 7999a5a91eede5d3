// `npm test`: builds, checks types and house rules, runs unit, contract and scenario tests, a block
// of simulation, and drives a started server over the wire; about two minutes. `npm run test:all`
// adds what needs more time or other programs: interop with the real etcd, fuzzing, crashes at every
// disk operation, more seeds.
//
// Suites go in two lanes at the same time: those that compute, and those that start servers and
// mostly wait, for elections, disks and clocks. Who computes gives way (nice), so that the servers
// have the processor as if they were alone. The lane that ends first helps the other one. Each suite
// prints its seconds; after a failure no further one begins, unless TEST_CONTINUE=true.
//
// Servers keep their data in memory, where a machine has plenty: a shared disk that is busy with the
// leavings of one test holds up the syncs of the next for seconds. What is about disks stays there.
//
// Installs the development dependencies if they are missing, so that a fresh clone needs no other
// command. Plain JavaScript because it must run before anything is built.
import { mkdtempSync, readdirSync, rmSync, statfsSync } from 'node:fs';
import { freemem } from 'node:os';
import { join } from 'node:path';
import { installMissing, SOURCE_FOLDERS } from './build/install.mjs';
import { binOf, HAS_PACKAGES, installNodes, RELEASE_VERSION } from './testing/nodes.mjs';
import { isExtended, isQuick, isSlow } from './testing/slow-tests.mjs';
import {
  featureSimulations,
  filesBehind,
  isOfHost,
  ROOT,
  runSuite,
  scenarioTests,
  slowUnitTests,
  testArguments,
  testFiles,
  unitTests,
} from './testing/suites.mjs';
import { exitWith, parseCommandLine, sourceOf } from './testing/command-line.mjs';
import { runSelected, watchTests } from './testing/selected-tests.mjs';

const node = process.execPath;
const TSC = join('node_modules', 'typescript', 'bin', 'tsc');
const BIOME = join('node_modules', '@biomejs', 'biome', 'bin', 'biome');
const USAGE = `Usage: npm test -- [--watch] [-t PATTERN] PATH...
       npm test -- [--watch] [--all | --slow] [--other-nodes] [--only WORDS]

  PATH                     a test file, a source file with a test beside it, or a folder
  -t, --test-name-pattern  only the tests whose names match this regular expression
  --watch                  run again after each change
  --slow                   the slow suites instead of the quick ones
  --all                    the quick and the slow suites
  --only WORDS             the suites whose names contain WORDS; slow ones if no quick one does
  --other-nodes            add Node 22, 24 and 26 to the slow suites, and simulate on Node 24`;
const { values: flags, positionals: paths } = parseCommandLine(USAGE, {
  allowPositionals: true,
  options: {
    all: { type: 'boolean', default: false },
    slow: { type: 'boolean', default: false },
    'other-nodes': { type: 'boolean', default: false },
    only: { type: 'string', default: '' },
    watch: { type: 'boolean', default: false },
    'test-name-pattern': { type: 'string', short: 't' },
  },
});
if (paths.length > 0 && (flags.all || flags.slow || flags.only || flags['other-nodes']))
  exitWith(`select either paths or suites\n\n${USAGE}`);
if (paths.length === 0 && flags['test-name-pattern'] !== undefined)
  exitWith('--test-name-pattern needs a test file or folder');
if (flags['other-nodes'] && !flags.all && !flags.slow)
  exitWith('--other-nodes needs --slow or --all');
if (flags.watch) await watchTests();
if (paths.length > 0) process.exit(await runSelected(paths, flags['test-name-pattern']));

/** Servers are judged under these bytes: they are to have the processor. */
const FUZZ_OF_SERVER = join('dist', 'test', 'fuzz', 'server-bytes.test.js');

/** `figures`: what the tests print is shown also where they pass, as it is half of what they are for. */
function tests(name, files, { figures = false, env = {}, atOnce = 2 } = {}) {
  const args = testArguments(files, { atOnce });
  return {
    name,
    command: node,
    args,
    files,
    atOnce,
    env: { TEST_FIGURES: String(figures), ...env },
  };
}

const HAS_OTHER_NODES = flags['other-nodes'] && HAS_PACKAGES;

/** What finds the same on every Node takes a third less time on this one. */
function onReleaseNode(suite) {
  const command = join(binOf(RELEASE_VERSION), 'node');
  return HAS_OTHER_NODES ? { ...suite, command } : suite;
}

const MEMORY_FOLDER = '/dev/shm';
/** Far more than these suites take: what else runs on the machine needs memory, too. */
const MEMORY_BYTES_MIN = 12 * 1024 ** 3;

/** Settings for a suite whose servers have their data in memory; none where it is scarce. */
const IN_MEMORY = (() => {
  try {
    const { bavail, bsize } = statfsSync(MEMORY_FOLDER);
    if (Math.min(bavail * bsize, freemem()) < MEMORY_BYTES_MIN) return {};
    const folder = mkdtempSync(join(MEMORY_FOLDER, 'etcd-tests-'));
    process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
    return { TMPDIR: folder };
  } catch {
    return {};
  }
})();

function program(name, ...args) {
  return { name, command: node, args };
}

/** As many as a fast machine gets done in the time. */
function seeds({ count, from, seconds }) {
  const runner = join('dist', 'src', 'sim', 'runner.js');
  const told = { '--seeds': count, '--from': from, '--seconds': seconds };
  return program('simulation', runner, ...Object.entries(told).flat().map(String));
}

function quickSuites() {
  const top = readdirSync(join(ROOT, 'dist', 'test'))
    .filter((name) => name.endsWith('.test.js'))
    .map((name) => join('dist', 'test', name));
  // A hundredth of what the slow suites give them.
  const { FUZZ_INPUTS = '2000' } = process.env;
  return {
    computing: [
      program('lint', BIOME, 'check', '--error-on-warnings'),
      program('types', TSC, '-p', '.'),
      program('types of the console', TSC, '-p', join('src', 'console')),
      tests('unit', [...unitTests(), ...testFiles('tools').filter(isQuick), ...top]),
      tests('contract, scenarios and simulated features', [
        ...featureSimulations(),
        ...scenarioTests(),
        ...testFiles('test/contract'),
      ]),
      tests('fuzz, briefly', testFiles('test/fuzz/layers'), { env: { FUZZ_INPUTS } }),
      seeds({ count: 40, from: SEED, seconds: 10 }),
    ],
    waiting: [tests('end to end', testFiles('test/e2e').filter(isQuick), { env: IN_MEMORY })],
  };
}

const IS_BUDGETED = process.env.CI === 'true' && process.env.CI_FULL !== 'true';

/** CI runs a fixed block, so that its result does not depend on how far the machine gets. */
const SLOW_SEEDS =
  process.env.CI === 'true'
    ? { count: IS_BUDGETED ? 30 : 300, seconds: 3600 }
    : { count: 900, seconds: 300 };

/**
 * The number of inputs of the longest random tests within CI's time budget. With its fixed seeds, CI
 * repeats the same inputs on every run. Other runs use the tests' defaults, which are larger.
 */
const BUDGETED_SIZES = {
  DIFFERENTIAL_RANDOM: '2000',
  FILES_OPERATIONS: '25000',
  FUZZ_INPUTS: '25000',
  GRAPHS: '400',
  KILL_COUNT: '40',
  REMAINS_STOPS: '80',
  ROT_FLIPS: '30000',
  SERVER_BYTES_ROUNDS: '1000',
  SWEPT_STARTS_ONE_IN: '100',
};

/** Interop tests that build and install, and that no timer disturbs. They fill the computing lane. */
const isPackaging = (file) => /(package-sources|package-types|standalone)\.test\.js$/.test(file);

const hasProcesses = (file) => /[\\/]real[\\/]|(drill|restored-with-go)\.test\.js$/.test(file);

function slowSuites() {
  const interop = testFiles('test/interop');
  const drill = testFiles('test/drill');
  const mutants = join('dist', 'tools', 'mutants', 'main.js');
  const share = `--one-in=${IS_BUDGETED ? 4 : 1}`;
  const fuzz = testFiles('test/fuzz').filter((file) => file !== FUZZ_OF_SERVER);
  return {
    computing: [
      program('build of Go etcd', join('dist', 'test', 'interop', 'build-oracles.js')),
      // While servers run that mostly wait: what they leave of the processor is enough for it.
      onReleaseNode(seeds({ from: SEED + 1000, ...SLOW_SEEDS })),
      onReleaseNode(tests('sweep', testFiles('test/sweep'), { figures: true })),
      tests('interop, packaging', interop.filter(isPackaging), { env: IN_MEMORY, atOnce: 1 }),
      tests('host, slow', slowUnitTests().filter(isOfHost)),
      onReleaseNode(
        tests(
          'unit and scenarios, slow',
          slowUnitTests().filter((file) => !isOfHost(file)),
        ),
      ),
      onReleaseNode(tests('fuzz', fuzz)),
      onReleaseNode(
        tests(
          'drill, virtual time',
          drill.filter((file) => !hasProcesses(file)),
        ),
      ),
      onReleaseNode(tests('simulation tests, slow', testFiles('test/simulation').filter(isSlow))),
      ...(flags['other-nodes']
        ? [program('other Nodes', join('tools', 'testing', 'other-nodes.mjs'))]
        : []),
      onReleaseNode(program('mutants', '--single-threaded-gc', mutants, '--known', share)),
    ],
    waiting: [
      tests('compatibility', testFiles('test/compatibility'), { env: IN_MEMORY }),
      tests('end to end, slow', testFiles('test/e2e').filter(isSlow), { env: IN_MEMORY }),
      tests('clusters', testFiles('test/clusters'), { env: IN_MEMORY }),
      onReleaseNode(tests('drill', drill.filter(hasProcesses), { env: IN_MEMORY })),
      tests('proof', [...testFiles('test/proof'), FUZZ_OF_SERVER], { figures: true }),
      tests('big things', testFiles('test/big'), { figures: true }),
      tests(
        'interop',
        interop.filter((file) => !isPackaging(file)),
        { figures: true, env: IN_MEMORY },
      ),
      tests('console', testFiles('test/console'), { env: IN_MEMORY }),
      tests('documents', testFiles('test/documents'), { env: IN_MEMORY }),
    ],
  };
}

const EXTENDED_PROGRAMS = new Set(['other Nodes', 'mutants']);
/** The extended tests add 75 % to the time before them, and CI has 45 minutes. */
const EXTENDED_START_SECONDS_MAX = 25 * 60;

/** The extended suites and files of these lanes, or all others. */
function partOf({ computing, waiting }, extended) {
  const narrow = (suite) => {
    const name = extended ? `${suite.name}, extended` : suite.name;
    if (suite.files === undefined)
      return EXTENDED_PROGRAMS.has(suite.name) === extended ? [{ ...suite, name }] : [];
    const files = suite.files.filter((file) => isExtended(file) === extended);
    if (files.length === 0) return [];
    return [{ ...suite, name, files, args: testArguments(files, suite) }];
  };
  return { computing: computing.flatMap(narrow), waiting: waiting.flatMap(narrow) };
}

/** Only `.ci/run` sets CI_STARTED, in seconds since the epoch. */
async function runExtended(lanes) {
  const seconds = Math.round(Date.now() / 1000 - Number(process.env.CI_STARTED));
  if (!(IS_BUDGETED && seconds > EXTENDED_START_SECONDS_MAX)) return runLanes(lanes);
  const names = suitesOf(lanes).flatMap(({ name, files }) => files?.map(sourceOf) ?? name);
  console.log(`NOT RUN, because the other suites took ${seconds} s on this machine:`);
  for (const name of names) console.log(`  ${name}`);
  console.log('to run them: npm test -- --slow --other-nodes --only extended');
}

let hasFailed = false;

/** Takes one after the other from the list, which others may take from, too. */
async function runInOrder(suites) {
  while (suites.length > 0 && (!hasFailed || process.env.TEST_CONTINUE === 'true')) {
    if (!(await runSuite(suites.shift()))) hasFailed = true;
  }
}

function givingWay({ command, args, ...suite }) {
  return { ...suite, command: 'nice', args: ['-n', '10', command, ...args] };
}

async function runLanes({ computing, waiting }) {
  const toCompute = computing.filter(isChosen).map(givingWay);
  const helped = runInOrder(waiting.filter(isChosen)).then(() => runInOrder(toCompute));
  await Promise.all([runInOrder(toCompute), helped]);
  if (hasFailed && process.env.TEST_CONTINUE !== 'true') process.exit(1);
}

const isChosen = ({ name }) => name.includes(flags.only);
const suitesOf = (...groups) => groups.flatMap((lanes) => Object.values(lanes).flat());

/** A test file in a new folder would otherwise never run. */
function checkEveryFileRuns(suites) {
  const covered = new Set(suites.flatMap(({ files = [] }) => files.flatMap(filesBehind)));
  const lost = testFiles(...SOURCE_FOLDERS).filter((file) => !covered.has(file));
  if (lost.length > 0) exitWith(`no suite of tools/test.mjs runs ${lost.map(sourceOf).join(', ')}`);
}

installMissing();
await runInOrder([program('build', join('tools', 'build.mjs'))]);
if (hasFailed) process.exit(1);
const { SEED } = await import('../dist/test/harness/run-settings.js').catch(({ message }) =>
  exitWith(message),
);
const quick = quickSuites();
const [slow, extended] = [false, true].map((part) => partOf(slowSuites(), part));
checkEveryFileRuns(suitesOf(quick, slow, extended));
const offered = [...(flags.slow ? [] : suitesOf(quick)), ...suitesOf(slow, extended)];
if (!offered.some(isChosen))
  exitWith(`no suite's name contains "${flags.only}". The names are:`, offered);
const runsQuick = !flags.slow && suitesOf(quick).some(isChosen);
if (runsQuick) await runLanes(quick);
if (HAS_OTHER_NODES && !(await installNodes())) process.exit(1);
if (IS_BUDGETED) Object.assign(process.env, BUDGETED_SIZES);
if (flags.all || !runsQuick) {
  await runLanes(slow);
  await runExtended(extended);
}
if (hasFailed) process.exit(1);
