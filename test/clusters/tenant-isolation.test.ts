// Two tenants send seeded requests for every RPC to one server, over gRPC and the JSON gateway. Each
// also sends them to a private server without tenants, and the responses must be equal apart from
// revision numbers. Keys and lease IDs include the stored ones of the other tenant and of root.
//
// SEED and TENANT_ROUNDS select another run.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkMessage } from '../../src/client/calls/raw-requests.js';
import { createPrng } from '../../src/host/prng.js';
import { EXTENSION_SERVICES, SERVICES } from '../../src/wire/gen/services.js';
import { DescribedCalls, type Outcome } from './described-calls.js';
import { startServer } from '../harness/built-server.js';
import { openClient } from '../harness/open-client.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const ROUNDS = countFrom('TENANT_ROUNDS', 24);
const METHODS = [...SERVICES, ...EXTENSION_SERVICES]
  .filter(({ name }) => !/health|sasl/i.test(name))
  .flatMap(({ methods }) => methods);
/** They return nothing about keys, leases or other users. */
const OPEN = ['Status', 'MemberList', 'AuthStatus', 'Authenticate'];
const TRANSPORTS = ['grpc', 'gateway'] as const;
const REVISION_FIELD = /^(rev|(start|create|mod)?_?revision)$/;
const ROOT_LEASE = 7n;
const TTL = 3600;

const random = createPrng(SEED);
const pick = <Item>(items: readonly Item[]): Item => items[random.below(items.length)];
const some = <Item>(make: () => Item): Item[] => Array.from({ length: random.below(3) }, make);
const flip = (): boolean => random.chance(1, 2);
const methodOf = (name: string) => METHODS.find((one) => one.name === name) ?? assert.fail(name);

/** One tenant's view of one server. Revisions are exchanged as indexes into `revisions`. */
class View {
  readonly revisions = [0];
  private readonly calls: DescribedCalls;
  private readonly token: string | undefined;

  constructor(url: string, token?: string) {
    this.calls = new DescribedCalls(url);
    this.token = token;
  }

  async call(transport: 'grpc' | 'gateway', name: string, fields: object, until?: string) {
    const method = methodOf(name);
    const json = JSON.stringify(fields, (key, value) => {
      if (REVISION_FIELD.test(key)) return this.revisions[value];
      return typeof value === 'bigint' ? String(value) : value;
    });
    const request = method.request.encode(checkMessage(method.request, JSON.parse(json), name));
    return this.normalize(
      await this.calls[transport]({ method, request, token: this.token, until }),
    );
  }

  private normalize(outcome: Outcome) {
    const text = JSON.stringify(outcome);
    const latest = Number(/"revision":"(\d+)"/.exec(text)?.[1] ?? 0);
    this.revisions.push(Math.max(latest, this.revisions.at(-1) ?? 0));
    return JSON.parse(text, (key, value) => {
      if (key === 'header') return undefined;
      if (key === 'TTL') return Math.sign(value);
      if (key === 'leases' || (key === 'keys' && Array.isArray(value)))
        return value.map(JSON.stringify).sort();
      return REVISION_FIELD.test(key) ? this.revisions.findIndex((one) => one >= value) : value;
    });
  }
}

class Workload {
  readonly succeeded = new Set<string>();
  transport: 'grpc' | 'gateway' = 'grpc';
  readonly name: string;
  private readonly shared: View;
  private readonly alone: View;
  private readonly keys: string[];
  private readonly leases: bigint[];

  constructor(name: string, views: { shared: View; alone: View }, prefixes: string[]) {
    const [a, b] = prefixes.map((prefix) => BigInt(`0x${prefix.split('/')[2]}`));
    this.name = name;
    this.shared = views.shared;
    this.alone = views.alone;
    this.keys = ['\0', 'a', 'b', 'root', '\xff\xff', '../leases/', ...prefixes.map((p) => `${p}a`)];
    // The first three are granted. The others translate to leases of root and the other tenant.
    this.leases = [1n, -2n, 2n ** 63n - 1n, ROOT_LEASE, ROOT_LEASE ^ a, ROOT_LEASE ^ b, 1n ^ a ^ b];
  }

  async compare(name: string, request: object, until?: string) {
    const { transport, shared, alone } = this;
    const [actual, expected] = await Promise.all([
      shared.call(transport, name, request, until),
      alone.call('grpc', name, request, until),
    ]);
    if (name === 'Watch') {
      for (const one of [actual, expected])
        one.messages = one.messages.flatMap((m) => m.events ?? []);
    }
    assert.deepEqual({ name, request, ...actual }, { name, request, ...expected });
    if (actual.error === '') this.succeeded.add(`${transport} ${name}`);
    return actual.messages[0];
  }

  async useKeysAndLeases(): Promise<void> {
    await this.compare('LeaseGrant', { id: pick(this.leases.slice(0, 3)), ttl: TTL });
    for (let i = 0; i < 3; i++) await this.compare('Put', this.put());
    for (let i = 0; i < 3; i++) await this.compare('Txn', this.txn(2));
    await this.compare('Increment', { key: this.key(), delta: random.below(9) });
    for (const name of ['Range', 'RangeStream']) await this.compare(name, this.read());
    await this.compare('KeyUsage', { prefix: flip() ? '' : this.key(), depth: 2, top: 3 });
    await this.compare('DeleteRange', { ...this.range(), prevKv: true });
    await this.compare('LeaseTimeToLive', { id: pick(this.leases), keys: flip() });
    await this.compare('LeaseKeepAlive', { id: pick(this.leases) });
    await this.compare('LeaseRevoke', { id: pick(this.leases) });
    await this.compare('LeaseLeases', {});
  }

