// The durable part of the log as the core reads it, and its implementation in memory.
//
// What is in here has been written to the WAL: the driver appends when a write is durable. Memory
// is bounded: beyond `entriesBytesMax` the oldest entries are dropped and only their terms stay (as
// runs, since terms change rarely). Whoever asks for a dropped entry is told 'not-now' and a bulk
// read through `readOlder` starts; what it brings is kept as a *window* until newer ones push it
// out:
//
//   base   | terms only          [window]      | in memory              |
//   (gone) | first …                           | residentFirst … last   |
//
// The core treats 'not-now' like a pause: it asks again after `onLoaded`.
// Source: etcd raft 3.7 storage.go (MemoryStorage) for behaviour and words.

import { assert, fail } from '../base/assert.js';
import {
  RAFT_ENTRY_OVERHEAD_BYTES,
  RAFT_LOG_BYTES_MAX,
  RAFT_LOG_WINDOWS_MAX,
} from '../base/limits.js';
import {
  type ConfState,
  type Entry,
  type HardState,
  newSnapshot,
  newSnapshotMetadata,
  type Snapshot,
} from '../wire/gen/raftpb.js';
import { hardState, snapshotConfState, snapshotIndex, snapshotTerm } from './messages.js';
import { fittingEnd } from './sizes.js';

/** Why a write was refused, in etcd's words. */
export const LogRefusals = {
  compacted: 'requested index is unavailable due to compaction',
  snapshotOutOfDate: 'requested index is older than the existing snapshot',
} as const;
export type LogRefusal = (typeof LogRefusals)[keyof typeof LogRefusals];

/**
 * The array is the caller's own, its entries are shared and never change. 'compacted': gone for
 * good. 'not-now': being read, ask again after the log was loaded.
 */
export type LogSlice = Entry[] | 'compacted' | 'not-now';

export interface StableLog {
  initialState(): { hardState: HardState; confState: ConfState };
  firstIndex(): number;
  lastIndex(): number;
  /** Known for [firstIndex - 1, lastIndex]; undefined elsewhere. */
  term(index: number): number | undefined;
  /** A non-empty prefix of [from, end) of at most `bytesMax`, but at least one entry. */
  entries(from: number, end: number, bytesMax: number): LogSlice;
  /** The newest snapshot; undefined: not available now. */
  snapshot(): Snapshot | undefined;
  append(entries: readonly Entry[]): void;
  applySnapshot(snapshot: Snapshot): LogRefusal | undefined;
  setHardState(state: HardState): void;
}

export type ReadOlder = (
  from: number,
  end: number,
  done: (entries: readonly Entry[]) => void,
) => void;

export interface MemoryStableLogOptions {
  /** Entries (data and bookkeeping) kept in memory; only a bound if `readOlder` is given. */
  readonly entriesBytesMax?: number | undefined;
  /**
   * Brings back a prefix of entries that were dropped from memory; answers later. An empty one: a
   * compaction or a snapshot has taken them meanwhile.
   */
  readonly readOlder?: ReadOlder | undefined;
  /** Entries that were missing are there: the core should be asked to go on. */
  readonly onLoaded?: (() => void) | undefined;
  /** What goes into a MsgSnap, when it is not the snapshot kept here; undefined: not now. */
  readonly snapshot?: (() => Snapshot | undefined) | undefined;
}

/** Entries from index `from` on have this term, up to the next run. */
export interface TermRun {
  readonly from: number;
  readonly term: number;
}

/** Entries read back, at [from, from + entries.length). */
interface Window {
  readonly from: number;
  readonly entries: readonly Entry[];
}

/** A dead head of the array is cut off when it is this long and half of all. */
const HEAD_CUT_MIN = 1024;

export class MemoryStableLog implements StableLog {
  private readonly options: MemoryStableLogOptions;
  private readonly bytesMax: number;
  private kept: Snapshot = newSnapshot();
  private state: HardState = hardState(0, 0n, 0);
  /** The last compacted position. */
  private baseIndex = 0;
  private baseTerm = 0;
  /** Terms of (baseIndex, residentFirst): run k starts at runStarts[k] and has runTerms[k]. */
  private runStarts: number[] = [];
  private runTerms: number[] = [];
  /** residents[head + k] has index residentFirst + k. */
  private residents: Entry[] = [];
  private head = 0;
  private residentFirst = 1;
  private residentBytes = 0;
  /** Most recently used last. */
  private windows: Window[] = [];
  /** Starts of the reads in flight. */
  private readonly reading = new Set<number>();
  /** Raised when history is rewritten: reads of an older epoch are dropped. */
  private epoch = 0;

  constructor(options: MemoryStableLogOptions) {
    this.options = options;
    this.bytesMax =
      options.readOlder === undefined ? Infinity : (options.entriesBytesMax ?? RAFT_LOG_BYTES_MAX);
  }

  initialState(): { hardState: HardState; confState: ConfState } {
    return { hardState: this.state, confState: snapshotConfState(this.kept) };
  }

  firstIndex(): number {
    return this.baseIndex + 1;
  }

  lastIndex(): number {
    return this.residentFirst + this.residents.length - this.head - 1;
  }

