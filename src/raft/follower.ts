// The follower: takes the leader's word, passes on what only the leader can do.
//
// Source: Raft thesis §3.5 (AppendEntries), §5 (snapshots); etcd raft 3.7 raft.go stepFollower.

import { EMPTY_BYTES } from '../base/bytes.js';
import { hex } from '../base/units.js';
import type { Message } from '../wire/gen/raftpb.js';
import { type Core, type Handler, type StepRefusal, StepRefusals } from './core.js';
import { hup } from './election.js';
import { restoreSnapshot } from './membership.js';
import {
  isConfChange,
  Kind,
  KINDS_COUNT,
  message,
  NOBODY,
  Presence,
  snapshotIndex,
  snapshotTerm,
} from './messages.js';

export const FOLLOWER: readonly (Handler | undefined)[] = followerTable();

function followerTable(): (Handler | undefined)[] {
  const table = new Array<Handler | undefined>(KINDS_COUNT).fill(undefined);
  table[Kind.prop] = forwardProposal;
  table[Kind.app] = fromLeader(handleAppend);
  table[Kind.heartbeat] = fromLeader(handleHeartbeat);
  table[Kind.snap] = fromLeader(handleSnapshot);
  table[Kind.transferLeader] = (core, asked) => {
    forward(core, asked, 'leader transfer msg');
  };
  table[Kind.readIndex] = (core, asked) => {
    forward(core, asked, 'index reading msg');
  };
  table[Kind.readIndexResp] = takeReadAnswer;
  table[Kind.timeoutNow] = campaignNow;
  table[Kind.forgetLeader] = forgetLeader;
  return table;
}

/** AppendEntries: an answer of where we are, or a hint of where our logs may agree. */
export function handleAppend(core: Core, append: Message): undefined {
  const { log } = core;
  // Applying ahead needs the new entries now: the acknowledgement would wait for the disk.
  const hasNews = log.appliesAhead && append.index + append.entries.length > log.committed;
  if (append.index < log.committed && !(hasNews && log.matches(append.logTerm, append.index))) {
    // An old append: what it brings is committed here, and cannot differ.
    acknowledge(core, append.from, log.committed);
    return undefined;
  }
  const committedBefore = log.committed;
  const last = log.maybeAppend({
    prevTerm: append.logTerm,
    prevIndex: append.index,
    entries: append.entries,
    commit: append.commit,
  });
  if (last !== undefined) {
    // These entries were acknowledged when they arrived. If that was lost, the leader asks again after
    // each heartbeat, and the commit index cannot advance past `last`, so it gets an answer.
    const isCommitOnly = append.entries.length === 0 && log.committed > committedBefore;
    if (!(isCommitOnly && core.settings.skipsCommitAcks)) acknowledge(core, append.from, last);
    return undefined;
  }
  refuseAppend(core, append);
  return undefined;
}

/** The context belongs to the leader's reads: whatever it is, it goes back unchanged. */
export function handleHeartbeat(core: Core, heartbeat: Message): undefined {
  // The leader sends no commit above what it knows we have.
  core.log.commitTo(heartbeat.commit);
  const answer = message(Kind.heartbeatResp, heartbeat.from);
  answer.context = heartbeat.context;
  const { appliesAhead, unstable, committed } = core.log;
  if (appliesAhead && unstable.offset <= core.log.lastIndex()) {
    // Acknowledgements wait for the disk, so this shows the leader where to continue. It promises nothing.
    answer.presence = Presence.commit;
    answer.commit = committed;
  }
  core.send(answer);
  return undefined;
}

/** Whatever comes of it, the leader learns how far we are. */
export function handleSnapshot(core: Core, install: Message): undefined {
  const { snapshot } = install;
  const place = `[index: ${snapshotIndex(snapshot)}, term: ${snapshotTerm(snapshot)}]`;
  const restored = snapshot !== undefined && restoreSnapshot(core, snapshot);
  const verb = restored ? 'restored' : 'ignored';
  core.info(`${core.name} [commit: ${core.log.committed}] ${verb} snapshot ${place}`);
  acknowledge(core, install.from, restored ? core.log.lastIndex() : core.log.committed);
  return undefined;
}

/** Wherever we hear of the leader, the election timeout starts again. */
function fromLeader(handle: Handler): Handler {
  return (core, received) => {
    core.electionElapsed = 0;
    core.lead = received.from;
    return handle(core, received);
  };
}

