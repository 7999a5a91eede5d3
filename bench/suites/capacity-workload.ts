// The etcd requests of a Kubernetes cluster with 5,000 nodes and 30 pods on each, from one API server per
// member. A larger cluster is modelled by higher rates on the same objects.
//
// Kubernetes sets the intervals of node leases and node statuses. Sizes, churn and lists are assumptions.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, compare, del, put } from '../../src/client/client.js';
import { every, inParallel } from '../load/api-server.js';
import { Latencies } from '../load/latencies.js';

export const NODES = 5000;
const RESOURCES = {
  leases: { count: NODES, bytes: 500 },
  minions: { count: NODES, bytes: 10_000 },
  pods: { count: 30 * NODES, bytes: 5000 },
};
type Resource = keyof typeof RESOURCES;

/** Per second, with 5,000 nodes. */
const RATES = { leases: NODES / 10, statuses: NODES / 300, pods: 20, events: 100, pages: 2 };
/** After its creation: the binding, three statuses, and the start of its graceful deletion. */
const POD_UPDATES = 5;
const EVENT_BYTES = 600;
const PAGE_OBJECTS = 500;
const FILLED_PER_TXN = 50;
const CATCH_UP_MS = 30_000;
const CONTENT = randomBytes(RESOURCES.minions.bytes);

export interface Step {
  readonly writes: Latencies;
  /** From the start of a write until a watcher has its event. */
  readonly watches: Latencies;
  writtenBytes: number;
  failedRequests: number;
}

const prefixOf = (resource: Resource): string => `/registry/${resource}/`;
const keyOf = (resource: Resource, object: number): string =>
  `${prefixOf(resource)}namespace-${object % 97}/object-${object}`;

/** The value starts with a timestamp. */
function stamped(resource: Resource, startMs: number): Buffer {
  const value = Buffer.from(CONTENT.subarray(0, RESOURCES[resource].bytes));
  value.writeDoubleLE(startMs);
  return value;
}

export class CapacityWorkload {
  private readonly clients: readonly Client[];
  /** By key. An object has none while it is being changed, or after a write with an unknown outcome. */
  private readonly revisions = new Map<string, number>();
  private readonly next = { leases: 0, minions: 0, pods: 0 };
  private watchedWrites = 0;
  private compactAt = 0;
  private listFrom = prefixOf('pods');

  constructor(clients: readonly Client[]) {
    this.clients = clients;
  }

  async fill(): Promise<void> {
    for (const resource of Object.keys(RESOURCES) as Resource[]) {
      const value = stamped(resource, 0);
      let next = 0;
      await inParallel(6, async (writer) => {
        while (next < RESOURCES[resource].count) {
          const keys = Array.from({ length: FILLED_PER_TXN }, () => keyOf(resource, next++));
          const then = keys.map((key) => put(key, value));
          const { revision } = await this.client(writer).kv.txn({ then });
          for (const key of keys) this.revisions.set(key, revision);
        }
      });
    }
  }

  /** Latencies count from the planned start of a request. */
  async run(nodes: number, durationMs: number): Promise<Step> {
    const result: Step = {
      writes: new Latencies(),
      watches: new Latencies(),
      writtenBytes: 0,
      failedRequests: 0,
    };
    const lease = await this.client(0).grantLease(3600);
    const stopWatching = await this.watch(result);
    const startMs = performance.now();
    const period = { startMs, endMs: startMs + durationMs };
    const at = (rate: number, act: (client: Client, dueMs: number) => Promise<unknown>) =>
      every(period, (1000 * NODES) / (rate * nodes), async (count, dueMs) => {
        await act(this.client(count), dueMs).catch(() => result.failedRequests++);
      });
    await Promise.all([
      at(RATES.leases, (client, dueMs) => this.update(client, 'leases', dueMs, result)),
      at(RATES.statuses, (client, dueMs) => this.update(client, 'minions', dueMs, result)),
      at(RATES.pods, (client, dueMs) => this.replacePod(client, dueMs, result)),
      at(RATES.events, async (client, dueMs) => {
        const key = `/registry/events/${dueMs}-${this.next.leases}`;
        const then = [put(key, CONTENT.subarray(0, EVENT_BYTES), { lease })];
        await client.kv.txn({ if: [compare(key, 'modRevision', '=', 0)], then });
        result.writes.add(performance.now() - dueMs);
        result.writtenBytes += EVENT_BYTES;
      }),
      at(RATES.pages, (client) => this.listPage(client)),
      every(period, durationMs, () => this.compact()),
    ]);
    await stopWatching();
    return result;
  }

