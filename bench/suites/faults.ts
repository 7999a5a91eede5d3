// `npm run bench -- faults --peer PATH_OF_ETCD`: what a client of one member sees of one failed process,
// disk or link. The disk scenarios need strace. Other flags are in scene-bench.ts.
//
//   --rounds N   runs of each scenario on each server, each on a fresh cluster; 5

import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { foundersIn } from '../../test/harness/cluster-processes.js';
import { delayCalls } from '../../test/harness/disks/disk-fault.js';
import type { MemberProcess } from '../../test/harness/member-process.js';
import { PeerProxies } from '../../test/harness/protocols/peer-proxies.js';
import { type Outcome, steadyRequests } from '../../test/harness/protocols/steady-requests.js';
import { parseFlags } from '../load/command-line.js';
import type { Figures, Marks } from '../load/figures-table.js';
import { runScenes, SCENE_OPTIONS, type Scene } from '../load/scene-bench.js';
import type { ServerKind } from '../load/server-process.js';

interface Stage {
  readonly kind: ServerKind;
  readonly leader: MemberProcess;
  /** The client's member. */
  readonly entry: MemberProcess;
}

interface Fault {
  readonly row: string;
  readonly isAtLeader?: boolean;
  readonly seconds: number;
  inject?(stage: Stage): unknown;
  delayMs?(ends: readonly MemberProcess[], stage: Stage): number;
  /** Also selects the figures. */
  readonly marks: Marks;
}

const [GAP, FAILED] = ['longest gap, ms', 'failed requests'];
const [PUT, READ] = ['put p50, ms', 'read p50, ms'];
const WARM_UP_MS = 1000;
/** Latencies are those of the end of a run. */
const TAIL_MS = 2000;

/** etcd-ts syncs its WAL with O_DSYNC writes, so for it writes are delayed too. */
function slowDisk({ kind, entry: { pid = 0, dataDir } }: Stage): Promise<void> {
  const wal = join(dataDir, 'member', 'wal');
  const segments = readdirSync(wal).filter((name) => name.endsWith('.wal'));
  const paths = [join(dataDir, 'member', 'snap', 'db'), ...segments.map((it) => join(wal, it))];
  const calls = `fsync,fdatasync${kind.name === 'ours' ? ',pwrite64,pwritev' : ''}`;
  // strace ends with the member.
  return delayCalls({ after: () => undefined }, pid, { calls, paths }, 300);
}

const DISK = {
  inject: slowDisk,
  seconds: 3,
  marks: { [PUT]: { ratio: 0.05 }, [READ]: { ratio: 0.05 } },
};
const FAULTS: Readonly<Record<string, Fault>> = {
  kill: {
    row: 'kill -9 of the leader',
    inject: ({ leader }) => leader.kill9(),
    ...{ seconds: 3, marks: { [GAP]: { ratio: 0.2 }, [FAILED]: { ours: 0 } } },
  },
  freeze: {
    row: 'frozen leader',
    inject: ({ leader }) => process.kill(leader.pid ?? assert.fail(), 'SIGSTOP'),
    ...{ seconds: 3, marks: { [GAP]: {}, [FAILED]: { ours: 0 } } },
  },
  'leader-disk': { row: 'slow disk, leader', isAtLeader: true, ...DISK },
  'follower-disk': { row: 'slow disk, follower', ...DISK },
  cut: {
    row: 'cut link',
    delayMs: (ends, { leader, entry }) =>
      ends.includes(leader) && ends.includes(entry) ? Infinity : 0,
    ...{ seconds: 5.5, marks: { [GAP]: { ours: 5000 }, [FAILED]: {} } },
  },
  'slow-links': {
    row: 'slow leader links',
    delayMs: (ends, { leader }) => (ends.includes(leader) ? 100 : 0),
    ...{ seconds: 12, marks: { [PUT]: { ratio: 0.1 }, [FAILED]: {} } },
  },
  'wide-area': {
    row: '30 ms round trips',
    delayMs: () => 15,
    ...{ isAtLeader: true, seconds: 2.5, marks: { [READ]: { ours: 36 } } },
  },
};

function figuresOf(outcomes: readonly Outcome[], fromMs: number, endMs: number): Figures {
  const ascending = (values: number[]): number[] => values.sort((a, b) => a - b);
  const median = (method: Outcome['method']): number => {
    const tail = outcomes.filter((one) => one.method === method && one.startMs > endMs - TAIL_MS);
    const times = tail.map((one) => (one.isOk ? one.endMs - one.startMs : Infinity));
    return ascending(times)[times.length >> 1];
  };
  const puts = outcomes.filter((one) => one.isOk && one.method === 'Put' && one.endMs > fromMs);
  const times = ascending([fromMs, endMs, ...puts.map((one) => one.endMs)]);
  return {
    [GAP]: Math.max(...times.slice(1).map((timeMs, i) => timeMs - times[i])),
    [FAILED]: outcomes.filter(({ isOk }) => !isOk).length,
    [PUT]: median('Put'),
    [READ]: median('Range'),
  };
}

function sceneOf(fault: Fault, size: number): Scene {
  return async (kind, folder) => {
    const [binary, ...leadingArgs] = kind.command;
    const cluster = await foundersIn(folder, { binaries: Array(size).fill(binary), leadingArgs });
    const proxies = new PeerProxies(cluster);
    try {
      if (fault.delayMs !== undefined) await proxies.open();
      await cluster.start(kind.flags);
      const leader = await cluster.leader();
      const [follower] = cluster.members.filter((member) => member !== leader);
      const stage = { kind, leader, entry: fault.isAtLeader ? leader : follower };
      let [fromMs, endMs] = [0, 0];
      const outcomes = await steadyRequests(stage.entry.clientUrl, async () => {
        await pause(WARM_UP_MS);
        fromMs = performance.now();
        proxies.delayMs = (ends) => fault.delayMs?.(ends, stage) ?? 0;
        await fault.inject?.(stage);
        await pause(fault.seconds * 1000);
        endMs = performance.now();
      });
      const figures = Object.entries(figuresOf(outcomes, fromMs, endMs));
      return { [fault.row]: Object.fromEntries(figures.filter(([name]) => name in fault.marks)) };
    } finally {
      await cluster.kill9();
      proxies.close();
    }
  };
}

const { values } = parseFlags({
  options: { ...SCENE_OPTIONS, rounds: { type: 'string', default: '5' } },
});
const all = [3, 5].flatMap((size) =>
  Object.entries(FAULTS).map(([name, fault]) => {
    const row = size === 3 ? fault.row : `${fault.row}, 5 members`;
    return { ...fault, size, name: `${name}-${size}`, row };
  }),
);
const marks = all.flatMap(({ row, marks }) =>
  Object.entries(marks).map(([name, mark]) => [`${row}: ${name}`, mark]),
);
await runScenes(
  {
    script: 'faults',
    scenes: Object.fromEntries(all.map((one) => [one.name, sceneOf(one, one.size)])),
    rows: all.map(({ row }) => row),
    marks: Object.fromEntries(marks),
    isUnprobed: true,
    rounds: Number(values.rounds),
  },
  values,
);
