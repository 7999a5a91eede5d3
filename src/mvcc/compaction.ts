// Compaction: takes away what no read at or after the compact revision can come to.
//
// The compact revision moves, and is written down, when the request is applied. The rest is passes
// in the background, one compaction after the other:
//   1 wait until no reader is pinned below the revision
//   2 index: each key is cut (key-index.ts, compactKey)
//   3 records up to the revision, in batches: one stays iff the index still names it. Each batch is
//     committed on its own, with a pause behind it; the last, short one writes finishedCompactRev.
// A restart between scheduled and finished begins again at 1. The hash over all records seen by an
// uninterrupted compaction is kept: members compare it.
// Source: etcd server/storage/mvcc/kvstore_compaction.go, kvstore.go.

import { MVCC_COMPACTION_HASHES } from '../base/limits.js';
import type { Logger } from '../base/log.js';
import { databaseSizes, durationText } from '../base/quantities.js';
import type { Revision } from '../base/units.js';
import type { Clock, Job, Jobs, SliceResult, TimerHandle, Timers } from '../host/host.js';
import { encodeRevision } from '../storage/revision-key.js';
import { type CompactionHash, isNamed, RecordHash } from './hash.js';
import { describeMismatch } from './index-comparison.js';
import { KeptChanges } from './kept-changes.js';
import type { StoreMetrics } from './metrics.js';
import type { Pins } from './pins.js';
import type { RecordSource } from './record-source.js';
import { Slice } from './work.js';

const VISITS_PER_RECORD = 8;

export interface CompactionHost {
  readonly timers: Timers;
  readonly jobs: Jobs;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: StoreMetrics;
  /** Records looked at per batch, and the pause behind it. */
  readonly batchLimit: number;
  readonly sleepMs: number;
  readonly indexObserver?: IndexObserver | undefined;
}

/** Keeps a copy of the index in step with compactions. */
export interface IndexObserver {
  beforeCut(): void;
  /** True: no record may be deleted until `done` runs. False: `done` does not run. */
  afterCut(revision: Revision, done: () => void): boolean;
}

/** A compaction that was accepted. */
export interface CompactionTask {
  readonly revision: Revision;
  /** The compact revision before. */
  readonly previous: Revision;
  /** The one before was finished: the hash of this one covers every record since. */
  readonly isPreviousFinished: boolean;
}

type Phase = 'index' | 'scan' | 'wait' | 'end';

/** The passes of one compaction. */
class CompactionRun {
  private phase: Phase = 'index';
  private readonly source: RecordSource;
  private readonly host: CompactionHost;
  private readonly task: CompactionTask;
  private readonly finished: (hash: CompactionHash) => void;
  private readonly startedUs: number;
  private readonly sum: RecordHash;
  private readonly kept: KeptChanges;
  private readonly job: Job;
  private timer: TimerHandle | undefined;
  private isClosed = false;

  private indexAt = 1;
  /** Some change up to the revision stays; some key lives there. */
  private isAnyKept: boolean;
  private isAnyLive: boolean;
  private from = { main: 0, sub: 0 };
  private batchCount = 0;
  private batchUs = 0;
  private deletedCount = 0;

  constructor(
    source: RecordSource,
    host: CompactionHost,
    task: CompactionTask,
    finished: (hash: CompactionHash) => void,
  ) {
    this.source = source;
    this.host = host;
    this.task = task;
    this.finished = finished;
    this.startedUs = host.clock.monotonicUs();
    this.sum = new RecordHash(task.previous);
    this.kept = new KeptChanges(source.index, task.revision);
    this.isAnyLive = source.index.raisedAt(task.revision) > 0;
    this.isAnyKept = this.isAnyLive;
    host.log.info('compact tree index', { revision: task.revision });
    host.indexObserver?.beforeCut();
    this.job = host.jobs.start('low', (pastBudget) => this.slice(new Slice(pastBudget)));
  }

  close(): void {
    this.isClosed = true;
    this.job.cancel();
    this.timer?.cancel();
  }

