// Measures what a server flag costs: fresh servers with and without it in alternating order, with
// etcd's benchmark tool as the load generator. Prints the medians.

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { measure, type Workload } from './benchmark-tool.js';
import { dataFolder } from './command-line.js';
import type { Figures } from './figures-table.js';
import { kindsOf, mediansOf, onServer } from './scene-bench.js';

interface Comparison {
  /** The workload, the side without the feature and the side with it. */
  readonly titles: readonly [string, string, string];
  readonly flagsOf: (isOn: boolean, folder: string) => string[];
  readonly workload: Workload;
  readonly rounds: number;
}

export async function printCost(comparison: Comparison): Promise<void> {
  const runs: Figures[][] = [[], []];
  for (let round = 0; round < comparison.rounds; round++) {
    for (const side of [round % 2, 1 - (round % 2)])
      runs[side].push(await run(comparison, side === 1));
  }
  const [off, on] = runs.map(mediansOf);
  console.log(`| ${comparison.titles.join(' | ')} | Change |\n|---|---|---|---|`);
  for (const name of Object.keys(off)) {
    const cells = [off[name], on[name], 100 * (on[name] / off[name] - 1)];
    console.log(`| ${name} | ${cells.map((cell) => cell.toFixed(1)).join(' | ')} % |`);
  }
}

async function run({ flagsOf, workload }: Comparison, isOn: boolean): Promise<Figures> {
  const folder = dataFolder();
  const scene = onServer(flagsOf(isOn, folder), async (server) => ({
    load: await measure(server, workload),
  }));
  try {
    return (await scene(kindsOf({}, false)[0], join(folder, 'server'))).load;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
