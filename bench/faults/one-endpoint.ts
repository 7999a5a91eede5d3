// The fault scenarios with a client of one member, which sends puts and reads without retries.

import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import type { MemberProcess } from '../../test/harness/member-process.js';
import { type Outcome, steadyRequests } from '../../test/harness/protocols/steady-requests.js';
import type { Figures, Marks } from '../load/figures-table.js';
import { FAILED, figuresOf, GAP, type Period } from './observations.js';
import { onStage, type Scenario, type Stage, type StageOptions, slowDisk } from './stage.js';

interface Fault {
  readonly row: string;
  readonly isAtLeader?: boolean;
  readonly seconds: number;
  /** The grpc-timeout of each request. */
  readonly timeout?: string;
  /** `entry` is the client's member. */
  inject?(stage: Stage, entry: MemberProcess): unknown;
  delayMs?(ends: readonly MemberProcess[], stage: Stage): number;
  /** Also selects the figures. */
  readonly marks: Marks;
}

const [PUT, READ] = ['put p50, ms', 'read p50, ms'];
const WARM_UP_MS = 1000;
/** Latencies are those of the end of a run. */
const TAIL_MS = 2000;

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
  pause: {
    row: 'paused follower',
    inject: async ({ follower: { pid = assert.fail() } }) => {
      process.kill(pid, 'SIGSTOP');
      await pause(6000);
      process.kill(pid, 'SIGCONT');
    },
    // Every request has time left after the pause.
    ...{ timeout: '14S', seconds: 2, marks: { [GAP]: {}, [FAILED]: { ours: 0 } } },
  },
  'leader-disk': { row: 'slow disk, leader', isAtLeader: true, ...DISK },
  'follower-disk': { row: 'slow disk, follower', ...DISK },
  cut: {
    row: 'cut link',
    delayMs: (ends, { leader, follower }) =>
      ends.includes(leader) && ends.includes(follower) ? Infinity : 0,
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

function requestFigures(outcomes: readonly Outcome[], { fromMs, endMs }: Period): Figures {
  const ascending = (values: number[]): number[] => values.sort((a, b) => a - b);
  const median = (method: Outcome['method']): number => {
    const tail = outcomes.filter((one) => one.method === method && one.startMs > endMs - TAIL_MS);
    const times = tail.map((one) => (one.isOk ? one.endMs - one.startMs : Infinity));
    return ascending(times)[times.length >> 1];
  };
  const puts = outcomes.filter(({ method }) => method === 'Put');
  return {
    [GAP]: figuresOf({ puts, eventsMs: {} }, { fromMs, endMs })[GAP],
    [FAILED]: outcomes.filter(({ isOk }) => !isOk).length,
    [PUT]: median('Put'),
    [READ]: median('Range'),
  };
}

async function measure(fault: Fault, stage: Stage): Promise<Figures[]> {
  let [fromMs, endMs] = [0, 0];
  const entry = fault.isAtLeader ? stage.leader : stage.follower;
  const outcomes = await steadyRequests(
    entry.clientUrl,
    async () => {
      await pause(WARM_UP_MS);
      fromMs = performance.now();
      stage.proxies.delayMs = (ends) => fault.delayMs?.(ends, stage) ?? 0;
      await fault.inject?.(stage, entry);
      await pause(fault.seconds * 1000);
      endMs = performance.now();
    },
    fault.timeout,
  );
  return [requestFigures(outcomes, { fromMs, endMs })];
}

/** Three members, and a client of a follower. */
export function killLeader(options: StageOptions): Promise<Figures[]> {
  return onStage(options, measureKill);
}

export function measureKill(stage: Stage): Promise<Figures[]> {
  return measure(FAULTS.kill, stage);
}

function scenarioOf(fault: Fault, size: number): Scenario {
  const hasProxies = fault.delayMs !== undefined;
  return {
    rows: { [size === 3 ? fault.row : `${fault.row}, 5 members`]: fault.marks },
    run: (options) => onStage({ ...options, size, hasProxies }, (stage) => measure(fault, stage)),
  };
}

export const ONE_ENDPOINT: Readonly<Record<string, Scenario>> = Object.fromEntries(
  [3, 5].flatMap((size) =>
    Object.entries(FAULTS).map(([name, fault]) => [`${name}-${size}`, scenarioOf(fault, size)]),
  ),
);
