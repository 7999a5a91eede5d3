// Draws every published ratio as a dot on a logarithmic axis, with one line for each question.

import type { Groups, Measurement } from './questions.js';
import { ratioOf } from './results.js';

interface Dot {
  readonly label: string;
  /** Above 1 if etcd-ts is better. */
  readonly advantage: number;
  readonly color: string;
}

const WIDTH = 900;
const MARGIN = 24;
const HEADER = 64;
const BAND = 84;
/** The ends of the axis, where larger factors are drawn too. */
const FACTOR_MAX = 16;
const TICKS = [1, 2, 4, 8, FACTOR_MAX];
const COLORS = { win: '#0969da', loss: '#bc4c00', level: '#6e7781', text: '#1f2328' };
const HIGHER_IS_BETTER = /^(\w+\/s|nodes|share of .*)$/;

function dotsOf({ row, metric, pair }: Measurement): Dot[] {
  const ratio = ratioOf(pair);
  if (ratio === undefined) return [];
  const advantage = HIGHER_IS_BETTER.test(metric) ? ratio.median : 1 / ratio.median;
  const side = advantage > 1 ? COLORS.win : COLORS.loss;
  const label = `${row.replaceAll('`', '')} (${metric.split(',')[0]})`;
  return [{ label, advantage, color: ratio.isLevel ? COLORS.level : side }];
}

function xOf(advantage: number): number {
  const share = Math.max(-1, Math.min(1, Math.log(advantage) / Math.log(FACTOR_MAX)));
  return Math.round(WIDTH / 2 + share * (WIDTH / 2 - 2 * MARGIN));
}

function text(content: string, x: number, y: number, color: string, more = ''): string {
  const escaped = content.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
  return `<text x="${x}" y="${y}" fill="${color}" ${more}>${escaped}</text>`;
}

/** Calls `draw` for each tick, on both sides of the middle. */
function atTicks(draw: (x: number, factor: number) => string): string[] {
  const both = TICKS.flatMap((factor) => [factor, 1 / factor].map((at) => draw(xOf(at), factor)));
  return [...new Set(both)];
}

function header(): string[] {
  const heading = 'font-size="15" font-weight="bold"';
  const labels: Record<number, string> = { 1: 'equal', [FACTOR_MAX]: `≥ ${FACTOR_MAX}×` };
  return [
    text('← Go etcd is better', MARGIN, 28, COLORS.loss, heading),
    text('Grey: level', WIDTH / 2, 28, COLORS.level, 'text-anchor="middle"'),
    text('etcd-ts is better →', WIDTH - MARGIN, 28, COLORS.win, `${heading} text-anchor="end"`),
    ...atTicks((x, factor) =>
      text(labels[factor] ?? `${factor}×`, x, 54, COLORS.text, 'text-anchor="middle"'),
    ),
  ];
}

function band(question: string, measurements: readonly Measurement[], top: number): string[] {
  const dots = measurements.flatMap(dotsOf).sort((a, b) => a.advantage - b.advantage);
  const [worst, best] = [dots[0], dots[dots.length - 1]];
  const y = top + 42;
  return [
    text(question, MARGIN, top + 22, COLORS.text, 'font-size="14" font-weight="bold"'),
    `<rect x="${MARGIN}" y="${y - 12}" width="${WIDTH - 2 * MARGIN}" height="24" fill="#f3f5f7"/>`,
    ...atTicks((x, factor) => {
      return `<path d="M${x} ${y - 12}v24" stroke="${factor === 1 ? COLORS.text : '#d0d7de'}"/>`;
    }),
    // Neighbours alternate between two heights, so that they hide each other less.
    ...dots.map(({ advantage, color }, index) => {
      const position = `cx="${xOf(advantage)}" cy="${y + (index % 2 === 0 ? -4 : 4)}"`;
      return `<circle ${position} r="5" fill="${color}" stroke="#fff"/>`;
    }),
    text(`Worst: ${worst.label}`, MARGIN, y + 28, worst.color),
    text(`Best: ${best.label}`, WIDTH - MARGIN, y + 28, best.color, 'text-anchor="end"'),
  ];
}

/** An SVG image with its own background, so that it is legible in both themes. */
export function ratioChart(groups: Groups): string {
  const height = HEADER + BAND * groups.size;
  const size = `width="${WIDTH}" height="${height}"`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} viewBox="0 0 ${WIDTH} ${height}" font-family="Helvetica, Arial, sans-serif" font-size="11">`,
    '<title>Benchmark ratios of etcd-ts and Go etcd</title>',
    `<rect ${size} fill="#fff"/>`,
    ...header(),
    ...[...groups].flatMap(([question, all], index) => band(question, all, HEADER + BAND * index)),
    '</svg>\n',
  ].join('\n');
}
