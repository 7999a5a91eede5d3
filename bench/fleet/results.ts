// The results of the fleet benchmark: its published file, its requirements and its table.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Losses } from '../../test/harness/fleet/programs.js';
import { FLEET_STEPS } from '../../test/harness/fleet/steps.js';
import { ROOT } from '../../test/harness/oracles.js';

export const FLEET_PATH = join(ROOT, 'bench', 'fleet', 'results.json');

/** By their name in --runs. */
export const RUN_LABELS = {
  ours: 'etcd-ts',
  peer: 'Go etcd',
  'default-cost': 'etcd-ts, default bcrypt cost',
} as const;
export type RunName = keyof typeof RUN_LABELS;

const PARTS = ['watches', 'sessions', 'registrations'] as const;

export interface StepResult {
  readonly lost: Readonly<Record<(typeof PARTS)[number], Losses>>;
  /** From the start of the step until the last watch has delivered a value that was put after it. */
  readonly recoverySeconds: number;
  /** Of the largest member. */
  readonly peakRssMib: number;
}

/** By step. */
export type RunResult = Readonly<Record<string, StepResult>>;
export type Runs = Partial<Record<RunName, RunResult>>;

export interface FleetResults {
  /** Names the commit, the peer, the date and the machine. */
  readonly run: string;
  readonly runs: Runs;
}

export function publishedFleetResults(): FleetResults {
  return JSON.parse(readFileSync(FLEET_PATH, 'utf8'));
}

/** The titles come first. */
export function fleetTable(runs: Runs): string[][] {
  const lostTitles = PARTS.map((part) => `Lost ${part}`);
  const lines = [['Step', 'Server', ...lostTitles, 'Recovery, s', 'Peak RSS, MiB']];
  for (const [step, { label }] of Object.entries(FLEET_STEPS)) {
    for (const [name, server] of Object.entries(RUN_LABELS)) {
      const result = runs[name as RunName]?.[step];
      if (result !== undefined) lines.push([label, server, ...cellsOf(result)]);
    }
  }
  return lines;
}

function cellsOf({ lost, recoverySeconds, peakRssMib }: StepResult): string[] {
  const counts = PARTS.map((part) => Object.values(lost[part]).reduce((sum, n) => sum + n, 0));
  return [
    ...counts.map((count) => count.toLocaleString('en-US')),
    recoverySeconds.toFixed(1),
    peakRssMib.toLocaleString('en-US'),
  ];
}

/** One line for each error text. */
export function lossLines({ lost }: StepResult): string[] {
  return PARTS.flatMap((part) =>
    Object.entries(lost[part]).map(([text, count]) => `${count} ${part} lost: ${text}`),
  );
}

/** etcd-ts must lose nothing, and in each step take at most the peer's memory. */
export function missedRequirements(runs: Runs): string[] {
  return (['ours', 'default-cost'] as const).flatMap((name) =>
    Object.entries(runs[name] ?? {}).flatMap(([step, result]) => {
      const lines = lossLines(result);
      const peerMib = runs.peer?.[step]?.peakRssMib ?? Number.POSITIVE_INFINITY;
      if (result.peakRssMib > peerMib)
        lines.push(`the peak RSS is ${result.peakRssMib} MiB, above the peer's ${peerMib} MiB`);
      return lines.map((line) => `${name}, ${step}: ${line}`);
    }),
  );
}
