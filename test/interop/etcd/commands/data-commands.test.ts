// The commands that etcd-ts adds to etcdctl, against etcd-ts and Go etcd.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { put } from '../../../../src/client/client.js';
import { EtcdctlProcess } from '../../../harness/etcdctl-process.js';
import { OUR_ETCD } from '../../../harness/oracles.js';
import { until } from '../../../harness/eventually.js';
import { GO_ETCD, skip } from '../../../harness/go-etcd.js';
import { startServer } from '../../../harness/built-server.js';
import { openClient } from '../../../harness/open-client.js';

const BINARY = Uint8Array.of(0xff, 0, 10, 0xc3);

async function start(t: TestContext, binary = '') {
  const member = await startServer(t, { binary, flags: ['--bcrypt-cost=4'] });
  const client = openClient(t, { endpoints: member.clientUrl, timeoutMs: 60_000 });
  const ctl = (line: string, input = ''): EtcdctlProcess => {
    const run = new EtcdctlProcess(member.clientUrl, line, input);
    t.after(() => run.child.kill('SIGKILL'));
    return run;
  };
  const fill = (prefix: string) => {
    const then = Array.from({ length: 128 }, (_, i) => put(`${prefix}${i}`, `${i}`));
    return client.kv.txn({ then });
  };
  const all = async () =>
    (await client.rpc.kv.range({ key: '\0', rangeEnd: '\0' })).kvs.filter(
      ({ key }) => !key.startsWith('__etcd-ts/'),
    );
  const contents = async () =>
    (await all()).map(({ key, value }) => [key, Buffer.from(value).toString('hex')]);
  return { url: member.clientUrl, client, kv: client.kv, ctl, fill, all, contents };
}

test("etcd-ts's own commands escape bidirectional, format and control characters", async (t) => {
  const { client, kv, ctl } = await start(t, OUR_ETCD);
  const names = ['\u202e', '\u2066', '\u200b', '\u2028', '\u009b', '\x7f', '\u{e0041}'].map(
    (character) => `a${character}b`,
  );
  await client.rpc.tenant.tenantAdd({ name: 'team' });
  for (const name of names) {
    await kv.put(`/${name}/${name}`, name);
    await kv.put('h', name);
    await client.rpc.auth.userAdd({ name, password: 'p' });
    await client.rpc.tenant.tenantAddUser({ name: 'team', user: name });
  }
  const { id } = await client.rpc.lease.leaseGrant({ ttl: 600 });
  await client.rpc.kv.put({ key: Buffer.from(`job/${names[0]}/${id.toString(16)}`), lease: id });
  const lines = ['ls -r /', 'du --top 20', 'history h', 'tenant get team']
    .flatMap((line) => [line, `${line} -w json`])
    .concat('tenant list -w table', 'export', 'unlock job');
  for (const line of lines) {
    const output = await ctl(line).output();
    assert.match(output, /a\\u202eb/, line);
    assert.doesNotMatch(output.replaceAll('\n', ''), /[\p{Cc}\p{Cf}\p{Zl}]/u, line);
  }
  const listed = (await ctl('ls -r / -w json').output()).trimEnd().split('\n');
  assert.deepEqual(
    listed.map((line) => JSON.parse(line).key).sort(),
    names.map((name) => `/${name}/${name}`).sort(),
  );
});

