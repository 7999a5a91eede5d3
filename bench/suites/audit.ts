// `npm run bench -- audit`: put throughput with and without --audit-log, on fresh servers in alternating
// order, with etcd's benchmark tool as the load generator. Needs Go.
//
//   --rounds N   3      --total N   puts in each run; 60000

import { join } from 'node:path';
import { put } from '../load/benchmark-tool.js';
import { parseFlags } from '../load/command-line.js';
import { printCost } from '../load/flag-cost.js';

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

await printCost({
  titles: ['Put 256 B, 1,000 clients', 'No audit log', 'Audit log'],
  flagsOf: (isOn, folder) => (isOn ? [`--audit-log=${join(folder, 'audit.log')}`] : []),
  workload,
  rounds: Number(values.rounds),
});
