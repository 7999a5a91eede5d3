// When revisions were written, as the member that serves this page remembers it
// (api/revision-times): since its own start. Other servers of etcd know no such thing, and then
// nothing is said.

import { durationText, timeOfDayText } from '../format/quantities.js';

interface TimesMessage {
  /** The first revision that is not compacted. */
  readonly oldest: number;
  readonly now: number;
  readonly times: readonly (readonly [revision: number, wallMs: number])[];
}

export interface RevisionTime {
  /** By the clock of this browser. */
  readonly wallMs: number;
  /** It was written at some time before that. */
  readonly isEarlier: boolean;
}

const PAUSE_MS = 2000;
const DAY = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });

export class RevisionTimes {
  /** The first revision that can be looked at; 0: nobody says. */
  oldest = 0;
  private readonly redraw: () => void;
  private times: readonly (readonly [revision: number, wallMs: number])[] = [];
  /** Of the member's clock to this one's. */
  private shiftMs = 0;
  private askedMs = Number.NEGATIVE_INFINITY;
  private isThere = true;

  constructor(redraw: () => void) {
    this.redraw = redraw;
  }

  /** undefined: nobody knows, or not yet. */
  of(revision: number): RevisionTime | undefined {
    const { times } = this;
    if (revision > (times.at(-1)?.[0] ?? 0)) this.ask();
    let low = 0;
    let high = times.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((times[middle]?.[0] ?? 0) < revision) low = middle + 1;
      else high = middle;
    }
    const found = times[low];
    return found && { wallMs: found[1] + this.shiftMs, isEarlier: low === 0 };
  }

  private ask(): void {
    const now = performance.now();
    if (!this.isThere || document.hidden || now - this.askedMs < PAUSE_MS) return;
    this.askedMs = now;
    // After a failure, the next use tries again.
    void this.read().catch(() => undefined);
  }

  private async read(): Promise<void> {
    const response = await fetch('times');
    this.isThere = response.status !== 404;
    const answer = (await response.json()) as TimesMessage;
    this.shiftMs = Date.now() - answer.now;
    this.oldest = answer.oldest;
    this.times = answer.times;
    this.redraw();
  }
}

/** `02:49:12`, with the day if it was another one; `before 02:40` */
export function clockText({ wallMs, isEarlier }: RevisionTime): string {
  const time = new Date(wallMs);
  const isToday = new Date().toDateString() === time.toDateString();
  const clock = timeOfDayText(time);
  const text = isToday ? clock : `${DAY.format(time)} ${clock}`;
  return isEarlier ? `before ${text}` : text;
}

/** `3 min ago` */
export function agoText({ wallMs, isEarlier }: RevisionTime): string {
  const ageMs = Date.now() - wallMs;
  const text = durationText(ageMs);
  return isEarlier ? `more than ${text} ago` : ageMs < 0 ? 'now' : `${text} ago`;
}
