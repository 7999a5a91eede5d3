// --auto-repair and the scrub on virtual time: what is repaired, what is refused, and crashes between.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Metrics } from '../../src/client/admin/doctor/metrics-text.js';
import { scrub } from '../../src/client/admin/doctor/scrub-checks.js';
import { ClientCluster, ROOT_ACCOUNT } from '../../src/sim/client-cluster.js';
import { damageDatabase } from '../../src/sim/faults/database-damage.js';
import { contentOf, filesOf } from '../../src/sim/faults/file-damage.js';
import { DATA_DIR } from '../../src/sim/profile.js';
import { fingerprintOf, superviseRepairs } from '../../src/sim/suites/damage-simulation.js';

const MEMBER = `${DATA_DIR}/member`;

function walOf({ drive }) {
  return drive.inodeAt(filesOf(drive, `${MEMBER}/wal`).findLast((path) => path.endsWith('.wal')));
}

const coldAt = (member) => Buffer.from(contentOf(walOf(member))).indexOf('cold value');

const DAMAGES = {
  database: ({ drive }) => damageDatabase(drive, 'cold value', 'flipped bit'),
  log: (member) => walOf(member).overwriteEverywhere(Buffer.from('b'), coldAt(member)),
};

class Stage extends ClientCluster {
  async begin(options, voters) {
    this.memberOptions = { autoRepair: true, heartbeatIntervalMs: 200, ...options };
    await this.start(voters);
    this.victim = this.members[0];
    this.exits = superviseRepairs(this, this.victim);
    this.client = this.newClient('client', { timeoutMs: 20_000 });
    await this.fill('cold value');
  }

  async fill(value, count = 6) {
    await this.client.kv.put('cold key', value);
    for (let i = 0; i < count; i++) await this.client.kv.put('other', value[0].repeat(1500));
    await this.sleep(300);
  }

  async stop(member = this.victim) {
    member.running.stop();
    await this.until(() => !member.running.isRunning);
  }

  /** Returns the message of its exit, or undefined if it serves. */
  async restart() {
    this.victim.running.start();
    await this.until(() => this.victim.running.isServing || this.exits.length > 0);
    return this.exits.pop();
  }

  async assertRefused(reason) {
    const before = fingerprintOf(this.victim);
    assert.match((await this.restart()) ?? 'it serves', reason);
    assert.equal(fingerprintOf(this.victim), before);
  }

  /** Returns the victim's ID. */
  async assertHealthy(account = {}) {
    const client = this.newClient(`auditor ${this.nowMs}`, {
      endpoints: this.victim.endpoint,
      ...account,
    });
    assert.equal((await client.kv.get('cold key')).text, 'cold value');
    const members = await client.members.list();
    assert.deepEqual(
      members.map(({ isLearner }) => isLearner),
      [false, false, false],
    );
    client.close();
    return members.find(({ name }) => name === this.victim.name).id;
  }
}

function run(options, script, voters = 3) {
  const stage = new Stage(1);
  return stage.run(async () => {
    await stage.begin(options, voters);
    await script(stage, stage.victim);
  }, 400_000);
}

const scenario = (name, ...rest) => test(name, () => run(...rest));

const strict = { scrubIntervalMs: 500, strictReconfigCheck: true };
scenario(
  'a scrub finds a damaged database, which is repaired under authentication',
  strict,
  async (stage, victim) => {
    const id = await stage.assertHealthy();
    await stage.enableAuth(stage.client);
    DAMAGES.database(victim);
    await stage.until(() => victim.running.boots === 2 && victim.running.isServing);
    assert.equal(await stage.assertHealthy({ account: ROOT_ACCOUNT }), id);
    const kept = filesOf(victim.drive, `${MEMBER}/damaged-1`).join();
    assert.match(kept, /snap\/db/);
    await stage.sleep(1000);
    const metrics = new Metrics(victim.view.metricsPage());
    const atMs = 1000 * metrics.value('etcd_disk_scrub_last_success_timestamp_seconds');
    const report = (ageMs) =>
      scrub({ nowMs: atMs + ageMs, members: [{ id: '1', name: 'a', metrics }] })
        .map(({ message }) => message)
        .join();
    assert.match(report(5000), /used 1 of its 3 repairs.*without damage: a 5s ago/);
    assert.match(report(4 * 3_600_000), /not completed a scrub for 4h/);
  },
);

