// The table of a bench of scenes: each figure of our server beside the real one's, and whether it
// is as wanted. Used by the watch bench and the cluster bench.

/** What a scene measures, by name with unit. */
export type Figures = Readonly<Record<string, number>>;

/** By scene, then by server. */
export type Results = Record<string, { ours?: Figures; etcd?: Figures }>;

/** The most that a figure may be: ours, or ours divided by etcd's; or the least of that ratio. */
export interface Mark {
  readonly ours?: number;
  readonly ratio?: number;
  readonly ratioMin?: number;
}

/** By the figure's name, or `scene: name`, which counts more. */
export type Marks = Readonly<Record<string, Mark>>;

const TITLES = ['Scenario', 'Metric', 'etcd-ts', 'Go etcd', 'Ratio', 'Target', 'Result'] as const;
const WIDTHS = [22, 28, 9, 9, 7, 9, 10] as const;

/** Cells, the titles first; scenes in the order of `scenes`. */
export function tableOf(scenes: readonly string[], results: Results, marks: Marks): string[][] {
  const rows: string[][] = [[...TITLES]];
  for (const scene of scenes) {
    const { ours = {}, etcd = {} } = results[scene] ?? {};
    for (const [name, value] of Object.entries(ours)) {
      const theirs = etcd[name];
      const ratio = theirs === undefined || theirs <= 0 || value < 0 ? undefined : value / theirs;
      const mark = marks[`${scene}: ${name}`] ?? marks[name];
      const verdict = verdictOn(mark, value, ratio);
      rows.push([scene, name, short(value), short(theirs), short(ratio), ...verdict]);
    }
  }
  return rows;
}

function verdictOn(
  { ours, ratio: most, ratioMin: least }: Mark = {},
  value: number,
  ratio: number | undefined,
): [wanted: string, verdict: string] {
  const told = (isMet: boolean): string => (isMet ? 'met' : '**missed**');
  if (ours !== undefined) return [`≤ ${ours}`, told(value <= ours)];
  if (most !== undefined) return [`≤ ${most} x`, ratio === undefined ? '' : told(ratio <= most)];
  if (least === undefined) return ['', ''];
  return [`≥ ${least} x`, ratio === undefined ? '' : told(ratio >= least)];
}

export function short(value: number | undefined): string {
  if (value === undefined) return '';
  return value.toFixed(value >= 100 || Number.isInteger(value) ? 0 : value >= 10 ? 1 : 2);
}

export function printTable(rows: readonly (readonly string[])[]): void {
  for (const row of rows) {
    console.log(row.map((cell, i) => cell.padEnd(WIDTHS[i] ?? 0)).join(' '));
  }
}
