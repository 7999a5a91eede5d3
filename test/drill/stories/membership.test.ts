// Mistakes with peer URLs, learners and repairs, and the log line of a refused start.

import assert from 'node:assert/strict';
import { initialCluster, story } from './stage.js';
import { rejoin } from './recoveries.js';

const MISMATCH = /peer URLs that the cluster has stored for this member differ/;

async function advisedCommand(host) {
  const { code, output } = await host.attempt('etcdctl doctor -w json');
  const finding = JSON.parse(output.split('\n')[0]).findings.find(
    ({ check }) => check === 'addresses',
  );
  assert.equal(code, 1);
  return { message: finding.message, command: finding.commands[0] };
}

for (const flags of ['', '--initial-advertise-peer-urls=http://localhost:2380', 'old'])
  story(`a member that has moved is reported (${flags || 'both flags'})`, async (stage) => {
    const [a, b, c] = stage.hosts('abc');
    await stage.bootstrap([a, b, c]);
    const stored = c.peerUrl;
    await c.stop();
    c.address = 1;
    await stage.start([c], flags === 'old' ? `--initial-advertise-peer-urls=${stored}` : flags);
    await c.logged(MISMATCH);
    const update = `etcdctl member update ${await a.idOf(c)} --peer-urls ${c.peerUrl}`;
    const line = c.log.split('\n').find((one) => MISMATCH.test(one));
    assert.ok(line.includes(stored) && line.includes(update), line);
    const { message, command } = await advisedCommand(a);
    assert.ok(message.includes(stored) && command.startsWith(update), message + command);
    await a.run(command);
    await stage.site.sleep(2000);
    await a.run('etcdctl doctor');
  });

story('a member that was updated while it was down, or has no flag, is not', async (stage) => {
  const [a, b, c] = stage.hosts('abc');
  await stage.bootstrap([a, b, c]);
  await c.stop();
  c.address = 1;
  await a.run(`etcdctl member update ${await a.idOf(c)} --peer-urls=${c.peerUrl}`);
  await stage.start([c]);
  await b.stop();
  await stage.start([b], '--initial-advertise-peer-urls=http://localhost:2380');
  await stage.site.sleep(30_000);
  for (const host of [a, b, c]) assert.doesNotMatch(host.log, MISMATCH);
});

story('a sole member that has moved adds no voter before its update', async (stage) => {
  const [a, b] = stage.hosts('ab');
  await stage.bootstrap([a]);
  await a.stop();
  a.address = 1;
  await stage.start([a]);
  await a.logged(MISMATCH);
  const { code, output } = await a.attempt(`etcdctl member add b --peer-urls=${b.peerUrl}`);
  assert.equal(code, 1);
  await a.run(/first run: (etcdctl member update \S+ --peer-urls \S+)/.exec(output)[1]);
  await stage.site.sleep(500);
  await stage.join(b, a);
  await b.run('etcdctl put key value');
});

for (const change of ['without its bootstrap flags', 'after another member add'])
  story(`a new member that was killed before its first entry serves ${change}`, async (stage) => {
    const [a, b, c] = stage.hosts('abc');
    for (const host of [a, b]) host.flags = '--max-learners=2';
    await stage.start([a]);
    await a.run('etcdctl put key value');
    await a.run(`etcdctl member add b --learner --peer-urls=${b.peerUrl}`);
    const flags = `${initialCluster([a, b])} --initial-cluster-state=existing`;
    // The leader cannot reach it at this address.
    b.address = 1;
    const listen = `--listen-peer-urls=${b.peerUrl}`;
    b.address = 0;
    b.start(`${flags} ${listen}`);
    await b.logged(/starting local member/);
    await b.stop('SIGKILL');
    const isAdded = change === 'after another member add';
    if (isAdded) await a.run(`etcdctl member add c --learner --peer-urls=${c.peerUrl}`);
    await stage.start([b], isAdded ? flags : '');
    assert.match(b.log, /waiting for a leader to send the membership/);
    assert.equal(await b.get('key --consistency=s'), 'value');
  });

