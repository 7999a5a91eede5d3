// `npm run bench -- watch --peer PATH_OF_ETCD`: many watchers and leases on our server and on the
// real etcd in turn, each scene on a server of its own. Nothing here fails on time, but a lost, a
// doubled or a misplaced event ends the bench.

import { createNodeHost } from '../../src/host/node/node-host.js';
import { parseFlags } from '../load/command-line.js';
import type { Marks } from '../load/figures-table.js';
import { onServer, runScenes, SCENE_OPTIONS } from '../load/scene-bench.js';
import { fanOut, flow, idle, leases, rangeStream, type Scene, stalled } from './watch-scenes.js';

/** A million keys, twice, are more than the 2 GiB that etcd takes by itself. */
const FLAGS = ['--quota-backend-bytes=8589934592'];

const SCENES: Readonly<Record<string, Scene>> = {
  'fan-out-1000': fanOut(1000, 200),
  'fan-out-10000': fanOut(10_000, 20),
  flow,
  idle,
  leases,
  stalled,
  'range-stream': rangeStream,
};

const MARKS: Marks = {
  'delivery to all, p50, ms': { ratio: 1 },
  'CPU per event, µs': { ratio: 0.7 },
  'memory per watcher, B': { ours: 1024 },
  'revoked early': { ours: 0 },
  'time to revoke all, s': { ours: 25 },
  'stalled: RSS growth, MiB': { ours: 256 },
  'range-stream: RSS growth, MiB': { ours: 64 },
  'max iteration CPU, ms': { ours: 50 },
};

const host = createNodeHost({
  onFatal: (error) => {
    console.error(error);
    process.exit(1);
  },
});
const scenes = Object.entries(SCENES).map(([name, scene]) => [
  name,
  onServer(FLAGS, async (server) => ({ [name]: await scene(server, host) })),
]);
const { values } = parseFlags({ options: SCENE_OPTIONS });
await runScenes({ scenes: Object.fromEntries(scenes), marks: MARKS }, values);
host.close();
