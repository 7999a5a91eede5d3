// The v2 API, bootstrap from a discovery URL and the HTTP responses of a starting member, under faults.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromUtf8 } from '../../src/base/bytes.js';
import { HttpClient } from '../../src/rpc/http/http-client.js';
import { ClientCluster, MEMBER_FAULTS } from '../../src/sim/client-cluster.js';
import { killProcess } from '../../src/sim/suites/failover-simulation.js';
import { times } from './client-scenario.js';
import { SEED } from '../harness/run-settings.js';

/** `request` resolves to undefined if no response arrived in time, `ask` also after error 300. */
function simulate(name: string, voters: number, script, seed = SEED): void {
  test(`${name}, seed ${seed}`, () => {
    const cluster = new ClientCluster(seed);
    cluster.hasV2 = true;
    const { network, clock, timers } = cluster.newHost('curl');
    const http = new HttpClient({
      ...{ network, clock, timers },
      ...{ connectTimeoutMs: 1000, idleConnectionsMax: 0 },
    });
    const request = (host: string, method: string, target: string, timeoutMs = 1500) =>
      new Promise((resolve) => {
        const address = { kind: 'tcp', host, port: 2379 };
        const limits = { timeoutMs, bodyBytesMax: 1e6 };
        http.request({ address, method, target, headers: [] }, limits, (_, one) => resolve(one));
      });
    const ask = async (host: string, method: string, target: string) => {
      const response = await request(host, method, `/v2/keys${target}`);
      const reply = response && JSON.parse(fromUtf8(response.body));
      return reply?.errorCode === 300 ? undefined : reply;
    };
    return cluster.run(async () => {
      await cluster.start(voters);
      await script({ cluster, ask, request });
    });
  });
}

const FAULTS = [...MEMBER_FAULTS, 'power loss'];

async function cutPower(cluster: ClientCluster, ...members): Promise<void> {
  for (const { running } of members) running.crash();
  await cluster.sleep(1);
  for (const member of members) {
    member.drive.crash(cluster.world.streams.disk);
    member.view = undefined;
  }
}

/** The leader fails for 5 s, twice. */
async function failLeaders(cluster: ClientCluster, fault: string): Promise<void> {
  for (let round = 0; round < 2; round++) {
    await cluster.sleep(700);
    await cluster.until(() => cluster.members.some(({ view }) => view?.isLeader()));
    const leader = cluster.leader();
    if (fault === 'power loss') await cutPower(cluster, leader);
    else cluster.inject(leader, fault, 5000);
    await cluster.sleep(5000);
    if (fault === 'power loss') leader.running.start();
    await cluster.sleep(1500);
  }
}

for (const [i, fault] of FAULTS.entries()) {
  const script = async ({ cluster, ask }) => {
    const hostOf = (attempt: number) => `m${1 + (attempt % 3)}`;
    const start = await ask('m1', 'PUT', '/s/counter?value=0');
    let isOver = false;
    const repeat = async (first: number, step) => {
      for (let attempt = first; !isOver; attempt++) {
        await step(hostOf(attempt), attempt);
        await cluster.sleep(150);
      }
    };

    // Serializable reads can be stale, which only makes the comparison fail.
    const swaps = new Map<number, string>();
    const writers = times(3, (writer) =>
      repeat(writer, async (host) => {
        const old = (await ask(host, 'GET', '/s/counter'))?.node?.value;
        if (old === undefined) return;
        const reply = await ask(host, 'PUT', `/s/counter?prevValue=${old}&value=${+old + 1}`);
        if (reply?.node) swaps.set(reply.node.modifiedIndex, reply.node.value);
      }),
    );
    const posted: string[] = [];
    const poster = repeat(0, async (host, attempt) => {
      if ((await ask(host, 'POST', `/q?value=${attempt}`))?.node) posted.push(String(attempt));
    });
    // Patroni's leader key: a holder relies on it for the TTL after it sent the request.
    const terms = [];
    const candidates = times(2, (me) => {
      let holds = false;
      return repeat(me, async (host, attempt) => {
        const sentMs = cluster.nowMs;
        const condition = holds ? `prevValue=${me}` : 'prevExist=false';
        const reply = await ask(host, 'PUT', `/s/leader?value=${me}&ttl=3&${condition}`);
        if (reply !== undefined) holds = reply.node !== undefined;
        if (reply?.node) terms.push({ me, fromMs: cluster.nowMs, toMs: sentMs + 3000 });
        if (reply?.node && attempt % 5 === 0) await cluster.sleep(4000);
      });
    });
    const seen = new Map([[start.node.modifiedIndex, '0']]);
    const follow = async (host: string) => {
      const waitIndex = [...seen.keys()].at(-1) + 1;
      const node = (await ask(host, 'GET', `/s/counter?wait=true&waitIndex=${waitIndex}`))?.node;
      if (node) seen.set(node.modifiedIndex, node.value);
      return node;
    };
    const watcher = repeat(0, follow);

    await failLeaders(cluster, fault);
    isOver = true;
    await Promise.all([writers, poster, candidates, watcher]);
    await cluster.sleep(8000);
    while (await follow('m1'));

    const last = (await ask('m2', 'GET', '/s/counter?quorum=true')).node.value;
    assert.deepEqual([...seen.values()].map(Number), [...Array(+last + 1).keys()]);
    assert.ok(swaps.size >= 5 && posted.length >= 5, `${swaps.size} swaps, ${posted.length} posts`);
    for (const [index, value] of swaps) assert.equal(seen.get(index), value);
    const queue = (await ask('m3', 'GET', '/q?quorum=true')).node.nodes.map(({ value }) => value);
    assert.equal(new Set(queue).size, queue.length);
    assert.deepEqual(
      queue.filter((value) => posted.includes(value)),
      posted,
    );
    assert.ok(terms.length > 0);
    for (const [a, b] of terms.flatMap((one) => terms.map((other) => [one, other])))
      assert.ok(a.me === b.me || a.toMs <= b.fromMs || b.toMs <= a.fromMs, JSON.stringify([a, b]));
    assert.equal((await ask('m1', 'GET', '/s/leader?quorum=true')).errorCode, 100);
  };
  simulate(`swaps, queues, watches and a leader key: leader ${fault}`, 3, script, SEED + i);
}

