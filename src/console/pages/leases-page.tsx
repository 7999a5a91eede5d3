// The Leases page: each lease's remaining time and attached keys, ordered by ID.

import type { VNode } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { hexOf } from '../data/cluster.js';
import { isDenied } from '../data/gateway.js';
import { LeaseList } from '../data/lease-list.js';
import { type Lease, leaseText, readLease, secondsLeft } from '../data/leases.js';
import { type LockPlace, readLockPlaces } from '../data/lock-places.js';
import { literalKey } from '../format/bytes.js';
import { countOf, countText } from '../format/quantities.js';
import { type App, type Dialog, useApp } from '../ui/context.js';
import { Action, Badge, Bar, Button, Empty, Page, Pending, Table } from '../ui/controls.js';
import { useInterval, useLoad, useVersion } from '../ui/hooks.js';
import { KeyName } from '../ui/key-name.js';
import { placeHash } from '../ui/place.js';

type Places = ReadonlyMap<string, LockPlace>;

/** Each lease takes a request. */
const PAGE_LEASES = 50;
const SEARCHED_LEASES = 500;
const TYPING_MS = 200;
const KEYS_SHOWN = 5;
const POLL_MS = 5000;

export function LeasesPage(): VNode {
  const { session, place } = useApp();
  if (session.hasLeader) return <Leases key={place.key} />;
  return (
    <Page title="Leases">
      <Empty title="Leases are unavailable without a leader">
        Only the leader tracks TTLs, and no lease expires until a leader is elected.{' '}
        <a href="#overview">Recovery steps</a>
      </Empty>
    </Page>
  );
}

function Leases(): VNode {
  const { store, place, monitor } = useApp();
  const list = useMemo(() => new LeaseList(store), [monitor.epoch]);
  const [limit, setLimit] = useState(PAGE_LEASES);
  const [searchedMax, setSearchedMax] = useState(SEARCHED_LEASES);
  const [typed, setTyped] = useState(literalKey(place.key ?? ''));
  const shownFilter = useRef<string | undefined>(undefined);
  const loaded = useLoad(
    async (signal, isPoll) => {
      const filter = typed.trim();
      if (filter !== '') await new Promise((resolve) => setTimeout(resolve, TYPING_MS));
      const isQuick = filter !== shownFilter.current;
      return list.find({ filter, limit, searchedMax, isQuick, isPoll }, signal).then(
        async (matches) => ({
          ...matches,
          filter,
          places: await readLockPlaces(store, matches.leases, signal),
        }),
        (error) => (isDenied(error) ? null : Promise.reject(error)),
      );
    },
    [limit, searchedMax, typed],
    POLL_MS,
  );
  useInterval(useVersion()[1], 1000);
  const {
    total = 0,
    matching: count = 0,
    unsearched = 0,
    leases = [],
    unread = [],
    places = new Map(),
    filter,
  } = loaded.value ?? {};
  // The quick result of a new filter stays on the page while the rest is searched.
  useLayoutEffect(() => {
    shownFilter.current = filter;
    if (unsearched > 0) loaded.reload();
  }, [filter]);
  const search = (total > 0 || typed) && (
    <input
      class="search"
      type="search"
      aria-label="Filter by key or lease ID"
      placeholder="Filter by key or lease ID"
      spellcheck={false}
      autocapitalize="off"
      value={typed}
      onInput={(event) => setTyped(event.currentTarget.value)}
    />
  );
  const share = filter ? `${countText(count)} of ` : '';
  return (
    <Page title={total > 0 ? share + countOf(total, 'lease') : 'Leases'} actions={search}>
      <Pending of={loaded} />
      {loaded.value && filter !== typed.trim() && <p class="quiet">Searching…</p>}
      {loaded.value === null && (
        <Empty title="You may not list the leases">
          Listing needs read permission for the keys of all leases. A key's own lease is shown with
          the key.
        </Empty>
      )}
      {loaded.value && count === 0 && (
        <Empty
          title={filter ? `No lease matches${unsearched ? ' so far' : ''}` : 'There are no leases'}
        >
          A lease deletes its keys when it expires. Locks, elections and keys with a TTL use one.
        </Empty>
      )}
      {count > 0 && filter === typed.trim() && (
        <div class="card leases">
          <Table columns={['ID', 'Time to live', 'Attached keys', 'Actions']} isStacked>
            {leases.map((lease) => (
              <LeaseRow key={lease.id} lease={lease} places={places} />
            ))}
            {unread.map((id) => (
              <UnreadRow key={id} id={id} />
            ))}
          </Table>
          {count > limit && (
            <Button onClick={() => setLimit(limit + PAGE_LEASES)}>
              Show {Math.min(count - limit, PAGE_LEASES)} more
            </Button>
          )}
        </div>
      )}
      {unsearched > 0 && count <= limit && (
        <p class="quiet">
          {countOf(unsearched, 'lease')} checked only by ID and by the start of a key.{' '}
          <Button
            disabled={loaded.isBusy && !loaded.isPolling}
            onClick={() => setSearchedMax(searchedMax + SEARCHED_LEASES)}
          >
            Search more
          </Button>
        </p>
      )}
    </Page>
  );
}

