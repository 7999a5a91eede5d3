// `role`: names for sets of permissions on ranges of keys.

import { prefixEnd } from '../../../../client/calls/keys.js';
import { newPermission, PermissionType } from '../../../../wire/gen/authpb.js';
import { badArguments, onlyOperand } from '../../../command/failure.js';
import type { Invocation } from '../../invocation.js';
import { type KeyRange, OPEN_END } from '../../../keys/key-range.js';

export async function add(call: Invocation): Promise<void> {
  const role = nameOf(call, 'add');
  const client = await call.connect('roleAdd');
  const response = await client.rpc.auth.roleAdd({ name: role }, call.givenLimit);
  call.print('roleAdd', { role, response });
}

export async function remove(call: Invocation): Promise<void> {
  const role = nameOf(call, 'delete');
  const client = await call.connect('roleDelete');
  const response = await client.rpc.auth.roleDelete({ role }, call.givenLimit);
  call.print('roleDelete', { role, response });
}

export async function get(call: Invocation): Promise<void> {
  const role = nameOf(call, 'get');
  const client = await call.connect('roleGet');
  call.print('roleGet', {
    role,
    response: await client.rpc.auth.roleGet({ role }, call.givenLimit),
  });
}

export async function list(call: Invocation): Promise<void> {
  if (call.operands.length > 0) throw badArguments('role list command requires no arguments');
  const client = await call.connect('roleList');
  call.print('roleList', { response: await client.rpc.auth.roleList({}, call.givenLimit) });
}

const PERMISSION_TYPES: Readonly<Record<string, number>> = {
  READ: PermissionType.read,
  WRITE: PermissionType.write,
  READWRITE: PermissionType.readwrite,
};

export async function grantPermission(call: Invocation): Promise<void> {
  const [role = '', type = '', ...range] = call.operands;
  if (range.length === 0) {
    throw badArguments(
      'role grant command requires role name, permission type, and key [endkey] as its argument',
    );
  }
  const permType = PERMISSION_TYPES[type.toUpperCase()];
  if (permType === undefined) throw badArguments(`invalid permission type: ${type}`);
  const perm = newPermission({ permType, ...rangeOf(call, call.byteOperands.slice(2)) });
  const client = await call.connect('roleGrant');
  const response = await client.rpc.auth.roleGrantPermission({ name: role, perm }, call.givenLimit);
  call.print('roleGrant', { role, response });
}

export async function revokePermission(call: Invocation): Promise<void> {
  const [role = '', key] = call.operands;
  if (key === undefined) {
    throw badArguments(
      'role revoke-permission command requires role name and key [endkey] as its argument',
    );
  }
  const range = rangeOf(call, call.byteOperands.slice(1));
  const client = await call.connect('roleRevoke');
  const response = await client.rpc.auth.roleRevokePermission({ role, ...range }, call.givenLimit);
  call.print('roleRevoke', { role, key, rangeEnd: range.rangeEnd, response });
}

/** An empty key stands for the lowest there is; with a flag, for all of them. */
function rangeOf(call: Invocation, operands: readonly string[]): KeyRange {
  const [key = '', end] = operands;
  const isPrefix = call.flags.boolean('prefix');
  const isFrom = call.flags.boolean('from-key');
  if (isPrefix && isFrom && (key === '' || end === undefined)) {
    throw badArguments('--from-key and --prefix flags are mutually exclusive');
  }
  if (key === '' && end)
    throw badArguments('an empty key cannot have an endkey; give the first key of the range');
  if (key === '') return { key: OPEN_END, rangeEnd: isPrefix || isFrom ? OPEN_END : '' };
  if (end === undefined) {
    if (isPrefix) return { key, rangeEnd: prefixEnd(key) };
    return { key, rangeEnd: isFrom ? OPEN_END : '' };
  }
  if (isPrefix) throw badArguments('unexpected endkey argument with --prefix flag');
  if (isFrom) throw badArguments('unexpected endkey argument with --from-key flag');
  return { key, rangeEnd: end };
}

function nameOf(call: Invocation, command: string): string {
  return onlyOperand(call, `role ${command} command requires role name as its argument`);
}
