// What the programs that run tests share: which files there are, how Node runs them, and how a suite
// is started and told of.
//
// Plain JavaScript because it must run before anything is built.
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { rootCertificates } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { isQuick, isSlow } from './slow-tests.mjs';
import { watchSuite } from './watchdog.mjs';

export const ROOT = join(dirname(fileURLToPath(import.meta.url)), '..', '..');

/**
 * Simulations allocate much and keep little: with Node's small young generation a sixth of their
 * time is collection.
 */
const HEAP = ['--max-semi-space-size=64', '--min-semi-space-size=32', '--single-threaded-gc'];

/** The built test files below these folders of the sources. */
export function testFiles(...folders) {
  return folders
    .map((folder) => join(ROOT, 'dist', folder))
    .filter((folder) => existsSync(folder))
    .flatMap((folder) =>
      readdirSync(folder, { recursive: true })
        .filter((name) => name.endsWith('.test.js'))
        .map((name) => relative(ROOT, join(folder, name))),
    )
    .sort();
}

const combined = new Map();

/** The test files that `path` runs: itself, unless `together` has written it. */
export const filesBehind = (path) => combined.get(path) ?? [path];

/**
 * One file that stands for the quick tests below `folder`, which share a process then: to start one takes
 * longer than most of them.
 */
function together(folder) {
  const path = join('dist', 'together', `${folder.replaceAll('/', '-')}.js`);
  const files = testFiles(folder).filter(isQuick);
  const imports = files.map((file) => `import '../../${file}';\n`);
  combined.set(path, files);
  mkdirSync(dirname(join(ROOT, path)), { recursive: true });
  writeFileSync(join(ROOT, path), imports.join(''));
  return path;
}

/** The tests of each room together; the simulations by themselves, as they take longest. */
export function unitTests() {
  const rooms = readdirSync(join(ROOT, 'dist', 'src')).filter((room) => room !== 'sim');
  const folders = rooms.map((room) => `src/${room}`).filter((one) => testFiles(one).some(isQuick));
  return [...testFiles('src/sim').filter(isQuick), ...folders.map(together)];
}

export function scenarioTests() {
  return [together('test/scenarios')];
}

export function featureSimulations() {
  return [together('test/simulation')];
}

/** The unit and scenario tests that the functions above leave out. */
export function slowUnitTests() {
  return testFiles('src', 'test/scenarios', 'tools').filter(isSlow);
}

/** Tests of the host's use of Node's own APIs, which run on every supported Node. */
export const isOfHost = (file) => file.startsWith(join('dist', 'src', 'host'));

/** The arguments of a Node that runs test files, so many at a time, each in a process of its own. */
export function testArguments(files, { atOnce = 2 } = {}) {
  // Without files, Node would search the whole checkout for tests.
  if (files.length === 0) throw new Error('a suite has no test files');
  const reporter = join(ROOT, 'tools', 'testing', 'test-summary.mjs');
  const flags = ['--test', `--test-concurrency=${atOnce}`];
  return [...HEAP, ...flags, `--test-reporter=${reporter}`, ...files];
}

/**
 * With NODE_EXTRA_CA_CERTS, each of the thousands of Node processes that the tests start spends
 * 100 ms parsing certificates. Only npm needs them, so it gets them through its own setting.
 */
export function suiteEnvironment() {
  const { NODE_EXTRA_CA_CERTS: extra, ...env } = process.env;
  if (!extra || !existsSync(extra)) return env;
  const cafile = join(ROOT, 'dist', 'npm-cas.pem');
  const pem = [...rootCertificates, readFileSync(extra, 'utf8')].join('\n');
  mkdirSync(dirname(cafile), { recursive: true });
  if (!existsSync(cafile) || readFileSync(cafile, 'utf8') !== pem) writeFileSync(cafile, pem);
  return { npm_config_cafile: cafile, ...env };
}

/** In CI only, where nobody can look at a hang. The longest suite takes 15 minutes on two cores. */
const SUITE_TIMEOUT_MS = process.env.CI === 'true' ? 45 * 60_000 : undefined;

/**
 * Runs a suite; true if it has passed. What it prints comes in one piece at its end, since another
 * one may speak meanwhile.
 */
export function runSuite({
  name,
  command,
  args,
  env = {},
  timeoutMs = SUITE_TIMEOUT_MS,
  onOutput,
}) {
  const startedMs = Date.now();
  const said = [];
  return new Promise((resolve) => {
    const child = spawn(command, args, {
      cwd: ROOT,
      env: { ...suiteEnvironment(), ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    child.stdout.on('data', (part) => said.push(part));
    child.stderr.on('data', (part) => said.push(part));
    child.on('error', (error) => said.push(Buffer.from(`${error.message}\n`)));
    let hasTimedOut = false;
    if (timeoutMs !== undefined) {
      watchSuite(child, timeoutMs, (report) => {
        hasTimedOut = true;
        said.push(Buffer.from(report));
      });
    }
    let cpu = '';
    child.on('exit', () => {
      cpu = cpuOfEnded();
    });
    child.on('close', (status) => {
      const seconds = ((Date.now() - startedMs) / 1000).toFixed(1);
      const hasPassed = status === 0 && !hasTimedOut;
      const verdict = hasPassed ? 'passed' : 'FAILED';
      said.push(Buffer.from(`suite ${name}: ${verdict} in ${seconds} s${cpu}\n`));
      process.stdout.write(Buffer.concat(said));
      onOutput?.(Buffer.concat(said).toString());
      resolve(hasPassed);
    });
  });
}

const CLOCK_TICKS_PER_SECOND = 100;
let cpuSeen = 0;

/** The processor time of the suite that has just ended, where the kernel tells it (Linux). */
function cpuOfEnded() {
  if (!existsSync('/proc/self/stat')) return '';
  const fields = readFileSync('/proc/self/stat', 'latin1').split(') ')[1].split(' ');
  const seen = (Number(fields[13]) + Number(fields[14])) / CLOCK_TICKS_PER_SECOND;
  const seconds = seen - cpuSeen;
  cpuSeen = seen;
  return `, ${seconds.toFixed(0)} s of processor time`;
}
