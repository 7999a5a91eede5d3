// `npm run search`: runs every simulation and fuzzer on fresh seeds for a given time, and lists the commands that
// replay its failures. The simulations get equal shares of the time, and each runs at least once.
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { SIMULATIONS } from '../../dist/src/sim/catalog.js';
import { ROOT, runSuite, testArguments, testFiles } from './suites.mjs';
import { exitWith, parseCommandLine, sourceOf } from './command-line.mjs';

const USAGE = `Usage: npm run search -- [--minutes N] [--only WORDS]

  --minutes N   start no further run after this time (default: 10)
  --only WORDS  only the simulations whose names contain WORDS`;

/** Long enough to repay the start of a process and its JIT compilation. */
const BLOCK_SECONDS_MAX = 60;
/** Longer than the simulator's own timeout, which names the seed. */
const TIMEOUT_MS = 20 * 60_000;
/** Keeps each fuzzer within a block. An input depends only on the seed and its position. */
const { FUZZ_INPUTS = '50000' } = process.env;

function ofCatalog(flags) {
  const runner = join('dist', 'src', 'sim', 'runner.js');
  return {
    name: flags.replaceAll('--', ''),
    run(seed, seconds) {
      const options = `${flags} --from ${seed} --seconds ${seconds} --jobs 1`;
      return { args: [runner, ...options.split(' ')], replay: `npm run sim -- ${options}` };
    },
  };
}

const DRILL = {
  name: 'drill',
  run(seed, seconds) {
    const options = `--from ${seed} --seconds ${seconds} --jobs 1`;
    const args = [join('dist', 'test', 'drill', 'main.js'), ...options.split(' ')];
    return { args, replay: `npm run drill -- ${options}` };
  },
};

function ofTestFile(file) {
  const name = sourceOf(file);
  return {
    name,
    run: (seed) => ({ args: testArguments([file]), replay: `SEED=${seed} npm test -- ${name}` }),
  };
}

function allSimulations() {
  const seededTests = testFiles('test/simulation', 'test/scenarios', 'test/fuzz').filter((file) =>
    /\bSEED\b/.test(readFileSync(join(ROOT, file), 'utf8')),
  );
  return [...Object.keys(SIMULATIONS).map(ofCatalog), DRILL, ...seededTests.map(ofTestFile)];
}

/** Returns a line for each failure. */
async function runOnce({ name, run }, seconds) {
  const seed = randomInt(2, 999_000_000);
  const { args, replay } = run(seed, seconds);
  let failures = null;
  const hasPassed = await runSuite({
    name: `${name}, seed ${seed}`,
    command: process.execPath,
    args,
    env: { SEED: String(seed), FUZZ_INPUTS },
    timeoutMs: TIMEOUT_MS,
    onOutput: (text) => {
      failures = text.match(/^FAILED: .*/gm);
    },
  });
  return hasPassed ? [] : (failures ?? [`FAILED: ${name} (${replay})`]);
}

async function search(simulations, seconds) {
  const cores = availableParallelism();
  const deadlineMs = Date.now() + seconds * 1000;
  const share = Math.min(BLOCK_SECONDS_MAX, (seconds * cores) / simulations.length / 2);
  const accounts = simulations.map((simulation) => ({ simulation, spentMs: 0 }));
  const failures = [];
  const useCore = async () => {
    for (;;) {
      const [next] = accounts.sort((a, b) => a.spentMs - b.spentMs);
      const startMs = Date.now();
      if (startMs >= deadlineMs && next.spentMs > 0) return;
      const blockSeconds = Math.max(1, Math.round(Math.min(share, (deadlineMs - startMs) / 1000)));
      // Charged in advance, so that the other cores choose other simulations meanwhile.
      next.spentMs += blockSeconds * 1000;
      failures.push(...(await runOnce(next.simulation, blockSeconds)));
      next.spentMs += Date.now() - startMs - blockSeconds * 1000;
    }
  };
  await Promise.all(Array.from({ length: cores }, useCore));
  return failures;
}

const { values } = parseCommandLine(USAGE, {
  options: { minutes: { type: 'string', default: '10' }, only: { type: 'string', default: '' } },
});
const minutes = Number(values.minutes);
if (!(minutes > 0)) exitWith(`--minutes must be a positive number, not "${values.minutes}"`);
const all = allSimulations();
const chosen = all.filter(({ name }) => name.includes(values.only));
if (chosen.length === 0)
  exitWith(`no simulation's name contains "${values.only}". The names are:`, all);
const failures = await search(chosen, minutes * 60);
console.log(`\nsearch: ${chosen.length} simulations, ${failures.length} failures`);
for (const line of failures) console.log(line);
process.exitCode = failures.length === 0 ? 0 : 1;
