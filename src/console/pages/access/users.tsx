// Users, their passwords and their roles.

import type { VNode } from 'preact';
import { rolesOfUser } from '../../data/rights.js';
import { visible } from '../../format/bytes.js';
import { type Dialog, type Form, useApp } from '../../ui/context.js';
import { Action, Chip, Field, Select } from '../../ui/controls.js';
import { calling, Directory, type Names, optionsOf } from './directory.js';

export function PasswordFields(): VNode {
  return (
    <>
      <Field label="Password" name="password" type="password" autocomplete="new-password" />
      <Field
        label="Repeat the password"
        name="repeated"
        type="password"
        autocomplete="new-password"
      />
    </>
  );
}

export function passwordOf(form: Form): string {
  const password = form.text('password');
  if (password !== form.text('repeated')) throw new Error('The passwords do not match.');
  if (password === '') throw new Error('Enter a password.');
  return password;
}

export function Users({ names }: { names: Names }): VNode {
  const { gateway } = useApp();
  const request = (form: Form): object => ({
    name: form.text('name').trim(),
    ...(form.text('external')
      ? { options: { no_password: true } }
      : { password: passwordOf(form) }),
  });
  const add = (): Dialog => ({
    title: 'Add a user',
    body: (
      <>
        <Field label="Name" name="name" autocomplete="username" required />
        <PasswordFields />
        <Field
          label="No password (the user has a certificate or uses OIDC)"
          name="external"
          type="checkbox"
        />
      </>
    ),
    verb: 'Add user',
    run: calling(gateway, 'auth/user/add', request, 'User added.'),
  });
  return (
    <Directory
      noun="User"
      names={names.users}
      columns={[names.tenantRoles.size > 0 ? 'Roles or tenant' : 'Roles']}
      emptyText="No users. Enabling authentication creates the user root."
      add={add}
      read={(name, signal) => rolesOfUser(gateway, name, signal)}
      cells={(name, roles) => <UserCells name={name} roles={roles} names={names} />}
    />
  );
}

function UserCells({
  name,
  roles,
  names,
}: {
  name: string;
  roles: readonly string[];
  names: Names;
}): VNode {
  const { gateway, session } = useApp();
  const label = visible(name);
  const roleText = (role: string): string => visible(names.tenantRoles.get(role) ?? role);
  const isProtected = session.authEnabled && name === 'root';
  const ownAccount = name === session.user ? ' This is your own account.' : '';
  // The root role need not exist to be granted.
  const grantable = [...names.roles.filter((role) => role !== 'root'), 'root'].filter(
    (role) => !roles.includes(role),
  );
  const grant = (): Dialog => ({
    title: `Grant a role to ${label}`,
    body: (
      <>
        <Select
          label="Role"
          name="role"
          options={[['', 'Choose a role'], ...optionsOf(grantable)]}
        />
        {grantable.includes('root') && <p>The root role gives full access to the cluster.</p>}
      </>
    ),
    verb: 'Grant role',
    run: calling(
      gateway,
      'auth/user/grant',
      (form) => ({ user: name, role: form.text('role') }),
      'Role granted.',
    ),
  });
  const revoke = (role: string): Dialog => ({
    title: `Revoke ${roleText(role)} from ${label}`,
    body: `The user loses the permissions of this role at once.${ownAccount}`,
    verb: 'Revoke role',
    kind: 'destructive',
    run: calling(gateway, 'auth/user/revoke', () => ({ name, role }), 'Role revoked.'),
  });
  const changePassword = (): Dialog => ({
    title: `Change the password of ${label}`,
    body: (
      <>
        <p>Its clients must log in again with the new password.{ownAccount}</p>
        <input hidden readOnly autocomplete="username" value={name} />
        <PasswordFields />
      </>
    ),
    verb: 'Change password',
    run: calling(
      gateway,
      'auth/user/changepw',
      (form) => ({ name, password: passwordOf(form) }),
      'Password changed.',
    ),
  });
  const remove = (): Dialog => ({
    title: `Delete user ${label}`,
    body: `Its clients lose access at once. Its keys are kept.${ownAccount}`,
    verb: 'Delete user',
    kind: 'destructive',
    run: calling(gateway, 'auth/user/delete', () => ({ name }), 'User deleted.'),
  });
  return (
    <>
      <td>
        {roles.length === 0 && <span class="quiet">None</span>}
        {roles.map((role) =>
          isProtected && role === 'root' ? (
            <span key={role} class="chip">
              root
            </span>
          ) : (
            <Chip key={role} text={roleText(role)} verb="Revoke" dialog={() => revoke(role)} />
          ),
        )}
      </td>
      <td class="row-actions">
        <Action dialog={grant} disabled={grantable.length === 0}>
          Grant role
        </Action>
        <Action dialog={changePassword}>Change password</Action>
        <Action dialog={remove} disabled={isProtected}>
          Delete
        </Action>
      </td>
    </>
  );
}
