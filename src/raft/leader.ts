// The leader: proposals, answers of the others, the quorum check, handing over.
//
// Source: Raft thesis §3.5, §3.6, §3.10 (transfer), §6.2 (quorum check); etcd raft 3.7 raft.go
// stepLeader. What is sent to the others: replication.ts. Reads: read-index.ts.

import { hex } from '../base/units.js';
import type { Message } from '../wire/gen/raftpb.js';
import type { Core, Handler } from './core.js';
import { describeProgress } from './describe.js';
import { Kind, KINDS_COUNT, NOBODY } from './messages.js';
import type { Progress } from './progress.js';
import { proposeAtLeader } from './proposals.js';
import { acknowledgeReads, readAtLeader, releasePendingReads } from './read-index.js';
import {
  broadcastAppend,
  broadcastHeartbeat,
  maybeCommit,
  maybeSendAppend,
  sendAppend,
  sendTimeoutNow,
} from './replication.js';
import { becomeFollower } from './roles.js';

/** Go etcd's whole window (etcdserver/raft.go, maxInflightMsgs). */
const SILENT_INFLIGHT_MESSAGES = 512;

/** What a member that we replicate to sent, or what the driver reports of it. */
type MemberHandler = (core: Core, received: Message, progress: Progress) => void;

export const LEADER: readonly (Handler | undefined)[] = leaderTable();

/** Unlike in other roles every kind has a handler: strangers are worth a line in the log. */
function leaderTable(): (Handler | undefined)[] {
  const table = new Array<Handler | undefined>(KINDS_COUNT).fill(ofMember(() => undefined));
  table[Kind.beat] = beat;
  table[Kind.checkQuorum] = checkQuorum;
  table[Kind.prop] = (core, proposal) => proposeAtLeader(core, proposal.entries);
  table[Kind.readIndex] = readAtLeader;
  // A leader does not forget itself.
  table[Kind.forgetLeader] = undefined;
  table[Kind.appResp] = ofMember(takeAppendAnswer);
  table[Kind.heartbeatResp] = ofMember(takeHeartbeatAnswer);
  table[Kind.snapStatus] = ofMember(takeSnapshotStatus);
  table[Kind.unreachable] = ofMember(takeUnreachable);
  table[Kind.transferLeader] = ofMember(startTransfer);
  return table;
}

export function beat(core: Core): undefined {
  broadcastHeartbeat(core);
  return undefined;
}

/** A leader that cannot reach a quorum must not keep clients waiting, nor serve lease reads. */
export function checkQuorum(core: Core): undefined {
  if (!core.tracker.isQuorumActive()) {
    core.warn(`${core.name} stepped down to follower since quorum is not active`);
    becomeFollower(core, core.term, NOBODY);
  }
  for (const progress of core.tracker.members) {
    // Any response resumes the appends, so a larger window is only for a member that is alive.
    if (!progress.recentActive && progress.inflights.count() >= SILENT_INFLIGHT_MESSAGES)
      progress.appendsPaused = true;
    // The next period starts: whoever is not heard of in it will count as gone.
    if (progress.id !== core.id) progress.recentActive = false;
  }
  return undefined;
}

/** Entries that were missing were read back: members that waited for them get them. */
export function resumeAppends(core: Core): void {
  for (const progress of core.tracker.members) {
    if (!progress.waitsForLog) continue;
    progress.waitsForLog = false;
    sendAllDue(core, progress);
  }
}

/** Everything below the proposals is about one member; strangers are not listened to. */
function ofMember(handle: MemberHandler): Handler {
  return (core, received) => {
    const progress = core.tracker.get(received.from);
    if (progress === undefined) {
      core.debug(`${core.name} no progress available for ${hex(received.from)}`);
    } else {
      handle(core, received, progress);
    }
    return undefined;
  };
}

/** HOT: bench/load put. */
function takeAppendAnswer(core: Core, answer: Message, progress: Progress): void {
  progress.recentActive = true;
  if (answer.reject) {
    takeRefusal(core, answer, progress);
    return;
  }
  const { index } = answer;
  // An answer that tells nothing new is an old one, except for a probe: there it says that the logs
  // match where we asked.
  const probed = progress.match === index && progress.state === 'StateProbe';
  if (!progress.maybeUpdate(index) && !probed) return;
  settle(core, progress, index);
  const isOther = progress.id !== core.id;
  if (maybeCommit(core)) {
    releasePendingReads(core);
    // The first commit of our term makes reads safe, and every commit is news to the others.
    broadcastAppend(core);
    // It acknowledged before it could know how far we had committed.
  } else if (isOther && progress.canBumpCommit(core.log.committed)) {
    sendAppend(core, progress);
  }
  if (!isOther) return;
  sendAllDue(core, progress);
  if (progress.id === core.leadTransferee && progress.match === core.log.lastIndex()) {
    const peer = hex(progress.id);
    core.info(`${core.name} sent MsgTimeoutNow to ${peer} after received MsgAppResp`);
    sendTimeoutNow(core, progress.id);
  }
}

