// The dialogs behind Undo: the progress of the restore, and the keys that it skipped.

import type { VNode } from 'preact';
import { EtcdError, hasReason } from '../../../client/calls/etcd-error.js';
import { explain } from '../../data/gateway.js';
import type { KeyValue } from '../../data/store.js';
import { findDelete, Restoration, type Skipped } from '../../data/undo.js';
import { keyText } from '../../format/bytes.js';
import { countOf, countText } from '../../format/quantities.js';
import type { App, Dialog, Notice } from '../../ui/context.js';

const UNDO = {
  body: 'Keys get their previous values and leases. A key that exists again is not overwritten.',
  verb: 'Undo',
  isImmediate: true,
};

const UNKNOWN_OUTCOMES = ['Canceled', 'Unknown', 'DeadlineExceeded', 'Internal', 'Unavailable'];
const RESTORED = 'Nothing was written: the cluster was restored after the delete.';

/** Awaits the attempts of one delete, and offers `undo` if the outcome of one is unknown. */
export class DeleteAttempts {
  private readonly app: App;
  private readonly undo: Dialog;
  private isUnconfirmed = false;

  constructor(app: App, undo: Dialog) {
    this.app = app;
    this.undo = undo;
  }

  await<Result>(request: Promise<Result>): Promise<Result> {
    return request.catch((error) => {
      if (!(error instanceof EtcdError) || UNKNOWN_OUTCOMES.includes(error.codeName)) {
        this.isUnconfirmed = true;
        this.app.notify({ text: 'The delete may have been applied.', undo: this.undo });
      }
      throw error;
    });
  }

  /** For an attempt that found nothing to delete. Another client's delete is not to be undone. */
  alreadyDeleted(text: string): Notice {
    return this.isUnconfirmed ? { text, undo: this.undo } : text;
  }
}

/** For a delete without a response. `witness` is one of its keys, as the preview at `revision` saw it. */
export function undoUnconfirmedDelete(
  app: App,
  preview: { prefix: string; revision: number; witness: KeyValue },
): Dialog {
  return {
    ...UNDO,
    title: 'Undo the delete',
    run: async (form, task) => {
      const found = await findDelete(app.store, preview, task.signal);
      if (found === undefined) return 'Nothing was written: the delete was not applied.';
      return (await undoPrefixDelete(app, found).run?.(form, task)) ?? '';
    },
  };
}

/** The value is in memory, so this also works after a compaction. */
export function undoKeyDelete({ store }: App, deleted: KeyValue): Dialog {
  return {
    ...UNDO,
    title: `Undo the delete of ${keyText(deleted.key)}`,
    run: async (_form, { signal }) => {
      const work = new Restoration(store, signal);
      await work.restore([deleted]);
      if (work.restored > 0) return `Restored ${keyText(deleted.key)}.`;
      return skippedDialog('The key was not restored', work);
    },
  };
}

/** The values are read from the history. `revision` is the last one that has the keys. */
export function undoPrefixDelete(
  { store, monitor }: App,
  { prefix, revision, count }: { prefix: string; revision: number; count: number },
): Dialog {
  return {
    ...UNDO,
    title: `Undo the delete of ${countOf(count, 'key')}`,
    body: `${UNDO.body} If this tab closes, roll the prefix back to revision ${revision}.`,
    run: async (_form, { signal, report }) => {
      const work = new Restoration(store, signal);
      const progress = (): string =>
        `Restored ${countText(work.restored)} of ${countOf(count, 'key')}`;
      try {
        if (!(await work.restorePrefix(prefix, revision, () => report(progress()))))
          return RESTORED;
      } catch (error) {
        if (hasReason(error, 'compacted')) {
          throw new Error(
            `Revision ${revision}, which had the deleted values, has been compacted. ${progress()}. With a continuous backup, use etcdctl rollback --from-backup.`,
          );
        }
        monitor.handle(error);
        throw new Error(`${progress()}; it is safe to repeat the undo. ${explain(error)}`);
      }
      if (work.restored === count) return `Restored ${countOf(count, 'key')}.`;
      return skippedDialog(progress(), work);
    },
  };
}

function skippedDialog(title: string, { written, expired }: Restoration): Dialog {
  const verb = written.count === 1 ? 'was' : 'were';
  return {
    title,
    body: (
      <>
        <SkippedKeys skipped={written} reason={`that ${verb} written after the delete.`} />
        <SkippedKeys
          skipped={expired}
          reason="whose lease expired or was revoked. A key's history can restore its value without the lease."
        />
      </>
    ),
  };
}

function SkippedKeys({ skipped, reason }: { skipped: Skipped; reason: string }): VNode | null {
  const { count, keys } = skipped;
  if (count === 0) return null;
  return (
    <div class="warning">
      <p>
        Skipped {countOf(count, 'key')} {reason}
      </p>
      <ul class="mono">
        {keys.map((key) => (
          <li key={key}>{keyText(key)}</li>
        ))}
      </ul>
      {count > keys.length && <p>and {countOf(count - keys.length, 'more key')}</p>}
    </div>
  );
}
