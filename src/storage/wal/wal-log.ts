// The write-ahead log: what this member has promised, in etcd's files.
//
// One write is in flight at a time. What is appended meanwhile forms the next group: the entries of
// all its appends, then the newest HardState, in one O_DSYNC write of about 1 MiB at most. Durable
// callbacks run in the order of the appends. So that a start after a crash can tell a torn write
// from damage, a state behind entries ends its group, and so does an own snapshot record; a
// received one begins its group (see wal-repair.ts).
//
// A HardState that only raises commit is mostly worth no write of its own: it goes with the next.
//
// A segment ends with the group that crosses its size. Then: cut the file at its last record and
// sync it; take the spare; write its head (checksum chain, metadata, state) durably; rename it;
// sync the directory. Appends wait meanwhile. A failed write or sync is final: `onFailure`, and
// nothing is acknowledged any more. `close` then waits for what the disk still has, and lets go.
// Source: etcd server/storage/wal/wal.go; raft thesis §10.2.1 (the leader writes in parallel).

import { assert } from '../../base/assert.js';
import {
  WAL_BACKLOG_BYTES,
  WAL_LARGE_WRITE_BYTES,
  WAL_SLOW_SYNC_MS,
  WAL_WRITE_BYTES_MAX,
} from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import type { Clock, Disk, DiskError, DiskFile, Timers } from '../../host/host.js';
import { startDiskTime } from '../disk-time.js';
import { type Entry, type HardState, newConfState, newHardState } from '../../wire/gen/raftpb.js';
import type { Snapshot as WalSnapshot } from '../../wire/gen/walpb.js';
import type { WalIndex } from './wal-index.js';
import { SegmentPurge } from './wal-purge.js';
import { EntryReadback, type EntriesDone, type EntryRange } from './wal-readback.js';
import { RecordEncoder } from './wal-record.js';
import type { WalExtent } from './wal-scrub.js';
import { releasableCount, type SegmentName, segmentName } from './wal-segments.js';
import { SegmentSpare, SPARE_NAME, writeUnitBytes } from './wal-spare.js';
import { WalTail } from './wal-tail.js';

/** What the metrics of the log are fed with. */
export interface WalObserver {
  /** etcd_disk_wal_fsync_duration_seconds: from handing a group to the disk until it is durable. */
  synced(seconds: number): void;
  /** etcd_disk_wal_write_duration_seconds: encoding a group. */
  encoded(seconds: number): void;
  /** etcd_disk_wal_write_bytes_total. */
  wrote(bytes: number): void;
}

export interface WalOptions {
  readonly directory: string;
  readonly disk: Disk;
  readonly timers: Timers;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly segmentBytes: number;
  /** False: `--unsafe-no-fsync`. */
  readonly durableWrites: boolean;
  readonly observer: WalObserver;
  /** A write or sync failed: the member must stop. No durable callback runs any more. */
  readonly onFailure: (error: DiskError) => void;
}

/** Where a log stands when it is opened; made by wal.ts. */
export interface WalStart {
  readonly segments: readonly SegmentName[];
  readonly file: DiskFile;
  readonly positionBytes: number;
  readonly filledTo: number;
  readonly crc: number;
  readonly metadata: Uint8Array;
  readonly hardState: HardState;
  /** Index of the last entry, or of the snapshot that stands for it. */
  readonly lastIndex: number;
  readonly index: WalIndex;
}

export interface WalAppend {
  /** Consecutive; they follow the log or override its tail. Must not change any more. */
  readonly entries: readonly Entry[];
  readonly hardState: HardState | undefined;
  /** The commit index alone is worth a write, too. */
  readonly isCommitDue?: boolean;
  /** A snapshot received from the leader; its .snap file is durable. It replaces the log. */
  readonly snapshot: WalSnapshot | undefined;
}

/** An append on its way. */
interface Item {
  readonly entries: readonly Entry[];
  /** entries[0, next) are encoded. */
  next: number;
  readonly hardState: HardState | undefined;
  readonly isCommitDue: boolean;
  readonly snapshot: WalSnapshot | undefined;
  /** The snapshot's record is encoded. */
  begun: boolean;
  readonly own: boolean;
  readonly dataBytes: number;
  readonly durable: () => void;
}

