// Writes for the commands `check`: so many clients at once, at most so many writes a second, and
// what the answers took. Source: etcd pkg/report.

/** Late timers may be made up for, a slow server may not. */
const LATE_MS_MAX = 50;

export interface Workload {
  readonly clients: number;
  /** undefined: as fast as they are answered. */
  readonly writesPerSecond: number | undefined;
  /** Asked before each write. */
  readonly isOver: () => boolean;
  readonly write: () => Promise<unknown>;
  readonly wordsOf: (error: unknown) => string;
}

export interface WorkloadResult {
  readonly writesPerSecond: number;
  readonly slowestSeconds: number;
  readonly deviationSeconds: number;
  /** How often, by their words. */
  readonly errors: ReadonlyMap<string, number>;
}

export async function runWorkload(workload: Workload): Promise<WorkloadResult> {
  const startMs = performance.now();
  const pace = new Pace(workload.writesPerSecond);
  const tookSeconds: number[] = [];
  const errors = new Map<string, number>();
  const client = async (): Promise<void> => {
    while (!workload.isOver()) {
      await pace.next();
      if (workload.isOver()) return;
      const beganMs = performance.now();
      try {
        await workload.write();
        tookSeconds.push((performance.now() - beganMs) / 1000);
      } catch (error) {
        const words = workload.wordsOf(error);
        errors.set(words, (errors.get(words) ?? 0) + 1);
      }
    }
  };
  await Promise.all(Array.from({ length: workload.clients }, client));
  const seconds = (performance.now() - startMs) / 1000;
  return { ...figuresOf(tookSeconds), writesPerSecond: tookSeconds.length / seconds, errors };
}

function figuresOf(
  seconds: readonly number[],
): Pick<WorkloadResult, 'slowestSeconds' | 'deviationSeconds'> {
  let sum = 0;
  let slowestSeconds = 0;
  for (const each of seconds) {
    sum += each;
    slowestSeconds = Math.max(slowestSeconds, each);
  }
  const mean = sum / Math.max(seconds.length, 1);
  let squares = 0;
  for (const each of seconds) squares += (each - mean) ** 2;
  return { slowestSeconds, deviationSeconds: Math.sqrt(squares / Math.max(seconds.length, 1)) };
}

/** Hands out turns, evenly over the time. */
class Pace {
  private readonly stepMs: number;
  private nextMs = performance.now();

  constructor(perSecond: number | undefined) {
    this.stepMs = perSecond === undefined ? 0 : 1000 / perSecond;
  }

  async next(): Promise<void> {
    if (this.stepMs === 0) return;
    const nowMs = performance.now();
    const turnMs = Math.max(this.nextMs, nowMs - LATE_MS_MAX);
    this.nextMs = turnMs + this.stepMs;
    if (turnMs > nowMs) await new Promise((run) => setTimeout(run, turnMs - nowMs));
  }
}
