// A pause of a member's process fails no request that has time left, and is blamed on nobody else.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CLIENT_PORT, PEER_PORT } from '../../../src/sim/profile.js';
import { simulatePauses } from '../../../src/sim/suites/pause-simulation.js';
import { SEED } from '../../harness/run-settings.js';
import { scenario, times } from '../client-scenario.js';

for (const [name, pausesMs, valueBytes] of [
  ['a follower for 6 s', [0, 6000, 0]],
  ['a follower for 60 s', [0, 60_000, 0]],
  ['a follower with large puts', [0, 6000, 0], 30_000],
  ['the leader', [12_000, 0, 0]],
  ['all members', [30_000, 30_000, 30_000]],
  ['a single member', [30_000]],
]) {
  test(`requests survive a pause of ${name}`, async () => {
    assert.equal((await simulatePauses({ seed: 1, pausesMs, valueBytes })).failure, undefined);
  });
}

test('requests survive random pauses', async () => {
  for (let seed = SEED; seed < SEED + 4; seed++) {
    const { failure } = await simulatePauses({ seed });
    assert.equal(failure, undefined, `npm run sim -- --pauses --seed ${seed} --trace`);
  }
});

scenario('a pause does not count towards the request timeout', 3, async (cluster, admin) => {
  const { id } = await admin.grantLease(600);
  const follower = cluster.follower();
  const { rpc } = cluster.newClient('patient', { endpoints: follower.endpoint, timeoutMs: 30_000 });
  await rpc.kv.range({ key: 'k' });
  // The responses are held up until after the pause, as for a virtual machine.
  cluster.cutOff(follower.name, 8300);
  const calls = [
    rpc.kv.put({ key: 'k' }),
    rpc.kv.range({ key: 'k' }),
    rpc.lease.leaseTimeToLive({ id }),
  ];
  await cluster.sleep(20);
  cluster.inject(follower, 'frozen', 8000);
  await Promise.all(calls);
  assert.equal((await rpc.kv.range({ key: 'k' })).kvs[0].version, 1);
});

scenario('increments that wait behind a swap outlast a pause', 3, async (cluster) => {
  const follower = cluster.follower();
  const { kv } = cluster.newClient('patient', { endpoints: follower.endpoint, timeoutMs: 30_000 });
  await kv.get('n');
  cluster.cutOff(follower.name, 8300);
  const calls = [];
  for (const delta of [1, 10, 100]) {
    calls.push(kv.increment('n', delta));
    await cluster.sleep(20);
  }
  cluster.inject(follower, 'frozen', 8000);
  assert.deepEqual((await Promise.all(calls)).map(Number), [1, 11, 111]);
});

scenario(
  'leases from before and after a pause of the leader last their TTL',
  1,
  async (cluster, client) => {
    const before = await client.grantLease(10);
    cluster.inject(cluster.leader(), 'frozen', 30_000);
    await cluster.sleep(30_200);
    const leases = [before, await client.grantLease(5)];
    const secondsLeft = () =>
      times(2, async (i) => (await client.rpc.lease.leaseTimeToLive({ id: leases[i].id })).ttl);
    assert.deepEqual(await secondsLeft(), [9, 4]);
    await cluster.sleep(6000);
    assert.deepEqual(await client.listLeases(), [before.id]);
    await cluster.sleep(5000);
    assert.deepEqual(await client.listLeases(), []);
  },
);

for (const [name, port, before] of [
  ['a new connection', CLIENT_PORT, ''],
  ["a peer's incomplete request", PEER_PORT, 'GET /version HTTP/1.1\r\n'],
]) {
  scenario(`${name} outlasts a pause`, 1, async (cluster) => {
    const member = cluster.leader();
    const address = { kind: 'tcp', host: member.name, port };
    const connection = await new Promise((resolve) =>
      cluster.newHost('raw').network.connect(address, { timeoutMs: 1000 }, (_, it) => resolve(it)),
    );
    let response = '';
    const onData = (bytes) => {
      response += Buffer.from(bytes);
    };
    connection.start({ onData, onEnd() {}, onDrain() {}, onClose() {} });
    connection.write([Buffer.from(before)]);
    await cluster.sleep(100);
    cluster.inject(member, 'frozen', 30_000);
    await cluster.sleep(30_500);
    connection.write([
      Buffer.from('GET /version HTTP/1.1\r\nHost: a\r\n\r\n'.slice(before.length)),
    ]);
    await cluster.sleep(100);
    assert.match(response, /^HTTP\/1.1 200/);
  });
}

scenario(
  'the streams of a paused peer are bounded, and close after it resumes',
  3,
  async (cluster) => {
    const [leader, follower] = [cluster.leader(), cluster.follower()];
    const dialed = () =>
      [...cluster.network.halves].filter(
        ({ link, remote, isClosed }) =>
          !isClosed &&
          link.from === leader.name &&
          remote.host === follower.name &&
          remote.port === PEER_PORT,
      ).length;
    const client = cluster.newClient('other', { endpoints: follower.endpoint });
    cluster.inject(follower, 'frozen', 250_000);
    await cluster.sleep(249_000);
    assert.ok(dialed() < 75, `${dialed()} connections`);
    await cluster.sleep(15_000);
    assert.ok(dialed() < 5, `${dialed()} connections`);
    await times(3, () => client.kv.put('k', 'v'));
  },
  300_000,
);
