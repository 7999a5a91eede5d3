// Keys: the list on one side, the chosen key on the other.
//
// The field on top holds the prefix that is looked at: typing searches, and it is the path of where
// one is.

import { keyOfText, keyText } from '../format/bytes.js';
import { type Content, type Element, element } from './element.js';
import { KeyEditor } from './key-editor.js';
import { KeyList } from './key-list.js';
import { KeyPanel } from './key-panel.js';
import type { Page, Surroundings } from './page.js';
import type { Place } from './place.js';

export class KeysPage implements Page {
  private readonly surroundings: Surroundings;
  private readonly list: KeyList;
  private place: Place | undefined;
  private panel: KeyPanel | undefined;
  /** A new key is being written. */
  private creation: KeyEditor | undefined;

  constructor(surroundings: Surroundings) {
    this.surroundings = surroundings;
    this.list = new KeyList(surroundings);
  }

  show(place: Place): void {
    const { prefix, at, key, change } = place;
    this.place = place;
    this.creation = undefined;
    this.list.show(prefix, at);
    if (this.panel?.key !== key || this.panel?.at !== at) {
      this.panel?.leave();
      this.panel = key === undefined ? undefined : new KeyPanel(this.surroundings, { key, at });
    }
    this.panel?.show(change);
  }

  leave(): void {
    this.list.leave();
    this.panel?.leave();
    this.panel = this.creation = undefined;
  }

  private create(): void {
    const { surroundings } = this;
    this.creation = new KeyEditor(surroundings, {
      key: undefined,
      prefix: this.list.top,
      seen: undefined,
      onEnd: (key) => {
        this.creation = undefined;
        if (key !== undefined) surroundings.go({ key, change: undefined });
        surroundings.redraw();
      },
    });
    surroundings.redraw();
  }

  view(): Content {
    const { panel, creation, list } = this;
    const side = creation === undefined ? panel?.view() : creationView(creation);
    return element(
      'div',
      { class: side === undefined ? 'keys' : 'keys with-side' },
      element('section', { class: 'list', key: 'list' }, this.head(), list.view(panel?.key)),
      side,
    );
  }

  private head(): Element {
    const { surroundings, place, list } = this;
    const { prefix = '', at } = place ?? {};
    const search = element('input', {
      class: 'search',
      type: 'search',
      'aria-label': 'Filter by key prefix',
      placeholder: 'Filter by key prefix …  ( / )',
      spellcheck: 'false',
      autocapitalize: 'off',
      autocomplete: 'off',
      value: keyText(prefix),
      oninput: (event: Event) => {
        const typed = (event.currentTarget as HTMLInputElement).value;
        surroundings.go({ prefix: keyOfText(typed) }, { isPassing: true });
      },
    });
    const above = prefix.replace(/[^/]*\/?$/, '');
    const up = {
      class: 'button',
      href: surroundings.link({ prefix: above }),
      title: 'One level up',
    };
    const create = { key: 'create', onclick: () => this.create() };
    return element(
      'header',
      { class: 'list-head' },
      element(
        'div',
        { class: 'row' },
        prefix !== '' && element('a', { ...up, key: 'up' }, '↑'),
        search,
        at === undefined && element('button', create, 'New key'),
      ),
      element('p', { class: 'quiet' }, list.summary()),
    );
  }
}

function creationView(editor: KeyEditor): Element {
  const head = element('header', { class: 'panel-head' }, element('h2', {}, 'Create a key'));
  return element('section', { class: 'panel', key: 'creation' }, head, editor.view());
}
