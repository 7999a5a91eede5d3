// Own snapshots: from time to time the member writes down how far its database has come, so that
// older log can go.
//
// The database itself is the snapshot's content; what is written is a small `.snap` file and a WAL
// record. The order keeps every crash harmless: the backend is durable at or beyond index S, then
// the `.snap` file is synced, then the WAL record, and only then may segments below S go. The log
// in memory is cut then, too, and in between; it keeps a window for slow followers, and never
// passes what the backend holds durably. Source: etcd server/etcdserver/server.go
// (snapshotIfNeededAndCompactRaftLog).

import { assert, fail } from '../../base/assert.js';
import { RAFT_LOG_COMPACT_ENTRIES } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import { hex, type Index, type Term } from '../../base/units.js';
import type { DiskError, TimerHandle, Timers } from '../../host/host.js';
import type { MemoryStableLog } from '../../raft/raft.js';
import type { SnapshotFiles } from '../../storage/snapshot-file.js';
import type { Wal } from '../../storage/wal/wal.js';
import type { Snapshot } from '../../wire/gen/raftpb.js';
import type { MemberOptions } from '../../config/member-options.js';
import { confStateOf, snapshotCut } from './snapshot-cut.js';
import type { State } from '../state/state.js';
import { isAtLeast36 } from '../../cluster/version-rules.js';

export interface OwnSnapshotsPorts {
  readonly timers: Timers;
  readonly log: Logger;
  readonly options: MemberOptions;
  readonly state: () => State;
  readonly wal: Wal;
  readonly files: SnapshotFiles;
  readonly raftLog: MemoryStableLog;
  readonly termOf: (index: Index) => Term;
  /** A member is being sent a snapshot, and needs the log behind it. */
  readonly isLogNeeded: () => boolean;
  /** Followers have no claim to the log up to this index, however few entries follow it. */
  readonly catchUpBound: () => Index;
  readonly lastV2Index: () => Index;
  /** Runs its argument between two groups of applied entries. */
  readonly whenApplied: (run: () => void) => void;
  readonly onFatal: (error: DiskError) => void;
}

export class OwnSnapshots {
  private readonly ports: OwnSnapshotsPorts;
  /** Index of the last snapshot on disk, and of the one under way. */
  private diskIndex: Index;
  private writing = false;
  private readonly whenWritten: (() => void)[] = [];
  /** The backend's `revisionsCostBytes` at the last snapshot. */
  private savedCostBytes = 0;
  /** Index of the last cut of the log in memory. */
  private memoryIndex: Index;
  /** Of the last snapshot that a leader has sent. */
  private receivedIndex: Index = 0;
  private stopped = false;
  private purgeTimer: TimerHandle | undefined;
  private intervalTimer: TimerHandle | undefined;
  private appliedIndex: Index = 0;
  /** While the log is being replaced: the first index of the segments that stay. */
  private renewalIndex: Index | undefined;

  constructor(ports: OwnSnapshotsPorts, startIndex: Index) {
    this.ports = ports;
    this.diskIndex = startIndex;
    this.memoryIndex = startIndex;
  }

  get savedIndex(): Index {
    return this.diskIndex;
  }

  /**
   * Starts the loop that removes old segments and files. Its first round takes what earlier runs
   * have left: a member that never lives until the second must not collect segments for ever.
   */
  start(): void {
    this.purge();
    this.awaitInterval();
  }

  stop(): void {
    this.stopped = true;
    this.purgeTimer?.cancel();
    this.intervalTimer?.cancel();
  }

  private awaitInterval(): void {
    const { timers, options, whenApplied } = this.ports;
    if (options.snapshotIntervalMs === 0 || this.stopped) return;
    this.intervalTimer = timers.after(options.snapshotIntervalMs, () =>
      whenApplied(() => {
        this.awaitInterval();
        if (this.canWrite()) this.write(this.appliedIndex);
      }),
    );
  }

  private canWrite(): boolean {
    const isInstalling = this.receivedIndex > this.diskIndex;
    return !this.stopped && !this.writing && !isInstalling && this.appliedIndex > this.diskIndex;
  }

  private purge(): void {
    if (this.stopped) return;
    const { wal, files, options, timers } = this.ports;
    this.trimCatchUpLog();
    wal.purge(options.walsMax);
    files.purge(
      options.snapshotsMax,
      (error) => {
        if (error !== undefined) this.ports.onFatal(error);
        if (this.stopped) return;
        this.purgeTimer = timers.after(options.purgeIntervalMs, () => this.purge());
      },
      this.diskIndex,
    );
  }

  private trimCatchUpLog(): void {
    const { raftLog, state, isLogNeeded, catchUpBound } = this.ports;
    const index = Math.min(this.diskIndex, catchUpBound());
    if (index >= raftLog.firstIndex() && !isLogNeeded()) {
      raftLog.createSnapshot({ index, confState: confStateOf(state()), data: undefined });
      raftLog.compact(index);
    }
    this.release(this.diskIndex);
  }

  /** The log up to the snapshot at `index` may go, but for what slow followers may ask for. */
  private release(index: Index): void {
    const { wal, raftLog } = this.ports;
    wal.release(Math.min(index, raftLog.firstIndex() - 1));
  }

  /**
   * Makes the WAL that was written so far unnecessary: with a new segment, and a snapshot at an entry in it.
   * The caller causes that entry when `onSegment` runs.
   */
  renewLog(onSegment: () => void): void {
    if (this.renewalIndex !== undefined) {
      onSegment();
      return;
    }
    this.renewalIndex = Number.POSITIVE_INFINITY;
    this.ports.wal.beginSegment((firstIndex) => {
      this.renewalIndex = firstIndex;
      onSegment();
    });
  }

