// The rows of the table of access changes. At the start of each, the user `app` has the role `app`,
// which may read the keys `a` and `b`.

import { setTimeout as pause } from 'node:timers/promises';
import type { Client } from '../../../../src/client/client.js';

export const APP = { user: 'app', password: 'secret' };

/**
 * - continues: every event arrives, and no error.
 * - ends: an error arrives, and no value that was written after the change.
 * - resumes: it keeps its permission, but shares the stream of a watcher that ends. It continues in
 *   the libraries of `continuesIn`, and reports an error in the others.
 * - logs in: it continues in the libraries of `continuesIn`, and ends in the others.
 */
export type Outcome = 'continues' | 'ends' | 'resumes' | 'logs in';

type Steps = Pick<Client['rpc'], 'auth' | 'tenant' | 'kv'> & {
  /** Writes both keys, and checks that the watchers of `deniedKeys` do not receive the value yet. */
  writeWhileDenied(...deniedKeys: string[]): Promise<void>;
};

export interface Change {
  readonly name: string;
  readonly flags?: readonly string[];
  /** The clients connect before `auth enable`. */
  readonly startsWithoutAuth?: boolean;
  /** The role of `app` is that of the tenant `shop`. */
  readonly startsInTenant?: boolean;
  apply(steps: Steps): Promise<unknown>;
  readonly outcomes: { readonly a: Outcome; readonly b: Outcome };
  readonly continuesIn?: readonly string[];
}

const TOKEN_TTL_SECONDS = 10;
const SHORT_TOKENS = [`--auth-token-ttl=${TOKEN_TTL_SECONDS}`];
const untilTokensExpire = () => pause((TOKEN_TTL_SECONDS + 2) * 1000);
const both = (outcome: Outcome) => ({ a: outcome, b: outcome });

export const CHANGES: readonly Change[] = [
  {
    name: 'the same password is set again',
    apply: ({ auth }) => auth.userChangePassword({ name: 'app', password: APP.password }),
    outcomes: both('continues'),
  },
  {
    name: 'the token expires, and another user is added and deleted',
    flags: SHORT_TOKENS,
    async apply({ auth }) {
      await untilTokensExpire();
      await auth.userAdd({ name: 'other', password: 'other' });
      await auth.userDelete({ name: 'other' });
    },
    outcomes: both('continues'),
  },
  {
    name: 'a permission is revoked and granted again',
    async apply({ auth, writeWhileDenied }) {
      await auth.roleRevokePermission({ role: 'app', key: 'a' });
      await writeWhileDenied('a');
      await auth.roleGrantPermission({ name: 'app', perm: { key: 'a' } });
    },
    outcomes: both('continues'),
  },
  {
    name: 'the role is revoked and granted again',
    async apply({ auth, writeWhileDenied }) {
      await auth.userRevokeRole({ name: 'app', role: 'app' });
      await writeWhileDenied('a', 'b');
      await auth.userGrantRole({ user: 'app', role: 'app' });
    },
    outcomes: both('continues'),
  },
  {
    name: 'authentication is disabled',
    apply: ({ auth }) => auth.authDisable(),
    outcomes: both('continues'),
  },
  {
    name: 'a withheld event is compacted before the permission returns',
    async apply({ auth, kv, writeWhileDenied }) {
      await auth.roleRevokePermission({ role: 'app', key: 'a' });
      await writeWhileDenied('a');
      const { header } = await kv.put({ key: 'unwatched' });
      await kv.compact({ revision: header.revision, physical: true });
      await auth.roleGrantPermission({ name: 'app', perm: { key: 'a' } });
    },
    outcomes: { a: 'ends', b: 'continues' },
  },
  {
    name: "the first watcher's permission is revoked",
    apply: ({ auth }) => auth.roleRevokePermission({ role: 'app', key: 'a' }),
    outcomes: { a: 'ends', b: 'resumes' },
    continuesIn: ['clientv3', 'jetcd', 'npm etcd3', 'etcd-ts'],
  },
  {
    name: "the second watcher's permission is revoked",
    apply: ({ auth }) => auth.roleRevokePermission({ role: 'app', key: 'b' }),
    outcomes: { a: 'resumes', b: 'ends' },
    continuesIn: ['clientv3', 'jetcd', 'npm etcd3', 'etcd-ts'],
  },
  {
    name: 'a permission is revoked after the token has expired',
    flags: SHORT_TOKENS,
    async apply({ auth }) {
      await untilTokensExpire();
      await auth.roleRevokePermission({ role: 'app', key: 'a' });
    },
    outcomes: { a: 'ends', b: 'resumes' },
    // npm's etcd3 resumes with the expired token.
    continuesIn: ['clientv3', 'jetcd', 'etcd-ts'],
  },
  {
    name: 'the role is deleted',
    apply: ({ auth }) => auth.roleDelete({ role: 'app' }),
    outcomes: both('ends'),
  },
  {
    name: 'the user is deleted',
    apply: ({ auth }) => auth.userDelete({ name: 'app' }),
    outcomes: both('ends'),
  },
  {
    name: 'the password changes',
    apply: ({ auth }) => auth.userChangePassword({ name: 'app', password: 'unknown' }),
    outcomes: both('ends'),
  },
  {
    name: 'authentication is enabled',
    startsWithoutAuth: true,
    apply: ({ auth }) => auth.authEnable(),
    outcomes: both('logs in'),
    continuesIn: ['clientv3', 'etcd-ts'],
  },
  {
    name: 'the user joins a tenant',
    apply: joinTenant,
    outcomes: both('ends'),
  },
  {
    name: 'the user leaves a tenant',
    startsInTenant: true,
    apply: ({ tenant }) => tenant.tenantRemoveUser({ name: 'shop', user: 'app' }),
    outcomes: both('ends'),
  },
  {
    name: "authentication is enabled for a tenant's user",
    startsWithoutAuth: true,
    startsInTenant: true,
    apply: ({ auth }) => auth.authEnable(),
    outcomes: both('logs in'),
    // clientv3 continues in the tenant's keys. etcd-ts reports that they have another history.
    continuesIn: ['clientv3'],
  },
];

export async function joinTenant({ auth, tenant }: Pick<Steps, 'auth' | 'tenant'>): Promise<void> {
  await tenant.tenantAdd({ name: 'shop' });
  await auth.userRevokeRole({ name: 'app', role: 'app' });
  await tenant.tenantAddUser({ name: 'shop', user: 'app' });
}
