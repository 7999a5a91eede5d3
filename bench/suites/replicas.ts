// `npm run bench -- replicas [--seconds 6] [--reads 10000] [--writes 20] [--batch 20ms]`: the CPU of the
// leader of three voters while it serves 10,000 watchers and linearizable reads itself, and while 1, 2
// and 4 read replicas serve them. Requests arrive at fixed rates, and the writes always go to the leader.

import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { Client } from '../../src/client/client.js';
import { createNodeHost } from '../../src/host/node/node-host.js';
import { statusOf } from '../../test/harness/cluster-processes.js';
import type { MemberProcess } from '../../test/harness/member-process.js';
import { type ClusterProcesses, threeMembersIn } from '../../test/harness/cluster-processes.js';
import { eventually } from '../../test/harness/eventually.js';
import { OUR_ETCD } from '../../test/harness/oracles.js';
import { dataFolder, parseFlags } from '../load/command-line.js';
import { Latencies } from '../load/latencies.js';
import { OpenLoad } from '../load/open-load.js';
import { processCpuMs } from '../load/process-figures.js';
import { RANGE_ONE } from '../load/requests.js';
import { WatchClients } from '../load/watch-client.js';

/** Each client has a connection and ten watch streams over two keys, so a put causes 5,000 events. */
const WATCH_CLIENTS = 1000;
const KEYS = Array.from({ length: 10 }, (_, i) => `watched/${i % 2}`);
/** Fits the listen backlog. */
const CONNECTS_AT_ONCE = 125;
const READ_CONNECTIONS = 40;
const VALUE = 'v'.repeat(256);
const FLAGS = ['--max-learners=4', '--election-timeout=5000'];

const { values: flags } = parseFlags({
  options: {
    seconds: { type: 'string', default: '6' },
    reads: { type: 'string', default: '10000' },
    writes: { type: 'string', default: '20' },
    batch: { type: 'string', default: '20ms' },
  },
});
const durationMs = Number(flags.seconds) * 1000;
const host = createNodeHost({ onFatal: assert.ifError });

/** Returns the percentage of one core that the member uses during the next interval. */
async function cpuPercent({ pid = 0 }: MemberProcess): Promise<number> {
  const [cpuMs, startMs] = [processCpuMs(pid), performance.now()];
  await pause(durationMs);
  return (100 * (processCpuMs(pid) - cpuMs)) / (performance.now() - startMs);
}

/** Spreads the watchers and reads over `servers`. */
async function measure(leader: MemberProcess, servers: readonly MemberProcess[]) {
  const watchers = new WatchClients(host);
  for (let batch = 1; batch <= WATCH_CLIENTS / CONNECTS_AT_ONCE; batch++) {
    const { clientPort } = servers[batch % servers.length];
    for (const socket of await watchers.connectAll(clientPort, CONNECTS_AT_ONCE)) {
      for (const key of KEYS) watchers.watch(socket, [{ key }]);
    }
    await eventually(() => assert.equal(watchers.created, batch * CONNECTS_AT_ONCE * KEYS.length));
  }
  const latencies = new Latencies();
  const answered = (code: number, tookMs: number): void => {
    assert.equal(code, 0, 'a read failed');
    latencies.add(tookMs);
  };
  const loads = servers.map(
    ({ clientPort }) =>
      new OpenLoad(clientPort, {
        connections: READ_CONNECTIONS / servers.length,
        perSecond: Number(flags.reads) / servers.length,
        request: RANGE_ONE,
        tally: { answered, lost: assert.fail },
      }),
  );
  await pause(durationMs / 2);
  latencies.reset();
  watchers.events = 0;
  const cpu = await cpuPercent(leader);
  const rates = [latencies.count, watchers.events].map((count) =>
    Math.round((1000 * count) / durationMs),
  );
  const percentiles = [0.5, 0.99].map((share) => latencies.percentileMs(share).toFixed(1));
  for (const each of [...loads, watchers]) each.close();
  return { cpu, cells: [...rates, ...percentiles] };
}

/** Returns a function that stops the writes. */
function startWrites(client: Client): () => Promise<unknown> {
  const startMs = performance.now();
  const puts: Promise<unknown>[] = [];
  const timer = setInterval(() => {
    const due = ((performance.now() - startMs) * Number(flags.writes)) / 1000;
    while (puts.length < due) puts.push(client.kv.put(KEYS[puts.length % KEYS.length], VALUE));
  }, 2);
  return () => {
    clearInterval(timer);
    return Promise.all(puts);
  };
}

async function run(cluster: ClusterProcesses): Promise<void> {
  await cluster.start(FLAGS);
  await cluster.lead('a');
  const [leader] = cluster.members;
  const { raftTerm } = await statusOf(leader);
  const client = new Client({ endpoints: leader.clientUrl, timeoutMs: 60_000 });
  // Also lets V8 optimize the write path before the first row.
  const warmAtMs = performance.now() + durationMs;
  while (performance.now() < warmAtMs) await client.kv.put('a', VALUE);
  const stopWrites = startWrites(client);
  console.log(
    '| Replicas | Leader CPU, writes only | With watchers and reads | Cut | reads/s | events/s | Read p50 ms | p99 ms |',
  );
  console.log('|---|---|---|---|---|---|---|---|');
  const replicas: MemberProcess[] = [];
  const rows: { readonly writesOnly: number; readonly cpu: number }[] = [];
  for (const count of [0, 1, 2, 4]) {
    while (replicas.length < count) {
      const replica = ['--read-replica', `--read-replica-batch-interval=${flags.batch}`];
      replicas.push(await cluster.join(`r${replicas.length}`, [...FLAGS, ...replica]));
    }
    const writesOnly = await cpuPercent(leader);
    const { cpu, cells } = await measure(leader, count === 0 ? [leader] : replicas);
    rows.push({ writesOnly, cpu });
    const shares = [writesOnly, cpu, 100 * (1 - cpu / rows[0].cpu)].map(
      (share) => `${share.toFixed(1)}%`,
    );
    console.log(`| ${[count, ...shares, ...cells].join(' | ')} |`);
  }
  // The first row includes V8's compilation, so the cost per replica needs a baseline of its own.
  for (const member of await client.members.list()) {
    if (member.isLearner) await client.members.remove(member);
  }
  await Promise.all(replicas.map((replica) => replica.kill9()));
  const baseline = await cpuPercent(leader);
  console.log(`Leader CPU, writes only, after removing the replicas: ${baseline.toFixed(1)}%`);
  await stopWrites();
  client.close();
  assert.equal((await statusOf(leader)).raftTerm, raftTerm, 'the leader changed');
  // An average that includes the first replica, which is the most expensive.
  const four = rows[3];
  for (const [name, cpu] of [
    ['idle', four.writesOnly],
    ['busy', four.cpu],
  ] as const) {
    const each = (cpu - baseline) / 4;
    console.log(
      `Leader CPU per ${name} replica: ${each.toFixed(2)}%; linear estimate for 50: ${(baseline + 50 * each).toFixed(0)}%`,
    );
  }
}

const folder = dataFolder();
const cluster = await threeMembersIn(folder, OUR_ETCD);
// A failed check in a socket callback ends the process without unwinding.
process.prependListener('exit', () => void cluster.kill9());
await run(cluster);
await cluster.kill9();
host.close();
