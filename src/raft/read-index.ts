// Linearizable reads at the leader: which index must be applied before a read may be answered.
//
// Before the first commit of its own term a leader does not know what is committed, and keeps reads
// aside. After that a read is either confirmed by a round of heartbeats (reads.ts) or, with lease
// reads, answered from the lease; the only voter need not ask anybody, nor need a leader that is a
// quorum together with the follower that asks (`readsCountSender`). Source: Raft thesis §6.4.
//
// Go's leader answers at once where there is one voter. That may be another member, which has
// removed this one and leads by now; and one that has just become the last may not know yet that
// what it has in its log was acknowledged.

import { EMPTY_BYTES } from '../base/bytes.js';
import { RAFT_READS_WAITING_MAX } from '../base/limits.js';
import type { Message } from '../wire/gen/raftpb.js';
import type { Core } from './core.js';
import { Kind, message, NOBODY, Presence } from './messages.js';
import { jointVote } from './quorum.js';
import { broadcastHeartbeat } from './replication.js';

/** From our own clients, or passed on by a follower. */
export function readAtLeader(core: Core, request: Message): undefined {
  if (core.settings.trustsOneVoter && core.tracker.oneVoter() !== undefined) {
    answerRead(core, request, core.log.committed);
  } else if (core.hasCommittedInTerm()) {
    startRead(core, request);
  } else if (core.pendingReads.length < RAFT_READS_WAITING_MAX) {
    // Beyond the bound the read is forgotten, like one whose message was lost: its reader repeats
    // it.
    core.pendingReads.push(request);
  }
  return undefined;
}

/** The first commit of our term is there: reads that waited for it go on, in order. */
export function releasePendingReads(core: Core): void {
  if (core.pendingReads.length === 0) return;
  if (!core.hasCommittedInTerm()) {
    const text = 'pending MsgReadIndex should be released only after first commit in current term';
    core.logLine('error', text);
    return;
  }
  const requests = core.pendingReads;
  core.pendingReads = [];
  for (const request of requests) startRead(core, request);
}

/** A member echoed the context of a heartbeat. */
export function acknowledgeReads(core: Core, from: bigint, context: Uint8Array): void {
  core.reads.acknowledge(from, context);
  for (const read of core.reads.takeConfirmed(core.tracker.configuration)) {
    answerRead(core, read.request, read.index);
  }
}

/** We do not know whether we still lead: the next echo of a quorum tells. */
function startRead(core: Core, request: Message): void {
  const hasQuorum = core.tracker.oneVoter() === core.id || isConfirmed(core, request);
  if (core.settings.leaseReads || hasQuorum) {
    answerRead(core, request, core.log.committed);
    return;
  }
  if (core.reads.count() >= RAFT_READS_WAITING_MAX) return;
  core.reads.add(request, core.log.committed);
  core.reads.acknowledgeOwn(core.id);
  broadcastHeartbeat(core, core.settings.readsSkipLearners);
}

/**
 * A follower sends a read only to the leader of its own term, so its term was no higher than ours after
 * the read began. That is all that its answer to a heartbeat would prove. If it and we are a quorum, no
 * later leader had been elected by then.
 */
function isConfirmed(core: Core, { from }: Message): boolean {
  if (!core.settings.readsCountSender || from === NOBODY || from === core.id) return false;
  const { incoming, outgoing } = core.tracker.configuration;
  const votes = new Map<bigint, boolean>().set(core.id, true).set(from, true);
  return jointVote(incoming, outgoing, votes) === 'VoteWon';
}

/** To whom it came from; our own become read states. */
function answerRead(core: Core, request: Message, index: number): void {
  if (request.from === NOBODY || request.from === core.id) {
    core.readStates.push({ index, context: request.entries[0]?.data ?? EMPTY_BYTES });
    return;
  }
  const answer = message(Kind.readIndexResp, request.from);
  answer.presence = Presence.index;
  answer.index = index;
  answer.entries = request.entries;
  core.send(answer);
}
