// Predicts whether a write that joins the queue would be applied in time.
//
// A write that waits until its deadline costs almost as much as one that is served. If a lasting overload
// were rejected only then, the member would fall behind its sockets and work for callers that have left.
// But a burst looks the same at first, and a member gets several times faster during one. So the forecast
// is optimistic, and is used only when writes have been waiting for half of the caller's timeout.

/** The rate of applied writes is measured over this time. So much calm ends a backlog, and an overload. */
const PERIOD_US = 1_000_000;
/** The part of its timeout for which a backlog must have lasted before a write is rejected. */
const BACKLOG_PART = 1 / 2;
/** What a connection may have queued during an overload. A longer queue only adds garbage collection. */
const OVERLOAD_WAIT_US = 50_000;

export class WaitForecast {
  private backlogSinceUs = 0;
  private queuedUs = Number.NEGATIVE_INFINITY;
  private rejectedUs = Number.NEGATIVE_INFINITY;
  private periodSinceUs = 0;
  private appliedCount = 0;
  /** Of the last two periods. Infinity if nothing was applied: a stall can end at any moment. */
  private lastPerUs = Infinity;
  private earlierPerUs = Infinity;

  /** Writes are waiting. Returns true if they begin a new backlog. */
  onQueued(nowUs: number, wasEmpty: boolean): boolean {
    const isNew = wasEmpty && nowUs - this.queuedUs >= PERIOD_US;
    this.queuedUs = nowUs;
    if (!isNew) return false;
    this.backlogSinceUs = nowUs;
    this.rejectedUs = Number.NEGATIVE_INFINITY;
    this.periodSinceUs = nowUs;
    this.appliedCount = 0;
    this.lastPerUs = Infinity;
    this.earlierPerUs = Infinity;
    return true;
  }

  onApplied(): void {
    this.appliedCount++;
  }

  tick(nowUs: number): void {
    const elapsedUs = nowUs - this.periodSinceUs;
    if (elapsedUs < PERIOD_US) return;
    this.earlierPerUs = this.lastPerUs;
    this.lastPerUs = this.appliedCount / elapsedUs || Infinity;
    this.periodSinceUs = nowUs;
    this.appliedCount = 0;
  }

  /**
   * HOT: bench/suites/overload. If true, the caller must reject a write that has `aheadCount` before it.
   * `isFirst`: its connection has no other in the queue.
   */
  rejects(aheadCount: number, isFirst: boolean, nowUs: number, deadlineUs: number): boolean {
    const timeoutUs = deadlineUs - nowUs;
    if (nowUs - this.backlogSinceUs < timeoutUs * BACKLOG_PART) return false;
    const waitUs = aheadCount / Math.max(this.lastPerUs, this.earlierPerUs);
    const isExcess = !isFirst && nowUs - this.rejectedUs < timeoutUs && waitUs > OVERLOAD_WAIT_US;
    if (waitUs <= timeoutUs && !isExcess) return false;
    this.onRejected(nowUs);
    return true;
  }

  isOverloaded(nowUs: number): boolean {
    return nowUs - this.rejectedUs < PERIOD_US;
  }

  /** A write could not be served in time. */
  onRejected(nowUs: number): void {
    this.rejectedUs = nowUs;
    this.queuedUs = nowUs;
  }
}
