// The rows of a key tree, and how the keyboard goes through them.

import { keyText } from '../format/bytes.js';
import { type Element, element } from './element.js';
import type { FolderRow, KeyRow, MoreRow, TreeRow } from '../data/key-tree.js';
import type { Preview } from '../data/previews.js';
import { countText, sizeText } from '../format/quantities.js';

export interface TreeViewOptions {
  /** The key that is looked at. */
  readonly chosen: string | undefined;
  /** The address of a key. */
  readonly link: (key: string) => string;
  readonly previewOf: (row: KeyRow) => Preview | undefined;
  readonly onToggle: (row: FolderRow) => void;
  readonly onMore: (row: MoreRow) => void;
}

export function treeView(rows: readonly TreeRow[], options: TreeViewOptions): Element {
  const names = ['Key', 'Value', 'Size', 'Revision', 'Version'];
  const head = names.map((name) => element('span', { class: name.toLowerCase() }, name));
  return element(
    'ul',
    { class: 'tree', onkeydown: moveFocus },
    rows.length > 0 && element('li', { class: 'quiet', key: 'head' }, head),
    rows.map((row) => {
      if (row.kind === 'folder') return folderView(row, options);
      return row.kind === 'key' ? keyView(row, options) : moreView(row, options);
    }),
  );
}

function folderView(row: FolderRow, { onToggle }: TreeViewOptions): Element {
  const { id, name, depth, count, isOpen } = row;
  const button = element(
    'button',
    {
      class: 'folder',
      'aria-expanded': String(isOpen),
      onclick: () => onToggle(row),
      'data-row': true,
    },
    keyText(name),
    element('small', {}, countText(count)),
  );
  const attributes = { key: `folder ${id}`, class: 'whole', style: { '--depth': depth } };
  return element('li', attributes, element('span', { class: 'key' }, button));
}

function keyView(row: KeyRow, { chosen, link, previewOf }: TreeViewOptions): Element {
  const { keyValue, name, depth } = row;
  const { key } = keyValue;
  const preview = previewOf(row);
  const { modRevision, version } = preview ?? keyValue;
  return element(
    'li',
    { key: `key ${key}`, class: chosen === key ? 'chosen' : '', style: { '--depth': depth } },
    element(
      'a',
      { href: link(key), 'data-row': true },
      element('span', { class: 'key' }, name === '' ? '(this key)' : keyText(name)),
      element('span', { class: 'value' }, preview?.text ?? ''),
      element('span', { class: 'size' }, preview === undefined ? '' : sizeText(preview.sizeBytes)),
      element('span', { class: 'revision' }, countText(modRevision)),
      element('span', { class: 'version' }, countText(version)),
    ),
  );
}

function moreView(row: MoreRow, { onMore }: TreeViewOptions): Element {
  const { level, depth } = row;
  const attributes = { key: `more ${level.prefix}`, class: 'whole', style: { '--depth': depth } };
  const button = element('button', { onclick: () => onMore(row), 'data-row': true }, 'Show more');
  return element('li', attributes, element('span', { class: 'key' }, button));
}

const STEPS: Readonly<Record<string, number>> = { ArrowDown: 1, ArrowUp: -1 };

/** Arrows go from row to row; left and right close and open a folder. */
function moveFocus(event: Event): void {
  const { key, currentTarget, target } = event as KeyboardEvent;
  if (!(currentTarget instanceof HTMLElement && target instanceof HTMLElement)) return;
  const expanded = target.getAttribute('aria-expanded');
  const wanted = { ArrowRight: 'false', ArrowLeft: 'true' }[key];
  if (expanded !== null && expanded === wanted) target.click();
  const step = STEPS[key];
  if (step === undefined) return;
  const rows = [...currentTarget.querySelectorAll<HTMLElement>('[data-row]')];
  rows[rows.indexOf(target) + step]?.focus();
  event.preventDefault();
}
