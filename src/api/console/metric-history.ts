// The last hour and the last day of a few metrics, for the console's charts.
//
// It reads counters that the member keeps anyway, so requests pay nothing for it.

import type { Histogram } from '../../base/metrics.js';
import type { HistoryMessage, MetricSample } from '../../wire/console-messages.js';
import type { MemberView } from '../server-views.js';

/** The console's charts: one hour of samples. */
const CONSOLE_SAMPLE_MS = 5000;
const CONSOLE_SAMPLES_MAX = 720;
/** As many samples at this multiple of the interval cover a day. */
const CONSOLE_DAY_SAMPLE_EVERY = 24;

const READ_TYPES = new Set(['Range', 'ReadonlyTxn']);
/** Only the `etcd` program registers those of the process. An embedded member shares its process. */
const METRIC_NAMES = {
  cpuSeconds: 'process_cpu_seconds_total',
  memoryBytes: 'process_resident_memory_bytes',
  watchers: 'etcd_debugging_mvcc_watcher_total',
  laggingWatchers: 'etcd_debugging_mvcc_slow_watcher_total',
  receivedBytes: 'etcd_network_client_grpc_received_bytes_total',
  sentBytes: 'etcd_network_client_grpc_sent_bytes_total',
};
const READ_METRICS = new RegExp(`^(${Object.values(METRIC_NAMES).join('|')})$`);

type Readings = (name: keyof typeof METRIC_NAMES) => number | null;

export class MetricHistory {
  private readonly server: MemberView;
  private readonly hour: Sampler;
  private readonly day: Sampler;
  private readonly contacts = new Map<string, { readonly total: number; readonly atUs: number }>();
  private sampleCount = 0;

  constructor(server: MemberView) {
    this.server = server;
    this.hour = new Sampler(server);
    this.day = new Sampler(server);
    this.schedule();
  }

  /**
   * In its first hour, a member describes the day with the finer samples. With `callerNowMs`, times
   * are on the caller's clock, to the nearest sample, so that one wrong clock does not shift a chart.
   */
  after(afterMs: number, isDay: boolean, callerNowMs?: number): HistoryMessage {
    const nowMs = this.server.host.clock.wallUs() / 1000;
    const steps = Math.round(((callerNowMs ?? nowMs) - nowMs) / CONSOLE_SAMPLE_MS);
    const { samples } = isDay && this.sampleCount > CONSOLE_SAMPLES_MAX ? this.day : this.hour;
    const shiftMs = steps * CONSOLE_SAMPLE_MS;
    return {
      samples: samples
        .filter(({ timeMs }) => timeMs + shiftMs > afterMs)
        .map((sample) => ({ ...sample, timeMs: sample.timeMs + shiftMs })),
    };
  }

  /** When the peer last responded to a probe, rounded down to a sample. */
  lastContactUs(hexId: string): number | undefined {
    return this.contacts.get(hexId)?.atUs;
  }

  private schedule(): void {
    this.server.host.timers.after(CONSOLE_SAMPLE_MS, () => {
      if (this.server.isRunning()) {
        this.recordContacts();
        this.hour.add();
        if (++this.sampleCount % CONSOLE_DAY_SAMPLE_EVERY === 0) this.day.add();
      }
      this.schedule();
    });
  }

  private recordContacts(): void {
    for (const { values, value } of this.server.metrics.peers.roundTrip.series()) {
      if (value.sum === (this.contacts.get(values[0])?.total ?? 0)) continue;
      this.contacts.set(values[0], { total: value.sum, atUs: this.hour.sampledUs });
    }
  }
}

/** Each sample covers the time since the previous one. */
class Sampler {
  /** Oldest first. */
  readonly samples: MetricSample[] = [];
  sampledUs: number;
  private readonly server: MemberView;
  private readonly previous = new Map<Histogram, Float64Array>();
  private leaderChanges = 0;
  private readings: Readings;

