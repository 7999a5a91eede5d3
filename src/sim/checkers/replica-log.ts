// The log of one member as far as it is durable, kept beside the member through all its lives: what
// raft's promises are held against. Entries are told by index and term; by the log matching rule
// that says all of them.
//
//   index   1  2  3  4  5         a start may lose nothing that was durable, but find an
//   term    1  1  2  2  4         entry of a later term in its place: a write that was under way

import { violation } from '../violation.js';

export class ReplicaLog {
  readonly name: string;
  lastIndex = 0;
  /** Everything up to there lies in a snapshot, and may be in no log. */
  snapshotIndex = 0;
  private readonly terms: number[] = [0];

  constructor(name: string) {
    this.name = name;
  }

  /** 0: not known. */
  termAt(index: number): number {
    return index <= this.lastIndex ? (this.terms[index] ?? 0) : 0;
  }

  holds(index: number, term: number): boolean {
    return index <= this.snapshotIndex || this.termAt(index) === term;
  }

  /** The same entry stands there, and others behind it: they may have been acknowledged. */
  wouldTakeBack(index: number, term: number): boolean {
    return index < this.lastIndex && this.termAt(index) === term;
  }

  /** What stood there and behind it is gone. */
  put(index: number, term: number): void {
    // Indices that a snapshot has jumped over are holes.
    for (let hole = this.terms.length; hole < index; hole++) this.terms.push(0);
    this.terms[index] = term;
    this.lastIndex = index;
  }

  /**
   * A snapshot is in the log. The member's own changes nothing; one that a leader has sent takes
   * the place of other entries.
   */
  snapshotRecorded(index: number, term: number): void {
    const known = this.termAt(index);
    if (index > this.lastIndex || (known !== 0 && known !== term)) this.put(index, term);
    else this.terms[index] = term;
  }

  installed(index: number): void {
    this.snapshotIndex = Math.max(this.snapshotIndex, index);
    this.lastIndex = Math.max(this.lastIndex, index);
  }

  /** `found`: what a start has read from the same drive. */
  checkSurvival(found: ReplicaLog): void {
    for (let index = found.snapshotIndex + 1; index <= this.lastIndex; index++) {
      const before = this.termAt(index);
      const now = found.termAt(index);
      if (before === 0 || now === before) continue;
      if (now > before) return;
      const what = now === 0 ? 'nothing' : `one of term ${now}`;
      violation(`${this.name}: entry ${index} of term ${before} was durable; ${what} is there`);
    }
  }
}
