// The Services page: one row for each service under a prefix, or the instances of the chosen one.

import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { type Service, ServiceInstances } from '../../data/service-instances.js';
import { ServiceSearch } from '../../data/service-search.js';
import { keyText } from '../../format/bytes.js';
import { countOf, countText } from '../../format/quantities.js';
import { typedKey } from '../../format/typed-key.js';
import { useApp } from '../../ui/context.js';
import { Button, Empty, ErrorText, Page, Pending, Table } from '../../ui/controls.js';
import { useLoad, useTask } from '../../ui/hooks.js';
import { KeyName } from '../../ui/key-name.js';
import { InstanceList } from './instance-list.js';
import { cellText, InstanceCount, Labels, Pager, pageOf } from './service-cells.js';

interface Directory {
  readonly search: ServiceSearch;
  readonly instances: ServiceInstances;
}

const PAGE_SERVICES = 250;
const INSTANCES_POLL_MS = 2000;
const SEARCH_POLL_MS = { complete: 5000, partial: 30_000 };
const LABELS_SHOWN = 3;

export function ServicesPage(): VNode {
  const { store, place, go, link } = useApp();
  const { prefix, key: service } = place;
  // It outlasts a visit to one service.
  const directory = useMemo(
    () => ({ search: new ServiceSearch(store, prefix), instances: new ServiceInstances(store) }),
    [prefix],
  );
  if (service) {
    const title = (
      <span class="service-title">
        <a href={link({ key: undefined })}>Services</a> <span class="quiet">›</span>{' '}
        <KeyName name={service.replace(/\/$/, '')} />
      </span>
    );
    return <InstanceList key={`${prefix} ${service}`} title={title} prefix={service} />;
  }
  const filter = (
    <input
      class="search"
      type="search"
      aria-label="Filter by key prefix"
      placeholder="Filter by key prefix"
      spellcheck={false}
      autocapitalize="off"
      value={keyText(prefix)}
      onInput={(event) => go({ prefix: typedKey(event.currentTarget.value, prefix) }, true)}
    />
  );
  return (
    <Page title="Services" actions={filter}>
      <ServiceList key={prefix} prefix={prefix} directory={directory} />
    </Page>
  );
}

function ServiceList({ prefix, directory }: { prefix: string; directory: Directory }): VNode {
  const { search, instances } = directory;
  const pollMs = search.hasMore ? SEARCH_POLL_MS.partial : SEARCH_POLL_MS.complete;
  const searched = useLoad((signal) => search.refresh(signal).then(() => true), [], pollMs);
  const more = useTask<void>();
  const loaded = useLoad(
    (signal) => instances.refresh(search.services, prefix, signal).then(() => searched.value),
    [searched.value, more.isBusy],
    INSTANCES_POLL_MS,
  );
  const { services = [] } = instances;
  const isPartial = search.hasMore || services.some((service) => service.isPartial);
  return (
    <>
      {isPartial && (
        <p class="quiet">
          Only a part of the keys was searched. If a service is missing, enter its prefix.{' '}
          {search.hasMore && (
            <Button
              disabled={more.isBusy}
              onClick={() => more.start((signal) => search.searchMore(signal))}
            >
              Search more
            </Button>
          )}
        </p>
      )}
      <ErrorText>{more.error || searched.error || loaded.error}</ErrorText>
      {services.length > 0 && <ServiceTable services={services} />}
      {services.length === 0 && !searched.error && !loaded.error && <Pending of={loaded} />}
      {services.length === 0 && search.services.length === 0 && loaded.value && (
        <Empty title={`No services found${prefix && ` under ${keyText(prefix)}`}`}>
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