export class Wal {
  private readonly options: WalOptions;
  private readonly encoder: RecordEncoder;
  private readonly metadata: Uint8Array;
  private readonly index: WalIndex;
  private readonly readback: EntryReadback;
  private readonly spare: SegmentSpare;
  private readonly purger: SegmentPurge;
  private segments: SegmentName[];
  private tail: WalTail;
  /** Oldest first. */
  private queue: Item[] = [];
  private queuedBytes = 0;
  /** A group or a cut is under way. */
  private busy = false;
  private failed = false;
  private closing = false;
  private closed: (() => void) | undefined;
  /** The newest state handed in and encoded or about to be. */
  private state: HardState;
  /** It is not in the file yet; `stateDue`: and more than a commit index that can wait. */
  private stateUnwritten = false;
  private stateDue = false;
  /** Last entry handed in, and last one encoded. */
  private lastAppended: number;
  private lastEncoded: number;
  /** Callbacks of the group under way. */
  private acks: Item[] = [];
  /** Appends that needed no write and wait for the end of the turn or the next group. */
  private idleAcks: Item[] = [];
  private idleScheduled = false;
  private releasedTo = 0;
  /** Set while a new segment is wanted although the last one is not full. */
  private onCut: ((firstIndex: number) => void) | undefined;
  private roomWaiters: (() => void)[] = [];

  constructor(options: WalOptions, start: WalStart) {
    this.options = options;
    this.segments = [...start.segments];
    this.metadata = start.metadata;
    this.index = start.index;
    this.state = start.hardState;
    this.lastAppended = start.lastIndex;
    this.lastEncoded = start.lastIndex;
    // The buffer grows to what the groups of this member need; most stay small.
    const capacityBytes = WAL_WRITE_BYTES_MAX / 16;
    this.encoder = new RecordEncoder({ crc: start.crc, capacityBytes });
    const { directory, disk, timers, segmentBytes, durableWrites } = options;
    const onError = (error: DiskError) => this.spareFailed(error);
    this.spare = new SegmentSpare({
      ...{ disk, timers, directory, segmentBytes, onError },
      dsync: durableWrites,
    });
    this.purger = new SegmentPurge({
      ...options,
      spare: this.spare,
      onFailure: (e) => this.fail(e),
    });
    this.readback = new EntryReadback({
      disk,
      index: start.index,
      pathOf: (sequence) => this.pathOf(sequence),
      onIdle: () => this.purger.resume(),
    });
    this.tail = this.makeTail(start);
  }

  /** Puts one output of raft into the log; see WalAppend. `durable` never runs inside this call. */
  append(write: WalAppend, durable: () => void): void {
    const { entries, hardState, snapshot, isCommitDue = false } = write;
    if (snapshot !== undefined) {
      assert(snapshot.confState !== undefined, 'a received snapshot carries its ConfState');
      this.lastAppended = snapshot.index;
    }
    let dataBytes = 0;
    if (entries.length > 0) {
      assert(entries[0].index <= this.lastAppended + 1, 'an append leaves a gap in the log');
      this.lastAppended = entries[entries.length - 1].index;
      for (const entry of entries) dataBytes += entry.data?.length ?? 0;
    }
    this.enqueue({
      entries,
      next: 0,
      hardState,
      isCommitDue,
      snapshot,
      begun: false,
      own: false,
      dataBytes,
      durable,
    });
  }

  /**
   * Records a snapshot that this member took: its .snap file is durable, and so is the database up
   * to its index. Only then may the log before it be released.
   */
  saveSnapshot(snapshot: WalSnapshot, durable: () => void): void {
    assert(snapshot.index > 0 && snapshot.term > 0, 'a snapshot has a position');
    assert(snapshot.confState !== undefined, 'a snapshot carries its ConfState');
    this.enqueue({
      entries: [],
      next: 0,
      hardState: undefined,
      isCommitDue: false,
      snapshot,
      begun: false,
      own: true,
      dataBytes: 0,
      durable,
    });
  }

  /** Entry bytes handed in and not durable. */
  backlogBytes(): number {
    return this.queuedBytes;
  }

  /** The driver should take no more output from raft until `onRoom`. */
  isBacklogged(): boolean {
    return this.queuedBytes > WAL_BACKLOG_BYTES;
  }

  /** Runs once, when the log is not backlogged any more. */
  onRoom(run: () => void): void {
    assert(this.isBacklogged(), 'the WAL already has capacity');
    this.roomWaiters.push(run);
  }

  lastHardState(): HardState {
    return this.state;
  }

