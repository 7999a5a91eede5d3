// The v2 API and v2 discovery, compared with Go etcd 3.5 and used together with Go members.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { Client } from '../../../src/client/client.js';
import { createPrng } from '../../../src/host/prng.js';
import { newMember, startServer } from '../../harness/built-server.js';
import { startCluster } from '../../harness/cluster-processes.js';
import { until } from '../../harness/eventually.js';
import {
  findInteropProgram,
  findOracles,
  OUR_ETCD,
  ROOT,
  skipWithout,
} from '../../harness/oracles.js';
import { SEED } from '../../harness/run-settings.js';

const GO_35 = findInteropProgram('etcd-3.5');
const GO_37 = findOracles()?.etcd;
const skip = skipWithout(GO_35);
const PAGE = readFileSync(join(ROOT, 'docs/developing/V2_API.md'), 'utf8');
const V2 = ['--enable-v2', '--unsafe-no-fsync'];

async function ask(member, method: string, target: string, form?: string, headers = {}) {
  const response = await fetch(`${member.clientUrl}/v2/keys${target}`, {
    method,
    body: form,
    headers: { 'Content-Type': 'application/x-www-form-urlencoded', ...headers },
  });
  const index = Number(response.headers.get('x-etcd-index'));
  return {
    status: response.status,
    index,
    type: response.headers.get('content-type'),
    body: await response.json(),
  };
}

/** Leaves out times. */
function comparable(response): string {
  return JSON.stringify(response, (name, value) =>
    name === 'expiration' ? 'time' : name === 'ttl' ? Math.round(value / 1000) : value,
  );
}

test(`random requests have the responses and events of etcd 3.5 (seed ${SEED})`, {
  skip,
}, async (t) => {
  const members = await Promise.all(
    [GO_35, OUR_ETCD].map((binary) => startServer(t, { binary, flags: V2 })),
  );
  // etcd 3.5 uses up an index when it stores the cluster version, which can be after it serves.
  const version = async () => (await fetch(`${members[0].clientUrl}/version`)).json();
  await until(async () => (await version()).etcdcluster === '3.5.0');
  // From here on, both count the same indexes.
  for (const member of members) while ((await ask(member, 'PUT', '/start', 'value=1')).index < 20);
  const prng = createPrng(SEED);
  const pick = (items) => items[prng.below(items.length)];
  const some = (oneIn: number, text: string) => (prng.chance(1, oneIn) ? [text] : []);
  const lastIndexes = new Map<string, number>();
  const statuses = new Set<number>();
  let lastIndex = 20;
  for (let step = 0; step < 1500; step++) {
    const names = Array.from({ length: pick([0, 1, 1, 2, 2, 2, 3]) }, () =>
      pick(['a', 'b', 'a.b', '_h', '%C3%A9']),
    );
    const path = `/${names.join('/')}`;
    const method = pick(['GET', 'GET', 'PUT', 'PUT', 'PUT', 'PUT', 'POST', 'DELETE', 'DELETE']);
    const isRefresh = prng.chance(1, 12);
    const fields = [
      'sorted=true',
      ...(isRefresh ? ['refresh=true'] : []),
      ...some(isRefresh ? 10 : 1, `value=${pick(['1', '2', '', '%3C%C3%A9+%26'])}`),
      ...some(isRefresh ? 1 : 4, `ttl=${pick(['5000', '9000', '20000', ''])}`),
      ...some(5, 'dir=true'),
      ...some(3, 'recursive=true'),
      ...some(5, `prevExist=${pick(['true', 'false'])}`),
      ...some(7, `prevValue=${pick(['1', '2'])}`),
      ...some(7, `prevIndex=${pick([lastIndexes.get(path) ?? 0, 3])}`),
      ...some(
        15,
        pick([
          'noValueOnSuccess=true',
          'quorum=true',
          'ttl=x',
          'dir=x',
          'prevIndex=-1',
          'prevValue=',
          'x=%zz',
          'a;b',
          'refresh=',
        ]),
      ),
    ].join('&');
    const [target, form] =
      method === 'PUT' || method === 'POST' ? [path, fields] : [`${path}?${fields}`];
    const theirs = await ask(members[0], method, target, form);
    const line = `step ${step}: ${method} ${path} ${fields}`;
    // etcd 3.5 fails to update a directory. etcd-ts updates it, as 3.4 does, and would be an index ahead.
    if (theirs.body.errorCode === 300) {
      assert.match(line, /: PUT .*prevExist=true/);
      continue;
    }
    const ours = await ask(members[1], method, target, form);
    assert.equal(comparable(ours), comparable(theirs), line);
    statuses.add(ours.body.errorCode ?? ours.status);
    if (ours.body.errorCode || method === 'GET') continue;
    assert.equal(ours.index, ++lastIndex);
    lastIndexes.set(path, ours.index);
    if (path.includes('_') || (isRefresh && ours.body.action !== 'create')) continue;
    const watch = `/?wait=true&recursive=true&waitIndex=${ours.index}`;
    const [their, our] = await Promise.all(members.map((member) => ask(member, 'GET', watch)));
    if (their.body.action === 'compareAndDelete') their.body.action = 'delete';
    assert.equal(comparable(our), comparable(their), `the event of ${line}`);
  }
  for (const status of [200, 201, 100, 101, 102, 104, 105, 107, 108, 202, 209, 210, 211])
    assert.ok(statuses.has(status), `no response had ${status}`);
  for (const path of ['/v2/members', '/v2/members/leader']) {
    const [theirs, ours] = await Promise.all(
      members.map(async ({ clientUrl }) => (await fetch(clientUrl + path)).text()),
    );
    const shape = (text: string) => text.replace(/"id":"\w+"|:\d+/g, '');
    assert.equal(shape(ours), shape(theirs));
  }
});