/** An accepted append ends probing and the wait for a snapshot, and frees the window. */
function settle(core: Core, progress: Progress, index: number): void {
  if (progress.state === 'StateProbe') {
    progress.becomeReplicate();
  } else if (progress.state === 'StateReplicate') {
    progress.inflights.freeUpTo(index);
  } else if (progress.match + 1 >= core.log.firstIndex()) {
    // Not compared with the pending snapshot: whatever brought the member here, the log can go on.
    logResumed(core, 'recovered from needing snapshot', progress);
    progress.becomeProbe();
    progress.becomeReplicate();
  }
}

/** Several messages may be due: the window was freed, or an append was cut by its limit. */
function sendAllDue(core: Core, progress: Progress): void {
  let sent = true;
  while (sent) sent = maybeSendAppend(core, progress, false);
}

/** The logs do not match at `index`: go back to where they may (thesis §3.5, with the hint). */
function takeRefusal(core: Core, answer: Message, progress: Progress): void {
  const peer = hex(progress.id);
  const { rejectHint, logTerm, index } = answer;
  const hint = `hint: (index ${rejectHint}, term ${logTerm})`;
  core.debug(`${core.name} received MsgAppResp(rejected, ${hint}) from ${peer} for index ${index}`);
  // What we have at the hint may be of a later term than the member has there: skipped, too.
  const next = logTerm > 0 ? core.log.findConflictByTerm(rejectHint, logTerm).index : rejectHint;
  // A late refusal: we have gone on from there since.
  if (!progress.maybeDecrease(index, next)) return;
  const state = describeProgress(progress);
  core.debug(`${core.name} decreased progress of ${peer} to [${state}]`);
  if (progress.state === 'StateReplicate') progress.becomeProbe();
  sendAppend(core, progress);
}

/** The member is alive: what it lacks is sent, and reads may be confirmed. */
function takeHeartbeatAnswer(core: Core, answer: Message, progress: Progress): void {
  progress.recentActive = true;
  progress.appendsPaused = false;
  // Committed entries are the same in every log, so the member needs no probe up to there.
  progress.reportedCommit = core.log.term(answer.commit) === undefined ? 0 : answer.commit;
  if (progress.state === 'StateProbe' && progress.reportedCommit > 0) progress.becomeReplicate();
  // Also with a full window: an empty append finds out whether messages were lost.
  if (progress.match < core.log.lastIndex() || progress.state === 'StateProbe') {
    sendAppend(core, progress);
  }
  const { context } = answer;
  // With leases the clock vouches for reads, and no heartbeat carries a context.
  if (core.settings.leaseReads || context === undefined || context.length === 0) return;
  acknowledgeReads(core, answer.from, context);
}

/** How a snapshot transfer ended; the next append still waits for a sign of life. */
function takeSnapshotStatus(core: Core, status: Message, progress: Progress): void {
  if (progress.state !== 'StateSnapshot') return;
  if (status.reject) progress.pendingSnapshot = 0;
  progress.becomeProbe();
  logResumed(core, status.reject ? 'snapshot failed' : 'snapshot succeeded', progress);
  progress.appendsPaused = true;
}

function logResumed(core: Core, what: string, progress: Progress): void {
  const resumed = `resumed sending replication messages to ${hex(progress.id)}`;
  core.debug(`${core.name} ${what}, ${resumed} [${describeProgress(progress)}]`);
}

/** Messages in flight may be lost: back to one at a time. */
function takeUnreachable(core: Core, report: Message, progress: Progress): void {
  if (progress.state === 'StateReplicate') progress.becomeProbe();
  const text = `failed to send message to ${hex(report.from)} because it is unreachable`;
  core.debug(`${core.name} ${text} [${describeProgress(progress)}]`);
}

/** Hands the leadership to the sender: bring it up to date, then tell it to campaign. */
function startTransfer(core: Core, wish: Message, progress: Progress): void {
  const own = `${core.name} [term ${core.term}]`;
  const peer = hex(wish.from);
  if (progress.isLearner) {
    core.debug(`${core.name} is learner. Ignored transferring leadership`);
    return;
  }
  if (core.leadTransferee === wish.from) {
    const text = `is in progress, ignores request to same node ${peer}`;
    core.info(`${own} transfer leadership to ${peer} ${text}`);
    return;
  }
  if (core.leadTransferee !== NOBODY) {
    const previous = hex(core.leadTransferee);
    core.leadTransferee = NOBODY;
    core.info(`${own} abort previous transferring leadership to ${previous}`);
  }
  if (wish.from === core.id) {
    core.debug(`${core.name} is already leader. Ignored transferring leadership to self`);
    return;
  }
  core.info(`${own} starts to transfer leadership to ${peer}`);
  // It must be done within one election timeout (thesis §3.10).
  core.electionElapsed = 0;
  core.leadTransferee = wish.from;
  if (progress.match !== core.log.lastIndex()) {
    sendAppend(core, progress);
    return;
  }
  sendTimeoutNow(core, wish.from);
  const why = `immediately as ${peer} already has up-to-date log`;
  core.info(`${core.name} sends MsgTimeoutNow to ${peer} ${why}`);
}
