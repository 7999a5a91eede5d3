// Applies the library's contract (docs/internals/CLIENT_RUNTIME.md) to every row, on one transport.

import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { getEventListeners } from 'node:events';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { until } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { blockEventLoop, grpc, startCluster, startEtcd, times, web } from './built-library.js';
import { CORE_CALLS, CORE_HANDLES, GRPC_CALLS, GRPC_HANDLES, WEB_CALLS } from './contract-rows.js';

type Transport = 'network' | 'in-process' | 'web';

const PASSWORD = 'the-password';
const PRINTED_DEPTH = 14;
const OVERWRITTEN = '#';
/** With this many, a quadratic method exceeds `REQUESTS_MAX`. */
const CONCURRENT_CALLS = 30;
const REQUESTS_MAX = 14;
/** Shorten it for a build in which many cells hang. */
const LIMIT = { timeout: Number(process.env.CELL_TIMEOUT_MS ?? 120_000) };

export function testContract(transport: Transport): void {
  const isWeb = transport === 'web';
  const calls = Object.entries({ ...CORE_CALLS, ...(isWeb ? WEB_CALLS : GRPC_CALLS) }).flatMap(
    ([name, rows]) =>
      [rows]
        .flat()
        .map((row, index) => ({ name: index > 0 ? `${name} (${index + 1})` : name, ...row })),
  );
  const handles = Object.entries({ ...CORE_HANDLES, ...(isWeb ? {} : GRPC_HANDLES) });
  const eachCall = (rule: string, check) =>
    test(rule, async (t) => {
      const rig = await Rig.start(t, transport);
      for (const row of calls)
        if (!row.except?.includes(rule)) await t.test(row.name, LIMIT, () => check(rig, row));
    });
  eachCall('ownership', checkOwnership);
  eachCall('an aborted signal', checkAborted);
  eachCall('concurrency and lifetime', checkConcurrency);
  test('options without a leader', { concurrency: true }, (t) => checkOptions(t, transport, calls));
  test('handles', { concurrency: true }, (t) => checkHandles(t, transport, handles));
  for (const [name, check] of Object.entries(CASES))
    test(name, LIMIT, async (t) => check(await Rig.start(t, transport)));
}

class Rig {
  names = 0;
  kept = [];

  constructor(t, transport: Transport, etcd) {
    const account = { user: 'user', password: PASSWORD };
    this.etcd = etcd;
    this.folder = temporaryFolder(t, 'contract');
    this.library = transport === 'web' ? web : grpc;
    this.client =
      transport === 'in-process'
        ? etcd.client
        : new this.library.Client({ endpoints: etcd.endpoints, account, timeoutMs: 60_000 });
    t.after(() => this.client.close());
    t.after(() => etcd.kill());
  }

  static async start(t, transport: Transport) {
    return new Rig(t, transport, await startEtcd({ bcryptCost: 4, strictReconfigCheck: false }));
  }

  /** The first argument of a row's functions. */
  context(prefix = `${this.names++}/`, count = 1) {
    const lent = [];
    return {
      root: this.client,
      c: this.client.within(prefix),
      id: `id-${this.names++}`,
      prefix,
      count,
      folder: this.folder,
      library: this.library,
      password: PASSWORD,
      keep: (handle) => this.kept.push(handle) && handle,
      b: (text) => lent[lent.push(Buffer.from(text)) - 1],
      overwrite(result) {
        for (const bytes of lent) bytes.fill(OVERWRITTEN);
        return result;
      },
    };
  }

  /** Resolves with `count` functions that make the row's call. */
  prepare(row, count = 1) {
    const prefix = `${this.names++}/`;
    return times(count, async () => {
      const context = this.context(prefix, count);
      const prepared = await row.prepare?.(context);
      return async (o) => context.overwrite(row.call({ ...context, o }, prepared));
    });
  }

  async revision(): Promise<number> {
    return (await this.client.kv.list('any')).revision;
  }

  /** As the server has counted them. */
  async requests() {
    const text = await (await fetch(`${this.etcd.endpoints[0]}/metrics`)).text();
    const sum = (pattern) =>
      [...text.matchAll(pattern)].reduce((total, [, n]) => total + Number(n), 0);
    const started = sum(/^grpc_server_started_total.* (\d+)$/gm);
    return { started, open: started - sum(/^grpc_server_handled_total.* (\d+)$/gm) };
  }
}

