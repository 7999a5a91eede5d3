// A binary min-heap of table rows by due time, outside the JavaScript heap. It tracks the position
// of each row, so a row is rescheduled or removed in O(log n) and leaves no stale entry behind.

import { Column } from '../base/column.js';

export class DueHeap {
  private size = 0;
  // By position; the root is at 1.
  private readonly rows = new Column();
  private readonly duesUs = new Column(Float64Array);
  /** By row; 0 if the row is not in the heap. */
  private readonly positions = new Column();

  has(row: number): boolean {
    return this.positions.get(row) !== 0;
  }

  /** The earliest row if it is due, otherwise 0. */
  firstDue(nowUs: number): number {
    return this.size > 0 && this.duesUs.get(1) <= nowUs ? this.rows.get(1) : 0;
  }

  /** Adds or reschedules a row. */
  set(row: number, dueUs: number): void {
    this.settle(this.positions.get(row) || ++this.size, row, dueUs);
  }

  /** Does nothing if the row is not in the heap. */
  remove(row: number): void {
    const position = this.positions.get(row);
    if (position === 0) return;
    this.positions.set(row, 0);
    const last = this.size--;
    if (position !== last) this.settle(position, this.rows.get(last), this.duesUs.get(last));
  }

  /** Sifts a row up or down from a vacant position. */
  private settle(vacant: number, row: number, dueUs: number): void {
    const { rows, duesUs, size } = this;
    let at = vacant;
    for (; at > 1 && duesUs.get(at >> 1) > dueUs; at >>= 1) {
      this.put(at, rows.get(at >> 1), duesUs.get(at >> 1));
    }
    for (let child = 2 * at; child <= size; child = 2 * at) {
      if (child < size && duesUs.get(child + 1) < duesUs.get(child)) child++;
      if (duesUs.get(child) >= dueUs) break;
      this.put(at, rows.get(child), duesUs.get(child));
      at = child;
    }
    this.put(at, row, dueUs);
  }

  private put(position: number, row: number, dueUs: number): void {
    this.rows.set(position, row);
    this.duesUs.set(position, dueUs);
    this.positions.set(row, position);
  }
}
