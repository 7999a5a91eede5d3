// The figures of one member, and the page on which Prometheus reads them.
//
// Every member has a registry of its own, handed down like its logger; each room declares its
// families once, in its file `metrics`, and keeps what it counts with. Hot paths add to a plain
// number (`Scalar.value`) or put a time that they have taken anyway into a histogram; whatever is
// state already is read when somebody looks (`sampled`).
//
// The page is the text format 0.0.4, in the very order and number format of Go's client library
// (prometheus/common expfmt), so that a page can be compared with the real server's line by line.

import { assert } from './assert.js';
import {
  METRIC_LABEL_CHARACTERS_MAX,
  METRIC_SERIES_MAX,
  METRIC_SUMMARY_VALUES_MAX,
} from './limits.js';

/** Each label of the series that stands for all that are too many, and a value that is too long. */
const OTHER = 'other';

export type MetricType = 'counter' | 'gauge' | 'histogram' | 'summary';

/** One number on the page. */
export class Scalar {
  value = 0;
}

/** How many observed values lie below each of some bounds. */
export class Histogram {
  /** Ascending; what is above the last one counts, too. */
  readonly bounds: readonly number[];
  readonly counts: Float64Array;
  sum = 0;

  constructor(bounds: readonly number[]) {
    this.bounds = bounds;
    this.counts = new Float64Array(bounds.length + 1);
  }

  /** HOT: bench/load put. `times`: the value is the mean of so many. */
  observe(value: number, times = 1): void {
    const { bounds } = this;
    let i = 0;
    // Most values are in the lowest buckets: no search is quicker.
    while (i < bounds.length && value > bounds[i]) i++;
    this.counts[i] += times;
    this.sum += value * times;
  }

  /** The same for bounds in seconds. */
  observeUs(tookUs: number, times = 1): void {
    this.observe(tookUs / 1e6, times);
  }
}

/** What was observed lately, by its quarters, and the sum of all. */
class Summary {
  count = 0;
  sum = 0;
  private readonly latest = new Float64Array(METRIC_SUMMARY_VALUES_MAX);

  observe(value: number): void {
    this.latest[this.count % METRIC_SUMMARY_VALUES_MAX] = value;
    this.count += 1;
    this.sum += value;
  }

  /** From the least to the greatest, as Go picks them (runtime/debug.ReadGCStats). */
  quarters(): readonly number[] {
    const sorted = this.latest.slice(0, this.count).sort();
    const { length } = sorted;
    return [0, 1, 2, 3, 4].map(
      (i) => sorted[Math.min(Math.floor((length * i) / 4), length - 1)] ?? 0,
    );
  }
}

/** `count` bounds from `start` on, each `factor` times the one before. */
export function exponentialBounds(start: number, factor: number, count: number): number[] {
  const bounds: number[] = [];
  for (let bound = start; bounds.length < count; bound *= factor) bounds.push(bound);
  return bounds;
}

/** What is said of a family wherever it is listed. */
export interface FamilyFacts {
  readonly name: string;
  readonly type: MetricType;
  readonly help: string;
  /** Names of the labels, sorted. */
  readonly labels: readonly string[];
}

interface Series<Value> {
  readonly values: readonly string[];
  /** `a="1",b="2"` */
  readonly labels: string;
  readonly value: Value;
}

/** One figure for each set of label values that was asked for. */
export class Family<Value> {
  private readonly labels: readonly string[];
  private readonly make: () => Value;
  private readonly byLabels = new Map<string, Series<Value>>();
  private sorted: readonly Series<Value>[] | undefined;

  constructor(labels: readonly string[], make: () => Value) {
    assert(labels.join() === [...labels].sort().join(), 'labels are declared in their order');
    this.labels = labels;
    this.make = make;
  }

