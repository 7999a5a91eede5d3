// The log as the protocol sees it: the stable part, the unstable end, and three cursors.
//
//   firstIndex … applied ≤ applying ≤ committed ≤ lastIndex
//
// applied: the driver has applied it. applying: handed out to be applied. committed: a quorum has
// it. In the server's mode (`committedFrom: 'durable'`) an entry is handed out for applying only
// when it is in this member's own WAL as well, unless `appliesAhead` is set; 'log' hands it out as
// soon as it is committed, and exists for the golden scenarios that were written for synchronous storage.
// Source: Raft thesis §3.5, §3.6; etcd raft 3.7 log.go (behaviour and words of the log lines).

import { assert, fail } from '../base/assert.js';
import { lastOf } from '../base/last-of.js';
import type { Entry, Snapshot } from '../wire/gen/raftpb.js';
import { isConfChange, snapshotIndex, snapshotTerm } from './messages.js';
import { entriesBytes, fittingEnd } from './sizes.js';
import type { LogSlice, StableLog } from './stable-log.js';
import { type LogLine, Unstable } from './unstable.js';

export interface LogOptions {
  readonly committedFrom: 'durable' | 'log';
  /** Encoded bytes handed out for applying and not applied yet; Infinity: no limit. */
  readonly applyingBytesMax: number;
}

/** What an append from a leader carries. */
export interface LeaderAppend {
  readonly prevTerm: number;
  readonly prevIndex: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
}

/** Asks the unstable part first: it wins where both know an index. */
export class RaftLog {
  readonly stable: StableLog;
  readonly unstable: Unstable;
  private readonly options: LogOptions;
  private readonly logLine: LogLine;
  committed: number;
  applying: number;
  applied: number;
  /** While true, a committed entry is handed out before it is durable here. */
  appliesAhead = false;
  private applyingBytes = 0;
  /** Nothing more is handed out until something was applied. */
  private applyingPaused = false;
  /** The next committed entries are being read from disk. */
  private applyingWaitsForLog = false;

  constructor(stable: StableLog, options: LogOptions, logLine: LogLine) {
    this.stable = stable;
    this.options = options;
    this.logLine = logLine;
    this.unstable = new Unstable(stable.lastIndex() + 1, logLine);
    this.committed = stable.firstIndex() - 1;
    this.applying = this.committed;
    this.applied = this.committed;
  }

  toString(): string {
    const { unstable } = this;
    const cursors = `committed=${this.committed}, applied=${this.applied}, applying=${this.applying}`;
    const offsets = `unstable.offset=${unstable.offset}, unstable.offsetInProgress=${unstable.offsetInProgress}`;
    return `${cursors}, ${offsets}, len(unstable.Entries)=${unstable.count()}`;
  }

  /** The oldest index that is not compacted; with a snapshot on its way, the one behind it. */
  firstIndex(): number {
    const received = this.unstable.snapshot();
    return received === undefined ? this.stable.firstIndex() : snapshotIndex(received) + 1;
  }

  lastIndex(): number {
    const last = this.unstable.lastIndex();
    return last === 0 ? this.stable.lastIndex() : last;
  }

  lastTerm(): number {
    const term = this.term(this.lastIndex());
    if (term === undefined) return this.panic('unexpected error when getting the last term');
    return term;
  }

  /** undefined: compacted away, or beyond the end. */
  term(index: number): number | undefined {
    const held = this.unstable.term(index);
    if (held !== undefined) return held;
    if (index + 1 < this.firstIndex() || index > this.lastIndex()) return undefined;
    return this.stable.term(index);
  }

  /** Equal term and index mean equal logs up to there (Log Matching, thesis §3.5). */
  matches(term: number, index: number): boolean {
    return this.term(index) === term;
  }

  /** Would a candidate with this last entry lose nothing that may be committed? (thesis §3.6.1) */
  isUpToDate(lastTerm: number, lastIndex: number): boolean {
    const ours = this.lastTerm();
    return lastTerm > ours || (lastTerm === ours && lastIndex >= this.lastIndex());
  }

  /** Entries from `from` to the end, as many as fit. */
  entriesFrom(from: number, bytesMax: number): LogSlice {
    const last = this.lastIndex();
    return from > last ? [] : this.slice(from, last + 1, bytesMax);
  }

