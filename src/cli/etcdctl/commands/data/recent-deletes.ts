// The last deletes under a prefix, as `undo` lists them.
//
// kube-apiserver deletes each object in a revision of its own, so one mistake can have thousands.
// etcd stores no times, so many deletes of single keys in nearby revisions count as one series.

import { type Event, EventType } from '../../../../wire/gen/mvccpb.js';

const ROWS_MAX = 10;
/** Fewer deletes are listed one by one. */
const SERIES_MIN = 10;
/** A busy cluster has other writes between the deletes of one series. */
const SERIES_GAP_MAX = 100;

export interface Deletes {
  readonly first: number;
  readonly last: number;
  readonly keys: number;
  /** Of the keys and their values. */
  readonly sizeBytes: number;
  /** What all the keys start with. */
  readonly prefix: string;
}

export class RecentDeletes {
  /** Keys that had a lease. They are left out, because expiries would hide every other delete. */
  leasedKeys = 0;
  private rows: Deletes[] = [];
  /** The newest revision, which can get more keys. */
  private open: Deletes | undefined;
  private series: Deletes | undefined;

  /** Takes events in the order of their revisions. */
  add({ type, kv, prevKv }: Event): void {
    if (type !== EventType.delete || kv === undefined || prevKv === undefined) return;
    if (prevKv.lease !== 0n) {
      this.leasedKeys++;
      return;
    }
    const { key, modRevision } = kv;
    if (this.open?.last !== modRevision) this.closeRevision();
    const sizeBytes = key.length + prevKv.value.length;
    const one = { first: modRevision, last: modRevision, keys: 1, sizeBytes, prefix: key };
    this.open = joined(this.open, one);
  }

  /** Oldest first. */
  finish(): Deletes[] {
    this.closeRevision();
    return this.rows.slice(-ROWS_MAX);
  }

  private closeRevision(): void {
    const { open, series } = this;
    if (open === undefined) return;
    this.open = undefined;
    const isNear = series !== undefined && open.first - series.last <= SERIES_GAP_MAX;
    this.series = open.keys > 1 ? undefined : joined(isNear ? series : undefined, open);
    const row = this.series && this.series.keys >= SERIES_MIN ? this.series : open;
    const earlier = this.rows.filter(({ first }) => first < row.first);
    // The surplus refills the list when a series replaces its single rows.
    this.rows = [...earlier, row].slice(-(ROWS_MAX + SERIES_MIN));
  }
}

function joined(earlier: Deletes | undefined, later: Deletes): Deletes {
  if (earlier === undefined) return later;
  let { prefix } = earlier;
  while (!later.prefix.startsWith(prefix)) prefix = prefix.slice(0, -1);
  return {
    first: earlier.first,
    last: later.last,
    keys: earlier.keys + later.keys,
    sizeBytes: earlier.sizeBytes + later.sizeBytes,
    prefix,
  };
}
