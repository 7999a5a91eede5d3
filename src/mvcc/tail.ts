// The rest of a very large message, read page by page as the client consumes it.
//
// gRPC sends a message's length first, so the pages have already been measured. The store keeps their
// revision pinned until the tail ends. A slow client must not delay a compaction or a received
// snapshot for long. While either is waiting, the remaining pages are buffered if memory allows.
// Otherwise the client has to keep reading, or its message is aborted.

import { sizeOf } from '../base/bytes.js';
import type { CostAccount } from '../base/cost.js';
import { UNREAD_SWEEP_MS } from '../base/limits.js';
import type { TimerHandle } from '../host/host.js';
import { runningClock, type TimeSource } from '../host/running-clock.js';
import { PageBuffers } from './page-buffers.js';
import type { Pending, Progress, Slice, Work } from './work.js';

const PAGE_BYTES = 1_048_576;
/** A tenant's lists must not cause full collections, because those delay other tenants. */
const TENANT_PAGE_BYTES = 65_536;
/** An urgent tail must shrink at a pace that ends it within this many sweeps. */
const URGENT_SWEEPS_MAX = 10;

/** Encoded fields. `run` reads one page, which ends between two fields. */
export interface Pages extends Work {
  readonly tailBytes: number;
  readonly hasMore: boolean;
  /** Precedes each page, and drops the previous one. */
  beginPage(bytesMax: number, buffers: PageBuffers | undefined): void;
  /** Called once for each page, before `hasMore`. */
  page(): readonly Uint8Array[];
}

export interface TailPart {
  readonly pages: Pages;
  /** The fields between these pages and the next part. */
  readonly suffix?: readonly Uint8Array[];
}

export interface TailOptions {
  readonly account?: CostAccount | undefined;
  /** Whether the memory budget covers all remaining pages. The default is that it does. */
  readonly mayBuffer?: (() => boolean) | undefined;
}

export interface TailPorts extends TimeSource {
  read(work: Work, done: () => void): Pending | undefined;
  /** Whether a compaction or another store is waiting for this tail. */
  isUrgent(): boolean;
  mayBuffer(): boolean;
  onAborted(leftBytes: number): void;
  /** Called once, after the last page or on cancellation. */
  release(): void;
}

/** Returns false to pause the tail until `resume`. */
type PageSink = (chunks: readonly Uint8Array[]) => boolean;

/** Its owner must call either `attach` or `cancel`. */
export class Tail implements Pending {
  readonly sizeBytes: number;
  private leftBytes: number;
  private readonly reader: PartReader;
  private readonly ports: TailPorts;
  private sink: PageSink | undefined;
  private onAbort: (() => void) | undefined;
  private reading: Pending | undefined;
  private sweep: TimerHandle | undefined;
  private unattachedSweeps = 0;
  private isReading = false;
  private isOver = false;

  constructor(parts: readonly TailPart[], ports: TailPorts) {
    this.sizeBytes = parts.reduce(
      (sum, { pages, suffix = [] }) => sum + pages.tailBytes + sizeOf(suffix),
      0,
    );
    this.leftBytes = this.sizeBytes;
    this.reader = new PartReader(parts);
    this.ports = ports;
  }

  /** The tail starts paused. After `onAbort`, its message can never be completed. */
  attach(sink: PageSink, onAbort: () => void): void {
    this.sink = sink;
    this.onAbort = onAbort;
    if (this.isOver) onAbort();
    else this.hurryIfUrgent();
  }

  resume(): void {
    if (this.isOver || this.isReading || this.sink === undefined) return;
    this.isReading = true;
    this.reading = this.ports.read(this.reader, () => this.onPage()) ?? this.reading;
  }

  reclaim(queuedBytes: number): void {
    this.reader.buffers?.reclaim(queuedBytes);
  }

  cancel(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.reading?.cancel();
    this.sweep?.cancel();
    this.ports.release();
  }

  hurryIfUrgent(): void {
    if (!this.ports.isUrgent()) return;
    const beforeBytes = this.leftBytes;
    this.sweep ??= runningClock(this.ports).after(UNREAD_SWEEP_MS, () => {
      this.sweep = undefined;
      const keepsPace = (beforeBytes - this.leftBytes) * URGENT_SWEEPS_MAX >= this.sizeBytes;
      // Behind other responses, it may wait as long as a slow reader could take.
      const mayWait = this.sink === undefined && ++this.unattachedSweeps < URGENT_SWEEPS_MAX;
      if (keepsPace || mayWait || this.mustBuffer()) this.hurryIfUrgent();
      else this.abort();
    });
    if (this.mustBuffer()) this.resume();
  }

  private mustBuffer(): boolean {
    return this.sink !== undefined && this.ports.isUrgent() && this.ports.mayBuffer();
  }

  private abort(): void {
    this.cancel();
    this.ports.onAborted(this.leftBytes);
    this.onAbort?.();
  }

  private onPage(): void {
    const { reader } = this;
    const chunks = reader.takePage();
    const pageBytes = sizeOf(chunks);
    this.leftBytes -= pageBytes;
    // A compaction that was already running can remove overwritten changes of its own revision.
    if (reader.isDone && this.leftBytes !== 0) {
      this.abort();
      return;
    }
    const wantsMore = this.sink?.(chunks);
    reader.buffers?.endPage(pageBytes);
    this.isReading = false;
    if (reader.isDone) this.cancel();
    else if (wantsMore || this.mustBuffer()) this.ports.timers.after(0, () => this.resume());
  }
}

/** Reads one page of a long part, or several short parts. */
class PartReader implements Work {
  readonly isBrief: boolean;
  readonly buffers: PageBuffers | undefined;
  /** The current part is the last. */
  private readonly parts: TailPart[];
  private readonly bytesMax: number;
  private readonly chunks: Uint8Array[] = [];
  private sizeBytes = 0;

  constructor(parts: readonly TailPart[]) {
    this.parts = [...parts].reverse();
    this.isBrief = parts[0].pages.isBrief === true;
    this.bytesMax = this.isBrief ? TENANT_PAGE_BYTES : PAGE_BYTES;
    // Each short part would take a whole buffer.
    this.buffers = this.isBrief && parts.length === 1 ? new PageBuffers() : undefined;
    for (const { pages } of parts) pages.beginPage(this.bytesMax, this.buffers);
  }

  get isDone(): boolean {
    return this.parts.length === 0;
  }

  run(slice: Slice): Progress {
    while (!this.isDone && this.sizeBytes < this.bytesMax) {
      const { pages, suffix = [] } = this.parts[this.parts.length - 1];
      const progress = pages.run(slice);
      if (progress !== 'done') return progress;
      this.add(pages.page());
      if (pages.hasMore) {
        pages.beginPage(this.bytesMax, this.buffers);
        break;
      }
      this.add(suffix);
      this.parts.pop();
    }
    return 'done';
  }

  fetch(done: () => void): void {
    this.parts[this.parts.length - 1].pages.fetch(done);
  }

  takePage(): Uint8Array[] {
    this.sizeBytes = 0;
    return this.chunks.splice(0);
  }

  private add(chunks: readonly Uint8Array[]): void {
    for (const chunk of chunks) this.chunks.push(chunk);
    this.sizeBytes += sizeOf(chunks);
  }
}
