// Collects, from events in the order of their revisions, the changes that `undo` reverses.

import { latin1 } from '../../../../base/bytes.js';
import type { RollbackChange } from '../../../../client/admin/rollback.js';
import type { PastChange, UndoPlan } from '../../../../client/admin/undo.js';
import { type Event, EventType } from '../../../../wire/gen/mvccpb.js';

/** Inclusive. Other clients write between the revisions of a range, so only its deletes are undone. */
export interface Revisions {
  readonly first: number;
  readonly last: number;
  readonly isRange: boolean;
}

interface SelectedChange extends PastChange {
  readonly revision: number;
}

export class UndoSelection {
  private readonly revisions: Revisions;
  private readonly changes = new Map<string, SelectedChange>();
  private readonly deletedLater = new Set<string>();

  constructor(revisions: Revisions) {
    this.revisions = revisions;
  }

  /** Takes the selected revisions with their previous values, and then any later ones. */
  add({ type, kv, prevKv }: Event): void {
    if (kv === undefined) return;
    const { key, modRevision: revision } = kv;
    const isDelete = type === EventType.delete;
    const known = this.changes.get(key);
    if (revision > this.revisions.last) {
      if (isDelete && known) this.deletedLater.add(key);
    } else if (isDelete || !this.revisions.isRange) {
      // A transaction can delete an open-ended range and write one of its keys again.
      const before = known?.revision === revision ? known.before : prevKv;
      const after = isDelete ? undefined : kv;
      if (before ?? after) this.changes.set(key, { revision, before, after });
      else this.changes.delete(key);
    }
  }

  /** In key order. */
  list(): PastChange[] {
    return [...this.changes].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, change]) => change);
  }

  revisionOf({ keyBytes }: RollbackChange): number | undefined {
    return this.changes.get(latin1(keyBytes))?.revision;
  }

  /** A key that was written and deleted again has changed, although it is as absent as before. */
  withoutDeletedLater(plan: UndoPlan): UndoPlan {
    const isDeleted = ({ keyBytes }: RollbackChange): boolean =>
      this.deletedLater.has(latin1(keyBytes));
    const changes = plan.changes.filter((change) => !isDeleted(change));
    return {
      ...plan,
      changes,
      superseded: [...plan.changes.filter(isDeleted), ...plan.superseded],
    };
  }

  /** The smallest range that has all deleted keys. */
  deletedRange(): { readonly key: string; readonly rangeEnd: string } | undefined {
    const keys = [...this.changes].flatMap(([key, { after }]) => (after ? [] : key)).sort();
    return keys.length === 0 ? undefined : { key: keys[0], rangeEnd: `${keys.at(-1)}\0` };
  }
}
