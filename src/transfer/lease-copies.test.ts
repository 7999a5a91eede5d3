// Which destination lease a leased key gets, and when that lease is renewed, replaced or revoked.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorOf, kv, ScriptedCluster } from '../../test/doubles/scripted-cluster.js';
import { Plan } from './comparison.js';
import { LeaseCopies } from './lease-copies.js';
import { plannedChanges } from './planned-changes.js';

const [SOURCE, EARLIER, NEW] = [5n, 1n, 7n];

/** Without a TTL, that cluster lacks the lease. */
function start(sourceTtl, earlierTtl) {
  const [source, destination] = [new ScriptedCluster(), new ScriptedCluster()];
  if (sourceTtl !== undefined) source.leases.set(SOURCE, { ttl: sourceTtl, grantedTtl: 100n });
  if (earlierTtl !== undefined)
    destination.leases.set(EARLIER, { ttl: earlierTtl, grantedTtl: 100n });
  const leases = new LeaseCopies({ source: source.remote, destination: destination.remote });
  const it = {
    source,
    destination,
    leases,
    put: (key = 'k', sourceLease = SOURCE) =>
      leases.write([{ key, value: Uint8Array.of(1), sourceLease }], ([{ value, lease }]) =>
        destination.remote.txn({
          success: [
            value ? { requestPut: { key, value, lease } } : { requestDeleteRange: { key } },
          ],
        }),
      ),
    /** With `isOwned`, the owner renews the source lease every second. */
    async pass(seconds, isOwned = false) {
      for (let i = 0; i < seconds; i++) {
        for (const cluster of [source, destination]) cluster.pass(1);
        if (isOwned) source.leases.get(SOURCE).ttl = 99;
        await leases.renew();
      }
    },
    copies: () => destination.kvs.map(({ key, lease }) => `${key}:${lease}`).join(' '),
  };
  return it;
}

function pairOf({ key = 'k', value = 'v', copyLease = EARLIER, isIntact = true } = {}) {
  const original = kv(key, 2, 2, { value, lease: SOURCE });
  return { key, original, copy: kv(key, 3, 3, { lease: copyLease }), isOwn: true, isIntact };
}

for (const [name, ttls, pair, isKept] of [
  ['is 2 s longer', [50, 55], {}, true],
  ['is 3 s longer', [50, 56], {}, false],
  ['is 1 s shorter', [50, 52], {}, true],
  ['is 2 s shorter', [50, 51], {}, false],
  ["is another client's", [50, 53], { isIntact: false }, false],
  ['is not on the copy', [50, 53], { copyLease: 0n }, false],
]) {
  test(`an earlier lease that ${name} is ${isKept ? 'kept' : 'replaced'}`, async () => {
    const it = start(...ttls);
    assert.equal(await it.leases.isCurrent(pairOf(pair)), isKept);
    await it.put();
    assert.equal(it.copies(), `k:${isKept ? EARLIER : NEW}`);
  });
}

test('without renewal, a lease is kept in its last second, and not after it', async () => {
  for (const earlierTtl of [0, undefined]) {
    const { leases } = start(0, earlierTtl);
    leases.renews = false;
    assert.equal(await leases.isCurrent(pairOf()), earlierTtl === 0);
  }
});

test('a copy that another client has rewritten differs, even with the right lease', async () => {
  const { leases } = start(50, 53);
  assert.equal(await leases.isCurrent(pairOf()), true);
  assert.equal(await leases.isCurrent(pairOf({ isIntact: false })), false);
});

test('a lease that belongs to one source lease is not kept for another', async () => {
  const it = start(50);
  it.source.leases.set(6n, { ttl: 50, grantedTtl: 100n });
  await it.put('other', 6n);
  assert.equal(await it.leases.isCurrent(pairOf({ copyLease: NEW })), false);
});

test('the longest TTL that etcd accepts is not exceeded', async () => {
  const it = start();
  it.source.leases.set(SOURCE, { ttl: 9e9, grantedTtl: 9_000_000_000n });
  await it.put();
  assert.equal(it.destination.leases.get(NEW).ttl, 9e9);
});

for (const [name, sourceTtl, copies, outlived] of [
  ['a new lease', 50, 'k:8', [SOURCE]],
  ['no copy if the source lease has ended too', undefined, '', []],
]) {
  test(`a put whose lease has ended gets ${name}`, async () => {
    const it = start(sourceTtl);
    await it.put();
    it.destination.expire(NEW);
    await it.put();
    assert.deepEqual([it.copies(), [...it.leases.outlived]], [copies, outlived]);
  });
}

test('a failed write is not repeated while its leases exist', async () => {
  for (const reason of ['leaseNotFound', 'noSpace']) {
    const it = start(50);
    it.destination.fail('txn', errorOf(reason));
    await assert.rejects(it.put(), { reason });
  }
});

test('only the put whose lease has ended is replaced, and only after leaseNotFound', async () => {
  const it = start();
  it.source.leases.set(6n, { ttl: 50, grantedTtl: 100n });
  await it.put('ended');
  await it.put('live', 6n);
  it.destination.expire(NEW);
  it.destination.leases.get(8n).ttl = 0;
  const changes = [SOURCE, 6n, 0n].map((sourceLease) => ({ value: 'v', sourceLease }));
  const sent = [];
  const sendAfter = (reason) => async (all) => {
    sent.push(all.map(({ value, lease }) => `${value}:${lease}`).join(' '));
    if (all[0].value !== undefined) throw errorOf(reason);
  };
  await assert.rejects(it.leases.write(changes, sendAfter('noSpace')), { reason: 'noSpace' });
  await it.leases.write(changes, sendAfter('leaseNotFound'));
  assert.deepEqual(sent.slice(1), ['v:7 v:8 v:undefined', 'undefined:undefined v:8 v:undefined']);
});

