// One seed of bursts: thousands of writes arrive at once on a cluster with slow disks, and the leader
// changes meanwhile. Callers without a deadline must all be served, once and in order. A write that is
// rejected must not be applied. Renewals, reads and another client's writes must continue.

import { Errors } from '../../base/errors.js';
import type { Client } from '../../client/client.js';
import type { Prng } from '../../host/prng.js';
import { ClientCluster, type ClusterMember } from '../client-cluster.js';
import type { SimulationResult } from '../simulation.js';
import { demand, violation } from '../violation.js';

const MIB = 1_048_576;
/** That of a member with a memory limit of 128 MiB. */
const SMALL_BUDGET_BYTES = 32 * MIB;
const SESSION_SECONDS = 10;
/** A few WAL writes and an election. The bursts take longer. */
const BYSTANDER_MS = 12_000;
const TRANSFER_MS = 5000;
const LIMIT_MS = 300_000;

interface Burst {
  readonly prefix: string;
  readonly count: number;
  readonly valueBytes: number;
  readonly isTxn: boolean;
  readonly timeoutMs: number;
}

const BURSTS: readonly Burst[] = [
  { prefix: 'puts/', count: 9000, valueBytes: 10, isTxn: false, timeoutMs: Infinity },
  { prefix: 'txns/', count: 3000, valueBytes: 500, isTxn: true, timeoutMs: Infinity },
  { prefix: 'large/', count: 500, valueBytes: 70_000, isTxn: false, timeoutMs: Infinity },
  { prefix: 'hasty/', count: 4000, valueBytes: 5000, isTxn: false, timeoutMs: 4000 },
];

export async function simulateBursts(options: {
  readonly seed: number;
  readonly print?: (line: string) => void;
}): Promise<SimulationResult> {
  const cluster = new ClientCluster(options.seed, options.print);
  const bursts = [0, 1].map((offset) => BURSTS[(options.seed + offset) % BURSTS.length]);
  const result = await cluster.simulate(() => run(cluster, bursts), LIMIT_MS);
  const operations = bursts.reduce((sum, { count }) => sum + count, 0);
  return { ...result, seam: 'network', operations, faults: 2, watched: 0 };
}

async function run(cluster: ClientCluster, bursts: readonly Burst[]): Promise<void> {
  const prng = cluster.world.streams.process;
  cluster.diskLatencyUsMax = 4000;
  cluster.memberOptions = { walSegmentBytes: 16 * MIB, heldRequestsBytes: SMALL_BUDGET_BYTES };
  await cluster.start(3);
  const survivors = cluster.members.filter((member) => member !== cluster.leader());
  const crashes = prng.chance(1, 2);
  const targets = crashes ? survivors : cluster.members;
  const connect = (name: string, { endpoint }: ClusterMember): Client =>
    cluster.newClient(name, { endpoints: endpoint, timeoutMs: Infinity });
  const delayUs = prng.between(50_000, 400_000);
  for (const member of cluster.members)
    member.diskDelayUs = (path) => (path.includes('/wal/') ? delayUs : 0);
  // Each on its own member, because two of these bursts exceed one budget.
  const first = prng.below(targets.length);
  const runs = bursts.map(async (burst, i) => {
    const member = targets[(first + i) % targets.length];
    const client = connect(burst.prefix, member);
    const session = await client.openSession({ ttlSeconds: SESSION_SECONDS });
    let isOver = false;
    const other = connect(`beside ${burst.prefix}`, member);
    const bystander = keepWorking(cluster, client, other, () => isOver);
    const outcomes = await send(client, burst);
    isOver = true;
    await bystander;
    demand(!session.signal.aborted, `the session beside ${burst.prefix} has ended`);
    await verify(client, burst, outcomes);
  });
  await Promise.all([...runs, changeLeader(cluster, prng, crashes)]);
}

async function changeLeader(cluster: ClientCluster, prng: Prng, crashes: boolean): Promise<void> {
  await cluster.sleep(prng.between(500, 2500));
  const leader = cluster.leader();
  if (crashes) {
    await cluster.destroy(leader);
    return;
  }
  const { rpc } = cluster.newClient('operator', { endpoints: leader.endpoint });
  const { members } = await rpc.cluster.memberList({});
  const { name } = cluster.follower();
  const targetId = members.find((member) => member.name === name)?.id;
  // A transfer to a follower that is far behind may time out.
  await rpc.maintenance.moveLeader({ targetId }, { timeoutMs: TRANSFER_MS }).catch(() => undefined);
}

/** The error message of each write; empty if it succeeded. */
function send({ rpc }: Client, burst: Burst): Promise<string[]> {
  const value = new Uint8Array(burst.valueBytes);
  const options = { timeoutMs: burst.timeoutMs };
  const write = async (key: string): Promise<void> => {
    if (!burst.isTxn) {
      await rpc.kv.put({ key, value }, options);
      return;
    }
    const compare = [{ key, target: 2, modRevision: 0 }];
    const success = [{ requestPut: { key, value } }];
    const failure = [{ requestRange: { key } }];
    const { succeeded } = await rpc.kv.txn({ compare, success, failure }, options);
    demand(succeeded, `${key} was created twice`);
  };
  const outcomeOf = (i: number): Promise<string> =>
    write(keyOf(burst, i)).then(
      () => '',
      (error: Error) => error.message,
    );
  return Promise.all(Array.from({ length: burst.count }, (_, i) => outcomeOf(i)));
}

function keyOf({ prefix }: Burst, i: number): string {
  return prefix + String(i).padStart(5, '0');
}

async function keepWorking(
  cluster: ClientCluster,
  loaded: Client,
  other: Client,
  isOver: () => boolean,
): Promise<void> {
  const options = { timeoutMs: BYSTANDER_MS };
  while (!isOver()) {
    const work = [loaded.kv.get('health', options), other.rpc.kv.put({ key: 'other' }, options)];
    await Promise.all(work).catch((error: Error) => violation(`a bystander: ${error.message}`));
    await cluster.sleep(200);
  }
}

async function verify({ rpc }: Client, burst: Burst, outcomes: readonly string[]): Promise<void> {
  const range = { key: burst.prefix, rangeEnd: `${burst.prefix}z`, keysOnly: true };
  const { kvs } = await rpc.kv.range(range);
  const stored = new Map(kvs.map((kv) => [kv.key, kv]));
  let lastRevision = 0;
  for (const [i, outcome] of outcomes.entries()) {
    const key = keyOf(burst, i);
    const kv = stored.get(key);
    demand(outcome === '' || burst.timeoutMs < Infinity, `${key} failed: ${outcome}`);
    demand(outcome !== '' || kv !== undefined, `${key} was acknowledged, and is missing`);
    if (kv === undefined) continue;
    demand(!outcome.includes(Errors.tooManyRequests.message), `${key} was rejected, and applied`);
    demand(kv.version === 1, `${key} was applied ${kv.version} times`);
    // Larger requests are interleaved on the connection.
    demand(burst.valueBytes > 100 || kv.modRevision > lastRevision, `${key} overtook a write`);
    lastRevision = kv.modRevision;
  }
  demand(stored.size > 0, `no write of ${burst.prefix} was served`);
}
