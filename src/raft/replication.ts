// The leader's sending: appends, snapshots and heartbeats to each member, in ascending order of id.
//
// One append carries what fits from the member's `next` on. In Replicate `next` moves on at once
// (pipelining), in Probe one append waits for its answer. Whose next entry is compacted away gets a
// snapshot instead; whose next entry is being read back from disk is sent nothing for now.
// Source: Raft thesis §3.5, §10.2.1; etcd raft 3.7 raft.go.

import { snapshotIndex, snapshotTerm } from './messages.js';
import type { Core } from './core.js';
import { describeProgress } from './describe.js';
import { Kind, message, payloadBytes, Presence } from './messages.js';
import type { Progress } from './progress.js';
import { hex } from '../base/units.js';

/** An append even if it carries no entries: it probes, and raises the member's commit index. */
export function sendAppend(core: Core, progress: Progress): void {
  maybeSendAppend(core, progress, true);
}

/** False: nothing was sent. */
export function maybeSendAppend(core: Core, progress: Progress, evenIfEmpty: boolean): boolean {
  if (progress.isPaused()) return false;
  const { log } = core;
  const previous = progress.next - 1;
  const previousTerm = log.term(previous);
  if (previousTerm === undefined) return maybeSendSnapshot(core, progress);
  const windowFull = progress.state === 'StateReplicate' && progress.inflights.isFull();
  const slice = windowFull ? [] : log.entriesFrom(progress.next, core.settings.messageBytesMax);
  progress.waitsForLog = slice === 'not-now';
  if (slice === 'not-now') return false;
  if (!evenIfEmpty && (slice === 'compacted' || slice.length === 0)) return false;
  if (slice === 'compacted') return maybeSendSnapshot(core, progress);
  const append = message(Kind.app, progress.id);
  append.presence = Presence.logTerm | Presence.index | Presence.commit;
  append.logTerm = previousTerm;
  append.index = previous;
  // A probe is repeated after each heartbeat, and large copies would fill a slow link.
  const isWithheld =
    progress.state === 'StateProbe' && payloadBytes(slice) > core.settings.probeBytesMax;
  append.entries = isWithheld ? [] : slice;
  append.commit = log.committed;
  core.send(append);
  progress.sentEntries(slice.length, payloadBytes(slice));
  progress.sentCommit = log.committed;
  return true;
}

/** Appends to everybody else, empty ones too. HOT: bench/load put. */
export function broadcastAppend(core: Core): void {
  for (const progress of core.tracker.members) {
    if (progress.id !== core.id) sendAppend(core, progress);
  }
}

/** Regular or for a read: with the count of reads, as long as any are waiting. */
export function broadcastHeartbeat(core: Core, skipsLearners = false): void {
  const context = core.reads.context();
  for (const progress of core.tracker.members) {
    if (skipsLearners && progress.isLearner) continue;
    if (progress.id !== core.id) sendHeartbeat(core, progress, context);
  }
}

/** Commits what a quorum has acknowledged; true if that is news. */
export function maybeCommit(core: Core): boolean {
  return core.log.maybeCommit(core.term, core.tracker.committed());
}

export function sendTimeoutNow(core: Core, to: bigint): void {
  core.send(message(Kind.timeoutNow, to));
}

/**
 * Never commits more on the member than it is known to have (thesis §3.5: heartbeats are empty).
 */
function sendHeartbeat(core: Core, progress: Progress, context: Uint8Array | undefined): void {
  const heartbeat = message(Kind.heartbeat, progress.id);
  heartbeat.presence = Presence.commit;
  heartbeat.commit = Math.min(progress.match, core.log.committed);
  heartbeat.context = context;
  core.send(heartbeat);
  progress.sentCommit = heartbeat.commit;
}

/** Only to members that were heard of: a snapshot is too big to send into the dark. */
function maybeSendSnapshot(core: Core, progress: Progress): boolean {
  const peer = hex(progress.id);
  if (!progress.recentActive) {
    core.debug(`ignore sending snapshot to ${peer} since it is not recently active`);
    return false;
  }
  const snapshot = core.log.snapshot();
  if (snapshot === undefined) {
    const text = 'because snapshot is temporarily unavailable';
    core.debug(`${core.name} failed to send snapshot to ${peer} ${text}`);
    return false;
  }
  const index = snapshotIndex(snapshot);
  if (index === 0) core.panic('need non-empty snapshot');
  const { log } = core;
  const where = `[firstindex: ${log.firstIndex()}, commit: ${log.committed}]`;
  const what = `snapshot[index: ${index}, term: ${snapshotTerm(snapshot)}]`;
  core.debug(`${core.name} ${where} sent ${what} to ${peer} [${describeProgress(progress)}]`);
  progress.becomeSnapshot(index);
  const state = describeProgress(progress);
  core.debug(`${core.name} paused sending replication messages to ${peer} [${state}]`);
  const install = message(Kind.snap, progress.id);
  install.snapshot = snapshot;
  core.send(install);
  return true;
}
