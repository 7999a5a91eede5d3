// `npm run bench -- false-alarms`: one cluster for each condition that must not move the leadership, all
// at the same time. Fails if a term changes. The slow disks need strace.
//
//   --minutes N   10

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { Client } from '../../src/client/client.js';
import { foundersIn, statusOf } from '../../test/harness/cluster-processes.js';
import { delayCalls } from '../../test/harness/disks/disk-fault.js';
import type { MemberProcess } from '../../test/harness/member-process.js';
import { OUR_ETCD } from '../../test/harness/oracles.js';
import { PeerProxies } from '../../test/harness/protocols/peer-proxies.js';
import { dataFolder, parseFlags } from '../load/command-line.js';

/** The leader comes first. */
type Condition = (
  members: MemberProcess[],
  proxies: PeerProxies,
  client: Client,
) => Promise<unknown>;

const { values } = parseFlags({ options: { minutes: { type: 'string', default: '10' } } });
assert.ok(Number(values.minutes) > 0, '--minutes must be positive');
const ending = new AbortController();

async function repeat(step: (round: number) => Promise<unknown>): Promise<void> {
  for (let round = 0; !ending.signal.aborted; round++) await step(round);
}

const CONDITIONS: Readonly<Record<string, Condition>> = {
  'CPU saturation': (_members, _proxies, { kv }) =>
    Promise.all(Array.from({ length: 200 }, () => repeat(() => kv.get('k')))),
  'equally slow disks': async (members) => {
    const fault = { calls: 'fdatasync,pwrite64,pwritev', paths: [] };
    for (const { pid = 0 } of members)
      await delayCalls({ after: () => undefined }, pid, fault, 300);
  },
  'uneven wide-area delays': async ([leader, near], proxies) => {
    proxies.delayMs = (ends) => (ends.includes(leader) ? (ends.includes(near) ? 40 : 70) : 15);
  },
  'restarting proxies': (members, proxies) =>
    repeat(async (round) => {
      await pause(3000);
      const restarted = members.filter((_, at) => (1 + (round % 7)) & (1 << at));
      for (const member of restarted) proxies.stop(member);
      await pause(10 + 70 * (round % 5));
      for (const member of restarted) await proxies.start(member);
    }),
};

const runs: (() => Promise<void>)[] = [];
for (const [name, condition] of Object.entries(CONDITIONS)) {
  const cluster = await foundersIn(join(dataFolder(), 'data'), {
    binaries: Array(3).fill(OUR_ETCD),
  });
  process.prependListener('exit', () => void cluster.kill9());
  const proxies = new PeerProxies(cluster);
  await proxies.open();
  await cluster.start();
  runs.push(async () => {
    const leader = await cluster.leader();
    const term = async (): Promise<number> => Number((await statusOf(leader)).raftTerm);
    const firstTerm = await term();
    await using client = new Client({ endpoints: leader.clientUrl, timeoutMs: 30_000 });
    const members = [leader, ...cluster.members.filter((member) => member !== leader)];
    const writes = repeat(() => client.kv.put('k', 'v').then(() => pause(200)));
    await Promise.all([writes, condition(members, proxies, client)]);
    const elections = (await term()) - firstTerm;
    console.log(`${name}: ${elections} elections, ${(await client.kv.get('k'))?.version} puts`);
    if (elections > 0) {
      process.exitCode = 1;
      for (const { logText } of members) console.log(logText.match(/.*"action".*/g) ?? []);
    }
    await cluster.kill9();
    proxies.close();
  });
}
setTimeout(() => ending.abort(), Number(values.minutes) * 60_000);
await Promise.all(runs.map((run) => run()));
