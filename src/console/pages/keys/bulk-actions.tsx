// The dialogs that act on many keys. Each one that writes shows a preview first.

import type { VNode } from 'preact';
import { exceedsQuota } from '../../../client/calls/etcd-error.js';
import { isLeased } from '../../../client/admin/lease-rule.js';
import {
  applyRollback,
  planRollback,
  type RollbackChange,
  type RollbackPlan,
} from '../../../client/admin/rollback.js';
import {
  CompareResult,
  CompareTarget,
  newCompare,
  newDeleteRangeRequest,
  newRequestOp,
} from '../../../wire/gen/etcdserverpb.js';
import { kvMethods } from '../../../wire/gen/methods.js';
import { explain } from '../../data/gateway.js';
import { type RangeAnswer, rangeOfPrefix } from '../../data/store.js';
import { refuseOrphans } from '../../data/tenant-keys.js';
import { exportKeys } from '../../data/transfer.js';
import { bytesOf, latin1Of } from '../../../format/byte-text.js';
import { keyText } from '../../format/bytes.js';
import { countOf, countText } from '../../format/quantities.js';
import { typedKey } from '../../format/typed-key.js';
import type { App, Dialog } from '../../ui/context.js';
import { Field } from '../../ui/controls.js';
import { download } from '../../ui/copy.js';
import { LeaseChoice, PREVIEW_KEYS, Preview, totalsText } from './preview.js';
import { DeleteAttempts, undoPrefixDelete, undoUnconfirmedDelete } from './undo-dialogs.js';

function prefixField(prefix: string): VNode {
  return (
    <Field
      label="Prefix"
      name="prefix"
      class="mono"
      placeholder="All keys"
      defaultValue={keyText(prefix)}
    />
  );
}

function scopeText(prefix: string): string {
  return prefix === '' ? 'in the whole keyspace' : `under ${keyText(prefix)}`;
}

function requirePermission({ session }: App, prefix: string): void {
  const range = rangeOfPrefix(prefix);
  if (session.readable.covers(range) && session.writable.covers(range)) return;
  throw new Error(`You need read and write permission for all keys ${scopeText(prefix)}.`);
}

export function exportPrefix({ store, place }: App, initial: string): Dialog {
  return {
    title: place.at ? `Export keys at revision ${countText(place.at)}` : 'Export keys',
    body: (
      <>
        <p>
          Downloads the keys that you may read, with their values and TTLs, as JSON Lines. The
          console and <code>etcdctl import</code> read this file.
        </p>
        {prefixField(initial)}
      </>
    ),
    verb: 'Export',
    kind: 'read',
    run: async (form, task) => {
      const { file, count, revision } = await exportKeys(
        store,
        typedKey(form.text('prefix'), initial),
        place.at,
        task,
      );
      download(file, `etcd-export-${revision}.jsonl`);
      return `Exported ${countOf(count, 'key')} at revision ${countText(revision)}.`;
    },
  };
}

export function deletePrefix(app: App, initial: string): Dialog {
  return {
    title: 'Delete keys by prefix',
    body: prefixField(initial),
    verb: 'Preview',
    kind: 'read',
    run: async (form, { signal }) => {
      const prefix = typedKey(form.text('prefix'), initial);
      requirePermission(app, prefix);
      const found = await app.store.range({
        ...rangeOfPrefix(prefix),
        keysOnly: true,
        limit: PREVIEW_KEYS,
        signal,
      });
      if (found.count === 0) throw new Error(`There are no keys ${scopeText(prefix)}.`);
      return confirmDeletion(app, prefix, found);
    },
  };
}

function confirmDeletion(
  app: App,
  prefix: string,
  { keyValues, count, revision }: RangeAnswer,
): Dialog {
  const { from, end } = rangeOfPrefix(prefix);
  const range = { key: from, rangeEnd: end };
  const isUnchanged = newCompare({
    ...range,
    target: CompareTarget.mod,
    result: CompareResult.less,
    modRevision: revision + 1,
  });
  const unconfirmed = undoUnconfirmedDelete(app, { prefix, revision, witness: keyValues[0] });
  const attempts = new DeleteAttempts(app, unconfirmed);
  return {
    title: `Delete ${countOf(count, 'key')} ${scopeText(prefix)}`,
    body: (
      <>
        <Preview changes={keyValues.map(({ key }) => ({ action: 'delete', key }))} total={count} />
        <Field
          label="Also delete keys that are written after this preview"
          name="force"
          type="checkbox"
        />
      </>
    ),
    confirmation: keyText(prefix) || 'all keys',
    verb: 'Delete keys',
    kind: 'destructive',
    isWide: true,
    run: async (form, { signal }) => {
      const request = {
        compare: form.text('force') ? [] : [isUnchanged],
        success: [newRequestOp({ requestDeleteRange: newDeleteRangeRequest(range) })],
      };
      const { succeeded, responses, header } = await attempts.await(
        app.gateway.client.once(kvMethods.txn, request, signal),
      );
      if (!succeeded)
        throw new Error(
          'Keys were written under this prefix after the preview. Nothing was deleted. Cancel and preview again.',
        );
      const deleted = responses[0].responseDeleteRange?.deleted ?? 0;
      if (deleted === 0) return attempts.alreadyDeleted('The keys were already deleted.');
      const last = (header?.revision ?? 0) - 1;
      return {
        text: `Deleted ${countOf(deleted, 'key')} ${scopeText(prefix)} after revision ${last}.`,
        undo: undoPrefixDelete(app, { prefix, revision: last, count: deleted }),
      };
    },
  };
}