/** A promise: it leaves when our log is durable up to there. */
function acknowledge(core: Core, to: bigint, index: number): void {
  const answer = message(Kind.appResp, to);
  answer.presence = Presence.index;
  answer.index = index;
  core.send(answer);
}

/**
 * The hint skips all entries of ours whose term is newer than the leader's at that place: they
 * cannot match. With it the leader needs one round per term instead of one per entry.
 */
function refuseAppend(core: Core, append: Message): void {
  const { log } = core;
  const { index, logTerm } = append;
  const ours = `[logterm: ${log.term(index) ?? 0}, index: ${index}]`;
  const theirs = `[logterm: ${logTerm}, index: ${index}]`;
  core.debug(`${core.name} ${ours} rejected MsgApp ${theirs} from ${hex(append.from)}`);
  const hint = log.findConflictByTerm(Math.min(index, log.lastIndex()), logTerm);
  const answer = message(Kind.appResp, append.from);
  answer.presence = Presence.logTerm | Presence.index | Presence.reject | Presence.rejectHint;
  answer.index = index;
  answer.reject = true;
  answer.rejectHint = hint.index;
  answer.logTerm = hint.term;
  core.send(answer);
}

/** The proposer is not told where it went; it waits for its entry to be applied here. */
function forwardProposal(core: Core, proposal: Message): StepRefusal | undefined {
  if (core.lead === NOBODY) {
    core.info(`${core.name} no leader at term ${core.term}; dropping proposal`);
    return StepRefusals.proposalDropped;
  }
  if (core.settings.disableProposalForwarding) {
    const text = `not forwarding to leader ${hex(core.lead)} at term ${core.term}`;
    core.info(`${core.name} ${text}; dropping proposal`);
    return StepRefusals.proposalDropped;
  }
  const forwarded = forwardToLeader(core, proposal);
  // Every Raft implementation ignores a message of an earlier term, and the leader of this term cannot
  // forward it within the term. So this also binds a Go etcd leader.
  const isOwn = proposal.to === NOBODY && !proposal.entries.some(isConfChange);
  if (isOwn && core.settings.bindsProposals) forwarded.term = core.term;
  return undefined;
}

function forward(core: Core, asked: Message, what: string): void {
  if (core.lead === NOBODY) {
    core.info(`${core.name} no leader at term ${core.term}; dropping ${what}`);
    return;
  }
  forwardToLeader(core, asked);
}

/** A copy: the message may be its sender's still. Its own term, if any, was checked already. */
function forwardToLeader(core: Core, asked: Message): Message {
  const passedOn = message(asked.type, core.lead);
  passedOn.from = asked.from;
  passedOn.entries = asked.entries;
  core.send(passedOn);
  return passedOn;
}

/** The leader confirmed a read of ours. */
function takeReadAnswer(core: Core, answer: Message): undefined {
  const { entries } = answer;
  const request = entries[0];
  if (entries.length !== 1 || request === undefined) {
    const from = hex(answer.from);
    const text = `invalid format of MsgReadIndexResp from ${from}, entries count: ${entries.length}`;
    core.logLine('error', `${core.name} ${text}`);
    return undefined;
  }
  core.readStates.push({ index: answer.index, context: request.data ?? EMPTY_BYTES });
  return undefined;
}

/** The leader wants us to take over: no pre-vote, and others ignore their lease. */
function campaignNow(core: Core, wish: Message): undefined {
  const text = `received MsgTimeoutNow from ${hex(wish.from)}`;
  const why = 'and starts an election to get leadership.';
  core.info(`${core.name} [term ${core.term}] ${text} ${why}`);
  hup(core, 'transfer');
  return undefined;
}

/**
 * Somebody knows that the leader is gone: vote requests are answered without waiting for the lease.
 */
function forgetLeader(core: Core): undefined {
  if (core.settings.leaseReads) {
    core.logLine('error', 'ignoring MsgForgetLeader due to ReadOnlyLeaseBased');
    return undefined;
  }
  if (core.lead === NOBODY) return undefined;
  core.info(`${core.name} forgetting leader ${hex(core.lead)} at term ${core.term}`);
  core.lead = NOBODY;
  return undefined;
}
