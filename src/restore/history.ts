// Derives the restorable ranges of a timeline from its object names.
//
// Each segment names its parent, so the segments form a tree. The history is the path back from the
// highest one. That skips the duplicates of a deposed leader, and cannot mix two branches.

import { timeText } from '../host/calendar.js';
import type { Extent } from '../storage/archive/lineage.js';
import { tipOf } from '../storage/archive/listing.js';
import {
  type Base,
  type Link,
  type Segment,
  missingSegmentText,
  type Timeline,
} from '../storage/archive/names.js';

export interface Moment {
  readonly revision: number;
  readonly timeMs: number;
}

export interface Range {
  readonly timeline: Timeline;
  /** Oldest first, and never empty. */
  readonly bases: readonly Base[];
  readonly segments: readonly Segment[];
  readonly first: Moment;
  readonly last: Moment;
}

export interface History extends Extent {
  /** Oldest first. */
  readonly ranges: readonly Range[];
  /** One message for each missing object. */
  readonly missing: readonly string[];
  /** Whether the last archived change can be restored. */
  readonly reachesTip: boolean;
  /** Why the reader's keys do not open it. */
  readonly keyProblem?: string | undefined;
}

/** Whether a restore has a base to start from, as far as the names show. */
export function hasUsableBase({ bases }: Range): boolean {
  return bases.some(({ verdict }) => verdict !== 'rejected');
}

export function momentText({ revision, timeMs }: Moment): string {
  return `revision ${revision} (${timeText(timeMs)})`;
}

/** `segments` are in the order of their names. */
export function historyOf(timeline: Timeline, segments: readonly Segment[]): History {
  const { id, bases } = timeline;
  const chains = chainsOf(segments);
  const tip = tipOf(timeline, segments.at(-1));
  // Bases outside every chain are grouped by their index.
  const groups = new Map<readonly Segment[] | number, Base[]>();
  for (const base of bases) {
    const chain = chains.find((each) => covers(each, base)) ?? base.index;
    groups.set(chain, [...(groups.get(chain) ?? []), base]);
  }
  const ranges = [...groups].map(([chain, group]) =>
    rangeOf(timeline, group, typeof chain === 'number' ? [] : chain),
  );
  if (bases.length === 0) {
    const missing = [`the base snapshot of timeline ${id} is missing or still being uploaded`];
    return { timeline, tip, ranges, missing, reachesTip: false };
  }
  const missing = chains
    .map(([{ parent }]) => parent)
    .filter(({ index }) => index > bases[0].index)
    .map((parent) => missingSegmentText(id, parent));
  const reachesTip = bases[bases.length - 1].index >= (chains.at(-1)?.[0].parent.index ?? 0);
  return { timeline, tip, ranges, missing, reachesTip };
}

function chainsOf(segments: readonly Segment[]): Segment[][] {
  const chains: Segment[][] = [];
  let wanted: Link | undefined;
  for (const segment of segments.toReversed()) {
    if (wanted === undefined || segment.index < wanted.index) chains.unshift([segment]);
    else if (segment.index === wanted.index && segment.mark === wanted.mark)
      chains[0].push(segment);
    else continue;
    wanted = segment.parent;
  }
  return chains.map((chain) => chain.reverse());
}

function covers(chain: readonly Segment[], { index }: Link): boolean {
  return chain[0].parent.index <= index && index <= chain[chain.length - 1].index;
}

function rangeOf(timeline: Timeline, bases: readonly Base[], chain: readonly Segment[]): Range {
  const newestBase = bases[bases.length - 1];
  const { revision, timeMs } = chain.at(-1) ?? newestBase;
  return {
    timeline,
    bases,
    segments: chain.filter(({ index }) => index > bases[0].index),
    first: bases[0],
    last: { revision, timeMs: Math.max(timeMs, newestBase.timeMs) },
  };
}
