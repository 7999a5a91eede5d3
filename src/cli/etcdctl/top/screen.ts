// `top` on a terminal: redraws the report, and changes its view and order on key presses.

import { emitKeypressEvents, type Key } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClusterTraffic, SORTS, VIEWS } from '../../../client/admin/traffic.js';
import type { Collector } from './collector.js';
import { type Layout, reportLines } from './report-text.js';

export const SCREEN_VIEWS = ['summary', ...VIEWS] as const;

/** The alternate screen, without a cursor or line wrapping. */
const ENTER = '\x1b[?1049h\x1b[?25l\x1b[?7l';
const LEAVE = '\x1b[?7h\x1b[?25h\x1b[?1049l';
const HOME = '\x1b[H';
const CLEAR_LINE = '\x1b[2K';
const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

export class Screen {
  private readonly quit = new AbortController();
  private traffic: ClusterTraffic;
  private layout: Layout;
  private isPaused = false;

  constructor(traffic: ClusterTraffic, layout: Layout) {
    this.traffic = traffic;
    this.layout = layout;
  }

  /** Returns when the user quits, without waiting for a member that does not respond. */
  async run(collector: Collector, intervalMs: number): Promise<void> {
    const { stdin, stdout } = process;
    const hasQuit = new Promise((resolve) => this.quit.signal.addEventListener('abort', resolve));
    emitKeypressEvents(stdin);
    stdin.setRawMode(true).on('keypress', this.press).on('end', this.stop).resume();
    stdout.on('resize', this.draw).write(ENTER);
    for (const name of SIGNALS) process.on(name, this.stop);
    try {
      await Promise.race([hasQuit, this.refresh(collector, intervalMs)]);
    } finally {
      for (const name of SIGNALS) process.off(name, this.stop);
      stdout.off('resize', this.draw).write(LEAVE);
      stdin.off('keypress', this.press).setRawMode(false).pause();
    }
  }

  private async refresh(collector: Collector, intervalMs: number): Promise<void> {
    const { signal } = this.quit;
    while (!signal.aborted) {
      if (!this.isPaused) this.draw();
      await sleep(intervalMs, undefined, { signal });
      const traffic = await collector.collect();
      if (!this.isPaused) this.traffic = traffic;
    }
  }

  private readonly stop = (): void => this.quit.abort();

  private readonly press = (_text: string, { name, ctrl, shift }: Key): void => {
    const { layout } = this;
    const step = shift || name === 'left' ? -1 : 1;
    if (name === 'q' || (ctrl && (name === 'c' || name === 'd'))) this.stop();
    else if (name === 'space') this.isPaused = !this.isPaused;
    else if (name === 's') this.layout = { ...layout, sort: next(SORTS, layout.sort, step) };
    else if (name === 'v' || name === 'left' || name === 'right')
      this.layout = { ...layout, view: next(SCREEN_VIEWS, layout.view, step) };
    this.draw();
  };

  private readonly draw = (): void => {
    const layout = this.layout;
    const width = process.stdout.columns || 80;
    const height = (process.stdout.rows || 24) - 1;
    let lines = reportLines(this.traffic, layout, width);
    for (let limit = Math.min(layout.limit, height); lines.length > height && limit > 1; limit--)
      lines = reportLines(this.traffic, { ...layout, limit }, width);
    const help = `[v] view: ${layout.view}   [s] sort: ${layout.sort}   [space] ${this.isPaused ? 'resume' : 'pause'}   [q] quit`;
    const page = Array.from({ length: height }, (_, at) => lines[at] ?? { text: '' });
    const texts = [...page, { text: help, isHeading: true }].map(({ text, isHeading }) => {
      const fitted = text.length > width ? `${text.slice(0, width - 1)}>` : text;
      return CLEAR_LINE + (isHeading ? `\x1b[7m${fitted.padEnd(width)}\x1b[m` : fitted);
    });
    process.stdout.write(HOME + texts.join('\r\n'));
  };
}

function next<Item>(items: readonly Item[], current: Item, step: number): Item {
  return items[(items.indexOf(current) + step + items.length) % items.length];
}
