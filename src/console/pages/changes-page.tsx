// The Changes page: live and past changes under a prefix, newest first, grouped by transaction.

import type { VNode } from 'preact';
import { useMemo, useRef, useState } from 'preact/hooks';
import type { KeyRange } from '../data/key-set.js';
import type { ChangeRow, Moment } from '../data/moments.js';
import { agoText, clockText } from '../data/revision-times.js';
import { rangeText } from '../data/rights.js';
import { rangeOfPrefix } from '../data/store.js';
import { keyText } from '../format/bytes.js';
import { countOf, countText } from '../format/quantities.js';
import { typedKey } from '../format/typed-key.js';
import { type LogStart, startLog, useChangeLog } from '../ui/change-log.js';
import { useApp } from '../ui/context.js';
import { Button, Empty, ErrorText, LiveBadge } from '../ui/controls.js';
import { useLoad, useVersion } from '../ui/hooks.js';
import { KeyName } from '../ui/key-name.js';

const KINDS = { created: 'Created', changed: 'Updated', deleted: 'Deleted' };

export function ChangesPage(): VNode {
  const { place, session, go } = useApp();
  const [chosen, choose] = useState('');
  const [hidesRenewals, hideRenewals] = useState(false);
  const [draft, setDraft] = useState<string | undefined>(undefined);
  // A watch must lie within the user's permissions.
  const ranges = session.readable.clip(rangeOfPrefix(place.prefix));
  const range = ranges.find(({ from }) => from === chosen) ?? ranges.at(0);
  return (
    <div class="page changes">
      <div class="row">
        <input
          class="search"
          type="search"
          aria-label="Filter changes by key prefix"
          placeholder="Filter by key prefix, then press Enter"
          spellcheck={false}
          value={draft ?? keyText(place.prefix)}
          onInput={(event) => setDraft(event.currentTarget.value)}
          onChange={(event) => {
            go({ prefix: typedKey(event.currentTarget.value, place.prefix) });
            setDraft(undefined);
          }}
        />
        {ranges.length > 1 && (
          <select
            aria-label="Permitted range"
            onChange={(event) => choose(ranges[event.currentTarget.selectedIndex].from)}
          >
            {ranges.map(({ from, end = '' }) => (
              <option key={from} selected={from === range?.from}>
                {rangeText({ key: from, end })}
              </option>
            ))}
          </select>
        )}
      </div>
      {range ? (
        <ChangeList
          key={JSON.stringify([range, place.at])}
          range={range}
          hidesRenewals={hidesRenewals}
          hideRenewals={hideRenewals}
        />
      ) : (
        <Empty title="No readable keys">
          Your roles have no read permission under this prefix.
        </Empty>
      )}
    </div>
  );
}

interface ListProps {
  readonly range: KeyRange;
  /** The page keeps this choice when the range changes. */
  readonly hidesRenewals: boolean;
  readonly hideRenewals: (hides: boolean) => void;
}

