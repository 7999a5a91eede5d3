// What `migrate` does when a cluster is restored, replaced or mistaken for another, on virtual time.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '../../src/base/crc32c.js';
import { del, put } from '../../src/client/client.js';
import { type MigrateFlags, MigrationCluster } from '../../src/sim/migration-cluster.js';
import type { MirrorOptions } from '../../src/transfer/mirror.js';
import { Mirror } from '../../src/transfer/mirror.js';
import { Refusal } from '../../src/transfer/refusal.js';
import type { Remote } from '../../src/transfer/remote.js';

const STATE_KEY = '__etcd-ts/migrate/a%2F:b%2F';

function stageOf(cluster: MigrationCluster, { source, destination }: MirrorOptions) {
  const all = (remote: Remote) => remote.range({ key: '\0', rangeEnd: '\0' });
  const revision = async (remote = source) => (await all(remote)).header?.revision ?? 0;
  const once = async (flags: MigrateFlags = {}) => {
    const running = cluster.migrate({ once: true, ...flags });
    await cluster.until(() => running.exit !== undefined);
    return { error: running.exit?.error, output: running.reports.join('\n') };
  };
  const write = async (name: (i: number) => string, from: number, to: number, value = 'old') => {
    for (let i = from; i < to; i++)
      await source.retry((limit) => source.client.kv.put(name(i), value, limit));
  };
  const stage = {
    cluster,
    source,
    destination,
    revision,
    write,
    fill: (from: number, to: number, value?: string) =>
      write((i) => `a/${100 + i}`, from, to, value),
    copies: async () => (await destination.range({ key: 'b/', rangeEnd: 'b0' })).count,
    compact: async (remote = source) =>
      remote.client.rpc.kv.compact({ revision: await revision(remote) }),
    leases: async () => (await source.client.rpc.lease.leaseLeases()).leases,
    /** Waits for the first lag of 0, and returns the destination's keys and values then. */
    async atLagZero(running) {
      while ((await running.migration.lag()) !== 0) {
        assert.equal(running.exit, undefined);
        await cluster.sleep(20);
      }
      const { kvs } = await destination.range({ key: 'b/', rangeEnd: 'b0' });
      return kvs.map(({ key, value }) => `${key.slice(2)}=${Buffer.from(value)}`).join(' ');
    },
    async elect(times: number) {
      for (let i = 0; i < times; i++) await cluster.elect();
      await revision();
    },
    async succeeds(flags?: MigrateFlags) {
      const { error, output } = await once(flags);
      assert.equal(error, undefined);
      assert.match(output, /verified/);
      return output;
    },
    /** With and without --once. */
    async refuses(reason: RegExp, flags: MigrateFlags = {}) {
      const target = flags.destination ?? destination;
      const before = await revision(target);
      let last: unknown;
      for (const isOnce of [true, false]) {
        const { error, output } = await once({ ...flags, once: isOnce });
        assert.match(String(error), reason);
        assert.doesNotMatch(output, /verified/);
        last = error;
      }
      assert.equal(await revision(target), before);
      return last instanceof Refusal ? [last.plan.deleted, last.plan.overwritten] : [];
    },
    /** Replicates 25 keys, and returns a snapshot of the first 5. */
    async replicate() {
      await stage.fill(0, 5);
      const snapshot = await cluster.saveSnapshot(source);
      await stage.fill(5, 25);
      await stage.succeeds();
      return snapshot;
    },
    /** Reduces the position to the fields of release 0.2.0, without changing whose keys are whose. */
    async downgrade() {
      const [kv] = (await destination.range({ key: STATE_KEY })).kvs;
      const {
        keys: _keys,
        newest: _newest,
        versionMax: _versionMax,
        raft: _raft,
        anchor: _anchor,
        ...rest
      } = JSON.parse(Buffer.from(kv.value).toString());
      const witness = { key: 'a/124', revision: rest.revision, crc: crc32c(0, Buffer.from('old')) };
      const run = [rest.run[0], kv.modRevision];
      await destination.client.kv.put(STATE_KEY, JSON.stringify({ ...rest, witness, run }));
    },
  };
  return stage;
}

function scenario(
  name: string,
  script: (stage: ReturnType<typeof stageOf>) => Promise<unknown>,
  voters = 1,
): void {
  test(name, () => {
    const cluster = new MigrationCluster(1);
    return cluster.run(
      async () => void (await script(stageOf(cluster, await cluster.startBoth(voters)))),
    );
  });
}

