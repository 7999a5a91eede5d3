// Draws docs/images/benchmarks.svg from the recorded results: one bar per scenario and metric, for how many
// times better the winner is, on a logarithmic scale.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../test/harness/oracles.js';
import type { Results } from './figures-table.js';

interface Section {
  readonly title: string;
  /** The metric that each column shows, by the column's title. */
  readonly columns: Readonly<Record<string, RegExp>>;
}

/** By benchmark. */
const SECTIONS: Readonly<Record<string, Section>> = {
  kubernetes: {
    title: 'Three members',
    columns: {
      throughput: /\/s$/,
      'write p50': /^write p50/,
      'write p99': /^write p99/,
      memory: /RSS/,
    },
  },
  serial: {
    title: 'Three members with TLS',
    columns: { throughput: /\/s$/, 'CPU time': /^CPU/, 'serial CPU time': /^serial/ },
  },
  sizes: {
    title: 'One member, from a cold start',
    columns: { throughput: /\/s$/, 'CPU time': /^CPU/, p99: /^p99/, memory: /RSS/ },
  },
};
const LABEL_WIDTH = 215;
const COLUMN_WIDTH = 160;
const WIDTH = LABEL_WIDTH + 4 * COLUMN_WIDTH;
const ROW_HEIGHT = 21;
const PIXELS_PER_DOUBLING = 36;
const BAR_LENGTH_MAX = 76;
const COLORS = { ours: '#2f6fbf', etcd: '#b85c00' };

function text(x: number, y: number, content: string, attributes = ''): string {
  return `<text x="${x}" y="${y + 12}"${attributes}>${content}</text>`;
}

function axisOf(column: number): number {
  return LABEL_WIDTH + (column + 0.5) * COLUMN_WIDTH;
}

/** `factor` is above 1 where etcd-ts is better. The value is on the other side of the axis. */
function bar(x: number, y: number, factor: number): string[] {
  const times = Math.max(factor, 1 / factor);
  const length = Math.min(Math.round(Math.log2(times) * PIXELS_PER_DOUBLING), BAR_LENGTH_MAX);
  const [left, fill, valueX, anchor] =
    factor >= 1 ? [x, COLORS.ours, x - 5, 'end'] : [x - length, COLORS.etcd, x + 5, 'start'];
  return [
    `<rect x="${left}" y="${y}" width="${length}" height="15" fill="${fill}"/>`,
    text(valueX, y, `${times.toFixed(2)}×`, ` text-anchor="${anchor}" fill="${fill}"`),
  ];
}

function sectionElements({ title, columns }: Section, results: Results, top: number): string[] {
  const rows = Object.entries(results);
  const rowsTop = top + ROW_HEIGHT;
  const heads = Object.keys(columns).flatMap((name, column) => [
    text(axisOf(column), top, name, ' text-anchor="middle" font-weight="bold"'),
    `<path d="M${axisOf(column)} ${rowsTop - 3}v${rows.length * ROW_HEIGHT}" stroke="#555"/>`,
  ]);
  const lines = rows.flatMap(([row, { ours = {}, etcd = {} }], index) => {
    const y = rowsTop + index * ROW_HEIGHT;
    const bars = Object.values(columns).flatMap((metric, column) => {
      const name = Object.keys(ours).find((each) => metric.test(each) && each in etcd);
      if (name === undefined) return [];
      const ratio = ours[name] / etcd[name];
      return bar(axisOf(column), y, name.endsWith('/s') ? ratio : 1 / ratio);
    });
    return [text(12, y, row), ...bars];
  });
  return [text(12, top, title, ' font-weight="bold"'), ...heads, ...lines];
}

export function writeChart(recorded: Readonly<Record<string, Results>>): void {
  const elements: string[] = [];
  let height = 2.5 * ROW_HEIGHT;
  for (const [name, section] of Object.entries(SECTIONS)) {
    const results = recorded[name];
    if (Object.keys(results).length === 0) continue;
    elements.push(...sectionElements(section, results, height));
    height += (Object.keys(results).length + 1.5) * ROW_HEIGHT;
  }
  const title = 'How many times better etcd-ts or Go etcd 3.7 is (logarithmic scale)';
  const lines = [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" font-family="sans-serif" font-size="13">`,
    `<title>${title}</title>`,
    '<rect width="100%" height="100%" fill="#fff"/>',
    text(12, 10, title),
    text(axisOf(2.5) - 8, 10, '← Go etcd is better', ` text-anchor="end" fill="${COLORS.etcd}"`),
    text(axisOf(2.5) + 8, 10, 'etcd-ts is better →', ` fill="${COLORS.ours}"`),
    ...elements,
    '</svg>',
  ];
  writeFileSync(join(ROOT, 'docs', 'images', 'benchmarks.svg'), `${lines.join('\n')}\n`);
}