  /** Entries below are not in memory. */
  residentFirstIndex(): number {
    return this.residentFirst;
  }

  term(index: number): number | undefined {
    if (index >= this.residentFirst) {
      return this.residents[this.head + index - this.residentFirst]?.term;
    }
    if (index === this.baseIndex) return this.baseTerm;
    return index < this.baseIndex ? undefined : this.droppedTerm(index);
  }

  entries(from: number, end: number, bytesMax: number): LogSlice {
    if (from <= this.baseIndex) return 'compacted';
    if (end > this.lastIndex() + 1) {
      fail(`entries' hi(${end}) is out of bound lastindex(${this.lastIndex()})`);
    }
    if (from < this.residentFirst) return this.olderEntries(from, end, bytesMax);
    const start = this.head + from - this.residentFirst;
    const limit = start + end - from;
    return this.residents.slice(start, fittingEnd(this.residents, start, limit, bytesMax));
  }

  snapshot(): Snapshot | undefined {
    return this.options.snapshot === undefined ? this.kept : this.options.snapshot();
  }

  setHardState(state: HardState): void {
    this.state = state;
  }

  /**
   * What the boot found: replaces everything. `older`: the terms of entries behind the snapshot
   * that the boot did not keep in memory; the first one appended afterwards has index `older.end`.
   */
  restore(found: {
    readonly hardState?: HardState | undefined;
    readonly snapshot?: Snapshot | undefined;
    readonly older?: { readonly terms: readonly TermRun[]; readonly end: number } | undefined;
  }): void {
    if (found.hardState !== undefined) this.state = found.hardState;
    if (found.snapshot !== undefined) this.startAt(found.snapshot);
    if (found.older === undefined || found.older.terms.length === 0) return;
    assert(this.options.readOlder !== undefined, 'entries that are not in memory can be read');
    assert(
      found.older.terms[0]?.from === this.firstIndex(),
      'the log must start after its snapshot',
    );
    for (const run of found.older.terms) this.noteRun(run.from, run.term);
    this.residentFirst = found.older.end;
  }

  /** A received snapshot replaces the log. */
  applySnapshot(snapshot: Snapshot): LogRefusal | undefined {
    const current = snapshotIndex(this.kept);
    if (current !== 0 && current >= snapshotIndex(snapshot)) return LogRefusals.snapshotOutOfDate;
    this.startAt(snapshot);
    return undefined;
  }

  /** Our own snapshot at an index of the log. */
  createSnapshot(made: {
    readonly index: number;
    readonly confState: ConfState | undefined;
    readonly data: Uint8Array | undefined;
  }): LogRefusal | undefined {
    const { index } = made;
    if (index <= snapshotIndex(this.kept)) return LogRefusals.snapshotOutOfDate;
    const term = this.term(index);
    if (term === undefined) {
      fail(`snapshot ${index} is out of bound lastindex(${this.lastIndex()})`);
    }
    const confState = made.confState ?? snapshotConfState(this.kept);
    const metadata = newSnapshotMetadata({ confState, index, term });
    this.kept = newSnapshot({ data: made.data, metadata });
    return undefined;
  }

  /** Forgets everything up to and including `index`. */
  compact(index: number): LogRefusal | undefined {
    if (index <= this.baseIndex) return LogRefusals.compacted;
    const term = this.term(index);
    if (index > this.lastIndex() || term === undefined) {
      fail(`compact ${index} is out of bound lastindex(${this.lastIndex()})`);
    }
    while (this.residentFirst <= index) this.shiftResident();
    while ((this.runStarts[1] ?? Infinity) <= index + 1) this.dropOldestRun();
    if (index + 1 >= this.residentFirst) this.clearRuns();
    this.baseIndex = index;
    this.baseTerm = term;
    this.dropWindows(index);
    this.cutHead();
    return undefined;
  }

  /** HOT: bench/load put. Appends, replacing what is there from the first new index on. */
  append(added: readonly Entry[]): void {
    const first = added[0];
    if (first === undefined) return;
    const end = first.index + added.length;
    if (end <= this.firstIndex()) return;
    if (first.index > this.lastIndex() + 1) {
      fail(`missing log entry [last: ${this.lastIndex()}, append at: ${first.index}]`);
    }
    assert(added[added.length - 1]?.index === end - 1, 'appended entries follow each other');
    const from = Math.max(first.index, this.firstIndex());
    if (from <= this.lastIndex()) this.truncateTo(from);
    for (const entry of added) {
      if (entry.index < from) continue;
      this.residents.push(entry);
      this.residentBytes += heldBytes(entry);
    }
    if (this.residentBytes > this.bytesMax) this.dropResidents(end, this.bytesMax);
  }

  /**
   * Drops entries up to `index` from memory, oldest first, until at most `bytesMax` remain. They stay
   * in the log and come back through `readOlder`. The newest entry always stays.
   */
  evict(index: number, bytesMax: number): void {
    if (this.windows.length > 0) this.dropWindows(index);
    this.dropResidents(index, bytesMax);
  }

