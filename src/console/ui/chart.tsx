// A time-series chart with one line per member. Its legend shows the latest values, or those under the pointer.

import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import type { MetricSample } from '../../wire/console-messages.js';
import { useApp } from './context.js';
import { Choice } from './controls.js';
import { timeOfDayText } from '../format/quantities.js';

export interface ChartSpec {
  readonly title: string;
  /** By label. The user chooses one if there are several. */
  readonly fields: Readonly<Record<string, keyof MetricSample>>;
  readonly format: (value: number) => string;
  /** Ticks at whole numbers, for bytes and small counts. */
  readonly isWhole?: boolean;
  /** Draws bars, and shows their sum. */
  readonly isEvents?: boolean;
}

interface Line {
  readonly label: string;
  readonly samples: readonly MetricSample[];
}

interface Period {
  readonly name: string;
  readonly startMs: number;
  readonly endMs: number;
  /** A line is interrupted where two samples are further apart. */
  readonly gapMs: number;
}

const HEIGHT = 140;
const TICK_MINUTES = [1, 2, 5, 10, 15, 30, 60, 120, 240, 360, 720];
const COLOUR_COUNT = 7;
/** 1, 2, 5, 10, 20, … */
const WHOLE_STEPS = Array.from(
  { length: 40 },
  (_, i) => [1, 2, 5][i % 3] * 10 ** Math.floor(i / 3),
);

function clock(seconds: number, withSeconds: boolean): string {
  return timeOfDayText(new Date(seconds * 1000)).slice(0, withSeconds ? 8 : 5);
}

function optionsOf(
  spec: ChartSpec,
  lineCount: number,
  node: HTMLElement,
  onCursor: (timeMs?: number) => void,
): uPlot.Options {
  const colour = (name: string): string =>
    getComputedStyle(node).getPropertyValue(`--${name}`).trim();
  const axis = {
    stroke: colour('quiet'),
    font: '11px system-ui, sans-serif',
    ticks: { show: false },
  };
  const lines = Array.from({ length: lineCount }, (_, i): uPlot.Series => {
    const stroke = colour(`member-${i % COLOUR_COUNT}`);
    if (spec.isEvents)
      return {
        fill: stroke,
        stroke,
        points: { show: false },
        paths: uPlot.paths.bars?.({ size: [0.6, 8, 3] }),
      };
    // Points keep a value visible that has a gap on both sides.
    return { stroke, width: 1.5, points: { show: true, size: 2, width: 0, fill: stroke } };
  });
  return {
    width: node.clientWidth,
    height: HEIGHT,
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, points: { show: false }, sync: { key: 'overview' } },
    hooks: {
      setCursor: [
        ({ cursor: { left = -1 }, posToVal }) =>
          onCursor(left < 0 ? undefined : 1000 * posToVal(left, 'x')),
      ],
    },
    scales: {
      x: { auto: false },
      y: { range: (_plot, _min, max) => [0, 1.15 * (max || 1)] },
    },
    axes: [
      {
        ...axis,
        size: 30,
        gap: 9,
        space: 42,
        incrs: TICK_MINUTES.map((minutes) => 60 * minutes),
        grid: { show: false },
        values: (_plot, ticks) => ticks.map((tick) => clock(tick, false)),
      },
      {
        ...axis,
        size: 68,
        space: 24,
        grid: { stroke: colour('line'), width: 1 },
        values: (_plot, ticks) => ticks.map(spec.format),
        ...(spec.isWhole && { incrs: WHOLE_STEPS }),
      },
    ],
    series: [{}, ...lines],
  };
}

/** Members sample at different times. uPlot draws across `undefined`, and stops at `null`. */
function dataOf(
  lines: readonly Line[],
  { gapMs }: Period,
  valueIn: (sample: MetricSample) => number | null,
): uPlot.AlignedData {
  const tables = lines.map(({ samples }): uPlot.AlignedData => {
    const points = samples.flatMap((sample, i) => {
      const point = { timeMs: sample.timeMs, value: valueIn(sample) };
      const isAfterGap = i > 0 && sample.timeMs - samples[i - 1].timeMs > gapMs;
      return isAfterGap ? [{ timeMs: sample.timeMs - gapMs, value: null }, point] : [point];
    });
    return [points.map(({ timeMs }) => timeMs / 1000), points.map(({ value }) => value)];
  });
  return uPlot.join(tables);
}

function sampleNear({ samples }: Line, timeMs: number, gapMs: number): MetricSample | undefined {
  const distance = (sample: MetricSample): number => Math.abs(sample.timeMs - timeMs);
  return samples
    .filter((sample) => distance(sample) <= gapMs)
    .sort((a, b) => distance(a) - distance(b))[0];
}

export function Chart({
  spec,
  lines: all,
  period,
}: {
  spec: ChartSpec;
  lines: readonly Line[];
  period: Period;
}): VNode {
  const { theme } = useApp();
  const node = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const [cursorMs, setCursorMs] = useState<number | undefined>(undefined);
  const variants = Object.keys(spec.fields);
  const [variant, setVariant] = useState(variants[0]);
  const field = spec.fields[variant];
  const lines = all.map(({ label, samples }) => ({
    label,
    samples: samples.filter(({ timeMs }) => timeMs >= period.startMs),
  }));

  useEffect(() => {
    const element = node.current;
    if (element === null) return undefined;
    const created = new uPlot(
      optionsOf(spec, lines.length, element, setCursorMs),
      undefined,
      element,
    );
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
  }, [theme, lines.length]);
  useEffect(() => {
    const valueIn = (sample: MetricSample): number | null =>
      spec.isEvents ? sample[field] || null : (sample[field] ?? null);
    plot.current?.setData(dataOf(lines, period, valueIn), false);
    plot.current?.setScale('x', { min: period.startMs / 1000, max: period.endMs / 1000 });
  }, [theme, all, period.name, field]);

  const textOf = (line: Line): string => {
    const isTotal = spec.isEvents && cursorMs === undefined && line.samples.length > 0;
    const value = isTotal
      ? line.samples.reduce((sum, one) => sum + (one[field] ?? 0), 0)
      : sampleNear(line, cursorMs ?? period.endMs, period.gapMs)?.[field];
    return typeof value === 'number' ? spec.format(value) : '–';
  };
  return (
    <figure class="card chart" aria-label={spec.title}>
      <figcaption>
        <div class="heading">
          <h4>
            {spec.title} {cursorMs !== undefined && <small>{clock(cursorMs / 1000, true)}</small>}
          </h4>
          {variants.length > 1 && (
            <Choice label={spec.title} options={variants} value={variant} onChange={setVariant} />
          )}
        </div>
        {lines.map((line, i) => (
          <span key={i} class="legend" style={{ '--swatch': `var(--member-${i % COLOUR_COUNT})` }}>
            {line.label} <b>{textOf(line)}</b>
          </span>
        ))}
      </figcaption>
      <div ref={node} class="plot" role="img" aria-label={`${spec.title}, last ${period.name}`} />
    </figure>
  );
}
