// The history of a key: its versions, newest first, each with what it changed; one of them can be
// looked at with the lines that went and came.
//
// The first version that the cluster still has may have been written before the oldest revision
// that it still tells of: then it is read at that revision, and how many are lost is said.

import { ChangeLog } from '../data/change-log.js';
import { changeLine } from './change-line.js';
import { diffView } from './diff-view.js';
import { type Content, type Element, element } from './element.js';
import type { ChangeRow } from '../data/moments.js';
import { Loading, type Surroundings } from './page.js';
import { countOf, countText } from '../format/quantities.js';
import type { KeyValue } from '../data/store.js';
import type { Change } from '../data/watch-socket.js';

const ROWS_AT_ONCE = 50;

export interface KeyHistoryOptions {
  readonly key: string;
  /** The revision that is looked at; undefined: the newest one. */
  readonly at: number | undefined;
  /** An old value is to be the present one. */
  readonly onRestore: (value: Uint8Array) => void;
}

interface Versions {
  readonly before: KeyValue | undefined;
  readonly after: KeyValue | undefined;
}

export class KeyHistory {
  private readonly surroundings: Surroundings;
  private readonly options: KeyHistoryOptions;
  private readonly key: string;
  private readonly reading: Loading;
  private readonly comparing: Loading;
  private log: ChangeLog | undefined;
  /** What was there when the known part begins. */
  private oldest: KeyValue | undefined;
  private change: number | undefined;
  private versions: Versions | undefined;

  constructor(surroundings: Surroundings, options: KeyHistoryOptions) {
    this.surroundings = surroundings;
    this.options = options;
    this.key = options.key;
    this.reading = new Loading(surroundings);
    this.comparing = new Loading(surroundings);
  }

  /** All up to this revision; what comes later is added. */
  begin(revision: number): void {
    const { gateway } = this.surroundings.store;
    this.log = new ChangeLog(gateway, { from: this.key }, revision + 1);
    this.load();
  }

  add(changes: readonly Change[]): void {
    this.log?.add(changes);
    this.log?.takeIn();
  }

  private load(): void {
    const { log } = this;
    this.reading.start(async (signal) => {
      await log?.loadOlder(ROWS_AT_ONCE, signal);
      if (log?.isComplete !== true || log.begin === 1) return;
      const { store } = this.surroundings;
      const oldest = await store.get(this.key, log.begin, signal).catch(() => undefined);
      const isTold = log.moments.some((moment) => moment.revision === oldest?.modRevision);
      this.oldest = isTold ? undefined : oldest;
    });
  }

  leave(): void {
    this.reading.stop();
    this.comparing.stop();
  }

  /** The change that is looked at; undefined: none. */
  show(change: number | undefined): void {
    if (change === this.change) return;
    this.change = change;
    this.versions = undefined;
    if (change === undefined) {
      this.comparing.stop();
      return;
    }
    const { store } = this.surroundings;
    this.comparing.start(async (signal) => {
      const [before, after] = await Promise.all([
        // Revision 0 would be the present. What has been compacted is as if it had not been there.
        change > 1 ? store.get(this.key, change - 1, signal).catch(() => undefined) : undefined,
        store.get(this.key, change, signal),
      ]);
      this.versions = { before, after };
    });
  }

  view(): Element {
    const { log, reading, oldest } = this;
    const rows = (log?.moments ?? []).flatMap((moment) => moment.rows);
    const load = (): void => {
      this.load();
      this.surroundings.redraw();
    };
    return element(
      'section',
      { class: 'history', key: 'history' },
      element('h3', {}, 'History'),
      element(
        'ol',
        { class: 'timeline' },
        rows.map((row) => this.row(row)),
        oldest !== undefined && this.oldestRow(oldest),
      ),
      element('p', { class: 'quiet' }, reading.complaint || this.end()),
      log?.isComplete === false && !reading.isBusy && element('button', { onclick: load }, 'Older'),
    );
  }

  private row(row: ChangeRow): Element {
    const { kind, revision } = row;
    const isOpen = revision === this.change;
    const href = this.surroundings.link({ change: isOpen ? undefined : revision });
    return element(
      'li',
      { key: String(revision), class: isOpen ? `${kind} open` : kind },
      element('a', { href, 'aria-expanded': String(isOpen) }, changeLine(this.surroundings, row)),
      isOpen && element('div', { class: 'inside', key: 'inside' }, this.changeView()),
    );
  }

  private changeView(): Content {
    const { versions, comparing } = this;
    if (comparing.complaint !== '') {
      return element('p', { class: 'complaint' }, comparing.complaint);
    }
    if (versions === undefined) return element('p', { class: 'quiet' }, 'Reading …');
    const { before, after } = versions;
    return [diffView(before?.value, after?.value), this.actions(versions)];
  }

  private actions({ before, after }: Versions): Element {
    const { at, onRestore } = this.options;
    const { change = 0 } = this;
    const old = after ?? before;
    const isNewest = this.log?.moments[0]?.revision === change && after !== undefined;
    const everything = this.surroundings.link({ at: change, change: undefined });
    return element(
      'div',
      { class: 'actions', whenAdded: showWhole },
      at === undefined &&
        old !== undefined &&
        !isNewest &&
        element(
          'button',
          { onclick: () => onRestore(old.value) },
          after === undefined ? 'Restore deleted value' : 'Restore this value',
        ),
      change !== at &&
        element('a', { class: 'button', href: everything }, 'Browse keys at this revision'),
    );
  }

  private oldestRow({ modRevision, version }: KeyValue): Element {
    const lost = version > 1 ? ` Compaction removed ${countOf(version - 1, 'older version')}.` : '';
    return element(
      'li',
      { key: 'oldest', class: 'oldest' },
      element('b', {}, countText(modRevision)),
      element(
        'span',
        { class: 'gist' },
        `version ${version}; the previous value is compacted.${lost}`,
      ),
    );
  }

  private end(): string {
    const { log, reading } = this;
    if (reading.isBusy) return 'Reading …';
    if (log === undefined) return '';
    if (!log.isComplete) return `History loaded back to revision ${countText(log.knownFrom)}.`;
    if (log.begin === 1) return 'There are no earlier changes.';
    return `History before revision ${countText(log.begin)} has been compacted.`;
  }
}

/** What was opened, by an address too, may stand below what is seen. */
function showWhole(node: HTMLElement): void {
  node.closest('li')?.scrollIntoView({ block: 'nearest' });
}
