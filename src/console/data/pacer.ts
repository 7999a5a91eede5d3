// Spaces out the requests that the user is not waiting for, and holds them while the tab is hidden.
//
// A tenant's console shares `max-rps` with the tenant's applications, so the rate of an idle tab must
// not depend on what it shows. Work is marked by its signal, which all of its requests carry.

/** With the monitor's requests, this keeps an idle tab below five a second. */
const GAP_MS = 350;

interface Waiter {
  readonly signal: AbortSignal;
  readonly resume: () => void;
}

export class Pacer {
  private readonly paced = new WeakSet<AbortSignal>();
  /** Oldest first. */
  private readonly waiters = new Set<Waiter>();
  private isResting = false;

  /** From now on, the requests with this signal wait. */
  pace(signal: AbortSignal): AbortSignal {
    this.paced.add(signal);
    return signal;
  }

  /** Undoes `pace`, also for the requests that already wait. */
  release(signal: AbortSignal): void {
    this.paced.delete(signal);
    for (const waiter of this.waiters) if (waiter.signal === signal) this.resume(waiter);
  }

  /** Resolves when a request may be sent, or has been canceled. */
  async admit(signal: AbortSignal | undefined): Promise<void> {
    if (signal === undefined || !this.paced.has(signal)) return;
    await new Promise<void>((resume) => {
      this.waiters.add({ signal, resume });
      if (!this.isResting) this.admitNext();
    });
  }

  private admitNext(): void {
    for (const waiter of this.waiters) if (waiter.signal.aborted) this.resume(waiter);
    const [next] = this.waiters;
    this.isResting = next !== undefined;
    if (next === undefined) return;
    if (!document.hidden) this.resume(next);
    setTimeout(() => this.admitNext(), GAP_MS);
  }

  private resume(waiter: Waiter): void {
    this.waiters.delete(waiter);
    waiter.resume();
  }
}
