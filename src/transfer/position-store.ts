// Owns a migration's position: loads it, claims it from earlier processes, and advances it with
// each transaction. Its requests run one at a time, so that a check never overlaps a write.

import { assert } from '../base/assert.js';
import { prefixRange } from '../client/calls/keys.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';
import { BatchWriter, type Commit } from './batch-writer.js';
import { Checkpoint, runOf, STATE_PREFIX, Superseded } from './checkpoint.js';
import { scanPages } from './key-scan.js';
import type { MirrorOptions } from './mirror.js';
import { advanced, type Position } from './position.js';
import { Outdated } from './transfer-error.js';

interface StoreOptions extends MirrorOptions {
  readonly stateKey: string;
  readonly writer: string;
}

const PRUNE_AT_RUNS_MIN = 256;

export class PositionStore {
  readonly checkpoint: Checkpoint;
  private readonly options: StoreOptions;
  private current: Position | undefined;
  /** This process has written the position, and must not take it back from another one. */
  private hasClaimed = false;
  private pruneAtRuns = PRUNE_AT_RUNS_MIN;
  private queue: Promise<unknown> = Promise.resolve();

  constructor(options: StoreOptions) {
    this.options = options;
    this.checkpoint = new Checkpoint(options.destination, options.stateKey);
  }

  get position(): Position {
    assert(this.current !== undefined, 'the position is claimed before it is used');
    return this.current;
  }

  async load(): Promise<Position | undefined> {
    if (this.hasClaimed) await this.checkCurrent();
    const stored = await this.enqueue(() => this.checkpoint.load());
    if (this.hasClaimed && stored?.writer !== this.options.writer)
      throw new Superseded(this.options.stateKey);
    return stored;
  }

  /** Returns the destination's revision. Throws after a takeover or a restore of the destination. */
  checkCurrent(): Promise<number> {
    return this.enqueue(() => this.checkpoint.checkCurrent());
  }

  /** Resolves when the outcome of each transaction sent so far is known. */
  settled(): Promise<unknown> {
    return this.queue;
  }

  /** Writes the position, which fences every earlier process. */
  async claim(position: Position): Promise<void> {
    if (await this.tryClaim(position)) return;
    // Stops a process that advances the position faster than this one can inspect it.
    for (let stored = await this.load(); stored !== undefined; stored = await this.load()) {
      if (await this.tryClaim({ ...stored, writer: this.options.writer })) break;
    }
    throw new Outdated();
  }

  /** The next transaction stores these fields. */
  amend(fields: Partial<Position>): void {
    this.current = { ...this.position, ...fields };
  }

  async save(): Promise<void> {
    const writer = new BatchWriter(this.write, this.options.operationsMax);
    await writer.add({ changes: [] });
    await writer.flush();
  }

  /** After a failed save: returns the stored anchor, and makes later transactions keep it. */
  reloadAnchor(): Promise<string | undefined> {
    return this.enqueue(async () => {
      const anchor = (await this.checkpoint.peek())?.anchor;
      this.current &&= { ...this.current, anchor };
      return anchor;
    });
  }

  readonly commit: Commit = async (set, pack) => {
    assert(this.hasClaimed, 'keys are written only under a claimed position');
    if (this.checkpoint.storedRunCount >= this.pruneAtRuns) await this.pruneRuns();
    await this.write(set, pack);
  };

  isState(key: string): boolean {
    return key.startsWith(STATE_PREFIX) || this.checkpoint.contains(key);
  }

  /** Without a revision, each page is read at the latest one, so that a compaction is harmless. */
  async *destinationKeys({
    keysOnly = false,
    revision = 0,
  }): AsyncGenerator<KeyValue[], undefined> {
    const { destination, destinationPrefix } = this.options;
    const pages = scanPages(
      (page) => destination.range({ ...page, keysOnly, revision }),
      prefixRange(destinationPrefix),
    );
    for await (const kvs of pages) yield kvs.filter(({ key }) => !this.isState(key));
  }

  private async tryClaim(position: Position): Promise<boolean> {
    this.current = position;
    try {
      await this.save();
      this.hasClaimed = true;
    } catch (error) {
      if (!(error instanceof Superseded) || this.hasClaimed) throw error;
    }
    return this.hasClaimed;
  }

  private readonly write: Commit = (set, pack) =>
    this.enqueue(async () => {
      const position = advanced(this.position, set);
      await this.checkpoint.commit(position, pack, set.changes);
      const { raft, anchor } = this.position;
      this.current = { ...position, raft, anchor };
    });

  private enqueue<T>(request: () => Promise<T>): Promise<T> {
    const result = this.queue.then(request);
    this.queue = result.catch(() => undefined);
    return result;
  }

  /** Deletes runs that no key refers to. The threshold grows with the keys, which amortizes the scan. */
  private async pruneRuns(): Promise<void> {
    const { checkpoint } = this;
    const writer = new BatchWriter(this.write, this.options.operationsMax);
    const runs = await checkpoint.storedRuns();
    const used = new Set<unknown>();
    let keys = 0;
    for await (const kvs of this.destinationKeys({ keysOnly: true })) {
      for (const kv of kvs)
        used.add(runOf(runs, kv.modRevision)).add(runOf(runs, kv.createRevision));
      keys += kvs.length;
    }
    for (const run of runs) {
      if (used.has(run)) continue;
      await writer.add({ changes: [{ key: checkpoint.keyOf(run), value: undefined }] });
      checkpoint.storedRunCount--;
    }
    await writer.flush();
    this.pruneAtRuns = checkpoint.storedRunCount + Math.max(PRUNE_AT_RUNS_MIN, keys / 8);
  }
}
