// What a data directory or a snapshot says about its members, even if it is damaged.

import { fromUtf8 } from '../../base/bytes.js';
import { type MemberRecord, parseMember } from '../../cluster/member-record.js';
import { asPredecessors, type Predecessor, parsePredecessor } from '../../cluster/predecessors.js';
import { Evidence } from '../../server/repair/evidence.js';
import { type History, historyText } from '../../storage/bolt/history-stamp.js';
import { logOwnerOf } from '../../storage/bolt/page-checksums.js';
import { readStamps, readStoredHistory } from '../../storage/log-reach.js';
import type { DirectorySurvey } from '../salvage/directory-survey.js';

/** The member that the directory belongs to. Throws DiskError. */
export function storedMemberOf(survey: DirectorySurvey): MemberRecord | undefined {
  const { host, paths, log } = survey;
  const owners = readStamps(host.disk, paths).map((stamp) => stamp?.logOwner);
  const isOwn = ({ id, peerUrls }: MemberRecord): boolean =>
    peerUrls.length > 0 &&
    (log.memberId === undefined ? owners.includes(logOwnerOf(id)) : id === log.memberId);
  return membersOf(survey).find(isOwn) ?? loggedMembers(survey).findLast(isOwn);
}

/** Its members, and those that it has succeeded itself. `sources` are the histories of the recovery's sources. */
export function predecessorsOf(
  survey: DirectorySurvey,
  sources: readonly History[],
): Predecessor[] {
  const removed = [...(survey.newest.buckets.get('members_removed') ?? [])];
  const members = membersOf(survey);
  const own = asPredecessors(members.length > 0 ? members : loggedMembers(survey));
  const histories = historiesOf(survey, sources);
  return [
    ...own.map((one) => ({ ...one, histories })),
    ...removed.flatMap(([key, value]) => parsePredecessor(key, value) ?? []),
  ];
}

/** A snapshot file does not show whether its members were restored after it was saved. */
function historiesOf({ host, paths, log }: DirectorySurvey, sources: readonly History[]): string[] {
  if (log.memberId === undefined) return [];
  const own = readStoredHistory(host.disk, paths) ?? { terms: [] };
  return [own, ...sources].map(({ origin, terms }) =>
    historyText({ origin, terms: terms.slice(0, 1) }),
  );
}

function membersOf({ newest }: DirectorySurvey): MemberRecord[] {
  const records = [...(newest.buckets.get('members')?.values() ?? [])];
  return records.flatMap((json) => parseMember(fromUtf8(json)) ?? []);
}

/** They include former members, so they only stand in for what the database lacks. */
function loggedMembers({ host, paths, log }: DirectorySurvey): MemberRecord[] {
  return log.memberId === undefined ? [] : new Evidence(host, paths).members;
}