/** For a bootstrap with a member missing. */
const NO_WAIT = { waitsForInitialMembers: false };

/** Starts a member with a discovery URL on m1. */
function discover(cluster: ClientCluster, name: string, options = {}) {
  const discovery = {
    ...{ kind: 'registry', isUrl: true, token: 'http://m1:2379/v2/keys/token', endpoints: [] },
    ...{ dialTimeoutMs: 2000, requestTimeoutMs: 5000 },
  };
  return cluster.bootWith(name, { discovery, ...options });
}

async function refusalOf(cluster: ClientCluster, name: string): Promise<string> {
  const member = discover(cluster, name);
  let refusal = 'the member started';
  member.onExit = (message) => {
    refusal = message;
  };
  await cluster.sleep(5000);
  return refusal;
}

const serving = (cluster: ClientCluster, members) =>
  cluster.until(() => members.every(({ running }) => running.isServing));

simulate('discovery outlasts restarts of the service and of a member', 1, async (world) => {
  const { cluster, ask, request } = world;
  const [service] = cluster.members;
  await ask('m1', 'PUT', '/token/_config/size?value=3');
  const members = [discover(cluster, 'a', NO_WAIT), discover(cluster, 'b', NO_WAIT)];
  await cluster.sleep(1000);
  await cutPower(cluster, members[0], service);
  members.push(discover(cluster, 'c', NO_WAIT));
  await cluster.sleep(3000);
  service.running.start();
  await serving(cluster, members.slice(1));
  members[0].running.start();
  await serving(cluster, members);
  const list = JSON.parse(fromUtf8((await request('a', 'GET', '/v2/members')).body));
  assert.deepEqual(list.members.map(({ name }) => name).sort(), ['a', 'b', 'c']);
  assert.match(await refusalOf(cluster, 'late'), /cluster is full/);
  await cluster.destroy(members[0]);
  assert.match(await refusalOf(cluster, 'a'), /has already been bootstrapped/);
});

simulate(
  'by default, the others wait for a member that restarts during discovery',
  1,
  async (world) => {
    const { cluster, ask } = world;
    await ask('m1', 'PUT', '/token/_config/size?value=3');
    const members = [discover(cluster, 'a'), discover(cluster, 'b')];
    await cluster.sleep(1000);
    await cutPower(cluster, members[0]);
    members.push(discover(cluster, 'c'));
    await cluster.sleep(10_000);
    assert.ok(members.every(({ running }) => !running.isServing));
    members[0].running.start();
    await serving(cluster, members);
  },
);

simulate('a single member that lost its disk does not bootstrap again', 1, async (world) => {
  const { cluster, ask } = world;
  await ask('m1', 'PUT', '/token/_config/size?value=1');
  const member = discover(cluster, 'a');
  await serving(cluster, [member]);
  await cluster.destroy(member);
  assert.match(await refusalOf(cluster, 'a'), /has been registered with discovery service/);
});

simulate('members that all lost their disks do not bootstrap again', 1, async (world) => {
  const { cluster, ask } = world;
  await ask('m1', 'PUT', '/token/_config/size?value=3');
  const names = ['a', 'b', 'c'];
  const members = names.map((name) => discover(cluster, name));
  await serving(cluster, members);
  for (const member of members) await cluster.destroy(member);
  const refusals = await Promise.all(names.map((name) => refusalOf(cluster, name)));
  // A member that exits first leaves the others waiting for it.
  assert.match(refusals.join(), /has been registered with discovery service/);
  const running = cluster.members.filter(({ running }) => running.isServing);
  assert.deepEqual(
    running.map(({ name }) => name),
    ['m1'],
  );
});

