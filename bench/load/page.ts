// What `--record` writes: the figures as JSON, the selected rows and the chart of
// docs/reference/BENCHMARKS.md, and the targets in bench/README.md. The prose is written by hand.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../test/harness/oracles.js';
import { writeChart } from './chart.js';
import { type Marks, type Results, tableOf } from './figures-table.js';
import { PUBLISHED, withoutPublished } from './published.js';

const END = '<!-- end of figures -->';

const pathOf = (script: string): string =>
  join(ROOT, 'bench', 'results', `benchmarks-${script}.json`);

function recorded(script: string): Results {
  return existsSync(pathOf(script)) ? JSON.parse(readFileSync(pathOf(script), 'utf8')) : {};
}

/** Rows that were not measured now keep their figures and their date. */
export function record(script: string, order: readonly string[], now: Results, marks: Marks): void {
  const when = `${new Date().toISOString().slice(0, 10)}, Node ${process.versions.node}`;
  const before = recorded(script);
  const rows = order.filter((row) => row in now || row in before);
  const all: Results = Object.fromEntries(
    rows.map((row) => [row, row in now ? { ...now[row], when } : before[row]]),
  );
  writeFileSync(pathOf(script), `${JSON.stringify(all, undefined, 2)}\n`);
  const table = tableOf(rows, all, marks).map((cells, at) => [
    ...cells,
    at === 0 ? 'Recorded' : (all[cells[0]].when ?? ''),
  ]);
  const command = `npm run bench -- ${script} --peer interop/bin/etcd --record`;
  replaceFigures(join('bench', 'README.md'), command, withoutPublished(script, table));
  for (const section of Object.keys(PUBLISHED)) publish(section);
  writeChart(Object.fromEntries(['kubernetes', 'serial', 'sizes'].map((it) => [it, recorded(it)])));
}

function publish(section: string): void {
  const rows = PUBLISHED[section].flatMap(([script, row, label, ...metrics]) =>
    tableOf([row], recorded(script), {})
      .filter(([, metric]) => metrics.includes(metric))
      .map((cells) => [label, ...cells.slice(1, 5)]),
  );
  const titles = ['Workload', 'Metric', 'etcd-ts', 'Go etcd', 'Ratio'];
  replaceFigures(join('docs', 'reference', 'BENCHMARKS.md'), section, [titles, ...rows]);
}

/** The first row has the titles. */
export function replaceFigures(
  file: string,
  name: string,
  rows: readonly (readonly string[])[],
): void {
  const begin = `<!-- figures: ${name} -->\n`;
  const page = readFileSync(join(ROOT, file), 'utf8');
  const from = page.indexOf(begin);
  const to = page.indexOf(END, from);
  if (from < 0 || to < from) throw new Error(`${file} has no place for the figures of ${name}`);
  const [titles, ...lines] = rows.map((cells) => `| ${cells.join(' | ')} |\n`);
  const table = `${titles}|${'---|'.repeat(rows[0].length)}\n${lines.join('')}`;
  writeFileSync(join(ROOT, file), `${page.slice(0, from)}${begin}\n${table}\n${page.slice(to)}`);
}
