// Collects the facts for the security check. An etcd-ts member reports its listeners as a metric.
// For other members they are inferred from the advertised URLs.

import { hex } from '../../../base/units.js';
import { hasLeader, type MemberFacts } from '../../../client/admin/doctor/facts.js';
import type {
  ListenerFacts,
  MemberSecurity,
  SecurityFacts,
} from '../../../client/admin/doctor/security-checks.js';
import { parseEndpoint } from '../../../client/calls/endpoint.js';
import type { Client } from '../../../client/client.js';
import { isLocalAddress } from '../../../config/listen-addresses.js';
import type { Member } from '../../../wire/gen/etcdserverpb.js';
import { isAuthEnabled } from '../auth-status.js';
import type { Invocation } from '../invocation.js';
import { fetchText, reasonOf } from './probe.js';

interface Cluster {
  readonly call: Invocation;
  /** By member ID. */
  readonly clients: ReadonlyMap<string, Client>;
  readonly members: readonly MemberFacts[];
}

const MODES = ['none', 'ignored', 'server', 'mutual'] as const;
/** The TLS alerts of a server that misses a client certificate. */
const CERTIFICATE_ALERT = /^remote error: tls: (certificate required|bad certificate)(;|$)/;

export async function readSecurity(
  cluster: Cluster,
  listed: readonly Member[],
): Promise<SecurityFacts> {
  const members = await Promise.all(
    cluster.members.map((member) => {
      const clientUrls = listed.find(({ id }) => hex(id) === member.id)?.clientUrls ?? [];
      return reported(member) ?? inferred(cluster.call, member, clientUrls);
    }),
  );
  // AuthStatus needs a quorum.
  const asks = hasLeader(cluster.members);
  return { members, isAuthEnabled: asks ? await readAuth(cluster) : undefined };
}

async function readAuth({ call, clients, members }: Cluster): Promise<boolean | undefined> {
  const voter = members.find(
    (one) => !one.isLearner && one.status?.hasLeader && clients.has(one.id),
  );
  const client = voter && clients.get(voter.id);
  return client && isAuthEnabled(client, call.limit).catch((error) => void reasonOf(error));
}

function reported(member: MemberFacts): MemberSecurity | undefined {
  const listeners = (member.metrics?.active('etcd_server_listener') ?? []).map(
    ({ kind, scope, tls }): ListenerFacts => ({
      kind: kind === 'peer' ? 'peer' : 'client',
      isExposed: scope !== 'local',
      tls: MODES.find((mode) => mode === tls) ?? 'unknown',
    }),
  );
  return listeners.length === 0 ? undefined : { member, listeners, isReported: true };
}

async function inferred(
  call: Invocation,
  member: MemberFacts,
  clientUrls: readonly string[],
): Promise<MemberSecurity> {
  const listenerAt = async (kind: ListenerFacts['kind'], url: string): Promise<ListenerFacts> => {
    const endpoint = parseEndpoint(url, undefined);
    const isExposed = endpoint === undefined || !isLocalAddress(endpoint.address);
    if (endpoint?.tls === undefined) return { kind, isExposed, tls: 'none' };
    const asks = isExposed && member.isUp;
    return { kind, isExposed, tls: asks ? await tlsAt(call, url) : 'unknown' };
  };
  const listeners = await Promise.all([
    ...clientUrls.map((url) => listenerAt('client', url)),
    ...(member.peerUrls ?? []).map((url) => listenerAt('peer', url)),
  ]);
  return { member, listeners, isReported: false };
}

/** Sends no credentials, so the server need not be verified. */
async function tlsAt(call: Invocation, url: string): Promise<ListenerFacts['tls']> {
  const request = { target: '/version', ...call.limit };
  const response = await fetchText(call, url, request, { skipVerification: true });
  if (typeof response === 'string') return response.includes('etcdserver') ? 'server' : 'unknown';
  return CERTIFICATE_ALERT.test(response.message) ? 'mutual' : 'unknown';
}
