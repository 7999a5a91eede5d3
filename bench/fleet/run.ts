// Takes a fleet through the steps on one kind of server, and measures each step.

import { rmSync } from 'node:fs';
import { Fleet, type FleetOptions } from '../../test/harness/fleet/fleet.js';
import { FLEET_STEPS, type FleetStep } from '../../test/harness/fleet/steps.js';
import { dataFolder } from '../load/command-line.js';
import { memoryBytes } from '../load/process-figures.js';
import { lossLines, type RunResult, type StepResult } from './results.js';

const SAMPLE_INTERVAL_MS = 100;

export interface RunOptions extends Omit<FleetOptions, 'folder' | 'tokens'> {
  readonly steps: readonly string[];
  readonly parentFolder: string | undefined;
}

/** The steps with the same kind of tokens share a cluster. */
export async function runFleet(options: RunOptions): Promise<RunResult> {
  const results: Record<string, StepResult> = {};
  for (const tokens of new Set(options.steps.map((name) => FLEET_STEPS[name].tokens))) {
    const folder = dataFolder(options.parentFolder);
    const steps = options.steps.filter((name) => FLEET_STEPS[name].tokens === tokens);
    const fleet = await Fleet.create({ ...options, folder, tokens });
    Object.assign(results, await runSteps(fleet, steps));
    rmSync(folder, { recursive: true });
  }
  return results;
}

async function runSteps(fleet: Fleet, steps: readonly string[]): Promise<RunResult> {
  const results: Record<string, StepResult> = {};
  const stop = (): Promise<void> => fleet.stop();
  process.prependListener('exit', stop);
  try {
    await timed('start', () => fleet.start());
    for (const name of steps) {
      // Each step begins with a complete fleet.
      await fleet.programs.run('start');
      results[name] = await timed(name, () => measure(fleet, FLEET_STEPS[name]));
      for (const line of lossLines(results[name])) console.log(`    ${line}`);
    }
    return results;
  } finally {
    process.off('exit', stop);
    await stop();
  }
}

async function timed<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
  const startMs = performance.now();
  const result = await work();
  console.log(`  ${name}: took ${Math.round((performance.now() - startMs) / 1000)} s`);
  return result;
}

async function measure(fleet: Fleet, step: FleetStep): Promise<StepResult> {
  let peakBytes = 0;
  const sampler = setInterval(() => {
    peakBytes = Math.max(peakBytes, ...fleet.cluster.members.map(({ pid }) => residentBytes(pid)));
  }, SAMPLE_INTERVAL_MS).unref();
  const startMs = performance.now();
  await step.run(fleet);
  const servingUnixMs = Date.now();
  const watches = await fleet.lostWatches();
  const recoverySeconds = Math.round(performance.now() - startMs) / 1000;
  const sessions = await fleet.lostSessions(servingUnixMs);
  const registrations = await fleet.lostRegistrations();
  clearInterval(sampler);
  const peakRssMib = Math.round(peakBytes / 2 ** 20);
  return { lost: { watches, sessions, registrations }, recoverySeconds, peakRssMib };
}

/** 0 for a member that is down, or exits at this moment. */
function residentBytes(pid: number | undefined): number {
  try {
    return pid === undefined ? 0 : memoryBytes(pid, 'VmRSS');
  } catch {
    return 0;
  }
}