/** The bytes in a result. Handles are not searched. */
function bytesIn(value): Uint8Array[] {
  if (value instanceof Uint8Array) return [value];
  if (Object(value) !== value || Symbol.asyncDispose in value) return [];
  return Object.values(value).flatMap(bytesIn);
}

function assertOwnBytes(result): void {
  for (const bytes of bytesIn(result)) {
    assert.equal(bytes.buffer.byteLength, bytes.length, 'a value shares its buffer');
    structuredClone(bytes, { transfer: [bytes.buffer] });
  }
}

/**
 * Visits each object once. `inspect` prints it once for each path, and on Node.js 24 every timer leads to
 * the test runner's whole tree through its async context.
 */
function assertNoPassword(root): void {
  const depths = new Map([[root, 0]]);
  for (const [value, depth] of depths) {
    const text = value instanceof Error || value instanceof Promise ? inspect(value) : value;
    assert.ok(typeof text !== 'string' || !text.includes(PASSWORD), 'it prints the password');
    if (depth > PRINTED_DEPTH) continue;
    for (const part of printedParts(value)) if (!depths.has(part)) depths.set(part, depth + 1);
  }
}

function printedParts(value): unknown[] {
  if (Object(value) !== value || ArrayBuffer.isView(value)) return [];
  const items = value instanceof Map || value instanceof Set ? [...value.entries()].flat() : [];
  const fields = Reflect.ownKeys(value).map((key) => Object.getOwnPropertyDescriptor(value, key));
  return [...items, ...fields.filter((field) => field.enumerable).map((field) => field.value)];
}

async function checkOwnership(rig: Rig, row): Promise<void> {
  const [call] = await rig.prepare(row);
  const fromRevision = (await rig.revision()) + 1;
  assertOwnBytes(await call({}));
  const end = await rig.client.kv.put('end', '');
  for await (const { events, revision } of rig.etcd.client.watch(
    { prefix: '' },
    { fromRevision },
  )) {
    for (const { kv } of events)
      assert.ok(!(kv.key + kv.text).includes(OVERWRITTEN), 'it read its argument late');
    if (revision >= end.revision) break;
  }
}

async function checkAborted(rig: Rig, row): Promise<void> {
  const [call] = await rig.prepare(row);
  const revision = await rig.revision();
  const signal = AbortSignal.abort(new Error('aborted before'));
  await assert.rejects(call({ signal }), /aborted before/);
  assert.equal(await rig.revision(), revision);
}

async function checkConcurrency(rig: Rig, row): Promise<void> {
  const { signal } = new AbortController();
  const calls = await rig.prepare(row, row.isSerial ? 1 : CONCURRENT_CALLS);
  const before = await rig.requests();
  const results = calls.map((call) => call({ signal, timeoutMs: 100_000 }));
  const listeners = getEventListeners(signal, 'abort').length;
  await Promise.allSettled(results);
  const requests = (await rig.requests()).started - before.started;
  await Promise.all(rig.kept.splice(0).map((handle) => handle[Symbol.asyncDispose]()));
  await Promise.all(results);
  assert.ok(
    requests > 0 && requests <= calls.length * (row.requestsMax ?? REQUESTS_MAX),
    `${requests} requests`,
  );
  assert.ok(listeners <= 1, `${listeners} listeners`);
  assert.deepEqual(getEventListeners(signal, 'abort'), []);

  await until(async () => (await rig.requests()).open <= before.open);
}

const OPTIONS = {
  timeoutMs: (call) => assert.rejects(call({ timeoutMs: 50 }), /context deadline exceeded/),
  signal: (call) =>
    assert.rejects(call({ signal: AbortSignal.timeout(50), timeoutMs: Infinity }), {
      name: 'TimeoutError',
    }),
  requireLeader: (call) =>
    assert.rejects(call({ requireLeader: true, timeoutMs: Infinity }), { reason: 'noLeader' }),
};

async function checkOptions(t, transport: Transport, rows): Promise<void> {
  const cluster = await startCluster({ members: 2, bcryptCost: 4 });
  t.after(() => cluster.stop());
  const rig = new Rig(t, transport, await cluster.leader());
  const cells = [];
  for (const row of rows) {
    for (const [option, check] of Object.entries(OPTIONS)) {
      const isAnswered =
        option === 'requireLeader'
          ? row.isWatch && transport === 'web'
          : row.isLocal || row.isWatch;
      if (isAnswered || row.except?.includes(option)) continue;
      const [call] = await rig.prepare(row);
      cells.push(() => t.test(`${row.name}: ${option}`, LIMIT, () => check(call)));
    }
  }
  await cluster.members.find((member) => member !== rig.etcd).kill();
  await until(async () => (await rig.etcd.client.rpc.maintenance.status()).leader === 0n);
  await Promise.all(cells.map((cell) => cell()));
}