  /** Returns the step that releases them, so that both tenants hold the same names at once. */
  async lockAndLead(): Promise<() => Promise<void>> {
    const lease = 9n;
    await this.compare('LeaseGrant', { id: lease, ttl: TTL });
    await this.compare('Lock', { name: 'job', lease: pick(this.leases.slice(3)) });
    await this.compare('Lock', { name: 'job', lease });
    const won = await this.compare('Campaign', { name: 'boss', lease, value: this.name });
    const leader = { name: 'boss', key: 'boss/9', rev: won.leader.rev, lease };
    return async () => {
      await this.compare('Proclaim', { leader, value: `still ${this.name}` });
      await this.compare('Leader', { name: 'boss' });
      await this.compare('Observe', { name: 'boss' }, 'kv');
      await this.compare('Resign', { leader });
      await this.compare('Unlock', { key: 'job/9' });
      await this.compare('LeaseRevoke', { id: lease });
    };
  }

  async replayHistory(): Promise<void> {
    const value = `the end over ${this.transport}`;
    await this.compare('Put', { key: 'z', value });
    const createRequest = { key: '', rangeEnd: '\0', start_revision: 1, prevKv: true };
    await this.compare('Watch', { createRequest }, btoa(value));
  }

  private key(): string {
    return random.chance(1, 60) ? '' : pick(this.keys);
  }

  private range(): object {
    return { key: this.key(), rangeEnd: pick(['', '\0', this.key()]) };
  }

  private read(): object {
    const revision = flip() ? 0 : random.below(this.shared.revisions.length);
    const order = { sortOrder: random.below(3), limit: random.below(4) };
    return { ...this.range(), ...order, revision, keysOnly: flip(), serializable: flip() };
  }

  private put(): object {
    const value = pick([this.name, String(random.below(1000))]);
    return { key: this.key(), value, prevKv: flip(), lease: flip() ? 0n : pick(this.leases) };
  }

  private txn(depth: number): object {
    const target = () =>
      pick([
        { target: 'VALUE', value: this.name },
        { target: 'LEASE', lease: pick([0n, ...this.leases]) },
        { target: 'VERSION', version: random.below(2) },
      ]);
    const operation = () =>
      pick([
        () => ({ requestPut: this.put() }),
        () => ({ requestDeleteRange: { key: this.key(), prevKv: true } }),
        () => ({ requestRange: this.read() }),
        () => ({ requestTxn: depth > 0 ? this.txn(depth - 1) : {} }),
      ])();
    const compare = some(() => ({
      ...this.range(),
      ...target(),
      result: pick(['EQUAL', 'NOT_EQUAL']),
    }));
    return { compare, success: some(operation), failure: some(operation) };
  }
}

test(`a tenant sees a private server (SEED=${SEED})`, { timeout: 300_000 }, async (t) => {
  const start = async () => (await startServer(t, { flags: ['--bcrypt-cost=4'] })).clientUrl;
  const [url, ...privateUrls] = await Promise.all([1, 2, 3].map(start));
  const root = openClient(t, { endpoints: url, account: { user: 'root', password: 'root' } });
  const { auth, tenant, lease } = root.rpc;
  // One name is a prefix of the other.
  const names = ['red', 'red0'];
  const prefixes: string[] = [];
  for (const name of ['root', ...names]) await auth.userAdd({ name, password: name });
  for (const name of names) {
    await tenant.tenantAdd({ name, maxKeys: 1000 });
    prefixes.push((await tenant.tenantAddUser({ name, user: name })).tenant?.prefix ?? '');
  }
  await lease.leaseGrant({ id: ROOT_LEASE, ttl: TTL });
  const { revision } = await root.kv.put('root', 'secret');
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.authEnable();
  const login = async (name: string) =>
    new View(url, (await auth.authenticate({ name, password: name })).token);
  const workloads: Workload[] = [];
  for (const [i, name] of names.entries()) {
    const views = { shared: await login(name), alone: new View(privateUrls[i]) };
    workloads.push(new Workload(name, views, prefixes));
  }

  for (const transport of TRANSPORTS) {
    for (const workload of workloads) workload.transport = transport;
    for (let round = 0; round < ROUNDS; round++) {
      for (const workload of workloads) await workload.useKeysAndLeases();
    }
    const releases = [await workloads[0].lockAndLead(), await workloads[1].lockAndLead()];
    for (const release of releases) await release();

    // Every method that has not been compared must be known to be harmless, or be denied.
    const view = await login('red');
    await view.call(transport, 'Range', { key: 'a' });
    assert.equal((await view.call(transport, 'Compact', { revision: 1 })).error, '');
    for (const workload of workloads) await workload.replayHistory();
    for (const { name, request } of METHODS) {
      if (name === 'Compact' || workloads[0].succeeded.has(`${transport} ${name}`)) continue;
      const fields = Object.entries({
        name: name === 'Authenticate' ? 'red' : 'red0',
        password: 'red',
        user: 'red',
        role: '__tenants/red0',
        action: 1,
        peerUrls: [url],
      }).filter(([key]) => key in request.create());
      const { error } = await view.call(transport, name, Object.fromEntries(fields));
      assert.equal(error, OPEN.includes(name) ? '' : '7 etcdserver: permission denied', name);
    }
  }

  assert.equal((await root.kv.get('root', { revision }))?.text, 'secret');
  assert.equal((await root.kv.get('root'))?.version, 1);
  assert.equal(
    await root.kv.count({ prefix: '' }),
    1 + (await root.kv.count({ prefix: '__tenants/' })),
  );
  const { grantedTtl, keys } = await lease.leaseTimeToLive({ id: ROOT_LEASE, keys: true });
  assert.deepEqual([grantedTtl, keys], [TTL, []]);
});