const manual = { scrubIntervalMs: 500, autoRepair: false };
scenario(
  'without the flag, a damaged database stops the member until it gets it',
  manual,
  async (stage, victim) => {
    DAMAGES.database(victim);
    await stage.until(() => stage.exits.length > 0);
    const place = /db is corrupt: page \d+.*"cold key"/;
    assert.match(stage.exits.pop(), place);
    await stage.assertRefused(/earlier run.*--auto-repair.*etcdutl salvage --data-dir/);
    victim.running.reconfigure({ autoRepair: true });
    assert.equal(await stage.restart(), undefined);
    await stage.assertHealthy();
  },
);

scenario(
  'a damaged log is repaired under authentication',
  { strictReconfigCheck: true },
  async (stage, victim) => {
    const id = await stage.assertHealthy();
    await stage.enableAuth(stage.client);
    await stage.stop();
    DAMAGES.log(victim);
    assert.equal(await stage.restart(), undefined);
    assert.notEqual(await stage.assertHealthy({ account: ROOT_ACCOUNT }), id);
    assert.match(filesOf(victim.drive, `${MEMBER}/damaged-1`).join(), /snap\/db.*\.wal/);
  },
);

for (const [name, damage] of Object.entries({
  'a flipped byte': DAMAGES.log,
  'lost records': (member) =>
    walOf(member).overwriteEverywhere(new Uint8Array(32_768), coldAt(member) & ~511),
  'a missing file': ({ drive }) => drive.remove(filesOf(drive, `${MEMBER}/wal`)[0]),
}))
  for (const voters of [1, 3])
    scenario(
      `one of ${voters} running members replaces a WAL with ${name}`,
      { scrubIntervalMs: 500, autoRepair: false },
      async (stage, victim) => {
        const [first] = filesOf(victim.drive, `${MEMBER}/wal`);
        const messages = [];
        stage.onLog = (message, _, member) => member === victim && messages.push(message);
        damage(victim);
        await stage.until(() => messages.at(-1) === 'scrubbed the database and the WAL');
        assert.match(
          messages.join(),
          /WAL is damaged.*created a new WAL segment.*saved snapshot.*replaced the damaged WAL/,
        );
        assert.ok(!filesOf(victim.drive, `${MEMBER}/wal`).includes(first));
        assert.deepEqual([victim.running.boots, stage.exits], [1, []]);
        victim.running.crash();
        await stage.sleep(1);
        victim.drive.crash(stage.world.streams.disk);
        assert.equal(await stage.restart(), undefined);
        const client = stage.newClient('auditor', { endpoints: victim.endpoint });
        assert.equal((await client.kv.get('cold key')).text, 'cold value');
      },
      voters,
    );

for (const [part, damage] of Object.entries(DAMAGES)) {
  for (const stop of ['power loss', 'kill'])
    test(`the repair of a ${part} survives a ${stop} at each change of the disk`, async () => {
      let hasCrashed = true;
      let step = 0;
      while (hasCrashed) {
        let left = ++step;
        await run({}, async (stage, victim) => {
          const { running, drive } = victim;
          await stage.stop();
          damage(victim);
          const isStep = ({ kind, path }) =>
            /rename|remove|directory/.test(kind) ||
            (stop === 'kill' ? kind === 'write' && /repair/.test(path) : kind === 'sync');
          const judge = (operation) =>
            isStep(operation) && --left === 0
              ? { kind: 'crash', when: operation.kind === 'write' ? 'torn' : 'after' }
              : undefined;
          stage.extendHost = (host) => Object.assign(host.disk, { faults: { judge } }) && host;
          running.start();
          await stage.until(() => !running.isRunning || running.isServing);
          hasCrashed = left <= 0;
          left = -1;
          if (hasCrashed) {
            await stage.until(() => !running.isRunning);
            drive[stop === 'kill' ? 'kill' : 'crash'](stage.world.streams.disk);
            assert.equal(await stage.restart(), undefined, `step ${step}`);
          }
          await stage.assertHealthy();
          assert.match(filesOf(drive, `${MEMBER}/damaged-1`).join(), /snap\/db/);
        });
      }
      assert.ok(step > 15);
    });

  // With the short log, the others have compacted every entry that the damaged member could name.
  for (const [count, log] of [[2], [20], [60, { snapshotCount: 5, snapshotCatchupEntries: 2 }]])
    scenario(
      `a ${part} is not repaired from another history of ${count} writes`,
      { ...log, waitsForInitialMembers: false },
      async (stage, victim) => {
        for (const member of stage.members) await stage.stop(member);
        damage(victim);
        for (const { drive, running } of stage.members.slice(1)) {
          drive.removeTree(DATA_DIR);
          running.start();
        }
        await stage.fill('new value', count);
        if (log) await stage.client.kv.compact(count, { physical: true });
        await stage.assertRefused(/the cluster has another history/);
      },
    );

  scenario(`a ${part} is not repaired without a quorum or space`, {}, async (stage, victim) => {
    await stage.stop();
    damage(victim);
    stage.extendHost = (host) => Object.assign(host.disk, { freeBytes: () => 200_000 }) && host;
    await stage.assertRefused(/it needs .* of disk space/);
    stage.extendHost = (host) => host;
    stage.client.close();
    await stage.stop(stage.members[1]);
    await stage.assertRefused(/not a working quorum/);
  });
}

