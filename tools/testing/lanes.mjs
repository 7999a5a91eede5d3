// Runs suites in two lanes at once, and adds up their results. One lane has the suites that start
// servers and mostly wait. The other has those that compute, at a lower priority, so that the
// servers' timers fire as on an idle machine.
import { mkdtempSync, rmSync, statfsSync } from 'node:fs';
import { availableParallelism, freemem } from 'node:os';
import { join } from 'node:path';
import { binOf } from './nodes.mjs';
import { cpuSecondsOfChildren, runSuite } from './suites.mjs';

const REAL_TIME_SUITES_MAX = 2;
const COMPUTING_SUITES_MAX = Math.min(4, availableParallelism());
const MEMORY_FOLDER = '/dev/shm';
/** Far more than the suites take, because other programs need memory too. */
const MEMORY_BYTES_MIN = 12 * 1024 ** 3;

export class Lanes {
  #inMemory = temporaryFilesInMemory();
  #startMs = Date.now();
  #tests = { passed: 0, failed: 0, skipped: 0 };
  #passedSuites = 0;
  #omittedSuites = 0;
  /** @type {string[]} */
  #failedSuites = [];
  #hasOnlySkips = true;

  get hasPassed() {
    return this.#failedSuites.length === 0 && !this.#hasOnlySkips;
  }

  /**
   * After a failure no further suite starts, unless TEST_CONTINUE=true.
   * @param {string} tier
   * @param {import('./tier-suites.mjs').Suite[]} suites
   */
  async run(tier, suites) {
    const setup = suites.filter(({ isSetup }) => isSetup);
    const realTime = suites.filter(({ isRealTime }) => isRealTime);
    const computing = suites.filter(({ isSetup, isRealTime }) => !isSetup && !isRealTime);
    const lane = (queue, length) => Array.from({ length }, () => this.#drain(tier, queue));
    await this.#drain(tier, setup);
    await Promise.all([
      ...lane(realTime, REAL_TIME_SUITES_MAX),
      ...lane(computing, COMPUTING_SUITES_MAX),
    ]);
    this.#omittedSuites += setup.length + realTime.length + computing.length;
  }

  /**
   * The names of the failed suites, and then one line of totals.
   * @param {string} title
   */
  summary(title) {
    const { passed, failed, skipped } = this.#tests;
    const failures = this.#failedSuites.map((name) => `failed: ${name}`);
    const seconds = Math.round((Date.now() - this.#startMs) / 1000);
    const cpuSeconds = cpuSecondsOfChildren();
    const cpu = cpuSeconds === undefined ? '' : `, ${Math.round(cpuSeconds)} s of CPU`;
    const totals = [
      `${title}: ${this.hasPassed ? 'passed' : 'FAILED'} in ${seconds} s${cpu}`,
      `tests: ${passed} passed, ${failed} failed, ${skipped} skipped`,
      `suites: ${this.#passedSuites} passed, ${failures.length} failed, ${this.#omittedSuites} not run`,
    ];
    return [...failures, totals.join('; ')].join('\n');
  }

  async #drain(tier, queue) {
    const mayContinue = process.env.TEST_CONTINUE === 'true';
    while (queue.length > 0 && (this.#failedSuites.length === 0 || mayContinue)) {
      const { name, args, env, timeoutMs, nodeVersion, isSetup, isRealTime, needsDisk } =
        queue.shift();
      const hasPassed = await runSuite({
        name,
        command: nodeVersion === undefined ? process.execPath : join(binOf(nodeVersion), 'node'),
        args,
        timeoutMs,
        env: { TEST_TIER: tier, ...(needsDisk ? {} : this.#inMemory), ...env },
        // The quick tier runs beside a developer's other programs, which would starve it.
        isLowPriority: tier !== 'quick' && !isSetup && !isRealTime,
        onOutput: (text) => this.#count(text),
      });
      if (hasPassed) this.#passedSuites++;
      else this.#failedSuites.push(name);
    }
  }

  /** Reads the last line of test-summary.mjs. Static checks and simulations have none. */
  #count(output) {
    const lines = output.matchAll(/^(\d+) passed, (\d+) failed(?:, (\d+) skipped)?$/gm);
    const [, passed = 0, failed = 0, skipped = 0] = [...lines].at(-1) ?? [];
    this.#tests.passed += Number(passed);
    this.#tests.failed += Number(failed);
    this.#tests.skipped += Number(skipped);
    this.#hasOnlySkips &&= Number(passed) === 0 && Number(skipped) > 0;
  }
}

/** On a shared disk, deleting the files of one test delays the syncs of the next by seconds. */
function temporaryFilesInMemory() {
  try {
    const { bavail, bsize } = statfsSync(MEMORY_FOLDER);
    if (Math.min(bavail * bsize, freemem()) < MEMORY_BYTES_MIN) return {};
    const folder = mkdtempSync(join(MEMORY_FOLDER, 'etcd-tests-'));
    process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
    return { TMPDIR: folder };
  } catch {
    return {};
  }
}