  private slice(slice: Slice): SliceResult {
    if (this.phase === 'index') {
      if (!this.cutIndex(slice)) return 'again';
      const { metrics, clock, indexObserver } = this.host;
      this.batchUs = clock.monotonicUs();
      metrics.indexPause.observe(wholeMs(this.batchUs - this.startedUs));
      const isWaiting = indexObserver?.afterCut(this.task.revision, () => this.nextBatch());
      this.phase = isWaiting === true ? 'wait' : 'scan';
    }
    if (this.phase === 'scan') {
      const stop = this.scan(slice);
      if (stop === 'slice') return 'again';
      this.endBatch(stop === 'end');
    }
    return this.phase === 'end' ? 'done' : 'wait';
  }

  /** Records are walked by number: no order is needed, and new ones have nothing to cut. */
  private cutIndex(slice: Slice): boolean {
    const index = this.source.index;
    const { revision } = this.task;
    while (this.indexAt < index.recordsEnd()) {
      const id = this.indexAt++;
      if (index.isKey(id)) {
        this.isAnyLive ||= index.get(id, revision);
        if (index.compactKey(id, revision)) {
          this.isAnyKept = true;
          this.kept.add(id);
        }
      }
      if (slice.isOver(1)) return false;
    }
    return true;
  }

  /** Looks at the next records of the batch; tells what stopped it. */
  private scan(slice: Slice): 'slice' | 'batch' | 'end' {
    const { revision } = this.task;
    const gone: { main: Revision; sub: number; isTombstone: boolean }[] = [];
    let stop: 'slice' | 'batch' | 'end' = 'end';
    const end = { main: revision + 1, sub: 0 };
    this.source.backend.scanRevisions(
      this.from,
      end,
      (main, sub, isTombstone, record) => {
        this.from = { main, sub: sub + 1 };
        const isKept = isNamed(this.source, record, revision, { main, sub });
        if (!isKept && this.kept.has(main, sub)) {
          const { index, fields, onMismatch } = this.source;
          onMismatch(describeMismatch(index, { main, sub }, record, fields));
        }
        if (!isKept) gone.push({ main, sub, isTombstone });
        this.sum.add(main, sub, isTombstone, record, isKept || !this.isAnyKept);
        this.batchCount++;
        if (this.batchCount >= this.host.batchLimit) stop = 'batch';
        else if (slice.isOverWith(VISITS_PER_RECORD, record.length)) stop = 'slice';
        return stop === 'end';
      },
      true,
    );
    for (const { main, sub, isTombstone } of gone) {
      this.source.backend.deleteRevision(main, sub, isTombstone);
    }
    this.deletedCount += gone.length;
    return stop;
  }

  /** A full batch is committed and paused behind; a short one was the last. */
  private endBatch(isLast: boolean): void {
    const { backend } = this.source;
    this.batchCount = 0;
    this.phase = isLast ? 'end' : 'wait';
    // failpoint: compactBeforeCommitBatch if !isLast
    // failpoint: compactBeforeSetFinishedCompact if isLast
    if (isLast) backend.put('meta', 'finishedCompactRev', encodeRevision(this.task.revision));
    backend.commit(() => {
      if (this.isClosed) return;
      const { metrics, clock } = this.host;
      // failpoint: compactAfterCommitBatch if !isLast
      // failpoint: compactAfterSetFinishedCompact if isLast
      metrics.compactionPause.observe(wholeMs(clock.monotonicUs() - this.batchUs));
      if (isLast) this.finish();
      else this.timer = this.host.timers.after(this.host.sleepMs, () => this.nextBatch());
    });
  }

  private nextBatch(): void {
    this.phase = 'scan';
    this.batchUs = this.host.clock.monotonicUs();
    this.job.wake();
  }

