// `npm run bench -- traffic`: put and read throughput with and without traffic accounting. Every put
// has a new key, which is the most expensive case. Needs Go.
//
//   --rounds N   5      --total N   requests in each run; 500000

import { put } from '../load/benchmark-tool.js';
import { parseFlags } from '../load/command-line.js';
import { printCost } from '../load/flag-cost.js';

const { values } = parseFlags({
  options: {
    rounds: { type: 'string', default: '5' },
    total: { type: 'string', default: '500000' },
  },
});
const COMMANDS = { 'Put 256 B': put(256), Read: ['range', '/registry/pods/default/web'] };

for (const [name, command] of Object.entries(COMMANDS)) {
  await printCost({
    titles: [`${name}, 1,000 clients`, 'No accounting', 'Accounting'],
    flagsOf: (isOn) => [`--traffic-accounting=${isOn}`],
    workload: { command, connections: 100, clients: 1000, total: Number(values.total) },
    rounds: Number(values.rounds),
  });
  console.log();
}
