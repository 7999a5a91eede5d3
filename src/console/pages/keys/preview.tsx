// What the previews of bulk writes share: the list of changes, their totals and the choice for leases.

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { PlannedChange } from '../../data/transfer.js';
import { keyText } from '../../format/bytes.js';
import { countOf, countText } from '../../format/quantities.js';
import { Diff } from '../../ui/code.js';
import { Badge, Button, Field, Table } from '../../ui/controls.js';

export const PREVIEW_KEYS = 100;
const TONES = { create: 'good', update: 'warn', delete: 'bad' } as const;

export function Preview({
  changes,
  total = changes.length,
  isSkipped = false,
}: {
  changes: readonly PlannedChange[];
  total?: number;
  isSkipped?: boolean;
}): VNode {
  const [expanded, expand] = useState('');
  return (
    <div class="preview">
      <Table columns={['Change', 'Key']}>
        {changes.slice(0, PREVIEW_KEYS).map(({ action, key, before, after, note }) => (
          <tr key={key}>
            <td>
              {isSkipped ? <Badge>skipped</Badge> : <Badge tone={TONES[action]}>{action}</Badge>}
            </td>
            <td class="mono">
              {before || after ? (
                <Button
                  class="folder"
                  aria-expanded={expanded === key}
                  onClick={() => expand(expanded === key ? '' : key)}
                >
                  {keyText(key)}
                </Button>
              ) : (
                keyText(key)
              )}
              {note && <span class="quiet"> {note}</span>}
              {expanded === key && <Diff before={before} after={after} />}
            </td>
          </tr>
        ))}
      </Table>
      {total > PREVIEW_KEYS && <p class="quiet">and {countOf(total - PREVIEW_KEYS, 'more key')}</p>}
    </div>
  );
}

export function totalsText(
  changes: readonly Pick<PlannedChange, 'action'>[],
  unchanged: number,
): string {
  const counts = Object.keys(TONES).flatMap((name) => {
    const count = changes.filter(({ action }) => action === name).length;
    return count > 0 ? `${countText(count)} to ${name}` : [];
  });
  return `${[...counts, `${countText(unchanged)} unchanged`].join(', ')}.`;
}

/** The consent that `client/admin/lease-rule.ts` requires, as the form's field `name`. */
export function LeaseChoice({
  count,
  name = 'leased',
}: {
  count: number;
  name?: string;
}): VNode | null {
  if (count === 0) return null;
  return (
    <>
      <p class="warning">
        Skipping {countOf(count, 'key')} on a live lease, listed first. Changing the key of a lock
        or an election can admit a second holder.
      </p>
      <Field label="Also change keys on live leases" name={name} type="checkbox" />
    </>
  );
}