story('a learner is added while one of three voters is down', async (stage) => {
  const [a, b, c, d] = stage.hosts('abcd');
  await stage.bootstrap([a, b, c]);
  await c.stop();
  await stage.site.sleep(6000);
  const add = `etcdctl member add d --peer-urls=${d.peerUrl}`;
  assert.match((await a.attempt(add)).output, /unhealthy cluster/);
  await a.run(`${add} --learner`);
});

async function damagedWal(stage) {
  const [a, b, c] = stage.hosts('abc');
  await stage.bootstrap([a, b, c]);
  for (const value of ['damaged', 'later']) await c.run(`etcdctl put key ${value}`);
  await stage.site.sleep(6000);
  await c.stop();
  const path = `data/${c.machine.list('data').find((name) => name.endsWith('.wal'))}`;
  const bytes = Buffer.from(c.machine.read(path).subarray(0, 65_536));
  bytes[bytes.indexOf('damaged')] ^= 1;
  c.machine.write(path, bytes);
  c.flags += ' --auto-repair';
  return [a, b, c];
}

// The renames move the old files, record each step of the plan, and publish the new WAL.
for (let nth = 1; nth <= 9; nth++)
  story(`a member that is removed at rename ${nth} of its repair stays out`, async (stage) => {
    const [a, b, c] = await damagedWal(stage);
    c.start('', { fault: { call: 'rename', nth, effect: 'kill' } });
    await stage.until(() => c.process.hasFaulted || c.isServing, c);
    await c.stop('SIGKILL');
    await stage.site.sleep(1000);
    const own = (await a.members()).find(({ name }) => name !== a.name && name !== b.name);
    if (own === undefined) {
      await stage.start([c]);
      return;
    }
    await a.run(`etcdctl member remove ${own.id}`);
    c.start();
    await stage.site.sleep(c.machine.read('data/member/repair') ? 15_000 : 0);
    assert.equal((await a.members()).length, 2);
    await c.stop();
    if (!/during its repair/.test(c.log)) return;
    assert.match((await c.refuses(/removed from the cluster/)).error, /etcdctl member join/);
    await rejoin(c, a, `--peer-urls=${c.peerUrl}`);
  });

story(
  'a repair continues after its unconfirmed removal and a restart of the donors',
  async (stage) => {
    const [a, b, c] = await damagedWal(stage);
    c.start('', { fault: { call: 'rename', nth: 7, effect: 'kill' } });
    await c.process.exited;
    assert.match(Buffer.from(c.machine.read('data/member/repair')).toString(), /"requested"/);
    await stage.site.sleep(1000);
    assert.equal((await a.members()).length, 2);
    for (const host of [a, b]) await host.stop();
    await stage.start([a, b, c]);
    assert.equal(await c.get('key'), 'later');
  },
);

story('the message of a refused start names its cause', async (stage) => {
  const [a, b] = stage.hosts('ab');
  a.start(`--initial-cluster=b=${b.peerUrl}`);
  await a.refuses(/^failed to start: couldn't find local name "a"/);
  a.start('--listen-client-urls=https://127.0.0.1:2379');
  await a.refuses(/^failed to start: TLS key\/cert/);
});

story('doctor prints how to start a voter that was added and never started', async (stage) => {
  const [a, b] = stage.hosts('ab');
  await stage.bootstrap([a]);
  await a.run(`etcdctl member add b --peer-urls ${b.peerUrl}`);
  await stage.site.sleep(5000);
  const { output } = await a.attempt('etcdctl doctor -w json');
  const [command] = JSON.parse(output.split('\n')[0]).findings[0].commands;
  assert.match(command, /^etcd FLAGS /);
  await stage.start([b], /FLAGS (.*) {2}#/.exec(command)[1].replace('NAME', 'b'));
  await a.run('etcdctl put key value');
});
