// What waits for the end of a turn. Every implementation of `Timers.endOfTurn` keeps one of these
// and calls `drain` when the turn ends; so the order in which waiting callbacks run is the same on
// Node, in unit tests and in the simulator.
//
// Order: first asked, first run. What is asked for while the turn ends belongs to the same turn: an
// apply that queues a socket flush must not wait for another round of events. A callback that asks
// for itself again and again would stop the loop, so after ROUNDS_MAX rounds the rest is left to
// the next turn.

/** The longest honest chain is: proposals → driver → apply → watch → socket. */
const ROUNDS_MAX = 16;

export class TurnQueue {
  private waiting: (() => void)[] = [];
  private isDraining = false;

  /** Returns true when this is the first one: the caller arranges for `drain`. */
  add(run: () => void): boolean {
    return this.waiting.push(run) === 1 && !this.isDraining;
  }

  isEmpty(): boolean {
    return this.waiting.length === 0;
  }

  /** Runs what waits. True: something is left, arrange for another `drain` in the next turn. */
  drain(): boolean {
    this.isDraining = true;
    try {
      return this.runRounds();
    } finally {
      this.isDraining = false;
    }
  }

  private runRounds(): boolean {
    for (let round = 0; round < ROUNDS_MAX && this.waiting.length > 0; round++) {
      const batch = this.waiting;
      this.waiting = [];
      for (let i = 0; i < batch.length; i++) batch[i]?.();
    }
    return this.waiting.length > 0;
  }

  clear(): void {
    this.waiting.length = 0;
  }
}
