// `etcdctl undo` on etcd-ts and on Go etcd.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { del, put } from '../../../../src/client/client.js';
import { untilArchived } from '../../../harness/backup-archive.js';
import { newMember } from '../../../harness/built-server.js';
import { EtcdctlProcess } from '../../../harness/etcdctl-process.js';
import { GO_ETCD, skip } from '../../../harness/go-etcd.js';
import { openClient } from '../../../harness/open-client.js';
import { OUR_ETCD } from '../../../harness/oracles.js';

async function start(t, member, flags) {
  await member.start(flags);
  const client = openClient(t, { endpoints: member.clientUrl, timeoutMs: 60_000 });
  const ctl = (line) => new EtcdctlProcess(member.clientUrl, line);
  return {
    client,
    ctl,
    lines: async (line) => (await ctl(line).output()).trimEnd().split('\n'),
    contents: async (prefix) =>
      (await client.kv.list({ prefix })).kvs.map(({ key, text }) => `${key}=${text}`).join(' '),
    // biome-ignore lint/suspicious/noThenProperty: the name of a transaction's branch
    commit: async (...operations) => (await client.kv.txn({ then: operations })).revision,
  };
}

const CASES = {
  async 'it reverses a transaction, and can be undone'({ client, lines, contents, commit }) {
    await commit(put('t/changed', 'old'), put('t/deleted', 'old'));
    const revision = await commit(put('t/changed', 'new'), del('t/deleted'), put('t/added', 'new'));
    await client.kv.put('t/later', 'kept');
    assert.deepEqual(await lines(`undo ${revision}`), [
      'delete "t/added"',
      'update "t/changed"',
      'create "t/deleted"',
      `nothing was written; add --yes to undo revision ${revision}`,
      '1 to create, 1 to change, 1 to delete, 0 skipped, 0 unchanged',
    ]);
    assert.equal(
      (await lines(`undo ${revision} --yes`)).at(-1),
      `undid revision ${revision} for 3 of 3 keys, in revision ${revision + 2}`,
    );
    assert.equal(await contents('t/'), 't/changed=old t/deleted=old t/later=kept');
    await lines(`undo ${revision + 2} --yes`);
    assert.equal(await contents('t/'), 't/added=new t/changed=new t/later=kept');
  },

  async 'it leaves later changes and leases alone'({ client, lines, contents, commit }) {
    const [live, ended] = [await client.grantLease(600), await client.grantLease(600)];
    await commit(put('s/live', '', { lease: live }), put('s/ended', '', { lease: ended }));
    await commit(put('s/again', 'old'), put('s/newer', 'old'), put('s/plain', 'old'));
    const revision = await commit(del({ prefix: 's/' }));
    await commit(put('s/again', 'new'), put('s/newer', 'new'), put('e', '', { lease: ended }));
    const expiry = (await commit(del('s/again'))) + 1;
    await client.revokeLease(ended);
    assert.deepEqual((await lines(`undo ${revision} --yes`)).slice(0, -1), [
      'create "s/plain"',
      'skip "s/again": it has changed since',
      'skip "s/newer": it has changed since',
      'skip "s/live": its earlier version has a live lease',
      'skip "s/ended": its lease has ended',
      '1 to create, 0 to change, 0 to delete, 4 skipped, 0 unchanged',
    ]);
    assert.equal(await contents('s/'), 's/newer=new s/plain=old');
    assert.deepEqual(await lines(`undo ${expiry} --yes`), [
      'skip "e": its lease has ended',
      '0 to create, 0 to change, 0 to delete, 1 skipped, 0 unchanged',
    ]);
  },

  async 'it fits the limits of the server, with binary keys'({ client, lines, commit }) {
    const read = async () =>
      (await client.kv.list({ prefix: '2024' })).kvs.map((kv) => [kv.keyBytes, kv.text]);
    const keyOf = (i) => Buffer.from([...Buffer.from('2024'), 255, i]);
    await Promise.all(
      Array.from({ length: 150 }, (_, i) => client.kv.put(keyOf(i), `${i}`.repeat(1000))),
    );
    const before = await read();
    await client.kv.put('2025', 'outside');
    const revision = await commit(del({ prefix: '202' }));
    assert.equal((await lines(`undo ${revision} 2024`))[0], 'create "2024\\xff\\x00"');
    assert.match(
      (await lines(`undo ${revision} 2024 --yes`))[1],
      /150 of 150 keys, in \d+ revisions from \d+ to \d+$/,
    );
    assert.deepEqual(await read(), before);
    assert.match((await lines(`undo ${revision}`)).at(-1), /^1 to create, .* 150 unchanged$/);
  },

  async 'a key that does not fit in a transaction stops no other'({ client, ctl, commit }) {
    const large = `o/${'k'.repeat(6000)}`;
    for (const key of [large, 'o/z']) await client.kv.put(key, '');
    const revision = await commit(del({ prefix: 'o/' }));
    await ctl(`undo ${revision} --yes`).fails(
      /1 of the keys, such as "o\/k+", .*--max-request-bytes/,
    );
    assert.equal(await client.kv.count('o/z'), 1);
  },

  async 'it lists a series of deletes, and restores only those'({
    client,
    lines,
    contents,
    commit,
  }) {
    const lease = await client.grantLease(600);
    await commit(put('k/x1', 'v'), put('k/x2', 'v'), put('k/lock', '', { lease }));
    const names = Array.from({ length: 12 }, (_, i) => `k/map/${10 + i}`);
    for (const name of names) await client.kv.put(name, 'v');
    const both = await commit(del({ prefix: 'k/x' }));
    await client.revokeLease(lease);
    const revisions = [];
    for (const name of names) {
      revisions.push(await commit(del(name)));
      await client.kv.put(`${name}-new`, 'kept');
    }
    const range = `${revisions[0]}..${revisions.at(-1)}`;
    assert.deepEqual(await lines('undo k/'), [
      `revision ${both} deleted 2 keys that start with "k/x" (10 B)`,
      `revisions ${range} deleted 12 keys that start with "k/map/" (108 B)`,
      'not listed: 1 key that had a lease',
      `to preview the undo of the last one, put ${range} before the prefix`,
    ]);
    const [line] = await lines(`undo ${range} k/ --yes`);
    assert.equal(line, `create "k/map/10" (deleted in revision ${revisions[0]})`);
    assert.equal(await contents('k/'), names.map((name) => `${name}=v ${name}-new=kept`).join(' '));
  },

  async 'it names the cause of a failure'({ client, ctl, lines, commit }) {
    await client.kv.put('c', 'old');
    const revision = await commit(del('c'));
    await ctl(`undo ${revision + 1}`).fails(/does not exist; the cluster is at revision/);
    await client.kv.compact(revision, { physical: true });
    await ctl(`undo ${revision} --yes`).fails(/have been compacted; use --from-backup URL/);
    assert.deepEqual(await lines('undo c'), [
      'no deletes to undo under "c"',
      `deletes before revision ${revision + 1} have been compacted; use --from-backup URL`,
    ]);
  },

  async 'a user undoes the part that it may write'({ client, ctl, lines, commit }) {
    await commit(put('app/a', 'old'), put('other', 'old'));
    const revision = await commit(del('app/a'), del('other'));
    const { auth } = client.rpc;
    for (const name of ['root', 'app']) {
      await auth.userAdd({ name, password: name });
      await auth.roleAdd({ name });
      await auth.userGrantRole({ user: name, role: name });
    }
    const perm = { permType: 'READWRITE', key: 'app/', rangeEnd: 'app0' };
    await auth.roleGrantPermission({ name: 'app', perm });
    await auth.authEnable();
    await ctl(`--user=app:app undo ${revision} --yes`).fails(/undo REVISION PREFIX/);
    assert.match((await lines(`--user=app:app undo ${revision} app/ --yes`))[2], /1 of 1 key/);
  },
};

