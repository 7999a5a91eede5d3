// The client library under trouble, the same suite on our server and on the real one: killed under
// load, locks and elections whose holders die, and more keys than fit into the client's memory.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { hasReason } from '../../../src/client/calls/etcd-error.js';
import { Client, EtcdError, get, put } from '../../../src/client/client.js';
import { freePort, MemberProcess } from '../../harness/member-process.js';
import { temporaryFolder } from '../../harness/folders.js';
import { findOracles, OUR_ETCD, ROOT, skipWithout } from '../../harness/oracles.js';
import { newMember, startServer } from '../../harness/built-server.js';
import { clientOf, openClient } from '../../harness/open-client.js';
import { countFrom } from '../../harness/run-settings.js';

const oracles = findOracles();
const KILLS = 3;
const WRITERS = 20;
const WRITES_PER_LIFE = 300;
const COMPACTED_WRITES = 300;
/** A busy machine may take long to start a member: nobody gives up before. */
const START_TIMEOUT_MS = 60_000;
const SCANNED_KEYS = countFrom('CLIENT_SCANNED_KEYS', 100_000);
const PUTS_PER_TXN = 128;

const SERVERS = [
  { name: 'ours', binary: OUR_ETCD, skip: false, flags: [] },
  // The real member's disk is not under test here, except where it is killed.
  { name: 'the real one', binary: oracles?.etcd ?? '', skip: skipWithout(oracles), flags: [] },
] as const;

for (const { name, binary, skip, flags } of SERVERS) {
  test(`the client library on ${name}`, { skip }, async (t) => {
    const member = await startServer(t, { binary, flags });
    await t.test('killed under load', (subtest) => killUnderLoad(subtest, member));
    await t.test('compactions under a watch', (subtest) => compactUnderWatch(subtest, member));
    await t.test('locks and elections under churn', (subtest) => churn(subtest, member));
    await t.test('a scan in a small heap', (subtest) => scan(subtest, member));
  });
}

test('three members, one of them killed after the other', { skip: SERVERS[1].skip }, async (t) => {
  const folder = temporaryFolder(t, 'client-cluster');
  const names = ['a', 'b', 'c'];
  const ports = await Promise.all(names.flatMap(() => [freePort(), freePort()]));
  const initialCluster = names
    .map((name, i) => `${name}=http://127.0.0.1:${ports[2 * i]}`)
    .join(',');
  const members = names.map((name, i) => {
    const [peerPort = 0, clientPort = 0] = ports.slice(2 * i);
    const dataDir = join(folder, name);
    return newMember(t, {
      ...{ binary: SERVERS[1].binary, dataDir, name, initialCluster, peerPort, clientPort },
    });
  });
  await Promise.all(members.map((member) => member.start()));
  // A put that is forwarded to the killed leader fails only after the server's timeout of 7 s.
  const endpoints = members.map((member) => member.clientUrl);
  const client = openClient(t, { endpoints, timeoutMs: START_TIMEOUT_MS });

  const watch = client.watch({ prefix: 'n/' });
  await watch.begun;
  const session = await client.openSession({ ttlSeconds: 20 });
  const lock = await client.lock('l', { session });
  let stored = 0;
  for (const member of members) {
    await member.kill9();
    for (let i = 0; i < 50; i++) {
      // Reads go on at once; a write that was under way when the leader died may fail.
      await client.kv.put(`n/${stored}`, 'v').then(
        () => stored++,
        (error) => assert.equal(error.code, 14, String(error)),
      );
      await client.kv.count({ prefix: 'n/' });
    }
    await member.start();
  }
  assert.ok(stored > 140, `${stored} of 150`);
  const { succeeded } = await client.kv.txn({ if: [lock.isHeld], then: [put('n/last', 'v')] });
  assert.ok(succeeded);
  let revision = 0;
  for await (const { events } of watch) {
    for (const { kv } of events) {
      assert.ok(kv.modRevision > revision, 'told twice, or out of order');
      revision = kv.modRevision;
    }
    if (events.at(-1)?.kv.key === 'n/last') break;
  }
});

for (const { name, binary, skip } of SERVERS) {
  test(`a user on ${name}, over the loss of all tokens`, { skip }, (t) => loseTokens(t, binary));
}