  /**
   * The figure of these values, in the order of the labels. Hot paths ask once and keep it. Values
   * that others choose cannot fill the memory: beyond a bound all new ones are one.
   */
  of(...values: readonly string[]): Value {
    assert(values.length === this.labels.length, 'a value for each label');
    if (values.some(isLong)) return this.of(...values.map((one) => (isLong(one) ? OTHER : one)));
    const labels = this.labels.map((name, i) => `${name}="${escapeLabel(values[i])}"`).join();
    let series = this.byLabels.get(labels);
    if (series === undefined) {
      const isFull = this.byLabels.size >= METRIC_SERIES_MAX && values.some((one) => one !== OTHER);
      if (isFull) return this.of(...values.map(() => OTHER));
      series = { values, labels, value: this.make() };
      this.byLabels.set(labels, series);
      this.sorted = undefined;
    }
    return series.value;
  }

  clear(): void {
    this.byLabels.clear();
    this.sorted = undefined;
  }

  /** In the order of the page. */
  series(): readonly Series<Value>[] {
    this.sorted ??= [...this.byLabels.values()].sort(byValues);
    return this.sorted;
  }
}

function isLong(value: string): boolean {
  return value.length > METRIC_LABEL_CHARACTERS_MAX;
}

function byValues(a: Series<unknown>, b: Series<unknown>): number {
  for (let i = 0; i < a.values.length; i++) {
    if (a.values[i] !== b.values[i]) return a.values[i] < b.values[i] ? -1 : 1;
  }
  return 0;
}

interface Listed extends FamilyFacts {
  /** Its series as lines; '': none. */
  readonly lines: () => string;
}

export class Registry {
  private readonly listed = new Map<string, Listed>();
  private sorted: readonly Listed[] | undefined;
  private pagesCount = 0;
  private readonly parent: Registry | undefined;
  private subset: Registry | undefined;

  /** Every family is also registered with `parent`. */
  constructor(parent?: Registry) {
    this.parent = parent;
  }

  /**
   * The subset in which to declare a family that the console's health checks read. A member also
   * serves these families on its peer port, without authentication.
   */
  get diagnostic(): Registry {
    this.subset ??= new Registry(this);
    return this.subset;
  }

  counter(name: string, help: string): Scalar {
    return this.scalar('counter', name, help);
  }

  gauge(name: string, help: string): Scalar {
    return this.scalar('gauge', name, help);
  }

  histogram(name: string, help: string, bounds: readonly number[]): Histogram {
    return this.histograms(name, help, { labels: [], bounds }).of();
  }

  /** What the member knows anyway, read for each page. */
  sampled(type: 'counter' | 'gauge', name: string, help: string, read: () => number): void {
    const lines = (): string => `${name} ${numberText(read())}\n`;
    this.add({ type, name, help, labels: [], lines });
  }

  /** What several families are sampled from: read once for each page. */
  perPage<Value>(read: () => Value): () => Value {
    if (this.parent !== undefined) return this.parent.perPage(read);
    let known: { readonly page: number; readonly value: Value } | undefined;
    return () => {
      if (known?.page !== this.pagesCount) known = { page: this.pagesCount, value: read() };
      return known.value;
    };
  }

  summary(name: string, help: string): Summary {
    const summary = new Summary();
    this.add({ type: 'summary', name, help, labels: [], lines: () => summaryLines(name, summary) });
    return summary;
  }

  counters(name: string, help: string, labels: readonly string[]): Family<Scalar> {
    return this.scalars('counter', name, help, labels, undefined);
  }

  gauges(name: string, help: string, labels: readonly string[]): Family<Scalar> {
    return this.scalars('gauge', name, help, labels, undefined);
  }

  /** Gauges whose series `fill` creates anew for each page. */
  sampledGauges(
    name: string,
    help: string,
    labels: readonly string[],
    fill: (family: Family<Scalar>) => void,
  ): void {
    const family = this.scalars('gauge', name, help, labels, () => {
      family.clear();
      fill(family);
    });
  }

  /**
   * One 1 for each set of label values that holds when somebody looks; those that held before stay,
   * with 0.
   */
  states(
    name: string,
    help: string,
    labels: readonly string[],
    read: () => Iterable<readonly string[]>,
  ): void {
    const family = this.scalars('gauge', name, help, labels, () => {
      for (const { value } of family.series()) value.value = 0;
      for (const values of read()) family.of(...values).value = 1;
    });
  }

