// The facts for which a member reads its whole database: its hashes, and the size of the keys.

import { setTimeout as sleep } from 'node:timers/promises';
import { utf8 } from '../../../base/bytes.js';
import { hex } from '../../../base/units.js';
import type { Client } from '../../../client/client.js';
import { servingVoters } from '../../../client/admin/doctor/commands.js';
import type {
  HashFacts,
  MemberFacts,
  MemberHash,
  UsageFacts,
} from '../../../client/admin/doctor/facts.js';
import { collectHashes } from '../../../client/admin/doctor/hashes.js';
import { parseHash } from '../../../server/maintenance/peer-hashes.js';
import type { Invocation } from '../invocation.js';
import { measure } from '../key-usage.js';
import type { ReadRange } from '../../../transfer/key-scan.js';
import { fetchText, reasonOf } from './probe.js';

export interface ReachedCluster {
  readonly call: Invocation;
  readonly clusterId: bigint | undefined;
  readonly members: readonly MemberFacts[];
  /** Of the members that served their status, by ID. */
  readonly clients: ReadonlyMap<string, Client>;
}

/** Unless --command-timeout is given. */
const HASH_TIMEOUT_MS = 120_000;
const PAUSE_MS = 1000;

export function readHashes(cluster: ReachedCluster): Promise<HashFacts> {
  const hash = (member: MemberFacts, revision: number): Promise<MemberHash | string> =>
    hashOf(cluster, member, revision);
  return collectHashes(cluster.members, { hash, pause: () => sleep(PAUSE_MS) });
}

/** Undefined unless it covers all keys. */
export async function readUsage(cluster: ReachedCluster): Promise<UsageFacts | undefined> {
  const voters = servingVoters(cluster.members).filter(({ id }) => cluster.clients.has(id));
  const member = voters.find(({ isEtcdTs }) => isEtcdTs) ?? voters.at(0);
  const client = member && cluster.clients.get(member.id);
  if (client === undefined) return undefined;
  try {
    // This fails without the root role. Other users see only some of the keys.
    await client.rpc.auth.roleList({}, cluster.call.limit);
    const query = { prefix: '', depth: 1, limit: 1, top: 1 };
    const read: ReadRange = (request) => client.rpc.kv.range(request, cluster.call.limit);
    const { total, hasHistory } = await measure(cluster.call, client, read, query);
    return total && { ...total, historyBytes: hasHistory ? total.historyBytes : undefined };
  } catch (error) {
    cluster.call.warn(`Warning: cannot measure the keys: ${reasonOf(error)}`);
    return undefined;
  }
}

/** A learner rejects HashKV and a login needs a quorum, so the peer URL is the fallback. */
async function hashOf(
  { call, clients, clusterId }: ReachedCluster,
  { id, status, peerUrls = [] }: MemberFacts,
  revision: number,
): Promise<MemberHash | string> {
  // A member without a status may be frozen.
  const isPatient = status !== undefined && !call.flags.isGiven('command-timeout');
  const limit = isPatient ? { timeoutMs: HASH_TIMEOUT_MS } : call.limit;
  const response = await clients
    .get(id)
    ?.rpc.maintenance.hashKv({ revision }, limit)
    .catch(reasonOf);
  if (typeof response === 'object') {
    const { hash, compactRevision, header } = response;
    if (header === undefined || hex(header.memberId) !== id) return 'another member responded';
    return { hash, compactRevision, currentRevision: header.revision };
  }
  const reason = response ?? 'its client URL did not respond';
  if (peerUrls.length === 0 || clusterId === undefined) return reason;
  const text = await fetchText(call, peerUrls[0], {
    ...limit,
    target: '/members/hashkv',
    headers: [['X-Etcd-Cluster-ID', hex(clusterId)]],
    body: utf8(JSON.stringify({ revision })),
  });
  if (text instanceof Error) return `${reason}; peer URL: ${text.message}`;
  return (text.includes('"hash"') && parseHash(text)) || reason;
}
