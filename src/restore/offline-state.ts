// The database that a restore builds, with promises. Problems throw BackupError.

import { assert } from '../base/assert.js';
import { concatBytes } from '../base/bytes.js';
import { type EtcdError, isEtcdError } from '../base/errors.js';
import type { RangeResult } from '../mvcc/answers.js';
import type { DatabaseCopy } from '../backup/database-copy.js';
import type { State } from '../server/state/state.js';
import type { ChangeRecord } from '../storage/archive/records.js';
import {
  decodeRangeResponse,
  newRangeRequest,
  type RangeRequest,
} from '../wire/gen/etcdserverpb.js';
import { decodeKeyValue, type Event, EventType, type KeyValue } from '../wire/gen/mvccpb.js';
import { resultOf } from './archive-reader.js';

export class OfflineState {
  private readonly copy: DatabaseCopy;

  constructor(copy: DatabaseCopy) {
    this.copy = copy;
  }

  get state(): State {
    return this.copy.state;
  }

  get revision(): number {
    return this.state.store.currentRevision;
  }

  open(): Promise<undefined> {
    return resultOf((done) => this.copy.open(done));
  }

  apply(records: readonly ChangeRecord[]): Promise<undefined> {
    return resultOf((done) => this.copy.apply(records, done));
  }

  /** Passes on the events of each revision that is applied from now on, with their previous values. */
  observe(onRevision: (revision: number, events: () => Event[]) => void): void {
    this.copy.onRevision = (revision) => onRevision(revision, () => this.eventsOf(revision));
  }

  async range(
    key: string,
    rangeEnd: string,
    options: Partial<RangeRequest> = {},
  ): Promise<readonly KeyValue[]> {
    const request = newRangeRequest({ ...options, key, rangeEnd });
    const result = await resultOf<RangeResult | EtcdError>((done) =>
      this.copy.run((finish) => this.state.store.range(request, finish), done),
    );
    assert(!isEtcdError(result), 'the current revision is readable');
    return decodeRangeResponse(concatBytes(result.kvs)).kvs;
  }

  /** Removes all history, and waits until that is done. */
  compact(): Promise<undefined> {
    return resultOf((done) =>
      this.copy.run(
        (finish) => this.state.store.compact(this.revision, () => finish(undefined)),
        done,
      ),
    );
  }

  close(): Promise<undefined> {
    return resultOf((done) => this.copy.close(done));
  }

  abandon(): void {
    this.copy.abandon();
  }

  /** `revision` is the newest one. */
  private eventsOf(revision: number): Event[] {
    const { store } = this.state;
    const changes: { type: Event['type']; kv: KeyValue }[] = [];
    store.scanChanges({ main: revision, sub: 0 }, (_main, _sub, isDelete, record) => {
      const kv = { ...decodeKeyValue(record.slice()), modRevision: revision };
      changes.push({ type: isDelete ? EventType.delete : EventType.put, kv });
      return true;
    });
    return changes.map((change) => {
      const previous = store.readKey(change.kv.key, revision - 1);
      return { ...change, prevKv: previous && decodeKeyValue(previous) };
    });
  }
}
