// What the list of services and the list of instances share: counts, labels and paging.

import type { VNode } from 'preact';
import type { Service } from '../../data/service-instances.js';
import { visible } from '../../format/bytes.js';
import type { Label } from '../../format/endpoint.js';
import { countOf, countText } from '../../format/quantities.js';
import { Badge, Button } from '../../ui/controls.js';

interface Window {
  readonly offset: number;
  readonly size: number;
}

export interface ListPage<Item> extends Window {
  readonly items: readonly Item[];
  readonly total: number;
}

const CELL_CHARACTERS_MAX = 80;

export function cellText(text: string): string {
  const ellipsis = text.length > CELL_CHARACTERS_MAX ? '…' : '';
  return visible(text.slice(0, CELL_CHARACTERS_MAX)) + ellipsis;
}

/** Green needs a lease, because nothing else shows that an instance is alive. */
export function InstanceCount({ service: { instances, isPartial } }: { service: Service }): VNode {
  const text = (isPartial ? 'At least ' : '') + countOf(instances.length, 'instance');
  if (instances.length === 0) return <Badge tone={isPartial ? undefined : 'bad'}>{text}</Badge>;
  if (instances.some(({ lease }) => lease)) return <Badge tone="good">{text}</Badge>;
  return <Badge title="No instance has a lease, so a stopped one stays listed.">{text}</Badge>;
}

export function Labels({
  labels,
  countMax,
}: {
  labels: readonly Label[];
  countMax: number;
}): VNode {
  return (
    <span class="labels">
      {labels.slice(0, countMax).map(([name, value], i) => (
        <span key={i} class="label">
          {name && <span class="quiet">{cellText(name)}: </span>}
          {cellText(value)}
        </span>
      ))}
      {labels.length > countMax && <span class="quiet">+{labels.length - countMax}</span>}
    </span>
  );
}

/** If the list has shrunk below the offset, this is its last page. */
export function pageOf<Item>(all: readonly Item[], { offset, size }: Window): ListPage<Item> {
  const start = Math.min(offset, size * Math.max(0, Math.ceil(all.length / size) - 1));
  return { items: all.slice(start, start + size), offset: start, size, total: all.length };
}

export function Pager({
  noun,
  page: { items, offset, size, total },
  onChange,
}: {
  noun: string;
  page: ListPage<unknown>;
  onChange: (offset: number) => void;
}): VNode | null {
  if (total <= size) return null;
  return (
    <div class="actions">
      <Button disabled={offset === 0} onClick={() => onChange(offset - size)}>
        Previous
      </Button>
      <Button disabled={offset + size >= total} onClick={() => onChange(offset + size)}>
        Next
      </Button>
      <span class="quiet">
        {countText(offset + 1)}–{countText(offset + items.length)} of {countOf(total, noun)}
      </span>
    </div>
  );
}