  /** Takes in a leader's append; the new last index, or undefined if it does not fit on our log. */
  maybeAppend(append: LeaderAppend): number | undefined {
    const { prevTerm, prevIndex, entries } = append;
    if (!this.matches(prevTerm, prevIndex)) return undefined;
    const last = prevIndex + entries.length;
    const conflict = this.findConflict(entries);
    if (conflict !== 0) {
      if (conflict <= this.committed) {
        this.panic(
          `entry ${conflict} conflict with committed entry [committed(${this.committed})]`,
        );
      }
      this.append(entries.slice(conflict - prevIndex - 1));
    }
    this.commitTo(Math.min(append.commit, last));
    return last;
  }

  /** Replaces what is there from the first entry on, but never what is committed. */
  append(entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) return;
    if (first.index - 1 < this.committed) {
      this.panic(`after(${first.index - 1}) is out of range [committed(${this.committed})]`);
    }
    this.unstable.append(entries);
  }

  /**
   * The highest position at or below `index` whose term is not above `term`: where a log of that
   * term may agree with ours. Term 0 when ours is not known there.
   */
  findConflictByTerm(index: number, term: number): { index: number; term: number } {
    for (let at = index; at > 0; at--) {
      const ours = this.term(at);
      if (ours === undefined) return { index: at, term: 0 };
      if (ours <= term) return { index: at, term: ours };
    }
    return { index: 0, term: 0 };
  }

  /** The cursor only goes up; beyond our end it means that our log has lost something. */
  commitTo(index: number): void {
    if (index <= this.committed) return;
    const last = this.lastIndex();
    if (index > last) {
      const text = `tocommit(${index}) is out of range [lastIndex(${last})].`;
      this.panic(`${text} Was the raft log corrupted, truncated, or lost?`);
    }
    this.committed = index;
  }

  /** Only entries of the leader's own term commit by counting (thesis §3.6.2). */
  maybeCommit(term: number, index: number): boolean {
    if (term === 0 || index <= this.committed || !this.matches(term, index)) return false;
    this.commitTo(index);
    return true;
  }

  /** Is there anything to hand out? False while a snapshot or a read of old entries is awaited. */
  hasNextCommitted(): boolean {
    if (this.applyingPaused || this.applyingWaitsForLog) return false;
    return this.unstable.snapshot() === undefined && this.applying < this.appliableMax();
  }

  /**
   * The committed entries to apply next, within the limit. They count as handed out by `accept`.
   */
  nextCommitted(): Entry[] {
    if (!this.hasNextCommitted()) return [];
    const room = this.options.applyingBytesMax - this.applyingBytes;
    assert(room > 0, 'handing out is paused when the limit is reached');
    const slice = this.slice(this.applying + 1, this.appliableMax() + 1, room);
    if (slice === 'compacted') return this.panic('unapplied entries were compacted');
    if (slice !== 'not-now') {
      assert(slice[0]?.index === this.applying + 1, 'entries are handed out without a gap');
      return slice;
    }
    this.applyingWaitsForLog = true;
    return [];
  }

  /** The entries are handed out: their bytes count until `appliedTo`. */
  acceptApplying(entries: readonly Entry[]): void {
    const last = lastOf(entries);
    if (last === undefined) return;
    if (last.index > this.committed) {
      const range = `[prevApplying(${this.applying}), committed(${this.committed})]`;
      this.panic(`applying(${last.index}) is out of range ${range}`);
    }
    this.applying = last.index;
    this.applyingBytes += entriesBytes(entries);
    // Cut by the limit: the rest waits, else a slow apply would be handed one entry at a time.
    this.applyingPaused =
      this.applyingBytes >= this.options.applyingBytesMax || last.index < this.appliableMax();
    this.assertCursors();
  }

  /** The driver has applied up to `index`; `sizeBytes` of what was handed out are free again. */
  appliedTo(index: number, sizeBytes: number): void {
    if (index > this.committed || index < this.applied) {
      const range = `[prevApplied(${this.applied}), committed(${this.committed})]`;
      this.panic(`applied(${index}) is out of range ${range}`);
    }
    this.applied = index;
    this.applying = Math.max(this.applying, index);
    this.applyingBytes = Math.max(0, this.applyingBytes - sizeBytes);
    this.applyingPaused = this.applyingBytes >= this.options.applyingBytesMax;
    this.assertCursors();
  }

  /** Entries that were missing were read back. */
  loaded(): void {
    this.applyingWaitsForLog = false;
  }

  /**
   * Is a configuration change committed but not applied? A member that does not know yet must not
   * campaign with the old configuration. Unknown (entries still on disk) counts as yes.
   */
  hasUnappliedConfChange(): boolean {
    return this.hasConfChange(this.applied);
  }

  /** Is a configuration change committed behind `after`? Unknown counts as yes. */
  hasConfChange(after: number): boolean {
    const end = this.committed + 1;
    for (let at = after + 1; at < end; ) {
      const slice = this.slice(at, end, this.options.applyingBytesMax);
      if (slice === 'not-now') return true;
      if (slice === 'compacted' || slice.length === 0) {
        return this.panic(`error scanning unapplied entries [${at}, ${end})`);
      }
      if (slice.some(isConfChange)) return true;
      at += slice.length;
    }
    return false;
  }

  /** The snapshot to send to a member that is too far behind; undefined: not available now. */
  snapshot(): Snapshot | undefined {
    return this.unstable.snapshot() ?? this.stable.snapshot();
  }

  /** A received snapshot replaces the log; nothing is handed out until it is durable. */
  restore(snapshot: Snapshot): void {
    const place = `[index: ${snapshotIndex(snapshot)}, term: ${snapshotTerm(snapshot)}]`;
    this.logLine('info', `log [${this}] starts to restore snapshot ${place}`);
    this.committed = snapshotIndex(snapshot);
    this.unstable.restore(snapshot);
    this.assertCursors();
  }

  /** How far entries may be handed out, by the rule that the log was built with. */
  private appliableMax(): number {
    if (this.appliesAhead || this.options.committedFrom === 'log') return this.committed;
    return Math.min(this.committed, this.unstable.offset - 1);
  }

  /** The first given entry that our log does not have; 0: it has them all. */
  private findConflict(entries: readonly Entry[]): number {
    for (const { term, index } of entries) {
      const ours = this.term(index);
      if (ours === term) continue;
      if (index <= this.lastIndex()) {
        const terms = `[existing term: ${ours ?? 0}, conflicting term: ${term}]`;
        this.logLine('info', `found conflict at index ${index} ${terms}`);
      }
      return index;
    }
    return 0;
  }

  /** A prefix of [from, end) that fits; at least one entry if the range is not empty. */
  private slice(from: number, end: number, bytesMax: number): LogSlice {
    if (from > end) return this.panic(`invalid slice ${from} > ${end}`);
    if (from < this.firstIndex()) return 'compacted';
    if (end > this.lastIndex() + 1) {
      const bound = `[${this.firstIndex()},${this.lastIndex()}]`;
      return this.panic(`slice[${from},${end}) out of bound ${bound}`);
    }
    if (from === end) return [];
    const { offset } = this.unstable;
    if (from >= offset) {
      const held = this.unstable.slice(from, end);
      const fitting = fittingEnd(held, 0, held.length, bytesMax);
      return fitting === held.length ? held : held.slice(0, fitting);
    }
    const cut = Math.min(end, offset);
    const stable = this.stable.entries(from, cut, bytesMax);
    if (typeof stable === 'string' || end <= offset || stable.length < cut - from) return stable;
    return this.extend(stable, end, bytesMax);
  }

  /** Adds unstable entries behind stable ones, as far as the limit goes. */
  private extend(stable: Entry[], end: number, bytesMax: number): Entry[] {
    const size = entriesBytes(stable);
    if (size >= bytesMax) return stable;
    const held = this.unstable.slice(this.unstable.offset, end);
    const fitting = fittingEnd(held, 0, held.length, bytesMax - size);
    // "At least one" was already served by the stable part.
    if (fitting === 1 && size + entriesBytes(held.slice(0, 1)) > bytesMax) return stable;
    return stable.concat(held.slice(0, fitting));
  }

  /** Cheap enough to be on in production: three comparisons a turn. */
  private assertCursors(): void {
    assert(this.applied <= this.applying, 'nothing is applied that was not handed out');
    assert(this.applying <= this.committed, 'nothing is handed out that is not committed');
    assert(this.committed <= this.lastIndex(), 'nothing is committed that is not in the log');
  }

  private panic(text: string): never {
    this.logLine('panic', text);
    return fail(text);
  }
}