test('copy-v2 before the swap keeps the keys of etcd 3.5', { skip }, async (t) => {
  const member = await startServer(t, { binary: GO_35, flags: V2 });
  await ask(member, 'PUT', '/app/%C3%A9', 'value=%C3%BC');
  await ask(member, 'PUT', '/app/_lock/owner', 'value=me&ttl=9000');
  await ask(member, 'PUT', '/_private', 'value=1');
  await ask(member, 'PUT', '/empty', 'dir=true&ttl=9000');
  for (let i = 0; i < 30; i++) await ask(member, 'PUT', '/app/counter', `value=${i}`);
  await ask(member, 'POST', '/queue', 'value=old');
  const contents = async () =>
    JSON.stringify(
      await Promise.all(
        ['', '/app/_lock'].map(
          async (path) => (await ask(member, 'GET', `${path}?recursive=true&sorted=true`)).body,
        ),
      ),
      (name, value) =>
        /Index$|^expiration$/.test(name)
          ? undefined
          : name === 'ttl'
            ? Math.round(value / 1000)
            : value,
    );
  const before = await contents();
  const copy = (...args: string[]) =>
    promisify(execFile)(join(ROOT, 'bin', 'etcdctl'), [
      'copy-v2',
      `--endpoints=${member.clientUrl}`,
      ...args,
    ]);
  await assert.rejects(
    copy('--hidden=/_typo'),
    /nothing was copied: .* has no v2 key "\/_typo"; correct --hidden/,
  );
  await ask(member, 'PUT', '/z', `value=${'x'.repeat(2_000_000)}`);
  await assert.rejects(
    copy(),
    /^Error: key "\/_etcd\/v2\/z" is too large.*\(nothing was copied\)$/m,
  );
  await ask(member, 'DELETE', '/z');

  const assertRefused = async () => {
    await member.stop();
    member.useBinary(OUR_ETCD);
    await assert.rejects(member.start(), /has v2 keys that were not copied completely/);
    member.useBinary(GO_35);
    await member.start();
  };
  const viaClient = async (run) => {
    await using client = new Client(member.clientUrl);
    await run(client.kv);
  };
  await assertRefused();
  // What an interrupted copy leaves, here after a complete one was deleted.
  await copy();
  await viaClient((kv) => kv.delete({ prefix: '/_etcd/v2/' }));
  await viaClient((kv) => kv.put('/_etcd/v2/app', 'd - 0 0\n'));
  await assertRefused();
  await viaClient((kv) => kv.delete({ prefix: '/_etcd/v2/' }));
  const [, ...documented] = /^bin\/etcdctl copy-v2 --endpoints \S+ (\S+) (\S+)$/m.exec(PAGE);
  assert.equal((await copy(...documented)).stdout, 'copied 9 keys and directories\n');
  await assert.rejects(copy(), /has 10 keys .* from a complete copy; to replace it .*etcdctl del/);
  await member.stop();
  member.useBinary(OUR_ETCD);
  await member.start();
  assert.equal(await contents(), before);
  // The copy is now all that is left, so deleting it must not be suggested.
  await assert.rejects(copy(), ({ stderr }) => {
    assert.match(stderr, /from a complete copy; .* is etcd 3\.7\.\d+, which has no v2 store/);
    assert.doesNotMatch(stderr, /etcdctl del/);
    return true;
  });
  await ask(member, 'POST', '/queue', 'value=new');
  const { nodes } = (await ask(member, 'GET', '/queue?sorted=true')).body.node;
  assert.deepEqual(
    nodes.map(({ value }) => value),
    ['old', 'new'],
  );
});