async function checkHandles(t, transport: Transport, rows): Promise<void> {
  const rig = await Rig.start(t, transport);
  const storage = new AsyncLocalStorage();
  t.after(() => storage.disable());
  await storage.run('whoever connected first', () => rig.revision());
  const open = async (name, row) => {
    const contexts = new Set([name]);
    const listen = (listener) => (event) => {
      contexts.add(storage.getStore());
      listener(event);
    };
    const context = { ...rig.context(), listen };
    const { handle, event, cause } = await row(context);
    const happened = event();
    happened.catch(() => {});
    return () =>
      t.test(name, LIMIT, async () => {
        await cause(context);
        assertOwnBytes(await happened);
        assertNoPassword(handle);
        assert.deepEqual([...contexts], [name]);
      });
  };
  const cells = await Promise.all(rows.map(([name, row]) => storage.run(name, open, name, row)));
  await rig.revision();
  await rig.etcd.restart();
  await rig.revision();
  await Promise.all(cells.map((cell) => cell()));
  assertNoPassword(rig.client);
}

const CASES = {
  async 'after a blocked event loop, a session claims nothing'({ client }) {
    const [read, derived] = await times(2, () => client.openSession({ ttlSeconds: 2 }));
    const signal = AbortSignal.any([derived.signal]);
    blockEventLoop(2001);
    assert.equal(read.signal.aborted, true);
    await assert.rejects(client.kv.put('k', 'stale', { signal }), { reason: 'leaseNotFound' });
    assert.equal(await client.kv.count('k'), 0);
  },
  async 'a second close repeats a failed revocation'({ client }) {
    const session = await client.openSession();
    for (const _ of [1, 2])
      await assert.rejects(session.close({ signal: AbortSignal.abort() }), { name: 'AbortError' });
    await session.close();
    assert.deepEqual(await client.listLeases(), []);
  },
  async 'a disposed client revokes its own session, and no other lease'({ client, etcd }) {
    const lease = await client.grantLease(600);
    await client.openSession({ lease });
    const own = await client.openSession();
    await client[Symbol.asyncDispose]();
    using other = new grpc.Client({ endpoints: etcd.endpoints, timeoutMs: 60_000 });
    assert.deepEqual([await other.listLeases(), own.signal.reason.reason], [[lease.id], 'closed']);
  },
  async 'readers cannot change a cache'({ client }) {
    await client.kv.put('k', 'value');
    using cache = await client.cache('k');
    cache.get('k').value.fill(0);
    const kv = cache.get('k');
    assert.equal(Buffer.from(kv.value).toString(), 'value');
    assert.equal(kv.value, kv.value);
    assertOwnBytes(kv);
    assert.equal(Buffer.from(structuredClone(kv).value).toString(), 'value');
    assert.equal(cache.list()[0], kv);
  },
  async 'a transferred value is not stored as an empty one'({ client }) {
    const value = new Uint8Array(5);
    assertOwnBytes(value);
    await assert.rejects(client.kv.put('k', value), /TypeError: .*has not been transferred/);
  },
  async 'timeoutMs limits the creation of a watch'({ client, etcd }) {
    const restarted = etcd.restart();
    await Promise.resolve();
    const late = client.watch('k', { timeoutMs: 1 });
    // The deadline passes before the restart can continue.
    blockEventLoop(5);
    await assert.rejects(late.begun, { reason: 'deadlineExceeded' });
    await restarted;
  },
  async 'a call to a frozen member meets its deadline'({ client, etcd }) {
    const { id } = await client.grantLease(600);
    await etcd.client.lock('l');
    etcd.freeze();
    const options = { timeoutMs: 50 };
    const call =
      client.rpc?.lock.lock({ name: 'l', lease: id }, options) ?? client.kv.get('k', options);
    await assert.rejects(call, { reason: 'deadlineExceeded' });
  },
  async 'a closed client stays closed after a restart'({ client, etcd }) {
    client.close();
    await etcd.restart();
    await assert.rejects(client.kv.get('k'), { reason: 'closed' });
  },
};
