// What requests that have not come in whole may take together.
//
// Each is bounded by itself, but a thousand clients that stop in the midst of a large one would
// fill the memory. Once they hold too much, the one that began first is given up: honest clients
// need milliseconds, so it is the slowest.

import { GATEWAY_BODIES_BYTES_MAX } from '../../base/limits.js';

export interface BodyHolder {
  /** Others need the room; it holds nothing any more. */
  giveUp(): void;
}

export class BodyBudget {
  readonly bytesMax: number;
  /** In the order in which they began. */
  private readonly holders = new Map<BodyHolder, number>();
  private heldBytes = 0;

  /** A quarter of the server's budget for requests, which follows the memory limit. */
  constructor(requests: { readonly bytesMax: number }) {
    this.bytesMax = Math.min(GATEWAY_BODIES_BYTES_MAX, requests.bytesMax / 4);
  }

  /** It holds so much now. */
  hold(holder: BodyHolder, sizeBytes: number): void {
    const beforeBytes = this.holders.get(holder) ?? 0;
    if (sizeBytes === beforeBytes) return;
    this.heldBytes += sizeBytes - beforeBytes;
    if (sizeBytes === 0) this.holders.delete(holder);
    else this.holders.set(holder, sizeBytes);
    while (this.heldBytes > this.bytesMax && this.holders.size > 1) this.giveUpOldest();
  }

  private giveUpOldest(): void {
    for (const oldest of this.holders.keys()) {
      this.hold(oldest, 0);
      oldest.giveUp();
      return;
    }
  }
}