async function loseTokens(t: TestContext, binary: string): Promise<void> {
  const member = await startServer(t, { binary });
  const { auth } = clientOf(t, member).rpc;
  await auth.userAdd({ name: 'root', password: 'secret' });
  await auth.roleAdd({ name: 'root' });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.authEnable();
  const account = { user: 'root', password: 'secret' };
  const client = openClient(t, { endpoints: member.clientUrl, account });
  const watch = client.watch('a');
  await watch.begun;
  const session = await client.openSession({ ttlSeconds: 5 });
  await client.kv.put('a', '1', { lease: session });
  // The tokens of a member live in its memory.
  await member.kill9();
  member.spawn();
  const second = () => client.kv.put('a', '2', { lease: session, timeoutMs: 20_000 });
  await second().catch((error) => {
    // That the connection is gone may be news to the client; what was sent on it reached nobody.
    assert.ok(error instanceof EtcdError && error.code === 14, String(error));
    return second();
  });
  const texts: string[] = [];
  for await (const { events } of watch) {
    for (const { kv } of events) texts.push(kv.text);
    if (texts.length === 2) break;
  }
  assert.deepEqual(texts, ['1', '2']);
  await session.close();
  const stranger = openClient(t, {
    endpoints: member.clientUrl,
    account: { ...account, password: 'x' },
  });
  await assert.rejects(stranger.kv.get('a'), (error) => {
    return error instanceof EtcdError && error.reason === 'authFailed';
  });
}

/** Revisions by key, as acknowledged; what was not is unknown. */
async function write(client: Client, writer: number, acknowledged: Map<string, number>) {
  for (let i = 0; i < (KILLS + 1) * (WRITES_PER_LIFE / WRITERS); i++) {
    const key = `load/${writer}/${i}`;
    try {
      const options = { timeoutMs: START_TIMEOUT_MS };
      acknowledged.set(key, (await client.kv.put(key, 'v', options)).revision);
    } catch (error) {
      assert.ok(error instanceof EtcdError && error.code === 14, String(error));
    }
  }
}

async function killUnderLoad(t: TestContext, member: MemberProcess): Promise<void> {
  const client = clientOf(t, member);
  const session = await client.openSession({ ttlSeconds: 60 });
  await client.kv.put('session', 'alive', { lease: session });
  const watch = client.watch({ prefix: 'load/' });
  await watch.begun;
  const told = new Map<string, number>();
  const revisions: number[] = [];
  const reading = (async () => {
    for await (const { events } of watch) {
      for (const { kv } of events) {
        assert.ok(!told.has(kv.key), `told twice: ${kv.key}`);
        told.set(kv.key, kv.modRevision);
        revisions.push(kv.modRevision);
        if (kv.key === 'load/last') return;
      }
    }
  })();
  const acknowledged = new Map<string, number>();
  const writing = Promise.all(
    Array.from({ length: WRITERS }, (_, writer) => write(client, writer, acknowledged)),
  );
  // Heard below; until then its failure must not end another test.
  writing.catch(() => undefined);
  for (let kill = 1; kill <= KILLS; kill++) {
    while (acknowledged.size < kill * WRITES_PER_LIFE * 0.8) {
      await new Promise((resolve) => setImmediate(resolve));
    }
    await member.kill9();
    await member.start();
  }
  await writing;
  await client.kv.put('load/last', 'v');
  await reading;

  const stored = await client.kv.list({ prefix: 'load/' });
  assert.equal(told.size, stored.kvs.length, 'a watch that lost changes');
  for (const { key, modRevision } of stored.kvs) assert.equal(told.get(key), modRevision, key);
  for (const [key, revision] of acknowledged) assert.equal(told.get(key), revision, key);
  assert.deepEqual(
    revisions,
    [...revisions].sort((a, b) => a - b),
  );
  assert.equal((await client.kv.get('session'))?.text, 'alive');
  assert.equal(session.signal.aborted, false);
  await session.close();
  t.diagnostic(`${acknowledged.size} acknowledged of ${told.size} stored, ${KILLS} kills`);
}