  /** What a restart from the snapshot at `index` would read. */
  extentFrom(index: number): WalExtent {
    const { segment, position } = this.tail;
    const written = this.segments.filter(({ sequence }) => sequence <= segment.sequence);
    const first = Math.max(
      0,
      written.findLastIndex((one) => one.index <= index),
    );
    const paths = written.slice(first).map(({ name }) => `${this.options.directory}/${name}`);
    return { paths, endBytes: position };
  }

  /** The oldest entry that `readEntries` can bring. */
  firstReadableIndex(): number {
    return this.index.firstIndex();
  }

  /**
   * Brings back entries of the catch-up window; they are consecutive from `from` on. None: they
   * went meanwhile.
   */
  readEntries(range: EntryRange, done: EntriesDone): void {
    this.readback.read(range, done);
  }

  /** Continues in a new segment. `done` receives the index that its name has. */
  beginSegment(done: (firstIndex: number) => void): void {
    this.onCut = done;
    this.pump();
  }

  /** Oldest first. */
  keptSegments(): readonly SegmentName[] {
    return this.segments;
  }

  /** Nothing at or below `index` is needed from the log any more. */
  release(index: number): void {
    const count = releasableCount(this.segments, index);
    if (count > 0) this.releasedTo = Math.max(this.releasedTo, this.segments[count].sequence);
  }

  /**
   * Removes the oldest released segments while there are more than `segmentsMax` (0: keeps all).
   */
  purge(segmentsMax: number): void {
    if (segmentsMax === 0 || this.closing || this.failed) return;
    while (this.segments.length > segmentsMax && this.segments[0].sequence < this.releasedTo) {
      const [oldest] = this.segments.splice(0, 1);
      if (this.options.disk.stat(`${this.options.directory}/${oldest.name}`) !== undefined)
        this.purger.remove(oldest.name);
      this.index.dropBelow(this.segments[0].sequence);
    }
    if (this.readback.isIdle()) this.purger.resume();
  }

  /** Writes what is left, a state that waits for company included, and lets go of the files. */
  close(done: () => void): void {
    assert(!this.closing, 'the log is closed twice');
    this.closing = true;
    this.closed = done;
    if (!this.failed) this.pump();
    else if (!this.busy) this.finishClose();
  }

  private enqueue(item: Item): void {
    assert(!this.closing, 'an append to a closed log');
    // No bound here: the driver asks `isBacklogged` and stops taking output from raft.
    this.queue.push(item);
    this.queuedBytes += item.dataBytes;
    this.pump();
  }

  /** Starts whatever comes next, unless something is under way. */
  private pump(): void {
    if (this.busy || this.failed) return;
    if (this.tail.isFull() || this.onCut !== undefined) this.cut();
    else this.writeGroup();
  }

  /** Whatever waits becomes one write. What needs none (a lone commit) is acknowledged anyway. */
  private writeGroup(): void {
    const { encoder, options } = this;
    const startedUs = options.clock.monotonicUs();
    encoder.clear();
    this.encodeGroup();
    if (encoder.end === 0) {
      this.settleIdle();
      return;
    }
    // What waited for the end of the turn came first, and keeps its place.
    this.acks = this.idleAcks.concat(this.acks);
    this.idleAcks = [];
    this.busy = true;
    const encodedUs = options.clock.monotonicUs();
    options.observer.encoded((encodedUs - startedUs) / 1e6);
    options.observer.wrote(encoder.end);
    if (encoder.end >= WAL_LARGE_WRITE_BYTES) this.spare.rest();
    const diskTimeUs = startDiskTime(options.clock, this.tail.file);
    this.tail.write(encoder, (error) => {
      if (error !== undefined) this.fail(error);
      if (this.failed) this.rest();
      else this.groupDurable(diskTimeUs());
    });
  }

  private groupDurable(tookUs: number): void {
    this.observeSync(tookUs);
    this.prepareSpare(this.tail.nextReadyBytes());
    if (this.failed) {
      this.rest();
      return;
    }
    const acks = this.acks;
    this.acks = [];
    this.busy = false;
    // The disk gets its next write before the answers to this one are worked on.
    this.pump();
    this.acknowledge(acks);
  }

  private acknowledge(items: readonly Item[]): void {
    for (const item of items) {
      this.queuedBytes -= item.dataBytes;
      item.durable();
    }
    if (this.roomWaiters.length === 0 || this.isBacklogged()) return;
    const waiters = this.roomWaiters;
    this.roomWaiters = [];
    for (const run of waiters) run();
  }

