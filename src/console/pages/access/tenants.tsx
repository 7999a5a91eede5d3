// Tenants, with their users, limits and usage.

import type { VNode } from 'preact';
import { undoCommands } from '../../../client/admin/tenant-recovery.js';
import { visible } from '../../format/bytes.js';
import { countOf, countText, sizeText } from '../../format/quantities.js';
import { type Dialog, type Form, useApp } from '../../ui/context.js';
import { Action, Badge, Bar, Chip, Field, Select } from '../../ui/controls.js';
import { Command } from '../../ui/copy.js';
import { placeHash } from '../../ui/place.js';
import { calling, Directory, optionsOf } from './directory.js';

const LIMITS = [
  { field: 'max_keys', label: 'Maximum keys', unit: 1 },
  { field: 'max_bytes', label: 'Maximum size in MB', unit: 1_000_000 },
  { field: 'max_rps', label: 'Maximum requests per second on each member', unit: 1 },
] as const;
const NO_LIMIT = -1;
const LIMIT_MAX = 1e15;

interface Tenant extends Partial<Record<(typeof LIMITS)[number]['field'], string>> {
  readonly name: string;
  readonly status: string;
  readonly prefix?: string;
  readonly users?: readonly string[];
  readonly readers?: readonly string[];
  readonly usage?: Partial<Record<'bytes' | 'keys' | 'leases', string>>;
}

function limitFields(tenant?: Tenant): VNode[] {
  return LIMITS.map(({ field, label, unit }) => (
    <Field
      key={field}
      label={label}
      name={field}
      type="number"
      min={1 / unit}
      max={LIMIT_MAX / unit}
      step={unit === 1 ? 1 : 'any'}
      placeholder="Unlimited"
      defaultValue={Number(tenant?.[field]) / unit || undefined}
    />
  ));
}

function limitsOf(form: Form): object {
  return Object.fromEntries(
    LIMITS.map(({ field, unit }) => [
      field,
      Math.round(Number(form.text(field)) * unit) || NO_LIMIT,
    ]),
  );
}

export function Tenants({
  tenants,
  users,
}: {
  tenants: readonly string[];
  users: readonly string[];
}): VNode {
  const { gateway } = useApp();
  const add = (): Dialog => ({
    title: 'Add a tenant',
    body: (
      <>
        <Field label="Name" name="name" required />
        {limitFields()}
      </>
    ),
    verb: 'Add tenant',
    run: calling(
      gateway,
      'tenant/add',
      (form) => ({ name: form.text('name').trim(), ...limitsOf(form) }),
      'Tenant added.',
    ),
  });
  return (
    <Directory
      noun="Tenant"
      names={tenants}
      columns={['Users', 'Keys', 'Size', 'Leases', 'Rate limit']}
      emptyText="No tenants. A tenant is a private key space with its own users and limits, and needs authentication."
      add={add}
      read={(name, signal) => gateway.call<{ tenant: Tenant }>('tenant/get', { name }, signal)}
      cells={(_name, { tenant }) => <TenantCells tenant={tenant} allUsers={users} />}
    />
  );
}

function Quota({
  used = '0',
  limit,
  format,
}: {
  used?: string;
  limit?: string;
  format: (value: number) => string;
}): VNode {
  return (
    <td>
      {format(Number(used))}
      {limit && (
        <>
          {' '}
          of {format(Number(limit))}
          <Bar share={Number(used) / Number(limit)} isLimit />
        </>
      )}
    </td>
  );
}

function undoDialog(tenant: Tenant, revision: number): Dialog {
  const { name, prefix = '', users = [], readers = [] } = tenant;
  const [maxKeys, maxBytes, maxRps] = LIMITS.map(({ field }) => Number(tenant[field] ?? 0));
  const deleted = { name, prefix, users, readers, maxKeys, maxBytes, maxRps };
  return {
    title: `Bring back tenant ${name}`,
    isWide: true,
    body: (
      <>
        <p>Run these commands as root, before the next compaction.</p>
        <Command text={undoCommands(deleted, revision).join('\n')} />
      </>
    ),
  };
}

function TenantCells({ tenant, allUsers }: { tenant: Tenant; allUsers: readonly string[] }): VNode {
  const { gateway } = useApp();
  const { name, status, prefix = '', users = [], readers = [], usage = {} } = tenant;
  const candidates = allUsers.filter((user) => user !== 'root' && !users.includes(user));
  const addUser = (): Dialog => ({
    title: `Add a user to ${name}`,
    body: (
      <>
        <p>The user must have no roles. It will see only this tenant's keys.</p>
        <Select label="User" name="user" options={optionsOf(candidates)} />
        <Field label="Read-only" name="read_only" type="checkbox" />
      </>
    ),
    verb: 'Add user',
    run: async (form, { signal }) => {
      const route = form.text('read_only') ? 'tenant/reader/add' : 'tenant/user/add';
      await gateway.call(route, { name, user: form.text('user') }, signal);
      return 'User added to the tenant.';
    },
  });
  const removeUser = (user: string): Dialog => ({
    title: `Remove ${visible(user)} from ${name}`,
    body: "The user loses access to the tenant's keys, and its watches end.",
    verb: 'Remove user',
    kind: 'destructive',
    run: calling(
      gateway,
      'tenant/user/remove',
      () => ({ name, user }),
      'User removed from the tenant.',
    ),
  });
  const update = (): Dialog => ({
    title: `Update the limits of ${name}`,
    body: limitFields(tenant),
    verb: 'Update limits',
    run: calling(
      gateway,
      'tenant/update',
      (form) => ({ name, ...limitsOf(form) }),
      'Limits updated.',
    ),
  });
  const remove = (): Dialog => ({
    title: `Delete tenant ${name}`,
    body: `This deletes its ${countOf(Number(usage.keys ?? 0), 'key')} and its leases. Its user accounts are kept.`,
    confirmation: name,
    verb: 'Delete tenant',
    kind: 'destructive',
    run: async (_form, { signal }) => {
      const response = await gateway.call<{ last_revision?: string }>(
        'tenant/delete',
        { name },
        signal,
      );
      const text = 'Tenant deleted.';
      if (status === 'incomplete') return text;
      return { text, undo: undoDialog(tenant, Number(response.last_revision)) };
    },
  });
  return (
    <>
      <td>
        {status !== 'active' && <Badge tone="bad">{status}</Badge>}
        {users.length === 0 && <span class="quiet">None</span>}
        {users.map((user) => (
          <Chip
            key={user}
            text={visible(user) + (readers.includes(user) ? ' (read-only)' : '')}
            verb="Remove"
            dialog={() => removeUser(user)}
          />
        ))}
      </td>
      <Quota used={usage.keys} limit={tenant.max_keys} format={countText} />
      <Quota used={usage.bytes} limit={tenant.max_bytes} format={sizeText} />
      <Quota used={usage.leases} format={countText} />
      <td>{tenant.max_rps ? `${countText(Number(tenant.max_rps))}/s` : 'Unlimited'}</td>
      <td class="row-actions">
        <a class="button" href={placeHash({ page: 'keys', prefix })}>
          Keys
        </a>
        <Action dialog={addUser} disabled={candidates.length === 0}>
          Add user
        </Action>
        <Action dialog={update}>Limits</Action>
        <Action dialog={remove}>Delete</Action>
      </td>
    </>
  );
}