function ChangeList({ range, hidesRenewals, hideRenewals }: ListProps): VNode {
  const { store, gateway, place } = useApp();
  const [isByKey, setByKey] = useState(false);
  const [run, resume] = useVersion();
  const [pausedRun, pause] = useState(-1);
  const latest = useRef<(LogStart & { readonly run: number }) | undefined>(undefined);
  const start = useLoad(
    async (signal) => {
      // Pages load again after a reconnect, which must not move a paused list.
      if (
        latest.current?.run === pausedRun &&
        run === pausedRun &&
        latest.current.log.hidesRenewals === hidesRenewals
      )
        return latest.current;
      const { revision } = await store.range({
        from: range.from,
        at: place.at,
        keysOnly: true,
        signal,
      });
      return { run, ...startLog(gateway, range, place.at ?? revision, hidesRenewals) };
    },
    [run, hidesRenewals],
  );
  latest.current = start.value;
  const isPaused = start.value?.run === pausedRun;
  const { log, state, footer } = useChangeLog(range, start.value, {
    isPaused,
    reload: start.reload,
  });
  const moments = log?.moments ?? [];
  return (
    <section class="card">
      <header class="heading">
        <h2>
          Changes <LiveBadge state={state} />
        </h2>
        <Button aria-pressed={hidesRenewals} onClick={() => hideRenewals(!hidesRenewals)}>
          Hide lease renewals
        </Button>
        <Button aria-pressed={isByKey} onClick={() => setByKey(!isByKey)}>
          By key
        </Button>
        {place.at === undefined && (
          <Button onClick={isPaused ? resume : () => pause(run)}>
            {isPaused ? 'Resume' : 'Pause'}
          </Button>
        )}
      </header>
      <ErrorText>{start.error}</ErrorText>
      {log?.hidesRenewals && (
        <p class="quiet renewals">
          <b>{countOf(log.hiddenCount, 'lease renewal')} hidden:</b> puts that rewrite a leased key
          with the same value, Kubernetes Leases that change only their renewTime, and
          kube-apiserver's masterleases and peerserverleases.
        </p>
      )}
      {log && moments.length === 0 && (
        <Empty title={log.hiddenCount > 0 ? 'No other changes' : 'No changes'}>
          Puts and deletes under this prefix appear here.
        </Empty>
      )}
      {moments.length > 0 && (
        <ol class="events">
          <li class="column-names">
            {['Time', 'Revision', 'Type', 'Key', 'Change', 'Author'].map((name) => (
              <span key={name}>{name}</span>
            ))}
          </li>
          {isByKey
            ? latestByKey(moments)
            : moments.map(({ revision, rows, count, isPartial }) => (
                <li key={revision}>
                  {rows.map((row) => (
                    <Event key={row.key} row={row} count={1} />
                  ))}
                  {count > rows.length && (
                    <p class="quiet">
                      and {isPartial && 'at least '}
                      {countOf(count - rows.length, 'more key')} in the same transaction
                    </p>
                  )}
                </li>
              ))}
        </ol>
      )}
      {isByKey && moments.some(({ rows, count }) => count > rows.length) && (
        <p class="quiet">Only the first keys of a large transaction are counted here.</p>
      )}
      {footer}
    </section>
  );
}

function latestByKey(moments: readonly Moment[]): VNode[] {
  const byKey = new Map<string, { row: ChangeRow; count: number }>();
  for (const row of moments.flatMap(({ rows }) => rows)) {
    const entry = byKey.get(row.key) ?? { row, count: 0 };
    entry.count++;
    byKey.set(row.key, entry);
  }
  return Array.from(byKey, ([key, entry]) => (
    <li key={key}>
      <Event {...entry} />
    </li>
  ));
}

function Event({ row, count }: { row: ChangeRow; count: number }): VNode {
  const { times, link, place } = useApp();
  const { kind, key, revision, gist, writer } = row;
  const time = times.of(revision);
  const showAge = ({ currentTarget }: { currentTarget: HTMLElement }): void => {
    if (time) currentTarget.title = agoText(time);
  };
  // Every write renders the whole list, and Preact skips a row that returns the same node.
  return useMemo(
    () => (
      <a class={`event ${kind}`} href={link({ page: 'keys', key, change: revision })}>
        <time onPointerEnter={showAge}>{time && clockText(time)}</time>
        <span>{countText(revision)}</span>
        <span class="kind">{KINDS[kind]}</span>
        <span class="key mono">
          <KeyName name={key} /> {count > 1 && <small>× {count}</small>}
        </span>
        <span class="gist">{gist}</span>
        <span>{writer?.name}</span>
      </a>
    ),
    [
      row,
      gist,
      writer,
      count,
      place,
      time && Math.floor(time.wallMs / 1000),
      time?.isEarlier,
      new Date().getDate(),
    ],
  );
}
