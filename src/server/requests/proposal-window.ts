// Bounds the proposals that one member has in Raft: enough to keep the WAL and the apply loop busy.
//
// Raft's log is first in, first out, so a proposal beyond that only delays the writes of other clients,
// and can no longer be withdrawn. A proposal counts until it is applied, also after its caller has left.
// A member's proposals are applied in order, so one that is applied proves that earlier ones are done or lost.

import { WAL_WRITE_BYTES_MAX } from '../../base/limits.js';

/** The window across a slow link or disk. A WAL write holds about this many of the smallest entries. */
const WINDOW_ENTRIES_MAX = 8192;
const WINDOW_BYTES_MAX = 16 * 1_048_576;
/** The part of the memory for requests that the window may take. */
const WINDOW_SHARE = 1 / 8;

/**
 * With this much work ahead of them, the apply loop and the WAL do not run idle. A fast member takes what it
 * applies in BACKLOG_US, because larger batches cost less. But many more calls would outlive the young generation.
 */
const BACKLOG_ENTRIES_MIN = 512;
const BACKLOG_ENTRIES_MAX = 1280;
const BACKLOG_US = 50_000;
const BACKLOG_BYTES = 2 * WAL_WRITE_BYTES_MAX;
/**
 * A proposal shows in the backlog only once it is committed, and proposing is far cheaper than applying. So
 * beyond one backlog, the window takes another in this time.
 */
export const WINDOW_GROWTH_MS = 10;

export interface ProposalWindowPorts {
  /** The memory for requests without a response. */
  readonly requestsBytesMax: number;
  /** Committed entries that are not applied yet. */
  readonly applyBacklog: () => number;
  /** The bytes that wait for this member's WAL. */
  readonly walBacklogBytes: () => number;
}

/** The proposals that Raft has received together. */
export interface ProposalBatch {
  /** The ordinal of the last request ID. */
  readonly lastId: number;
  readonly count: number;
  readonly sizeBytes: number;
  readonly sinceUs: number;
}

export class ProposalWindow {
  sizeBytes = 0;
  private readonly ports: ProposalWindowPorts;
  private readonly bytesMax: number;
  private batches: ProposalBatch[] = [];
  private count = 0;
  /** The latencies of the last two batches that did not overlap, and when the later one ended. */
  private lastLatencyUs = 0;
  private earlierLatencyUs = 0;
  private measuredUs = 0;
  private backlogEntries = BACKLOG_ENTRIES_MIN;
  private appliedCount = 0;
  private tickUs = 0;
  /** What may still pass in the current WINDOW_GROWTH_MS, and when those began. */
  private growthLeft = 0;
  private growthSinceUs = Number.NEGATIVE_INFINITY;

  constructor(ports: ProposalWindowPorts) {
    this.ports = ports;
    this.bytesMax = Math.min(WINDOW_BYTES_MAX, ports.requestsBytesMax * WINDOW_SHARE);
  }

  /** How long a proposal takes now. A single slow one, as during an election, does not count. */
  get latencyUs(): number {
    return Math.min(this.lastLatencyUs, this.earlierLatencyUs);
  }

  /** When the oldest batch was proposed. */
  get sinceUs(): number {
    return this.batches[0]?.sinceUs ?? Infinity;
  }

  forgetLatency(): void {
    this.lastLatencyUs = 0;
  }

  /** HOT: bench/load put. Whether a batch that has this count and size so far may grow. */
  hasRoom(count: number, sizeBytes: number, nowUs: number): boolean {
    const totalCount = this.count + count;
    const totalBytes = this.sizeBytes + sizeBytes;
    // The backlogs also hold the writes of other members, which must not starve those of this one.
    if (totalCount < this.backlogEntries && totalBytes < BACKLOG_BYTES) return true;
    if (nowUs - this.growthSinceUs >= WINDOW_GROWTH_MS * 1000) {
      this.growthSinceUs = nowUs;
      this.growthLeft = this.backlogEntries;
    }
    return (
      count < this.growthLeft &&
      totalCount < WINDOW_ENTRIES_MAX &&
      totalBytes < this.bytesMax &&
      this.ports.applyBacklog() + count < this.backlogEntries &&
      this.ports.walBacklogBytes() + sizeBytes < BACKLOG_BYTES
    );
  }

  add(batch: ProposalBatch): void {
    this.batches.push(batch);
    this.count += batch.count;
    if (this.count > this.backlogEntries) this.growthLeft -= batch.count;
    this.sizeBytes += batch.sizeBytes;
  }

  /** HOT: bench/load put. Returns false for a request that is not in the window. */
  onApplied(id: number, nowUs: number): boolean {
    const { batches } = this;
    if (batches.length === 0 || id > batches[batches.length - 1].lastId) return false;
    this.appliedCount++;
    while (batches.length > 0 && batches[0].lastId <= id) {
      this.remove(batches[0], nowUs);
      batches.shift();
    }
    return true;
  }

  tick(nowUs: number): void {
    const count = (this.appliedCount * BACKLOG_US) / Math.max(nowUs - this.tickUs, BACKLOG_US);
    this.backlogEntries = Math.min(Math.max(count, BACKLOG_ENTRIES_MIN), BACKLOG_ENTRIES_MAX);
    this.appliedCount = 0;
    this.tickUs = nowUs;
  }

  /** What is in the window will not be applied, or not soon. */
  clear(): void {
    this.batches = [];
    this.count = 0;
    this.sizeBytes = 0;
  }

  private remove({ count, sizeBytes, sinceUs }: ProposalBatch, nowUs: number): void {
    this.count -= count;
    this.sizeBytes -= sizeBytes;
    if (sinceUs < this.measuredUs) return;
    this.earlierLatencyUs = this.lastLatencyUs;
    this.lastLatencyUs = nowUs - sinceUs;
    this.measuredUs = nowUs;
  }
}
