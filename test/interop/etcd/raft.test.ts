// Our core against Go's raft 3.7.0: random scenarios, answered by both in the same run, byte-equal.
//
// The generator (test/harness/raft/raft-generator.ts) makes a scenario from a seed while our core runs
// it; interop/rafttest answers the same directives with rafttest's InteractionEnv. `SEED` sets
// the first seed, `RAFT_SCENARIOS` the number of scenarios.

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { generateScenario, type GeneratedScenario } from '../../harness/raft/raft-generator.js';
import { findInteropProgram, skipWithout } from '../../harness/oracles.js';
import { outputOf } from '../../harness/program-output.js';
import { countFrom, SEED } from '../../harness/run-settings.js';

interface Answer {
  readonly file: string;
  readonly outputs: readonly string[];
  readonly panic?: string;
}

const DIRECTIVES_MIN = 10_000;
const SCENARIOS_COUNT = countFrom('RAFT_SCENARIOS', 200);
const DIRECTIVES_PER_SCENARIO = 80;
/** Files in one call: the command line has a limit, and so has a string. */
const FILES_PER_CALL = 500;

const program = findInteropProgram('rafttest');

test('random scenarios are answered as Go answers them', {
  skip: skipWithout(program),
}, () => {
  assert.ok(program !== undefined);
  const folder = mkdtempSync(join(tmpdir(), 'raft-interop-'));
  let directives = 0;
  let stopped = 0;
  const differences: string[] = [];
  try {
    for (let first = 0; first < SCENARIOS_COUNT; first += FILES_PER_CALL) {
      const count = Math.min(FILES_PER_CALL, SCENARIOS_COUNT - first);
      const scenarios = Array.from({ length: count }, (_, at) =>
        generateScenario(SEED + first + at, DIRECTIVES_PER_SCENARIO),
      );
      const answers = askGo(program, folder, scenarios);
      scenarios.forEach((scenario, at) => {
        directives += scenario.outputs.length;
        if (scenario.stopped !== undefined) stopped += 1;
        const difference = differenceOf(scenario, answers[at]);
        if (difference !== undefined) differences.push(difference);
      });
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
  const seeds = `seeds ${SEED} to ${SEED + SCENARIOS_COUNT - 1}`;
  console.log(`${directives} directives, ${seeds}, ${stopped} scenarios ended early`);
  assert.equal(differences.length, 0, differences.slice(0, 3).join('\n\n'));
  const isFullRun = process.env.RAFT_SCENARIOS === undefined;
  assert.ok(!isFullRun || directives >= DIRECTIVES_MIN, `only ${directives} directives`);
});

function askGo(
  goProgram: string,
  folder: string,
  scenarios: readonly GeneratedScenario[],
): readonly Answer[] {
  const files = scenarios.map(({ seed, text }) => {
    const path = join(folder, `${seed}.txt`);
    writeFileSync(path, text);
    return path;
  });
  return outputOf(goProgram, files)
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Answer);
}

function differenceOf(scenario: GeneratedScenario, answer: Answer | undefined): string | undefined {
  const { seed, directives, outputs, stopped } = scenario;
  const theirs = answer?.outputs ?? [];
  for (let at = 0; at < Math.max(outputs.length, theirs.length); at++) {
    const ours = comparable(outputs[at] ?? `(we stopped: ${stopped})`);
    const go = comparable(theirs[at] ?? `(Go panicked: ${answer?.panic})`);
    if (ours === go) continue;
    const before = directives.slice(Math.max(0, at - 3), at + 1).join('\n');
    return `seed ${seed}, directive ${at + 1}:\n${before}\n---- Go\n${go}\n---- ours\n${ours}`;
  }
  return undefined;
}

/** Protobuf's text form puts a second space here and there, depending on the build. */
function comparable(output: string): string {
  return output.replace(
    /(is not in the ConfState )(.*)(; should never)/g,
    (_, head, list, tail) => `${head}${String(list).replace(/ +/g, ' ')}${tail}`,
  );
}
