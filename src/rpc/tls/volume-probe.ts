// TLS files are read on the main thread. A check therefore first opens each of them in the
// background, so that a hung volume postpones the check instead of freezing the member.

import type { Disk } from '../../host/host.js';

export class VolumeProbe {
  private readonly disk: Disk;
  private readonly paths: readonly string[];
  private readonly waiting = new Set<() => void>();

  /** Empty paths are ignored. */
  constructor(disk: Disk, paths: readonly string[]) {
    this.disk = disk;
    this.paths = [...new Set(paths)].filter((path) => path !== '');
  }

  /** Runs in this call on a host whose disk cannot hang. A function that already waits runs once. */
  whenResponsive(run: () => void): void {
    const isProbing = this.waiting.size > 0;
    this.waiting.add(run);
    if (!isProbing) this.probeFrom(0);
  }

  /** One file at a time, so that a hung volume holds only one thread of the pool. */
  private probeFrom(at: number): void {
    if (at < this.paths.length && this.disk.probe !== undefined) {
      this.disk.probe(this.paths[at], () => this.probeFrom(at + 1));
      return;
    }
    const waiting = [...this.waiting];
    this.waiting.clear();
    for (const each of waiting) each();
  }
}