export function rollBack(app: App, initial: string): Dialog {
  return {
    title: 'Roll back a prefix',
    body: (
      <>
        <p>
          Puts the keys back to their state at an earlier revision, and deletes the keys created
          since.
        </p>
        {prefixField(initial)}
        <Field
          label="Revision"
          name="revision"
          type="number"
          min={1}
          defaultValue={app.place.at}
          hint="The last good revision. The Changes page helps to find it."
          required
        />
      </>
    ),
    verb: 'Preview',
    kind: 'read',
    run: async (form, { signal, report }) => {
      const prefix = typedKey(form.text('prefix'), initial);
      const revision = Number(form.text('revision'));
      requirePermission(app, prefix);
      const onProgress = (keys: number): void => {
        if (keys % 1000 === 0) report(`Compared ${countOf(keys, 'key')}`);
      };
      const plan = await planRollback(app.gateway.client, { prefix: bytesOf(prefix) }, revision, {
        signal,
        onProgress,
      }).catch((error) => {
        if (error.reason !== 'compacted') throw error;
        throw new Error(
          `${explain(error)} With a continuous backup, use etcdctl rollback --from-backup.`,
        );
      });
      const puts = plan.changes.filter(({ target }) => target !== undefined);
      if (app.session.isRoot) await refuseOrphans(app.gateway, puts, signal);
      return confirmRollback(app, plan, `${scopeText(prefix)} to revision ${countText(revision)}`);
    },
  };
}

function rollbackPreview(changes: readonly RollbackChange[], isSkipped = false): VNode {
  const shown = changes.slice(0, PREVIEW_KEYS).map(({ action, keyBytes, current, target }) => ({
    action,
    key: latin1Of(keyBytes),
    before: current?.value,
    after: target?.value,
  }));
  return <Preview changes={shown} total={changes.length} isSkipped={isSkipped} />;
}

function confirmRollback({ gateway, go }: App, plan: RollbackPlan, scope: string): Dialog {
  const { changes, expired, unchanged } = plan;
  const skipped =
    expired.length > 0
      ? ` Skipping ${countOf(expired.length, 'key')} whose lease expired or was revoked.`
      : '';
  const totals = totalsText(changes, unchanged) + skipped;
  if (changes.length === 0) return { title: 'Nothing to roll back', body: totals };
  const leased = changes.filter(isLeased);
  return {
    title: `Roll back ${countOf(changes.length, 'key')} ${scope}`,
    body: (
      <>
        <p>{totals}</p>
        {rollbackPreview([...leased, ...changes.filter((change) => !isLeased(change))])}
        <LeaseChoice count={leased.length} />
      </>
    ),
    verb: 'Roll back',
    kind: 'destructive',
    isWide: true,
    run: async (form, { signal, report }) => {
      const left = form.text('leased') ? 0 : leased.length;
      const onProgress = (keys: number): void =>
        report(`Wrote ${countText(keys)} of ${countOf(changes.length - left, 'key')}`);
      const { applied, conflicts } = await applyRollback(gateway.client, plan, {
        leased: left > 0 ? 'skip' : 'include',
        signal,
        onProgress,
      }).catch((error) => {
        const next = exceedsQuota(error)
          ? 'delete other keys or have the quota raised, and repeat it'
          : 'it is safe to repeat';
        throw new Error(`The rollback may be incomplete; ${next}. ${explain(error)}`);
      });
      go({ at: undefined });
      const rest = left > 0 ? ` and skipped ${countOf(left, 'key')} on a live lease` : '';
      const title = `Rolled back ${countOf(applied, 'key')}${rest}`;
      if (conflicts.length === 0) return `${title}.`;
      return {
        title,
        isWide: true,
        body: (
          <>
            <p class="warning">
              Skipped {countOf(conflicts.length, 'key')} that changed after the preview.
            </p>
            {rollbackPreview(conflicts, true)}
          </>
        ),
      };
    },
  };
}
