// Prefetches the records that the next committed entries will read: for comparisons, for responses,
// and as previous values for watchers. It does nothing while the kernel has the database cached.

import type { Index } from '../../base/units.js';
import type { Timers } from '../../host/host.js';
import type { ColdRecords } from '../../mvcc/cold-records.js';
import type { Store } from '../../mvcc/store.js';
import { decodeInternalRaftRequest } from '../../wire/gen/etcdserverpb.js';
import { type Entry, EntryType } from '../../wire/gen/raftpb.js';
import { ProtobufError } from '../../wire/protobuf.js';
import type { RequestIds } from './request-ids.js';

/** The entries whose reads overlap. The first of them waits for all. */
const ENTRIES_MAX = 32;
/**
 * After this, the entries read on the main thread. A disk whose reads hang then stops the heartbeats,
 * so that a leader which can apply nothing is replaced.
 */
const WAIT_MS_MAX = 1000;

export interface ApplyPrefetchPorts {
  readonly timers: Timers;
  readonly ids: RequestIds;
  /** Whether a watcher needs the previous record of this key. */
  readonly isWatched: (key: string) => boolean;
}

/** Committed entries, of which those before `next` are applied. */
interface Batch {
  readonly entries: readonly Entry[];
  readonly next: number;
}

export class ApplyPrefetch {
  private readonly ports: ApplyPrefetchPorts;
  private preparedIndex: Index = 0;

  constructor(ports: ApplyPrefetchPorts) {
    this.ports = ports;
  }

  /** HOT: bench/load put. True if the first entry of `queue` must wait until `resume` is called. */
  delays(store: Store, queue: readonly Batch[], resume: () => void): boolean {
    if (queue[0].entries[queue[0].next].index <= this.preparedIndex) return false;
    const records = store.coldRecords();
    if (records === undefined) return false;
    this.collect(records, queue);
    if (records.isEmpty) return false;
    this.wait(records, resume);
    return true;
  }

  private wait(records: ColdRecords, resume: () => void): void {
    const finish = (): void => {
      timer.cancel();
      fetching.cancel();
      resume();
    };
    const timer = this.ports.timers.after(WAIT_MS_MAX, finish);
    const fetching = records.fetch(finish, true);
  }

  private collect(records: ColdRecords, queue: readonly Batch[]): void {
    let count = 0;
    for (const { entries, next } of queue) {
      for (let at = next; at < entries.length; at++) {
        this.add(records, entries[at]);
        this.preparedIndex = entries[at].index;
        // An entry that reads nothing does not wait for those behind it.
        if (records.isEmpty || records.isFull || ++count === ENTRIES_MAX) return;
      }
    }
  }

  private add(records: ColdRecords, { type = EntryType.normal, data }: Entry): void {
    if (type !== EntryType.normal || data === undefined) return;
    const { ids, isWatched } = this.ports;
    try {
      const { header, id, put, deleteRange, txn, leaseRevoke } = decodeInternalRaftRequest(data);
      const readers = { hasClient: ids.ownCounter(header?.id ?? id) !== undefined, isWatched };
      const operation = { requestPut: put, requestDeleteRange: deleteRange, requestTxn: txn };
      records.addOperation(operation, readers);
      if (leaseRevoke !== undefined) records.addRevocation(leaseRevoke.id, readers);
    } catch (error) {
      // The apply loop decides about an entry in another format.
      if (!(error instanceof ProtobufError)) throw error;
    }
  }
}