  /** Nothing was to be written: what needed no write is acknowledged at the end of the turn. */
  private settleIdle(): void {
    this.idleAcks = this.idleAcks.concat(this.acks);
    this.acks = [];
    if (this.idleAcks.length === 0 && !this.closing) return;
    if (this.idleScheduled) return;
    this.idleScheduled = true;
    this.options.timers.endOfTurn(() => {
      this.idleScheduled = false;
      const acks = this.idleAcks;
      this.idleAcks = [];
      if (!this.failed) this.acknowledge(acks);
      if (this.closing && !this.busy) this.finishClose();
    });
  }

  /** Encodes queued appends until the group is full; what is complete goes to `acks`. */
  private encodeGroup(): void {
    const { encoder, queue } = this;
    let doneCount = 0;
    while (doneCount < queue.length) {
      const item = queue[doneCount];
      if (item.snapshot !== undefined && !item.begun) {
        // It begins a group: see the head.
        if (encoder.end > 0) break;
        item.begun = true;
        this.encodeSnapshot(item, item.snapshot);
      }
      if (!this.encodeEntries(item)) break;
      if (item.hardState !== undefined) this.noteState(item.hardState, item.isCommitDue);
      this.acks.push(item);
      doneCount++;
      // An own record ends its group.
      if (item.own) break;
    }
    // Under a steady load the queue is never empty, and must not keep the entries that it has written.
    this.queue = queue.slice(doneCount);
    // A new commit alone is written only when the log is closed.
    const isLastGroup = this.closing && this.queue.length === 0;
    const worthIt = this.stateDue || encoder.end > 0 || isLastGroup;
    if (this.stateUnwritten && worthIt) this.encodeState();
  }

  /** False: the group is full, and entries of the item are left. HOT: wal. */
  private encodeEntries(item: Item): boolean {
    const { encoder, index, tail } = this;
    const { entries } = item;
    const { sequence } = tail.segment;
    for (; item.next < entries.length; item.next++) {
      const entry = entries[item.next];
      const sizeBytes = entry.data === undefined ? 0 : entry.data.length;
      // One entry may be larger than a write should be: then it is the whole group.
      if (encoder.end > 0 && encoder.end + sizeBytes > WAL_WRITE_BYTES_MAX) return false;
      index.note(entry.index, sequence, tail.position + encoder.end, encoder.crc);
      encoder.entry(entry);
      this.lastEncoded = entry.index;
    }
    return true;
  }

  /**
   * A snapshot record counts only below a written commit, so that state is in the same write:
   * before the record for an own snapshot. For a received one behind it, since until then nothing
   * else has the snapshot's entries; the record alone is ignored at start, and so is what follows
   * it.
   */
  private encodeSnapshot(item: Item, snapshot: WalSnapshot): void {
    if (item.own) {
      assert(this.state.commit >= snapshot.index, 'a snapshot is above the commit');
      if (this.stateUnwritten) this.encodeState();
      this.encoder.snapshot(recordOf(snapshot));
      return;
    }
    const { term, vote, commit } = item.hardState ?? this.state;
    assert(commit >= snapshot.index, 'a received snapshot raises the commit');
    this.encoder.snapshot(recordOf(snapshot));
    this.state = newHardState({ term, vote, commit: snapshot.index });
    this.encodeState();
    this.index.clear();
    this.lastEncoded = snapshot.index;
  }

  /** A term or vote is a promise and must be written before it is kept; a commit need not. */
  private noteState(state: HardState, isCommitDue: boolean): void {
    const { term, vote, commit } = this.state;
    const promises = state.term !== term || state.vote !== vote;
    if (promises || state.commit !== commit) {
      this.state = newHardState(state);
      this.stateUnwritten = true;
    }
    this.stateDue ||= this.stateUnwritten && (promises || isCommitDue);
  }

  private encodeState(): void {
    this.stateUnwritten = false;
    this.stateDue = false;
    if (!isEmptyState(this.state)) this.encoder.state(this.state);
  }

  /** Ends the full segment and goes on in the next; step by step, appends wait meanwhile. */
  private cut(): void {
    this.busy = true;
    this.tail.finish((error) => {
      if (error !== undefined) this.fail(error);
      if (this.failed) this.rest();
      else this.takeSpare();
    });
  }

  private takeSpare(): void {
    this.spare.take((error, taken) => {
      if (error !== undefined) this.fail(error);
      const proceed = (step: () => void) => (problem: DiskError | undefined) => {
        if (problem !== undefined) this.fail(problem);
        if (!this.failed) {
          step();
          return;
        }
        taken?.file.close();
        this.rest();
      };
      proceed(() => {
        assert(taken !== undefined, 'a spare or an error');
        this.publish(taken.file, taken.filledTo, proceed);
      })(undefined);
    });
  }

