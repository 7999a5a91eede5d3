// Slows a burst that exceeds the retention, because full batches would delete messages one round
// trip after writing them. Subscribers of release 0.3.0 cannot read those from the history.
//
// The pace never costs a publish its deadline: it ends once the rest would not be written in time.

/** Half of the page that an unnamed subscriber reads in a round trip. A named one handles one message. */
const UNNAMED_MESSAGES_MAX = 16;
/** An idle subscriber needs several round trips to wake up, and the retention must outlast them. */
const BATCHES_RETAINED_MIN = 8;
/** The first round trips of a process are slow, and would end the pace without need. */
const SAMPLES_MIN = 8;
const DELAY_MS_MAX = 10_000;

/** For one period in which a writer's queue is not empty. */
export class TopicPace {
  private readonly nowMs: () => number;
  private messages = Number.POSITIVE_INFINITY;
  private endMs = Number.POSITIVE_INFINITY;
  private lastBatchMs = Number.NEGATIVE_INFINITY;
  private roundTripMsMin = Number.POSITIVE_INFINITY;
  private samples = 0;
  isStarted = false;

  constructor(nowMs: () => number) {
    this.nowMs = nowMs;
  }

  /** Call for each write that joins the queue. */
  addWrite(timeoutMs = Number.POSITIVE_INFINITY): void {
    this.endMs = Math.min(this.endMs, this.nowMs() + Math.min(timeoutMs / 2, DELAY_MS_MAX));
  }

  start(retention: number, hasNamedSubscriber: boolean): void {
    const readable = hasNamedSubscriber ? 1 : UNNAMED_MESSAGES_MAX;
    this.messages = Math.min(readable, Math.ceil(retention / BATCHES_RETAINED_MIN));
    this.isStarted = true;
  }

  /** Call once for each transaction. The last half of the retention needs no pace. */
  nextBatchMax({ queued, retention }: { queued: number; retention: number }): number {
    const nowMs = this.nowMs();
    this.roundTripMsMin = Math.min(this.roundTripMsMin, nowMs - this.lastBatchMs);
    this.lastBatchMs = nowMs;
    const batches = (queued - retention / 2) / this.messages;
    const neededMs = this.samples++ >= SAMPLES_MIN ? batches * this.roundTripMsMin : 0;
    if (nowMs + neededMs > this.endMs) this.messages = Number.POSITIVE_INFINITY;
    return batches > 0 ? Math.min(this.messages, retention) : retention;
  }
}
