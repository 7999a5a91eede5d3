// Changes: what happens below a prefix, as it happens, and what has happened before, newest first.
//
// A pause ends the watch; going on reads what was missed like any other past.

import { keyOfText, keyText } from '../format/bytes.js';
import { ChangeLog } from '../data/change-log.js';
import { type Content, type Element, element } from './element.js';
import { follow } from '../data/following.js';
import type { ChangeRow, Moment } from '../data/moments.js';
import { Loading, type Page, type Surroundings } from './page.js';
import type { Place } from './place.js';
import { countOf, countText } from '../format/quantities.js';
import { agoText, clockText } from '../data/revision-times.js';
import { rangeOfPrefix } from '../data/store.js';

const MOMENTS_AT_ONCE = 100;
/** However much happens, people read no faster. */
const REDRAW_PAUSE_MS = 250;

export class ChangesPage implements Page {
  private readonly surroundings: Surroundings;
  private readonly reading: Loading;
  private prefix: string | undefined;
  private at: number | undefined;
  private log: ChangeLog | undefined;
  private isLive = false;
  private complaint = '';
  /** One line a key, in the place of its last change. */
  private isByKey = false;
  private unfollow = (): void => undefined;
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(surroundings: Surroundings) {
    this.surroundings = surroundings;
    this.reading = new Loading(surroundings);
  }

  show({ prefix, at }: Place): void {
    if (prefix === this.prefix && at === this.at) return;
    this.prefix = prefix;
    this.at = at;
    this.begin();
  }

  leave(): void {
    this.pause();
    this.reading.stop();
    this.prefix = this.log = undefined;
  }

  private begin(): void {
    const { store } = this.surroundings;
    const { prefix = '', at } = this;
    const range = rangeOfPrefix(prefix);
    this.pause();
    this.reading.start(async (signal) => {
      const { revision } = await store.range({ ...range, limit: 1, keysOnly: true, signal });
      const log = new ChangeLog(store.gateway, range, (at ?? revision) + 1);
      if (at === undefined) this.follow(log, revision + 1);
      await log.loadOlder(MOMENTS_AT_ONCE, signal);
      this.log = log;
    });
  }

  private follow(log: ChangeLog, startRevision: number): void {
    const { gateway } = this.surroundings.store;
    const { from, end } = rangeOfPrefix(this.prefix ?? '');
    this.isLive = true;
    this.unfollow = follow(
      gateway,
      { from, end, startRevision },
      {
        onChanges: (changes) => {
          log.add(changes);
          this.timer ??= setTimeout(() => this.takeIn(log), REDRAW_PAUSE_MS);
        },
        onState: (complaint) => {
          this.complaint = complaint;
          this.surroundings.redraw();
        },
      },
    );
  }

  private takeIn(log: ChangeLog): void {
    this.timer = undefined;
    log.takeIn();
    this.surroundings.redraw();
  }

  private pause(): void {
    this.isLive = false;
    this.complaint = '';
    this.unfollow();
    clearTimeout(this.timer);
    this.timer = undefined;
  }

  // ------------------------------------------------------------------------------------------ view

  view(): Content {
    const { log, reading } = this;
    const moments = log?.moments ?? [];
    return element(
      'section',
      { class: 'changes', key: 'changes' },
      this.head(),
      element(
        'ol',
        { class: 'events' },
        this.isByKey ? this.keyRows(moments) : moments.map((moment) => this.momentView(moment)),
      ),
      element('footer', {}, reading.complaint || this.end()),
    );
  }

  private head(): Element {
    const { surroundings, isLive, isByKey, complaint } = this;
    const search = element('input', {
      class: 'search',
      type: 'search',
      'aria-label': 'Filter changes by key prefix',
      placeholder: 'Filter changes by key prefix …',
      spellcheck: 'false',
      value: keyText(this.prefix ?? ''),
      onchange: (event: Event) => {
        const typed = (event.currentTarget as HTMLInputElement).value;
        surroundings.go({ prefix: keyOfText(typed) });
      },
    });
    const toggle = (): void => {
      if (isLive) this.pause();
      else this.begin();
      surroundings.redraw();
    };
    const group = (): void => {
      this.isByKey = !isByKey;
      surroundings.redraw();
    };
    return element(
      'header',
      { class: 'list-head row' },
      search,
      element('button', { 'aria-pressed': String(isByKey), onclick: group }, 'By key'),
      this.at === undefined &&
        element(
          'button',
          { class: isLive ? 'live' : '', key: 'live', title: complaint, onclick: toggle },
          complaint !== '' ? 'Waiting' : isLive ? 'Live' : 'Paused',
        ),
    );
  }

  private momentView({ revision, rows, count }: Moment): Element {
    const more = count - rows.length;
    return element(
      'li',
      { key: String(revision), class: 'moment' },
      rows.map((row) => this.rowView(row)),
      more > 0 &&
        element(
          'p',
          { class: 'quiet' },
          `and ${countOf(more, 'more key')} in the same transaction`,
        ),
    );
  }

  private keyRows(moments: readonly Moment[]): Element[] {
    const byKey = new Map<string, { readonly row: ChangeRow; count: number }>();
    for (const row of moments.flatMap(({ rows }) => rows)) {
      const known = byKey.get(row.key);
      if (known === undefined) byKey.set(row.key, { row, count: 1 });
      else known.count += 1;
    }
    return [...byKey.values()].map(({ row, count }) =>
      element('li', { key: row.key, class: 'moment' }, this.rowView(row, count)),
    );
  }

  private rowView(row: ChangeRow, count = 1): Element {
    const { kind, key, revision, gist, writer } = row;
    const time = this.surroundings.times.of(revision);
    const href = this.surroundings.link({ page: 'keys', key, change: revision });
    return element(
      'a',
      { href, class: `event ${kind}`, title: `revision ${countText(revision)}` },
      element(
        'time',
        { title: time && agoText(time) },
        time ? clockText(time) : countText(revision),
      ),
      element(
        'span',
        { class: 'key' },
        keyText(key),
        count > 1 && element('small', {}, `× ${count}`),
      ),
      element('span', { class: 'gist' }, gist === '' ? kind : gist),
      element('span', { class: 'writer' }, writer?.name ?? ''),
    );
  }

  private end(): Content {
    const { log, reading } = this;
    if (reading.isBusy || log === undefined) return 'Reading …';
    const { isComplete, begin, knownFrom } = log;
    if (isComplete) {
      if (begin === 1) return 'There are no earlier changes.';
      return `History before revision ${countText(begin)} has been compacted.`;
    }
    const time = this.surroundings.times.of(knownFrom);
    const load = (): void => {
      this.reading.start((signal) => log.loadOlder(MOMENTS_AT_ONCE, signal));
      this.surroundings.redraw();
    };
    const words = `Before revision ${countText(knownFrom)}${time ? `, ${clockText(time)}` : ''}`;
    return element('button', { onclick: load }, words);
  }
}
