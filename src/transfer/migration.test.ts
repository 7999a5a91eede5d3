// What the passes of a migration write, keep and refuse while both clusters change.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorOf, ScriptedCluster, settle } from '../../test/doubles/scripted-cluster.js';
import { latin1 } from '../base/bytes.js';
import { Migration } from './migration.js';
import { Refusal } from './refusal.js';

const REQUESTS_MAX = 2000;

/** Keys are written as `a=1 b`, where `b` is a deletion. The source starts with `a=1 b=1`. */
function start() {
  const [source, destination] = [new ScriptedCluster(), new ScriptedCluster()];
  destination.header.clusterId = 0xbn;
  const writerOf = (cluster, prefix) => (changes) => {
    for (const [key, value] of changes.split(' ').map((it) => it.split('='))) {
      cluster.write(prefix + key, value);
      cluster.status.raftIndex = ++cluster.status.raftAppliedIndex;
    }
  };
  const messages = [];
  const report = (message) => messages.push(message);
  const clusters = { source: source.remote, destination: destination.remote };
  const prefixes = { prefix: 's/', destinationPrefix: 'd/', stateKey: 'state' };
  let processes = 0;
  const create = (flags = {}) =>
    new Migration({
      ...clusters,
      ...prefixes,
      operationsMax: 128,
      writer: `w${++processes}`,
      deletesExtra: false,
      resyncs: false,
      report,
      warn: report,
      ...flags,
    });
  const outcomeOf = (error) => (error instanceof Refusal ? error.kind : error.message);
  const it = {
    source,
    destination,
    messages,
    create,
    original: writerOf(source, 's/'),
    foreign: writerOf(destination, 'd/'),
    copy: () =>
      destination.kvs
        .flatMap(({ key, value }) =>
          key.startsWith('d/') ? `${key.slice(2)}=${latin1(value)}` : [],
        )
        .sort()
        .join(' '),
    position: () => JSON.parse(latin1(destination.kvs.find(({ key }) => key === 'state').value)),
    compact: () => Object.assign(source, { compactRevision: source.header.revision }),
    once: (flags) =>
      create(flags)
        .once()
        .then(() => 'done', outcomeOf),
    /** `state` returns the phase once the migration is idle, or why it has ended. */
    async run(flags) {
      const migration = create(flags);
      let outcome: string | undefined;
      migration.run().catch((error) => (outcome = outcomeOf(error)));
      const state = () => settle().then(() => outcome ?? migration.phase);
      await settle();
      return { migration, state };
    },
    /** Runs `change` before the destination's transaction with this number. */
    beforeTxn(number, change) {
      let count = 0;
      destination.onRequest = (method) => void (method === 'txn' && ++count === number && change());
    },
  };
  let requests = 0;
  source.onRequest = () => assert.ok(++requests < REQUESTS_MAX, 'the passes end');
  it.original('a=1 b=1');
  return it;
}

const loseLastWrite = (it) => it.source.loseLastWrite();
const recreate = (it) => {
  it.source.leases.clear();
  it.original('a b c=1');
  it.compact();
};
const EXTRA = { deletesExtra: true };
const RESYNC = { resyncs: true };