/** Who listens misses nothing; who begins in what is gone is told so. */
async function compactUnderWatch(t: TestContext, member: MemberProcess): Promise<void> {
  const client = clientOf(t, member);
  const watch = client.watch({ prefix: 'compacted/' });
  const first = await watch.begun;
  const written: number[] = [];
  const writing = (async () => {
    for (let i = 0; i < COMPACTED_WRITES; i++) {
      const { revision } = await client.kv.put(`compacted/${i % 7}`, 'v');
      written.push(revision);
      if (i % 10 === 9) await client.kv.compact(revision);
    }
  })();
  const told: number[] = [];
  for await (const { revision } of watch) {
    told.push(revision);
    if (told.length === COMPACTED_WRITES) break;
  }
  await writing;
  assert.deepEqual(told, written);
  await assert.rejects(
    client.watch({ prefix: 'compacted/' }, { fromRevision: first })[Symbol.asyncIterator]().next(),
    (error) => error instanceof EtcdError && error.reason === 'compacted',
  );
  t.diagnostic(`${told.length} changes in order, ${COMPACTED_WRITES / 10} compactions`);
}

/** Adds one under the lock, the slow way: only the fence keeps the count right. */
async function addOne(client: Client, isHeld: Parameters<typeof client.kv.txn>[0]['if']) {
  const count = Number((await client.kv.get('count'))?.text ?? 0);
  const steps = { if: isHeld ?? [], then: [put('count', `${count + 1}`)], else: [get('count')] };
  return (await client.kv.txn(steps)).succeeded;
}

function ignoreExpiry(error: unknown): undefined {
  if (!hasReason(error, 'leaseNotFound', 'lockLost')) throw error;
}

/** A stall can outlast a short TTL while the client waits for the lock. It then queues again. */
async function lockInNewSession(client: Client, dies: boolean) {
  for (;;) {
    const session = await client.openSession({ ttlSeconds: dies ? 2 : 60 });
    const locking = client.lock('churn', { session });
    const lock = await (dies ? locking.catch(ignoreExpiry) : locking);
    if (lock !== undefined) return { session, lock };
  }
}

async function churn(t: TestContext, member: MemberProcess): Promise<void> {
  const observer = clientOf(t, member);
  let added = 0;
  const fences: number[] = [];
  const leaders = observer.election('leader').observe();
  const work = async (worker: number): Promise<void> => {
    for (let round = 0; round < 4; round++) {
      t.signal.throwIfAborted();
      const client = clientOf(t, member);
      // One in four dies without a word: its lease ends by itself, and the others go on.
      const dies = (worker + round) % 4 === 0;
      const { session, lock } = await lockInNewSession(client, dies);
      fences.push(lock.revision);
      if (await addOne(client, [lock.isHeld])) added++;
      const campaign = client.election('leader').campaign(session, `${worker}/${round}`);
      if (dies) {
        await campaign.catch(ignoreExpiry);
        client.close();
        continue;
      }
      await (await campaign).resign();
      await lock.unlock();
      assert.equal(await addOne(client, [lock.isHeld]), false, 'a late write came through');
      await session.close();
      client.close();
    }
  };
  await Promise.all([0, 1, 2, 3].map(work));
  assert.equal(Number((await observer.kv.get('count'))?.text), added);
  assert.deepEqual(
    fences,
    [...fences].sort((a, b) => a - b),
  );
  assert.equal(fences.length, 16);
  assert.ok((await leaders.next()).value !== undefined);
  await leaders.return?.();
}

async function scan(t: TestContext, member: MemberProcess): Promise<void> {
  const client = clientOf(t, member);
  let next = 0;
  const fill = async (): Promise<void> => {
    while (next < SCANNED_KEYS) {
      const first = next;
      next += PUTS_PER_TXN;
      const puts = Array.from({ length: PUTS_PER_TXN }, (_, i) =>
        put(`scan/${String(first + i).padStart(9, '0')}`, 'x'.repeat(100)),
      );
      await client.kv.txn({ then: puts });
    }
  };
  await Promise.all(Array.from({ length: 16 }, fill));
  const program = join(ROOT, 'dist/test/interop/clients/scan-keys.js');
  const child = spawnSync(
    process.execPath,
    ['--max-old-space-size=24', program, member.clientUrl, 'scan/'],
    { encoding: 'utf8' },
  );
  const keys = Math.ceil(SCANNED_KEYS / PUTS_PER_TXN) * PUTS_PER_TXN;
  assert.match(child.stdout, new RegExp(`^${keys} keys in order`), child.stderr.slice(-2000));
  t.diagnostic(child.stdout.trim());
}
