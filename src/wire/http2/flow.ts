// Flow control of what we receive: how much the other side may send, and when to give credit back.
//
// The same window serves a connection and a stream. Credit is given back in large pieces: only when
// half of the window has been used up, so that small requests cause no WINDOW_UPDATE at all.
// A window can be stretched for one large message (`grant`): bytes beyond the usual size are lent
// once and not renewed as they are used.
//   available  what the other side may still send
//   used       received and digested, not yet given back
//   lent       of the bytes to come, so many are not given back; negative while SETTINGS withhold some
// Sending needs no class: one signed number per stream and connection (streams.ts).
// Source: RFC 9113 §5.2, §6.9; grpc-go's inFlow for the idea of stretching.

export class ReceiveWindow {
  private readonly sizeBytes: number;
  private available: number;
  private used = 0;
  private lent = 0;
  /** What SETTINGS have taken. The other side may use it until it has read them. */
  private narrowedBytes = 0;

  constructor(sizeBytes: number) {
    this.sizeBytes = sizeBytes;
    this.available = sizeBytes;
  }

  /** Bytes arrived. False: more than allowed (FLOW_CONTROL_ERROR). */
  receive(bytes: number): boolean {
    this.available -= bytes;
    return this.available + this.narrowedBytes >= 0;
  }

  /** SETTINGS have given the streams this initial window (RFC 9113 §6.9.2). */
  setInitial(windowBytes: number): void {
    const changeBytes = this.narrowedBytes - (this.sizeBytes - windowBytes);
    this.narrowedBytes -= changeBytes;
    this.available += changeBytes;
    this.lent += changeBytes;
  }

  /** Returns the increment that makes up for what SETTINGS withhold. */
  restore(): number {
    const increment = Math.max(0, -this.lent);
    this.available += increment;
    this.lent += increment;
    return increment;
  }

  /** Bytes were digested. Returns the increment to announce now; 0: not yet. */
  digest(bytes: number): number {
    const paysBack = Math.min(bytes, this.lent);
    this.lent -= paysBack;
    this.used += bytes - paysBack;
    if (this.used * 2 < this.sizeBytes) return 0;
    return this.announceUsed();
  }

  /**
   * So many bytes are wanted now, all of them. Returns the increment to announce; 0: the window is
   * wide enough.
   */
  grant(wantedBytes: number): number {
    if (wantedBytes <= this.available) return 0;
    const increment = wantedBytes - this.available;
    this.available += increment;
    // What was used and not given back may count towards the increment; the rest is lent.
    const fromUsed = Math.min(this.used, increment);
    this.used -= fromUsed;
    this.lent += increment - fromUsed;
    return increment;
  }

  private announceUsed(): number {
    const increment = this.used;
    this.used = 0;
    this.available += increment;
    return increment;
  }
}
