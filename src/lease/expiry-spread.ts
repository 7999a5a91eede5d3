// After a change of leadership all leases begin anew, and thousands may end in the same second.
// They are spread out: so many a second, the others one second later each, so that piled up leases
// leave room for those that expire as usual, and their holders have time to come back. Source: etcd
// server/lease/lessor.go (Promote), which sorts all leases for it; a count for each second does.

const SECOND_US = 1_000_000;
/** Bounds the heap. Leases that expire in this many different seconds are spread out already. */
const SECONDS_TRACKED_MAX = 100_000;

export class ExpirySpread {
  private readonly perSecondMax: number;
  /** Expiries placed in each second that still has room. */
  private readonly counts = new Map<number, number>();
  /** From a full second to a later one, which may be full by now, too. */
  private readonly later = new Map<number, number>();

  constructor(perSecondMax: number) {
    this.perSecondMax = perSecondMax;
  }

  /** The same time in the next second that has room; never sooner than asked for. */
  place(dueUs: number): number {
    const wanted = Math.floor(dueUs / SECOND_US);
    const second = this.roomFrom(wanted);
    if (this.counts.size >= SECONDS_TRACKED_MAX) this.counts.clear();
    const count = (this.counts.get(second) ?? 0) + 1;
    if (count < this.perSecondMax) this.counts.set(second, count);
    else {
      this.counts.delete(second);
      this.later.set(second, second + 1);
    }
    return dueUs + (second - wanted) * SECOND_US;
  }

  /** Shortens the way behind it: thousands ask from the same second. */
  private roomFrom(wanted: number): number {
    let room = wanted;
    for (let next = this.later.get(room); next !== undefined; next = this.later.get(room)) {
      room = next;
    }
    for (let at = wanted; at !== room; ) {
      const next = this.later.get(at) ?? room;
      this.later.set(at, room);
      at = next;
    }
    return room;
  }
}