for (const [name, damage] of Object.entries({
  'lost its last records': (member) =>
    walOf(member).overwriteEverywhere(new Uint8Array(32_768), coldAt(member) & ~511),
  'is truncated, like the database,': (member) => {
    const database = member.drive.inodeAt(`${MEMBER}/snap/db`);
    database.finish(database.issueTruncate(12_288), true);
    walOf(member).finish(walOf(member).issueTruncate(coldAt(member)), true);
  },
  'is truncated, and the database gone,': (member) => {
    member.drive.remove(`${MEMBER}/snap/db`);
    walOf(member).finish(walOf(member).issueTruncate(coldAt(member)), true);
  },
  'lost its header': (member) => walOf(member).overwriteEverywhere(new Uint8Array(512), 0),
  'is damaged with the database': (member) => DAMAGES.database(member) && DAMAGES.log(member),
}))
  scenario(`a member whose WAL ${name} gets a new ID`, {}, async (stage, victim) => {
    const id = await stage.assertHealthy();
    await stage.stop();
    damage(victim);
    assert.equal(await stage.restart(), undefined);
    assert.notEqual(await stage.assertHealthy(), id);
  });

scenario(
  'a database ahead of a slow WAL causes no snapshot past that WAL',
  {},
  async (stage, victim) => {
    await stage.stop();
    DAMAGES.database(victim);
    await stage.fill('cold value', 150);
    victim.running.reconfigure({ snapshotCount: 50, snapshotCatchupEntries: 2 });
    victim.diskDelayUs = (path) => (path.endsWith('.wal') ? 100_000 : 0);
    assert.equal(await stage.restart(), undefined);
    await stage.assertHealthy();
  },
);

scenario('the fourth repair is refused', {}, async (stage, victim) => {
  for (let repair = 1; repair <= 4; repair++) {
    await stage.stop();
    DAMAGES.database(victim);
    if (repair < 4) assert.equal(await stage.restart(), undefined);
  }
  await stage.assertRefused(/needed 3 repairs already/);
});

for (const [folder, reason] of [
  ['wal', /has already been bootstrapped|WAL is missing/],
  ['snap', /snapshot file doesn't exist\)$/],
])
  scenario(
    `an empty ${folder} directory is not damage`,
    { snapshotCount: 4 },
    async (stage, { drive }) => {
      await stage.stop();
      for (const path of filesOf(drive, `${MEMBER}/${folder}`)) drive.remove(path);
      await stage.assertRefused(reason);
    },
  );

scenario('a replacement that could not join moves no file', {}, async (stage, victim) => {
  await stage.client.rpc.cluster.memberAdd({ peerUrls: ['http://m9:2380'], isLearner: true });
  await stage.stop();
  DAMAGES.log(victim);
  await stage.assertRefused(/--max-learners=1 is reached/);
  victim.running.reconfigure({ learnersMax: 2 });
  await stage.assertRefused(/--max-learners=1 is reached on that member/);
});

scenario('a removed member does not come back', {}, async (stage, victim) => {
  const id = await stage.assertHealthy();
  await stage.stop();
  await stage.client.members.remove(id);
  DAMAGES.log(victim);
  await stage.assertRefused(/does not list this member|is not in the cluster/);
});

for (const [voters, reason] of [
  [1, /no other member is known.*accept-damage/],
  [2, /cannot form a quorum/],
])
  scenario(
    `one of ${voters} voters is refused at once`,
    {},
    async (stage, victim) => {
      await stage.stop();
      DAMAGES.database(victim);
      await stage.assertRefused(reason);
      assert.ok(stage.nowMs < 20_000);
    },
    voters,
  );