/** The keys in a row can be old, so the confirmation reads them again. */
function previewRevoke(app: App, id: string): Dialog {
  return {
    title: `Revoke lease ${hexOf(id)}`,
    body: 'Reading the attached keys.',
    verb: 'Preview',
    kind: 'read',
    isImmediate: true,
    run: async (_form, { signal }) => {
      const lease = await readLease(app.gateway, id, signal, true);
      if (lease === undefined) return `Lease ${hexOf(id)} has expired or was revoked.`;
      return revoke(app, lease, await readLockPlaces(app.store, [lease], signal));
    },
  };
}

function revoke({ gateway }: App, { id, keys }: Lease, places: Places): Dialog {
  return {
    title: `Revoke lease ${hexOf(id)}`,
    body: (
      <>
        <p>
          This deletes its {countOf(keys.length, 'attached key')}. The owner loses any lock or
          election that depends on it.
        </p>
        <KeyLinks keys={keys} places={places} />
      </>
    ),
    verb: 'Revoke lease',
    kind: 'destructive',
    run: async (_form, { signal }) => {
      await gateway.call('lease/revoke', { ID: id }, signal);
      return `Revoked lease ${hexOf(id)}.`;
    },
  };
}

function LeaseRow({ lease, places }: { lease: Lease; places: Places }): VNode {
  const app = useApp();
  const { id, keys, grantedSeconds } = lease;
  return (
    <tr>
      <td>
        <code>{hexOf(id)}</code>
      </td>
      <td>
        {leaseText(lease)}
        <Bar share={secondsLeft(lease) / grantedSeconds} />
      </td>
      <td>
        {keys.length > 0 ? (
          <KeyLinks keys={keys} places={places} />
        ) : (
          <span class="quiet">None</span>
        )}
      </td>
      <td class="row-actions">
        {keys.every((from) => app.session.writable.covers({ from })) && (
          <Action dialog={() => previewRevoke(app, id)}>Revoke</Action>
        )}
      </td>
    </tr>
  );
}

function UnreadRow({ id }: { id: string }): VNode {
  return (
    <tr>
      <td>
        <code>{hexOf(id)}</code>
      </td>
      <td class="quiet" colSpan={3}>
        Loading…
      </td>
    </tr>
  );
}

function KeyLinks({ keys, places }: { keys: readonly string[]; places: Places }): VNode {
  const shown = keys.filter((key, at) => at < KEYS_SHOWN || places.has(key));
  return (
    <ul>
      {shown.map((key) => (
        <li key={key}>
          <a class="mono" href={placeHash({ page: 'keys', prefix: '', key })}>
            <KeyName name={key} />
          </a>
          <LockBadge place={places.get(key)} />
        </li>
      ))}
      {keys.length > shown.length && (
        <li class="quiet">and {countOf(keys.length - shown.length, 'more key')}</li>
      )}
    </ul>
  );
}

function LockBadge({ place }: { place: LockPlace | undefined }): VNode | null {
  if (place === undefined) return null;
  const { position, waiters } = place;
  return (
    <>
      {' '}
      {position === 0 ? (
        <Badge
          tone="good"
          title="It holds the lock or leads the election. Revoking its lease releases that."
        >
          Holder{waiters > 0 && `, ${countText(waiters)} waiting`}
        </Badge>
      ) : (
        <Badge title="Revoking a waiter's lease does not release the lock.">
          Waiter{position && ` ${position} of ${countText(waiters)}`}
        </Badge>
      )}
    </>
  );
}