/** Each case follows a complete copy, and ends the same way with and without --once. */
for (const [name, change, flags, outcome, copy] of [
  ['nothing has changed', () => {}, {}, 'done', 'a=1 b=1'],
  ['the source has changed', (it) => it.original('a=2 b c=1'), {}, 'done', 'a=2 c=1'],
  [
    'those revisions are compacted',
    (it) => [it.original('a=2 b c=1'), it.compact()],
    {},
    'done',
    'a=2 c=1',
  ],
  ['a client has deleted a copy', (it) => it.foreign('a'), {}, 'done', 'a=1 b=1'],
  ['a client has changed a copy', (it) => it.foreign('a=x'), {}, 'conflict', 'a=x b=1'],
  ['the operator accepts that loss', (it) => it.foreign('a=x'), RESYNC, 'done', 'a=1 b=1'],
  [
    'a client has made the same change',
    (it) => [it.foreign('a=2'), it.original('a=2')],
    {},
    'done',
    'a=2 b=1',
  ],
  ['a client has created a key', (it) => it.foreign('x=1'), {}, 'done', 'a=1 b=1 x=1'],
  ['the same with --delete-extra', (it) => it.foreign('x=1'), EXTRA, 'done', 'a=1 b=1'],
  [
    'both have created a key',
    (it) => [it.foreign('c=x'), it.original('c=1')],
    {},
    'conflict',
    'a=1 b=1 c=x',
  ],
  ['the source has lost a write', loseLastWrite, {}, 'history', 'a=1 b=1'],
  ['the same with --resync', loseLastWrite, RESYNC, 'done', 'a=1'],
  [
    'neither a key nor the anchor is left, with --delete-extra',
    recreate,
    EXTRA,
    'history',
    'a=1 b=1',
  ],
  [
    'only the history is left, with --delete-extra',
    (it) => [it.source.leases.clear(), it.original('a b c=1')],
    EXTRA,
    'done',
    'c=1',
  ],
  ['neither a key nor the anchor is left', recreate, {}, 'history', 'a=1 b=1'],
  [
    'only the history is left',
    (it) => [it.source.leases.clear(), it.original('a b c=1')],
    {},
    'done',
    'c=1',
  ],
  ['only the anchor is left', (it) => [it.original('a b c=1'), it.compact()], {}, 'done', 'c=1'],
]) {
  test(`if ${name}, the next process ends with ${outcome} and "${copy}"`, async () => {
    for (const isOnce of [true, false]) {
      const it = start();
      assert.equal(await it.once(), 'done');
      change(it);
      const ended = isOnce ? await it.once(flags) : await (await it.run(flags)).state();
      assert.deepEqual(
        [ended, it.copy()],
        [outcome === 'done' && !isOnce ? 'following' : outcome, copy],
      );
      if (outcome === 'done') assert.equal(it.position().revision, it.source.header.revision);
    }
  });
}

const reconnect = (it) => it.source.watches.at(-1).onResume();
const failWatch = (reason) => (it) => it.source.watches.at(-1).push(errorOf(reason));
const poll = (_it, migration) => migration.poll();
const writes = (name, changes) => (it) => it[name](changes);

for (const [name, flags, steps, outcome, copy] of [
  ['the source changes', {}, [writes('original', 'a=2 b')], 'following', 'a=2'],
  ['a client changes a copy', {}, [writes('foreign', 'a=x'), poll], 'conflict', 'a=x b=1'],
  [
    'an event would overwrite that',
    {},
    [writes('foreign', 'a=x'), writes('original', 'a=2')],
    'conflict',
    'a=x b=1',
  ],
  [
    "an event would overwrite a client's key",
    {},
    [writes('foreign', 'c=x'), writes('original', 'c=1')],
    'conflict',
    'a=1 b=1 c=x',
  ],
  [
    'it has the same value',
    EXTRA,
    [writes('foreign', 'c=1 x=1'), writes('original', 'c=1')],
    'following',
    'a=1 b=1 c=1 x=1',
  ],
  [
    'a client deletes a copy',
    EXTRA,
    [writes('foreign', 'x=1 a'), poll],
    'following',
    'a=1 b=1 x=1',
  ],
  [
    'a repair follows a compaction',
    EXTRA,
    [
      writes('foreign', 'x=1 a'),
      (it) => [it.source.write('o', '1'), it.source.status.raftIndex++, it.compact()],
      poll,
    ],
    'following',
    'a=1 b=1 x=1',
  ],
  [
    'the watch reconnects',
    EXTRA,
    [writes('foreign', 'x=1'), reconnect],
    'following',
    'a=1 b=1 x=1',
  ],
  [
    'a compaction follows a repair',
    EXTRA,
    [
      writes('foreign', 'x=1 a'),
      poll,
      (it) => [failWatch('compacted')(it), it.original('c=1'), it.compact()],
    ],
    'following',
    'a=1 b=1 c=1',
  ],
  [
    'the source is restored after --resync',
    RESYNC,
    [loseLastWrite, reconnect],
    'history',
    'a=1 b=1',
  ],
  [
    'it is re-created after --resync',
    RESYNC,
    [(it) => [failWatch('compacted')(it), recreate(it)]],
    'history',
    'a=1 b=1',
  ],
  [
    'a compaction follows a resume',
    EXTRA,
    [
      writes('foreign', 'x=1'),
      reconnect,
      (it) => [failWatch('compacted')(it), it.original('c=1'), it.compact()],
    ],
    'following',
    'a=1 b=1 c=1',
  ],
  [
    'the watch is denied',
    {},
    [failWatch('permissionDenied')],
    'etcdserver: permission denied',
    'a=1 b=1',
  ],
]) {
  test(`while following, if ${name}, the migration is at ${outcome} with "${copy}"`, async () => {
    const it = start();
    const { migration, state } = await it.run(flags);
    for (const step of steps) {
      await step(it, migration);
      await settle();
    }
    assert.deepEqual([await state(), it.copy()], [outcome, copy]);
  });
}