for (const bump of [1, 20, 21, 1_000_000_000]) {
  scenario(`a restore with a bump of ${bump} stops a running and a new migrate`, async (stage) => {
    const { cluster } = stage;
    const snapshot = await stage.replicate();
    const running = cluster.migrate();
    await cluster.until(() => running.migration.phase === 'following');
    await cluster.restore('source', snapshot, bump);
    await cluster.until(() => running.exit !== undefined);
    assert.ok(running.exit?.error instanceof Refusal);
    assert.deepEqual(await stage.refuses(/does not continue the stored position/), [20, 0]);
    await stage.refuses(/deleting 20 destination keys needs --max-deletes/, { resyncs: true });
    await stage.refuses(/exceeds --max-deletes=19/, { resyncs: true, deletesMax: 19 });
    assert.match(
      await stage.succeeds({ resyncs: true, deletesMax: 20 }),
      /deleting 20 and overwriting 0 of 25/,
    );
    assert.equal(await stage.copies(), 5);
    await stage.succeeds();
  });
}

const LATER_WRITES: [string, (i: number) => string, number, RegExp][] = [
  ['new keys', (i) => `a/new${i}`, 0, /created "b\/new0" at revision 7/],
  ['the same keys', (i) => `a/${105 + i}`, 0, /history of "b\/105" differs/],
  ['one old key', () => 'a/100', 0, /history of "b\/100" differs/],
  ['the newest key', () => 'a/124', 0, /history of "b\/124" differs/],
  ['keys outside the prefix', (i) => `other${i}`, 0, /newest replicated keys are gone/],
  ['new keys after a small bump', (i) => `a/new${i}`, 20, /newest replicated keys are gone/],
];
for (const [name, key, bump, reason] of LATER_WRITES) {
  scenario(
    `a restored source passes the position in term, index and revision with ${name}`,
    async (stage) => {
      await stage.cluster.restore('source', await stage.replicate(), bump);
      await stage.write(key, 0, 40, 'new');
      for (let i = 0; i < 30; i++) await stage.source.client.grantLease(600);
      await stage.elect(2);
      if (bump === 0) await stage.refuses(/does not continue the stored position/);
      await stage.compact();
      await stage.refuses(reason);
    },
  );
}

scenario(
  'a restored source that repeats the last writes exactly is still detected',
  async (stage) => {
    await stage.cluster.restore('source', await stage.replicate());
    await stage.fill(5, 6, 'new');
    await stage.fill(6, 25);
    await stage.elect(4);
    assert.deepEqual(await stage.refuses(/history of "b\/105" differs/), [0, 1]);
    await stage.succeeds({ resyncs: true });
  },
);

