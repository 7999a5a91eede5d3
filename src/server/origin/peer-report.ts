// What a member reports about its origin on the peer port, and how a restored member requests it.

import { fromUtf8 } from '../../base/bytes.js';
import { type ClusterId, hex } from '../../base/units.js';
import { type MemberRecord, memberJson, parseMembers } from '../../cluster/member-record.js';
import type { PeerAnswer } from '../../peer/ports.js';
import { type Asking, askMember, type Question } from '../consensus/ask-member.js';
import { asOrigin, type Origin, parseJson } from './origin-file.js';

/** Go etcd and earlier releases respond with 404. During boot, the report is the body of the 503. */
export const ORIGIN_PATH = '/members/origin';

export interface PeerReport {
  /** Hexadecimal. */
  readonly clusterId: string;
  readonly members: readonly MemberRecord[];
  readonly origin: Origin | undefined;
  /** Without a log it will receive a snapshot. Undefined for Go etcd and earlier releases. */
  readonly hasLog: boolean | undefined;
}

export function reportText(
  clusterId: ClusterId,
  { members, origin, hasLog }: Omit<PeerReport, 'clusterId'>,
): string {
  const list = `[${members.map(memberJson).join()}]`;
  return `${JSON.stringify({ clusterId: hex(clusterId), members: list, origin, hasLog })}\n`;
}

/** A string says why there is no report. */
export function askReport(
  asking: Asking,
  urls: readonly string[],
  done: (report: PeerReport | string) => void,
): Question {
  const parse = (answer: PeerAnswer): PeerReport | 'unsupported' | undefined =>
    answer.status === 404 ? 'unsupported' : parseReport(fromUtf8(answer.body));
  let pending = askMember(asking, { urls, path: ORIGIN_PATH }, parse, (report, reason) => {
    if (report !== 'unsupported') done(report ?? reason);
    else {
      pending = askMember(asking, { urls, path: '/members' }, fromMemberList, (listed, failure) =>
        done(listed ?? failure),
      );
    }
  });
  return { cancel: () => pending.cancel() };
}

function parseReport(text: string): PeerReport | undefined {
  const { clusterId, members: list, origin, hasLog } = parseJson(text);
  const members = typeof list === 'string' ? parseMembers(list) : undefined;
  if (typeof clusterId !== 'string' || members === undefined) return undefined;
  return { clusterId, members, origin: asOrigin(origin), hasLog: hasLog !== false };
}

function fromMemberList({ header, body }: PeerAnswer): PeerReport | undefined {
  const members = parseMembers(fromUtf8(body));
  const clusterId = header('x-etcd-cluster-id') ?? '';
  return members && { clusterId, members, origin: undefined, hasLog: undefined };
}
