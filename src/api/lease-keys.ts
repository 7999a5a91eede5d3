// Encodes the keys of a LeaseTimeToLive response in slices, for clients and for peers. A lease can
// have millions, so a long list is only measured, and then encoded again as it is consumed.

import { assert } from '../base/assert.js';
import type { Pages, Tail, TailOptions } from '../mvcc/tail.js';
import type { Pending, Progress, Slice } from '../mvcc/work.js';
import type { LeaseView } from '../server/leases/lease-of-leader.js';
import {
  encodeLeaseTimeToLiveResponse,
  newLeaseTimeToLiveResponse,
} from '../wire/gen/etcdserverpb.js';
import type { MemberView } from './server-views.js';

const PART_KEYS = 256;
const PART_BYTES = 65_536;
const VISITS_PER_KEY = 2;
const BUFFERED_BYTES_MAX = 262_144;

export interface ListOptions {
  /** Only keys with this prefix are listed, without it. */
  readonly prefix?: string | undefined;
  /** Receives all stored keys part by part, before the list is complete. */
  readonly inspect?: (keys: string[]) => void;
  /** Without it, the list is built whole. */
  readonly tail: TailOptions | undefined;
}

/** Call it in the event that delivered `lease`. With few keys, `done` runs at once. */
export function encodeLeaseKeys(
  { state: { store } }: MemberView,
  lease: Pick<LeaseView, 'keys'>,
  options: ListOptions,
  done: (chunks: readonly Uint8Array[], tail?: Tail) => void,
): Pending | undefined {
  const list = new KeyList(lease.keys(), options);
  // A compaction would free the names of the keys that are deleted meanwhile.
  const revision = store.currentRevision;
  return store.read(list, revision, () => {
    if (list.isLong) done([], store.openTail([{ pages: list }], revision, options.tail));
    else done(list.page());
  });
}

class KeyList implements Pages {
  tailBytes = 0;
  private readonly all: Iterable<string>;
  private readonly options: ListOptions;
  private keys: Iterator<string>;
  private chunks: Uint8Array[] = [];
  private isMeasured = false;
  /** The bytes of the second pass so far, and where its current page ends. */
  private pagedBytes = 0;
  private pageEndBytes = 0;

  constructor(keys: Iterable<string>, options: ListOptions) {
    this.all = keys;
    this.keys = keys[Symbol.iterator]();
    this.options = options;
  }

  get isLong(): boolean {
    return this.options.tail !== undefined && this.tailBytes > BUFFERED_BYTES_MAX;
  }

  get hasMore(): boolean {
    return this.pagedBytes < this.tailBytes;
  }

  beginPage(): void {
    this.chunks = [];
    this.pageEndBytes = Math.min(this.tailBytes, this.pagedBytes + BUFFERED_BYTES_MAX);
  }

  page(): readonly Uint8Array[] {
    return this.chunks;
  }

  run(slice: Slice): Progress {
    if (!this.isMeasured) return this.measure(slice);
    while (this.pagedBytes < this.pageEndBytes) {
      const part = this.nextPart();
      assert(part.length > 0, 'the pinned keys are those that were measured');
      const chunk = this.encode(part);
      if (chunk.length > 0) this.chunks.push(chunk);
      this.pagedBytes += chunk.length;
      if (slice.isOverWith(part.length * VISITS_PER_KEY, chunk.length)) return 'again';
    }
    return 'done';
  }

  private measure(slice: Slice): Progress {
    for (let part = this.nextPart(); part.length > 0; part = this.nextPart()) {
      this.options.inspect?.(part);
      const chunk = this.encode(part);
      this.tailBytes += chunk.length;
      if (chunk.length > 0 && !this.isLong) this.chunks.push(chunk);
      if (slice.isOverWith(part.length * VISITS_PER_KEY, chunk.length)) return 'again';
    }
    this.isMeasured = true;
    this.keys = this.all[Symbol.iterator]();
    return 'done';
  }

  /** A tenant's lease also has keys outside its key space, such as the owner key. */
  private encode(part: string[]): Uint8Array {
    const { prefix = '' } = this.options;
    const keys = part
      .filter((key) => key.startsWith(prefix))
      .map((key) => key.slice(prefix.length));
    return encodeLeaseTimeToLiveResponse(newLeaseTimeToLiveResponse({ keys }));
  }

  /** The keys are in memory. */
  fetch(done: () => void): void {
    done();
  }

  private nextPart(): string[] {
    const part: string[] = [];
    for (let sizeBytes = 0; part.length < PART_KEYS && sizeBytes < PART_BYTES; ) {
      const next = this.keys.next();
      if (next.done) break;
      part.push(next.value);
      sizeBytes += next.value.length;
    }
    return part;
  }
}
