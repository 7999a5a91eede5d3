// `user`: names, passwords and the roles that they have.

import { newUserAddOptions } from '../../../../wire/gen/authpb.js';
import { badArguments, ExitCode, Failure, onlyOperand } from '../../../command/failure.js';
import type { Invocation } from '../../invocation.js';
import { hasReason } from '../../../../client/calls/etcd-error.js';
import { askPassword } from '../../password.js';
import { pipedPassword, refuseFurtherLines } from './piped-password.js';

export async function add(call: Invocation): Promise<void> {
  const operand = nameOf(call, 'add');
  const { name, password, isPiped } = await newUserOf(call, operand);
  const options = newUserAddOptions({ noPassword: call.flags.boolean('no-password') });
  if (password === '' && !options.noPassword && name !== '') checkEmptyPassword(call, operand);
  const { auth } = (await call.connect('userAdd')).rpc;
  if (isPiped) await refuseFurtherLines(call, password);
  const response = await auth.userAdd({ name, password, options }, call.givenLimit);
  call.print('userAdd', { user: name, response });
}

/** An unset variable gives an empty password. Go etcd accepts one that is typed, and its tests do that. */
function checkEmptyPassword(call: Invocation, operand: string): void {
  const fix = 'for a user that logs in with a certificate, use --no-password';
  if (operand.includes(':') || !process.stdin.isTTY) throw badArguments(`empty password; ${fix}`);
  call.warn(`Warning: anyone can log in with an empty password; ${fix}`);
}

async function newUserOf(
  call: Invocation,
  operand: string,
): Promise<{ readonly name: string; readonly password: string; readonly isPiped?: boolean }> {
  const { flags } = call;
  const given = flags.text('new-user-password');
  if (flags.boolean('no-password')) {
    if (given === '') return { name: operand, password: '' };
    throw badArguments(
      '--no-password and --new-user-password cannot be set at the same time, choose one',
    );
  }
  if (given !== '') return { name: operand, password: given };
  const colon = operand.indexOf(':');
  if (colon < 0) {
    const isPiped = !flags.boolean('interactive');
    return { name: operand, password: await newPassword(call, operand), isPiped };
  }
  if (colon === 0) throw badArguments('empty user name is not allowed');
  return { name: operand.slice(0, colon), password: operand.slice(colon + 1) };
}

/** Typed twice, or with --interactive=false the only word of the input. */
export async function newPassword(call: Invocation, name: string): Promise<string> {
  if (!call.flags.boolean('interactive')) {
    const word = await pipedPassword(call);
    if (!/\s/.test(word)) return word;
    throw badArguments(
      'the password has several words, and --interactive=false takes only one; omit that flag, and send the password twice, on two lines',
    );
  }
  const password = await askPassword(call, `Password of ${name}: `);
  if (password === '') throw badArguments('empty password');
  const again = await askPassword(call, `Type password of ${name} again for confirmation: `);
  if (again !== password) throw badArguments('given passwords are different');
  return password;
}

export async function remove(call: Invocation): Promise<void> {
  const name = nameOf(call, 'delete');
  const client = await call.connect('userDelete');
  const response = await client.rpc.auth.userDelete({ name }, call.givenLimit);
  call.print('userDelete', { user: name, response });
}

export async function get(call: Invocation): Promise<void> {
  const name = nameOf(call, 'get');
  const isDetailed = call.flags.boolean('detail');
  const { auth } = (await call.connect(isDetailed ? 'roleGet' : 'userGet')).rpc;
  const response = await auth.userGet({ name }, call.givenLimit);
  if (!isDetailed) {
    call.print('userGet', { user: name, response });
    return;
  }
  call.say(`User: ${name}`);
  for (const role of response.roles) {
    call.say('');
    call.print('roleGet', { role, response: await auth.roleGet({ role }, call.givenLimit) });
  }
}

export async function list(call: Invocation): Promise<void> {
  if (call.operands.length > 0) throw badArguments('user list command requires no arguments');
  const client = await call.connect('userList');
  call.print('userList', { response: await client.rpc.auth.userList({}, call.givenLimit) });
}

export async function changePassword(call: Invocation): Promise<void> {
  const name = nameOf(call, 'passwd');
  const password = await newPassword(call, name);
  if (password === '') throw badArguments('empty password');
  const client = await call.connect('userPassword');
  if (!call.flags.boolean('interactive')) await refuseFurtherLines(call, password);
  const response = await client.rpc.auth.userChangePassword({ name, password }, call.givenLimit);
  // etcd reports success for a user that cannot have a password. Only a login reveals that.
  await client.rpc.auth.authenticate({ name, password }, call.limit).catch((error: unknown) => {
    if (!hasReason(error, 'noPasswordUser')) return;
    throw new Failure(
      ExitCode.error,
      `user ${name} was created without a password, and etcd cannot add one; delete the user, and add it again with a password`,
    );
  });
  call.print('userPassword', { response });
}

export async function grantRole(call: Invocation): Promise<void> {
  const [user, role] = userAndRole(
    call,
    'user grant command requires user name and role name as its argument',
  );
  const client = await call.connect('userGrant');
  const response = await client.rpc.auth.userGrantRole({ user, role }, call.givenLimit);
  call.print('userGrant', { user, role, response });
}

export async function revokeRole(call: Invocation): Promise<void> {
  const [user, role] = userAndRole(
    call,
    'user revoke-role requires user name and role name as its argument',
  );
  const client = await call.connect('userRevoke');
  const response = await client.rpc.auth.userRevokeRole({ name: user, role }, call.givenLimit);
  call.print('userRevoke', { user, role, response });
}

function nameOf(call: Invocation, command: string): string {
  return onlyOperand(call, `user ${command} command requires user name as its argument`);
}

function userAndRole(call: Invocation, complaint: string): readonly [string, string] {
  const [user, role, ...more] = call.operands;
  if (user === undefined || role === undefined || more.length > 0) throw badArguments(complaint);
  return [user, role];
}