test('the lag is known only while following', async () => {
  const it = start();
  const { migration, state } = await it.run();
  assert.equal(await migration.lag(), 0);
  failWatch('permissionDenied')(it);
  await state();
  await migration.poll();
  assert.equal(await migration.lag(), undefined);
});

for (const [name, txn, changes, flags, outcome, copy] of [
  ['a conflicting key', 1, 'b=x', {}, 'conflict', 'a=1 b=x'],
  ['an extra key', 1, 'x=1', {}, 'done', 'a=1 b=1 x=1'],
  [
    'a copy',
    3,
    'a=x',
    {},
    'verification failed: another client has changed "d/a" at the destination',
    'a=x b=1',
  ],
  [
    'more extra keys than may be deleted',
    1,
    'x=1',
    { ...EXTRA, deletesMax: 0 },
    'deletions',
    'a=1 b=1 x=1',
  ],
]) {
  test(`a client that writes ${name} during the copy causes "${outcome}"`, async () => {
    const it = start();
    it.beforeTxn(txn, () => it.foreign(changes));
    assert.deepEqual([await it.once(flags), it.copy()], [outcome, copy]);
  });
}

test('an interrupted copy stores its target and what it may overwrite, and is completed', async () => {
  const it = start();
  await it.once();
  it.original('c=1');
  it.beforeTxn(2, () => assert.fail('interrupted'));
  assert.equal(await it.once(), 'interrupted');
  const progress = () =>
    ['revision', 'keys', 'copying', 'target', 'accepted'].map((name) => it.position()[name]);
  assert.deepEqual(progress(), [102, 2, true, 103, 103]);
  assert.equal(await (await it.run()).state(), 'following');
  assert.deepEqual([it.copy(), progress()], ['a=1 b=1 c=1', [103, 3, false, undefined, undefined]]);
  assert.equal(it.position().raft.index, it.source.status.raftAppliedIndex);
});

test('a source that is restored before the claim is inspected again', async () => {
  const it = start();
  await it.once();
  it.original('a');
  it.source.onRequest = (method) => {
    if (method === 'leaseGrant') it.source.status.raftTerm = it.source.header.raftTerm = 1;
  };
  assert.deepEqual([await it.once(), it.copy()], ['history', 'a=1 b=1']);
});

test('one cluster with overlapping prefixes is refused', async () => {
  const it = start();
  const outcome = await it.once({ destination: it.source.remote, destinationPrefix: 's/d/' });
  assert.match(outcome, /the same cluster, and the prefixes overlap/);
});

