// Names a client that dominates a busy member. That is normal for a cluster with one application,
// such as Kubernetes, so it is advice and does not change the exit status.

import { fromLatin1, fromUtf8 } from '../../../base/bytes.js';
import { sizeText } from '../../../base/quantities.js';
import type { TopResponse, TrafficRow } from '../../../wire/gen/etcdts.js';
import { MEASURES, NO_SUBJECT } from '../../../wire/traffic-rows.js';
import { addressText, keysText } from '../traffic.js';
import { urlsOf } from './commands.js';
import type { ClusterFacts, MemberFacts, Observation } from './facts.js';
import { labelOf, namesOf, notChecked, orPassed } from './wording.js';

/** A member is busy from one of these rates per second. */
const LOADS = [
  { of: MEASURES.requests, busy: 500, text: (rate: number) => `${rate} requests` },
  { of: MEASURES.bytes, busy: 5_000_000, text: sizeText },
  { of: MEASURES.events, busy: 5000, text: (rate: number) => `${rate} watch events` },
];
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
  const { total, windowMs, connections, clients, users, flows } = report;
  return LOADS.flatMap(({ of, busy, text }): Observation[] => {
    const sum = total ? of(total) : 0;
    const rate = Math.round((1000 * sum) / Math.max(1000, windowMs));
    const named = users.filter(({ subject }) => subject?.user);
    const row = [...connections, ...clients, ...named].find(
      (one) => of(one) > DOMINANT_SHARE * sum,
    );
    if (rate < busy || row?.subject === undefined) return [];
    const { user, host } = row.subject;
    const isOwn = ({ subject = NO_SUBJECT }: TrafficRow): boolean =>
      subject.user === user && (host === '' || subject.host === host);
    const main = flows.find((one) => isOwn(one) && of(one) > of(row) / 2)?.subject;
    const keys = main?.scope ? ` of ${keysText(main, (key) => fromUtf8(fromLatin1(key)))}` : '';
    const client =
      (user ? `user ${user}` : 'the client') + (host && ` at ${addressText(row.subject)}`);
    const percent = Math.round((100 * of(row)) / sum);
    return [
      {
        severity: 'info',
        member: member.id,
        message: `${labelOf(member)} serves ${text(rate)} a second, about ${percent}% for ${client}${main ? `, mostly ${main.method}${keys}` : ''}.`,
        fix: 'If that is unexpected, see its requests:',
        commands: [`etcdctl top --endpoints ${urlsOf([member])}`],
      },
    ];
  });
}
