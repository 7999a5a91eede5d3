// The writes of clients that wait for the proposal window.
//
// Each connection has its own queue, in the order of arrival, and the queues are served round-robin. A
// burst therefore delays mostly its own connection. The queues have no bound of their own: the RPC layer
// charges each waiting call to its request budget.

import type { EtcdError } from '../../base/errors.js';
import { CALL_OVERHEAD_BYTES } from '../../base/limits.js';

/** A connection's writes are taken in runs of this much memory, so that their responses share packets. */
const RUN_BYTES = 65_536;

export interface WriteQueuePorts<Write> {
  /** The reason why a write must not be proposed any more. */
  readonly failureOf: (write: Write) => EtcdError | undefined;
  readonly fail: (write: Write, error: EtcdError) => void;
  /** A failed write behind a live one keeps its memory until this much more has been added. */
  readonly sweepBytes: number;
}

/** The writes of one connection; never empty. */
interface Line<Write> {
  readonly source: object;
  writes: (Write | undefined)[];
  first: number;
}

export class WriteQueue<Write extends { readonly sizeBytes: number }> {
  size = 0;
  private readonly ports: WriteQueuePorts<Write>;
  private readonly lines = new Map<object, Line<Write>>();
  /** A Map's iterator also visits the entries that are added later. */
  private round = this.lines.values();
  private current: Line<Write> | undefined = undefined;
  private runBytesLeft = 0;
  private addedBytes = 0;

  constructor(ports: WriteQueuePorts<Write>) {
    this.ports = ports;
  }

  countOf(source: object): number {
    const line = this.lines.get(source);
    return line === undefined ? 0 : line.writes.length - line.first;
  }

  /** About this many writes are taken before the next of a connection that has `ownCount`. */
  countAhead(ownCount: number): number {
    return Math.min(this.size, (ownCount + 1) * this.lines.size);
  }

  add(source: object, write: Write): void {
    const line = this.lines.get(source);
    if (line === undefined) this.lines.set(source, { source, writes: [write], first: 0 });
    else line.writes.push(write);
    this.size++;
    this.addedBytes += write.sizeBytes + CALL_OVERHEAD_BYTES;
  }

  /** HOT: bench/load put. Removes the next live write. */
  take(): Write | undefined {
    while (this.size > 0) {
      const line = this.current;
      if (line !== undefined && this.runBytesLeft > 0 && this.dropFirstFailed(line)) {
        this.runBytesLeft -= (line.writes[line.first]?.sizeBytes ?? 0) + CALL_OVERHEAD_BYTES;
        return this.shift(line);
      }
      this.current = this.round.next().value;
      this.runBytesLeft = RUN_BYTES;
      if (this.current === undefined) this.round = this.lines.values();
    }
    return undefined;
  }

  /** Fails the writes that can no longer be proposed. Call it periodically. */
  expire(): void {
    if (this.addedBytes < this.ports.sweepBytes) {
      for (const line of [...this.lines.values()]) this.dropFirstFailed(line);
      return;
    }
    this.addedBytes = 0;
    this.dropAll(this.ports.failureOf);
  }

  /** Fails every write for which `failureOf` has an error. */
  dropAll(failureOf: WriteQueuePorts<Write>['failureOf']): void {
    const failed: [Write, EtcdError][] = [];
    for (const line of this.lines.values()) {
      line.writes = line.writes.filter((write) => {
        if (write === undefined) return false;
        const failure = failureOf(write);
        if (failure !== undefined) failed.push([write, failure]);
        return failure === undefined;
      });
      line.first = 0;
      if (line.writes.length === 0) this.lines.delete(line.source);
    }
    this.size -= failed.length;
    // Only now, because a callback may add another write.
    for (const [write, failure] of failed) this.ports.fail(write, failure);
  }

  /** Returns whether a write is left. */
  private dropFirstFailed(line: Line<Write>): boolean {
    for (let write = line.writes[line.first]; write; write = line.writes[line.first]) {
      const failure = this.ports.failureOf(write);
      if (failure === undefined) return true;
      this.shift(line);
      this.ports.fail(write, failure);
    }
    return false;
  }

  private shift(line: Line<Write>): Write | undefined {
    const write = line.writes[line.first];
    line.writes[line.first++] = undefined;
    this.size--;
    if (line.first === line.writes.length) this.lines.delete(line.source);
    else if (2 * line.first > line.writes.length) {
      line.writes = line.writes.slice(line.first);
      line.first = 0;
    }
    return write;
  }
}
