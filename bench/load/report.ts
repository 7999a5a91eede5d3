// What the load bench says: one line a server and row, ratios, and which marks are met.
//
// A figure of a row is the mean of its runs; a longest time is the longest of them.

import type { Sample } from './rows.js';

export interface RowResult {
  readonly row: string;
  /** By server: `ours`, `etcd`. */
  readonly samples: Readonly<Record<string, readonly Sample[]>>;
}

export interface Mark {
  readonly name: string;
  readonly wanted: string;
  /** Ours divided by etcd's, or the figure itself; undefined: not measured. */
  readonly value: number | undefined;
  readonly isMet: boolean | undefined;
}

type Figure = 'perSecond' | 'p50Ms' | 'p99Ms' | 'cpuUs' | 'bytesPerKey' | 'restartMs';

export const COLUMNS: readonly {
  readonly title: string;
  readonly show: (all: Samples) => string;
}[] = [
  { title: 'ops/s', show: (all) => fixed(mean(all, 'perSecond'), 0) },
  { title: 'p50 ms', show: (all) => fixed(mean(all, 'p50Ms'), 2) },
  { title: 'p99 ms', show: (all) => fixed(mean(all, 'p99Ms'), 2) },
  { title: 'max ms', show: maximum(1, (one) => one.longestMs) },
  { title: 'CPU µs', show: (all) => fixed(mean(all, 'cpuUs'), 1) },
  { title: 'B/key', show: (all) => fixed(mean(all, 'bytesPerKey'), 0) },
  { title: 'start ms', show: (all) => fixed(mean(all, 'restartMs'), 0) },
  { title: 'loop', show: maximum(1, (one) => one.longest?.loopDelayMs) },
  { title: 'commit', show: maximum(1, (one) => one.longest?.commitMs) },
  { title: 'GC', show: maximum(1, (one) => one.longest?.gcMs) },
  { title: 'readAt', show: maximum(1, (one) => one.longest?.readAtMs) },
  { title: 'load CPU', show: maximum(2, (one) => one.generatorCpu) },
];

type Samples = readonly Sample[];

function mean(samples: Samples, figure: Figure): number | undefined {
  const found = samples.map((one) => one[figure]).filter((value) => value !== undefined);
  return found.length === 0 ? undefined : found.reduce((sum, one) => sum + one, 0) / found.length;
}

function most(samples: Samples, pick: (one: Sample) => number | undefined): number | undefined {
  const found = samples.map(pick).filter((value) => value !== undefined);
  return found.length === 0 ? undefined : Math.max(...found);
}

function maximum(digits: number, pick: (one: Sample) => number | undefined) {
  return (all: Samples): string => fixed(most(all, pick), digits);
}

function fixed(value: number | undefined, digits: number): string {
  return value === undefined ? '' : value.toFixed(digits);
}

export function serverLabel(server: string): string {
  return server === 'ours' ? 'etcd-ts' : 'Go etcd';
}

export function printTitle(): void {
  const titles = COLUMNS.map((column) => column.title.padStart(9)).join('');
  console.log('Longest loop delay, commit, GC and readAt in ms; load CPU: cores of the generator.');
  console.log(`${'scenario'.padEnd(20)}${'server'.padEnd(7)}${titles}`);
}

export function printRow(result: RowResult): RowResult {
  for (const [server, samples] of Object.entries(result.samples)) {
    const cells = COLUMNS.map((column) => column.show(samples).padStart(9)).join('');
    console.log(`${result.row.padEnd(20)}${serverLabel(server).padEnd(7)}${cells}`);
  }
  return result;
}

/** What is wanted of our server, as ratios to the real one's figures of the same run. */
export function marksOf(results: readonly RowResult[]): Mark[] {
  const ratio = (row: string, figure: Figure): number | undefined => {
    const samples = results.find((result) => result.row === row)?.samples;
    const ours = mean(samples?.ours ?? [], figure);
    const theirs = mean(samples?.etcd ?? [], figure);
    return ours === undefined || theirs === undefined ? undefined : ours / theirs;
  };
  const loopDelayMs = most(
    results.flatMap((result) => result.samples.ours ?? []),
    (one) => one.longest?.loopDelayMs,
  );
  return [
    atLeast('Put throughput, 100 x 10', ratio('put-100x10', 'perSecond'), 2),
    atLeast('Range throughput, 100 x 10', ratio('range-100x10', 'perSecond'), 3),
    atMost('Put p50, one client', ratio('put-1', 'p50Ms'), 1),
    atMost('CPU per Put', ratio('put-100x10', 'cpuUs'), 0.5),
    atMost('CPU per Range', ratio('range-100x10', 'cpuUs'), 0.5),
    atMost('CPU of a prefix Range with limit 1', ratio('prefix-limit-1', 'cpuUs'), 0.2),
    atMost('Memory per key', ratio('memory', 'bytesPerKey'), 0.7),
    atMost('Restart time, 1,000,000 keys', ratio('restart', 'restartMs'), 0.7),
    atMost('Max event-loop delay, ms (absolute)', loopDelayMs, 50, ''),
  ];
}

function atLeast(name: string, value: number | undefined, wanted: number): Mark {
  return {
    name,
    wanted: `≥ ${wanted} x`,
    value,
    isMet: value === undefined ? undefined : value >= wanted,
  };
}

function atMost(name: string, value: number | undefined, wanted: number, unit = ' x'): Mark {
  return {
    name,
    wanted: `≤ ${wanted}${unit}`,
    value,
    isMet: value === undefined ? undefined : value <= wanted,
  };
}

export function printMarks(marks: readonly Mark[]): void {
  console.log('\nratio of etcd-ts to Go etcd             target    measured');
  for (const { name, wanted, value, isMet } of marks) {
    if (value === undefined) continue;
    const verdict = isMet === true ? 'met' : 'MISSED';
    console.log(`${name.padEnd(40)}${wanted.padEnd(10)}${value.toFixed(2).padEnd(8)}${verdict}`);
  }
}
