// Names for requests: 64 bits, unique in the cluster and over restarts.
//
// Bits 63-48 are the low 16 bits of the member id, so that members never collide; the low 48 bits
// are a counter that starts at the wall clock (low 40 bits of the milliseconds, shifted by 8), so
// that a restarted member does not repeat its earlier names. The counter alone identifies a request
// among those of this member and fits a number: waiters are found by it, without a bigint.
// Source: etcd pkg/idutil/id.go.

import type { MemberId } from '../../base/units.js';

const COUNTER_BITS = 48;
const COUNTER_END = 2 ** COUNTER_BITS;

export class RequestIds {
  /** Low 16 bits of the member id. */
  private readonly origin: number;
  /** Low 48 bits of the last id given out. */
  private counter: number;
  private readonly start: number;
  /** The lowest and the highest ID of this member. */
  private readonly lowest: bigint;
  private readonly highest: bigint;

  constructor(memberId: MemberId, wallMs: number) {
    this.origin = Number(BigInt.asUintN(16, memberId));
    this.counter = (Math.floor(wallMs) % 2 ** 40) * 256;
    this.start = this.counter;
    this.lowest = this.whole(0);
    this.highest = this.whole(COUNTER_END - 1);
  }

  /** The counter part of the next id. */
  next(): number {
    this.counter = (this.counter + 1) % COUNTER_END;
    return this.counter;
  }

  /** How many IDs had been issued with this one. Unlike the counter, it does not wrap around. */
  ordinal(counter: number): number {
    return counter - this.start + (counter < this.start ? COUNTER_END : 0);
  }

  /** Upper 32 bits of the id with this counter part. */
  high(counter: number): number {
    return this.origin * 0x10000 + Math.floor(counter / 0x1_0000_0000);
  }

  /** Lower 32 bits of the id with this counter part. */
  low(counter: number): number {
    return counter >>> 0;
  }

  /** The whole id, for places off the hot path. */
  whole(counter: number): bigint {
    return (BigInt(this.origin) << BigInt(COUNTER_BITS)) | BigInt(counter);
  }

  /** Counter part of an id that this member gave out; undefined if another member did. */
  ownCounter(id: bigint): number | undefined {
    if (id < this.lowest || id > this.highest) return undefined;
    return Number(id - this.lowest);
  }
}
