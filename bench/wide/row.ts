// A row of the wide benchmark: one workload on etcd-ts, and the same or a comparable one on a peer.

import type { Stage, Usage } from './stage.js';

/** Prepares a fresh stage, and returns the usage of only the measured part. */
export type Workload = (stage: Stage) => Promise<Usage>;

export interface Row {
  /** With the interface, it names the row: `etcdctl/get-json`. */
  readonly feature: string;
  readonly interface: string;
  /** The small size, in the row's unit. The large one is ten times that. */
  readonly size: readonly [count: number, unit: string];
  readonly run: Workload;
  /** By default, the peer is `run` with the programs of Go etcd. */
  readonly baseline?: Baseline;
  /** The highest ratio of CPU time at the large size that meets the target. By default 0.5. */
  readonly target?: number;
}

export interface Baseline {
  readonly name: string;
  readonly programs: 'Go etcd' | 'etcd 3.5' | 'etcd-ts';
  /** By default the row's. */
  readonly run?: Workload;
}

/** A baseline for a feature that Go etcd lacks. */
export function besideGo(name: string, run: Workload): Baseline {
  return { name: `Go's ${name}`, programs: 'Go etcd', run };
}

/** The rows of one interface, by feature. */
export function rowsOf(
  shared: Pick<Row, 'interface' | 'size'> & Partial<Row>,
  features: Readonly<Record<string, Pick<Row, 'run'> & Partial<Row>>>,
): Row[] {
  return Object.entries(features).map(([feature, row]) => ({ ...shared, feature, ...row }));
}