  private finish(): void {
    const { revision, previous } = this.task;
    const { backend } = this.source;
    const hash = this.sum.digest();
    const { clock, metrics } = this.host;
    const tookUs = clock.monotonicUs() - this.startedUs;
    metrics.compaction.observe(wholeMs(tookUs));
    metrics.compactedKeys.value += this.deletedCount;
    metrics.lastCompaction.value = Math.floor(clock.wallUs() / 1e6);
    this.host.log.info('finished scheduled compaction', {
      'compact-revision': revision,
      took: durationText(tookUs),
      'number-of-keys-compacted': this.deletedCount,
      hash,
      ...databaseSizes(backend.sizeBytes(), backend.sizeInUseBytes()),
    });
    this.finished({ hash, revision, compactRevision: previous, isAnyLive: this.isAnyLive });
  }
}

function wholeMs(tookUs: number): number {
  return Math.floor(tookUs / 1000);
}

/** A compaction that was accepted, and who waits for its end. */
interface Queued {
  task: CompactionTask;
  readonly waiters: (() => void)[];
}

/**
 * All compactions of a store, first in, first out. Those that wait behind one that runs become one
 * at the highest revision: a later pass takes all that the earlier would have taken, and neither
 * leaves a hash. So the queue stays short however fast clients compact.
 */
export class Compactions {
  /** Hashes of finished ones, ascending by revision. */
  readonly hashes: CompactionHash[] = [];

  private readonly source: RecordSource;
  private readonly host: CompactionHost;
  private readonly pins: Pins;
  private readonly queue: Queued[] = [];
  private current: Queued | undefined;
  private run: CompactionRun | undefined;

  constructor(source: RecordSource, host: CompactionHost, pins: Pins) {
    this.source = source;
    this.host = host;
    this.pins = pins;
  }

  get isBusy(): boolean {
    return this.current !== undefined;
  }

  /** `whenFinished` runs in a later event, when the passes are done and durable. */
  add(task: CompactionTask, whenFinished: (() => void) | undefined): void {
    const last = this.queue[this.queue.length - 1];
    const waiters = whenFinished === undefined ? [] : [whenFinished];
    // The hash of the first one behind a finished one is wanted: that stays by itself.
    if (last === undefined || last.task.isPreviousFinished || task.isPreviousFinished) {
      this.queue.push({ task, waiters });
    } else {
      last.task = { ...last.task, revision: task.revision };
      last.waiters.push(...waiters);
    }
    if (this.current === undefined) this.startNext();
  }

  /** `whenFinished` runs in a later event, when all compactions so far are finished. */
  barrier(whenFinished: () => void): void {
    const last = this.queue[this.queue.length - 1] ?? this.current;
    if (last === undefined) this.host.timers.after(0, whenFinished);
    else last.waiters.push(whenFinished);
  }

  /** Another store takes over: who waits for an end waits for that of its compactions. */
  moveTo(next: Compactions): void {
    const open = this.current === undefined ? this.queue : [this.current, ...this.queue];
    for (const { waiters } of open) for (const waiter of waiters) next.barrier(waiter);
    next.hashes.push(...this.hashes);
    this.close();
  }

  close(): void {
    this.queue.length = 0;
    this.run?.close();
    this.pins.forget();
  }

  private startNext(): void {
    this.current = this.queue.shift();
    if (this.current !== undefined) this.startWhenFree(this.current);
  }

  private startWhenFree(queued: Queued): void {
    const { task } = queued;
    if (this.pins.isBlocked(task.revision)) {
      this.pins.whenFree(task.revision, () => this.startWhenFree(queued));
      return;
    }
    this.run = new CompactionRun(this.source, this.host, task, (hash) => {
      this.remember(hash, task);
      this.end(queued);
    });
  }

  private end(queued: Queued): void {
    this.run = undefined;
    for (const waiter of queued.waiters) waiter();
    this.startNext();
  }

  private remember(hash: CompactionHash, task: CompactionTask): void {
    const { log } = this.host;
    if (!task.isPreviousFinished) {
      log.info('previous compaction was interrupted, skip storing compaction hash value');
      return;
    }
    log.info('storing new hash', {
      hash: hash.hash,
      revision: hash.revision,
      'compact-revision': hash.compactRevision,
    });
    this.hashes.push(hash);
    this.hashes.sort((a, b) => a.revision - b.revision);
    if (this.hashes.length > MVCC_COMPACTION_HASHES) this.hashes.shift();
  }
}
