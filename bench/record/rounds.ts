// The process of one scenario. It alternates between the two sides, and sends the samples to its parent.

import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { Samples } from './results.js';
import type { Rows, Side } from './scenario.js';
import { SCENARIOS } from './scenarios.js';

export interface Job {
  readonly name: string;
  readonly sides: Readonly<Record<'ours' | 'peer', Side>>;
  readonly folder: string;
  readonly rounds: number;
  readonly scale: number;
}

const job: Job = JSON.parse(process.argv[2]);
const scaled = (count: number): number => Math.ceil(count * job.scale);
const setUp = (side: Side): Promise<() => Promise<Rows>> =>
  SCENARIOS[job.name].setUp({ ...side, folder: mkdtempSync(join(job.folder, 'side-')), scaled });

// If the parent is killed, the servers in this process group must not remain.
process.on('disconnect', () => process.kill(-process.pid, 'SIGKILL'));

const measure = { ours: await setUp(job.sides.ours), peer: await setUp(job.sides.peer) };
const samples: Samples = {};
const order: ('ours' | 'peer')[] = ['ours', 'peer'];
for (let round = 0; round < job.rounds; round++) {
  for (const side of order) {
    for (const [row, figures] of Object.entries(await measure[side]())) {
      samples[row] ??= {};
      for (const [metric, value] of Object.entries(figures)) {
        assert.ok(Number.isFinite(value), `${row}: ${metric} is ${value}`);
        samples[row][metric] ??= { ours: [], peer: [] };
        samples[row][metric][side].push(Number(value.toPrecision(5)));
      }
    }
  }
  order.reverse();
}
process.send?.(samples);
