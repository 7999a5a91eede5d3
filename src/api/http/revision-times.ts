// When was a revision written? etcd does not keep that; this member remembers it while it runs, for
// people who look back with the web console.
//
// Once a second it notes the newest revision, if there is a new one. When there are too many notes,
// those go whose revisions can as well be given the time of the next one: a time may be wrong by a
// part of its age. What was written before the start has no time.

import { REVISION_TIMES_MAX } from '../../base/limits.js';
import type { Revision } from '../../base/units.js';
import type { Clock, Timers } from '../../host/host.js';

export interface RevisionTimesPorts {
  readonly clock: Pick<Clock, 'wallUs'>;
  readonly timers: Timers;
  /** undefined: the member does not run yet, or any more. */
  readonly newest: () => Revision | undefined;
}

interface Note {
  readonly revision: Revision;
  readonly wallMs: number;
}

const PAUSE_MS = 1000;
const AGE_PER_ERROR = 64;

export class RevisionTimes {
  private readonly ports: RevisionTimesPorts;
  /** In order; the first one is that of the start. */
  private notes: Note[] = [];

  constructor(ports: RevisionTimesPorts) {
    this.ports = ports;
    this.note();
  }

  /** Of an object: `times`, each `[revision, milliseconds since 1970]`, and what it is `now` here. */
  fields(): string {
    const times = this.notes.map(({ revision, wallMs }) => `[${revision},${wallMs}]`);
    return `"now":${this.wallMs()},"times":[${times.join(',')}]`;
  }

  private wallMs(): number {
    return Math.floor(this.ports.clock.wallUs() / 1000);
  }

  private note(): void {
    const revision = this.ports.newest();
    if (revision !== undefined && revision !== this.notes.at(-1)?.revision) {
      this.notes.push({ revision, wallMs: this.wallMs() });
      if (this.notes.length >= REVISION_TIMES_MAX) this.thin();
    }
    this.ports.timers.after(PAUSE_MS, () => this.note());
  }

  /** The last and the first one stay. */
  private thin(): void {
    const { notes } = this;
    const nowMs = this.wallMs();
    const kept = notes.slice(-1);
    for (let i = notes.length - 2; i > 0; i--) {
      // Without this note, what came after the one before it has the time of the next one.
      const errorMs = kept[kept.length - 1].wallMs - notes[i - 1].wallMs;
      const errorMsMax = (nowMs - notes[i].wallMs) / AGE_PER_ERROR;
      if (errorMs > errorMsMax) kept.push(notes[i]);
    }
    this.notes = [notes[0], ...kept.reverse()];
  }
}
