// What happened to a key, or to all keys below a prefix: newest first, further back on request.
//
// etcd can only tell history forwards, from some revision to now. So it is read in windows that end
// where the known part begins, each eight times as long as the one before: who wants the last few
// changes does not make the server read a million, and who wants all reads each about twice. Values
// are not kept; a version's value can be asked for at its revision.

import { readWindow } from './change-window.js';
import type { Gateway } from './gateway.js';
import type { KeyRange } from './key-set.js';
import { type Moment, Moments } from './moments.js';
import type { Change } from './watch-socket.js';

const WINDOW_REVISIONS = 64;
const WINDOW_GROWTH = 8;
/** Further back is read when somebody asks again: the server looks at all that lies between. */
const REVISIONS_AT_ONCE = 100_000;
/** No further window is read once this many bytes, as `costOf` counts them, have arrived. */
const COST_AT_ONCE = 131_072;
/** Hidden renewals are downloaded too, and may be nearly all that there is. */
const COST_AT_ONCE_HIDING = 1_048_576;
/** A list that grows while somebody looks at it loses its other end. */
const ROWS_MAX = 1000;

export class ChangeLog {
  /** Newest first. */
  readonly moments: Moment[] = [];
  /** The first revision that the cluster still has; known once `isComplete`. */
  begin = 1;
  isComplete = false;
  readonly hidesRenewals: boolean;
  private readonly gateway: Gateway;
  private readonly range: KeyRange;
  /** Counts of hidden renewals, by the revision of the listed moment or the window start before them. */
  private readonly hidden = new Map<number, number>();
  private fresh = new Moments();
  /** Everything from here on is in `moments`. */
  knownFrom: number;
  private windowRevisions = WINDOW_REVISIONS;

  /** `before`: only what happened before this revision; the rest is added. */
  constructor(gateway: Gateway, range: KeyRange, before: number, hidesRenewals = false) {
    this.gateway = gateway;
    this.range = range;
    this.knownFrom = before;
    this.hidesRenewals = hidesRenewals;
  }

  /** The lease renewals since `knownFrom` that are not in `moments`. */
  get hiddenCount(): number {
    return [...this.hidden.values()].reduce((sum, count) => sum + count, 0);
  }

  /** Drops and counts transactions that only renew leases. None of `found` is older than `from`. */
  private listed(found: readonly Moment[], from: number): readonly Moment[] {
    if (!this.hidesRenewals) return found;
    const listed: Moment[] = [];
    for (const moment of found.toReversed()) {
      const { rows, count, isPartial } = moment;
      if (!isPartial && rows.length === count && rows.every((row) => row.isRenewal)) {
        const after = listed.at(-1)?.revision ?? from;
        this.hidden.set(after, (this.hidden.get(after) ?? 0) + count);
      } else listed.push(moment);
    }
    return listed.reverse();
  }

  /** What has happened since; `takeIn` makes moments of it, once for as many as have come. */
  add(changes: readonly Change[]): void {
    for (const change of changes) this.fresh.add(change);
  }

  takeIn(): void {
    const { fresh, moments } = this;
    this.fresh = new Moments();
    // So much has come that some was let go: the list begins anew behind the gap.
    if (fresh.keptFrom > 0) moments.length = 0;
    const from = fresh.keptFrom || (moments[0]?.revision ?? this.knownFrom);
    const added = this.listed(fresh.newestFirst(), from);
    let rowsLeft = Math.max(ROWS_MAX, moments.flatMap(({ rows }) => rows).length);
    moments.unshift(...added);
    const excess = moments.findIndex(({ rows }) => {
      rowsLeft -= rows.length;
      return rowsLeft < 0;
    });
    if (excess > 0) moments.length = excess;
    else if (fresh.keptFrom === 0) return;
    this.knownFrom = excess > 0 ? moments[excess - 1].revision : fresh.keptFrom;
    for (const after of this.hidden.keys()) if (after < this.knownFrom) this.hidden.delete(after);
    this.isComplete = false;
  }

  /** About so many more, unless they are far apart or a window reaches its size limit. */
  async loadOlder(momentsWanted: number, signal: AbortSignal): Promise<void> {
    const momentsMax = this.moments.length + momentsWanted;
    let readRevisions = 0;
    let cost = 0;
    let isWhole = true;
    while (
      isWhole &&
      cost < (this.hidesRenewals ? COST_AT_ONCE_HIDING : COST_AT_ONCE) &&
      !this.isComplete &&
      this.moments.length < momentsMax &&
      readRevisions < REVISIONS_AT_ONCE
    ) {
      const start = Math.max(this.begin, this.knownFrom - this.windowRevisions);
      const window = await readWindow(
        this.gateway,
        { range: this.range, from: start, before: this.knownFrom },
        signal,
      );
      if ('compacted' in window) this.begin = window.compacted;
      else {
        const windowRevisions = this.knownFrom - window.from;
        this.moments.push(...this.listed(window.moments, window.from));
        // One that had too much in it was long enough.
        isWhole = window.from === start;
        this.windowRevisions = isWhole
          ? Math.min(this.windowRevisions * WINDOW_GROWTH, REVISIONS_AT_ONCE)
          : windowRevisions;
        this.knownFrom = window.from;
        readRevisions += windowRevisions;
        cost += window.cost;
      }
      this.isComplete = this.knownFrom <= this.begin;
    }
  }
}