  /** Go etcd reads every segment at its start, so the old ones go at once, unless all are to be kept. */
  private finishRenewal(index: Index): void {
    const { wal, raftLog, options, log, state } = this.ports;
    if (index < (this.renewalIndex ?? Number.POSITIVE_INFINITY)) return;
    this.renewalIndex = undefined;
    raftLog.createSnapshot({ index, confState: confStateOf(state()), data: undefined });
    raftLog.compact(index);
    wal.release(index + 1);
    wal.purge(Math.min(1, options.walsMax));
    log.warn('replaced the damaged WAL with a snapshot and a new segment; check the disk', {
      'snapshot-index': index,
    });
  }

  /** Takes a snapshot unless one is being written, and calls `done` after it. If it can take none, it does not call. */
  force(done: () => void): void {
    this.ports.whenApplied(() => {
      if (this.canWrite()) this.write(this.appliedIndex, true);
      if (this.writing) this.whenWritten.push(done);
    });
  }

  /** Called after each group of applied entries. */
  onApplied(applied: Index): void {
    this.appliedIndex = applied;
    if (applied - this.memoryIndex > RAFT_LOG_COMPACT_ENTRIES) this.cutMemory(applied);
    const isReplayed = applied >= this.ports.state().backend.consistentIndex();
    const hasV2Entries = isReplayed && this.obsoleteIndex() > this.diskIndex;
    const { snapshotCount, snapshotCostBytes } = this.ports.options;
    const costBytes = this.ports.state().backend.revisionsCostBytes() - this.savedCostBytes;
    const renews = isReplayed && applied >= (this.renewalIndex ?? Number.POSITIVE_INFINITY);
    const isDue =
      applied - this.diskIndex > snapshotCount || costBytes > snapshotCostBytes || renews;
    if (!this.writing && (isDue || hasV2Entries)) this.write(applied);
  }

  /** The snapshot of a leader is about to be written into the log: no older one may follow it. */
  onReceived(index: Index): void {
    this.receivedIndex = index;
  }

  /** It has replaced database and log. */
  onInstalled(index: Index): void {
    this.diskIndex = index;
    this.memoryIndex = index;
    this.savedCostBytes = 0;
    this.release(index);
    this.finishRenewal(index);
  }

  /**
   * Go etcd 3.7 panics on the v2 entries of 3.5, in its own WAL or from a leader. As soon as the
   * cluster has left 3.5, a snapshot therefore replaces the log up to the last of them.
   */
  private obsoleteIndex(): Index {
    const index = this.ports.lastV2Index();
    return index > 0 && isAtLeast36(this.ports.state().membership.clusterVersion()) ? index : 0;
  }

  /** Calls back at once, unless that snapshot is being written. */
  whenV2EntriesCovered(run: () => void): void {
    if (this.writing && this.obsoleteIndex() > this.diskIndex) this.whenWritten.push(run);
    else run();
  }

  private endWriting(): void {
    this.writing = false;
    for (const run of this.whenWritten.splice(0)) this.ports.timers.endOfTurn(run);
  }

  private cutMemory(applied: Index): void {
    const { raftLog, options, isLogNeeded } = this.ports;
    if (isLogNeeded()) return;
    const state = this.ports.state();
    // What the database may lose in a crash must stay in the log.
    const durable = Math.min(applied, state.backend.durableConsistentIndex());
    this.memoryIndex = applied;
    const keepFrom = Math.max(
      durable - options.snapshotCatchupEntries,
      Math.min(durable, this.obsoleteIndex()),
    );
    if (keepFrom < raftLog.firstIndex()) return;
    raftLog.createSnapshot({ index: durable, confState: confStateOf(state), data: undefined });
    raftLog.compact(keepFrom);
  }

  private write(applied: Index, isForced = false): void {
    const { log } = this.ports;
    const state = this.ports.state();
    // The v2 store has the position of the database, and its entries must not apply twice.
    if (state.v2.store !== undefined && applied < state.backend.consistentIndex()) return;
    const cut = snapshotCut(state, { index: applied, term: this.ports.termOf(applied) });
    this.writing = true;
    log.info('triggering snapshot', {
      'local-member-id': hex(state.membership.localId),
      'local-member-applied-index': applied,
      'local-member-snapshot-index': this.diskIndex,
      'local-member-snapshot-count': this.ports.options.snapshotCount,
      'snapshot-forced': isForced,
    });
    this.savedCostBytes = state.backend.revisionsCostBytes();
    // The cut was taken now; what is applied while the database commits is not part of it.
    state.backend.commit(() => this.saveFile(cut));
  }

  private saveFile(cut: Snapshot): void {
    if (this.stopped) return;
    const { files, wal } = this.ports;
    const { index, term, confState } = cut.metadata ?? fail('a cut has a position');
    assert(
      this.ports.state().backend.durableConsistentIndex() >= index,
      'a snapshot names an index that the database holds durably',
    );
    files.save(cut, (error) => {
      if (this.stopped) return;
      if (error !== undefined) this.ports.onFatal(error);
      // A record behind that of a newer snapshot would be the one that counts.
      else if (index < this.receivedIndex) this.endWriting();
      else wal.saveSnapshot({ index, term, confState }, () => this.finish(index));
    });
  }

  private finish(index: Index): void {
    if (this.stopped) return;
    const { log, files } = this.ports;
    this.endWriting();
    this.diskIndex = Math.max(this.diskIndex, index);
    log.info('saved snapshot to disk', { 'snapshot-index': index });
    this.cutMemory(Math.max(this.memoryIndex, index));
    // Only now: until the record was durable a start would have used the snapshot before.
    this.release(index);
    this.finishRenewal(index);
    files.releaseSnapDbs(index, (error) => {
      if (error !== undefined) this.ports.onFatal(error);
    });
  }
}
