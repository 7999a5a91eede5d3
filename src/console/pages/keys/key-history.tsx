// A key's versions, newest first. One of them can be expanded to its diff.

import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { hasReason } from '../../../client/calls/etcd-error.js';
import type { ChangeRow } from '../../data/moments.js';
import { agoText, clockText } from '../../data/revision-times.js';
import type { KeyValue } from '../../data/store.js';
import { countOf, countText } from '../../format/quantities.js';
import type { Changes } from '../../ui/change-log.js';
import { Diff } from '../../ui/code.js';
import { type Dialog, useApp } from '../../ui/context.js';
import { Action, Pending } from '../../ui/controls.js';
import { useLoad } from '../../ui/hooks.js';

interface Restorable {
  readonly restore?: (version: KeyValue) => Dialog;
}

export function KeyHistory({
  name,
  changes,
  restore,
}: Restorable & { name: string; changes: Changes }): VNode {
  const { store } = useApp();
  const { log, footer } = changes;
  const rows = log?.moments.flatMap((moment) => moment.rows) ?? [];
  // The oldest remaining version may have been written before the compaction revision.
  const compacted = log?.isComplete && log.begin > 1 ? log.begin : undefined;
  const { value: oldest } = useLoad(
    async (signal) => (compacted ? store.get(name, compacted, signal) : undefined),
    [compacted],
  );
  return (
    <section class="history">
      <h3>History</h3>
      <ol class="timeline">
        {rows.map((row) => (
          <Version
            key={row.revision}
            row={row}
            restore={row === rows[0] && row.kind !== 'deleted' ? undefined : restore}
          />
        ))}
        {oldest && rows.every(({ revision }) => revision !== oldest.modRevision) && (
          <li class="oldest">
            Revision {countText(oldest.modRevision)}, version {oldest.version}; the previous value
            is compacted.
            {oldest.version > 1 &&
              ` Compaction removed ${countOf(oldest.version - 1, 'older version')}.`}
          </li>
        )}
      </ol>
      {footer}
    </section>
  );
}

function Version({ row, restore }: Restorable & { row: ChangeRow }): VNode {
  const { place, link, times } = useApp();
  const { kind, revision, version, gist, writer } = row;
  const isOpen = place.change === revision;
  const time = times.of(revision);
  return (
    <li class={isOpen ? `${kind} open` : kind}>
      <a href={link({ change: isOpen ? undefined : revision })} aria-expanded={isOpen}>
        <span class="gist">{gist || kind}</span>
        <span class="about">
          {time && <time title={agoText(time)}>{clockText(time)}</time>}
          <span>revision {countText(revision)}</span>
          <span>{kind === 'changed' ? `version ${countText(version)}` : kind}</span>
          {writer && <span title={writer.time}>by {writer.name}</span>}
        </span>
      </a>
      {isOpen && <VersionDiff row={row} restore={restore} />}
    </li>
  );
}

function VersionDiff({ row: { key, revision }, restore }: Restorable & { row: ChangeRow }): VNode {
  const { store, place, link } = useApp();
  const node = useRef<HTMLDivElement>(null);
  const versions = useLoad(
    (signal) =>
      Promise.all([
        store
          .get(key, revision - 1, signal)
          .catch((error) => (hasReason(error, 'compacted') ? undefined : Promise.reject(error))),
        store.get(key, revision, signal),
      ]),
    [],
  );
  useLayoutEffect(() => {
    node.current?.parentElement?.scrollIntoView({ block: 'nearest' });
  }, [versions.value === undefined]);
  if (versions.value === undefined) return <Pending of={versions} />;
  const [before, after] = versions.value;
  const restorable = after ?? before;
  return (
    <div ref={node} class="inside">
      <Diff before={before?.value} after={after?.value} />
      <div class="actions">
        {restore && restorable && (
          <Action dialog={() => restore(restorable)}>
            {after ? 'Restore this value' : 'Restore deleted value'}
          </Action>
        )}
        {revision !== place.at && (
          <a class="button" href={link({ at: revision, change: undefined })}>
            Browse keys at this revision
          </a>
        )}
      </div>
    </div>
  );
}
