// Detects Raft messages from another history of this cluster ID.
//
// IDs are derived from flags, so a member that loses its disk and bootstraps again has the old IDs
// and a new log. Raft assumes that equal terms and indexes mean equal entries, and would splice the
// two logs. Each rule here describes a message that cannot occur within one history.

import { hex } from '../../base/units.js';
import type { Membership } from '../../cluster/membership.js';
import type { Raft } from '../../raft/raft.js';
import { type Message, MessageType } from '../../wire/gen/raftpb.js';

const REMEDY =
  'A member was probably started on an empty or restored data directory while the others kept theirs. ' +
  'Check the other members with etcdctl doctor. If they have the right data, move this data directory aside ' +
  '(it holds the writes that only this member accepted) and start with --join and --join-replace; otherwise stop them';

/** An Error stops the member. Dropping a message is always safe; 'report' also drops it. */
export type Admission = 'accept' | 'drop' | 'report' | Error;

export function admitMessage(raft: Raft, membership: Membership, message: Message): Admission {
  switch (message.type) {
    case MessageType.app:
      return checkSender(raft, membership, message, true) ?? checkAppend(raft, message);
    case MessageType.heartbeat:
      return checkSender(raft, membership, message, true) ?? checkHeartbeat(raft, message);
    case MessageType.snap:
      return checkSender(raft, membership, message, true) ?? 'accept';
    case MessageType.vote:
    case MessageType.preVote:
      // A leftover member without a quorum must not stop a cluster that was restored or forced.
      return checkSender(raft, membership, message, false) ?? 'accept';
    case MessageType.appResp:
      return acknowledgesUnsent(raft, message) ? 'drop' : 'accept';
    default:
      return 'accept';
  }
}

/** No member can be added without the only voter, so that voter's log names every member. */
function checkSender(
  raft: Raft,
  membership: Membership,
  { from }: Message,
  isFromLeader: boolean,
): Admission | undefined {
  if (raft.isVoter(from) || membership.member(from) || membership.isRemoved(from)) return undefined;
  const { voters, votersOutgoing } = raft.confState();
  if (voters.length !== 1 || voters[0] !== raft.id || votersOutgoing.length > 0) return undefined;
  // An entry that is not applied yet may add the sender.
  const isCertain = raft.role === 'StateLeader' && raft.pendingConfIndex <= raft.appliedIndex;
  if (!isCertain) return 'drop';
  if (!isFromLeader) return 'report';
  return foreign(
    from,
    'this member is the only voter in its own log, which never added that leader',
  );
}

/** The leader of the current or a later term has every committed entry (Leader Completeness). */
function checkAppend(raft: Raft, { from, term, index, logTerm, entries }: Message): Admission {
  if (term < raft.term) return 'accept';
  const last = Math.min(index + entries.length, raft.committedIndex);
  if (last < index) return 'accept';
  const theirs = last === index ? logTerm : entries[last - index - 1].term;
  const ours = raft.termAt(last);
  if (ours === undefined || ours === theirs) return 'accept';
  return foreign(from, `committed entry ${last} has term ${ours} here and term ${theirs} there`);
}

/**
 * A heartbeat commits only what this member has acknowledged. Raft would panic with the same first
 * sentences, but after a restart the member could vote, or lead alone, without those entries.
 */
function checkHeartbeat(raft: Raft, { from, term, commit }: Message): Admission {
  if (term < raft.term || commit <= raft.lastIndex) return 'accept';
  return new Error(
    `tocommit(${commit}) is out of range [lastIndex(${raft.lastIndex})]. Was the raft log corrupted, truncated, or lost? ` +
      `This member lacks entries that it acknowledged to leader ${hex(from)}. ${REMEDY}`,
  );
}

/** A Go etcd member with a longer foreign log acknowledges its own commit index. */
function acknowledgesUnsent(raft: Raft, { term, index, reject }: Message): boolean {
  return raft.role === 'StateLeader' && term === raft.term && !reject && index > raft.lastIndex;
}

function foreign(leader: bigint, evidence: string): Error {
  return new Error(
    `the log of this member belongs to another history than that of leader ${hex(leader)}: ${evidence}. ${REMEDY}`,
  );
}