  private publish(
    file: DiskFile,
    filledTo: number,
    proceed: (step: () => void) => (error: DiskError | undefined) => void,
  ): void {
    const { disk, directory, durableWrites, logger, segmentBytes } = this.options;
    const segment = segmentName(this.tail.segment.sequence + 1, this.lastEncoded + 1);
    const { encoder } = this;
    encoder.clear();
    encoder.crcHead();
    encoder.metadata(this.metadata);
    this.encodeState();
    const positionBytes = encoder.end;
    const head = encoder.bytes.subarray(0, encoder.padToSector(0, 8, writeUnitBytes(segmentBytes)));
    const path = `${directory}/${segment.name}`;
    const begin = () => {
      const { index, metadata, state, lastEncoded } = this;
      this.segments.push(segment);
      const start = { file, positionBytes, filledTo, index, metadata, hardState: state };
      const { crc } = encoder;
      const { segments } = this;
      this.tail = this.makeTail({ ...start, crc, segments, lastIndex: lastEncoded }, head);
      logger.info('created a new WAL segment', { path });
      const { onCut } = this;
      this.onCut = undefined;
      onCut?.(segment.index);
      this.busy = false;
      this.pump();
    };
    const sync = proceed(() => {
      this.spare.renamed();
      disk.syncDirectory(directory, proceed(begin));
    });
    const rename = proceed(() => disk.rename(`${directory}/${SPARE_NAME}`, path, sync));
    // The order of the steps is what makes a crash harmless: a name appears only on a durable head.
    const written = durableWrites ? rename : proceed(() => file.sync(rename));
    file.writeAt(head, 0, written);
  }

  private makeTail(start: WalStart, head?: Uint8Array): WalTail {
    const { segmentBytes, timers } = this.options;
    const segment = start.segments[start.segments.length - 1];
    const { file, positionBytes, filledTo } = start;
    const onFillError = (error: DiskError) => this.spareFailed(error);
    const place = { segment, file, positionBytes, filledTo, head };
    const makeRoom = (done: () => void) => this.spare.giveRoom(done);
    return new WalTail({ ...place, segmentBytes, timers, onFillError, makeRoom });
  }

  /** Out of space ahead of the log is a warning; any other failure of the disk is final. */
  private spareFailed(error: DiskError): void {
    if (!error.isOutOfSpace()) this.fail(error);
    else this.options.logger.warn('no space to prepare WAL segments', { error: error.message });
  }

  private prepareSpare(readyBytes: number): void {
    if (this.closing || readyBytes === 0) return;
    if (this.spare.isVacant()) this.spare.begin();
    this.spare.fillTo(readyBytes);
  }

  private observeSync(tookUs: number): void {
    this.options.observer.synced(tookUs / 1e6);
    if (tookUs <= WAL_SLOW_SYNC_MS * 1000) return;
    const took = durationText(tookUs);
    this.options.logger.warn('slow fdatasync', { took, 'expected-duration': '1s' });
  }

  private pathOf(sequence: number): string {
    const segment = this.segments.find((one) => one.sequence === sequence);
    assert(segment !== undefined, 'the WAL index references a removed segment');
    return `${this.options.directory}/${segment.name}`;
  }

  /** Once, and for good: a sync that failed may have lost what it was to make durable. */
  private fail(error: DiskError): void {
    if (this.failed) return;
    this.failed = true;
    this.options.onFailure(error);
    // What is not busy would never look again.
    if (this.closing && !this.busy) this.finishClose();
  }

  /** After a failure: the disk has given back what was under way, and gets no more. */
  private rest(): void {
    this.busy = false;
    if (this.closing) this.finishClose();
  }

  private finishClose(): void {
    const done = this.closed;
    if (done === undefined) return;
    this.closed = undefined;
    this.purger.stop(() => this.tail.close(() => this.spare.close(done)));
  }
}

/** Etcd writes auto_leave even when it is false. */
function recordOf(snapshot: WalSnapshot): WalSnapshot {
  const { index, term, confState } = snapshot;
  return { index, term, confState: newConfState({ ...confState, presence: 1 }) };
}

function isEmptyState(state: HardState): boolean {
  return state.term === 0 && state.vote === 0n && state.commit === 0;
}