  histograms(
    name: string,
    help: string,
    { labels, bounds }: { readonly labels: readonly string[]; readonly bounds: readonly number[] },
  ): Family<Histogram> {
    const family = new Family(labels, () => new Histogram(bounds));
    let ends: readonly string[] | undefined;
    const lines = (): string => {
      ends ??= [...bounds.map(numberText), '+Inf'];
      let text = '';
      for (const series of family.series()) text += histogramLines(name, series, ends);
      return text;
    };
    this.add({ type: 'histogram', name, help, labels, lines });
    return family;
  }

  /** All families, in the order of the page. */
  families(): readonly FamilyFacts[] {
    this.sorted ??= [...this.listed.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    return this.sorted;
  }

  /** The whole page, or the families that match `names`; those without a series are left out. */
  page(names?: RegExp): string {
    this.families();
    (this.parent ?? this).pagesCount += 1;
    let text = '';
    for (const { name, type, help, lines } of this.sorted ?? []) {
      if (names?.test(name) === false) continue;
      const series = linesOrNothing(lines);
      if (series === '') continue;
      text += `# HELP ${name} ${escapeHelp(help)}\n# TYPE ${name} ${type}\n${series}`;
    }
    return text;
  }

  private scalar(type: 'counter' | 'gauge', name: string, help: string): Scalar {
    const scalar = new Scalar();
    this.sampled(type, name, help, () => scalar.value);
    return scalar;
  }

  private scalars(
    type: 'counter' | 'gauge',
    name: string,
    help: string,
    labels: readonly string[],
    refresh: (() => void) | undefined,
  ): Family<Scalar> {
    const family = new Family(labels, () => new Scalar());
    const lines = (): string => {
      refresh?.();
      let text = '';
      for (const one of family.series()) {
        text += `${name}{${one.labels}} ${numberText(one.value.value)}\n`;
      }
      return text;
    };
    this.add({ type, name, help, labels, lines });
    return family;
  }

  private add(family: Listed): void {
    assert(!this.listed.has(family.name), 'a metric family must be registered only once');
    this.parent?.add(family);
    this.listed.set(family.name, family);
    this.sorted = undefined;
  }
}

/** A family that cannot be sampled, as when /proc is unreadable, must not stop the member. */
function linesOrNothing(lines: () => string): string {
  try {
    return lines();
  } catch {
    return '';
  }
}

function histogramLines(
  name: string,
  { labels, value }: Series<Histogram>,
  ends: readonly string[],
): string {
  const before = labels === '' ? '' : `${labels},`;
  const braces = labels === '' ? '' : `{${labels}}`;
  let count = 0;
  let text = '';
  for (let i = 0; i < ends.length; i++) {
    count += value.counts[i];
    text += `${name}_bucket{${before}le="${ends[i]}"} ${count}\n`;
  }
  return `${text}${name}_sum${braces} ${numberText(value.sum)}\n${name}_count${braces} ${count}\n`;
}

function summaryLines(name: string, summary: Summary): string {
  const quarters = summary.quarters().map((value, i) => {
    return `${name}{quantile="${i / 4}"} ${numberText(value)}\n`;
  });
  return `${quarters.join('')}${name}_sum ${numberText(summary.sum)}\n${name}_count ${summary.count}\n`;
}

/** As Go's %g with the fewest digits: an exponent below 0.0001 and from a million on. */
export function numberText(value: number): string {
  const size = Math.abs(value);
  if (value === 0 || (size >= 0.0001 && size < 1e6)) return String(value);
  if (Number.isNaN(value)) return 'NaN';
  if (size === Number.POSITIVE_INFINITY) return value > 0 ? '+Inf' : '-Inf';
  const [digits, exponent] = value.toExponential().split('e');
  return `${digits}e${exponent[0]}${exponent.slice(1).padStart(2, '0')}`;
}

function escapeHelp(text: string): string {
  return text.replace(/\\/g, '\\\\').replace(/\n/g, '\\n');
}

function escapeLabel(text: string): string {
  return escapeHelp(text).replace(/"/g, '\\"');
}
