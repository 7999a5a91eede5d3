// The Keys page: the tree or the search results on one side, and the chosen key on the other.

import type { VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { rangeOfPrefix } from '../../data/store.js';
import { isWritable, useApp } from '../../ui/context.js';
import { Action, Button, Empty } from '../../ui/controls.js';
import { PrefixFilter } from '../../ui/prefix-filter.js';
import { deletePrefix, exportPrefix, rollBack } from './bulk-actions.js';
import { importFile } from './import-dialogs.js';
import { type Draft, KeyEditor } from './key-editor.js';
import { enterList, KeyList } from './key-list.js';
import { KeyPanel } from './key-panel.js';
import { KeySearch } from './key-search.js';
import { duplicate, mayCopy, rename } from './rename-dialogs.js';
import { useKeyTree } from './use-key-tree.js';

export function KeysPage(): VNode {
  const app = useApp();
  const { place, session, link, go, guard } = app;
  const { prefix, key, at } = place;
  const listing = useKeyTree();
  const [draft, setDraft] = useState<Draft | undefined>(undefined);
  const [isSearching, setSearching] = useState(false);
  useLayoutEffect(() => setDraft(undefined), [key, at]);

  const range = rangeOfPrefix(prefix);
  const isReadable = session.readable.clip(range).length > 0;
  const editable = session.writable.clip(range).flatMap((part) => session.readable.clip(part));
  const mayWrite = editable.length > 0 && isWritable(app);
  // Actions start from the prefix that the listed keys share, unless the user may not write there.
  const shared = listing.tree.top?.prefix ?? prefix;
  const writablePrefix = (wanted: string): string =>
    session.writable.covers(rangeOfPrefix(wanted)) ? wanted : editable[0].from;
  const finish = (written?: string): void => {
    setDraft(undefined);
    if (written !== undefined) go({ key: written, change: undefined });
  };
  return (
    <div class={draft || key !== undefined ? 'keys with-side' : 'keys'}>
      <section class="list" aria-label="Key list">
        <header class="list-head">
          <div class="row">
            {prefix !== '' && (
              <a
                class="button"
                href={link({ prefix: prefix.replace(/[^/]*\/?$/, '') })}
                title="One level up"
              >
                ↑ Up
              </a>
            )}
            <PrefixFilter
              aria-label="Filter by key prefix"
              placeholder="Filter by key prefix  ( / )"
              onKeyDown={enterList}
            />
            {mayWrite && (
              <Button
                class="main"
                onClick={() => guard(() => setDraft({ key: writablePrefix(shared), text: '' }))}
              >
                New key
              </Button>
            )}
          </div>
          {isReadable && (
            <div class="actions">
              <Button aria-pressed={isSearching} onClick={() => setSearching(!isSearching)}>
                Search
              </Button>
              <Action dialog={() => exportPrefix(app, prefix)}>Export</Action>
              {mayWrite && <Action dialog={() => importFile(app)}>Import</Action>}
              {editable.length > 0 && session.hasLeader && (
                <Action dialog={() => rollBack(app, writablePrefix(prefix))}>Roll back</Action>
              )}
              {mayWrite && (
                <Action dialog={() => rename(app, writablePrefix(prefix), 'prefix')}>
                  Rename prefix
                </Action>
              )}
              {mayCopy(app) && (
                <Action dialog={() => duplicate(app, prefix, 'prefix')}>Duplicate prefix</Action>
              )}
              {mayWrite && (
                <Action dialog={() => deletePrefix(app, writablePrefix(prefix))}>
                  Delete prefix
                </Action>
              )}
            </div>
          )}
        </header>
        {isReadable &&
          (isSearching ? <KeySearch key={`${at} ${prefix}`} /> : <KeyList listing={listing} />)}
        {!isReadable && (
          <Empty title="No readable keys">
            Your roles have no read permission{prefix && ' under this prefix'}. Ask a user with the
            root role to grant one. <a href="#access">Your permissions</a>
          </Empty>
        )}
      </section>
      {draft && (
        <section class="panel" aria-label="New key">
          <header class="panel-head">
            <h2>Create a key</h2>
          </header>
          <KeyEditor key={draft} draft={draft} isNew onEnd={finish} />
        </section>
      )}
      {!draft && key !== undefined && (
        <KeyPanel key={`${at} ${key}`} name={key} onDuplicate={mayWrite ? setDraft : undefined} />
      )}
    </div>
  );
}
