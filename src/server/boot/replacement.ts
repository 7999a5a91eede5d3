// Decides whether --join-replace may remove a member: it must not respond, and a quorum must respond
// without it. The second rule keeps the cluster available even if the old member is only unreachable
// from this machine.

import { hex } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import { requestTimeoutMs } from '../../config/member-options.js';
import { withTlsForms } from '../../peer/peer-url.js';
import type { Question } from '../consensus/ask-member.js';
import type { BootstrapPorts } from './join.js';

/** Calls `done` once, later, with the reason if `old` must not be removed. */
export function checkReplacement(
  { askPeer, member: options }: BootstrapPorts,
  members: readonly MemberRecord[],
  old: MemberRecord,
  done: (error: string | undefined) => void,
): Question {
  const voters = members.filter(({ isLearner }) => !isLearner);
  const probed = old.isLearner ? [old] : voters;
  const targets = probed.flatMap((member) => member.peerUrls.map((url) => ({ member, url })));
  const alive = new Set<MemberRecord>();
  const timeoutMs = requestTimeoutMs(options);
  let pending = targets.length;
  const requests = targets.map(({ member, url }) =>
    askPeer({ url, method: 'GET', path: '/version', timeoutMs }, (response) => {
      // A starting member responds with 503. At our own URL, that member is this process.
      const isOwn = withTlsForms([url]).some((form) => options.advertisePeerUrls.includes(form));
      const isElsewhere = member === old && !isOwn;
      if (response?.status === 200 || (response?.status === 503 && isElsewhere)) alive.add(member);
      if (--pending === 0) done(replacementError(old, voters, alive));
    }),
  );
  return {
    cancel: () => {
      for (const request of requests) request.cancel();
    },
  };
}

function replacementError(
  old: MemberRecord,
  voters: readonly MemberRecord[],
  alive: ReadonlySet<MemberRecord>,
): string | undefined {
  const prefix = `refusing to replace ${describeMember(old)}`;
  if (alive.has(old))
    return `${prefix}: it is still running; stop it first if this member is to take its place. For a copy, see "Join" in docs/internals/MEMBERSHIP.md`;
  if (old.isLearner || alive.size > voters.length / 2) return undefined;
  const step = voters.length > 1 ? 'start the others first' : 'check its URL with "etcdctl doctor"';
  return `${prefix}: only ${alive.size} of ${voters.length} voters respond, which is not a quorum; ${step}`;
}

export function describeMember({ id, name, peerUrls }: MemberRecord): string {
  return `member ${hex(id)} (${name === '' ? 'unstarted' : JSON.stringify(name)}, ${peerUrls.join()})`;
}
