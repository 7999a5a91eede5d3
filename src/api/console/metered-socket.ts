// A WebSocket of the console's gateway, which closes after too much data in a short time.
//
// A page ends a watch that delivers too much, but a browser reads ahead without backpressure, by
// tens of megabytes. These limits are twice the page's own, so the page has seen the overflow by then.

import type { Clock } from '../../host/host.js';
import type { GatewayClientEvents } from '../gateway/client.js';
import { SocketClient } from '../gateway/socket-client.js';

/** What a WebSocket of the console may send before it is closed. */
const MAX = { burstBytes: 2_097_152, bytesPerSecond: 524_288 } as const;

export class MeteredSocket extends SocketClient {
  private readonly clock: Clock;
  private call: GatewayClientEvents | undefined;
  private spentBytes = 0;
  private spentUs = 0;

  constructor(clock: Clock) {
    super();
    this.clock = clock;
  }

  override receive(events: GatewayClientEvents): void {
    this.call = events;
    super.receive(events);
  }

  override write(text: string, isLast: boolean): boolean {
    const hasRoom = super.write(text, isLast);
    const nowUs = this.clock.monotonicUs();
    const refund = ((nowUs - this.spentUs) * MAX.bytesPerSecond) / 1e6;
    this.spentBytes = Math.max(0, this.spentBytes - refund) + text.length;
    this.spentUs = nowUs;
    if (isLast && this.spentBytes > MAX.burstBytes) {
      this.call?.onGone();
      this.end();
    }
    return hasRoom;
  }
}