  private dropResidents(index: number, bytesMax: number): void {
    if (this.options.readOlder === undefined) return;
    const last = Math.min(index, this.lastIndex() - 1);
    while (this.residentBytes > bytesMax && this.residentFirst <= last) {
      this.noteRun(this.residentFirst, this.residents[this.head]?.term ?? 0);
      this.shiftResident();
    }
    this.cutHead();
  }

  /** Drops the windows that have no entry after `index`. */
  private dropWindows(index: number): void {
    this.windows = this.windows.filter((one) => one.from + one.entries.length > index + 1);
  }

  /** The log begins anew behind a snapshot; reads in flight are of a history that is gone. */
  private startAt(snapshot: Snapshot): void {
    this.kept = snapshot;
    this.baseIndex = snapshotIndex(snapshot);
    this.baseTerm = snapshotTerm(snapshot);
    this.residents = [];
    this.head = 0;
    this.residentFirst = this.baseIndex + 1;
    this.residentBytes = 0;
    this.clearRuns();
    this.windows = [];
    this.epoch += 1;
  }

  /** Entries from `from` on are replaced by a newer leader's. */
  private truncateTo(from: number): void {
    if (from < this.residentFirst) {
      this.truncateDropped(from);
      return;
    }
    const keep = this.head + from - this.residentFirst;
    while (this.residents.length > keep) this.residentBytes -= heldBytes(this.residents.pop());
  }

  /** What is replaced begins below memory: nothing of the resident part remains. */
  private truncateDropped(from: number): void {
    this.residents = [];
    this.head = 0;
    this.residentBytes = 0;
    this.residentFirst = from;
    while ((this.runStarts[this.runStarts.length - 1] ?? 0) >= from) {
      this.runStarts.pop();
      this.runTerms.pop();
    }
    this.windows = [];
    this.epoch += 1;
  }

  /** The term of an entry that leaves memory. */
  private noteRun(index: number, term: number): void {
    if (this.runTerms[this.runTerms.length - 1] === term) return;
    this.runStarts.push(index);
    this.runTerms.push(term);
  }

  private dropOldestRun(): void {
    this.runStarts.shift();
    this.runTerms.shift();
  }

  private clearRuns(): void {
    this.runStarts = [];
    this.runTerms = [];
  }

  private shiftResident(): void {
    this.residentBytes -= heldBytes(this.residents[this.head]);
    // The slot keeps no entry alive; it is cut off in bulk.
    this.residents[this.head] = RELEASED;
    this.head += 1;
    this.residentFirst += 1;
  }

  private cutHead(): void {
    assert(this.residentBytes >= 0, 'no more bytes leave than came');
    if (this.head < HEAD_CUT_MIN || this.head * 2 < this.residents.length) return;
    this.residents = this.residents.slice(this.head);
    this.head = 0;
  }

  /** From the end: whoever asks is mostly interested in what is recent. */
  private droppedTerm(index: number): number | undefined {
    for (let run = this.runStarts.length - 1; run >= 0; run--) {
      if ((this.runStarts[run] ?? 0) <= index) return this.runTerms[run];
    }
    return undefined;
  }

  /** From a window, or 'not-now' and a read; fewer than asked for is fine. */
  private olderEntries(from: number, end: number, bytesMax: number): LogSlice {
    for (let at = this.windows.length - 1; at >= 0; at--) {
      const window = this.windows[at];
      const start = window === undefined ? -1 : from - window.from;
      if (window === undefined || start < 0 || start >= window.entries.length) continue;
      this.windows.splice(at, 1);
      this.windows.push(window);
      const limit = Math.min(window.entries.length, end - window.from);
      return window.entries.slice(start, fittingEnd(window.entries, start, limit, bytesMax));
    }
    this.readBack(from, Math.min(end, this.residentFirst));
    return 'not-now';
  }

  /** At most one read for each start, and as many as there are windows. */
  private readBack(from: number, end: number): void {
    const readOlder = this.options.readOlder;
    assert(readOlder !== undefined, 'entries are dropped only when they can be read again');
    // More readers than windows would push out each other's: they wait for a free one.
    if (this.reading.has(from) || this.reading.size >= RAFT_LOG_WINDOWS_MAX) return;
    const { epoch } = this;
    this.reading.add(from);
    readOlder(from, end, (entries) => {
      this.reading.delete(from);
      const isWanted = entries.length > 0 && epoch === this.epoch && from > this.baseIndex;
      if (isWanted) this.addWindow(from, entries);
      this.options.onLoaded?.();
    });
  }

  private addWindow(from: number, entries: readonly Entry[]): void {
    assert(entries[0]?.index === from, 'a read of older entries starts where it was asked to');
    if (this.windows.length >= RAFT_LOG_WINDOWS_MAX) this.windows.shift();
    this.windows.push({ from, entries });
  }
}

/** Stands in for entries that were dropped from the front. */
const RELEASED: Entry = Object.freeze({ type: undefined, term: 0, index: 0, data: undefined });

/** What an entry counts against the bound. */
function heldBytes(entry: Entry | undefined): number {
  const data = entry?.data;
  return RAFT_ENTRY_OVERHEAD_BYTES + (data === undefined ? 0 : data.length);
}
