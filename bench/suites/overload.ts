// `npm run bench -- overload --peer PATH_OF_ETCD`: what happens to everybody's writes while clients
// ask for more than a server can do; ours, then the real etcd. Other flags are in scene-bench.ts.
//
//   --seconds N     of the overload; 120

import { parseFlags } from '../load/command-line.js';
import type { Marks } from '../load/figures-table.js';
import { idleConnections, logins, overload } from './overload-scenes.js';
import { onServer, runScenes, SCENE_OPTIONS } from '../load/scene-bench.js';

const MARKS: Marks = {
  'accepted, p99, ms': { ours: 2000 },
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
  options: { ...SCENE_OPTIONS, seconds: { type: 'string', default: '120' } },
});
await runScenes(
  {
    scenes: {
      overload: overload(Number(values.seconds)),
      logins: onServer([], logins),
      'idle-connections': onServer([], idleConnections),
    },
    marks: MARKS,
  },
  values,
);
