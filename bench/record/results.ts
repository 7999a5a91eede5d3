// The results file: every round of every metric. Medians and ratios are derived from it.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../test/harness/oracles.js';
import { short } from '../load/figures-table.js';
import { median } from './scenario.js';

/** One value for each round. */
export type Pair = Readonly<Record<'ours' | 'peer', number[]>>;
/** By row, then by metric. */
export type Samples = Record<string, Record<string, Pair>>;
/** By scenario. `run` names the commit, the peer, the date and the machine. */
export type Results = Record<string, { readonly run: string; readonly samples: Samples }>;

export const PUBLISHED_PATH = join(ROOT, 'bench', 'results.json');

export function publishedResults(): Results {
  return JSON.parse(readFileSync(PUBLISHED_PATH, 'utf8'));
}

/** Of the rounds' ratios. A single round has no spread. */
interface Ratio {
  readonly median: number;
  /** The values that have this ratio. */
  readonly values: readonly number[];
  readonly spread: readonly number[];
  /** The rounds that are on the same side of 1 as the median. */
  readonly agreeingCount: number;
  readonly isLevel: boolean;
}

/** A row is level if its rounds disagree, and its ratio is within this factor of 1. */
const LEVEL_FACTOR = 1.1;

/** A zero of the peer has no ratio. */
export function ratioOf({ ours, peer }: Pair): Ratio | undefined {
  if (peer.includes(0)) return undefined;
  const ratios = ours.map((value, round) => value / peer[round]);
  const order = [...ratios.keys()].sort((a, b) => ratios[a] - ratios[b]);
  const [lower, upper] = [order[(order.length - 1) >> 1], order[order.length >> 1]];
  const values = [ours, peer].map((side) => (side[lower] + side[upper]) / 2);
  const middle = values[0] / values[1];
  const agreeingCount = ratios.filter((ratio) => (ratio - 1) * (middle - 1) > 0).length;
  const isNear = Math.max(middle, 1 / middle) < LEVEL_FACTOR;
  return {
    median: middle,
    values,
    spread: ratios.length === 1 ? [] : [Math.min(...ratios), Math.max(...ratios)],
    agreeingCount,
    isLevel: isNear && agreeingCount < ratios.length,
  };
}

/** The values of the round with the median ratio, that ratio, and the range of all rounds' ratios. */
export function cellsOf(pair: Pair): string[] {
  const ratio = ratioOf(pair);
  const values = (ratio?.values ?? [median(pair.ours), median(pair.peer)]).map((value) =>
    short(value).replace(/\B(?=(\d{3})+$)/g, ','),
  );
  if (ratio === undefined) return [...values, '', ''];
  const spread = ratio.spread.map((end) => end.toFixed(2)).join(' to ');
  return [...values, ratioText(ratio, pair.ours.length), spread];
}

function ratioText(ratio: Ratio, roundsCount: number): string {
  const text = ratio.median.toFixed(2);
  if (ratio.isLevel) return `level (${text})`;
  if (ratio.agreeingCount === roundsCount) return text;
  return `${text} (${ratio.agreeingCount} of ${roundsCount} rounds)`;
}

export function linesOf(samples: Samples): string[][] {
  return Object.entries(samples).flatMap(([row, metrics]) =>
    Object.entries(metrics).map(([metric, pair]) => [row, metric, ...cellsOf(pair)]),
  );
}