simulate('a peer that never got the log does not vouch for a lost disk', 1, async (world) => {
  const { cluster, ask } = world;
  await ask('m1', 'PUT', '/token/_config/size?value=3');
  const [a, b] = [discover(cluster, 'a', NO_WAIT), discover(cluster, 'b', NO_WAIT)];
  await cluster.sleep(1000);
  for (const name of ['a', 'b']) {
    cluster.network.cut(name, 'c');
    cluster.network.cut('c', name);
  }
  discover(cluster, 'c', NO_WAIT);
  await serving(cluster, [a, b]);
  await ask('a', 'PUT', '/k?value=acknowledged');
  await cluster.destroy(a);
  await cutPower(cluster, b);
  cluster.network.mend('a', 'c');
  cluster.network.mend('c', 'a');
  const empty = discover(cluster, 'a');
  let refusal = '';
  empty.onExit = (message) => {
    refusal = message;
  };
  await cluster.sleep(15_000);
  assert.deepEqual([empty.running.isServing, refusal], [false, '']);
  b.running.start();
  await cluster.until(() => refusal !== '');
  assert.match(refusal, /has already been bootstrapped/);
});

simulate('members that were killed while they waited can start together', 1, async (world) => {
  const { cluster, ask } = world;
  await ask('m1', 'PUT', '/token/_config/size?value=3');
  const members = [discover(cluster, 'a', NO_WAIT), discover(cluster, 'b', NO_WAIT)];
  await cluster.sleep(1000);
  await cutPower(cluster, ...members);
  members.push(discover(cluster, 'c', NO_WAIT));
  await cluster.sleep(3000);
  await cutPower(cluster, members[2]);
  for (const { running } of members.slice(0, 2)) running.start();
  await cluster.sleep(3000);
  members[2].running.start();
  await serving(cluster, members);
});

simulate('a write that timed out in the queue says that it had no effect', 3, async (world) => {
  const { cluster, request } = world;
  await cutPower(cluster, ...cluster.members.slice(1));
  const causes = await times(8, async (i) => {
    await cluster.sleep(i * 10);
    const { body } = await request('m1', 'PUT', '/v2/keys/a?value=1', 60_000);
    return JSON.parse(fromUtf8(body)).cause;
  });
  assert.doesNotMatch(causes[0], /no effect/);
  assert.match(causes[7], /waited 20 s for earlier writes to this key, and had no effect/);
});

simulate('without a quorum, a restarted member responds to probes only', 3, async (world) => {
  const { cluster, ask, request } = world;
  const [first, second] = cluster.members;
  await ask('m1', 'PUT', '/a?value=1');
  await cutPower(cluster, ...cluster.members);
  first.running.start();
  await cluster.sleep(500);
  let hasRead = false;
  const read = request('m1', 'GET', '/v2/keys/a', 60_000).finally(() => {
    hasRead = true;
  });
  const statusOf = async (path: string) => (await request('m1', 'GET', path, 20_000)).status;
  assert.deepEqual([await statusOf('/livez'), await statusOf('/readyz')], [200, 503]);
  assert.equal(hasRead, false);
  second.running.start();
  assert.match(fromUtf8((await read).body), /"value":"1"/);
});

simulate('a lost write is not repeated after its client has left', 3, async ({ cluster, ask }) => {
  const [leader, entry] = [cluster.leader(), cluster.follower()];
  await ask(entry.name, 'PUT', '/k?value=first');
  // The request's reads succeed, and its larger proposal never arrives.
  cluster.network.shape(entry.name, leader.name, { writeBytesMax: 1400 });
  assert.equal(await ask(entry.name, 'PUT', `/k?value=${'x'.repeat(2000)}`), undefined);
  cluster.inject(leader, 'frozen', 20_000);
  await cluster.sleep(8000);
  assert.equal((await ask(entry.name, 'GET', '/k?quorum=true')).node.value.slice(0, 9), 'first');
});

const LONG = 'x'.repeat(2000);
for (const [line, body] of [
  [`PUT /v2/keys/k?value=${LONG}`, ''],
  ['POST /v3/kv/put', `{"key":"aw==","value":"${LONG}"}`],
])
  simulate(
    `${line.slice(0, 11)} is not repeated after curl has closed its side`,
    3,
    async ({ cluster, ask }) => {
      const [leader, entry] = [cluster.leader(), cluster.follower()];
      const { node } = await ask(entry.name, 'PUT', '/k?value=first');
      cluster.network.shape(entry.name, leader.name, { writeBytesMax: 1400 });
      const head = `${line} HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${body.length}\r\n\r\n`;
      const address = { kind: 'tcp', host: entry.name, port: 2379 };
      cluster.newHost('raw').network.connect(address, { timeoutMs: 1000 }, (_, connection) => {
        connection.start({ onData() {}, onEnd() {}, onDrain() {}, onClose() {} });
        connection.write([Buffer.from(head + body)]);
        connection.end();
      });
      await cluster.sleep(200);
      killProcess(cluster, leader);
      await cluster.sleep(4000);
      const next = await ask(entry.name, 'PUT', '/k?value=second');
      assert.equal(next.node.modifiedIndex, node.modifiedIndex + 1);
    },
  );
