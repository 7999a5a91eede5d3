// The charts of the Overview and Traffic pages: one line per member, over a time range that the user chooses.

import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { HistoryMessage, MetricSample } from '../../../wire/console-messages.js';
import type { Cluster, Member } from '../../data/cluster.js';
import { explain, type Gateway, isUnsupported } from '../../data/gateway.js';
import { countText, sizeText } from '../../format/quantities.js';
import { Chart, type ChartSpec } from '../../ui/chart.js';
import { useApp } from '../../ui/context.js';
import { Choice, Empty, Pending } from '../../ui/controls.js';
import { useLoad } from '../../ui/hooks.js';

interface MemberSamples {
  readonly label: string;
  readonly samples: readonly MetricSample[];
  /** Why the samples are missing or not current. */
  readonly error?: string;
}

const HOUR_MS = 3_600_000;
const RANGES: Readonly<Record<string, number>> = {
  '5 min': HOUR_MS / 12,
  '15 min': HOUR_MS / 4,
  '1 h': HOUR_MS,
  '6 h': 6 * HOUR_MS,
  '24 h': 24 * HOUR_MS,
};
/** What a member keeps, and the longest interval between two of its samples that is not a gap. */
const SPANS = {
  hour: { keptMs: HOUR_MS, gapMs: 20_000 },
  day: { keptMs: 24 * HOUR_MS, gapMs: 300_000 },
};
const POLL_MS = 5000;
const COMPACT = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const millisecondsText = (ms: number): string =>
  ms < 1000 ? `${COMPACT.format(ms)} ms` : `${COMPACT.format(ms / 1000)} s`;

const CPU: ChartSpec = {
  title: 'CPU',
  fields: { '': 'cpuPercent' },
  format: (share) => `${COMPACT.format(share)}%`,
};
const BYTES: ChartSpec = {
  title: 'Bytes per second',
  fields: { Sent: 'sentBytesPerSecond', Received: 'receivedBytesPerSecond' },
  format: sizeText,
  isWhole: true,
};

export const TRAFFIC_CHARTS: readonly ChartSpec[] = [
  CPU,
  {
    title: 'Requests/s',
    fields: { Reads: 'readsPerSecond', Writes: 'writesPerSecond' },
    format: COMPACT.format,
  },
  BYTES,
];

const CHARTS: readonly ChartSpec[] = [
  { title: 'Reads per second', fields: { '': 'readsPerSecond' }, format: COMPACT.format },
  { title: 'Writes per second', fields: { '': 'writesPerSecond' }, format: COMPACT.format },
  { title: 'Failures per second', fields: { '': 'failuresPerSecond' }, format: COMPACT.format },
  BYTES,
  {
    title: 'Watchers',
    fields: { All: 'watchers', Lagging: 'laggingWatchers' },
    format: countText,
    isWhole: true,
  },
  {
    title: 'Request latency',
    fields: { p99: 'latencyP99Ms', p50: 'latencyP50Ms' },
    format: millisecondsText,
  },
  {
    title: 'WAL fsync time',
    fields: { p99: 'fsyncP99Ms', p50: 'fsyncP50Ms' },
    format: millisecondsText,
  },
  {
    title: 'Leader changes',
    fields: { '': 'leaderChanges' },
    format: countText,
    isWhole: true,
    isEvents: true,
  },
  CPU,
  { title: 'Memory', fields: { '': 'memoryBytes' }, format: sizeText, isWhole: true },
  {
    title: 'Database size',
    fields: { File: 'dbSize', 'In use': 'dbSizeInUse' },
    format: sizeText,
    isWhole: true,
  },
];

/** With a `fixedRange`, the charts have no heading. */
export function Charts({
  cluster,
  specs = CHARTS,
  fixedRange,
}: {
  cluster: Cluster;
  specs?: readonly ChartSpec[];
  fixedRange?: string;
}): VNode {
  const { gateway } = useApp();
  const [chosen, choose] = useState(fixedRange);
  const span = RANGES[chosen ?? '1 h'] > HOUR_MS ? 'day' : 'hour';
  const known = useMemo(() => new Map<string, readonly MetricSample[]>(), [span]);
  const history = useLoad(
    async (signal) => ({
      gapMs: SPANS[span].gapMs,
      lines: await Promise.all(
        cluster.members.map((member) => readSamples(gateway, member, { span, known }, signal)),
      ),
    }),
    [span],
    POLL_MS,
  );
  if (history.value === undefined) return <Pending of={history} />;
  const { lines, gapMs } = history.value;
  const ends = lines.flatMap(({ samples }) => [samples.at(0) ?? [], samples.at(-1) ?? []].flat());
  const endMs = Math.max(...ends.map(({ timeMs }) => timeMs));
  const coveredMs = endMs - Math.min(...ends.map(({ timeMs }) => timeMs));
  const range = chosen ?? ['5 min', '15 min'].find((name) => RANGES[name] >= coveredMs) ?? '1 h';
  const period = { name: range, startMs: endMs - RANGES[range], endMs, gapMs };
  return (
    <>
      {!fixedRange && (
        <header class="heading">
          <h3>Metrics by member</h3>
          <Choice
            label="Time range"
            options={Object.keys(RANGES)}
            value={range}
            onChange={choose}
          />
        </header>
      )}
      {lines.map(
        ({ label, error }, i) =>
          error && (
            <p key={i} class="quiet">
              No current samples from member {label}: {error}
            </p>
          ),
      )}
      {ends.length === 0 ? (
        <Empty title="No samples yet">An etcd-ts member takes a sample every five seconds.</Empty>
      ) : (
        <div class="charts">
          {specs.map((spec) => (
            <Chart key={spec.title} spec={spec} lines={lines} period={period} />
          ))}
        </div>
      )}
    </>
  );
}

/** Requests only the new samples, and keeps the old ones of a member that is down. */
async function readSamples(
  gateway: Gateway,
  { id, label, isReachable, status }: Member,
  { span, known }: { span: keyof typeof SPANS; known: Map<string, readonly MetricSample[]> },
  signal: AbortSignal,
): Promise<MemberSamples> {
  const old = known.get(id) ?? [];
  if (!isReachable) return { label, samples: old, error: 'it is unreachable.' };
  const unsupported = 'charts need an etcd-ts member.';
  if (!status?.metrics) return { label, samples: old, error: unsupported };
  try {
    const route = `history?after=${old.at(-1)?.timeMs ?? 0}&span=${span}&member=${id}`;
    const added = (await gateway.fetch<HistoryMessage>(route, signal)).samples;
    const oldestMs = (added.at(-1)?.timeMs ?? 0) - SPANS[span].keptMs;
    const samples = [...old, ...added].filter(({ timeMs }) => timeMs > oldestMs);
    known.set(id, samples);
    return { label, samples };
  } catch (error) {
    return { label, samples: old, error: isUnsupported(error) ? unsupported : explain(error) };
  }
}