test('the operator learns what is deleted, restored and kept', async () => {
  const it = start();
  const said = async (run) => {
    it.messages.length = 0;
    await run();
    return it.messages;
  };
  assert.deepEqual(await said(it.once), [
    'synchronized 2 keys at source revision 102 (2 written, 0 deleted)',
    'verified 2 keys at source revision 102',
  ]);
  it.original('b');
  it.foreign('a x=1');
  it.compact();
  const kept = 'kept 1 destination keys that migrate did not write; --delete-extra deletes them';
  assert.deepEqual(await said(it.once), [
    'resuming after source revision 102',
    'the required revision has been compacted; resynchronizing',
    'restoring 1 destination keys that another client has deleted',
    'deleting 1 and overwriting 0 of 2 destination keys',
    'synchronized 1 keys at source revision 103 (1 written, 1 deleted)',
    kept,
    'verified 1 keys at source revision 103',
  ]);
  assert.deepEqual(await said(it.run), [kept, 'resuming after source revision 103']);
  it.source.watches.at(-1).push(errorOf('permissionDenied'));
  it.original('a');
  assert.deepEqual(await said(() => it.once({ ...EXTRA, deletesMax: 1 })), [
    'deleting 2 and overwriting 0 of 2 destination keys',
    'synchronized 0 keys at source revision 104 (0 written, 2 deleted)',
    'the source has no keys under "s/"',
    'verified 0 keys at source revision 104',
  ]);
});

const openWatches = ({ watches }) => watches.filter(({ isCanceled }) => !isCanceled).length;

test('events need no new comparison, and a reconnection resumes after the reported progress', async () => {
  const it = start();
  const { migration, state } = await it.run();
  it.messages.length = 0;
  it.original('a=2');
  await state();
  it.source.write('outside', 'x');
  it.source.status.raftIndex = ++it.source.status.raftAppliedIndex;
  it.source.watches.at(-1).askProgress();
  await state();
  it.compact();
  for (const _ of [1, 2]) {
    reconnect(it);
    await state();
  }
  assert.deepEqual(it.messages, Array(2).fill('resuming after source revision 104'));
  assert.deepEqual(
    [migration.phase, openWatches(it.source), openWatches(it.destination)],
    ['following', 1, 1],
  );
});

test('revisions that are waiting share a transaction', async () => {
  const it = start();
  const { state } = await it.run();
  const { revision } = it.destination.header;
  it.destination.respondsLate = true;
  it.original('c=1 d=1 e=1');
  for (const _ of [1, 2, 3]) await state();
  assert.deepEqual(
    [it.copy(), it.destination.header.revision - revision],
    ['a=1 b=1 c=1 d=1 e=1', 2],
  );
});

test('a takeover during the verification fails it', async () => {
  const it = start();
  const migration = it.create();
  it.destination.onRequest = () =>
    void (migration.phase === 'verifying' && it.destination.write('state', '{}'));
  await assert.rejects(migration.once(), /another migrate has taken over/);
});

test('writes that were planned for an outdated source revision are discarded', async () => {
  const it = start();
  const migration = it.create();
  it.original(Array.from({ length: 40 }, (_, i) => `c${i}=1`).join(' '));
  // The second page of the copy fails, when the keys of the first wait for their transaction.
  it.source.onRequest = (_method, { key }) => {
    if (migration.phase !== 'copying' || !key?.endsWith('\0')) return;
    it.source.onRequest = () => {};
    it.original('a');
    throw errorOf('compacted');
  };
  await migration.once();
  assert.match(it.copy(), /^b=1 /);
});

test('without --state-key, the position is stored under a key from the prefixes', async () => {
  const it = start();
  await it.once({ stateKey: '' });
  assert.ok(it.destination.kvs.some(({ key }) => key === '__etcd-ts/migrate/s%2F:d%2F'));
});

test('a first copy that was interrupted is completed, and not reported as a resume', async () => {
  const it = start();
  it.beforeTxn(2, () => assert.fail('interrupted'));
  await it.once();
  assert.equal(it.position().revision, 0);
  it.original('c=1');
  it.compact();
  assert.deepEqual([await it.once(), it.copy()], ['done', 'a=1 b=1 c=1']);
  assert.match(it.messages[0], /^synchronized 3 keys/);
});

