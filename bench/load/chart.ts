// Draws docs/benchmarks.svg from the recorded results: one bar per row, for how many times better
// etcd-ts is than Go etcd, on a logarithmic scale.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Results } from './figures-table.js';

/** The metrics to draw, by benchmark. */
const CHARTED: Readonly<Record<string, RegExp>> = {
  kubernetes: /^updates\/s|p99/,
  sizes: /^requests\/s|^RSS|to start/,
};
const WIDTH = 760;
const ROW_HEIGHT = 21;
const TOP = 58;
const PARITY_X = 520;
const PIXELS_PER_DOUBLING = 75;

type Bar = readonly [label: string, factor: number];

function barsOf(path: string, metrics: RegExp): Bar[] {
  const results: Results = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
  return Object.entries(results).flatMap(([row, { ours = {}, etcd = {} }]) =>
    Object.keys(ours)
      .filter((name) => metrics.test(name) && name in etcd)
      .map((name): Bar => {
        const ratio = ours[name] / etcd[name];
        return [`${row}: ${name.split(',')[0]}`, name.endsWith('/s') ? ratio : 1 / ratio];
      }),
  );
}

function text(x: number, y: number, anchor: 'start' | 'end', content: string): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}">${content}</text>`;
}

function barElements([label, factor]: Bar, index: number): string[] {
  const y = TOP + index * ROW_HEIGHT;
  const times = Math.max(factor, 1 / factor);
  const length = Math.round(Math.min(Math.log2(times), 2.5) * PIXELS_PER_DOUBLING);
  const [x, fill] = factor >= 1 ? [PARITY_X, '#2f6fbf'] : [PARITY_X - length, '#d9822b'];
  const value = `${times.toFixed(2)}×`;
  return [
    text(12, y + 12, 'start', label),
    `<rect x="${x}" y="${y}" width="${length}" height="15" fill="${fill}"/>`,
    factor >= 1 ? text(x + length + 5, y + 12, 'start', value) : text(x - 5, y + 12, 'end', value),
  ];
}

export function writeChart(docs: string): void {
  const bars = Object.entries(CHARTED).flatMap(([name, metrics]) =>
    barsOf(join(docs, `benchmarks-${name}.json`), metrics),
  );
  const height = TOP + bars.length * ROW_HEIGHT + 8;
  const title = 'etcd-ts and Go etcd 3.7 on the same machine (logarithmic scale)';
  const lines = [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" font-family="sans-serif" font-size="13">`,
    `<title>${title}</title>`,
    '<rect width="100%" height="100%" fill="#fff"/>',
    text(12, 22, 'start', title),
    text(PARITY_X - 8, TOP - 10, 'end', '← Go etcd is better'),
    text(PARITY_X + 8, TOP - 10, 'start', 'etcd-ts is better →'),
    ...bars.flatMap(barElements),
    `<path d="M${PARITY_X} ${TOP - 22}V${height - 8}" stroke="#555"/>`,
    '</svg>',
  ];
  writeFileSync(join(docs, 'benchmarks.svg'), `${lines.join('\n')}\n`);
}
