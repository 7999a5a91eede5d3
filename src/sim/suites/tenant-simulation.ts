// One seed of tenants and counters on three members, under crashes, partitions, stalls and received
// snapshots. Two tenants use the same key names, while root moves a user between them and changes
// their limits. It checks that:
// - a tenant reads only what its own users wrote, and a move takes effect once it is acknowledged;
// - increments return distinct values in real-time order, and each is applied at most once;
// - every member's usage equals the tenant's data, and quotas are exceeded only within their bound.
// Afterwards, one tenant misbehaves beside a quiet one (noisy-tenant.ts).

import { latin1 } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import { type Client, EtcdError } from '../../client/client.js';
import { ClientCluster, MEMBER_FAULTS, ROOT_ACCOUNT } from '../client-cluster.js';
import { runNoisyTenant, SMALL_BUDGETS } from './noisy-tenant.js';
import type { SessionSimulationOptions } from './session-simulation.js';
import type { SimulationResult } from '../simulation.js';
import { violation } from '../violation.js';

const TENANTS = ['red', 'blue'];
const MEMBERS = 3;
const KEYS_MAX = 6;
const FAULTS = 3;
const UNKNOWN_OUTCOMES: readonly number[] = [Code.unavailable, Code.deadlineExceeded, Code.unknown];

interface Counter {
  readonly values: Set<bigint>;
  highest: bigint;
  unknownCount: number;
}

export function simulateTenants(options: SessionSimulationOptions): Promise<SimulationResult> {
  return new TenantSimulation(options).run();
}

class TenantSimulation {
  private readonly cluster: ClientCluster;
  private operations = 0;
  private isStopping = false;

  constructor({ seed, print }: SessionSimulationOptions) {
    this.cluster = new ClientCluster(seed, print);
  }

  async run(): Promise<SimulationResult> {
    const result = await this.cluster.simulate(() => this.script());
    return { ...result, seam: 'tenants', operations: this.operations, faults: FAULTS, watched: 0 };
  }

  private async script(): Promise<void> {
    const { cluster } = this;
    cluster.memberOptions = {
      ...SMALL_BUDGETS,
      autoReclaim: this.below(2) === 0,
      snapshotCount: 40,
      snapshotCatchupEntries: 10,
    };
    await cluster.start(MEMBERS);
    const admin = cluster.newClient('admin');
    for (const name of [...TENANTS, 'mover'])
      await admin.rpc.auth.userAdd({ name, password: name });
    for (const name of TENANTS) {
      await admin.rpc.tenant.tenantAdd({ name, maxKeys: KEYS_MAX });
      await admin.rpc.tenant.tenantAddUser({ name, user: name });
    }
    await cluster.enableAuth(admin);
    admin.close();
    for (const name of TENANTS) {
      const client = this.connect(name, 0);
      await client.kv.put('owner', name);
      await client.kv.increment('counter', 0);
      client.close();
    }
    const [counters] = await Promise.all([
      Promise.all(TENANTS.map((name) => this.runTenant(name))),
      this.moveUser(),
      this.injectFaults(),
    ]);
    await cluster.sleep(8000);
    for (const [i, name] of TENANTS.entries()) await this.checkTenant(name, counters[i]);
    await runNoisyTenant(cluster, (user, member) => this.connect(user, member));
  }

  private connect(user: string, member: number): Client {
    const account = user === 'root' ? ROOT_ACCOUNT : { user, password: user };
    const endpoints = this.cluster.members[member].endpoint;
    return this.cluster.newClient(`${user}${this.operations++}`, { account, endpoints });
  }

  private below(end: number): number {
    return this.cluster.world.streams.config.below(end);
  }

  /** Requests may fail at any time. The checks are about those that succeed. */
  private async repeat(step: () => Promise<unknown>): Promise<void> {
    while (!this.isStopping) {
      this.operations++;
      await step().catch((error: unknown) => {
        if (!(error instanceof EtcdError)) throw error;
        this.cluster.trace(error.message);
      });
      // Waking on a common grid makes requests collide.
      await this.cluster.sleep(250 * (1 + this.below(2)) - (Math.floor(this.cluster.nowMs) % 250));
    }
  }

  private async runTenant(name: string): Promise<Counter> {
    const counter = { values: new Set<bigint>(), highest: 0n, unknownCount: 0 };
    const clients = this.cluster.members.map((_, i) => this.connect(name, i));
    await Promise.all(
      clients.flatMap((client) => [
        this.repeat(() => this.increment(client, counter)),
        this.repeat(() => this.increment(client, counter)),
        this.repeat(() => this.useKeys(client, name)),
      ]),
    );
    return counter;
  }