for (const keys of [1, 10]) {
  scenario(
    `a small loss shows in ${keys} keys outside the prefix that reuse its revisions`,
    async (stage) => {
      await stage.fill(0, 23);
      const snapshot = await stage.cluster.saveSnapshot(stage.source);
      await stage.fill(23, 25);
      await stage.succeeds();
      await stage.cluster.restore('source', snapshot);
      await stage.write((i) => `other${i % keys}`, 0, 10);
      for (let i = 0; i < 30; i++) await stage.source.client.grantLease(600);
      await stage.compact();
      assert.deepEqual(await stage.refuses(/its revision 26 wrote "other/), [2, 0]);
    },
  );
}

scenario('a re-created source does not empty the destination', async (stage) => {
  await stage.replicate();
  await stage.cluster.restore('source');
  await stage.refuses(/revision went back from 26 to 1/);
  assert.deepEqual(await stage.refuses(/no keys under "a\/"/, { resyncs: true }), [25, 0]);
  await stage.write(() => 'other', 0, 30);
  await stage.compact();
  await stage.refuses(/none of the replicated keys is left/);
});

scenario('--resync does not extend to a later restore', async (stage) => {
  const { cluster } = stage;
  await stage.fill(0, 24);
  const snapshot = await cluster.saveSnapshot(stage.source);
  await stage.fill(24, 25);
  const running = cluster.migrate({ resyncs: true, deletesMax: 100 });
  await cluster.until(() => running.migration.phase === 'following');
  await cluster.restore('source', snapshot, 1000);
  await cluster.until(() => running.exit !== undefined);
  assert.equal(await stage.copies(), 25);
});

scenario(
  '--force-new-cluster on a stale member stops migrate',
  async (stage) => {
    const { cluster } = stage;
    await stage.fill(0, 24);
    await cluster.sleep(500);
    cluster.inject(cluster.membersOf('source')[0], 'cut off', 600_000);
    await cluster.sleep(5000);
    await stage.fill(24, 25);
    await stage.succeeds();
    await cluster.forceNewCluster();
    await stage.write(() => 'other', 0, 10);
    await stage.elect(2);
    await stage.compact();
    assert.deepEqual(await stage.refuses(/its revision grew by/), [1, 0]);
  },
  3,
);

scenario(
  'a lagging source member is not a new history',
  async (stage) => {
    const { cluster } = stage;
    await stage.fill(0, 5);
    for (const [i, member] of cluster.membersOf('source').entries()) {
      cluster.inject(member, 'cut off', 20_000);
      await cluster.sleep(5000);
      await stage.fill(5 + i, 6 + i);
      await stage.succeeds();
      await stage.fill(0, 1, `${i}`);
      await stage.succeeds();
      await cluster.sleep(17_000);
    }
  },
  3,
);

scenario('an ordinary compaction needs no operator', async (stage) => {
  const { kv } = stage.source.client;
  await stage.replicate();
  await kv.delete({ from: 'a/105', to: 'a/2' });
  await stage.fill(0, 2, 'new');
  await stage.compact();
  assert.match(await stage.succeeds(), /resynchronizing.*2 written, 20 deleted/s);
  await stage.fill(5, 25);
  await stage.succeeds();
  await kv.delete({ from: 'a/100', to: 'a/124' });
  await stage.fill(24, 25, 'new');
  await stage.elect(2);
  await stage.compact();
  assert.match(await stage.succeeds(), /1 written, 24 deleted/);
});

scenario('changes by other clients of the destination need --resync', async (stage) => {
  const { kv } = stage.destination.client;
  await stage.replicate();
  for (const isCompacted of [false, true]) {
    await kv.delete('b/103');
    await kv.put('b/124', 'changed');
    await stage.fill(0, 1, `${isCompacted}`);
    if (isCompacted) await stage.compact();
    assert.deepEqual(await stage.refuses(/another client has written 1 /), [0, 2]);
    assert.match(await stage.succeeds({ resyncs: true }), /3 written, 0 deleted/);
  }
});

scenario(
  'a restored destination stops an idle migrate, and the next one catches up',
  async (stage) => {
    const { cluster } = stage;
    await stage.replicate();
    const snapshot = await cluster.saveSnapshot(stage.destination);
    await stage.fill(25, 30);
    const running = cluster.migrate();
    while ((await stage.copies()) < 30) await cluster.sleep(50);
    await cluster.restore('destination', snapshot, 1000);
    await cluster.until(() => running.exit !== undefined);
    assert.match(String(running.exit?.error), /the destination was restored/);
    assert.match(await stage.succeeds(), /5 written, 0 deleted/);
  },
);

scenario('a first copy overwrites and deletes only with consent', async (stage) => {
  await stage.fill(0, 5);
  for (const name of ['100', 'x', 'y', 'z'])
    await stage.destination.client.kv.put(`b/${name}`, 'theirs');
  assert.deepEqual(await stage.refuses(/no stored position/), [0, 1]);
  await stage.refuses(/deleting 3 destination keys/, { deletesExtra: true });
  await stage.refuses(/no keys under "typo\/"/, { deletesExtra: true, prefix: 'typo/' });
  assert.match(await stage.succeeds({ resyncs: true }), /kept 3 destination keys/);
  await stage.refuses(/prefixes have changed/, { stateKey: STATE_KEY, prefix: 'typo/' });
});

scenario('swapped endpoints and overlapping prefixes write nothing', async (stage) => {
  const { source, destination } = stage;
  await stage.replicate();
  await stage.fill(25, 26);
  const leases = await stage.leases();
  const swapped = {
    source: destination,
    destination: source,
    prefix: 'b/',
    destinationPrefix: 'a/',
  };
  await stage.refuses(/may be swapped/, { ...swapped, deletesExtra: true });
  await stage.refuses(/same cluster/, { destination: source, destinationPrefix: 'a/copy/' });
  assert.deepEqual(await stage.leases(), leases);
});

scenario(
  'a position of release 0.2.0 resumes, resynchronizes and detects a restore',
  async (stage) => {
    const snapshot = await stage.replicate();
    await stage.downgrade();
    await stage.succeeds();
    await stage.downgrade();
    await stage.source.client.kv.delete('a/124');
    await stage.fill(0, 1, 'new');
    await stage.compact();
    assert.match(await stage.succeeds(), /1 written, 1 deleted/);
    await stage.fill(0, 25);
    await stage.succeeds();
    await stage.downgrade();
    await stage.cluster.restore('source', snapshot, 1000);
    await stage.refuses(/restored from a backup at an unknown time/);
  },
);

scenario(
  'evidence that release 0.2.0 has carried along without updating is ignored',
  async (stage) => {
    const { kv } = stage.destination.client;
    await stage.replicate();
    const { keys, newest, versionMax } = (await kv.get(STATE_KEY))?.json() ?? assert.fail();
    await stage.fill(24, 26, 'new');
    await stage.succeeds();
    const stored = (await kv.get(STATE_KEY)) ?? assert.fail();
    const position = stored.json();
    const run = [position.run[0], stored.modRevision];
    await kv.put(
      STATE_KEY,
      JSON.stringify({ ...position, keys, newest, versionMax, run, writer: '0.2.0' }),
    );
    await stage.succeeds();
  },
);

scenario('make-mirror stops at a restored source that has its last change', async (stage) => {
  const { cluster, source } = stage;
  await stage.fill(0, 5);
  const snapshot = await cluster.saveSnapshot(source);
  let failure: unknown;
  const mirror = new Mirror(cluster.connect());
  mirror.follow(await mirror.copyAll()).catch((error) => {
    failure = error;
  });
  await cluster.sleep(500);
  await cluster.restore('source', snapshot);
  await cluster.until(() => failure !== undefined);
  assert.match(String(failure), /the source was restored/);
});

const COPY = '100=old 101=old 102=old';
const DAMAGE = {
  'all keys deleted': (client) => client.kv.delete({ prefix: 'b/' }),
  'one key deleted': (client) => client.kv.delete('b/101'),
};
for (const [name, damage] of Object.entries(DAMAGE)) {
  scenario(`a copy with ${name} is repaired before the lag is 0`, async (stage) => {
    const { cluster, destination } = stage;
    await stage.fill(0, 3);
    let running = cluster.migrate();
    await stage.atLagZero(running);
    for (const isStopped of [true, false]) {
      for (const isCompacted of [false, true]) {
        if (isStopped) running.kill();
        await damage(destination.client);
        if (isCompacted) await stage.compact(destination);
        if (isStopped) running = cluster.migrate();
        assert.equal(await stage.atLagZero(running), COPY);
        assert.match(running.reports.splice(0).join(), /restoring \d destination keys/);
      }
    }
  });
}

const CONFLICTS = {
  'a changed value': ['101', [put('b/101', 'newer')], []],
  'a re-created key': ['101', [del({ prefix: 'b/' }), put('b/101', 'newer')], []],
  'a key that the source then changes': ['101', [put('b/101', 'newer')], [put('a/101', '')]],
  'a key that the source then deletes': ['101', [put('b/101', 'newer')], [del('a/101')]],
  'a key that the source then creates': ['new', [put('b/new', 'newer')], [put('a/new', '')]],
} as const;
for (const [name, [key, atDestination, atSource]] of Object.entries(CONFLICTS)) {
  scenario(`after a failover, ${name} is kept until a new --resync`, async (stage) => {
    const { cluster, source, destination } = stage;
    await stage.fill(0, 3);
    const running = cluster.migrate({ resyncs: true });
    await stage.atLagZero(running);
    for (const operation of atDestination) await destination.client.kv.txn({ then: [operation] });
    await cluster.sleep(50);
    await source.client.kv.txn({ then: [...atSource] });
    await cluster.sleep(5000);
    const reason = new RegExp(`another client has written 1 destination keys .*"b/${key}"`);
    assert.match(String(running.exit?.error), reason);
    await stage.refuses(reason, { deletesExtra: true });
    const again = cluster.migrate();
    await cluster.sleep(1000);
    assert.match(String(again.exit?.error), reason);
    assert.equal((await destination.client.kv.get(`b/${key}`))?.text, 'newer');
    assert.doesNotMatch(await stage.atLagZero(cluster.migrate({ resyncs: true })), /newer/);
  });
}

scenario('added keys cost no comparison, and outlast a running migrate', async (stage) => {
  const { kv } = stage.destination.client;
  await stage.fill(0, 3);
  await kv.put('b/x', '1');
  const running = stage.cluster.migrate();
  await stage.atLagZero(running);
  for (const operation of [put('b/y', '1'), put('b/y', '2'), del('b/x'), put('other', '')]) {
    const then = [operation];
    await kv.txn({ then });
    assert.equal(await running.migration.lag(), 0);
  }
  assert.match(running.reports.join(), /another client has created "b\/y"/);
  await kv.put('b/y', 'old');
  await stage.write(() => 'a/y', 0, 1);
  await stage.atLagZero(running);
  await kv.delete('b/y');
  assert.equal(await stage.atLagZero(running), `${COPY} y=old`);
  running.kill();
  const strict = stage.cluster.migrate({ deletesExtra: true });
  await stage.atLagZero(strict);
  await kv.put('b/z', '1');
  await kv.delete('b/y');
  assert.equal(await stage.atLagZero(strict), `${COPY} y=old z=1`);
});

scenario('the lag is unknown while the destination is unreachable', async (stage) => {
  const { cluster } = stage;
  await stage.fill(0, 3);
  const running = cluster.migrate();
  await stage.atLagZero(running);
  cluster.inject(cluster.membersOf('destination')[0], 'frozen', 6000);
  assert.equal(await running.migration.lag(), undefined);
  assert.equal(await stage.atLagZero(running), COPY);
});

scenario('an interrupted repair is not mistaken for a restored source', async (stage) => {
  await stage.replicate();
  await stage.destination.client.kv.delete({ prefix: 'b/' });
  await stage.write((i) => `a/0${i}`, 0, 6);
  const running = stage.cluster.migrate({ once: true });
  while (running.migration.mirror.written === 0) await stage.cluster.sleep(1);
  running.kill();
  assert.ok((await stage.copies()) < 31);
  await stage.succeeds();
});

for (const leasesAtSource of [true, false]) {
  scenario(
    `transactions that span the prefix need no operator, lease: ${leasesAtSource}`,
    async (stage) => {
      for (let i = 0; i < 9; i++) {
        const then = [put('a/last', `${i}`), put(`log/${i}`, '')];
        await stage.source.client.kv.txn({ then });
        if (i % 3 !== 2) continue;
        await stage.compact();
        await stage.succeeds({ leasesAtSource });
      }
      assert.equal((await stage.leases()).length, leasesAtSource ? 1 : 0);
    },
  );
}

scenario('a source that has replaced all its keys needs no operator', async (stage) => {
  const { cluster } = stage;
  const running = cluster.migrate();
  await stage.atLagZero(running);
  await stage.fill(0, 5);
  await stage.atLagZero(running);
  running.kill();
  const snapshot = await cluster.saveSnapshot(stage.destination);
  await stage.source.client.kv.delete({ prefix: 'a/' });
  await stage.fill(5, 7);
  await stage.elect(1);
  await stage.compact();
  assert.match(await stage.succeeds(), /2 written, 5 deleted/);
  await cluster.restore('destination', snapshot);
  assert.match(await stage.succeeds(), /2 written, 5 deleted/);
  assert.equal((await stage.leases()).length, 1);
});

scenario('a restore that leaves no trace in keys or Raft lacks the lease', async (stage) => {
  await stage.fill(0, 5);
  await stage.succeeds();
  const snapshot = await stage.cluster.saveSnapshot(stage.source);
  await stage.fill(5, 6);
  await stage.succeeds();
  await stage.cluster.restore('source', snapshot, 3);
  await stage.revision();
  for (let i = 0; i < 30; i++) await stage.source.client.grantLease(600);
  assert.deepEqual(await stage.refuses(/lacks the lease/), [1, 0]);
});

scenario('a source that is out of space is copied without a lease', async (stage) => {
  await stage.fill(0, 3);
  await stage.source.client.rpc.maintenance.alarm({ action: 1, alarm: 1, memberId: 1n });
  assert.match(await stage.succeeds(), /cannot use a lease at the source.*space exceeded/);
});

scenario('make-mirror stops at a source that was restored before it follows', async (stage) => {
  const mirror = new Mirror(stage.cluster.connect());
  await stage.fill(0, 5);
  const snapshot = await stage.cluster.saveSnapshot(stage.source);
  const revision = await mirror.copyAll();
  await stage.cluster.restore('source', snapshot);
  await assert.rejects(mirror.follow(revision), /the source was restored/);
});
