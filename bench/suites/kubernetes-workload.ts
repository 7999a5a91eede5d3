// The requests of Kubernetes API servers, one per member: compare-and-swap updates of random
// objects, a prefix watch per resource, paged lists, leased events and compaction. One phase adds
// the GETs of Kubernetes 1.38.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, compare, get, put } from '../../src/client/client.js';
import { hasReason } from '../../src/client/calls/etcd-error.js';
import { createPrng } from '../../src/host/prng.js';
import { every, inParallel, type Period, patiently } from '../load/api-server.js';
import { Latencies } from '../load/latencies.js';
import { WatchCache } from '../load/watch-cache.js';

const RESOURCES = ['pods', 'configmaps', 'secrets', 'deployments', 'replicasets', 'endpoints'];
const OBJECT_BYTES = { min: 2048, max: 20_480 };
const WRITERS = 96;
const FILLED_PER_TXN = 20;
const PAGE_OBJECTS = 500;
const PAGE_INTERVAL_MS = 500;
const EVENT_INTERVAL_MS = 50;
const EVENTS_PER_LEASE = 20;
const EVENT_TTL_SECONDS = 5;
/** Each of the 18 caches serves a GET every 180 ms, so its own limit on progress requests delays few. */
const GET_INTERVAL_MS = 10;
const CONTENT = randomBytes(OBJECT_BYTES.max);

export interface Phase {
  readonly writes: Latencies;
  /** From the start of an update until a watcher has its event. */
  readonly watches: Latencies;
  readonly pages: Latencies;
}

const prefixOf = (resource: number): string =>
  `/registry/${RESOURCES[resource % RESOURCES.length]}/`;
const keyOf = (object: number): string =>
  `${prefixOf(object)}namespace-${object % 97}/object-${object}`;

function newPhase(): Phase {
  return { writes: new Latencies(), watches: new Latencies(), pages: new Latencies() };
}

function periodOf(durationMs: number): Period {
  const startMs = performance.now();
  return { startMs, endMs: startMs + durationMs };
}

/** Sizes are log-uniform, with a mean of 7.8 KiB. The value starts with a timestamp. */
function objectValue(object: number, startMs: number): Buffer {
  const { min, max } = OBJECT_BYTES;
  const value = Buffer.from(CONTENT.subarray(0, min * (max / min) ** ((object * Math.SQRT2) % 1)));
  value.writeDoubleLE(startMs);
  return value;
}

export class KubernetesWorkload {
  /** Kubernetes watches with prev_kv before 1.38. */
  hasPrevKv = true;
  private readonly clients: readonly Client[];
  /** By object; 0 while an update is in flight. */
  private readonly revisions: Float64Array;
  private readonly random = createPrng(1);
  private revision = 0;
  private compactAt = 0;
  private listFrom = prefixOf(0);

  constructor(clients: readonly Client[], objects: number) {
    this.clients = clients;
    this.revisions = new Float64Array(objects);
  }

  async fill(): Promise<void> {
    const revisions = this.revisions;
    let next = 0;
    await inParallel(12, async (writer) => {
      while (next < revisions.length) {
        const first = next;
        const length = Math.min(FILLED_PER_TXN, revisions.length - first);
        next += length;
        const then = Array.from({ length }, (_, i) =>
          put(keyOf(first + i), objectValue(first + i, 0)),
        );
        const { revision } = await patiently(() => this.client(writer).kv.txn({ then }));
        revisions.fill(revision, first, first + length);
      }
    });
  }

  /** Updates as fast as possible, or at a fixed rate with latencies counted from the planned start. */
  async run(durationMs: number, perSecond?: number): Promise<Phase> {
    const phase = newPhase();
    const stopWatching = await this.watch(phase);
    await this.generateLoad(periodOf(durationMs), perSecond, phase);
    await stopWatching();
    return phase;
  }

  /** Returns the latencies of GETs from the watch caches, during updates at a fixed rate. */
  async runGets(durationMs: number, perSecond: number): Promise<Latencies> {
    const caches = await Promise.all(
      RESOURCES.flatMap((_, resource) =>
        this.clients.map((client) => WatchCache.open(client, prefixOf(resource))),
      ),
    );
    const gets = new Latencies();
    const period = periodOf(durationMs);
    await Promise.all([
      this.generateLoad(period, perSecond, newPhase()),
      every(period, GET_INTERVAL_MS, async (count, dueMs) => {
        await caches[count % caches.length].get();
        gets.add(performance.now() - dueMs);
      }),
    ]);
    await Promise.all(caches.map((cache) => cache.close()));
    return gets;
  }

