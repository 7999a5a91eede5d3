// One key: its metadata, its value and its history, kept current by a watch.

import type { ComponentChildren, VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { hexOf } from '../../data/cluster.js';
import { leaseText, readLease } from '../../data/leases.js';
import { agoText, clockText } from '../../data/revision-times.js';
import type { KeyValue } from '../../data/store.js';
import { inOrder, literalKey } from '../../format/bytes.js';
import { countText, sizeText } from '../../format/quantities.js';
import { FORMAT_NAMES, type Format, plainText, valueTexts } from '../../format/value-text.js';
import { startLog, useChangeLog } from '../../ui/change-log.js';
import { Coloured, SecretGuard } from '../../ui/code.js';
import { mayEdit, useApp } from '../../ui/context.js';
import { Action, Button, LiveBadge, Pending, Pre } from '../../ui/controls.js';
import { CopyButton } from '../../ui/copy.js';
import { useInterval, useLoad, useVersion } from '../../ui/hooks.js';
import { KeyName } from '../../ui/key-name.js';
import { placeHash } from '../../ui/place.js';
import { deleteKey, restoreValue } from './key-dialogs.js';
import { type Draft, KeyEditor, whyNotEditable } from './key-editor.js';
import { KeyHistory } from './key-history.js';
import { duplicate, mayCopy, rename } from './rename-dialogs.js';

/** More is shown on request, because browsers lay out every line. */
const FIRST_CHARACTERS = 200_000;
const LEASE_POLL_MS = 5000;

export function KeyPanel({
  name,
  onDuplicate,
}: {
  name: string;
  onDuplicate?: (draft: Draft) => void;
}): VNode {
  const app = useApp();
  const { store, gateway, place, link } = app;
  const range = { from: name };
  const [current, setCurrent] = useState<KeyValue | undefined>(undefined);
  const [draft, setDraft] = useState<Draft | undefined>(undefined);
  const start = useLoad(async (signal) => {
    const { keyValues, revision } = await store.range({ ...range, at: place.at, signal });
    setCurrent(keyValues[0]);
    return startLog(gateway, range, revision);
  }, []);
  const changes = useChangeLog(range, start.value, {
    onChanges: (all) => setCurrent(all.at(-1)?.current),
    reload: start.reload,
  });
  const obstacle = useMemo(() => (current ? whyNotEditable(current.value) : ''), [current]);
  const isViewing = start.value !== undefined && draft === undefined;
  const isEditable = isViewing && mayEdit(app, range);
  const text = (): string => (current && plainText(current.value)) ?? '';
  // The editor lets the user change the duplicate before any client sees it.
  const startDuplicate = (): void =>
    onDuplicate && !obstacle
      ? onDuplicate({
          key: `${name}-copy`,
          text: text(),
          isLeasedCopy: current?.lease !== undefined,
        })
      : app.open(duplicate(app, name, 'key'));

  return (
    <section class="panel" aria-label="Key">
      <header class="panel-head">
        <h2 class="mono">
          <KeyName name={name} />
        </h2>
        <CopyButton label="Copy name" text={literalKey(name)} />
        {start.value && place.at === undefined && <LiveBadge state={changes.state} />}
        <a class="button" href={link({ key: undefined, change: undefined })} title="Esc" data-close>
          Close
        </a>
      </header>
      <Pending of={start} />
      {isViewing && (isEditable || mayCopy(app)) && (
        <div class="actions key-actions">
          {isEditable && !obstacle && (
            <Button onClick={() => setDraft({ key: name, text: text(), seen: current })}>
              {current ? 'Edit' : 'Create'}
            </Button>
          )}
          {current && isEditable && <Action dialog={() => rename(app, name, 'key')}>Rename</Action>}
          {current && mayCopy(app) && (
            <Button title="Create another key with this value" onClick={startDuplicate}>
              Duplicate
            </Button>
          )}
          {current && isEditable && <Action dialog={() => deleteKey(app, current)}>Delete</Action>}
          {isEditable && <span class="quiet">{obstacle}</span>}
        </div>
      )}
      {draft && <KeyEditor draft={draft} onEnd={() => setDraft(undefined)} />}
      {isViewing && current && <Value current={current} />}
      {isViewing && !current && (
        <p class="quiet">
          {place.at === undefined ? 'Key not found.' : 'The key did not exist at this revision.'}
        </p>
      )}
      {start.value && (
        <KeyHistory
          name={name}
          changes={changes}
          restore={isEditable ? (version) => restoreValue(app, version, current) : undefined}
        />
      )}
    </section>
  );
}

function Fact({
  label,
  title,
  children,
}: {
  label: string;
  title?: string;
  children: ComponentChildren;
}): VNode {
  return (
    <div title={title}>
      <dt>{label}</dt>
      <dd>{children}</dd>
    </div>
  );
}

function Value({ current }: { current: KeyValue }): VNode {
  const { times, place, session } = useApp();
  const { key, value, modRevision, createRevision, version, lease } = current;
  const [chosen, choose] = useState<Format | undefined>(undefined);
  const [isWhole, setWhole] = useState(false);
  const { formats, textAs, managers } = useMemo(() => valueTexts(value), [value]);
  const format = formats.find((one) => one === chosen) ?? formats[0];
  const text = useMemo(() => textAs(format), [value, format]);
  const shown = useMemo(
    () => inOrder(isWhole ? text : text.slice(0, FIRST_CHARACTERS)),
    [text, isWhole],
  );
  const [changed, created] = [times.of(modRevision), times.of(createRevision)];
  return (
    <>
      <dl class="facts">
        {changed && (
          <Fact label="Changed" title={clockText(changed)}>
            {agoText(changed)}
          </Fact>
        )}
        {managers.length > 0 && <Fact label="Field managers">{managers.join(', ')}</Fact>}
        {created && (
          <Fact label="Created" title={clockText(created)}>
            {agoText(created)}
          </Fact>
        )}
        <Fact label="Revision">{countText(modRevision)}</Fact>
        <Fact label="Version">{countText(version)}</Fact>
        <Fact label="Size">{sizeText(value.length)}</Fact>
        {lease && (
          <Fact label="Lease">
            {place.at === undefined ? (
              <a href={placeHash({ page: 'leases', prefix: '', key })}>{hexOf(lease)}</a>
            ) : (
              hexOf(lease)
            )}
            {place.at === undefined && session.hasLeader && <TimeToLive key={lease} id={lease} />}
          </Fact>
        )}
      </dl>
      {value.length === 0 ? (
        <p class="quiet">The value is empty.</p>
      ) : (
        <SecretGuard key={modRevision} after={value}>
          <div class="value-view">
            <div class="row">
              {formats.map((one) => (
                <Button key={one} aria-pressed={one === format} onClick={() => choose(one)}>
                  {FORMAT_NAMES[one]}
                </Button>
              ))}
              <CopyButton label="Copy value" text={text} />
            </div>
            <Pre class={format}>
              <Coloured text={shown} />
            </Pre>
          </div>
          {!isWhole && text.length > FIRST_CHARACTERS && (
            <Button onClick={() => setWhole(true)}>
              Show full value: {sizeText(value.length)}
            </Button>
          )}
        </SecretGuard>
      )}
    </>
  );
}

function TimeToLive({ id }: { id: string }): ComponentChildren {
  const { gateway } = useApp();
  const { value } = useLoad((signal) => readLease(gateway, id, signal), [], LEASE_POLL_MS);
  useInterval(useVersion()[1], 1000);
  return value && `, ${leaseText(value)}`;
}
