// One key: its value, what is known about it, and its history; seen as it is, it follows every
// change.

import { keyText } from '../format/bytes.js';
import { type Content, type Element, element } from './element.js';
import { follow } from '../data/following.js';
import { editComplaint, KeyEditor } from './key-editor.js';
import { KeyHistory } from './key-history.js';
import { LeaseClock, type LeaseTime, leaseText, readLease } from './lease-times.js';
import { hexOf } from './members.js';
import { Loading, type Surroundings } from './page.js';
import { countText, sizeText } from '../format/quantities.js';
import { agoText, clockText } from '../data/revision-times.js';
import type { KeyValue } from '../data/store.js';
import { ValueView } from './value-view.js';

export interface KeyPanelOptions {
  readonly key: string;
  readonly at: number | undefined;
}

export class KeyPanel {
  readonly key: string;
  readonly at: number | undefined;
  private readonly surroundings: Surroundings;
  private readonly reading: Loading;
  private readonly writing: Loading;
  private readonly history: KeyHistory;
  private readonly value: ValueView;
  private editor: KeyEditor | undefined;
  private hasLooked = false;
  private current: KeyValue | undefined;
  private unfollow = (): void => undefined;
  private readonly leaseClock: LeaseClock;
  private lease: LeaseTime | undefined;

  constructor(surroundings: Surroundings, { key, at }: KeyPanelOptions) {
    this.surroundings = surroundings;
    this.key = key;
    this.at = at;
    this.reading = new Loading(surroundings);
    this.writing = new Loading(surroundings);
    this.value = new ValueView(surroundings);
    this.history = new KeyHistory(surroundings, {
      key,
      at,
      onRestore: (value) => this.write(value),
    });
    this.leaseClock = new LeaseClock(surroundings, (signal) => this.readLease(signal));
    this.reading.start((signal) => this.read(signal));
  }

  private async read(signal: AbortSignal): Promise<void> {
    const { key, at } = this;
    const { store } = this.surroundings;
    const { keyValues, revision } = await store.range({ from: key, at, signal });
    this.current = keyValues[0];
    this.hasLooked = true;
    this.history.begin(revision);
    if (at !== undefined) return;
    this.followLease();
    this.unfollow = follow(
      store.gateway,
      { from: key, startRevision: revision + 1 },
      {
        onChanges: (changes) => {
          this.current = changes.at(-1)?.current;
          this.history.add(changes);
          this.followLease();
          this.surroundings.redraw();
        },
      },
    );
  }

  /** A key that may go by itself has a clock. */
  private followLease(): void {
    if (this.current?.lease === undefined) this.leaseClock.stop();
    else this.leaseClock.start();
  }

  private async readLease(signal: AbortSignal): Promise<void> {
    const id = this.current?.lease;
    const { gateway } = this.surroundings.store;
    this.lease = id === undefined ? undefined : await readLease(gateway, id, signal);
  }

  /** `change`: the one of its history that is looked at. */
  show(change: number | undefined): void {
    this.history.show(change);
  }

  leave(): void {
    this.reading.stop();
    this.history.leave();
    this.leaseClock.stop();
    this.unfollow();
  }

  // --------------------------------------------------------------------------------------- changes

  /** undefined: it is deleted. What is written comes back as a change. */
  private write(value: Uint8Array | undefined): void {
    const { key, current: seen } = this;
    this.writing.start(async () => {
      const result = await this.surroundings.store.write({ key, value, seen });
      if (result.kind === 'conflict') {
        throw new Error(
          'Another client modified this key. Nothing was written; review it and retry.',
        );
      }
    });
    this.surroundings.redraw();
  }

  private edit(): void {
    this.editor = new KeyEditor(this.surroundings, {
      key: this.key,
      seen: this.current,
      onEnd: () => {
        this.editor = undefined;
        this.surroundings.redraw();
      },
    });
    this.surroundings.redraw();
  }

  private askToDelete(): void {
    this.surroundings.ask({
      title: keyText(this.key),
      words:
        'Delete this key? Watchers are notified immediately. Its previous values remain in ' +
        'the history until compaction.',
      verb: 'Delete key',
      act: () => this.write(undefined),
    });
  }

  // ------------------------------------------------------------------------------------------ view

  view(): Element {
    return element(
      'section',
      { class: 'panel', key: `panel ${this.key}` },
      this.head(),
      this.body(),
      this.hasLooked && this.history.view(),
    );
  }

  private head(): Element {
    const close = this.surroundings.link({ key: undefined, change: undefined });
    return element(
      'header',
      { class: 'panel-head' },
      element('h2', {}, keyText(this.key)),
      this.at === undefined && this.hasLooked && this.editor === undefined && this.actions(),
      element('a', { class: 'button', href: close, title: 'Close (Esc)', 'data-close': true }, '×'),
    );
  }

  private actions(): Content {
    const { current } = this;
    const complaint = editComplaint(current?.value ?? new Uint8Array());
    const attributes = { disabled: complaint !== '', title: complaint || undefined };
    return [
      element(
        'button',
        { ...attributes, key: 'edit', onclick: () => this.edit() },
        current === undefined ? 'Create' : 'Edit',
      ),
      current !== undefined &&
        element('button', { key: 'delete', onclick: () => this.askToDelete() }, 'Delete'),
    ];
  }

  private body(): Content {
    const { reading, writing, current, editor } = this;
    const complaint = reading.complaint || writing.complaint;
    return [
      complaint !== '' && element('p', { class: 'complaint', key: 'complaint' }, complaint),
      editor?.view(),
      !this.hasLooked &&
        reading.isBusy &&
        element('p', { class: 'quiet', key: 'busy' }, 'Reading …'),
      this.hasLooked && editor === undefined && this.content(current),
    ];
  }

  private content(current: KeyValue | undefined): Content {
    if (current !== undefined) {
      const complaint = this.at === undefined ? editComplaint(current.value) : '';
      return [
        this.facts(current),
        this.value.view(current.value),
        complaint !== '' && element('p', { class: 'quiet', key: 'not edited' }, complaint),
      ];
    }
    const words =
      this.at === undefined ? 'Key not found.' : 'The key did not exist at this revision.';
    return element('p', { class: 'quiet', key: 'nothing' }, words);
  }

  private facts(current: KeyValue): Element {
    const { value, modRevision, createRevision, version, lease } = current;
    const { times } = this.surroundings;
    const [changed, created] = [modRevision, createRevision].map((revision) => times.of(revision));
    const writer = this.value.writer(value);
    const facts: [string, string | undefined, string?][] = [
      ['Changed', changed && agoText(changed), changed && clockText(changed)],
      ['By', writer?.name, writer?.time],
      ['Created', created && agoText(created), created && clockText(created)],
      ['Revision', countText(modRevision)],
      ['Version', countText(version)],
      ['Size', sizeText(value.length)],
      [
        'Lease',
        lease && (this.lease ? leaseText(this.lease) : hexOf(lease)),
        lease && hexOf(lease),
      ],
    ];
    return element(
      'dl',
      { class: 'facts', key: 'facts' },
      facts.map(
        ([name, text, title]) =>
          text !== undefined &&
          element('div', { title }, element('dt', {}, name), element('dd', {}, text)),
      ),
    );
  }
}