for (const [name, binary] of Object.entries({ 'etcd-ts': OUR_ETCD, 'Go etcd': GO_ETCD })) {
  test(`undo on ${name}`, { skip: binary === GO_ETCD && skip }, async (t) => {
    const limits = ['--max-txn-ops=10', '--max-request-bytes=10000', '--bcrypt-cost=4'];
    const stage = await start(t, newMember(t, { binary, name: 'default' }), limits);
    for (const [title, run] of Object.entries(CASES)) await t.test(title, () => run(stage));
  });
}

test('undo reads compacted revisions from the backup', async (t) => {
  const member = newMember(t, { binary: OUR_ETCD, name: 'default' });
  const url = pathToFileURL(`${member.dataDir}.archive`).href;
  const { client, ctl, lines, contents, commit } = await start(t, member, [`--backup-url=${url}`]);
  await untilArchived(url, 1);
  const searched = async () => (await lines(`undo b/ --from-backup=${url}`))[1];
  assert.match(await searched(), /^searched no revisions of one /);
  await commit(put('b/again', 'old'), put('b/plain', 'old'));
  await untilArchived(url, 2);
  assert.match(await searched(), /^searched revisions 2 to 2 of one /);
  await commit(del({ prefix: 'b/' }));
  await client.kv.compact(3, { physical: true });
  await client.kv.put('b/again', 'new');
  await client.kv.delete('b/again');
  await client.kv.compact(await commit(put('b/later', 'kept')), { physical: true });
  await untilArchived(url, 6);
  assert.deepEqual((await lines(`undo b/ --from-backup=${url}`)).slice(0, 3), [
    'revision 3 deleted 2 keys that start with "b/" (20 B)',
    'revision 5 deleted "b/again" (10 B)',
    'searched revisions 2 to 6 of one timeline; for others, see "etcdutl backup list" and add --timeline',
  ]);
  await ctl(`undo 1 --from-backup=${url}`).fails(/the oldest revision that it can undo is 2/);
  await ctl(`undo 7 --from-backup=${url}`).fails(/revision 7 is outside the archive/);
  await lines(`undo 3 --from-backup=${url} --yes`);
  assert.equal(await contents('b/'), 'b/later=kept b/plain=old');
});
