// One tenant exhausts each resource, in a random order and through all members. Its quiet neighbour
// must have no failed request, and must keep its history and its session.

import { latin1 } from '../../base/bytes.js';
import type { Client } from '../../client/client.js';
import type { MemberOptions } from '../../config/member-options.js';
import type { ClientCluster } from '../client-cluster.js';
import { violation } from '../violation.js';

const MIB = 1_048_576;
export const SMALL_BUDGETS: Partial<MemberOptions> = {
  quotaBackendBytes: 4 * MIB,
  watchersBytes: MIB / 4,
  unreadResponsesBytes: 2 * MIB,
};
const LIMITS = { maxBytes: MIB / 4, maxKeys: 20, maxRps: 40 };
const LARGE_VALUE = new Uint8Array(30_000);
const ROUNDS_MAX = 200;

interface Abuse {
  /** Requests in flight on each member. */
  readonly count: number;
  /** The error that shows that the resource has run out for this tenant. */
  readonly ending: RegExp;
  request(client: Client): Promise<unknown>;
}

const ABUSES: Readonly<Record<string, Abuse>> = {
  history: { count: 2, ending: /too full/, request: ({ kv }) => kv.put('large', LARGE_VALUE) },
  rate: {
    count: 100,
    ending: /max-rps/,
    request: ({ kv }) => kv.delete('none', { timeoutMs: 2000 }),
  },
  watchers: { count: 5, ending: /too many requests/, request: openLargeWatcher },
  leases: { count: 4, ending: /leases used|too full/, request: (client) => client.grantLease(600) },
};

export async function runNoisyTenant(
  cluster: ClientCluster,
  connect: (user: string, member: number) => Client,
): Promise<void> {
  const { auth, tenant } = connect('root', 0).rpc;
  for (const name of ['noisy', 'quiet']) {
    await auth.userAdd({ name, password: name });
    await tenant.tenantAdd({ name, ...(name === 'noisy' && LIMITS) });
    await tenant.tenantAddUser({ name, user: name });
  }
  const noisy = cluster.members.map((_, i) => connect('noisy', i));
  let isOver = false;
  const misbehave = async (): Promise<void> => {
    await leaveListsUnread(cluster, noisy);
    const names = Object.keys(ABUSES);
    while (names.length > 0) {
      const [name] = names.splice(cluster.world.streams.config.below(names.length), 1);
      await exhaust(name, noisy);
      await cluster.sleep(1500);
    }
    isOver = true;
  };
  const neighbours = cluster.members.map(({ name }, i) =>
    workQuietly(cluster, connect('quiet', i), name, () => isOver).catch((error: Error) =>
      violation(`the quiet tenant failed on ${name}: ${error.message}`),
    ),
  );
  await Promise.all([misbehave(), ...neighbours]);
}

async function exhaust(name: string, clients: readonly Client[]): Promise<void> {
  const { count, ending, request } = ABUSES[name];
  const exhaustOn = async (client: Client): Promise<void> => {
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const outcomes = await Promise.allSettled(
        Array.from({ length: count }, () => request(client)),
      );
      if (outcomes.some((one) => one.status === 'rejected' && ending.test(one.reason.message)))
        return;
    }
    violation(`the noisy tenant met no limit on its ${name}`);
  };
  await Promise.all(clients.map(exhaustOn));
}

async function openLargeWatcher({ rpc }: Client): Promise<void> {
  const { value } = await rpc.watch.watch({ createRequest: { key: 'k'.repeat(5000) } }).next();
  if (value?.canceled) throw new Error(value.cancelReason);
}

/** Requests more than the budget for unread responses from one member, which then cannot send them. */
async function leaveListsUnread(cluster: ClientCluster, noisy: readonly Client[]): Promise<void> {
  for (let i = 0; i < 5; i++) await noisy[0].kv.put(`listed${i}`, LARGE_VALUE);
  const { name, endpoint } = cluster.members[cluster.world.streams.config.below(noisy.length)];
  const account = { user: 'noisy', password: 'noisy' };
  const lister = cluster.newClient('lister', { account, endpoints: endpoint });
  await lister.kv.get('login');
  cluster.network.cut(name, 'lister');
  const lists = Array.from({ length: 40 }, () => lister.kv.list({ prefix: '' }));
  const outcomes = Promise.allSettled(lists);
  await cluster.sleep(2000);
  lister.close();
  cluster.network.mend(name, 'lister');
  await outcomes;
}

/** Uses `rpc`, so that no retry of the library hides a failure. */
async function workQuietly(
  cluster: ClientCluster,
  client: Client,
  key: string,
  isOver: () => boolean,
): Promise<void> {
  const { kv, lease, watch } = client.rpc;
  const { revision } = await client.kv.put(key, 'first');
  const session = await client.openSession({ ttlSeconds: 3 });
  while (!isOver()) {
    const events = watch.watch({ createRequest: { key } });
    const { value: created } = await events.next();
    if (created?.canceled) violation(created.cancelReason);
    const { id } = await lease.leaseGrant({ ttl: 60 });
    await kv.put({ key, value: 'v'.repeat(100), lease: id });
    if (!(await events.next()).value?.events.length) violation('it missed an event');
    events.cancel();
    await kv.range({ key: '\0', rangeEnd: '\0' });
    await lease.leaseRevoke({ id });
    const { kvs } = await kv.range({ key, revision });
    if (latin1(kvs[0].value) !== 'first') violation('its history has changed');
    await cluster.sleep(700);
  }
  if (session.signal.aborted) violation('its session has ended');
}
