// What a hostile or broken peer may do, and how often. Everything here ends in GOAWAY
// ENHANCE_YOUR_CALM; nothing here is met by a client that means well.
//
// - Allowance: a token bucket. Streams ended by reset ("rapid reset", and its mirror, where the
//   client
//   provokes our resets by mistakes), and frames that bring nothing on (SETTINGS, PING, empty
//   DATA). SETTINGS that move the windows of many streams count as many. Each frame of a request or
//   response that we send earns one of each, so the speed of a client never uses them up.
// - PingPolicy: gRPC's rule, word for word grpc-go's: a ping sooner than the interval after the
//   last
//   one is a strike, more than two strikes are too many; sending data or headers forgives all.
// The other bounds (CONTINUATION, header lists, windows, output) sit where the bytes are counted.

import {
  HTTP2_IDLE_FRAMES_BURST,
  HTTP2_IDLE_FRAMES_PER_SECOND,
  HTTP2_RESETS_BURST,
  HTTP2_RESETS_PER_SECOND,
  HTTP2_STREAMS_MAX,
} from '../../base/limits.js';

interface MonotonicClock {
  monotonicUs(): number;
}

/** A client that cancels a call after this long has waited for it, which is no rapid reset. */
const WAITED_US = 20_000;
const PING_STRIKES_MAX = 2;
/** Least distance of pings while no stream is open (grpc-go: defaultPingTimeout). */
const IDLE_PING_INTERVAL_US = 2 * 3600 * 1_000_000;

export class Allowance {
  private readonly burst: number;
  private readonly perSecond: number;
  private readonly clock: MonotonicClock;
  private left: number;
  private refilledUs: number;

  constructor(
    clock: MonotonicClock,
    options: { readonly burst: number; readonly perSecond: number },
  ) {
    this.clock = clock;
    this.burst = options.burst;
    this.perSecond = options.perSecond;
    this.left = options.burst;
    this.refilledUs = clock.monotonicUs();
  }

  /** Takes so many; false: fewer are left. */
  take(count: number): boolean {
    // The clock is only asked once the burst is gone.
    if (this.left < count) this.refill();
    if (this.left < count) return false;
    this.left -= count;
    return true;
  }

  /** Credit can exceed the burst, because a client may end all of its streams at once. */
  earn(): void {
    if (this.left < HTTP2_STREAMS_MAX) this.left++;
  }

  private refill(): void {
    const nowUs = this.clock.monotonicUs();
    const earned = ((nowUs - this.refilledUs) / 1_000_000) * this.perSecond;
    this.refilledUs = nowUs;
    this.left = Math.min(this.burst, this.left + earned);
  }
}

export class PingPolicy {
  private readonly minIntervalUs: number;
  private lastPingUs = Number.NEGATIVE_INFINITY;
  private strikes = 0;
  private isForgiven = false;

  constructor(options: { readonly minIntervalMs: number }) {
    this.minIntervalUs = options.minIntervalMs * 1000;
  }

  /** Headers or data were sent. */
  forgive(): void {
    this.isForgiven = true;
  }

  /** A ping arrived. False: too many. */
  accept(nowUs: number, openStreams: number): boolean {
    const sinceUs = nowUs - this.lastPingUs;
    this.lastPingUs = nowUs;
    if (this.isForgiven) {
      this.isForgiven = false;
      this.strikes = 0;
      return true;
    }
    const intervalUs = openStreams > 0 ? this.minIntervalUs : IDLE_PING_INTERVAL_US;
    if (sinceUs < intervalUs) this.strikes++;
    return this.strikes <= PING_STRIKES_MAX;
  }
}

/** The record of one peer. Each question counts, and answers whether it is still within bounds. */
export class PeerConduct {
  private readonly clock: MonotonicClock;
  private readonly resets: Allowance;
  private readonly idleFrames: Allowance;
  private readonly pings: PingPolicy | undefined;
  /** Streams up to this ID have been open for WAITED_US, and those up to the next since `markedUs`. */
  private waitedId = 0;
  private markedId = 0;
  private markedUs = 0;
  private receivedUs = 0;

  /** Without `pingIntervalMinMs` pings are only idle frames. */
  constructor(clock: MonotonicClock, pingIntervalMinMs: number | undefined) {
    this.clock = clock;
    this.resets = new Allowance(clock, {
      burst: HTTP2_RESETS_BURST,
      perSecond: HTTP2_RESETS_PER_SECOND,
    });
    this.idleFrames = new Allowance(clock, {
      burst: HTTP2_IDLE_FRAMES_BURST,
      perSecond: HTTP2_IDLE_FRAMES_PER_SECOND,
    });
    this.pings =
      pingIntervalMinMs === undefined
        ? undefined
        : new PingPolicy({ minIntervalMs: pingIntervalMinMs });
  }

  /** Called before received bytes are read. */
  onReceive(lastStreamId: number): void {
    const nowUs = this.clock.monotonicUs();
    if (nowUs - this.markedUs >= WAITED_US) {
      this.waitedId = nowUs - this.receivedUs >= WAITED_US ? lastStreamId : this.markedId;
      this.markedId = lastStreamId;
      this.markedUs = nowUs;
    }
    this.receivedUs = nowUs;
  }

  hasWaitedFor(streamId: number): boolean {
    return streamId <= this.waitedId;
  }

  mayReset(): boolean {
    return this.resets.take(1);
  }

  mayIdle(weight: number): boolean {
    return this.idleFrames.take(weight);
  }

  mayPing(openStreams: number): boolean {
    return this.pings?.accept(this.clock.monotonicUs(), openStreams) ?? true;
  }

  /** A frame of headers or data was sent. */
  onServed(): void {
    this.resets.earn();
    this.idleFrames.earn();
    this.pings?.forgive();
  }
}
