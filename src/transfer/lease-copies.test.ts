// Which destination lease a leased key gets, and when its copy counts as equal or expired.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kv, ScriptedCluster } from '../../test/doubles/scripted-cluster.js';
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
  return { destination, leases };
}

function pairOf({ key = 'k', value = 'v', copyLease = EARLIER, isIntact = true } = {}) {
  const original = kv(key, 2, 2, { value, lease: SOURCE });
  return { key, original, copy: kv(key, 3, 3, { lease: copyLease }), isOwn: true, isIntact };
}

for (const [name, ttls, pair, isKept] of [
  ['is 2 s longer', [50, 52], {}, true],
  ['is 3 s longer', [50, 53], {}, false],
  ['is in its last second, like the source', [0, 0], {}, true],
  ['has ended, and the source has not', [0, undefined], {}, false],
  ["is another client's", [50, 50], { isIntact: false }, false],
  ['is not on the copy', [0, 0], { copyLease: 0n }, false],
]) {
  test(`an earlier lease that ${name} is ${isKept ? 'kept' : 'replaced'}`, async () => {
    const change = await start(...ttls).leases.changeOf(pairOf(pair));
    assert.equal(change?.lease, isKept ? undefined : NEW);
  });
}

test('a copy that another client has rewritten differs, even with the right lease', async () => {
  const { leases } = start(50, 50);
  assert.equal(await leases.stateOf(pairOf()), 'equal');
  assert.equal(await leases.stateOf(pairOf({ isIntact: false })), 'different');
});

test('only a put whose lease has ended becomes a deletion', async () => {
  const { destination, leases } = start(50, 0);
  const changes = [{ key: 'k', value: Uint8Array.of(1), lease: EARLIER }];
  assert.equal(await leases.withoutExpired(changes), undefined);
  destination.expire(EARLIER);
  const deletion = [{ key: 'k', value: undefined, lease: undefined }];
  assert.deepEqual(await leases.withoutExpired(changes), deletion);
  destination.fail('leaseTimeToLive', new Error('an ended lease is not read again'));
  assert.deepEqual(await leases.withoutExpired(changes), deletion);
});

for (const [valueBytes, count, readAt] of [
  [1, 300, [128, 256, 300]],
  [524_284, 5, [2, 4, 5]],
]) {
  test(`leased keys of ${valueBytes} bytes are written in groups that end at ${readAt}`, async () => {
    let read = 0;
    async function* pairs() {
      while (read < count) {
        const key = String(++read).padStart(4);
        yield { ...pairOf({ key, value: 'x'.repeat(valueBytes) }), copy: undefined };
      }
    }
    const copy = { plan: new Plan(false), plannedAt: 9, leases: start(50).leases };
    const seen = [];
    for await (const { lease, modRevisionMax } of plannedChanges(pairs(), copy)) {
      assert.deepEqual([lease, modRevisionMax], [NEW, 0]);
      seen.push(read);
    }
    assert.deepEqual([seen.length, [...new Set(seen)]], [count, readAt]);
  });
}
