// The Services page: one row for each service under a prefix, or the instances of the chosen one.

import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { type Service, ServiceInstances } from '../../data/service-instances.js';
import { ServiceSearch } from '../../data/service-search.js';
import { rangeOfPrefix, type Store } from '../../data/store.js';
import { keyText } from '../../format/bytes.js';
import { countOf, countText } from '../../format/quantities.js';
import { useApp } from '../../ui/context.js';
import { Button, Empty, ErrorText, Page, Table } from '../../ui/controls.js';
import { useLoad, useTask } from '../../ui/hooks.js';
import { KeyName } from '../../ui/key-name.js';
import { PrefixFilter } from '../../ui/prefix-filter.js';
import { InstanceList } from './instance-list.js';
import { cellText, InstanceCount, Labels, Pager, pageOf } from './service-cells.js';

interface Directory {
  readonly prefix: string;
  readonly search: ServiceSearch;
  readonly instances: ServiceInstances;
}

const PAGE_SERVICES = 250;
const INSTANCES_POLL_MS = 2000;
const SEARCH_POLL_MS = { complete: 5000, partial: 30_000 };
const LABELS_SHOWN = 3;

function newDirectory(store: Store, prefix: string): Directory {
  return {
    prefix,
    search: new ServiceSearch(store, prefix),
    instances: new ServiceInstances(store),
  };
}

export function ServicesPage(): VNode {
  const { store, place, link } = useApp();
  const { prefix, key: service } = place;
  // They outlast a visit to one service.
  const whole = useMemo(() => newDirectory(store, ''), []);
  const under = useMemo(() => (prefix ? newDirectory(store, prefix) : undefined), [prefix]);
  if (service) {
    const title = (
      <span class="service-title">
        <a href={link({ key: undefined })}>Services</a> <span class="quiet">›</span>{' '}
        <KeyName name={service.replace(/\/$/, '')} />
      </span>
    );
    return <InstanceList key={`${prefix} ${service}`} title={title} prefix={service} />;
  }
  const label = 'Filter by name or key prefix';
  return (
    <Page title="Services" actions={<PrefixFilter aria-label={label} placeholder={label} />}>
      <ServiceList whole={whole} under={under} />
    </Page>
  );
}

/** Keeps a directory current. */
function useDirectory(
  directory: Directory | undefined,
  isSearchingMore: boolean,
): { readonly error: string; readonly isLoaded: boolean } {
  const pollMs = directory?.search.hasMore ? SEARCH_POLL_MS.partial : SEARCH_POLL_MS.complete;
  const searched = useLoad(
    async (signal) => directory?.search.refresh(signal).then(() => directory),
    [directory],
    pollMs,
  );
  const loaded = useLoad(
    async (signal) => {
      await directory?.instances.refresh(directory.search.services, directory.prefix, signal);
      return searched.value;
    },
    [directory, searched.value, isSearchingMore],
    INSTANCES_POLL_MS,
  );
  return { error: searched.error || loaded.error, isLoaded: loaded.value === directory };
}

/** The services under the filter as a prefix, and the others that have it in their name. */
function servicesOf(whole: Directory, under: Directory | undefined): Service[] {
  const text = keyText(under?.prefix ?? '').toLowerCase();
  const named = whole.instances.services?.filter(({ prefix }) =>
    keyText(prefix).toLowerCase().includes(text),
  );
  const all = [...(named ?? []), ...(under?.instances.services ?? [])];
  const byPrefix = new Map(all.map((service) => [service.prefix, service]));
  return [...byPrefix.values()].sort((a, b) => (a.prefix < b.prefix ? -1 : 1));
}

/** `under` searches the filter as a prefix, so it also finds what the search of `whole` left out. */
function ServiceList({ whole, under }: { whole: Directory; under: Directory | undefined }): VNode {
  const { session } = useApp();
  const more = useTask<void>();
  const states = [useDirectory(whole, more.isBusy), useDirectory(under, more.isBusy)];
  const error = more.error || states[0].error || states[1].error;
  const isLoaded = states.every((state) => state.isLoaded);
  const services = servicesOf(whole, under).filter(
    ({ prefix }) => session.readable.clip(rangeOfPrefix(prefix)).length > 0,
  );
  const searches = (under ? [under, whole] : [whole]).map(({ search }) => search);
  const unfinished = searches.find(({ hasMore }) => hasMore);
  const isPartial =
    searches.some(({ hasMore, hasSkippedValues }) => hasMore || hasSkippedValues) ||
    services.some((service) => service.isPartial);
  return (
    <>
      {isPartial && (
        <p class="quiet">
          Only a part of the keys was searched. If a service is missing, enter its prefix.{' '}
          {unfinished && (
            <Button
              disabled={more.isBusy}
              onClick={() => more.start((signal) => unfinished.searchMore(signal))}
            >
              Search more
            </Button>
          )}
        </p>
      )}
      <ErrorText>{error}</ErrorText>
      {services.length > 0 && <ServiceTable key={under} services={services} />}
      {services.length === 0 && !error && !isLoaded && <p class="quiet loading">Loading…</p>}
      {services.length === 0 && isLoaded && (
        <Empty title={`No services found${under ? ` for ${keyText(under.prefix)}` : ''}`}>
          An instance is a key <code>NAME/ID</code> with a value such as{' '}
          <code>{'{"Addr":"10.0.0.1:80"}'}</code>. Go's <code>naming/endpoints</code> and the client
          library's <code>service(name).register()</code> write these keys.
        </Empty>
      )}
    </>
  );
}

function ServiceTable({ services }: { services: readonly Service[] }): VNode {
  const [wanted, setOffset] = useState(0);
  const page = pageOf(services, { offset: wanted, size: PAGE_SERVICES });
  const total = services.reduce((sum, { instances }) => sum + instances.length, 0);
  const down = services.filter(({ instances, isPartial }) => !instances[0] && !isPartial).length;
  return (
    <div class="card services">
      <p class="quiet">
        {countOf(services.length, 'service')}, {countOf(total, 'instance')}
        {down > 0 && <b class="complaint"> · {countOf(down, 'service')} without an instance</b>}
      </p>
      <Table columns={['Service', 'Instances', 'Address', 'Labels']}>
        {page.items.map((service) => (
          <ServiceRow key={service.prefix} service={service} />
        ))}
      </Table>
      <Pager noun="service" page={page} onChange={setOffset} />
    </div>
  );
}

function ServiceRow({ service }: { service: Service }): VNode {
  const { link } = useApp();
  const { prefix, instances, labels } = service;
  return (
    <tr>
      <th scope="row">
        <a href={link({ key: prefix })}>
          <KeyName name={prefix.slice(0, -1)} />
        </a>
      </th>
      <td>
        <InstanceCount service={service} />
      </td>
      <td>
        <code>{cellText(instances[0]?.address ?? '')}</code>
        {instances.length > 1 && <span class="quiet"> +{countText(instances.length - 1)}</span>}
      </td>
      <td>
        <Labels labels={labels} countMax={LABELS_SHOWN} />
      </td>
    </tr>
  );
}
