// A time-series chart. Its legend shows the latest values, or those under the pointer.

import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import type { MetricSample } from '../../wire/console-messages.js';
import { useApp } from './context.js';

export interface ChartSpec {
  readonly title: string;
  readonly series: readonly (readonly [label: string, field: keyof MetricSample])[];
  readonly format: (value: number) => string;
  /** Ticks at powers of two, for bytes and small counts. */
  readonly isBinary?: boolean;
  /** Draws bars, and shows their sum. */
  readonly isEvents?: boolean;
}

const HEIGHT = 140;
const WINDOW_SECONDS_MIN = 60;
const POWERS_OF_TWO = Array.from({ length: 44 }, (_, i) => 2 ** i);

function clock(seconds: number, withSeconds: boolean): string {
  return new Date(seconds * 1000).toLocaleTimeString('en-GB', {
    timeStyle: withSeconds ? 'medium' : 'short',
  });
}

function optionsOf(
  spec: ChartSpec,
  node: HTMLElement,
  onCursor: (index?: number) => void,
): uPlot.Options {
  const colour = (name: string): string =>
    getComputedStyle(node).getPropertyValue(`--${name}`).trim();
  const axis = {
    stroke: colour('quiet'),
    font: '11px system-ui, sans-serif',
    ticks: { show: false },
  };
  const lines = spec.series.map((_, i): uPlot.Series => {
    const stroke = colour(`series-${i}`);
    if (spec.isEvents)
      return {
        fill: stroke,
        stroke,
        points: { show: false },
        paths: uPlot.paths.bars?.({ size: [0.6, 8, 2] }),
      };
    // Points keep a value visible that has a gap on both sides.
    return { stroke, width: 1.5, points: { show: true, size: 2.5, width: 0, fill: stroke } };
  });
  return {
    width: node.clientWidth,
    height: HEIGHT,
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: 'overview' } },
    hooks: { setCursor: [({ cursor }) => onCursor(cursor.idx ?? undefined)] },
    scales: {
      x: {
        range: ({ data: [times] }) => {
          const last = times[times.length - 1] ?? Date.now() / 1000;
          return [Math.min(times[0] ?? last, last - WINDOW_SECONDS_MIN), last];
        },
      },
      y: { range: (_plot, _min, max) => [0, 1.15 * (max || 1)] },
    },
    axes: [
      {
        ...axis,
        size: 30,
        gap: 9,
        space: 58,
        grid: { show: false },
        values: (_plot, ticks) => ticks.map((tick) => clock(tick, ticks[1] - ticks[0] < 60)),
      },
      {
        ...axis,
        size: 68,
        space: 24,
        grid: { stroke: colour('line'), width: 1 },
        values: (_plot, ticks) => ticks.map(spec.format),
        ...(spec.isBinary && { incrs: POWERS_OF_TWO }),
      },
    ],
    series: [{}, ...lines],
  };
}

export function Chart({
  spec,
  samples,
}: {
  spec: ChartSpec;
  samples: readonly MetricSample[];
}): VNode {
  const { theme } = useApp();
  const node = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const [cursor, setCursor] = useState<number | undefined>(undefined);
  const data = (): uPlot.AlignedData => [
    samples.map(({ timeMs }) => timeMs / 1000),
    ...spec.series.map(([, field]) => samples.map((sample) => sample[field])),
  ];

  useEffect(() => plot.current?.setData(data()), [samples]);
  useEffect(() => {
    const element = node.current;
    if (element === null) return undefined;
    const created = new uPlot(optionsOf(spec, element, setCursor), data(), element);
    const observer = new ResizeObserver(() =>
      created.setSize({ width: element.clientWidth, height: HEIGHT }),
    );
    observer.observe(element);
    plot.current = created;
    return () => {
      observer.disconnect();
      created.destroy();
      plot.current = undefined;
    };
  }, [theme]);

  const sample = samples.at(cursor ?? -1);
  const textOf = (field: keyof MetricSample): string => {
    const isTotal = spec.isEvents && cursor === undefined;
    const value = isTotal
      ? samples.reduce((sum, one) => sum + (one[field] ?? 0), 0)
      : sample?.[field];
    return typeof value === 'number' ? spec.format(value) : '–';
  };
  return (
    <figure class="card chart">
      <figcaption>
        <h4>
          {spec.title}{' '}
          {cursor !== undefined && sample && <small>{clock(sample.timeMs / 1000, true)}</small>}
        </h4>
        {spec.series.map(([label, field], i) => (
          <span key={field} class="legend" style={{ '--swatch': `var(--series-${i})` }}>
            {label} <b>{textOf(field)}</b>
          </span>
        ))}
      </figcaption>
      <div ref={node} class="plot" role="img" aria-label={`${spec.title} over time`} />
    </figure>
  );
}
