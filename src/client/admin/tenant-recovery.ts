// How to bring back a deleted tenant. etcdctl and the console share it.
//
// A tenant's keys are stored under its name and its random ID. Only a tenant with both sees them.

import { shellWord } from '../../base/operator-advice.js';
import type { TenantInfo } from '../../wire/gen/etcdts.js';

export const STORED_KEY = /^__tenants\/([A-Za-z0-9][\w.-]{0,62})\/([0-7][0-9a-f]{15})\/keys\//;

interface DeletedTenant
  extends Pick<TenantInfo, 'name' | 'prefix' | 'maxBytes' | 'maxKeys' | 'maxRps'> {
  readonly users: readonly string[];
  readonly readers?: readonly string[];
}

/** `revision` is the last one that had the tenant's keys, or -1. The users come last, so they never see a part. */
export function undoCommands(tenant: DeletedTenant, revision: number): string[] {
  const { name, prefix, maxBytes, maxKeys, maxRps } = tenant;
  const limits = Object.entries({ bytes: maxBytes, keys: maxKeys, rps: maxRps })
    .map(([unit, max]) => (max > 0 ? ` --max-${unit} ${max}` : ''))
    .join('');
  const addUser = (user: string): string => {
    const flag = tenant.readers?.includes(user) ? ' --read-only' : '';
    const separator = user.startsWith('-') ? ' --' : '';
    return `etcdctl tenant add-user${flag}${separator} ${name} ${userWord(user)}`;
  };
  return [
    addCommand(prefix) + limits,
    ...(revision > 0 ? [`etcdctl rollback ${prefix} --revision ${revision} --yes`] : []),
    ...tenant.users.map(addUser),
  ];
}

/** The prefixes of the tenants that these stored keys were written for. */
export function tenantPrefixesOf(records: readonly { readonly key: string }[]): string[] {
  return [...new Set(records.flatMap(({ key }) => STORED_KEY.exec(key)?.[0] ?? []))];
}

/** Why keys with these prefixes would reach no tenant, and what to do; undefined if all would. */
export function orphanReason(
  prefixes: readonly string[],
  tenants: readonly Pick<TenantInfo, 'name' | 'prefix'>[],
): string | undefined {
  const reasons = prefixes.flatMap((prefix) => {
    const name = prefix.split('/')[1];
    const namesake = tenants.find((tenant) => tenant.name === name);
    if (namesake?.prefix === prefix) return [];
    const problem = `no tenant would see the keys under ${prefix}`;
    const remedy = `run "${addCommand(prefix)}"`;
    return namesake === undefined
      ? `${problem}; first ${remedy}`
      : `${problem}, because the current tenant ${name} has another ID; ` +
          `if you do not need its keys, first run "etcdctl tenant delete ${name}", then ${remedy}`;
  });
  return reasons.length === 0 ? undefined : reasons.join('; also, ');
}

/** A name with characters that a terminal would interpret is written as its bytes. */
function userWord(user: string): string {
  if (!/[\p{C}\p{Zl}\p{Zp}]/u.test(user)) return shellWord(user);
  return `$'${encodeURIComponent(user).replaceAll('%', '\\x').replaceAll("'", '\\x27')}'`;
}

function addCommand(prefix: string): string {
  const [, name, id] = prefix.split('/');
  return `etcdctl tenant add ${name} --id ${id}`;
}
