// The cases in which a switch from Go etcd could lose a write, a v2 key or a member.

import assert from 'node:assert/strict';
import { readdirSync, renameSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { Client } from '../../../../src/client/client.js';
import { createPrng } from '../../../../src/host/prng.js';
import { eventually } from '../../../harness/eventually.js';
import { OUR_ETCD } from '../../../harness/oracles.js';
import { GO_34, GO_35, GO_35_EARLY, skip } from './old-releases.js';
import {
  addMember,
  assertRefused,
  check,
  enableAuthentication,
  etcdctl,
  idAt,
  membersOf,
  reconfigure,
  run,
  start,
  swap,
  untilUpgraded,
  v2,
  v3,
  versionsOf,
} from './switching.js';
import { SEED } from '../../../harness/run-settings.js';

const V2 = ['--enable-v2'];
const ROOT_LOGIN = { headers: { Authorization: `Basic ${btoa('root:secret')}` } };
const read = async (member, key) =>
  (await v2(member, 'GET', `keys/${key}?quorum=true`)).node?.value;

async function startAlone(t, binary, flags = V2) {
  return (await start(t, [binary], flags)).member(0);
}

async function fill(member, count, bytes) {
  await using client = new Client(member.clientUrl);
  const writer = async () => {
    while (count-- > 0) await client.kv.put('filler', 'x'.repeat(bytes));
  };
  await Promise.all(Array.from({ length: bytes > 1000 ? 1 : 50 }, writer));
}

async function copyAgain(member, ...flags) {
  await etcdctl(member, 'del', '--prefix', '/_etcd/v2/');
  await etcdctl(member, 'copy-v2', ...flags);
}

describe('guards of the switch', { skip, concurrency: 2 }, () => {
  test('promotions that early 3.5 did not store count, from the log and from its snapshot', async (t) => {
    const flags = ['--snapshot-count=5100'];
    const cluster = await start(t, [GO_35_EARLY], flags);
    const [a, b] = [cluster.member(0), await addMember(cluster, 'b', { flags })];
    const c = await addMember(cluster, 'c', { flags });
    const members = await membersOf(c);
    await swap(a, OUR_ETCD);
    assert.equal(await membersOf(a), members);

    await a.stop();
    await b.untilServing();
    await fill(b, 5200, 1);
    for (const member of [b, c]) await member.untilLogged(/compacted Raft logs/, 30_000);
    await a.start();
    await a.untilLogged(/applied incoming Raft snapshot/, 30_000);
    assert.equal(await membersOf(a), members);
    await cluster.kill9();
    a.spawn();
    assert.equal(await eventually(async () => (await idAt(a, a.peerUrl)) && membersOf(a)), members);
    await assert.rejects(etcdctl(a, 'put', 'alone', '1', '--command-timeout=1s'), /deadline/);
  });

  test('etcd-ts does not join 3.4, but takes over a single member of it', async (t) => {
    const cluster = await start(t, [GO_34]);
    const [a, b] = [cluster.member(0), await cluster.joining('b')];
    const isListed = (all) => all.includes(b.peerUrl);
    await reconfigure(a, 'add', { peerURLs: [b.peerUrl], isLearner: true }, isListed);
    b.useBinary(OUR_ETCD);
    b.spawn();
    await b.ended(30_000);
    assert.match(b.logText, /its version is 3\.4.*upgrade every member to Go etcd 3\.5/);
    assert.equal(b.hasData, false);

    await etcdctl(a, 'put', 'from', '3.4');
    await reconfigure(a, 'remove', { ID: await idAt(a, b.peerUrl) }, (all) => !isListed(all));
    assert.equal((await check(a)).rollback, 'no');
    await swap(a, OUR_ETCD);
    assert.equal((await etcdctl(a, 'get', 'from')).stdout, 'from\n3.4\n');
    const headers = { 'X-Server-Version': '3.4.23', 'X-Min-Cluster-Version': '3.0.0' };
    const response = await fetch(`${a.peerUrl}/raft`, { method: 'POST', headers });
    assert.equal(await response.text(), 'incompatible version\n');
  });

  test('a database of 3.4 without v3 writes gets no new WAL', async (t) => {
    const member = await startAlone(t, GO_34);
    await member.stop();
    renameSync(join(member.dataDir, 'member/wal'), `${member.dataDir}.wal`);
    member.useBinary(OUR_ETCD);
    member.spawn();
    await member.ended(30_000);
    assert.match(member.logText, /the WAL is missing/);
  });

  test('an uncopied key is found before 80 MB of writes, and only consent drops it', async (t) => {
    const member = await startAlone(t, GO_35);
    await v2(member, 'PUT', 'keys/old?value=1&ttl=3600');
    await fill(member, 80, 1_000_000);
    await member.stop();
    const fastClock = 'data:text/javascript,const{now}=Date;Date.now=()=>now()+7.2e6';
    const args = ['--import', fastClock, `${OUR_ETCD}utl`, 'check', `--data-dir=${member.dataDir}`];
    await assert.rejects(run(process.execPath, args), /not copied completely/);
    await assertRefused(member, /not copied completely \("\/old"\)/, ['--enable-v2=false']);
    await swap(member, OUR_ETCD, ['--discard-v2-keys']);
    await untilUpgraded([member]);
    await swap(member, OUR_ETCD);
    assert.equal((await v2(member, 'GET', 'keys/old')).status, 404);
  });

  test('a copy that lacks later writes or hidden keys is refused', async (t) => {
    const member = await startAlone(t, GO_35, [...V2, '--snapshot-count=5']);
    for (const key of ['changed', 'deleted', 'renewed', 'same', 'd/_hid,den'])
      await v2(member, 'PUT', `keys/${key}?value=1&ttl=1000`);
    await etcdctl(member, 'copy-v2');
    await v2(member, 'PUT', 'keys/changed?value=2&ttl=1000');
    await v2(member, 'PUT', 'keys/renewed?refresh=true&ttl=2000');
    await v2(member, 'DELETE', 'keys/deleted');
    await assertRefused(
      member,
      /copy \("\/changed", "\/renewed", "\/d\/_hid,den", "\/deleted"\).*--hidden for "\/d\/_hid,den"/,
    );
    await member.start();
    await copyAgain(member, '--hidden=/d/_hid,den');
    await swap(member, OUR_ETCD);
    assert.equal(await read(member, 'changed'), '2');
  });

  test('an unreadable Raft snapshot is not taken for an empty v2 store', async (t) => {
    const member = await startAlone(t, GO_35, ['--snapshot-count=2']);
    await member.untilLogged(/saved snapshot/, 30_000);
    await member.stop();
    const folder = join(member.dataDir, 'member/snap');
    for (const name of readdirSync(folder))
      if (name.endsWith('.snap')) truncateSync(join(folder, name), 100);
    await assertRefused(member, /cannot verify the membership.*--snapshot-count=1/);
    const { logBytes } = member;
    await member.start(['--snapshot-count=1']);
    await member.untilLogged(/saved snapshot/, 30_000, logBytes);
    await swap(member, OUR_ETCD);
  });

  test('v2 authentication needs v3 authentication in its place', async (t) => {
    const [member, other] = [await startAlone(t, GO_35), await startAlone(t, OUR_ETCD)];
    await v2(member, 'PUT', 'keys/secret?value=1');
    await v2(member, 'PUT', 'auth/users/root', { body: '{"user":"root","password":"secret"}' });
    await v2(member, 'PUT', 'auth/enable');
    await v2(member, 'DELETE', 'auth/roles/guest', ROOT_LOGIN);
    const copy = ['copy-v2', '--from-user=root:secret'];
    await assert.rejects(
      etcdctl(other, ...copy, `--from=${member.clientUrl}`),
      /--allow-anonymous/,
    );
    await etcdctl(member, ...copy);
    await assertRefused(member, /^v2 authentication is enabled/, ['--discard-v2-keys']);
    await member.start();
    await enableAuthentication(member);
    await swap(member, OUR_ETCD);
    assert.equal((await v2(member, 'GET', 'keys/secret')).status, 401);
    assert.equal((await v2(member, 'GET', 'keys/secret', ROOT_LOGIN)).node.value, '1');
  });

  test('an added member serves only a current copy, and keeps the v2 keys for 3.5', async (t) => {
    const cluster = await start(t, [GO_35], V2);
    const a = cluster.member(0);
    const acquire = (member, key) => v2(member, 'PUT', `keys/${key}?prevExist=false&value=me`);
    await acquire(a, 'lock');
    const b = await addMember(cluster, 'b', {
      binary: OUR_ETCD,
      flags: [...V2, '--snapshot-count=1'],
    });
    assert.match((await acquire(b, 'lock')).cause, /no current copy/);
    await etcdctl(a, 'copy-v2');
    await eventually(async () => assert.equal(await read(b, 'lock'), 'me'));
    assert.match((await acquire(b, 'free')).cause, /until the last one is replaced/);
    await v2(a, 'PUT', 'keys/lock?value=next');
    assert.equal((await v2(b, 'GET', 'keys/lock?quorum=true')).errorCode, 300);

    await cluster.lead('b');
    await v3(b, 'cluster/member/remove', { ID: await idAt(b, a.peerUrl) });
    await swap(b, OUR_ETCD);
    await b.untilLogged(/not updating the cluster version.*lock/, 30_000);
    assert.equal((await versionsOf(b)).etcdcluster, '3.5.0');
    await swap(b, GO_35);
    await copyAgain(b);
    await swap(b, OUR_ETCD);
    await untilUpgraded([b]);
    assert.equal(await read(b, 'lock'), 'next');
  });

  test('a v2 write right after the removal of the last 3.5 member does not block the upgrade', async (t) => {
    const cluster = await start(t, [GO_35], V2);
    const a = cluster.member(0);
    await v2(a, 'PUT', 'keys/lock?value=old');
    await etcdctl(a, 'copy-v2');
    const b = await addMember(cluster, 'b', { binary: OUR_ETCD, flags: V2 });
    await cluster.lead('b');
    await reconfigure(
      b,
      'remove',
      { ID: await idAt(b, a.peerUrl) },
      (all) => !all.includes(a.peerUrl),
    );
    await eventually(async () =>
      assert.equal((await v2(b, 'PUT', 'keys/lock?value=new')).status, 200),
    );
    assert.equal((await versionsOf(b)).etcdcluster, '3.7.0');
    assert.equal(await read(b, 'lock'), 'new');
  });

  test('a cluster whose only v2 key was deleted needs no copy', async (t) => {
    const { members } = await start(t, [GO_35, GO_35, GO_35], V2);
    await v2(members[0], 'PUT', 'keys/app/old?value=1');
    await v2(members[0], 'DELETE', 'keys/app/old');
    for (const member of members) await swap(member, OUR_ETCD);
    await untilUpgraded(members);
    assert.equal((await v2(members[0], 'PUT', 'keys/new?value=1')).status, 201);
  });

  test(`random v2 requests leave the store that Go etcd has (seed ${SEED})`, async (t) => {
    const cluster = await start(t, [GO_35], V2);
    const member = cluster.member(0);
    const random = createPrng(SEED);
    const pick = (...choices) => choices[random.below(choices.length)];
    const indexes = new Map();
    await v2(member, 'PUT', 'auth/users/old', { body: '{"user":"old","password":"secret"}' });
    for (let i = 0; i < 600; i++) {
      const path = pick('a', 'b', '%C3%A9', '') + pick('', '/a', '/b') + pick('', '', '/c');
      const fields = [
        pick('value=1', 'value=2', 'value=%E2%80%A8<', 'dir=true', 'refresh=true'),
        pick('', '', '', 'prevExist=true', 'prevExist=false'),
        pick('', '', '', 'prevValue=1', `prevIndex=${indexes.get(path) ?? 1}`),
        pick('', '', 'ttl=9000', 'ttl=0'),
        pick('', '', 'recursive=true'),
      ];
      const target = `keys/${path}?${fields.join('&')}`.replace('//', '/');
      const { node } = await v2(member, pick('PUT', 'PUT', 'PUT', 'POST', 'DELETE'), target);
      if (node !== undefined) indexes.set(path, node.modifiedIndex);
    }
    const list = async () => {
      const { node } = await v2(member, 'GET', 'keys?recursive=true&sorted=true&quorum=true');
      return JSON.stringify(node, (name, value) => (name === 'ttl' ? undefined : value));
    };
    await v2(member, 'PUT', 'keys/expired?ttl=0');
    await eventually(async () => assert.doesNotMatch(await list(), /expired/));
    await v2(member, 'POST', 'keys/queue');
    // A learner that never starts keeps the cluster version at 3.5.
    await v3(member, 'cluster/member/add', { peerURLs: ['http://127.0.0.1:1'], isLearner: true });
    const before = await list();
    await etcdctl(member, 'copy-v2');
    await swap(member, OUR_ETCD, ['--snapshot-count=1']);
    await member.untilLogged(/saved snapshot to disk/, 30_000);
    await swap(member, GO_35);
    assert.equal(await list(), before);
    assert.deepEqual((await v2(member, 'GET', 'auth/users')).users, [{ user: 'old' }]);
  });
});
