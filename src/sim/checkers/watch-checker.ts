// The promises of a watch, judged message by message against what the member has published:
//
//   ordered, unique, reliable, atomic   events continue exactly where the last ones ended, in whole
//                                       revisions, none left out
//   bookmarkable                        progress comes after all events up to its revision
//   resumable                           a new stream from the next revision goes on without a gap
//   honest                              who is sent away for compaction did need what is gone
//
// One checker follows one client through all its streams, over crashes and restarts. Source: etcd's
// API guarantees, https://etcd.io/docs/latest/learning/api_guarantees.

import type { WatchResponse } from '../../wire/gen/etcdserverpb.js';
import type { Event } from '../../wire/gen/mvccpb.js';
import { violation } from '../violation.js';

/** Watches keys [from, end). */
export interface WatchedKeys {
  readonly from: string;
  readonly end: string;
}

/** What the member has made visible, revision by revision. */
export interface Published {
  readonly published: ReadonlyMap<
    number,
    { readonly changes: readonly { readonly key: string; readonly tombstone: boolean }[] }
  >;
}

export class WatchChecker {
  /** Everything up to this revision has come; undefined: nothing is known yet. */
  covered: number | undefined;
  events = 0;
  private readonly name: string;
  private readonly keys: WatchedKeys;
  private readonly history: Published;

  constructor(name: string, keys: WatchedKeys, history: Published) {
    this.name = name;
    this.keys = keys;
    this.history = history;
  }

  /** The client does not want so many revisions: its next stream begins behind them. */
  skip(revisions: number): void {
    if (this.covered !== undefined) this.covered += revisions;
  }

  take(response: WatchResponse): void {
    const revision = response.header?.revision ?? 0;
    if (response.created) {
      if (response.canceled) violation(`${this.name}: refused: ${response.cancelReason}`);
      this.covered ??= revision;
    } else if (response.canceled) {
      this.compacted(response.compactRevision);
    } else if (response.events.length === 0) {
      this.progress(revision);
    } else {
      this.goOn(response.events, revision);
    }
  }

  private goOn(events: readonly Event[], headerRevision: number): void {
    const last = events.at(-1)?.kv?.modRevision ?? 0;
    const expected = this.expectedTo(last);
    const got = events.map(textOf);
    if (got.join() !== expected.join()) {
      violation(`${this.name}: behind ${this.covered} came ${got}; published was ${expected}`);
    }
    if (headerRevision < last) violation(`${this.name}: header ${headerRevision}, event ${last}`);
    this.covered = last;
    this.events += events.length;
  }

  private progress(revision: number): void {
    const missing = this.expectedTo(revision);
    if (missing.length > 0) violation(`${this.name}: progress ${revision} without ${missing}`);
    this.covered = Math.max(this.covered ?? 0, revision);
  }

  private compacted(revision: number): void {
    const next = (this.covered ?? 0) + 1;
    if (revision <= next) violation(`${this.name}: needs ${next}, ended by compaction ${revision}`);
    this.covered = revision - 1;
  }

  /** Published events of the keys behind what came, up to `revision`. */
  private expectedTo(revision: number): string[] {
    const expected: string[] = [];
    for (let at = (this.covered ?? 0) + 1; at <= revision; at++) {
      const published = this.history.published.get(at);
      if (published === undefined) violation(`${this.name}: revision ${at} was never published`);
      for (const { key, tombstone } of published.changes) {
        if (key < this.keys.from || key >= this.keys.end) continue;
        expected.push(`${at} ${tombstone ? 'delete' : 'put'} ${key}`);
      }
    }
    return expected;
  }
}

function textOf({ type, kv }: Event): string {
  return `${kv?.modRevision} ${type === 0 ? 'put' : 'delete'} ${kv?.key}`;
}
