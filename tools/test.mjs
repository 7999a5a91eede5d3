// `npm test`: builds, checks types and house rules, runs unit, contract and scenario tests, a block
// of simulation, and drives a started server over the wire; about two minutes. `npm run test:all`
// adds what needs more time or other programs: interop with the real etcd, fuzzing, crashes at every
// disk operation, more seeds.
//
//   node tools/test.mjs [--all | --slow] [--other-nodes] [--only WORDS]
//
//   --slow          only what `npm test` leaves out
//   --other-nodes   with tools/other-nodes.mjs as one more suite; simulations run on the Node of releases
//   --only          the suites whose names have these words in them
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
import { parseArgs } from 'node:util';
import { installMissing } from './install.mjs';
import { binOf, HAS_PACKAGES, installNodes, RELEASE_VERSION } from './nodes.mjs';
import { isQuick, isSlow } from './slow-tests.mjs';
import {
  featureSimulations,
  isOfHost,
  ROOT,
  runSuite,
  scenarioTests,
  slowUnitTests,
  testArguments,
  testFiles,
  unitTests,
} from './suites.mjs';

const node = process.execPath;
const TSC = join('node_modules', 'typescript', 'bin', 'tsc');
const BIOME = join('node_modules', '@biomejs', 'biome', 'bin', 'biome');
const { values: flags } = parseArgs({
  options: {
    all: { type: 'boolean', default: false },
    slow: { type: 'boolean', default: false },
    'other-nodes': { type: 'boolean', default: false },
    only: { type: 'string', default: '' },
  },
});

/** Servers are judged under these bytes: they are to have the processor. */
const FUZZ_OF_SERVER = join('dist', 'test', 'fuzz', 'server-bytes.test.js');

/** `figures`: what the tests print is shown also where they pass, as it is half of what they are for. */
function tests(name, files, { figures = false, env = {}, atOnce = 2 } = {}) {
  const args = testArguments(files, { atOnce });
  return { name, command: node, args, env: { TEST_FIGURES: String(figures), ...env } };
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
      tests('unit', [...unitTests(), ...testFiles('tools'), ...top]),
      tests('contract, scenarios and simulated features', [
        ...featureSimulations(),
        ...scenarioTests(),
        ...testFiles('test/contract'),
      ]),
      tests('fuzz, briefly', testFiles('test/fuzz/layers'), { env: { FUZZ_INPUTS } }),
      seeds({ count: 40, from: 1, seconds: 10 }),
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
  DIFFERENTIAL_RANDOM: '3000',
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

function slowSuites() {
  const interop = testFiles('test/interop');
  const mutants = join('dist', 'tools', 'mutants', 'main.js');
  const share = `--one-in=${IS_BUDGETED ? 4 : 1}`;
  const fuzz = testFiles('test/fuzz').filter((file) => file !== FUZZ_OF_SERVER);
  return {
    computing: [
      program('build of Go etcd', join('dist', 'test', 'interop', 'build-oracles.js')),
      // While servers run that mostly wait: what they leave of the processor is enough for it.
      onReleaseNode(seeds({ from: 1001, ...SLOW_SEEDS })),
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
      onReleaseNode(tests('simulation tests, slow', testFiles('test/simulation').filter(isSlow))),
      ...(flags['other-nodes'] ? [program('other Nodes', join('tools', 'other-nodes.mjs'))] : []),
      onReleaseNode(program('mutants', '--single-threaded-gc', mutants, '--known', share)),
    ],
    waiting: [
      tests('compatibility', testFiles('test/compatibility'), { env: IN_MEMORY }),
      tests('end to end, slow', testFiles('test/e2e').filter(isSlow), { env: IN_MEMORY }),
      tests('clusters', testFiles('test/clusters'), { env: IN_MEMORY }),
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
  const chosen = (suites) => suites.filter(({ name }) => name.includes(flags.only));
  const toCompute = chosen(computing).map(givingWay);
  const helped = runInOrder(chosen(waiting)).then(() => runInOrder(toCompute));
  await Promise.all([runInOrder(toCompute), helped]);
  if (hasFailed) process.exit(1);
}

installMissing();
await runInOrder([program('build', join('tools', 'build.mjs'))]);
if (hasFailed) process.exit(1);
if (!flags.slow) await runLanes(quickSuites());
if (HAS_OTHER_NODES && !(await installNodes())) process.exit(1);
if (IS_BUDGETED) Object.assign(process.env, BUDGETED_SIZES);
if (flags.slow || flags.all) await runLanes(slowSuites());
