// Deleting. DeleteRange: the previous records first, if asked for, then a tombstone for each live
// key, in key order. A range of 100,000 keys is deleted in slices; reads at published revisions go
// on meanwhile.

import { fail } from '../base/assert.js';
import { newRangeRequest, type DeleteRangeRequest } from '../wire/gen/etcdserverpb.js';
import type { DeleteResult, ResponseOptions } from './answers.js';
import { KeyWalk, keyEndOf, WALK_END, WALK_PAUSED } from './index/key-walk.js';
import { RangeWork, TAG_PREV_KVS } from './range.js';
import type { RecordSource } from './record-source.js';
import { SlicedSort } from './sliced-sort.js';
import type { Progress, Slice, Work } from './work.js';
import type { Writer } from './writer.js';
import type { KeyIndex } from './index/key-index.js';

/** A delete costs about as much as looking at this many index records. */
const VISITS_PER_DELETE = 8;
/** Its cost (base/cost.ts) includes the commit of the tombstone. */
const DELETE_UNITS = 16;

export class DeleteWork implements Work {
  private readonly writer: Writer;
  private readonly walk: KeyWalk;
  private readonly previous: RangeWork | undefined;
  private isPreviousRead: boolean;
  private deleted = 0;

  constructor(
    source: RecordSource,
    request: DeleteRangeRequest,
    writer: Writer,
    response?: ResponseOptions,
  ) {
    const { key, rangeEnd } = request;
    const revision = writer.revision();
    this.writer = writer;
    writer.deletes++;
    this.walk = new KeyWalk(source.index, key, keyEndOf(rangeEnd), revision);
    this.isPreviousRead = !request.prevKv;
    if (!request.prevKv) return;
    writer.ranges++;
    const view = {
      revision,
      headerRevision: revision,
      tag: TAG_PREV_KVS,
      counts: false,
      space: response?.space,
      tailRevision: writer.main - 1,
    };
    const range = newRangeRequest({ key, rangeEnd });
    this.previous = new RangeWork(source, range, view, response?.headBytes);
  }

  run(slice: Slice): Progress {
    if (this.previous !== undefined && !this.isPreviousRead) {
      const progress = this.previous.run(slice);
      if (progress !== 'done') return progress;
      this.isPreviousRead = true;
    }
    for (;;) {
      const id = this.walk.next(slice);
      if (id === WALK_END) return 'done';
      if (id === WALK_PAUSED) return 'again';
      this.writer.delete(id);
      this.deleted++;
      if (slice.isOver(VISITS_PER_DELETE, DELETE_UNITS)) {
        this.walk.pause();
        return 'again';
      }
    }
  }

  fetch(done: () => void, isUrgent?: boolean): void {
    this.previous?.fetch(done, isUrgent);
  }

  result(): DeleteResult {
    const previous = this.previous?.result();
    const result: DeleteResult = {
      kind: 'delete-range',
      revision: this.writer.revision(),
      deleted: this.deleted,
      prevKvs: previous?.kvs ?? [],
      prevKvsBytes: previous?.kvsBytes ?? 0,
    };
    return this.previous?.hasMore ? { ...result, rest: this.previous } : result;
  }
}

/** Deletes live keys, given by record number, in key order: those of a revoked lease. */
export class DeleteKeysWork implements Work {
  private readonly keys: Uint32Array;
  private readonly writer: Writer;
  private readonly sort: SlicedSort;
  private next = 0;

  constructor(index: KeyIndex, keys: Uint32Array, writer: Writer) {
    this.keys = keys;
    writer.deletes += keys.length;
    this.writer = writer;
    this.sort = new SlicedSort(keys.length, (a, b) => index.compare(keys[a], keys[b]));
  }

  run(slice: Slice): Progress {
    if (!this.sort.run(slice)) return 'again';
    while (this.next < this.keys.length) {
      this.writer.delete(this.keys[this.sort.order[this.next++]]);
      if (slice.isOver(VISITS_PER_DELETE, DELETE_UNITS)) return 'again';
    }
    return 'done';
  }

  fetch(): void {
    fail('deleting by key reads no values');
  }

  result(): DeleteResult {
    return {
      kind: 'delete-range',
      revision: this.writer.revision(),
      deleted: this.keys.length,
      prevKvs: [],
      prevKvsBytes: 0,
    };
  }
}
