// The dialogs that rename or duplicate a key or a prefix: the form, the preview and the result.

import type { VNode } from 'preact';
import { exceedsQuota } from '../../../client/calls/etcd-error.js';
import type { Tone } from '../../data/cluster.js';
import { explain } from '../../data/gateway.js';
import type { KeyRange } from '../../data/key-set.js';
import { Rename, type RenameResult } from '../../data/rename.js';
import {
  isNested,
  type PlannedKey,
  planRename,
  type RenamePlan,
  type RenameRequest,
} from '../../data/rename-plan.js';
import { rangeOfPrefix } from '../../data/store.js';
import { refuseOrphans } from '../../data/tenant-keys.js';
import { keyText } from '../../format/bytes.js';
import { countOf, countText } from '../../format/quantities.js';
import { typedKey } from '../../format/typed-key.js';
import { type App, type Dialog, isWritable } from '../../ui/context.js';
import { Badge, ErrorText, Field, Table } from '../../ui/controls.js';
import { LeaseChoice, PREVIEW_KEYS } from './preview.js';

type Scope = 'key' | 'prefix';

/** A copy needs write permission only for its destination, which can be anywhere. */
export function mayCopy(app: App): boolean {
  return isWritable(app) && app.session.writable.clip(rangeOfPrefix('')).length > 0;
}

export function rename(app: App, source: string, scope: Scope): Dialog {
  return requestForm(app, {
    source,
    destination: source,
    isPrefix: scope === 'prefix',
    isCopy: false,
  });
}

export function duplicate(app: App, source: string, scope: Scope): Dialog {
  return requestForm(app, {
    source,
    destination: source,
    isPrefix: scope === 'prefix',
    isCopy: true,
  });
}

function verbsOf({ isCopy }: RenameRequest): { verb: string; done: string } {
  return isCopy ? { verb: 'Duplicate', done: 'Duplicated' } : { verb: 'Rename', done: 'Renamed' };
}

function rangeOf(name: string, isPrefix: boolean): KeyRange {
  return isPrefix ? rangeOfPrefix(name) : { from: name };
}

function requestForm(app: App, initial: RenameRequest, failure = ''): Dialog {
  const { isPrefix, isCopy } = initial;
  const noun = isPrefix ? 'prefix' : 'key';
  const field = (label: string, name: 'source' | 'destination'): VNode => (
    <Field label={label} name={name} class="mono" defaultValue={keyText(initial[name])} required />
  );
  return {
    title: `${verbsOf(initial).verb} a ${noun}`,
    body: (
      <>
        <ErrorText>{failure}</ErrorText>
        {field(`Source ${noun}`, 'source')}
        {field(`Destination ${noun}`, 'destination')}
      </>
    ),
    verb: 'Preview',
    kind: 'read',
    run: async (form, task) => {
      const request = {
        source: typedKey(form.text('source'), initial.source),
        destination: typedKey(form.text('destination'), initial.destination),
        isPrefix,
        isCopy,
      };
      requirePermissions(app, request);
      const plan = await planRename(app.store, request, task);
      if (plan.keys.length === 0)
        throw new Error(`No key matches the source ${keyText(plan.source)}.`);
      const targets = plan.keys.map(({ target }) => ({ key: target }));
      if (app.session.isRoot) await refuseOrphans(app.gateway, targets, task.signal);
      return preview(app, plan);
    },
  };
}

function requirePermissions({ session }: App, request: RenameRequest): void {
  const check = (name: string, isWritten: boolean): void => {
    const range = rangeOf(name, request.isPrefix);
    if (session.readable.covers(range) && (!isWritten || session.writable.covers(range))) return;
    const scope = (request.isPrefix ? 'all keys under ' : '') + keyText(name);
    throw new Error(`You need ${isWritten ? 'read and write' : 'read'} permission for ${scope}.`);
  };
  check(request.source, !request.isCopy);
  check(request.destination, true);
}

