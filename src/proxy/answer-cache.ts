// Answers of serializable reads, so that thousands of clients that read the same are one client of
// the cluster: equal reads that come together are made once, and an answer serves for a second.
//
// - Each caller with a token has answers of his own: rights are the server's to judge.
// - After a write through this proxy nobody gets an answer from before it.
//   What changes otherwise (by other ways to the cluster, by leases that end) is seen when the
//   answer is too old.

import { PROXY_ANSWER_AGE_MS, PROXY_ANSWERS_BYTES_MAX, PROXY_ANSWERS_MAX } from '../base/limits.js';
import type { Registry, Scalar } from '../base/metrics.js';
import type { Revision } from '../base/units.js';
import type { Clock } from '../host/host.js';
import type { SharedRead } from './shared-read.js';

/** As in requests: an empty `rangeEnd` is the key alone, `\0` no end. */
export interface KeyRange {
  readonly key: string;
  readonly rangeEnd: string;
}

export class CachedRead {
  readonly name: string;
  readonly range: KeyRange;
  answer: Uint8Array | undefined = undefined;
  answeredUs = 0;
  /** That of the answer. */
  revision: Revision = 0;
  /** Whoever asks the same meanwhile has its answer, too. */
  underWay: SharedRead | undefined = undefined;

  constructor(name: string, range: KeyRange) {
    this.name = name;
    this.range = range;
  }
}

export class AnswerCache {
  private readonly clock: Clock;
  /** Who was used last is last. */
  private readonly reads = new Map<string, CachedRead>();
  /** Those of one key by that, since most writes are of one; and the others. */
  private readonly ofKeys = new Map<string, Set<CachedRead>>();
  private readonly ofRanges = new Set<CachedRead>();
  private readonly figures: Readonly<Record<'hits' | 'misses', Scalar>>;
  private bytes = 0;
  /** What was answered before is not kept. */
  private newestWrite: Revision = 0;

  constructor(clock: Clock, registry: Registry) {
    this.clock = clock;
    this.figures = {
      hits: registry.gauge('etcd_grpc_proxy_cache_hits_total', 'Total number of cache hits'),
      misses: registry.gauge('etcd_grpc_proxy_cache_misses_total', 'Total number of cache misses'),
    };
    registry.sampled(
      'gauge',
      'etcd_grpc_proxy_cache_keys_total',
      'Total number of keys/ranges cached',
      () => this.reads.size,
    );
  }

  /** The read of this name; one that is new has no answer. */
  take(name: string, rangeOf: () => KeyRange): CachedRead {
    const known = this.reads.get(name);
    const read = known ?? new CachedRead(name, rangeOf());
    if (known === undefined) {
      this.groupOf(read.range).add(read);
      this.bytes += sizeOf(read);
    }
    this.reads.delete(name);
    this.reads.set(name, read);
    this.shrink();
    return read;
  }

  /** Its answer, if that is new enough, and of `least` or later. */
  freshAnswer(read: CachedRead, least: Revision): Uint8Array | undefined {
    const ageUs = this.clock.monotonicUs() - read.answeredUs;
    const isYoung = ageUs < PROXY_ANSWER_AGE_MS * 1000;
    const isFresh = read.answer !== undefined && isYoung && read.revision >= least;
    this.figures[isFresh ? 'hits' : 'misses'].value += 1;
    return isFresh ? read.answer : undefined;
  }

  keep(read: CachedRead, answer: Uint8Array, revision: Revision): void {
    if (this.reads.get(read.name) !== read || revision < this.newestWrite) return;
    this.bytes -= sizeOf(read);
    read.answer = answer;
    this.bytes += sizeOf(read);
    read.revision = revision;
    read.answeredUs = this.clock.monotonicUs();
    this.shrink();
  }

  /** These were written, at this revision if it is known (0: not). */
  forget(written: readonly KeyRange[], revision: Revision): void {
    this.newestWrite = Math.max(this.newestWrite, revision);
    for (const range of written) {
      const isKey = range.rangeEnd === '';
      const others = isKey ? (this.ofKeys.get(range.key) ?? []) : this.reads.values();
      for (const read of [...others, ...this.ofRanges]) {
        if (doOverlap(range, read.range)) this.drop(read);
      }
    }
  }

  clear(): void {
    for (const read of [...this.reads.values()]) this.drop(read);
  }

  /** Who waits for it gets its answer, but nobody who comes now. */
  drop(read: CachedRead): void {
    if (this.reads.get(read.name) !== read) return;
    this.reads.delete(read.name);
    const group = this.groupOf(read.range);
    group.delete(read);
    if (group.size === 0) this.ofKeys.delete(read.range.key);
    this.bytes -= sizeOf(read);
  }

  private groupOf({ key, rangeEnd }: KeyRange): Set<CachedRead> {
    if (rangeEnd !== '') return this.ofRanges;
    const group = this.ofKeys.get(key) ?? new Set();
    this.ofKeys.set(key, group);
    return group;
  }

  private shrink(): void {
    for (const read of this.reads.values()) {
      const isFull = this.reads.size > PROXY_ANSWERS_MAX || this.bytes > PROXY_ANSWERS_BYTES_MAX;
      if (!isFull) return;
      this.drop(read);
    }
  }
}

/** Its range is about as long as its name, which has the whole request in it. */
function sizeOf({ name, answer }: CachedRead): number {
  return 2 * name.length + (answer?.length ?? 0);
}

function doOverlap(a: KeyRange, b: KeyRange): boolean {
  return isBefore(a.key, b) && isBefore(b.key, a);
}

/** Whether the end of a range lies behind `key`. */
function isBefore(key: string, { key: start, rangeEnd }: KeyRange): boolean {
  if (rangeEnd === '\0') return true;
  return rangeEnd === '' ? key <= start : key < rangeEnd;
}
