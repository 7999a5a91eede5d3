// What users, roles and tenants have in common: a filtered list of names with details per name.

import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import type { Gateway } from '../../data/gateway.js';
import { visible } from '../../format/bytes.js';
import type { Dialog, Form } from '../../ui/context.js';
import { Action, Button, Card, Pending, Table } from '../../ui/controls.js';
import { useTask } from '../../ui/hooks.js';

export interface Names {
  readonly users: readonly string[];
  /** Without the roles that define tenants. */
  readonly roles: readonly string[];
  /** The labels of the roles that define tenants, such as `shop, read-only`. */
  readonly tenantRoles: ReadonlyMap<string, string>;
  /** Undefined on Go etcd. */
  readonly tenants: readonly string[] | undefined;
}

interface DirectoryProps<Details> {
  readonly noun: string;
  readonly names: readonly string[];
  readonly columns: readonly string[];
  readonly emptyText: string;
  readonly add: () => Dialog;
  readonly read: (name: string, signal: AbortSignal) => Promise<Details>;
  readonly cells: (name: string, details: Details) => ComponentChildren;
}

/** Each name takes a request, which goes through Raft. */
const PAGE_NAMES = 25;

export function Directory<Details>({
  noun,
  names,
  columns,
  emptyText,
  add,
  read,
  cells,
}: DirectoryProps<Details>): VNode {
  const [filter, setFilter] = useState('');
  const [limit, setLimit] = useState(PAGE_NAMES);
  const matching = names.filter((name) => name.toLowerCase().includes(filter.toLowerCase()));
  const rows = useTask<{ name: string; details: Details }[]>();
  useLayoutEffect(
    () =>
      rows.start((signal) =>
        Promise.all(
          matching
            .slice(0, limit)
            .map(async (name) => ({ name, details: await read(name, signal) })),
        ),
      ),
    [names, filter, limit],
  );
  const label = `Filter ${noun.toLowerCase()}s`;
  const actions = (
    <>
      {(names.length > PAGE_NAMES || filter) && (
        <input
          type="search"
          aria-label={label}
          placeholder={label}
          onInput={(event) => setFilter(event.currentTarget.value)}
        />
      )}
      <Action dialog={add}>Add {noun.toLowerCase()}</Action>
    </>
  );
  return (
    <Card title={`${noun}s`} actions={actions}>
      {names.length === 0 ? (
        <p class="quiet">{emptyText}</p>
      ) : (
        <Table columns={[noun, ...columns, 'Actions']} isStacked>
          {rows.value?.map(({ name, details }) => (
            <tr key={name}>
              <th scope="row">{nameText(name)}</th>
              {cells(name, details)}
            </tr>
          ))}
        </Table>
      )}
      <Pending of={rows} />
      {matching.length > limit && (
        <Button onClick={() => setLimit(limit + PAGE_NAMES)}>Show more</Button>
      )}
    </Card>
  );
}

/** The `run` of a dialog that makes one call. */
export function calling(
  gateway: Gateway,
  route: string,
  request: (form: Form) => object,
  outcome: string,
): Dialog['run'] {
  return async (form, { signal }) => {
    await gateway.call(route, request(form), signal);
    return outcome;
  };
}

/** Also shows a space at either end. */
function nameText(name: string): string {
  return visible(name).replace(/^ | $/g, '\\x20');
}

export function optionsOf(names: readonly string[]): [string, string][] {
  return names.map((name) => [name, nameText(name)]);
}