for (const [name, first, second] of [
  ['etcd-ts', OUR_ETCD, GO_ETCD],
  ['Go etcd', GO_ETCD, OUR_ETCD],
]) {
  test(`ls, history and unlock on ${name}`, { skip }, async (t) => {
    const { client, kv, ctl, fill } = await start(t, first);
    await kv.put('h', 'one');
    await kv.put('h', BINARY);
    await kv.delete('h');
    await fill('/d/big/');
    for (const key of ['/d/big', '/d/big0', '/d/x\ny', '/d2']) await kv.put(key, '');
    assert.equal(await ctl('ls /d').output(), '/d/big\n/d/big/\n/d/big0\n"/d/x\\ny"\n');
    assert.equal((await ctl('ls -r').output()).split('\n').length, 133);
    const rest = 'revision 3 PUT "\\xff\\x00\\n\\xc3"\nrevision 4 DELETE\n';
    assert.equal(await ctl('history h').output(), `revision 2 PUT one\n${rest}`);
    await client.rpc.kv.compact({ revision: 3 });
    assert.equal(await ctl('history h').output(), rest);
    await client.rpc.kv.compact({ revision: 9, physical: true });
    assert.equal(await ctl('history h').output(), '');
    assert.equal(await ctl('history /d/big/7').output(), 'revision 5 PUT 7\n');
    await ctl('unlock /d').fails(/not a lock key/);
    const holder = ctl('lock job --ttl 5m');
    await until(() => holder.stdout !== '');
    const waiter = ctl('lock job --ttl 5m');
    assert.equal((await ctl('unlock job').output()).trim(), holder.stdout.trim());
    await until(() => waiter.stdout !== '');
  });

  test(`export from ${name}, and import nothing from a file that cannot be written`, {
    skip,
  }, async (t) => {
    const [from, to] = await Promise.all([start(t, first), start(t, second)]);
    await from.fill('é/');
    await from.kv.put(BINARY, BINARY, { lease: await from.client.grantLease(600) });
    const file = await from.ctl('export').output();
    await to
      .ctl('import', `${file}{"key":"z","value":"${'x'.repeat(1_700_000)}"}`)
      .fails(/"z" is too large.*nothing was imported/);
    assert.deepEqual(await to.all(), []);
    assert.equal(await to.ctl('import -', file).output(), 'imported 129 keys\n');
    assert.deepEqual(await to.contents(), await from.contents());
    assert.notEqual((await to.kv.get(BINARY))?.lease, 0n);
    const { auth } = to.client.rpc;
    await auth.roleAdd({ name: 'app' });
    await auth.roleGrantPermission({
      name: 'app',
      perm: { permType: 2, key: 'a', rangeEnd: '\xf0' },
    });
    for (const user of ['root', 'app']) {
      await auth.userAdd({ name: user, password: 'p' });
      await auth.userGrantRole({ user, role: user });
    }
    await auth.authEnable();
    await to.ctl('import --user=app:p', file).fails(/permission denied \(nothing was imported/);
  });

  test(`import on ${name} takes no key off its lease unless told to`, { skip }, async (t) => {
    const { ctl, kv, client } = await start(t, first);
    const lease = await client.grantLease(600);
    for (const key of ['instance', 'leader', 'released']) await kv.put(key, 'a', { lease });
    await kv.put('setting', 'good');
    const file = await ctl('export').output();
    await kv.put('setting', 'bad');
    await kv.delete('released');
    await kv.put('leader', 'b', { lease });
    const before = await kv.list({ prefix: '' });
    await ctl('import', file).fails(/1 of the keys is on a live lease.*"leader" \(nothing was/);
    assert.equal((await kv.list({ prefix: '' })).revision, before.revision);

    const output = await ctl('import --skip-leased', file).output();
    assert.equal(output, 'imported 1 key, and skipped 3 keys with leases\n');
    assert.equal(await kv.get('released'), undefined);
    assert.equal((await kv.get('setting')).text, 'good');
    for (const key of ['instance', 'leader']) assert.equal((await kv.get(key)).lease, lease.id);
    assert.equal(await ctl('import --include-leased', file).output(), 'imported 4 keys\n');
    assert.notEqual((await kv.get('leader')).lease, lease.id);
    await ctl('import', '{"key":"leader","value":"a"}').fails(/is on a live lease/);

    const leased = (id) => JSON.stringify({ key: `new/${id}`, value: '', ttl: 600, lease: id });
    const own = await ctl('import', `${leased('1')}\n${leased(lease.id.toString(16))}`).output();
    assert.equal(own, 'imported 1 key, and skipped 1 key with leases\n');
    assert.notEqual(await kv.get('new/1'), undefined);
  });

  test(`import on ${name} creates no released lock of any kind`, { skip }, async (t) => {
    const { ctl, kv, client } = await start(t, first);
    const handles = [
      await client.lock('lock'),
      await client.semaphore('semaphore', 2).acquire(),
      await client.readWriteLock('read').readLock(),
      await client.readWriteLock('write').writeLock(),
      await client.doubleBarrier('barrier', 1).enter(),
    ];
    await kv.put('ttl', '', { ttlSeconds: 600 });
    await kv.put('permanent/permits-1-1', '');
    const file = await ctl('export').output();
    for (const handle of handles) await handle[Symbol.asyncDispose]();
    await kv.delete({ prefix: '' });
    await ctl('import', file).output();
    assert.deepEqual(
      (await kv.list({ prefix: '' })).kvs.map(({ key }) => key),
      ['barrier/ready', 'permanent/permits-1-1', 'ttl'],
    );
  });

  test(`migrate from ${name} resumes after kill -9 and a compaction`, { skip }, async (t) => {
    const [from, to] = await Promise.all([start(t, first), start(t, second)]);
    await from.fill('a/');
    await from.kv.put(BINARY, BINARY);
    await to.kv.put('foreign', '');
    const running = from.ctl(`migrate ${to.url} --progress-interval=200ms`);
    await until(() => running.stdout.includes('lag 0'));
    await from.fill('b/');
    await until(async () => (await to.all()).length === 258);
    assert.equal((await to.kv.get('b/0'))?.modRevision, (await to.kv.get('b/127'))?.modRevision);
    running.child.kill('SIGKILL');
    await running.fails(/kept 1 destination keys/);
    await from.kv.delete({ prefix: 'a/' });
    await from.client.rpc.kv.compact({ revision: (await from.kv.put('b/0', 'new')).revision });
    const resumed = from.ctl(`migrate ${to.url}`);
    await until(() =>
      /resuming.*resynchronizing.*\(1 written, 128 deleted\)/s.test(resumed.stdout),
    );
    assert.ok(await to.kv.get('foreign'));
    assert.match(
      await from.ctl(`migrate ${to.url} --once --delete-extra`).output(),
      /\(0 written, 1 deleted\)\n(verified 129 keys|verifying)/,
    );
    await from
      .ctl(`migrate ${to.url} --once --delete-extra --prefix typo/ --dest-prefix b/`)
      .fails(/the source has no keys under "typo\/"/);
    assert.deepEqual(await to.contents(), await from.contents());
    const other = await start(t, first);
    await other.ctl(`migrate ${to.url} --once`).fails(/cluster ID.*--resync/);
    await to.ctl(`migrate ${to.url} --dest-prefix=copy/`).fails(/same cluster/);
  });
}

test('tx takes flag values as separate words, and tenant limits have a maximum', async (t) => {
  const { client, kv, ctl } = await start(t, OUR_ETCD);
  const { id } = await client.rpc.lease.leaseGrant({ ttl: 600 });
  await ctl(`tx -- put a 1 --lease ${id.toString(16)} put b 2 --prev-kv put c 3`).output();
  assert.deepEqual(
    (await client.rpc.kv.range({ key: 'a', rangeEnd: 'z' })).kvs.map(({ lease }) => lease),
    [id, 0n, 0n],
  );
  await ctl('tx -- put d 1 --lease').fails(/flag needs an argument: --lease/);
  assert.equal(await kv.get('d'), undefined);
  for (const flag of ['max-keys 18446744073709551615', 'max-bytes 99999999999TiB'])
    await ctl(`tenant add t --${flag}`).fails(/^Error: --max-\w+ must be below 2\^53\n$/);
});
