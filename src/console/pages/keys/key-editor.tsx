// Edits or creates a key. It shows the diff while typing, and never overwrites an unseen change.

import type { VNode } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { grantLease } from '../../data/leases.js';
import type { KeyValue, WriteResult } from '../../data/store.js';
import { encodeText, keyText } from '../../format/bytes.js';
import { indentJson } from '../../format/json-text.js';
import { typedKey } from '../../format/typed-key.js';
import { plainText, valueTexts } from '../../format/value-text.js';
import { CodeEditor, Diff } from '../../ui/code.js';
import { useApp } from '../../ui/context.js';
import { Button, ErrorText, Field } from '../../ui/controls.js';
import { useTask } from '../../ui/hooks.js';
import { useSyntaxWarning } from './use-syntax-warning.js';

export interface Draft {
  readonly key: string;
  readonly text: string;
  /** The version that the edit starts from. */
  readonly seen?: KeyValue;
  /** It duplicates a key that has a lease. */
  readonly isLeasedCopy?: boolean;
}

interface EditorProps {
  readonly draft: Draft;
  /** The key's name and TTL can be edited too. */
  readonly isNew?: boolean;
  /** Receives the key if it was written. */
  readonly onEnd: (key?: string) => void;
}

const DIFF_BYTES_MAX = 262_144;

/** Why a value cannot be edited as text, or ''. */
export function whyNotEditable(value: Uint8Array): string {
  const text = plainText(value);
  // A textarea normalizes line endings.
  if (text !== undefined)
    return text.includes('\r')
      ? 'Editing this value here would drop its carriage returns (\\r).'
      : '';
  const { kind } = valueTexts(value);
  return kind ? `Use kubectl to edit this ${kind}.` : 'Binary values cannot be edited here.';
}

function conflictText({ seen }: Draft, isNew: boolean, current: KeyValue | undefined): string {
  if (current === undefined) {
    return seen?.lease
      ? 'This key was deleted, or its lease has ended. Nothing was written. A put now creates a key that never expires.'
      : 'Another client deleted this key. Nothing was written.';
  }
  const cause = isNew ? 'This key already exists' : 'Another client modified this key';
  const diff =
    current.value.length <= DIFF_BYTES_MAX
      ? 'the diff below is against its current value'
      : 'its current value is too large for a diff, so review it in another tab';
  const lease = isNew && current.lease ? ' It has a lease, which a TTL would replace.' : '';
  return `${cause}. Nothing was written; ${diff}.${lease}`;
}

export function KeyEditor({ draft, isNew = false, onEnd }: EditorProps): VNode {
  const { store, gateway, session, monitor, isDirty, guard } = useApp();
  const form = useRef<HTMLFormElement>(null);
  const task = useTask<void>();
  /** The texts of the puts that failed. One may have been applied, with its response lost. */
  const unconfirmed = useRef(new Set<string | undefined>());
  const [name, setName] = useState(keyText(draft.key));
  const [text, setText] = useState(draft.text);
  const [conflict, setConflict] = useState<{ key: string; current?: KeyValue } | undefined>(
    undefined,
  );
  const key = typedKey(name, draft.key);
  const isConflict = conflict?.key === key;
  const seen = isConflict ? conflict.current : draft.seen;
  const value = useMemo(() => encodeText(text), [text]);
  const json = useMemo(() => indentJson(text), [text]);
  const warning = useSyntaxWarning({ key, original: draft.text, text, isJson: json !== undefined });
  const isSame = seen !== undefined && plainText(seen.value) === text;
  const isDisabled = task.isBusy || (isSame && !isNew) || !session.hasLeader;

  useLayoutEffect(() => form.current?.querySelector<HTMLElement>('input, textarea')?.focus(), []);
  useLayoutEffect(() => {
    isDirty.current = text !== draft.text || key !== draft.key;
    return () => {
      isDirty.current = false;
    };
  }, [text, key]);

  const put = (): void => {
    if (isDisabled || !form.current?.reportValidity()) return;
    const ttl = Number(new FormData(form.current).get('ttl'));
    task.start(async (signal) => {
      if (!session.writable.covers({ from: key }))
        throw new Error('You have no write permission for this key.');
      const lease = ttl > 0 ? await grantLease(gateway, ttl) : undefined;
      const write = (expected: KeyValue | undefined): Promise<WriteResult> =>
        store.write({ key, value, seen: expected, lease }).catch((error) => {
          unconfirmed.current.add(text);
          throw error;
        });
      let result = await write(seen);
      const current = result.kind === 'conflict' ? result.current : undefined;
      if (current && unconfirmed.current.has(plainText(current.value)))
        result = await write(current);
      if (result.kind === 'conflict') {
        if (lease !== undefined) await gateway.call('lease/revoke', { ID: lease });
        setConflict({ key, current: result.current });
      } else if (!signal.aborted) {
        isDirty.current = false;
        onEnd(key);
        monitor.refresh();
      }
    });
  };
  // Only a separate click overwrites, not a repeated key or the second half of a double click.
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (!isConflict) put();
  };
  const submitOnShortcut = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    form.current?.requestSubmit();
  };
  return (
    <form ref={form} class="editor" onSubmit={submit} onKeyDown={submitOnShortcut}>
      {isNew && (
        <div class="row">
          <Field
            label="Key"
            name="key"
            class="mono"
            value={name}
            onInput={(event) => setName(event.currentTarget.value)}
            required
          />
          <Field
            label="TTL in seconds"
            name="ttl"
            type="number"
            min={1}
            max={9_000_000_000}
            placeholder="No expiry"
          />
        </div>
      )}
      {draft.isLeasedCopy && (
        <p class="warning">
          The original has a lease. Without a TTL, this duplicate never expires.
        </p>
      )}
      {isConflict && (
        <p class="warning" role="alert">
          {conflictText(draft, isNew, seen)}
        </p>
      )}
      <CodeEditor text={text} onInput={setText} />
      {seen && !isSame && seen.value.length <= DIFF_BYTES_MAX && (
        <Diff before={seen.value} after={value} />
      )}
      <div class="actions">
        {isConflict ? (
          <Button
            class="danger"
            disabled={isDisabled}
            onClick={({ detail }) => detail > 1 || put()}
          >
            {seen === undefined && draft.seen?.lease ? 'Put without a lease' : 'Put and overwrite'}
          </Button>
        ) : (
          <button type="submit" class="main" title="Ctrl+Enter" disabled={isDisabled}>
            {isNew ? 'Put new key' : 'Put'}
          </button>
        )}
        <Button data-close onClick={() => guard(() => onEnd())}>
          Cancel
        </Button>
        {json !== undefined && json !== text && (
          <Button onClick={() => setText(json)}>Format JSON</Button>
        )}
        <ErrorText>{task.error}</ErrorText>
        <ErrorText>{warning}</ErrorText>
      </div>
    </form>
  );
}
