// Which revision was current a given time ago. Ages come from the monotonic clock, and a revision is
// noted only after it exists, so an age is never too high.

import type { Revision } from '../../base/units.js';
import type { Clock } from '../../host/host.js';

export interface RevisionAge {
  readonly ageMs: number;
  readonly revision: Revision;
}

export class RevisionAges {
  private readonly clock: Clock;
  private readonly ageMsMax: number;
  private readonly notes: { readonly atMs: number; readonly revision: Revision }[] = [];

  /** `ageMsMax` is the highest age that `revisionAt` will be called with. */
  constructor(clock: Clock, ageMsMax: number) {
    this.clock = clock;
    this.ageMsMax = ageMsMax;
  }

  get firstRevision(): Revision | undefined {
    return this.notes.at(0)?.revision;
  }

  clear(): void {
    this.notes.length = 0;
  }

  /** Call it with the oldest first. */
  note({ revision, ageMs }: RevisionAge): void {
    const { notes } = this;
    const nowMs = this.nowMs();
    if (notes.at(-1)?.revision !== revision) notes.push({ atMs: nowMs - ageMs, revision });
    while (notes[1]?.atMs <= nowMs - this.ageMsMax) notes.shift();
  }

  /** The newest revision that is known to have existed `ageMs` ago. */
  revisionAt(ageMs: number): Revision | undefined {
    const thenMs = this.nowMs() - ageMs;
    const younger = this.notes.findIndex(({ atMs }) => atMs > thenMs);
    return this.notes[(younger < 0 ? this.notes.length : younger) - 1]?.revision;
  }

  /** Oldest first, and at least `apartMs` apart. A closer note gets a lower age, because it may be the last for long. */
  list(apartMs: number): RevisionAge[] {
    const nowMs = this.nowMs();
    const ages: RevisionAge[] = [];
    for (const { atMs, revision } of this.notes) {
      const ageMs = nowMs - atMs;
      const lastMs = ages.at(-1)?.ageMs ?? Infinity;
      if (ageMs >= lastMs) ages[ages.length - 1] = { ageMs: lastMs, revision };
      else ages.push({ ageMs: Math.min(ageMs, lastMs - apartMs), revision });
    }
    return ages.filter(({ ageMs }) => ageMs >= 0);
  }

  private nowMs(): number {
    return Math.floor(this.clock.monotonicUs() / 1000);
  }
}