test('a repair that a compaction interrupts still keeps extra keys', async () => {
  const it = start();
  const { state } = await it.run(EXTRA);
  it.source.onRequest = (method) => {
    if (method !== 'status') return;
    it.source.onRequest = () => {};
    it.original('c=1');
    it.compact();
  };
  reconnect(it);
  // The change falls between two watches of the destination.
  it.destination.watches.length = 0;
  it.foreign('x=1 a');
  assert.deepEqual([await state(), it.copy()], ['following', 'a=1 b=1 c=1 x=1']);
});

test('a source that was another one for a moment of the claim is inspected again', async () => {
  const it = start();
  const migration = it.create();
  const phases = [];
  it.source.onRequest = (method) => {
    if (method !== 'status') return undefined;
    phases.push(migration.phase);
    return phases.length === 2 ? { raftTerm: 2, raftIndex: 1, raftAppliedIndex: 1 } : undefined;
  };
  await migration.once();
  assert.deepEqual(phases.slice(0, 3), ['comparing', 'claiming', 'comparing']);
});

for (const reason of ['noSpace', 'permissionDenied']) {
  for (const hasCopy of [false, true]) {
    test(`restarts that fail with ${reason} add no lease to ${Number(hasCopy)}`, async () => {
      const it = start();
      if (hasCopy) await it.once();
      const before = [...it.source.leases.keys()];
      it.destination.fail('txn', errorOf(reason));
      for (const flags of [{}, {}, RESYNC]) {
        it.original('a=2');
        assert.notEqual(await it.once(flags), 'done');
        assert.deepEqual([...it.source.leases.keys()], before);
      }
    });
  }
}

for (const [name, change, racing, outcome, copy] of [
  ['a put', 'a=2', 'a=x', 'conflict', 'a=x b=1'],
  ['a delete', 'a', 'a=x', 'conflict', 'a=x b=1'],
  ['a new key', 'c=1', 'c=x', 'conflict', 'a=1 b=1 c=x'],
  ['a put of the same value', 'a=2', 'a=2', 'done', 'a=2 b=1'],
  ['a put of another key', 'a=2', 'x=1', 'done', 'a=2 b=1 x=1'],
]) {
  test(`a client's write that races with ${name} causes "${outcome}"`, async () => {
    const copying = start();
    await copying.once();
    copying.original(change);
    copying.beforeTxn(2, () => copying.foreign(racing));
    assert.deepEqual([await copying.once(), copying.copy()], [outcome, copy]);

    const following = start();
    const { state } = await following.run();
    following.beforeTxn(1, () => following.foreign(racing));
    following.original(change);
    const expected = outcome === 'done' ? 'following' : outcome;
    assert.deepEqual([await state(), following.copy()], [expected, copy]);
  });
}

test("the migration's own writes cause no collision while the destination's watch lags", async () => {
  const it = start();
  const { state } = await it.run();
  it.destination.watches.length = 0;
  it.messages.length = 0;
  for (const change of ['a=2', 'a=3', 'a', 'a=4']) {
    it.original(change);
    await state();
  }
  assert.deepEqual([it.copy(), it.messages], ['a=4 b=1', []]);
});

test('a client that collides with every attempt ends the migration', async () => {
  const it = start();
  it.foreign('a=1');
  it.destination.onRequest = (method, { compare }) =>
    void (method === 'txn' && compare.length > 1 && it.foreign('a=1'));
  assert.match(await it.once(), /keeps writing .* "d\/a"; stop that client/);
  it.destination.onRequest = () => {};
  assert.deepEqual([await it.once(), it.copy()], ['done', 'a=1 b=1']);
});

