// The dialogs that delete one key, or restore one of its values.

import { readLease } from '../../data/leases.js';
import type { KeyValue } from '../../data/store.js';
import { keyText } from '../../format/bytes.js';
import { Diff } from '../../ui/code.js';
import type { App, Dialog } from '../../ui/context.js';
import { DeleteAttempts, undoKeyDelete } from './undo-dialogs.js';

const CONFLICT = 'Another client modified this key. Nothing was written; cancel and review it.';

export function deleteKey(app: App, seen: KeyValue): Dialog {
  const { key } = seen;
  const undo = undoKeyDelete(app, seen);
  const attempts = new DeleteAttempts(app, undo);
  return {
    title: `Delete ${keyText(key)}`,
    body: 'Watchers are notified immediately. Previous values remain in the history until compaction.',
    verb: 'Delete key',
    kind: 'destructive',
    run: async () => {
      const result = await attempts.await(app.store.write({ key, value: undefined, seen }));
      if (result.kind === 'written') return { text: `Deleted ${keyText(key)}.`, undo };
      if (result.current !== undefined) throw new Error(CONFLICT);
      return attempts.alreadyDeleted('The key was already deleted.');
    },
  };
}

/** An existing key keeps its lease. A deleted one returns to the lease that it had. */
export function restoreValue(app: App, version: KeyValue, seen: KeyValue | undefined): Dialog {
  const { key, value } = version;
  const lease = seen === undefined ? version.lease : undefined;
  const withoutLease = (): Dialog => ({
    ...restoreValue(app, { ...version, lease: undefined }, seen),
    body: 'The lease of this key has ended. Without one, the key never expires: a restored lock stays locked, and a restored instance stays listed.',
    verb: 'Restore without a lease',
    kind: 'destructive',
  });
  return {
    title: `Restore ${keyText(key)}`,
    body: (
      <>
        <Diff before={seen?.value} after={value} />
        {lease && <p>The key returns to its lease if that is still live.</p>}
      </>
    ),
    verb: 'Restore',
    isWide: true,
    run: async (_form, { signal }) => {
      if (lease && !(await readLease(app.gateway, lease, signal))) return withoutLease();
      const { kind } = await app.store.write({ key, value, seen, lease });
      if (kind === 'conflict') throw new Error(CONFLICT);
      return `Restored ${keyText(key)}.`;
    },
  };
}
