// `npm run bench -- audit`: put throughput with and without --audit-log, on fresh servers in alternating
// order, with etcd's benchmark tool as the load generator. Needs Go.
//
//   --rounds N   3      --total N   puts in each run; 60000

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { measure, put } from '../load/benchmark-tool.js';
import { dataFolder, parseFlags } from '../load/command-line.js';
import type { Figures } from '../load/figures-table.js';
import { kindsOf, mediansOf, onServer } from '../load/scene-bench.js';

const { values } = parseFlags({
  options: {
    rounds: { type: 'string', default: '3' },
    total: { type: 'string', default: '60000' },
  },
});
const workload = {
  command: put(256),
  connections: 100,
  clients: 1000,
  total: Number(values.total),
};

async function run(isAudited: boolean): Promise<Figures> {
  const folder = dataFolder();
  const flags = isAudited ? [`--audit-log=${join(folder, 'audit.log')}`] : [];
  const scene = onServer(flags, async (server) => ({ puts: await measure(server, workload) }));
  try {
    return (await scene(kindsOf({}, false)[0], join(folder, 'server'))).puts;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const runs: Figures[][] = [[], []];
for (let round = 0; round < Number(values.rounds); round++) {
  for (const side of [round % 2, 1 - (round % 2)]) runs[side].push(await run(side === 1));
}
const [off, on] = runs.map(mediansOf);
console.log('| Put 256 B, 1,000 clients | No audit log | Audit log | Change |\n|---|---|---|---|');
for (const name of Object.keys(off)) {
  const cells = [off[name], on[name], 100 * (on[name] / off[name] - 1)];
  console.log(`| ${name} | ${cells.map((cell) => cell.toFixed(1)).join(' | ')} % |`);
}