/** The source keys `a` and `c` share a lease, `b` has none, and `d` has its own. */
function startLeased() {
  const it = start();
  const setTtl = (id, ttl) => it.source.leases.set(id, { ttl, grantedTtl: 100n });
  setTtl(1n, 50);
  setTtl(2n, 100);
  for (const [key, lease] of Object.entries({ a: 1n, c: 1n, d: 2n }))
    it.source.write(`s/${key}`, '1', lease);
  it.source.status.raftIndex = it.source.status.raftAppliedIndex += 3;
  const leaseOf = (key) => it.destination.kvs.find((kv) => kv.key === `d/${key}`)?.lease;
  const ttls = () =>
    [...'abcd'].map((key) => it.destination.leases.get(leaseOf(key))?.ttl ?? '-').join(' ');
  return { ...it, setTtl, leaseOf, ttls };
}

for (const [name, change, ttls, written] of [
  ['nothing has changed', () => {}, '51 - 51 100', 0],
  ['two seconds have passed', (it) => it.setTtl(1n, 49), '51 - 51 100', 0],
  ['the source lease is shorter', (it) => it.setTtl(1n, 47), '48 - 48 100', 2],
  ['the source lease was renewed', (it) => it.setTtl(1n, 99), '100 - 100 100', 2],
  ['the source lease has just ended', (it) => it.source.leases.delete(1n), '1 - 1 100', 2],
  ['the copies have expired', (it) => it.destination.expire(it.leaseOf('a')), '51 - 51 100', 2],
  ['a key has lost its lease', (it) => it.original('a=1'), '- - 51 100', 1],
  ['a value has changed', (it) => it.source.write('s/c', '2', 1n), '51 - 51 100', 1],
  ['a key has gained a lease', (it) => it.source.write('s/b', '1', 1n), '51 51 51 100', 1],
]) {
  test(`if ${name}, the next --once leaves the TTLs ${ttls}`, async () => {
    const it = startLeased();
    assert.deepEqual([await it.once(), it.ttls()], ['done', '51 - 51 100']);
    assert.equal(it.leaseOf('a'), it.leaseOf('c'));
    change(it);
    it.source.status.raftIndex = ++it.source.status.raftAppliedIndex;
    it.messages.length = 0;
    assert.deepEqual([await it.once(), it.ttls()], ['done', ttls]);
    assert.match(it.messages.at(-2), new RegExp(`\\(${written} written`));
    assert.doesNotMatch(it.messages.join(), /another client/);
  });
}

test('keys that no longer share a source lease get separate ones, even with the same TTL', async () => {
  const it = startLeased();
  await it.once();
  it.setTtl(3n, 50);
  it.source.write('s/c', '1', 3n);
  it.source.status.raftIndex = ++it.source.status.raftAppliedIndex;
  assert.deepEqual([await it.once(), it.ttls()], ['done', '51 - 51 100']);
  assert.notEqual(it.leaseOf('a'), it.leaseOf('c'));
});

for (const [when, txn, endsAtSource, copy, said] of [
  ['before its keys are written', 2, false, 'a=1 b=1 c=1 d=1', /^synchronized.*verified 4 keys/],
  ['on both sides before that', 2, true, 'b=1 d=1', /^2 leased keys have reached.*verified 2 keys/],
  ['before the verification', 3, false, 'b=1 d=1', /^2 leased keys have reached.*verified 2 keys/],
]) {
  test(`a lease that expires ${when} leaves "${copy}"`, async () => {
    const it = startLeased();
    it.beforeTxn(txn, () => {
      it.destination.expire([...it.destination.leases.keys()][0]);
      if (endsAtSource) it.source.leases.delete(1n);
    });
    assert.deepEqual([await it.once(), it.copy()], ['done', copy]);
    assert.match(it.messages.slice(-2).join(), said);
  });
}

test('a key that expires before its lease is replaced does not count as verified', async () => {
  const it = startLeased();
  it.beforeTxn(3, () => it.destination.expire(it.leaseOf('a')));
  assert.deepEqual([await it.once({ operationsMax: 4 }), it.copy()], ['done', 'b=1 c=1 d=1']);
  assert.match(it.messages.slice(-2).join(), /^1 leased keys have reached.*verified 3 keys/);
});

