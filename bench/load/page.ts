// The figures of a run as tables of docs/reference/BENCHMARKS.md, between two marks; the prose around them is
// written by hand and stays.

import { readFileSync, writeFileSync } from 'node:fs';
import { COLUMNS, type Mark, type RowResult, serverLabel } from './report.js';

/** What comes before the figures that a benchmark records. */
const beginOf = (script: string): string =>
  `<!-- figures: npm run bench -- ${script} --peer interop/bin/etcd --record -->\n`;
const END = '<!-- end of figures -->';

export interface RunFacts {
  readonly when: string;
  readonly node: string;
  readonly machine: string;
  readonly seconds: number;
}

export function writePage(
  path: string,
  facts: RunFacts,
  run: { readonly marks: readonly Mark[]; readonly results: readonly RowResult[] },
): void {
  const { when, node, machine } = facts;
  const text = [
    `${when.slice(0, 10)}, ${machine}, Node ${node}.\n`,
    marksTable(run.marks),
    rowsTable(run.results),
  ].join('\n');
  replaceFigures(path, beginOf('main'), text);
}

/** The benches of scenes. */
export type SceneScript =
  | 'watch'
  | 'cluster'
  | 'overload'
  | 'upkeep'
  | 'sizes'
  | 'serial'
  | 'kubernetes'
  | 'scale';

/** The table of a bench of scenes: rows of cells, the titles first. */
export function writeTable(
  path: string,
  script: SceneScript,
  facts: Omit<RunFacts, 'seconds'>,
  rows: readonly (readonly string[])[],
): void {
  const { when, machine, node } = facts;
  const head = `${when.slice(0, 10)}, ${machine}, Node ${node}.\n`;
  replaceFigures(path, beginOf(script), `${head}\n${markdownTable(rows)}`);
}

/** The first row has the titles. */
function markdownTable(rows: readonly (readonly string[])[]): string {
  const [titles, ...lines] = rows.map((cells) => `| ${cells.join(' | ')} |\n`);
  return `${titles}|${'---|'.repeat(rows[0].length)}\n${lines.join('')}`;
}

function replaceFigures(path: string, begin: string, text: string): void {
  const page = readFileSync(path, 'utf8');
  const from = page.indexOf(begin);
  const to = page.indexOf(END, from);
  if (from < 0 || to < from) throw new Error(`${path} has no place for figures`);
  writeFileSync(path, `${page.slice(0, from)}${begin}\n${text}\n${page.slice(to)}`);
}

function marksTable(marks: readonly Mark[]): string {
  const lines = marks.map(({ name, wanted, value, isMet }) => {
    const verdict = isMet === undefined ? 'not measured' : isMet ? 'met' : '**missed**';
    return [name, wanted, value?.toFixed(2) ?? '', verdict];
  });
  return markdownTable([['Ratio of etcd-ts to Go etcd', 'Target', 'Measured', 'Result'], ...lines]);
}

function rowsTable(results: readonly RowResult[]): string {
  const titles = ['Scenario', 'Server', ...COLUMNS.map((column) => column.title)];
  const lines = results.flatMap(({ row, samples }) =>
    Object.entries(samples).map(([server, all]) => [
      row,
      serverLabel(server),
      ...COLUMNS.map((column) => column.show(all)),
    ]),
  );
  return markdownTable([titles, ...lines]);
}
