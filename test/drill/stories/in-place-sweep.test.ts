// `recover --in-place` and `member join` are killed, lose power or meet a disk error at each write, sync and
// rename. A restart then never bootstraps, the same command finishes the job, and no old file is lost.

import assert from 'node:assert/strict';
import { countFrom } from '../../harness/run-settings.js';
import { joinLine } from './recoveries.js';
import { story } from './stage.js';

const EFFECTS = ['power-loss', 'EIO', 'kill', 'ENOSPC'];
const EFFECTS_PER_CALL = countFrom('EFFECTS_PER_CALL', 1, { deep: EFFECTS.length });
const OLD_FILE = /(\.wal|\/db)$/;

function contentsOf({ machine }) {
  const paths = ['data', 'wal'].flatMap((top) => machine.list(top).map((name) => `${top}/${name}`));
  return paths
    .filter((path) => OLD_FILE.test(path))
    .map((path) => Buffer.from(machine.read(path).subarray(0, 65_536)).toString('latin1'));
}

/** It has its old or its new log, or refuses. */
async function assertNoBootstrap(host, where) {
  const { machine } = host;
  const present = ['data', 'wal'].filter((path) => machine.list(path).length > 0);
  const { output } = await host.attempt(`etcdutl check --data-dir=data ${host.flags}`);
  const walDir = host.flags === '' ? 'data/member/wal' : 'wal';
  // Go etcd bootstraps unless it finds such a file.
  assert.ok(
    machine.list(walDir).some((name) => /^[^/]+\.wal$/.test(name)),
    where,
  );
  if (/would start: yes/.test(output)) return;
  const before = present.map((path) => machine.fingerprint(path));
  host.start();
  await host.refuses(/has not finished/);
  assert.deepEqual(
    present.map((path) => machine.fingerprint(path)),
    before,
    where,
  );
}

async function sweep(host, line, reset) {
  let count = 0;
  for (const call of ['write', 'sync', 'rename']) {
    for (let nth = 1, hasFaulted = true; hasFaulted; nth++) {
      for (let i = 0; i < EFFECTS_PER_CALL; i++) {
        await reset();
        const old = contentsOf(host);
        const fault = { call, nth, effect: EFFECTS[count++ % EFFECTS.length] };
        const [program, ...args] = line.trim().split(/ +/);
        const process = host.machine.start(program, args, { fault });
        const exitCode = await process.exited;
        const where = `${JSON.stringify(fault)}: ${process.stderr}`;
        hasFaulted = process.hasFaulted;
        assert.ok(exitCode === 0 || (hasFaulted && [1, 137].includes(exitCode)), where);
        assert.doesNotMatch(process.stderr, /^ +at /m, where);
        if (old.length > 0 || contentsOf(host).length > 0) await assertNoBootstrap(host, where);
        if (exitCode !== 0) await host.run(line);
        const kept = contentsOf(host);
        assert.ok(
          old.every((file) => kept.includes(file)),
          where,
        );
        await host.stage.start([host]);
        assert.equal(await host.get('key'), 'value', where);
        await host.stop();
      }
    }
  }
  assert.ok(count > 15, `${count} faults`);
}

function clear({ machine }, isEmpty) {
  const kept = machine.list('data').flatMap((name) => /^member\/replaced-\w+/.exec(name) ?? []);
  for (const path of isEmpty ? ['data', 'wal'] : kept.map((name) => `data/${name}`))
    machine.remove(path);
}

for (const [state, wal] of [
  ['used', '--wal-dir=wal'],
  ['empty', ''],
]) {
  const isEmpty = state === 'empty';

  story(`an interrupted recovery in place continues: ${state} ${wal}`, async (stage) => {
    const [a] = stage.hosts('a');
    a.flags = wal;
    await stage.start([a]);
    await a.run('etcdctl put key value');
    await a.run('etcdctl snapshot save saved.db');
    await a.stop();
    const source = isEmpty
      ? `saved.db --data-dir=data --initial-advertise-peer-urls=${a.peerUrl}`
      : 'data';
    await sweep(a, `etcdutl recover --in-place ${source} ${wal}`, () => clear(a, isEmpty));
  });

  story(`an interrupted join continues: ${state} ${wal}`, async (stage) => {
    const [a, b, c] = stage.hosts('abc');
    await stage.bootstrap([a, b]);
    await a.run('etcdctl put key value');
    c.flags = wal;
    await stage.join(c, a);
    await c.stop();
    await sweep(c, joinLine(a, isEmpty ? '--name=c' : wal), () => clear(c, isEmpty));
    assert.deepEqual(
      (await a.members()).map(({ isLearner }) => isLearner),
      [false, false, false],
    );
  });
}
