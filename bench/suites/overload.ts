// `npm run bench -- overload --peer PATH_OF_ETCD`: what happens to everybody's writes while clients
// ask for more than a server can do; ours, then the real etcd. Other flags are in scene-bench.ts.
//
//   --seconds N     of the overload; 120
//   --times N       the load, as a multiple of each server's capacity; 2
//   --rate N        the load in puts/s, to give both servers the same
//   --timeout N     the deadline of a put in seconds, or 0 for none; 5

import { parseFlags } from '../load/command-line.js';
import type { Marks } from '../load/figures-table.js';
import { idleConnections, logins, overload } from './overload-scenes.js';
import { onServer, runScenes, SCENE_OPTIONS } from '../load/scene-bench.js';

const MARKS: Marks = {
  'keep-alives, p99, ms': { ours: 1000 },
  'failed keep-alives': { ours: 0 },
  'leader changes': { ours: 0 },
  'connections lost': { ours: 0 },
  'leader RSS growth, MiB': { ours: 512 },
  'recovery time, s': { ours: 10 },
  'p99 slowdown factor': { ours: 3 },
  'memory per connection, KiB': { ours: 40 },
};

const { values } = parseFlags({
  options: {
    ...SCENE_OPTIONS,
    seconds: { type: 'string', default: '120' },
    times: { type: 'string', default: '2' },
    rate: { type: 'string' },
    timeout: { type: 'string', default: '5' },
  },
});
await runScenes(
  {
    scenes: {
      overload: overload({
        seconds: Number(values.seconds),
        timesCapacity: Number(values.times),
        rate: Number(values.rate) || undefined,
        timeoutMs: Number(values.timeout) * 1000 || undefined,
      }),
      logins: onServer([], logins),
      'idle-connections': onServer([], idleConnections),
    },
    marks: MARKS,
  },
  values,
);
