// A thread that plays a learner: it opens the streams of a leader as every member does, notes when
// heartbeats come, and never says a word. Its first message tells that it hears them; each further
// one answers `take` with the gaps since then.

import assert from 'node:assert/strict';
import { performance } from 'node:perf_hooks';
import { parentPort, workerData } from 'node:worker_threads';
import { silentLogger } from '../../src/base/log.js';
import { Registry } from '../../src/base/metrics.js';
import { createNodeHost } from '../../src/host/node/node-host.js';
import { peerMetrics } from '../../src/peer/metrics.js';
import { RaftHttp } from '../../src/peer/raft-http.js';
import { MessageType } from '../../src/wire/gen/raftpb.js';

export interface Leader {
  readonly url: string;
  readonly id: bigint;
  readonly clusterId: bigint;
  readonly learnerId: bigint;
}

const CONNECT_TIMEOUT_MS = 1000;

const leader = workerData as Leader;
const port = parentPort ?? assert.fail('this runs as a worker');
const host = createNodeHost({
  onFatal: (error) => {
    throw error;
  },
});
let gapsMs: number[] = [];
let lastMs: number | undefined;

const raftHttp = new RaftHttp({
  host,
  log: silentLogger,
  metrics: peerMetrics(new Registry()),
  advertisePeerUrls: [],
  silence: { readMs: 5000, writeMs: 5000 },
  localHost: undefined,
  connectTimeoutMs: CONNECT_TIMEOUT_MS,
});
const transport = raftHttp.connect({
  localId: leader.learnerId,
  clusterId: leader.clusterId,
  receive({ type }) {
    if (type !== MessageType.heartbeat) return undefined;
    const nowMs = performance.now();
    if (lastMs === undefined) port.postMessage('hears');
    else gapsMs.push(nowMs - lastMs);
    lastMs = nowMs;
    return undefined;
  },
  receiveSnapshot: () => 'nothing is stored here',
  reportUnreachable: () => undefined,
  isRemoved: () => false,
  onRemoved: () => assert.fail('the learner was removed'),
});
transport.setPeers([{ id: leader.id, peerUrls: [leader.url] }]);

port.on('message', () => {
  port.postMessage(Float64Array.from(gapsMs));
  gapsMs = [];
});
