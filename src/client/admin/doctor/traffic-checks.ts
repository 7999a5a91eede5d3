// Names a client that causes most of a busy member's cost. That is normal for a cluster with one application,
// such as Kubernetes, so it is advice and does not change the exit status.

import { fromLatin1, fromUtf8 } from '../../../base/bytes.js';
import type { TopResponse, TrafficSubject } from '../../../wire/gen/etcdts.js';
import { MEASURES } from '../../../wire/traffic-rows.js';
import { addressText, ClusterTraffic, keysText, type Load } from '../traffic.js';
import { urlsOf } from './commands.js';
import type { ClusterFacts, MemberFacts, Observation } from './facts.js';
import { labelOf, namesOf, notChecked, orPassed } from './wording.js';

/** A member is busy from one of these rates per second. */
const BUSY = [
  [MEASURES.cost, 50_000],
  [MEASURES.requests, 500],
  [MEASURES.bytes, 5_000_000],
  [MEASURES.events, 5000],
] as const;
const DOMINANT_SHARE = 0.5;

export function traffic({ members, traffic: reports }: ClusterFacts): Observation[] {
  if (reports === undefined) return [];
  const found: Observation[] = [];
  const unchecked = new Map<string, MemberFacts[]>();
  for (const member of members) {
    const report = reports.get(member.id) ?? 'no response';
    if (typeof report !== 'string') found.push(...dominantClients(member, report));
    else unchecked.set(report, [...(unchecked.get(report) ?? []), member]);
  }
  for (const [reason, some] of unchecked) found.push(...notChecked(`${namesOf(some)}: ${reason}`));
  return orPassed(found, 'No client dominates a busy member.');
}

function dominantClients(member: MemberFacts, report: TopResponse): Observation[] {
  const traffic = new ClusterTraffic([{ name: member.name, report }]);
  const { perSecond } = traffic.total;
  if (!BUSY.some(([of, rate]) => of(perSecond) >= rate)) return [];
  const row = [
    ...traffic.rows('connections', 'share'),
    ...traffic.rows('clients', 'share'),
    ...traffic.rows('users', 'share').filter(({ subject }) => subject.user),
  ].find((one) => traffic.shareOf(one) > DOMINANT_SHARE);
  if (row === undefined) return [];
  const { user, host } = row.subject;
  const client =
    (user ? `user ${user}` : 'the client') + (host && ` at ${addressText(row.subject)}`);
  const percent = Math.round(100 * traffic.shareOf(row));
  return [
    {
      severity: 'info',
      member: member.id,
      message: `${labelOf(member)} is busy with client work, about ${percent}% of it for ${client}${mainFlowText(traffic, row)}.`,
      fix: 'If that is unexpected, see its requests:',
      commands: [`etcdctl top --endpoints ${urlsOf([member])}`],
    },
  ];
}

function mainFlowText(traffic: ClusterTraffic, { subject: client, costUs }: Load): string {
  const isOwn = ({ user, host, port }: TrafficSubject): boolean =>
    user === client.user &&
    (client.host === '' || host === client.host) &&
    (client.port === 0 || port === 0 || port === client.port);
  const flow = traffic.rows('flows', 'share').find(({ subject }) => isOwn(subject));
  if (flow === undefined || flow.costUs <= costUs / 2) return '';
  const { subject } = flow;
  const keys = subject.scope && ` of ${keysText(subject, (key) => fromUtf8(fromLatin1(key)))}`;
  return `, mostly ${subject.method}${keys}`;
}
