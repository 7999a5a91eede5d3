// The rest of a very large Range response, read page by page as the client consumes it.
//
// gRPC sends a message's length first, so RangeWork has already measured these records. The store
// keeps the revision pinned until the tail ends. A slow client must not delay a compaction or a
// received snapshot: when either is waiting, the remaining pages are read at once and buffered.

import { PageBuffers } from './page-buffers.js';
import type { RangeWork } from './range.js';
import type { Pending } from './work.js';

const RANGE_TAIL_PAGE_BYTES = 1_048_576;
/** A tenant's lists must not cause full collections, because those delay other tenants. */
const TENANT_RANGE_PAGE_BYTES = 65_536;

export interface RangeTailPorts {
  read(work: RangeWork, done: () => void): Pending | undefined;
  /** Whether a compaction or another store is waiting for this tail. */
  isUrgent(): boolean;
  /** Called once, after the last page or on cancellation. */
  release(): void;
}

/** Returns false to pause the tail until `resume`. */
type PageSink = (chunks: readonly Uint8Array[]) => boolean;

/** Its owner must call either `attach` or `cancel` in the event in which it receives the tail. */
export class RangeTail implements Pending {
  /** Encoded `kvs` fields of all pages. */
  readonly sizeBytes: number;
  private readonly work: RangeWork;
  private readonly ports: RangeTailPorts;
  private readonly buffers: PageBuffers | undefined;
  private sink: PageSink | undefined;
  private reading: Pending | undefined;
  private isReading = false;
  private isOver = false;

  constructor(work: RangeWork, ports: RangeTailPorts) {
    this.sizeBytes = work.tailBytes;
    this.work = work;
    this.ports = ports;
    this.buffers = work.isBrief ? new PageBuffers() : undefined;
    // Otherwise the work would keep the head, including the part that has been sent.
    this.openPage();
  }

  /** The tail starts paused. */
  attach(sink: PageSink): void {
    this.sink = sink;
    if (this.ports.isUrgent()) this.resume();
  }

  resume(): void {
    if (this.isOver || this.isReading) return;
    this.isReading = true;
    this.openPage();
    // A page that is read at once may already have started the next one.
    this.reading = this.ports.read(this.work, () => this.onPage()) ?? this.reading;
  }

  reclaim(queuedBytes: number): void {
    this.buffers?.reclaim(queuedBytes);
  }

  cancel(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.reading?.cancel();
    this.ports.release();
  }

  private openPage(): void {
    const pageBytes = this.work.isBrief ? TENANT_RANGE_PAGE_BYTES : RANGE_TAIL_PAGE_BYTES;
    this.work.openPage(Number.POSITIVE_INFINITY, pageBytes, this.buffers);
  }

  private onPage(): void {
    this.isReading = false;
    const { kvs, kvsBytes } = this.work.result();
    const wantsMore = this.sink?.(kvs);
    this.buffers?.endPage(kvsBytes);
    if (!this.work.hasMore) this.cancel();
    else if (wantsMore || this.ports.isUrgent()) this.resume();
  }
}