  constructor(server: MemberView) {
    this.server = server;
    this.sampledUs = server.host.clock.monotonicUs();
    this.readings = readMetrics(server);
  }

  add(): void {
    if (this.samples.push(this.sample()) > CONSOLE_SAMPLES_MAX) this.samples.shift();
  }

  private sample(): MetricSample {
    const { host, metrics, state } = this.server;
    const nowUs = host.clock.monotonicUs();
    const seconds = (nowUs - this.sampledUs) / 1e6;
    this.sampledUs = nowUs;
    const requests = { reads: 0, writes: 0, failures: 0 };
    let latencies: number[] = [];
    let bounds: readonly number[] = [];
    for (const { values, value } of metrics.server.requestSeconds.series()) {
      const [success, type] = values;
      // The member's own start-up requests wait for the first election.
      if (type.startsWith('Cluster')) continue;
      const added = this.increase(value);
      requests[READ_TYPES.has(type) ? 'reads' : 'writes'] += sum(added);
      if (success === 'false') requests.failures += sum(added);
      latencies = added.map((count, i) => count + (latencies[i] ?? 0));
      bounds = value.bounds;
    }
    const { walSync } = metrics.storage;
    const syncs = this.increase(walSync);
    const leaderChanges = metrics.server.leaderChanges.value - this.leaderChanges;
    this.leaderChanges += leaderChanges;
    const earlier = this.readings;
    const read = readMetrics(this.server);
    this.readings = read;
    const rateOf = (name: keyof typeof METRIC_NAMES): number =>
      ((read(name) ?? 0) - (earlier(name) ?? 0)) / seconds;
    return {
      timeMs: Math.floor(host.clock.wallUs() / 1000),
      readsPerSecond: round(requests.reads / seconds),
      writesPerSecond: round(requests.writes / seconds),
      failuresPerSecond: round(requests.failures / seconds),
      latencyP50Ms: percentileMs(bounds, latencies, 0.5),
      latencyP99Ms: percentileMs(bounds, latencies, 0.99),
      fsyncP50Ms: percentileMs(walSync.bounds, syncs, 0.5),
      fsyncP99Ms: percentileMs(walSync.bounds, syncs, 0.99),
      dbSize: state.backend.sizeBytes(),
      dbSizeInUse: state.backend.sizeInUseBytes(),
      leaderChanges,
      cpuPercent: read('cpuSeconds') && round(100 * rateOf('cpuSeconds')),
      memoryBytes: read('memoryBytes'),
      watchers: read('watchers') ?? 0,
      laggingWatchers: read('laggingWatchers') ?? 0,
      receivedBytesPerSecond: Math.round(rateOf('receivedBytes')),
      sentBytesPerSecond: Math.round(rateOf('sentBytes')),
    };
  }

  /** Observations per bucket since the previous sample. */
  private increase(histogram: Histogram): number[] {
    const before = this.previous.get(histogram);
    this.previous.set(histogram, histogram.counts.slice());
    return Array.from(histogram.counts, (count, i) => count - (before?.[i] ?? 0));
  }
}

function readMetrics(server: MemberView): Readings {
  const page = server.metrics.registry.page(READ_METRICS);
  return (name) => {
    const text = new RegExp(`^${METRIC_NAMES[name]} (\\S+)$`, 'm').exec(page)?.[1];
    return text === undefined ? null : Number(text);
  };
}

/** Interpolates within a bucket, like Prometheus's histogram_quantile. */
function percentileMs(bounds: readonly number[], counts: number[], share: number): number | null {
  let rank = sum(counts) * share;
  if (rank === 0) return null;
  let i = 0;
  while (i < bounds.length && rank > counts[i]) rank -= counts[i++];
  const low = bounds[i - 1] ?? 0;
  return round(1000 * (i === bounds.length ? low : low + ((bounds[i] - low) * rank) / counts[i]));
}

function sum(counts: readonly number[]): number {
  return counts.reduce((total, count) => total + count, 0);
}

function round(value: number): number {
  return Math.round(value * 100) / 100;
}