function preview(app: App, plan: RenamePlan): Dialog {
  const { keys, isCopy, destination } = plan;
  const { verb } = verbsOf(plan);
  const existing = keys.filter(({ targetRevision }) => targetRevision > 0);
  const leased = keys.filter(({ isLeased }) => isLeased).length;
  // The keys that need a decision come first.
  const rankOf = (key: PlannedKey): number =>
    [key.isTargetLeased, key.targetRevision > 0, key.isLeased, true].indexOf(true);
  return {
    title: `${verb} ${countOf(keys.length, 'key')} to ${keyText(destination)}`,
    body: (
      <>
        {isNested(plan) && <p>Keys that are already under the destination are left out.</p>}
        <KeyPairs rows={[...keys].sort((a, b) => rankOf(a) - rankOf(b))} status={plannedStatus} />
        {leased > 0 && <p class="warning">{leaseWarning(app, plan, leased)}</p>}
        {leased > 0 && isCopy && plan.isPrefix && (
          <Field
            label={`Duplicate ${countOf(leased, 'leased key')} instead of skipping`}
            name="leased"
            type="checkbox"
          />
        )}
        {existing.length > 0 && (
          <Field
            label={`Overwrite ${countOf(existing.length, 'existing key')} instead of skipping`}
            name="overwrite"
            type="checkbox"
          />
        )}
        <LeaseChoice
          count={keys.filter((key) => key.isTargetLeased).length}
          name="leased-targets"
        />
      </>
    ),
    verb,
    kind: isCopy && existing.length === 0 ? undefined : 'destructive',
    isWide: true,
    run: (form, task) => {
      const work = new Rename(app.store, plan, task);
      const overwrites = form.text('overwrite') !== '';
      const copiesLeased = !plan.isPrefix || form.text('leased') !== '';
      const overwritesLeased = form.text('leased-targets') !== '';
      return work.apply({ overwrites, overwritesLeased, copiesLeased }).then(
        (result) => conclude(app, plan, result),
        (error) => requestForm(app, plan, failureText(plan, work.written, error)),
      );
    },
  };
}

function plannedStatus({ targetRevision, isLeased, isTargetLeased }: PlannedKey): [Tone, string] {
  if (isTargetLeased) return ['bad', 'exists with a lease'];
  if (targetRevision > 0) return ['warn', 'exists'];
  return isLeased ? ['warn', 'has a lease'] : ['good', 'create'];
}

function leaseWarning({ session }: App, { isCopy }: RenamePlan, leased: number): string {
  if (isCopy)
    return 'A duplicate gets no lease, so it never expires. A duplicated lock stays locked, and a duplicated service instance stays listed.';
  // A tenant's users may write all of its keys.
  const mayDenyRenewals = session.authEnabled && !session.tenant;
  return [
    `The destination keeps the lease of ${countOf(leased, 'key')}.`,
    mayDenyRenewals &&
      "If the lease's owner may not write the destination, its renewals are denied, and it loses the lease with all of its keys and locks.",
    'Renaming the key of a lock or an election can admit a second holder.',
  ]
    .filter(Boolean)
    .join(' ');
}

function failureText(plan: RenamePlan, written: number, error: unknown): string {
  if (!exceedsQuota(error))
    return `Some keys may not have been written. Preview again to continue. ${explain(error)}`;
  const progress = `${verbsOf(plan).done} ${countText(written)} of ${countOf(plan.keys.length, 'key')}`;
  const reason = plan.isCopy ? '' : ' A key counts twice while it is renamed.';
  return `${progress}: ${explain(error)}.${reason} Delete other keys or ask an administrator to raise the quota, and then preview again.`;
}

function conclude({ go }: App, plan: RenamePlan, result: RenameResult): Dialog | string {
  const { written, skipped, created } = result;
  const { isPrefix, destination } = plan;
  const title = `${verbsOf(plan).done} ${countOf(written, 'key')} to ${keyText(destination)}`;
  if (skipped.length === 0 && created === 0) {
    go(isPrefix ? { prefix: destination } : { key: destination, change: undefined });
    return `${title}.`;
  }
  return {
    title,
    isWide: true,
    body: (
      <>
        <p class="warning">
          {skipped.length > 0 && `Skipped ${countOf(skipped.length, 'key')}. `}
          {created > 0 &&
            `The source has ${countOf(created, 'key')} that another client created after the preview.`}
        </p>
        {skipped.length > 0 && (
          <KeyPairs rows={skipped} status={({ reason }) => [undefined, reason]} />
        )}
      </>
    ),
  };
}

function KeyPairs<Row extends PlannedKey>({
  rows,
  status,
}: {
  rows: readonly Row[];
  status: (row: Row) => [Tone | undefined, string];
}): VNode {
  const hidden = rows.length - PREVIEW_KEYS;
  return (
    <div class="preview">
      <Table columns={['Status', 'Source', 'Destination']} isStacked>
        {rows.slice(0, PREVIEW_KEYS).map((row) => {
          const [tone, text] = status(row);
          return (
            <tr key={row.key}>
              <td>
                <Badge tone={tone}>{text}</Badge>
              </td>
              <td class="mono">{keyText(row.key)}</td>
              <td class="mono">{keyText(row.target)}</td>
            </tr>
          );
        })}
      </Table>
      {hidden > 0 && <p class="quiet">and {countOf(hidden, 'more key')}</p>}
    </div>
  );
}