test('a TTL that its owner does not renew is not extended', async () => {
  const it = start(50);
  await it.put();
  await it.pass(54);
  assert.equal(it.copies(), 'k:7');
  await it.pass(1);
  assert.equal(it.copies(), '');
});

test('a copy lives while its owner renews the original, and expires without the source', async () => {
  const it = start(5);
  await it.put();
  await it.pass(300, true);
  assert.deepEqual([it.copies(), it.leases.outlived.size], ['k:7', 0]);
  it.source.fail('leaseTimeToLive', errorOf('noLeader'));
  await it.pass(10, true);
  assert.deepEqual([it.copies(), it.leases.outlived.size], ['', 0]);
  it.source.onRequest = () => {};
  await it.pass(1, true);
  await it.put();
  assert.deepEqual([it.copies(), [...it.leases.outlived]], ['k:8', [SOURCE]]);
});

test('a renewal of the original is copied once, when it has used up half of the margin', async () => {
  const it = start(20);
  await it.put();
  const renewedAt = [];
  it.destination.onRequest = (method) =>
    void (method === 'leaseKeepAlive' && renewedAt.push(it.source.nowMs / 1000));
  it.source.leases.get(SOURCE).ttl++;
  await it.pass(1);
  it.source.leases.get(SOURCE).ttl++;
  await it.pass(20);
  assert.deepEqual(renewedAt, [5]);
});

test('a lease that has ended only at the destination is reported once', async () => {
  const it = start(5);
  await it.put();
  it.destination.expire(NEW);
  await it.pass(1, true);
  assert.equal(it.leases.outlived.delete(SOURCE), true);
  await it.pass(10, true);
  assert.equal(it.leases.outlived.size, 0);
});

test('a lease is not renewed for --once', async () => {
  const it = start(5);
  it.leases.renews = false;
  await it.put();
  await it.pass(7, true);
  assert.equal(it.copies(), '');
});

test('a renewal survives a temporary failure, and reports a permanent one', async () => {
  const it = start(20);
  await it.put();
  it.destination.fail('leaseKeepAlive', errorOf('noLeader'));
  await it.pass(20, true);
  it.destination.onRequest = () => {};
  await it.pass(20, true);
  assert.equal(it.copies(), 'k:7');
  it.destination.fail('leaseKeepAlive', errorOf('permissionDenied'));
  await assert.rejects(it.pass(20, true), (error) => error === it.destination.remote.lastError);
});

test('a long lease is checked soon, and then once a minute', async () => {
  const it = start();
  it.source.leases.set(SOURCE, { ttl: 5000, grantedTtl: 5000n });
  await it.put();
  const seconds = [];
  it.source.onRequest = () => void seconds.push(it.source.nowMs / 1000);
  await it.pass(150);
  assert.deepEqual(seconds, [1, 5, 21, 81, 141]);
});

test('many leases are checked in groups, the most urgent first, until the source fails', async () => {
  const it = start();
  for (let id = 1n; id <= 600n; id++) {
    it.source.leases.set(id, { ttl: 1000 - Number(id), grantedTtl: 1000n });
    await it.put('k', id);
  }
  const checked = [];
  let isDown = true;
  it.source.onRequest = (_method, { id }) => {
    checked.push(id);
    if (isDown) throw errorOf('noLeader');
  };
  await it.pass(1);
  assert.deepEqual([checked.length, checked[0]], [256, 600n]);
  isDown = false;
  await it.pass(1);
  assert.equal(checked.length, 256 + 600);
});

const removeKey = (it) => it.destination.write('k');
for (const [name, change, isRevoked] of [
  ['no keys', removeKey, true],
  ['a copy', () => {}, false],
  ["another client's key", (it) => [removeKey(it), it.destination.write('x', '', NEW)], false],
  [
    'a key that this user may not read',
    (it) => [removeKey(it), it.destination.fail('leaseTimeToLive', errorOf('permissionDenied'))],
    false,
  ],
  [
    'a write in flight',
    (it) => {
      removeKey(it);
      it.source.onRequest = () =>
        void it.leases.write([{ key: 'k', sourceLease: SOURCE }], async () => {});
    },
    false,
  ],
]) {
  test(`the copy of an ended lease with ${name} is ${isRevoked ? 'revoked' : 'kept'}`, async () => {
    const it = start(50);
    await it.put();
    it.source.expire(SOURCE);
    change(it);
    await it.pass(10);
    assert.equal(it.destination.leases.has(NEW), !isRevoked);
    if (!isRevoked) return;
    it.source.fail('leaseTimeToLive', new Error('a revoked lease is not checked again'));
    await it.pass(100);
  });
}

for (const [valueBytes, count, readAt] of [
  [1, 300, [128, 256, 300]],
  [524_284, 5, [2, 4, 5]],
]) {
  test(`leased keys of ${valueBytes} bytes are written in groups that end at ${readAt}`, async () => {
    let read = 0;
    async function* pairs() {
      while (read < count) {
        const key = String(++read).padStart(4);
        yield [{ ...pairOf({ key, value: 'x'.repeat(valueBytes) }), copy: undefined }];
      }
    }
    const copy = { plan: new Plan(false), plannedAt: 9, leases: start(50).leases };
    const seen = [];
    for await (const changes of plannedChanges(pairs(), copy)) {
      for (const { sourceLease, modRevisionMax } of changes) {
        assert.deepEqual([sourceLease, modRevisionMax], [SOURCE, 0]);
        seen.push(read);
      }
    }
    assert.deepEqual([seen.length, [...new Set(seen)]], [count, readAt]);
  });
}