for (const change of ['a', 'a=1']) {
  test(`a client's "${change}" on a leased copy fails the verification`, async () => {
    const it = startLeased();
    it.beforeTxn(3, () => it.foreign(change));
    assert.match(await it.once(), /verification failed/);
  });
}

for (const [name, prepare] of [
  ['a first copy', () => {}],
  ['--once', (it) => it.once()],
  [
    'the expiry of all copies',
    async (it) => {
      await it.once();
      it.destination.pass(200);
    },
  ],
  [
    'a release that copied no leases',
    async (it) => {
      await it.once();
      for (const kv of it.destination.kvs) kv.lease = 0n;
    },
  ],
]) {
  test(`following after ${name} attaches leases, and --once takes their margin`, async () => {
    const it = startLeased();
    await prepare(it);
    const { state } = await it.run();
    assert.deepEqual([await state(), it.ttls()], ['following', '54 - 54 103']);
    assert.deepEqual([await it.once(), it.ttls()], ['done', '51 - 51 100']);
    assert.doesNotMatch(it.messages.join(), /overwriting|another client/);
  });
}

test('events attach and detach leases, and a reconnection rewrites nothing', async () => {
  const it = startLeased();
  const { state } = await it.run();
  it.original('a=2');
  it.source.write('s/b', '2', 2n);
  it.source.status.raftIndex = ++it.source.status.raftAppliedIndex;
  assert.deepEqual([await state(), it.ttls()], ['following', '- 103 54 103']);
  reconnect(it);
  await state();
  assert.match(it.messages.at(-2), /\(0 written, 0 deleted\)/);
  assert.equal(it.destination.leases.size, 2);
});

test('copies that expire while their originals live are copied again', async () => {
  const it = startLeased();
  const { migration, state } = await it.run();
  it.destination.pass(60);
  assert.equal(await migration.lag(), undefined);
  assert.deepEqual([await state(), it.ttls()], ['following', '54 - 54 43']);
  assert.doesNotMatch(it.messages.join(), /another client/);
});

test("a client's key in place of a copy that expired before its original is kept", async () => {
  const it = startLeased();
  const { migration, state } = await it.run();
  it.destination.watches.length = 0;
  it.destination.expire(it.leaseOf('a'));
  it.foreign('a=x');
  it.source.nowMs += 60_000;
  await migration.mirror.renewLeases();
  assert.deepEqual([await state(), it.copy()], ['following', 'a=x b=1 d=1']);
});

/** The copies `a` and `c` expire before the events arrive that delete `a` and rewrite `c`. */
async function expireAhead(meanwhile) {
  const it = startLeased();
  const { migration, state } = await it.run();
  const [watch] = it.source.watches.splice(0);
  const events = [];
  it.source.watches.push({ offer: (more) => events.push(...more) });
  it.original('a c=2');
  it.destination.expire(it.leaseOf('a'));
  await state();
  meanwhile(it);
  await state();
  it.messages.length = 0;
  watch.offer(events);
  return { ...it, migration, state };
}

test('copies that expire ahead of their events need no comparison', async () => {
  const it = await expireAhead(() => {});
  assert.deepEqual([await it.state(), it.copy(), it.messages], ['following', 'b=1 c=2 d=1', []]);
  it.foreign('c');
  assert.equal(await it.migration.lag(), undefined);
});

for (const [key, outcome, copy] of [
  ['a', 'following', 'a=x b=1 c=2 d=1'],
  ['c', 'conflict', 'b=1 c=x d=1'],
]) {
  test(`a client's key "${key}" in place of an expired copy is kept`, async () => {
    const it = await expireAhead(({ foreign }) => foreign(`${key}=x`));
    assert.deepEqual([await it.state(), it.copy()], [outcome, copy]);
  });
}
