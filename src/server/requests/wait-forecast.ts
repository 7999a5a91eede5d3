// Predicts whether a write that joins the queue would be applied in time.
//
// A write that waits until its deadline costs almost as much as one that is served. If a lasting overload
// were rejected only then, the member would fall behind its sockets and work for callers that have left.
// But a burst looks the same at first, and a member gets several times faster during one. So the forecast
// is optimistic, and is used only when writes have been waiting for half of the caller's timeout.
//
// An overload is relative to a timeout: a queue that is too long for one caller may be short enough for another.
// Memory can run out before a timeout does. Rejections for lack of it show an overload too, if they last.

/** The rate of applied writes is measured over this time. So much calm ends a backlog, and an overload. */
const PERIOD_US = 1_000_000;
/** The part of its timeout for which a backlog must have lasted before a write is rejected. */
const BACKLOG_PART = 1 / 2;
/** What a connection may have queued during an overload. A longer queue only adds garbage collection. */
const OVERLOAD_WAIT_US = 15_000;
/** An overload outlasts its last rejection by that caller's timeout, but by no more than this. */
const OVERLOAD_US_MAX = 10_000_000;
/** The timeouts of one client differ slightly when they arrive. */
const TIMEOUT_TOLERANCE = 1.25;

export class WaitForecast {
  private backlogSinceUs = 0;
  private queuedUs = Number.NEGATIVE_INFINITY;
  private overloadEndUs = 0;
  /** The longest timeout that has been too short in this overload. */
  private missedTimeoutUs = 0;
  /** The first and the last of a series of rejections for lack of memory. */
  private fullSinceUs = 0;
  private fullUs = Number.NEGATIVE_INFINITY;
  private periodSinceUs = 0;
  private appliedCount = 0;
  /** Of the last two periods. Infinity if nothing was applied: a stall can end at any moment. */
  private lastPerUs = Infinity;
  private earlierPerUs = Infinity;

  /** Writes are waiting. Returns true if they begin a new backlog. */
  onQueued(nowUs: number, wasEmpty: boolean): boolean {
    const isNew = wasEmpty && nowUs - this.queuedUs >= PERIOD_US;
    this.queuedUs = nowUs;
    if (isNew) this.restart(nowUs);
    return isNew;
  }

  restart(nowUs: number): void {
    this.backlogSinceUs = nowUs;
    this.overloadEndUs = 0;
    this.periodSinceUs = nowUs;
    this.appliedCount = 0;
    this.lastPerUs = Infinity;
    this.earlierPerUs = Infinity;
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
    const hasLasted = nowUs - this.backlogSinceUs >= timeoutUs * BACKLOG_PART;
    const waitUs = aheadCount / Math.max(this.lastPerUs, this.earlierPerUs);
    if (hasLasted && waitUs > timeoutUs) {
      this.onMissed(nowUs, timeoutUs);
      return true;
    }
    const isExcess = !isFirst && waitUs > OVERLOAD_WAIT_US && this.isOverloaded(nowUs, timeoutUs);
    if (isExcess) this.prolong(nowUs, timeoutUs);
    return isExcess;
  }

  isOverloaded(nowUs: number, timeoutUs: number): boolean {
    return nowUs < this.overloadEndUs && timeoutUs <= this.missedTimeoutUs * TIMEOUT_TOLERANCE;
  }

  /** A write could not be served in time. */
  onMissed(nowUs: number, timeoutUs: number): void {
    const earlierUs = nowUs < this.overloadEndUs ? this.missedTimeoutUs : 0;
    this.missedTimeoutUs = Math.max(earlierUs, timeoutUs);
    this.prolong(nowUs, timeoutUs);
  }

  /** A call was rejected because the queued writes leave no memory for it. */
  onFull(nowUs: number, timeoutUs: number): void {
    if (nowUs - this.fullUs >= PERIOD_US) this.fullSinceUs = nowUs;
    this.fullUs = nowUs;
    if (nowUs - this.fullSinceUs >= PERIOD_US) this.onMissed(nowUs, timeoutUs);
  }

  private prolong(nowUs: number, timeoutUs: number): void {
    const endUs = nowUs + Math.min(timeoutUs, OVERLOAD_US_MAX);
    this.overloadEndUs = Math.max(this.overloadEndUs, endUs);
    this.queuedUs = nowUs;
  }
}
