// Substring search. etcd has no index for it, so the browser scans the prefix at one revision.

import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type KeyValue, rangeOfPrefix } from '../../data/store.js';
import { keyText, visible } from '../../format/bytes.js';
import { countOf, countText } from '../../format/quantities.js';
import { keyLabel } from '../../format/tenant-key.js';
import { isSecret } from '../../format/value-text.js';
import { useApp } from '../../ui/context.js';
import { Button, ErrorText, Field } from '../../ui/controls.js';
import { useTask } from '../../ui/hooks.js';
import { KeyName } from '../../ui/key-name.js';
import { moveFocus } from './key-list.js';

type Excerpt = readonly [before: string, match: string, after: string];

interface Match {
  readonly key: string;
  readonly inKey: Excerpt | undefined;
  readonly inValue: Excerpt | undefined;
}

interface Progress {
  readonly matches: readonly Match[];
  readonly scanned: number;
  readonly total: number;
}

interface Query {
  /** Keys are searched as they are shown, with escapes. */
  readonly keyPattern: RegExp;
  readonly valuePattern: RegExp;
  readonly keysOnly: boolean;
}

const MATCHES_MAX = 500;
const CONTEXT_CHARACTERS = 30;
const UTF8 = new TextDecoder();

function excerptOf(text: string, pattern: RegExp, context: number): Excerpt | undefined {
  const found = pattern.exec(text);
  if (found === null) return undefined;
  const end = found.index + found[0].length;
  return [
    text.slice(Math.max(0, found.index - context), found.index),
    found[0],
    text.slice(end, end + context),
  ];
}

function patternOf(text: string): RegExp {
  return new RegExp(text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'i');
}

function matchOf({ key, value }: KeyValue, { keyPattern, valuePattern }: Query): Match[] {
  const inKey = excerptOf(keyLabel(key).text, keyPattern, Infinity);
  const inValue =
    value.length > 0 ? excerptOf(UTF8.decode(value), valuePattern, CONTEXT_CHARACTERS) : undefined;
  // The stored prefix of a tenant's key is not shown, but can match too.
  if (!inKey && !inValue && !keyPattern.test(keyText(key))) return [];
  return [{ key, inKey, inValue: inValue && !isSecret(value) ? inValue : undefined }];
}

function marked(excerpt: Excerpt): VNode {
  const [before, match, after] = excerpt.map((text) => visible(text.replace(/\s+/g, ' ')));
  return (
    <>
      {before}
      <mark>{match}</mark>
      {after}
    </>
  );
}

function statusText({ matches, scanned, total }: Progress, isBusy: boolean): string {
  if (matches.length > MATCHES_MAX)
    return `Showing the first ${MATCHES_MAX} matches. Narrow the prefix or the text.`;
  const found = countOf(matches.length, 'match', 'matches');
  if (!isBusy && scanned === total) return `${found} in ${countOf(total, 'key')}`;
  return `${isBusy ? 'Searching' : 'Stopped'}: ${found} in ${countText(scanned)} of ${countOf(total, 'key')}`;
}

export function KeySearch(): VNode {
  const { store, place, link, monitor } = useApp();
  const form = useRef<HTMLFormElement>(null);
  const task = useTask<void>();
  const [progress, setProgress] = useState<Progress | undefined>(undefined);
  const [query, setQuery] = useState<Query | undefined>(undefined);
  useLayoutEffect(() => {
    if (!document.activeElement?.matches('input')) form.current?.querySelector('input')?.focus();
  }, []);

  const search = (event: SubmitEvent): void => {
    event.preventDefault();
    const data = new FormData(event.currentTarget as HTMLFormElement);
    const text = String(data.get('text'));
    const keysOnly = !data.has('values');
    setQuery({ keyPattern: patternOf(visible(text)), valuePattern: patternOf(text), keysOnly });
  };

  // It runs again after each action, which may have changed the matches.
  useLayoutEffect(() => {
    if (query === undefined) return;
    const range = { ...rangeOfPrefix(place.prefix), at: place.at, keysOnly: query.keysOnly };
    setProgress(undefined);
    task.start(async (signal) => {
      const matches: Match[] = [];
      let scanned = 0;
      for await (const { keyValues, count } of store.scan({ ...range, signal })) {
        signal.throwIfAborted();
        const total = scanned + count;
        scanned += keyValues.length;
        matches.push(...keyValues.flatMap((keyValue) => matchOf(keyValue, query)));
        setProgress({ matches, scanned, total });
        if (matches.length > MATCHES_MAX) return;
      }
    });
  }, [query, monitor.epoch]);
  return (
    <>
      <form ref={form} class="row finder" onSubmit={search}>
        <input
          name="text"
          type="search"
          aria-label="Text to find"
          placeholder="Text in any part of a key"
          required
        />
        <Field label="Search values" name="values" type="checkbox" />
        <button type="submit">Find</button>
      </form>
      <div class="summary">
        {task.isBusy && <Button onClick={task.cancel}>Cancel</Button>}
        {task.isBusy && (
          <progress
            aria-label="Keys searched"
            value={progress?.scanned ?? 0}
            max={progress?.total || 1}
          />
        )}
        <output>{progress && statusText(progress, task.isBusy)}</output>
        {!task.isBusy && <ErrorText>{task.error}</ErrorText>}
      </div>
      <ul class="matches" onKeyDown={moveFocus}>
        {progress?.matches.slice(0, MATCHES_MAX).map(({ key, inKey, inValue }) => (
          <li key={key}>
            <a
              class="mono"
              data-row
              href={link({ key, change: undefined })}
              aria-current={key === place.key || undefined}
            >
              <KeyName name={key}>{inKey && marked(inKey)}</KeyName>
              {inValue && <small>{marked(inValue)}</small>}
            </a>
          </li>
        ))}
      </ul>
    </>
  );
}
