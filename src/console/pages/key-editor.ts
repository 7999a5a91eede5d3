// A value being written: what will change is seen while typing, and what somebody else has written
// meanwhile is never overwritten unseen.

import { encodeText, keyOfText, keyText } from '../format/bytes.js';
import { diffView } from './diff-view.js';
import { type Content, type Element, element } from './element.js';
import { indentJson } from '../format/json-text.js';
import { Loading, type Surroundings } from './page.js';
import type { KeyValue } from '../data/store.js';
import { plainText, valueTexts } from '../format/value-text.js';

export interface KeyEditorOptions {
  /** undefined: a new key, whose name is typed, too. */
  readonly key: string | undefined;
  /** How a new name begins. */
  readonly prefix?: string;
  readonly seen: KeyValue | undefined;
  /** `key`: it was written; undefined: it was given up. */
  readonly onEnd: (key: string | undefined) => void;
}

const DIFF_BYTES_MAX = 262_144;

/** Why a value cannot be edited here; '': it can. */
export function editComplaint(value: Uint8Array): string {
  const text = plainText(value);
  if (text === undefined) {
    const { kind } = valueTexts(value);
    return kind === undefined
      ? 'Binary values cannot be edited here.'
      : `Use kubectl to edit this ${kind}.`;
  }
  // A field of a page has one kind of line end: it would change the others.
  return /\r/.test(text) ? 'Editing this value here would drop its carriage returns (\\r).' : '';
}

export class KeyEditor {
  private readonly surroundings: Surroundings;
  private readonly options: KeyEditorOptions;
  private readonly writing: Loading;
  private name: string;
  private text: string;
  /** What the text is compared with, and may replace. */
  private seen: KeyValue | undefined;
  private isConflict = false;

  constructor(surroundings: Surroundings, options: KeyEditorOptions) {
    const { key, prefix = '', seen } = options;
    this.surroundings = surroundings;
    this.options = options;
    this.writing = new Loading(surroundings);
    this.name = keyText(key ?? prefix);
    this.seen = seen;
    this.text = plainText(seen?.value ?? new Uint8Array()) ?? '';
  }

  private write(): void {
    const key = this.options.key ?? keyOfText(this.name);
    const value = encodeText(this.text);
    this.writing.start(async () => {
      const result = await this.surroundings.store.write({ key, value, seen: this.seen });
      if (result.kind === 'written') this.options.onEnd(key);
      else {
        this.isConflict = true;
        this.seen = result.current;
      }
    });
    this.surroundings.redraw();
  }

  view(): Element {
    const isNew = this.options.key === undefined;
    const press = (event: KeyboardEvent): void => {
      if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
      event.preventDefault();
      this.write();
    };
    return element(
      'form',
      { class: 'editor', key: 'editor', onkeydown: press, onsubmit: prevent },
      isNew && this.nameField(),
      this.isConflict && element('p', { class: 'warning', key: 'conflict' }, this.conflict()),
      this.field(isNew),
      this.preview(),
      this.actions(isNew),
    );
  }

  private nameField(): Element {
    return element('input', {
      key: 'name',
      class: 'search',
      'aria-label': 'Key',
      placeholder: 'Key',
      spellcheck: 'false',
      value: this.name,
      whenAdded: (node: HTMLInputElement) => node.focus(),
      oninput: (event: Event) => {
        this.name = (event.currentTarget as HTMLInputElement).value;
        this.surroundings.redraw();
      },
    });
  }

  private field(isNew: boolean): Element {
    return element('textarea', {
      key: 'value',
      'aria-label': 'Value',
      placeholder: 'Value',
      spellcheck: 'false',
      rows: Math.min(24, Math.max(4, this.text.split('\n').length + 1)),
      value: this.text,
      whenAdded: (node: HTMLTextAreaElement) => {
        if (!isNew) node.focus();
      },
      oninput: (event: Event) => {
        this.text = (event.currentTarget as HTMLTextAreaElement).value;
        this.surroundings.redraw();
      },
    });
  }

  private conflict(): string {
    if (this.options.key === undefined) {
      return 'This key already exists. Nothing was written; the diff below shows what would change.';
    }
    return this.seen === undefined
      ? 'Another client deleted this key. Nothing was written.'
      : 'Another client modified this key. Nothing was written; the diff below is against its ' +
          'current value.';
  }

  private preview(): Content {
    const { seen, text } = this;
    if (seen === undefined || seen.value.length > DIFF_BYTES_MAX) return undefined;
    const value = encodeText(text);
    const isSame = plainText(seen.value) === text;
    return element('div', { key: 'preview' }, isSame ? undefined : diffView(seen.value, value));
  }

  private actions(isNew: boolean): Element {
    const { writing, text, seen } = this;
    const isSame = seen !== undefined && plainText(seen.value) === text;
    const hasName = !isNew || this.name !== '';
    const json = indentJson(text);
    const format = (): void => {
      this.text = json ?? text;
      this.surroundings.redraw();
    };
    const wasJson = seen !== undefined && valueTexts(seen.value).formats.includes('json');
    const verb = this.isConflict ? 'Put and overwrite' : isNew ? 'Put new key' : 'Put';
    const attributes = { class: 'main', disabled: writing.isBusy || isSame || !hasName };
    return element(
      'div',
      { class: 'actions', key: 'actions' },
      element('button', { ...attributes, type: 'button', onclick: () => this.write() }, verb),
      element('button', { type: 'button', onclick: () => this.options.onEnd(undefined) }, 'Cancel'),
      json !== undefined &&
        json !== text &&
        element('button', { type: 'button', onclick: format }, 'Format JSON'),
      element('span', { class: 'complaint' }, writing.complaint),
      wasJson &&
        json === undefined &&
        element('span', { class: 'complaint' }, 'The value is no longer valid JSON.'),
    );
  }
}

function prevent(event: Event): void {
  event.preventDefault();
}
