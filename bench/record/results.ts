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

/** The two medians, and the median and range of the rounds' ratios. A zero of the peer has no ratio. */
export function cellsOf({ ours, peer }: Pair): string[] {
  const medians = [ours, peer].map((values) =>
    short(median(values)).replace(/\B(?=(\d{3})+$)/g, ','),
  );
  if (peer.includes(0)) return [...medians, '', ''];
  const ratios = ours.map((value, round) => value / peer[round]);
  const ratio = median(ratios).toFixed(2);
  if (ratios.length === 1) return [...medians, ratio, ''];
  const [lowest, highest] = [Math.min(...ratios), Math.max(...ratios)];
  const isLevel = lowest <= 1 && highest >= 1;
  const spread = `${lowest.toFixed(2)} to ${highest.toFixed(2)}`;
  return [...medians, isLevel ? `level (${ratio})` : ratio, spread];
}

export function linesOf(samples: Samples): string[][] {
  return Object.entries(samples).flatMap(([row, metrics]) =>
    Object.entries(metrics).map(([metric, pair]) => [row, metric, ...cellsOf(pair)]),
  );
}
