// The end of the log that is not known to be durable yet, and a received snapshot on its way there.
//
//          offset          offsetInProgress        last
//   stable | handed out, being written | not yet handed out |
//
// Entries leave at the front when the write that carried them is durable. A newer leader may
// replace entries that are being written: what is in memory here always wins over what the stable
// log says. Source: etcd raft 3.7 log_unstable.go (behaviour and words of the log lines).

import { assert } from '../base/assert.js';
import type { LogLevel } from '../base/log.js';
import type { Entry, Snapshot } from '../wire/gen/raftpb.js';
import { snapshotIndex, snapshotTerm } from './messages.js';

export type LogLine = (level: LogLevel, text: string) => void;

export class Unstable {
  private readonly logLine: LogLine;
  /** entries[k] has index offset + k. */
  private entries: Entry[] = [];
  private received: Snapshot | undefined = undefined;
  private snapshotInProgress = false;
  /** First index that is not durable. */
  offset: number;
  /** First index that was not handed out; never below offset. */
  offsetInProgress: number;

  constructor(offset: number, logLine: LogLine) {
    this.offset = offset;
    this.offsetInProgress = offset;
    this.logLine = logLine;
  }

  count(): number {
    return this.entries.length;
  }

  /** A received snapshot that is not durable yet, handed out or not. */
  snapshot(): Snapshot | undefined {
    return this.received;
  }

  /** 0: the stable log knows. */
  lastIndex(): number {
    const count = this.entries.length;
    if (count > 0) return this.offset + count - 1;
    return snapshotIndex(this.received);
  }

  term(index: number): number | undefined {
    if (index >= this.offset) return this.entries[index - this.offset]?.term;
    if (this.received === undefined || snapshotIndex(this.received) !== index) return undefined;
    return snapshotTerm(this.received);
  }

  /** Entries that nobody has been asked to write yet. */
  hasNextEntries(): boolean {
    return this.offset + this.entries.length > this.offsetInProgress;
  }

  nextEntries(): Entry[] {
    return this.entries.slice(this.offsetInProgress - this.offset);
  }

  /** A snapshot that nobody has been asked to write yet. */
  nextSnapshot(): Snapshot | undefined {
    return this.snapshotInProgress ? undefined : this.received;
  }

  /** Everything is handed out. */
  acceptInProgress(): void {
    this.offsetInProgress = this.offset + this.entries.length;
    if (this.received !== undefined) this.snapshotInProgress = true;
  }

  /** The entries [from, end), which must all be here; a copy. */
  slice(from: number, end: number): Entry[] {
    assert(from >= this.offset, 'a slice starts in the unstable part');
    assert(end <= this.offset + this.entries.length, 'a slice ends in the unstable part');
    return this.entries.slice(from - this.offset, end - this.offset);
  }

  /** The log is durable up to (term, index), if that is still what we hold. */
  stableTo(term: number, index: number): void {
    const held = this.term(index);
    if (held === undefined) {
      this.logLine('info', `entry at index ${index} missing from unstable log; ignoring`);
      return;
    }
    if (index < this.offset) {
      this.logLine('info', `entry at index ${index} matched unstable snapshot; ignoring`);
      return;
    }
    if (held !== term) {
      const text = `entry at (index,term)=(${index},${term}) mismatched with entry at`;
      this.logLine('info', `${text} (${index},${held}) in unstable log; ignoring`);
      return;
    }
    const count = index + 1 - this.offset;
    this.entries = count === this.entries.length ? [] : this.entries.slice(count);
    // What an answer covers was handed out before it.
    this.offset = index + 1;
    this.offsetInProgress = Math.max(this.offsetInProgress, this.offset);
    assert(this.offset === this.offsetOf(0), 'unstable entries must start after the durable ones');
  }

  /** Only if it is still this one: a newer may have come while it was written. */
  stableSnapshotTo(index: number): void {
    if (this.received === undefined || snapshotIndex(this.received) !== index) return;
    this.received = undefined;
    this.snapshotInProgress = false;
  }

  /** A received snapshot replaces the whole log. */
  restore(snapshot: Snapshot): void {
    this.offset = snapshotIndex(snapshot) + 1;
    this.offsetInProgress = this.offset;
    this.entries = [];
    this.received = snapshot;
    this.snapshotInProgress = false;
  }

  /** HOT: bench/load put. Appends, replacing what is there from the first new index on. */
  append(added: readonly Entry[]): void {
    const first = added[0];
    if (first === undefined) return;
    const from = first.index;
    const last = added[added.length - 1];
    assert(last?.index === from + added.length - 1, 'appended entries follow each other');
    assert(from <= this.offset + this.entries.length, 'an append leaves no gap');
    if (from !== this.offset + this.entries.length) this.truncateTo(from);
    for (const entry of added) this.entries.push(entry);
  }

  /** Where the entry at a place of the list belongs; its own index, if it is there. */
  private offsetOf(place: number): number {
    return this.entries[place]?.index ?? this.offset + place;
  }

  private truncateTo(from: number): void {
    if (from <= this.offset) {
      this.logLine('info', `replace the unstable entries from index ${from}`);
      this.entries = [];
      this.offset = from;
      this.offsetInProgress = from;
      return;
    }
    this.logLine('info', `truncate the unstable entries before index ${from}`);
    this.entries = this.entries.slice(0, from - this.offset);
    this.offsetInProgress = Math.min(this.offsetInProgress, from);
  }
}
