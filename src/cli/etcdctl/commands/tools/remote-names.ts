// Completes operands with what the cluster has: keys, member IDs, users, roles and tenants.

import { hex } from '../../../../base/units.js';
import { prefixEnd } from '../../../../client/calls/keys.js';
import type { Client } from '../../../../client/client.js';
import { prefixRange } from '../../../keys/key-range.js';

type Limit = { readonly timeoutMs: number };
type Source = (client: Client, typed: string, limit: Limit) => Promise<readonly string[]>;

const KEYS_MAX = 500;
const PAGE_KEYS = 64;

/** One directory level. Offers none if there are too many, because a shell inserts their common start. */
const keys: Source = async ({ rpc }, typed, limit) => {
  const request = { ...prefixRange(typed), keysOnly: true, limit: PAGE_KEYS };
  const names = new Set<string>();
  while (names.size <= KEYS_MAX) {
    const { kvs, more } = await rpc.kv.range(request, limit);
    for (const { key } of kvs) {
      const slash = key.indexOf('/', Math.max(1, typed.length));
      const name = slash < 0 ? key : key.slice(0, slash + 1);
      names.add(name);
      request.key = slash < 0 ? `${key}\0` : prefixEnd(name);
    }
    if (!more) return [...names];
  }
  return [];
};
const members: Source = async ({ rpc }, _, limit) =>
  (await rpc.cluster.memberList({}, limit)).members.map(({ id }) => hex(id));
const users: Source = async ({ rpc }, _, limit) => (await rpc.auth.userList({}, limit)).users;
const roles: Source = async ({ rpc }, _, limit) => (await rpc.auth.roleList({}, limit)).roles;
const tenants: Source = async ({ rpc }, _, limit) =>
  (await rpc.tenant.tenantList({}, limit)).tenants.map(({ name }) => name);

/** Commands, and the source of each of their operands. */
const OPERANDS: readonly (readonly [RegExp, ...Source[]])[] = [
  [/^(get|put|del|watch|ls|du|history|rollback|incr)$/, keys],
  [/^undo$/, keys, keys],
  [/^(move-leader|member (remove|update|promote))$/, members],
  [/^user (get|delete|passwd)$/, users],
  [/^user (grant|revoke)-role$/, users, roles],
  [/^role (get|delete|(grant|revoke)-permission)$/, roles],
  [/^tenant (get|update|delete)$/, tenants],
  [/^tenant (add|remove)-user$/, tenants, users],
];

/** `command` is `member remove`, for example. `position` counts its operands from 0. */
export function sourceOf(command: string, position: number): Source | undefined {
  const [, ...sources] = OPERANDS.find(([pattern]) => pattern.test(command)) ?? [];
  return sources[position];
}
