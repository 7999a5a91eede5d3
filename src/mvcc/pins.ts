// Pins: revisions that somebody is still reading at.
//
// Compaction moves the compact revision at once, but its passes over index and file take away what
// was readable below it; so a pass at revision C waits until no pin is below C. Pins are few (long
// reads only: a read that ends within its turn needs none), so they are a plain list.

import { assert } from '../base/assert.js';
import { MVCC_PINS_MAX } from '../base/limits.js';
import type { Revision } from '../base/units.js';

export interface Pin {
  readonly revision: Revision;
  /** Exactly once. */
  release(): void;
}

class HeldPin implements Pin {
  readonly revision: Revision;
  private readonly owner: Pins;

  constructor(owner: Pins, revision: Revision) {
    this.owner = owner;
    this.revision = revision;
  }

  release(): void {
    this.owner.drop(this);
  }
}

export class Pins {
  private readonly held = new Set<HeldPin>();
  private waiting: (() => void) | undefined;
  private waitingFor: Revision = 0;

  /** What is readable at `revision` and later stays. */
  hold(revision: Revision): Pin {
    assert(this.held.size < MVCC_PINS_MAX, 'pins are released');
    const pin = new HeldPin(this, revision);
    this.held.add(pin);
    return pin;
  }

  /** Whether a pass at `revision` would take something from a reader. */
  isBlocked(revision: Revision): boolean {
    for (const pin of this.held) if (pin.revision < revision) return true;
    return false;
  }

  /** Runs `run` within the release that unblocks `revision`. One waits at a time. */
  whenFree(revision: Revision, run: () => void): void {
    assert(this.waiting === undefined, 'passes wait one at a time');
    assert(this.isBlocked(revision), 'only what is blocked waits');
    this.waiting = run;
    this.waitingFor = revision;
  }

  /** Forgets who waits. */
  forget(): void {
    this.waiting = undefined;
  }

  drop(pin: HeldPin): void {
    assert(this.held.delete(pin), 'a pin is released once');
    const waiting = this.waiting;
    if (waiting === undefined || this.isBlocked(this.waitingFor)) return;
    this.waiting = undefined;
    waiting();
  }
}