  private async increment(client: Client, counter: Counter): Promise<void> {
    const before = counter.highest;
    const value = await client.kv.increment('counter').catch((error: EtcdError) => {
      if (UNKNOWN_OUTCOMES.includes(error.code)) counter.unknownCount++;
      throw error;
    });
    if (value <= before) violation(`an increment returned ${value} after ${before}`);
    if (counter.values.has(value)) violation(`two increments returned ${value}`);
    counter.values.add(value);
    if (value > counter.highest) counter.highest = value;
  }

  private async useKeys(client: Client, name: string): Promise<void> {
    const key = `key${this.below(2 * KEYS_MAX)}`;
    const value = name.padEnd(this.below(30), '.');
    const steps = [
      () => client.kv.put(key, value),
      async () => client.kv.put(key, value, { lease: await client.grantLease(2) }),
      () => client.kv.delete({ prefix: key }),
      () => this.readAll(client, name),
    ];
    await steps[this.below(steps.length)]();
  }

  private async readAll(client: Client, name: string): Promise<{ keys: number; bytes: number }> {
    const { kvs } = await client.rpc.kv.range({ key: '\0', rangeEnd: '\0' });
    let bytes = 0;
    for (const { key, value } of kvs) {
      const isOwn = key === 'counter' || latin1(value).startsWith(name);
      if (!isOwn) violation(`tenant ${name} read ${key} = ${latin1(value)}`);
      bytes += key.length + value.length;
    }
    // Each of the other members has at most one put in flight.
    if (kvs.length > KEYS_MAX + MEMBERS - 1) violation(`tenant ${name} has ${kvs.length} keys`);
    return { keys: kvs.length, bytes };
  }

  /** A change with an unknown outcome could apply at any later time, so the moves end with it. */
  private async moveUser(): Promise<void> {
    const { tenant } = this.connect('root', this.below(MEMBERS)).rpc;
    const clients = this.cluster.members.map((_, i) => this.connect('mover', i));
    let isKnown = true;
    await this.repeat(async () => {
      const name = TENANTS[this.below(TENANTS.length)];
      await tenant.tenantUpdate({ name, maxBytes: 1000 + this.below(1000) });
      if (!isKnown) return;
      isKnown = false;
      await tenant.tenantAddUser({ name, user: 'mover' });
      const { kv } = clients[this.below(MEMBERS)];
      const owner = await kv.get('owner').catch(() => undefined);
      if (owner && latin1(owner.value) !== name) violation(`a user of ${name} read another tenant`);
      await tenant.tenantRemoveUser({ name, user: 'mover' });
      if (await kv.get('owner').catch(() => undefined)) violation(`a removed user read ${name}`);
      isKnown = true;
    });
  }

  private async injectFaults(): Promise<void> {
    const { cluster } = this;
    for (let i = 0; i < FAULTS; i++) {
      // Just after a point of the grid, when requests are in flight.
      await cluster.sleep(1500 - (Math.floor(cluster.nowMs) % 250) + this.below(6));
      const member = cluster.members[this.below(MEMBERS)];
      const durationMs = this.below(4) === 0 ? 8000 : 300 + this.below(2500);
      const fault = MEMBER_FAULTS.at(this.below(MEMBER_FAULTS.length + 2));
      if (fault === undefined) member.running.crash();
      else cluster.inject(member, fault, durationMs);
      await cluster.sleep(durationMs);
      if (fault !== undefined) continue;
      member.drive.crash(cluster.world.streams.process);
      member.running.start();
    }
    this.isStopping = true;
  }

  private async checkTenant(
    name: string,
    { values, highest, unknownCount }: Counter,
  ): Promise<void> {
    const client = this.connect(name, 0);
    const total = await client.kv.increment('counter', 0);
    if (values.size === 0 || total < highest || total > values.size + unknownCount) {
      violation(
        `the counter is ${total} after ${values.size} increments and ${unknownCount} unknown`,
      );
    }
    const { keys, bytes } = await this.readAll(client, name);
    for (let i = 0; i < MEMBERS; i++) {
      const { tenant } = await this.connect('root', i).rpc.tenant.tenantGet({ name });
      const usage = JSON.stringify(tenant?.usage);
      const actual = JSON.stringify({ bytes, keys, leases: 0 });
      if (usage !== actual) violation(`member ${i + 1} counts ${usage} for ${name}, not ${actual}`);
    }
  }
}
