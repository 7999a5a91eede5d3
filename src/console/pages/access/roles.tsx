// Roles and their permissions.

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { type Right, rightsOfRole, rightText } from '../../data/rights.js';
import { endOfPrefix, keyOfText, visible } from '../../format/bytes.js';
import { type Dialog, type Form, useApp } from '../../ui/context.js';
import { Action, Chip, Field, Select } from '../../ui/controls.js';
import { calling, Directory, type Names } from './directory.js';

const TYPES = Object.entries({ READ: 'Read', WRITE: 'Write', READWRITE: 'Read and write' });
const SCOPES = Object.entries({
  prefix: 'Keys with a prefix',
  key: 'One key',
  range: 'A range of keys',
  all: 'All keys',
});

export function Roles({ names }: { names: Names }): VNode {
  const { gateway } = useApp();
  const add = (): Dialog => ({
    title: 'Add a role',
    body: <Field label="Name" name="name" required />,
    verb: 'Add role',
    run: calling(
      gateway,
      'auth/role/add',
      (form) => ({ name: form.text('name').trim() }),
      'Role added.',
    ),
  });
  return (
    <Directory
      noun="Role"
      names={names.roles}
      columns={['Permissions']}
      emptyText="No roles. A role grants read or write permission for ranges of keys."
      add={add}
      read={(name, signal) => rightsOfRole(gateway, name, signal)}
      cells={(role, rights) =>
        role === 'root' ? (
          <td colSpan={2}>Full access</td>
        ) : (
          <RoleCells role={role} rights={rights} />
        )
      }
    />
  );
}

function PermissionFields(): VNode {
  const [scope, setScope] = useState('prefix');
  return (
    <>
      <Select label="Permission" name="type" options={TYPES} />
      <Select label="Applies to" name="scope" options={SCOPES} onInput={setScope} />
      {scope !== 'all' && (
        <Field label={scope === 'prefix' ? 'Prefix' : 'Key'} name="key" class="mono" required />
      )}
      {scope === 'range' && (
        <Field
          label="Range end"
          name="end"
          class="mono"
          hint="Exclusive. Leave it empty for all following keys."
        />
      )}
    </>
  );
}

function permissionOf(form: Form): object {
  const key = keyOfText(form.text('key')) || '\0';
  const end =
    { prefix: endOfPrefix(key), key: '' }[form.text('scope')] ??
    (keyOfText(form.text('end')) || '\0');
  if (end > '\0' && end <= key) throw new Error('The range end must sort after the key.');
  return { permType: form.text('type'), key: btoa(key), range_end: btoa(end) };
}

function RoleCells({ role, rights }: { role: string; rights: readonly Right[] }): VNode {
  const { gateway } = useApp();
  const label = visible(role);
  const grant = (): Dialog => ({
    title: `Grant a permission to ${label}`,
    body: <PermissionFields />,
    verb: 'Grant permission',
    run: calling(
      gateway,
      'auth/role/grant',
      (form) => ({ name: role, perm: permissionOf(form) }),
      'Permission granted.',
    ),
  });
  const revoke = (right: Right): Dialog => ({
    title: `Revoke a permission from ${label}`,
    body: `This role no longer lets its users ${rightText(right)}.`,
    verb: 'Revoke permission',
    kind: 'destructive',
    run: calling(
      gateway,
      'auth/role/revoke',
      () => ({ role, key: btoa(right.key), range_end: btoa(right.end) }),
      'Permission revoked.',
    ),
  });
  const remove = (): Dialog => ({
    title: `Delete role ${label}`,
    body: 'All users with this role lose its permissions at once.',
    verb: 'Delete role',
    kind: 'destructive',
    run: calling(gateway, 'auth/role/delete', () => ({ role }), 'Role deleted.'),
  });
  return (
    <>
      <td>
        {rights.length === 0 && <span class="quiet">None</span>}
        {rights.map((right) => (
          <Chip
            key={rightText(right)}
            text={rightText(right)}
            verb="Revoke"
            dialog={() => revoke(right)}
          />
        ))}
      </td>
      <td class="row-actions">
        <Action dialog={grant}>Grant permission</Action>
        <Action dialog={remove}>Delete</Action>
      </td>
    </>
  );
}
