// The rows of the key tree, and their keyboard navigation.

import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { KeyRow, TreeRow } from '../../data/key-tree.js';
import type { Preview } from '../../data/previews.js';
import { rangeOfPrefix } from '../../data/store.js';
import { keyText } from '../../format/bytes.js';
import { countOf, countText, sizeText } from '../../format/quantities.js';
import { useApp } from '../../ui/context.js';
import { Button, Empty, ErrorText, LiveBadge } from '../../ui/controls.js';
import { KeyName } from '../../ui/key-name.js';
import type { Listing } from './use-key-tree.js';

const COLUMNS = ['Key', 'Value', 'Size', 'Revision', 'Version'];

export function KeyList({ listing }: { listing: Listing }): VNode {
  const { place, session } = useApp();
  const { tree, previews, error, state, update } = listing;
  const { top } = tree;

  const rowView = (row: TreeRow): VNode => {
    if (row.kind === 'key')
      return (
        <KeyItem key={`key ${row.keyValue.key}`} row={row} preview={previews.of(row.keyValue)} />
      );
    const style = { '--depth': row.depth };
    if (row.kind === 'more') {
      return (
        <li key={`more ${row.level.prefix}`} style={style}>
          <Button class="more" data-row onClick={() => update((signal) => row.level.load(signal))}>
            Show more
          </Button>
        </li>
      );
    }
    const toggle = (): void =>
      update((signal) => (row.isOpen ? tree.closeFolder(row.id) : tree.openFolder(row.id, signal)));
    return (
      <li key={`folder ${row.id}`} style={style}>
        <Button class="folder" data-row aria-expanded={row.isOpen} onClick={toggle}>
          <KeyName name={row.prefix} offset={row.prefix.length - row.name.length} />
          <small>{countText(row.count)}</small>
        </Button>
      </li>
    );
  };

  const noun = session.readable.covers(rangeOfPrefix(tree.prefix)) ? 'key' : 'readable key';
  return (
    <>
      <div class="summary">
        <ErrorText>{error}</ErrorText>
        {top ? (
          <span>
            {countOf(top.count, noun)}
            {top.prefix && ' under '}
            <KeyName name={top.prefix} />
          </span>
        ) : (
          !error && 'Loading…'
        )}
        {top && place.at === undefined && <LiveBadge state={state} />}
        {(error || state === 'Not live') && place.at === undefined && (
          <Button onClick={() => update((signal) => tree.load(signal))}>Refresh</Button>
        )}
      </div>
      {top?.count === 0 &&
        (tree.prefix === '' ? (
          <Empty title="No keys">Keys appear here as a tree, split at each slash.</Empty>
        ) : (
          <Empty title="No key has this prefix">
            To match any part of a key, clear the prefix and use Search.
          </Empty>
        ))}
      {top !== undefined && top.count > 0 && (
        <ul class="tree" onKeyDown={moveFocus}>
          <li class="column-names">
            {COLUMNS.map((name) => (
              <span key={name} class={name.toLowerCase()}>
                {name}
              </span>
            ))}
          </li>
          {tree.rows().map(rowView)}
        </ul>
      )}
    </>
  );
}

function KeyItem({ row, preview }: { row: KeyRow; preview: Preview | undefined }): VNode {
  const { place, link } = useApp();
  const node = useRef<HTMLLIElement>(null);
  const { key } = row.keyValue;
  const { modRevision, version } = preview ?? row.keyValue;
  const isChosen = place.key === key;
  useLayoutEffect(() => {
    if (isChosen) node.current?.scrollIntoView({ block: 'nearest' });
  }, [isChosen]);
  return (
    <li ref={node} style={{ '--depth': row.depth }}>
      <a href={link({ key, change: undefined })} data-row aria-current={isChosen || undefined}>
        <span class="key" title={keyText(key)}>
          {row.name ? <KeyName name={key} offset={key.length - row.name.length} /> : '(this key)'}
        </span>
        <span class="value">{preview?.text}</span>
        <span class="size">{preview && sizeText(preview.sizeBytes)}</span>
        <span class="revision">{countText(modRevision)}</span>
        <span class="version">{countText(version)}</span>
      </a>
    </li>
  );
}

/** Down moves from the filter to the first row. */
export function enterList(event: KeyboardEvent): void {
  if (event.key !== 'ArrowDown') return;
  document.querySelector<HTMLElement>('[data-row]')?.focus();
  event.preventDefault();
}

/** Up, Down, Home and End move between rows. Right and Left expand and collapse a folder. */
export function moveFocus(event: KeyboardEvent): void {
  const target = event.target as HTMLElement;
  const togglesWhen = { ArrowRight: 'false', ArrowLeft: 'true' }[event.key];
  if (target.getAttribute('aria-expanded') === togglesWhen) target.click();
  const rows = [
    ...(event.currentTarget as HTMLElement).querySelectorAll<HTMLElement>('[data-row]'),
  ];
  const index = rows.indexOf(target);
  const next = { ArrowDown: index + 1, ArrowUp: index - 1, Home: 0, End: rows.length - 1 }[
    event.key
  ];
  if (next === undefined) return;
  rows[next]?.focus();
  event.preventDefault();
}
