// Collects the records that a request is about to read from the disk, and prefetches them, so that
// the request does not block the event loop.
//
// It only predicts. The request runs afterwards, on the state of that time, and reads what is
// still missing itself. So nothing is pinned meanwhile, and a wrong prediction changes no result.

import type { LeaseId, Revision } from '../base/units.js';
import { BIG_PAGES_MAX, MVCC_FETCH_BYTES } from '../base/limits.js';
import {
  CompareTarget,
  type RangeRequest,
  type RequestOp,
  type TxnRequest,
} from '../wire/gen/etcdserverpb.js';
import type { KeyId } from './index/key-index.js';
import { KeyWalk, keyEndOf } from './index/key-walk.js';
import type { RecordSource } from './record-source.js';
import { type Pending, Slice } from './work.js';

/** Their pages must stay cached beside those of other requests. */
const RECORDS_MAX = BIG_PAGES_MAX / 2;

/** Who receives the records of a write, besides the write itself. */
export interface Readers {
  /** A client waits for the response on this member. */
  readonly hasClient: boolean;
  /** Whether a watcher needs the previous record of this key. */
  readonly isWatched: (key: string) => boolean;
}

const ALWAYS = (): boolean => true;
const CLIENT: Readers = { hasClient: true, isWatched: () => false };

export class ColdRecords {
  private readonly source: RecordSource;
  private readonly current: Revision;
  /** Bounds the work for all ranges together. */
  private readonly slice = new Slice(undefined);
  private readonly mains: number[] = [];
  private readonly subs: number[] = [];
  private sizeBytes = 0;

  constructor(source: RecordSource, current: Revision) {
    this.source = source;
    this.current = current;
  }

  get isEmpty(): boolean {
    return this.mains.length === 0;
  }

  get isFull(): boolean {
    return this.mains.length >= RECORDS_MAX || this.sizeBytes >= MVCC_FETCH_BYTES;
  }

  /** A range of several keys prefetches by itself. */
  addRange({ key, rangeEnd, revision, countOnly, keysOnly }: RangeRequest): this {
    if (rangeEnd !== '' || countOnly || (keysOnly && revision <= 0)) return this;
    const { index, values } = this.source;
    const id = index.find(key);
    const at = revision > 0 ? revision : this.current;
    if (id !== 0 && !(values.has(id) && index.isUnchangedSince(id, at))) this.add(id, at);
    return this;
  }

  addTxn({ compare, success, failure }: TxnRequest, readers = CLIENT): this {
    for (const { target, key, rangeEnd } of compare) {
      if (target === CompareTarget.value || target === CompareTarget.lease)
        this.addKeys(key, rangeEnd, ALWAYS);
    }
    for (const operation of success) this.addOperation(operation, readers);
    // Kubernetes reads its key if the comparison fails, which is rare and follows a recent write.
    const fallback = readers === CLIENT ? readers : { ...readers, hasClient: false };
    for (const operation of failure) this.addOperation(operation, fallback);
    return this;
  }

  addOperation(operation: Partial<RequestOp>, readers: Readers): void {
    const { requestRange, requestPut, requestDeleteRange, requestTxn } = operation;
    const { hasClient, isWatched } = readers;
    if (requestTxn !== undefined) this.addTxn(requestTxn, readers);
    if (requestRange !== undefined && hasClient) this.addRange(requestRange);
    if (requestPut !== undefined) {
      const { key, prevKv, ignoreValue, ignoreLease } = requestPut;
      if (prevKv || ignoreValue || ignoreLease || isWatched(key)) this.addKey(key, this.current);
    }
    if (requestDeleteRange !== undefined) {
      const { key, rangeEnd, prevKv } = requestDeleteRange;
      this.addKeys(key, rangeEnd, prevKv && hasClient ? ALWAYS : isWatched);
    }
  }

  addRevocation(lease: LeaseId, { isWatched }: Readers): void {
    const { index } = this.source;
    for (const id of index.leased.keys(lease).subarray(0, RECORDS_MAX))
      if (isWatched(index.key(id))) this.add(id, this.current);
  }

  addKey(key: string, revision: Revision): void {
    const id = this.source.index.find(key);
    if (id !== 0) this.add(id, revision);
  }

  /** `done` runs in a later event. */
  fetch(done: () => void, isUrgent = false): Pending {
    const { mains, subs } = this;
    let isCanceled = false;
    const finish = (): void => {
      if (!isCanceled) done();
    };
    const options = { isUrgent, isCanceled: () => isCanceled };
    this.source.backend.prefetchRevisions(mains, subs, mains.length, finish, options);
    return {
      cancel: () => {
        isCanceled = true;
      },
    };
  }

  private addKeys(key: string, rangeEnd: string, isRead: (key: string) => boolean): void {
    const { current } = this;
    const slice = this.slice;
    const { index } = this.source;
    const walk = new KeyWalk(index, key, keyEndOf(rangeEnd), current);
    for (let id = walk.next(slice); id > 0 && !slice.isOver(1); id = walk.next(slice))
      if (isRead(index.key(id))) this.add(id, current);
  }

  private add(id: KeyId, revision: Revision): void {
    const { index, backend } = this.source;
    if (this.isFull || !index.get(id, revision)) return;
    if (backend.isResident(index.foundMain, index.foundSub)) return;
    this.mains.push(index.foundMain);
    this.subs.push(index.foundSub);
    this.sizeBytes += index.storedBytes(id, revision);
  }
}
