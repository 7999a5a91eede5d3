// Sums of traffic by subject, in bounded memory. A full table drops its smaller half, so a row is
// never overstated, and one that leads by any measure stays.

import type { TrafficRow, TrafficSubject } from '../../wire/gen/etcdts.js';
import { addCounts, emptyRow, MEASURES, type Row, widen } from '../../wire/traffic-rows.js';

const ROWS_MAX = 400;

export class TrafficTable {
  rows = new Map<string, Row>();
  hasDropped = false;

  /** A new row copies `subject`. */
  add(id: string, subject: TrafficSubject, counts: TrafficRow): void {
    let row = this.rows.get(id);
    if (row === undefined) {
      if (this.rows.size >= ROWS_MAX) this.shrinkTo(ROWS_MAX / 2);
      row = emptyRow({ ...subject });
      this.rows.set(id, row);
    } else widen(row.subject, subject);
    addCounts(row, counts);
  }

  shrinkTo(count: number): void {
    if (this.rows.size <= count) return;
    const kept = new Set(largest([...this.rows.values()], count));
    this.rows = new Map([...this.rows].filter(([, row]) => kept.has(row)));
    this.hasDropped = true;
  }
}

/** Takes rows from the rankings of all measures, round-robin. */
export function largest(rows: readonly Row[], count: number): Row[] {
  const rankings = Object.values(MEASURES).map((measure) =>
    rows.filter((row) => measure(row) > 0).sort((a, b) => measure(b) - measure(a)),
  );
  const kept = new Set<Row>();
  for (let rank = 0; rank < count; rank++) {
    for (const ranking of rankings) {
      if (rank < ranking.length && kept.size < count) kept.add(ranking[rank]);
    }
  }
  return [...kept];
}
