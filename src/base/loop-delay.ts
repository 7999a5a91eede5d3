// The histogram of how late a periodic timer fires. A member samples it with its Raft ticks.

import type { Histogram, Registry } from './metrics.js';

const BOUNDS_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

export function loopDelayHistogram(registry: Registry): Histogram {
  return registry.histogram(
    'nodejs_eventloop_delay_seconds',
    'Event loop lag, in seconds.',
    BOUNDS_SECONDS,
  );
}
