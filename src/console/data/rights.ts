// What users and roles may do, as the server tells it.

import type { PermissionMessage } from '../../wire/console-messages.js';
import { endOfPrefix, keyText } from '../format/bytes.js';
import type { Gateway } from './gateway.js';

export interface Right {
  readonly mayRead: boolean;
  readonly mayWrite: boolean;
  readonly key: string;
  readonly end: string;
}

export async function rightsOfRole(
  gateway: Gateway,
  role: string,
  signal: AbortSignal,
): Promise<Right[]> {
  const { perm = [] } = await gateway.call<{ readonly perm?: readonly PermissionMessage[] }>(
    'auth/role/get',
    { role },
    signal,
  );
  return perm.map(parseRight);
}

export function parseRight({
  permType = 'READ',
  key = '',
  range_end: end = '',
}: PermissionMessage): Right {
  return {
    mayRead: permType !== 'WRITE',
    mayWrite: permType !== 'READ',
    key: atob(key),
    end: atob(end),
  };
}

/** `read keys with prefix /app/` */
export function rightText(right: Right): string {
  const verbs = [right.mayRead && 'read', right.mayWrite && 'write'].filter(Boolean);
  return `${verbs.join(' and ')} ${rangeText(right)}`;
}

export async function rolesOfUser(
  gateway: Gateway,
  name: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const answer = await gateway.call<{ roles?: readonly string[] }>(
    'auth/user/get',
    { name },
    signal,
  );
  return answer.roles ?? [];
}

/** `keys that begin with /app/` */
export function rangeText({ key, end }: Pick<Right, 'key' | 'end'>): string {
  if (end === '') return `the key ${keyText(key)}`;
  if (end === '\0')
    return key === '' || key === '\0' ? 'all keys' : `keys from ${keyText(key)} onward`;
  if (end === endOfPrefix(key)) return `keys with prefix ${keyText(key)}`;
  return `keys from ${keyText(key)} to ${keyText(end)} (exclusive)`;
}
