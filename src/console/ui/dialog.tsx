// The modal dialog of every action: a form, a confirmation, progress, and the error if it fails.

import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { ClusterLabel } from './cluster-label.js';
import { type Dialog, type Form, useApp } from './context.js';
import { Button, ErrorText, Field } from './controls.js';
import { useTask } from './hooks.js';

export function DialogView({ dialog, close }: { dialog: Dialog; close: () => void }): VNode {
  const { monitor, notify, open } = useApp();
  const { title, body, verb, kind, confirmation = '', isWide, run } = dialog;
  const node = useRef<HTMLDialogElement>(null);
  const task = useTask<void>();
  const [progress, report] = useState('');
  const [typed, setTyped] = useState('');

  useLayoutEffect(() => {
    const element = node.current;
    element?.showModal();
    element
      ?.querySelector<HTMLElement>('input:not([type=checkbox], [hidden]), select, .actions button')
      ?.focus();
    if (dialog.isImmediate) element?.querySelector('form')?.requestSubmit();
    // Closing returns the focus to the button that opened the dialog.
    return () => element?.close();
  }, []);

  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (run === undefined) return;
    const data = new FormData(event.currentTarget as HTMLFormElement);
    const form: Form = {
      text: (name) => String(data.get(name) ?? ''),
      file: (name) => data.get(name) as File,
    };
    report('');
    task.start(async (signal) => {
      const result = await run(form, { signal, report }).finally(() => {
        if (kind !== 'read') monitor.refresh();
      });
      if (signal.aborted) return;
      if (typeof result !== 'string' && 'title' in result) {
        // The offer of an undo stays until that has succeeded.
        if (dialog.isImmediate && kind !== 'read') notify('');
        open(result);
      } else {
        close();
        notify(result);
      }
    });
  };

  const cancel = (): void => {
    const text = `Canceled. Requests that were already sent may still take effect. ${progress}`;
    // An undo that was interrupted can be continued.
    if (task.isBusy && kind !== 'read') notify(dialog.isImmediate ? { text, undo: dialog } : text);
    close();
  };

  return (
    <dialog ref={node} class={isWide ? 'wide' : ''} aria-label={title} onCancel={cancel}>
      <form onSubmit={submit}>
        <h2>{title}</h2>
        {run && kind !== 'read' && <ClusterLabel cluster={monitor.cluster} />}
        {typeof body === 'string' ? <p>{body}</p> : body}
        {confirmation && (
          <Field
            label={`Type “${confirmation}” to confirm`}
            name="confirmation"
            onInput={(event) => setTyped(event.currentTarget.value)}
          />
        )}
        {!task.isBusy && <ErrorText>{task.error}</ErrorText>}
        <div class="actions">
          <output class="quiet">{task.isBusy && (progress || 'Working…')}</output>
          <Button onClick={cancel}>{run ? 'Cancel' : 'Close'}</Button>
          {run && (
            <button
              type="submit"
              class={kind === 'destructive' ? 'danger' : 'main'}
              disabled={task.isBusy || typed !== confirmation}
              // The second half of a double click must not confirm the next step.
              onClick={(event) => event.detail > 1 && event.preventDefault()}
            >
              {verb}
            </button>
          )}
        </div>
      </form>
    </dialog>
  );
}
