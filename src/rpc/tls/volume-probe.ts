// TLS files are read on the main thread. A periodic check therefore first opens one of them in the
// background, so that a hung volume postpones the check instead of freezing the member.

import type { Host } from '../../host/host.js';

const HUNG_US = 500_000;

export class VolumeProbe {
  private readonly host: Pick<Host, 'clock' | 'disk'>;
  private readonly path: string;
  private readonly waiting = new Set<() => void>();
  private startedUs: number | undefined;

  constructor(host: Pick<Host, 'clock' | 'disk'>, path: string) {
    this.host = host;
    this.path = path;
  }

  get isHung(): boolean {
    return this.host.clock.monotonicUs() - (this.startedUs ?? Infinity) > HUNG_US;
  }

  /** Runs in this call on a host whose disk cannot hang. A function that already waits runs once. */
  whenResponsive(run: () => void): void {
    const { clock, disk } = this.host;
    if (disk.probe === undefined) {
      run();
      return;
    }
    this.waiting.add(run);
    if (this.startedUs !== undefined) return;
    this.startedUs = clock.monotonicUs();
    disk.probe(this.path, () => {
      const waiting = [...this.waiting];
      this.waiting.clear();
      this.startedUs = undefined;
      for (const each of waiting) each();
    });
  }
}
