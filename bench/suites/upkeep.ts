// `npm run bench -- upkeep --peer PATH_OF_ETCD`: how long puts take while a member looks after its
// data, or somebody asks it for all of it; ours, then the real etcd. Other flags are in
// scene-bench.ts.
//
//   --keys N        of the database of most acts, each written twice; 1,000,000
//   --mebibytes N   of the one that is defragmented while it is written to; 2048
//   --seconds N     for which nobody reads a snapshot; 60

import { parseFlags } from '../load/command-line.js';
import type { Marks } from '../load/figures-table.js';
import { onServer, runScenes, SCENE_OPTIONS } from '../load/scene-bench.js';
import { actsOn, defragmentLarge } from './upkeep-scenes.js';

const FLAGS = ['--quota-backend-bytes=16000000000'];

const MARKS: Marks = {
  'puts, p99, ms': { ours: 100 },
  'failed puts': { ours: 0 },
  'delete: puts, p99, ms': { ours: 1000 },
  'delete: puts, max, ms': { ours: 1000 },
  'delete: reads, max, ms': { ours: 200 },
  'defragment-large: puts, max, ms': { ours: 200 },
  'defragment-large: keys lost': { ours: 0 },
  'defragment-large: size vs. etcdutl defrag': { ours: 1.05 },
};

const text = { type: 'string' } as const;
const { values } = parseFlags({
  options: {
    ...SCENE_OPTIONS,
    keys: { ...text, default: '1000000' },
    mebibytes: { ...text, default: '2048' },
    seconds: { ...text, default: '60' },
  },
});
const acts = actsOn({ keys: Number(values.keys), unreadSeconds: Number(values.seconds) });
const large = defragmentLarge(Number(values.mebibytes));
await runScenes(
  {
    scenes: { acts: onServer(FLAGS, acts), 'defragment-large': onServer(FLAGS, large) },
    marks: MARKS,
  },
  values,
);
