// The instances of one service, with their labels and remaining TTLs.

import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { type Lease, leaseText, readLease, secondsLeft, stalestFirst } from '../../data/leases.js';
import { type Instance, ServiceInstances } from '../../data/service-instances.js';
import { rangeOfPrefix } from '../../data/store.js';
import { keyOfText, keyText } from '../../format/bytes.js';
import { countOf } from '../../format/quantities.js';
import { useApp } from '../../ui/context.js';
import { Bar, Empty, ErrorText, Page, Pending, Table } from '../../ui/controls.js';
import { useInterval, useLoad, useVersion } from '../../ui/hooks.js';
import { placeHash } from '../../ui/place.js';
import { cellText, InstanceCount, Labels, Pager, pageOf } from './service-cells.js';

const PAGE_INSTANCES = 50;
const POLL_MS = 2000;
const LEASES_PER_POLL = 4;
const LABELS_SHOWN = 20;

export function InstanceList({ title, prefix }: { title: VNode; prefix: string }): VNode {
  const { store, place, session } = useApp();
  const reader = useMemo(() => new ServiceInstances(store), []);
  const loaded = useLoad(
    (signal) => reader.refresh([prefix], place.prefix, signal).then(() => reader.services),
    [],
    POLL_MS,
  );
  const [offset, setOffset] = useState(0);
  const isReadable = session.readable.clip(rangeOfPrefix(prefix)).length > 0;
  const service = loaded.value?.find((one) => isReadable && one.prefix === prefix);
  const nested = loaded.value?.filter((one) => one.prefix > prefix && one.instances[0]) ?? [];
  const page = pageOf(service?.instances ?? [], { offset, size: PAGE_INSTANCES });
  const actions = (
    <>
      {service && <InstanceCount service={service} />}
      <a class="button" href={placeHash({ page: 'keys', prefix })}>
        Browse keys
      </a>
    </>
  );
  return (
    <Page title={title} actions={actions}>
      <Pending of={loaded} />
      {place.prefix !== prefix && place.prefix.startsWith(prefix) && (
        <p class="quiet">Only the keys under {keyText(place.prefix)} are shown.</p>
      )}
      {nested.length > 0 && (
        <p class="quiet">
          A client that resolves this name also gets the instances of{' '}
          {countOf(nested.length, 'service')} under it.
        </p>
      )}
      {!isReadable && (
        <Empty title="No readable keys">Your roles have no read permission for this service.</Empty>
      )}
      {service && page.total === 0 && (
        <Empty title="No instances">An instance is removed when its lease expires.</Empty>
      )}
      {page.total > 0 && (
        <div class="card instances">
          <InstanceTable key={page.offset} prefix={prefix} instances={page.items} />
          <Pager noun="instance" page={page} onChange={setOffset} />
        </div>
      )}
    </Page>
  );
}

/** A keep-alive causes no event, and each lease takes a request, so a poll reads only a few. */
function useLeases(ids: readonly string[]): { leases: ReadonlyMap<string, Lease>; error: string } {
  const { gateway, session } = useApp();
  const leases = useMemo(() => new Map<string, Lease>(), []);
  const { error } = useLoad(
    async (signal, isPoll) => {
      for (const id of leases.keys()) if (!ids.includes(id)) leases.delete(id);
      if (!session.hasLeader) return leases.clear();
      const due = isPoll
        ? stalestFirst(ids, (id) => leases.get(id)).slice(0, LEASES_PER_POLL)
        : ids;
      const read = await Promise.all(due.map((id) => readLease(gateway, id, signal)));
      for (const lease of read) if (lease) leases.set(lease.id, lease);
    },
    [],
    POLL_MS,
  );
  useInterval(useVersion()[1], 1000);
  return { leases, error };
}

interface TableProps {
  readonly prefix: string;
  readonly instances: readonly Instance[];
}

function InstanceTable({ prefix, instances }: TableProps): VNode {
  const { leases, error } = useLeases([...new Set(instances.flatMap(({ lease }) => lease ?? []))]);
  const nameOf = ({ key, address }: Instance): string =>
    key === prefix + keyOfText(address) ? '' : keyText(key.slice(prefix.length));
  const hasNames = instances.some(nameOf);
  const hasLabels = instances.some(({ labels }) => labels.length > 0);
  const columns = ['Address', hasNames && 'Name', hasLabels && 'Labels', 'Time to live'];
  return (
    <>
      <ErrorText>{error}</ErrorText>
      <Table columns={columns.filter(Boolean)} isStacked>
        {instances.map((instance) => (
          <tr key={instance.key}>
            <td>
              <a class="mono" href={placeHash({ page: 'keys', prefix, key: instance.key })}>
                {cellText(instance.address) || '(empty)'}
              </a>
            </td>
            {hasNames && <td class="mono">{cellText(nameOf(instance))}</td>}
            {hasLabels && (
              <td>
                <Labels labels={instance.labels} countMax={LABELS_SHOWN} />
              </td>
            )}
            <TimeToLive id={instance.lease} lease={leases.get(instance.lease ?? '')} />
          </tr>
        ))}
      </Table>
    </>
  );
}

function TimeToLive({ id, lease }: { id: string | undefined; lease: Lease | undefined }): VNode {
  return (
    <td>
      {lease ? leaseText(lease) : <span class="quiet">{id ? 'Unknown' : 'No lease'}</span>}
      {lease && <Bar share={secondsLeft(lease) / lease.grantedSeconds} />}
    </td>
  );
}
