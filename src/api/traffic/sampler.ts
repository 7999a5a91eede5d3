// Chooses the requests that traffic accounting examines: all of them on a quiet member, and about a
// hundred a second on a busy one. A request is chosen with a probability that grows with its cost,
// and counts as the inverse of that probability, so sums are unbiased (Horvitz-Thompson).

import { REQUEST_UNITS } from '../../base/cost.js';

const QUIET_PER_SECOND = 250;
const SAMPLES_PER_SECOND = 100;
/** Beyond this many samples between two adjustments, the rate halves after every BURST_STEP. */
const BURST_SAMPLES = 300;
const BURST_STEP = 50;
/** This many bytes weigh as much as one request. */
const REQUEST_BYTES = 1024;

export class Sampler {
  /** One in this many small requests is chosen. */
  private stride = 1;
  private offered = 0;
  private chosen = 0;
  /** Xorshift. A fixed stride would miss periodic clients, and the host's source costs more. */
  private random = 0x2545f491;

  /** HOT: bench/wide grpc/put-accounting. Returns the number of requests that this one stands for, or 0. */
  scaleOf(sizeBytes: number, workUnits = 0): number {
    this.offered++;
    const weight = 1 + sizeBytes / REQUEST_BYTES + workUnits / REQUEST_UNITS;
    let random = this.random;
    random ^= random << 13;
    random ^= random >>> 17;
    random ^= random << 5;
    this.random = random;
    if ((random >>> 0) * this.stride >= weight * 2 ** 32) return 0;
    const scale = Math.max(1, this.stride / weight);
    if (++this.chosen >= BURST_SAMPLES && this.chosen % BURST_STEP === 0) this.stride *= 2;
    return scale;
  }

  /** Call it about once a second, with the time since the previous call. */
  adjust(seconds: number): void {
    const isQuiet = this.offered <= QUIET_PER_SECOND * seconds || seconds > 2;
    // A burst has raised the stride already.
    const factor = this.chosen >= BURST_SAMPLES ? 1 : this.chosen / (SAMPLES_PER_SECOND * seconds);
    this.stride = isQuiet ? 1 : Math.max(1, this.stride * factor);
    this.offered = 0;
    this.chosen = 0;
  }
}
