// Reads the keys of an opened database with the server's own store, and never writes to it. Memory
// grows with the key index, as in a server, but not with the values.

import { concatBytes } from '../base/bytes.js';
import { type EtcdError, isEtcdError } from '../base/errors.js';
import { silentLogger } from '../base/log.js';
import { Registry } from '../base/metrics.js';
import { type UsageQuery, type UsageSummary, UsageTally } from '../base/usage-tally.js';
import type { Host } from '../host/host.js';
import { storeMetrics } from '../mvcc/metrics.js';
import type { Tail } from '../mvcc/tail.js';
import { type RangeAnswer, Store } from '../mvcc/store.js';
import type { Opened } from '../server/state/open-database.js';
import {
  decodeRangeResponse,
  newRangeResponse,
  newResponseHeader,
  type RangeRequest,
  type RangeResponse,
} from '../wire/gen/etcdserverpb.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';

const FIRST_PAGE_BYTES = 1_048_576;

export class DatabaseReader {
  private readonly opened: Opened;
  private readonly store: Store;

  constructor({ timers, jobs, clock }: Host, opened: Opened) {
    this.opened = opened;
    this.store = new Store({
      ...{ timers, jobs, clock, log: silentLogger, metrics: storeMetrics(new Registry()) },
      ...{ backend: opened.backend, index: opened.records.index },
      // Only writes and compactions use these.
      ...{ leases: { exists: () => true }, published: () => undefined, batchLimit: 1, sleepMs: 0 },
    });
    this.store.restoreForReading(opened.records);
  }

  /** The revisions that can be read. */
  get revisions(): { readonly first: number; readonly last: number } {
    return { first: Math.max(1, this.store.compactRevision), last: this.store.currentRevision };
  }

  /** Passes the keys to `onPage`, about 1 MiB at a time. The response has everything but the keys. */
  async range(
    request: RangeRequest,
    onPage: (kvs: KeyValue[]) => Promise<void> | void,
  ): Promise<RangeResponse | EtcdError> {
    const answer = await new Promise<RangeAnswer | EtcdError>((resolve) =>
      this.store.range(request, resolve, FIRST_PAGE_BYTES),
    );
    if (isEtcdError(answer)) return answer;
    const { revision, count, more, tail } = answer;
    await onPage(decodePage(concatBytes(answer.kvs)));
    for (let leftBytes = tail?.sizeBytes ?? 0; tail !== undefined && leftBytes > 0; ) {
      const page = await nextPage(tail);
      leftBytes -= page.length;
      await onPage(decodePage(page));
    }
    const header = newResponseHeader({ revision, raftTerm: this.opened.backend.consistentTerm() });
    return newRangeResponse({ header, count, more });
  }

  async usage(query: UsageQuery): Promise<UsageSummary> {
    const tally = new UsageTally(query);
    await new Promise<void>((done) =>
      this.store.scanSizes(
        query.prefix,
        (key, bytes, isLive) => tally.add(key, bytes, isLive),
        done,
      ),
    );
    return tally.summary();
  }

  /** If the key is absent at `revision` because it was deleted, the revision of that deletion. */
  deletionOf(key: string, revision: number): number | undefined {
    const { index } = this.opened.records;
    const id = index.find(key);
    if (id === 0 || index.get(id, revision)) return undefined;
    return index.foundMain || undefined;
  }
}

function nextPage(tail: Tail): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const take = (chunks: readonly Uint8Array[]): boolean => {
      resolve(concatBytes(chunks));
      return false;
    };
    tail.attach(take, () => reject(new Error('the database changed while it was being read')));
    tail.resume();
  });
}

function decodePage(bytes: Uint8Array): KeyValue[] {
  return decodeRangeResponse(bytes).kvs;
}