  private async generateLoad(
    period: Period,
    perSecond: number | undefined,
    phase: Phase,
  ): Promise<void> {
    const { startMs, endMs } = period;
    let lease: Promise<bigint> | undefined;
    await Promise.all([
      perSecond === undefined
        ? inParallel(WRITERS, async (writer) => {
            while (performance.now() < endMs) await this.update(writer, performance.now(), phase);
          })
        : every(period, 1000 / perSecond, (count, dueMs) => this.update(count, dueMs, phase)),
      every(period, PAGE_INTERVAL_MS, (count) => this.listPage(count, phase)),
      every(period, endMs - startMs, () => this.compact()),
      every(period, EVENT_INTERVAL_MS, async (count, dueMs) => {
        const client = this.client(count);
        if (count % EVENTS_PER_LEASE === 0)
          lease = patiently(() => client.grantLease(EVENT_TTL_SECONDS));
        const options = { lease: await lease };
        await patiently(() =>
          client.kv.put(`/registry/events/${dueMs}`, CONTENT.subarray(0, 600), options),
        ).catch((error) => assert.ok(hasReason(error, 'leaseNotFound'), error));
      }),
    ]);
  }

  private client(number: number): Client {
    return this.clients[number % this.clients.length];
  }

  private async update(writer: number, startMs: number, phase: Phase): Promise<void> {
    const revisions = this.revisions;
    let object: number;
    do object = this.random.below(revisions.length);
    while (revisions[object] === 0);
    const key = keyOf(object);
    const isUnchanged = compare(key, 'modRevision', '=', revisions[object]);
    revisions[object] = 0;
    const then = [put(key, objectValue(object, startMs))];
    const revision = await patiently(async (isRepeated) => {
      const result = await this.client(writer).kv.txn({
        if: [isUnchanged],
        then,
        else: [get(key)],
      });
      assert.ok(result.succeeded || isRepeated, `${key} has an unexpected revision`);
      return result.succeeded ? result.revision : (result.results[0]?.modRevision ?? 0);
    });
    phase.writes.add(performance.now() - startMs);
    revisions[object] = revision;
    this.revision = Math.max(this.revision, revision);
  }

  /** Returns a function that waits until every API server has seen every update. */
  private async watch({ writes, watches }: Phase): Promise<() => Promise<void>> {
    // After a linearizable read, no member has earlier events left to deliver.
    for (const client of this.clients) await client.kv.get('a');
    const open = this.clients.flatMap((client) =>
      RESOURCES.map((_, resource) =>
        client.watch({ prefix: prefixOf(resource) }, { previous: this.hasPrevKv }),
      ),
    );
    const readers = open.map(async (watch) => {
      for await (const { events } of watch) {
        for (const { kv } of events) {
          const startMs = new DataView(kv.value.buffer).getFloat64(kv.value.byteOffset, true);
          watches.add(performance.now() - startMs);
        }
      }
    });
    for (const watch of open) await watch.begun;
    return async () => {
      const expected = writes.count * this.clients.length;
      for (let tries = 0; watches.count < expected && tries < 1000; tries++) await sleep(20);
      assert.equal(watches.count, expected, 'events received');
      for (const watch of open) watch.cancel();
      await Promise.all(readers);
    };
  }

  private async listPage(count: number, phase: Phase): Promise<void> {
    const startMs = performance.now();
    const range = { from: this.listFrom, to: `${prefixOf(0)}~` };
    const { kvs, more } = await this.client(count).kv.list(range, { limit: PAGE_OBJECTS });
    phase.pages.add(performance.now() - startMs);
    this.listFrom = more ? `${kvs.at(-1)?.key}\0` : prefixOf(0);
  }

  /** Compacts to the previous call's revision, and waits so that the next phase starts idle. */
  private async compact(): Promise<void> {
    const revision = this.compactAt;
    this.compactAt = this.revision;
    if (revision === 0) return;
    await patiently(() => this.client(0).kv.compact(revision, { physical: true })).catch((error) =>
      assert.ok(hasReason(error, 'compacted'), error),
    );
  }
}
