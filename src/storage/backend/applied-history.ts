// Extends the history of a database (bolt/history-stamp.ts) by each entry that is applied to it.

import {
  BOOTSTRAPPED,
  entryCrc,
  type History,
  type Origin,
  withTerm,
} from '../bolt/history-stamp.js';

export class AppliedHistory {
  private origin: Origin | undefined;
  private terms: History['terms'];
  private readonly last: { index: number; term: number; crc: number };
  private term: number;
  /** Every entry of `term` so far has been added, and none of them had data. */
  private awaitsFirstRequest = false;

  /** `term` is that of the last applied entry, or 0 if that is unknown. */
  constructor({ origin, terms, last }: History, term: number) {
    this.origin = origin;
    this.terms = terms;
    this.last = { index: 0, term: 0, crc: 0, ...last };
    this.term = term;
  }

  /** HOT: bench/load put. */
  add(index: number, term: number, data: Uint8Array | undefined): void {
    if (index === 1) this.origin = BOOTSTRAPPED;
    if (term !== this.term) this.awaitsFirstRequest = this.term > 0;
    this.term = term;
    // Term 1 only adds the initial members, alike in every history.
    if (term === 1 || data === undefined || data.length === 0) return;
    const { last } = this;
    last.index = index;
    last.term = term;
    last.crc = entryCrc(data);
    if (this.awaitsFirstRequest) this.terms = withTerm(this.terms, { ...last });
    this.awaitsFirstRequest = false;
  }

  /** `terms` is the same array until a term is added. */
  value(): History {
    const last = this.last.index > 0 ? { ...this.last } : undefined;
    return { origin: this.origin, terms: this.terms, last };
  }
}
