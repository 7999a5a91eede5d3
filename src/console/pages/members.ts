// The members of the cluster and how each of them is, by its own word.
//
// The member that serves this page knows who the others are, not how they are: the browser asks
// each of them itself, at the addresses that it announces to clients.

import type { Gateway } from '../data/gateway.js';
import type { StatusMessage } from './pulse.js';
import type { Header } from '../data/store.js';

interface MemberMessage {
  readonly ID: string;
  readonly name?: string;
  readonly clientURLs?: readonly string[];
  readonly isLearner?: boolean;
}

interface AlarmMessage {
  readonly memberID?: string;
  readonly alarm?: string;
}

export interface Member {
  readonly id: string;
  readonly name: string;
  readonly urls: readonly string[];
  readonly isLearner: boolean;
  /** It is the one that this page is from. */
  readonly isHere: boolean;
  /** Where it answers; undefined: at none of its addresses. */
  readonly server: URL | undefined;
  readonly status: StatusMessage | undefined;
}

export interface Alarm {
  readonly kind: string;
  readonly memberId: string;
  /** Its name. */
  readonly member: string;
}

export interface ClusterState {
  readonly members: readonly Member[];
  readonly alarms: readonly Alarm[];
  /** As those who answer say; '0': there is none. */
  readonly leader: string;
  readonly revision: number;
}

const TIMEOUT_MS = 2500;

export async function readCluster(gateway: Gateway, signal: AbortSignal): Promise<ClusterState> {
  // Also without a leader.
  const list = await gateway.call<Header & { readonly members?: readonly MemberMessage[] }>(
    'cluster/member/list',
    { linearizable: false },
    signal,
  );
  const here = list.header.member_id ?? '';
  const [members, { alarms = [] }] = await Promise.all([
    Promise.all((list.members ?? []).map((member) => readMember(gateway, member, here))),
    gateway.call<{ readonly alarms?: readonly AlarmMessage[] }>('maintenance/alarm', {}, signal),
  ]);
  const statuses = members.flatMap(({ status }) => (status === undefined ? [] : [status]));
  const nameOf = (id: string): string => members.find((one) => one.id === id)?.name ?? hexOf(id);
  return {
    members,
    alarms: alarms.map(({ alarm = '', memberID = '0' }) => {
      return { kind: alarm, memberId: memberID, member: nameOf(memberID) };
    }),
    leader: statuses.map(({ leader = '0' }) => leader).find((one) => one !== '0') ?? '0',
    revision: Math.max(0, ...statuses.map(({ header }) => Number(header.revision ?? 0))),
  };
}

async function readMember(gateway: Gateway, message: MemberMessage, here: string): Promise<Member> {
  const { ID: id, name = '', clientURLs: urls = [], isLearner = false } = message;
  const isHere = id === here;
  const servers = isHere ? [undefined] : urls.map((url) => new URL(url));
  const asked = servers.map(async (server) => {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const status = await gateway.call<StatusMessage>('maintenance/status', {}, signal, server);
    // Whoever answers there may be somebody else: addresses are often those of a balancer.
    if (status.header.member_id !== id) throw new Error('another member');
    return { status, server };
  });
  const answer = await Promise.any(asked).catch(() => undefined);
  return {
    ...{ id, urls, isLearner, isHere },
    name: name === '' ? hexOf(id) : name,
    server: answer?.server,
    status: answer?.status,
  };
}

/** As etcdctl and the logs write it. */
export function hexOf(id: string): string {
  return BigInt(id).toString(16);
}
