// `npm run bench -- false-alarms`: one cluster for each condition that must not move the leadership or
// the clients, all at the same time, each with a clientv3 on all endpoints. Fails on an election, a
// transfer, a failed request or an ended watch stream. Needs Go, strace, iptables and network namespaces.
//
//   --minutes N     10
//   --rows a,b      only these conditions
//   --flags FLAGS   for the members, such as --flags=--fast-failover=false
//   --peer PATH     also runs each condition on Go etcd, which cannot fail the run

import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { availableParallelism } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { Client } from '../../src/client/client.js';
import { statusOf } from '../../test/harness/cluster-processes.js';
import { findInteropProgram } from '../../test/harness/oracles.js';
import type { SeveredNetwork } from '../../test/harness/protocols/severed-network.js';
import { findGoClient, startGoClient } from '../faults/go-client.js';
import { Machines } from '../faults/machines.js';
import { onStage, type Stage, slowDisk } from '../faults/stage.js';
import { dataFolder, parseFlags, selectScenarios } from '../load/command-line.js';
import { kindsOf } from '../load/scene-bench.js';

interface Condition {
  readonly hasProxies?: boolean;
  /** TCP itself stalls or loses requests, so only the actions of fast failover fail the run. */
  readonly isDisruptive?: boolean;
  /** The leader's connections stall for seconds, so it is right to hand over. */
  readonly mayHandOver?: boolean;
  /** The condition breaks the connections that carry a follower's proposals. */
  readonly isAtLeader?: boolean;
  network?(): Promise<SeveredNetwork>;
  inject?(stage: Stage, network?: SeveredNetwork): unknown;
}

/** These follow from Raft's own timeouts or hide a delay. Any other action is a false alarm. */
const PASSIVE_ACTIONS = ['leader-timed-out', 'proposals-repeated', 'wal-slow'];

const loss = (role: 'leader' | 'follower', percent: number): Condition => ({
  isDisruptive: percent > 5,
  mayHandOver: percent > 5 && role === 'leader',
  network: () => machines.plugThree(),
  inject: (stage, network) => network?.lose(stage.cluster.members.indexOf(stage[role]), percent),
});

const CONDITIONS: Readonly<Record<string, Condition>> = {
  cpu: {
    inject: async ({ leader, programs }) => {
      for (let i = 0; i < availableParallelism(); i++)
        programs.start('sh', ['-c', 'while :; do :; done']);
      await using client = new Client({ endpoints: leader.clientUrl, timeoutMs: 30_000 });
      await Promise.all(Array.from({ length: 200 }, () => repeat(() => client.kv.get('k'))));
    },
  },
  'slow-disks': {
    inject: (stage) => Promise.all(stage.cluster.members.map((one) => slowDisk(stage, one))),
  },
  'follower-loss-5': loss('follower', 5),
  'follower-loss-25': loss('follower', 25),
  'leader-loss-5': loss('leader', 5),
  'leader-loss-25': loss('leader', 25),
  pauses: {
    inject: ({ leader: { pid = assert.fail() } }) =>
      repeat(async () => {
        await pause(1000 + 2000 * Math.random());
        process.kill(pid, 'SIGSTOP');
        await pause(500);
        process.kill(pid, 'SIGCONT');
      }),
  },
  jitter: {
    network: () =>
      machines.plugThree([5, 15, 30].map((ms) => [cable, `-delay=${ms}ms`, '-jitter=8ms'])),
  },
  'uneven-delays': {
    hasProxies: true,
    inject: ({ leader, follower, proxies }) => {
      proxies.delayMs = (ends) =>
        ends.includes(leader) ? (ends.includes(follower) ? 40 : 70) : 15;
    },
  },
  'restarting-proxies': {
    hasProxies: true,
    isAtLeader: true,
    inject: ({ cluster, proxies }) =>
      repeat(async (round) => {
        await pause(3000);
        const restarted = cluster.members.filter((_, at) => (1 + (round % 7)) & (1 << at));
        for (const member of restarted) proxies.stop(member);
        await pause(10 + 70 * (round % 5));
        for (const member of restarted) await proxies.start(member);
      }),
  },
};

async function repeat(step: (round: number) => Promise<unknown>): Promise<void> {
  const endMs = performance.now() + durationMs;
  for (let round = 0; performance.now() < endMs; round++) await step(round);
}

async function measure(name: string, stage: Stage, network?: SeveredNetwork): Promise<void> {
  const { inject, isDisruptive, mayHandOver, isAtLeader } = CONDITIONS[name];
  const { members } = stage.cluster;
  const term = async (): Promise<number> =>
    Math.max(...(await Promise.all(members.map(statusOf))).map((it) => Number(it.raftTerm)));
  const client = await startGoClient(stage, {
    rate: 5,
    members: isAtLeader ? [stage.leader] : members,
  });
  const firstTerm = await term();
  const offsets = members.map(({ logBytes }) => logBytes);
  await Promise.all([inject?.(stage, network), pause(durationMs)]);
  const { puts, endedStreams } = await client.finish();
  const elections = (await term()) - firstTerm;
  const log = members.map((member, at) => member.logFrom(offsets[at])).join('');
  const transfers = log.match(/received MsgTimeoutNow/g)?.length ?? 0;
  const alarms = [...log.matchAll(/^.*"action":"(\w+-[\w-]+)".*/gm)].filter(
    ([, action]) =>
      !PASSIVE_ACTIONS.includes(action) && !(mayHandOver && /^(links?|appends)-/.test(action)),
  );
  const failed = puts.filter(({ isOk }) => !isOk).length;
  const isOurs = stage.kind.name === 'ours';
  console.log(
    `${name}${isOurs ? '' : ' (Go etcd)'}: ${elections} elections, ${transfers} transfers, ` +
      `${alarms.length} alarms, ${failed} of ${puts.length} puts failed, ${endedStreams} watch streams ended`,
  );
  for (const [line] of alarms) console.log(`  ${line}`);
  const disruptions = isDisruptive ? 0 : elections + failed + endedStreams;
  if (isOurs && alarms.length + disruptions > 0) process.exitCode = 1;
}

const text = { type: 'string' } as const;
const { values } = parseFlags({
  options: { minutes: { ...text, default: '10' }, rows: text, flags: text, peer: text },
});
const durationMs = Number(values.minutes) * 60_000;
assert.ok(durationMs > 0, '--minutes must be positive');
const names = selectScenarios(values.rows, Object.keys(CONDITIONS));
findGoClient();
const cable = names.includes('jitter') ? (findInteropProgram('cable') ?? '') : '';
const machines = new Machines();

// The clusters start one after another, and the conditions begin when all of them serve.
const signals = new EventEmitter().setMaxListeners(0);
const runs: Promise<void>[] = [];
for (const name of names)
  for (const kind of kindsOf(values, false)) {
    const network = await CONDITIONS[name].network?.();
    const options = { ...CONDITIONS[name], kind, folder: dataFolder(), network };
    const run = onStage(options, async (stage) => {
      signals.emit('serving');
      await once(signals, 'begin');
      await measure(name, stage, network);
    });
    runs.push(run);
    await Promise.race([run, once(signals, 'serving')]);
  }
signals.emit('begin');
await Promise.all(runs);
