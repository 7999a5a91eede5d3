// Two tenants on a simulated cluster.

import assert from 'node:assert/strict';
import { Code } from '../../../src/base/errors.js';
import type { Client } from '../../../src/client/client.js';
import { type ClientCluster, ROOT_ACCOUNT } from '../../../src/sim/client-cluster.js';
import { times } from '../client-scenario.js';

export const EXHAUSTED = { code: Code.resourceExhausted };
export const DENIED = { code: Code.permissionDenied };
export const ALL = { prefix: '' };

export function connect(
  cluster: ClientCluster,
  user: string,
  endpoints = cluster.leader().endpoint,
) {
  const account = user === 'root' ? ROOT_ACCOUNT : { user, password: user };
  return cluster.newClient(`${user} at ${endpoints}`, { account, endpoints });
}

/** The tenants a and b, each with a user of its name. `limits` are those of a. */
export async function setUp(cluster: ClientCluster, admin: Client, limits = {}) {
  for (const name of ['a', 'b']) {
    await admin.rpc.auth.userAdd({ name, password: name });
    await admin.rpc.tenant.tenantAdd({ name, ...(name === 'a' && limits) });
    await admin.rpc.tenant.tenantAddUser({ name, user: name });
  }
  await cluster.enableAuth(admin);
  const [root, a, b] = ['root', 'a', 'b'].map((user) => connect(cluster, user));
  const { tenant } = root.rpc;
  const info = async () => (await tenant.tenantGet({ name: 'a' })).tenant ?? assert.fail();
  return { root, a, b, tenant, info };
}

export async function admitted(
  count: number,
  run: (i: number) => Promise<unknown>,
): Promise<number> {
  const results = await times(count, (i) =>
    run(i).then(
      () => true,
      (error) => assert.equal(error.code, Code.resourceExhausted, error.message),
    ),
  );
  return results.filter(Boolean).length;
}

export async function openWatch(client: Client, key: string) {
  const stream = client.rpc.watch.watch({ createRequest: { key } as never });
  assert.equal((await stream.next()).value?.canceled, false);
  return async () => String(Buffer.from((await stream.next()).value?.events[0].kv?.value ?? []));
}
