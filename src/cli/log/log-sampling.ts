// A message that repeats very often within a second is not logged each time: the first hundred,
// then every hundredth. A member in trouble is not to be slowed down by saying so.
// Source: zap's sampler, with the figures of etcd (zap.NewProductionConfig).

const FIRST = 100;
const THEREAFTER = 100;
const SECOND_US = 1_000_000;

/** Whether a line is to be written; each is asked about once. */
export function logSampler(monotonicUs: () => number): (level: string, message: string) => boolean {
  const counts = new Map<string, number>();
  let endUs = 0;
  return (level, message) => {
    const nowUs = monotonicUs();
    if (nowUs >= endUs) {
      counts.clear();
      endUs = nowUs + SECOND_US;
    }
    const key = `${level} ${message}`;
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    return count <= FIRST || (count - FIRST) % THEREAFTER === 0;
  };
}