  private client(number: number): Client {
    return this.clients[number % this.clients.length];
  }

  /** Objects are changed round-robin. */
  private take(resource: Resource): { key: string; revision: number } {
    for (let tries = 0; tries < RESOURCES[resource].count; tries++) {
      const key = keyOf(resource, this.next[resource]++ % RESOURCES[resource].count);
      const revision = this.revisions.get(key);
      if (this.revisions.delete(key) && revision !== undefined) return { key, revision };
    }
    throw new Error(`all ${resource} are being updated`);
  }

  private async update(client: Client, resource: Resource, dueMs: number, step: Step) {
    const { key, revision } = this.take(resource);
    const change = { key, revision, value: stamped(resource, dueMs), dueMs };
    this.revisions.set(key, await this.write(client, change, step));
  }

  /** A pod is deleted, and another one goes through its life under the same key. */
  private async replacePod(client: Client, firstMs: number, step: Step): Promise<void> {
    const { key, revision: old } = this.take('pods');
    await this.write(client, { key, revision: old, value: undefined, dueMs: firstMs }, step);
    let revision = 0;
    for (let count = 0; count <= POD_UPDATES; count++) {
      const dueMs = performance.now();
      const value = stamped('pods', dueMs);
      revision = await this.write(client, { key, revision, value, dueMs }, step);
    }
    this.revisions.set(key, revision);
  }

  private async write(
    client: Client,
    change: { key: string; revision: number; value: Buffer | undefined; dueMs: number },
    step: Step,
  ): Promise<number> {
    const { key, revision, value, dueMs } = change;
    const then = [value === undefined ? del(key) : put(key, value)];
    const result = await client.kv.txn({ if: [compare(key, 'modRevision', '=', revision)], then });
    assert.ok(result.succeeded, `${key} has an unexpected revision`);
    step.writes.add(performance.now() - dueMs);
    step.writtenBytes += value?.length ?? 0;
    this.watchedWrites++;
    return result.revision;
  }

  /** Returns a function that fails unless every API server has received every change, in order. */
  private async watch(step: Step): Promise<() => Promise<void>> {
    // After a linearizable read, no member has earlier events left to deliver.
    for (const client of this.clients) await client.kv.get('a');
    this.watchedWrites = 0;
    let received = 0;
    const open = this.clients.flatMap((client) =>
      (Object.keys(RESOURCES) as Resource[]).map((resource) =>
        client.watch({ prefix: prefixOf(resource) }, { previous: true }),
      ),
    );
    const readers = open.map(async (watch) => {
      let last = 0;
      for await (const { events } of watch) {
        for (const { kv } of events) {
          assert.ok(kv.modRevision > last, 'events are in order');
          last = kv.modRevision;
          received++;
          if (kv.value.length === 0) continue;
          const startMs = new DataView(kv.value.buffer).getFloat64(kv.value.byteOffset, true);
          step.watches.add(performance.now() - startMs);
        }
      }
    });
    for (const watch of open) await watch.begun;
    return async () => {
      const expected = this.watchedWrites * this.clients.length;
      const endMs = performance.now() + CATCH_UP_MS;
      while (received < expected && performance.now() < endMs) await sleep(20);
      // A failed write may have been applied.
      if (step.failedRequests === 0) assert.equal(received, expected, 'events received');
      for (const watch of open) watch.cancel();
      await Promise.all(readers);
    };
  }

  private async listPage(client: Client): Promise<void> {
    const range = { from: this.listFrom, to: `${prefixOf('pods')}~` };
    const { kvs, more } = await client.kv.list(range, { limit: PAGE_OBJECTS });
    this.listFrom = more ? `${kvs.at(-1)?.key}\0` : prefixOf('pods');
  }

  /** Like an API server, it compacts to the revision of the previous call. */
  private async compact(): Promise<void> {
    const revision = this.compactAt;
    this.compactAt = (await this.client(0).kv.list({ prefix: 'a' })).revision;
    if (revision > 0) await this.client(0).kv.compact(revision, { physical: true });
  }
}