test('a copy into another cluster is not served until it is complete', { skip }, async (t) => {
  const source = await startServer(t, { binary: GO_35, flags: V2 });
  const flags = [...V2, '--quota-backend-bytes=2000000', '--backend-batch-limit=1'];
  const target = await startServer(t, { binary: OUR_ETCD, flags });
  await ask(source, 'PUT', '/a', 'value=1');
  const copy = () =>
    promisify(execFile)(join(ROOT, 'bin', 'etcdctl'), [
      'copy-v2',
      `--endpoints=${target.clientUrl}`,
      `--from=${source.clientUrl}`,
    ]);
  await using client = new Client(target.clientUrl);

  await ask(target, 'PUT', '/own', 'value=1');
  await assert.rejects(copy(), /has 1 key .* not from a copy; copy into a cluster without them$/m);
  await ask(target, 'DELETE', '/own');

  // The quota ends the copy after its first transactions.
  for (let i = 0; i < 100; i++) await ask(source, 'PUT', `/b${i}`, `value=${'x'.repeat(200_000)}`);
  await assert.rejects(copy(), /the copy is incomplete/);
  for (const method of ['GET', 'PUT']) {
    const { body } = await ask(target, method, '/a');
    assert.equal(body.errorCode, 300);
    assert.match(body.cause, /copy-v2 is running or was interrupted/);
  }
  await assert.rejects(copy(), /from an unfinished copy; unless it is still running.*etcdctl del/);

  await client.kv.delete('/_etcd/v2/_copy-v2-unfinished');
  assert.equal((await ask(target, 'GET', '/a')).body.node.value, '1');
});

for (const [name, binary] of [
  ['etcd 3.5', GO_35],
  ['etcd-ts', OUR_ETCD],
]) {
  test(`etcd-ts and etcd 3.5 bootstrap one cluster from a URL on ${name}`, { skip }, async (t) => {
    const service = await startServer(t, { binary, flags: V2 });
    const discovery = [`--discovery=${service.clientUrl}/v2/keys/discovery/token`];
    const founder = (name: string, binary = OUR_ETCD) => newMember(t, { name, binary, discovery });
    await assert.rejects(founder('early').start(), /curl -X PUT URL.*size key not found/);
    await ask(service, 'PUT', '/discovery/token/_config/size', 'value=3');
    const members = [founder('a'), founder('b', GO_35), founder('c')];
    await Promise.all(members.map((member) => member.start()));
    await using client = new Client(members[0].clientUrl);
    const list = await client.rpc.cluster.memberList({ linearizable: true });
    assert.deepEqual(list.members.map(({ name }) => name).sort(), ['a', 'b', 'c']);
    await assert.rejects(founder('late').start(), /cluster is full/);
  });
}

test('after v2 and topic writes, a Go member has the same hash', { skip }, async (t) => {
  const cluster = await startCluster(t, { binaries: [OUR_ETCD, GO_37] });
  const [ours, theirs] = cluster.members;
  await ours.stop();
  await ours.start(['--enable-v2']);
  await ask(ours, 'PUT', '/a/b', 'value=1&ttl=600');
  await ask(ours, 'PUT', '/a/b', 'refresh=true&ttl=600');
  await ask(ours, 'POST', '/a/queue', 'value=1');
  await ask(ours, 'DELETE', '/a/queue?recursive=true');
  await using viaGo = new Client(theirs.clientUrl);
  await using viaOurs = new Client(ours.clientUrl);
  const messages = await viaGo.topic('t').subscribe({ name: 's' });
  await viaGo.topic('t').retain(2);
  for (const client of [viaGo, viaOurs, viaGo]) {
    await client.topic('t').publish('m');
    await (await messages.next()).value.ack();
  }
  const { revision } = await viaOurs.kv.put('last', '');
  await viaGo.kv.get('last');
  const [a, b] = await Promise.all(
    [viaGo, viaOurs].map(({ rpc }) => rpc.maintenance.hashKv({ revision })),
  );
  assert.ok(revision > 10);
  assert.equal(a.hash, b.hash);
});
