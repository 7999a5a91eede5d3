// `migrate` between two simulated clusters, with hung and cut-off members, killed processes,
// compactions and another writer at the destination. MIGRATION_SEEDS runs more seeds.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Migration } from '../../src/transfer/migration.js';
import { Mirror, type MirrorOptions } from '../../src/transfer/mirror.js';
import { Remote } from '../../src/transfer/remote.js';
import { type Client, del, put } from '../../src/client/client.js';
import { ClientCluster, MEMBER_FAULTS } from '../../src/sim/client-cluster.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const SEEDS = countFrom('MIGRATION_SEEDS', 6);
const LIMIT_MS = 600_000;

class TwoClusters {
  readonly sim: ClientCluster;
  readonly reports: string[] = [];
  private clients = 0;

  constructor(seed: number) {
    this.sim = new ClientCluster(seed);
  }

  /** The destination has three members and a lower operation limit than the source. */
  async start(): Promise<MirrorOptions> {
    this.sim.memberOptions = { txnOpsMax: 8, heartbeatIntervalMs: 200 };
    await this.sim.start(3);
    this.sim.memberOptions = {};
    await this.sim.start(1);
    return this.connect();
  }

  connect(): MirrorOptions {
    const { sim } = this;
    const endpoints = sim.members.map(({ endpoint }) => endpoint);
    const warn = (message: string): void => void this.reports.push(message);
    const remote = (name: string, endpoints: string[]): Remote =>
      new Remote(name, sim.newClient(`${name}${this.clients++}`, { endpoints }), {
        timeoutMs: 300,
        retryMs: LIMIT_MS,
        nowMs: () => sim.nowMs,
        sleep: (ms) => sim.sleep(ms),
        warn,
      });
    return {
      source: remote('source', endpoints.slice(3)),
      destination: remote('destination', endpoints.slice(0, 3)),
      prefix: 'a/',
      destinationPrefix: 'b/',
      operationsMax: 128,
      warn,
    };
  }

  /** Returns a function that kills the migration. */
  migrate(onError = (error: unknown) => this.sim.fail(error)): () => void {
    const options = this.connect();
    const migration = new Migration({
      ...options,
      stateKey: 'state',
      writer: `w${this.clients}`,
      deletesExtra: false,
      resyncs: false,
      report: options.warn,
    });
    let isKilled = false;
    migration.run().catch((error) => isKilled || onError(error));
    return () => {
      isKilled = true;
      options.source.client.close();
      options.destination.client.close();
    };
  }

  async converge({ source, destination }: MirrorOptions): Promise<void> {
    const expected = await contents(source, 'a/');
    const endMs = this.sim.nowMs + 60_000;
    while ((await contents(destination, 'b/')) !== expected && this.sim.nowMs < endMs)
      await this.sim.sleep(200);
    assert.equal(await contents(destination, 'b/'), expected);
  }
}

async function contents(remote: Remote, prefix: string, revision = 0): Promise<string> {
  const { kvs } = await remote.range({ key: `${prefix}k`, rangeEnd: `${prefix}l`, revision });
  return kvs.map(({ key, value }) => `${key.slice(2)}=${Buffer.from(value)}`).join(' ');
}

function write(
  client: Client,
  changes: [key: number, value: string | undefined][],
): Promise<{ revision: number }> {
  const then = changes.map(([key, value]) =>
    value === undefined ? del(`a/k${key}`) : put(`a/k${key}`, value),
  );
  return client.kv.txn({ then });
}

for (let seed = SEED; seed < SEED + SEEDS; seed++) {
  test(`every destination revision equals the source at its stored position, seed ${seed}`, async () => {
    const world = new TwoClusters(seed);
    const { sim } = world;
    await sim.run(async () => {
      const both = await world.start();
      const { source, destination } = both;
      const random = sim.world.streams.process;
      const states = new Map([[1, '']]);
      const change = async (): Promise<number> => {
        const first = random.below(30);
        const { revision } = await write(
          source.client,
          Array.from({ length: random.between(1, 12) }, (_, i) => [
            first + i,
            random.chance(1, 3) ? undefined : `v${states.size}`,
          ]),
        );
        states.set(revision, await contents(source, 'a/'));
        return revision;
      };
      let kill = world.migrate();
      for (let round = 0; round < 10; round++) {
        await destination.retry(() => destination.client.kv.put(`b/other${round}`, 'kept'));
        await change();
        await sim.sleep(random.below(6));
        sim.inject(
          sim.members[random.below(3)],
          MEMBER_FAULTS[random.below(MEMBER_FAULTS.length)],
          random.between(200, 3000),
        );
        for (let i = 0; i < 8; i++) {
          await change();
          await sim.sleep(random.below(500));
        }
        if (random.chance(1, 2)) continue;
        await change();
        kill();
        await change();
        if (random.chance(1, 2)) await source.client.rpc.kv.compact({ revision: await change() });
        await destination.range({ key: 'state' });
        kill = world.migrate();
      }
      await world.converge(both);
      await sim.sleep(5000);
      const { count, header } = await destination.range({ key: 'b/o', rangeEnd: 'b/p' });
      assert.equal(count, 10);
      let reached = 0;
      for (let revision = 2; revision <= (header?.revision ?? 0); revision++) {
        const [kv] = (await destination.range({ key: 'state', revision })).kvs;
        const position = kv && JSON.parse(Buffer.from(kv.value).toString());
        if (position?.copying !== false) continue;
        assert.ok(position.revision >= reached);
        reached = position.revision;
        assert.equal(await contents(destination, 'b/', revision), states.get(reached));
      }
      assert.equal(reached, Math.max(...states.keys()));
    }, LIMIT_MS);
  });
}

test('a mirror survives the crash of the destination leader, and splits an oversized transaction', async () => {
  const world = new TwoClusters(1);
  await world.sim.run(async () => {
    const both = await world.start();
    const mirror = new Mirror(world.connect());
    world.sim.spawn(async () => mirror.follow(await mirror.copyAll()));
    for (let i = 0; i < 200; i++) {
      await write(both.source.client, [[i, 'first']]);
      if (i === 34) world.sim.leader().running.crash();
    }
    await write(
      both.source.client,
      Array.from({ length: 100 }, (_, i) => [i, 'second']),
    );
    await world.converge(both);
    assert.match(world.reports.join('\n'), /retrying.*revision 202 exceeds/s);
  });
});

test('the state stays small beside another writer, and a second process fences the first', async () => {
  const world = new TwoClusters(1);
  await world.sim.run(async () => {
    const both = await world.start();
    const { source, destination } = both;
    let failure: unknown;
    world.migrate((error) => {
      failure = error;
    });
    for (let i = 0; i < 400; i++) {
      await write(source.client, [[Math.min(i, 9), `v${i}`]]);
      await destination.client.kv.put('other', '');
      await world.sim.sleep(20);
    }
    assert.ok((await destination.range({ key: 'state/', rangeEnd: 'state0' })).count < 256);
    const kill = world.migrate();
    await world.sim.sleep(2000);
    await write(source.client, [[9, 'last']]);
    await world.sim.sleep(2000);
    assert.match(String(failure), /another migrate has taken over/);
    kill();
    await write(source.client, [[5, undefined]]);
    await source.client.rpc.kv.compact({
      revision: (await write(source.client, [[6, undefined]])).revision,
    });
    world.migrate();
    await world.converge(both);
  });
});
