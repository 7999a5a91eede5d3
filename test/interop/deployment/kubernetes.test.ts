// A real kube-apiserver keeps its objects in etcd, then in our server on the same data directory,
// then in etcd again: lists, watches and writes go on over every change of hands, a kill -9 in the
// middle of writing included. Where there is no kube-apiserver the test is skipped with one line.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { test } from 'node:test';
import { Client } from '../../../src/client/client.js';
import { MemberProcess } from '../../harness/member-process.js';
import { Authority } from '../../harness/authority.js';
import { temporaryFolder } from '../../harness/folders.js';
import { ApiServer, CONFIG_MAPS, WAIT_MS } from '../../harness/kube-apiserver.js';
import { KUBERNETES_RELEASES, rangeStreamCount } from '../../harness/kubernetes-releases.js';
import { findOracles, OUR_ETCD, skipWithout } from '../../harness/oracles.js';
import { EtcdctlProcess } from '../../harness/etcdctl-process.js';

const oracles = findOracles();

const OBJECTS = 200;
const WRITERS = 10;

/** Creates objects; those that the server has acknowledged. */
async function create(api: ApiServer, prefix: string, count: number): Promise<string[]> {
  const done: string[] = [];
  let next = 0;
  const writer = async (): Promise<void> => {
    while (next < count) {
      const name = `${prefix}-${next++}`;
      const object = { metadata: { name }, data: { text: 'x'.repeat(next) } };
      if ((await api.call('POST', CONFIG_MAPS, object)).status === 201) done.push(name);
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, writer));
  return done;
}

/**
 * If a compaction has overtaken the watch cache while it was disconnected, the API server rebuilds it
 * and ends all watches. That is over once the cache has an object that was created since.
 */
async function untilCacheFollows(api: ApiServer, marker: string): Promise<void> {
  const path = '/api/v1/namespaces/kube-system/configmaps';
  await api.until('its cache follows again', async () => {
    await api.call('POST', path, { metadata: { name: marker } });
    return (await api.call('GET', `${path}?resourceVersion=0`)).text.includes(`"name":"${marker}"`);
  });
}

async function isCompacted(member: MemberProcess): Promise<boolean> {
  const client = new Client({ endpoints: [member.clientUrl] });
  try {
    await client.kv.get('a', { revision: 2 });
    return false;
  } catch (error) {
    return /compacted/.test(String(error));
  } finally {
    client.close();
  }
}

async function checkSwitch(t, { program }) {
  const folder = temporaryFolder(t, 'kubernetes');
  const dataDir = join(folder, 'data');
  const member = new MemberProcess({ binary: oracles?.etcd ?? '', dataDir });
  t.after(() => member.kill9());
  const takeOver = async (binary: string): Promise<void> => {
    await member.kill9();
    member.useBinary(binary);
    await member.start();
  };
  await member.start();
  const api = await ApiServer.start(t, folder, member.clientUrl, {}, program);
  const written = await create(api, 'theirs', OBJECTS);
  assert.equal(written.length, OBJECTS);
  const before = await api.list();

  await takeOver(OUR_ETCD);
  await untilCacheFollows(api, 'first');
  const after = await api.list();
  for (const [name, revision] of before.names) assert.equal(after.names.get(name), revision);

  const added = new Set<string>();
  const stop = api.watch(after.revision, added);
  t.after(stop);
  const ours = await create(api, 'ours', OBJECTS);
  assert.equal(ours.length, OBJECTS);
  await api.until('the watch tells of all', () => ours.every((name) => added.has(name)));
  // Reconnecting lists and watches every resource once; the config maps have 200 writes.
  const top = await new EtcdctlProcess(
    member.clientUrl,
    'top --by=prefixes --sort=requests --window=5m',
  ).output();
  assert.equal(/\/registry\/([^/\n]+)\//.exec(top)?.[1], 'configmaps', top);
  await api.until('old revisions go', () => isCompacted(member));

  const writing = create(api, 'killed', 5 * OBJECTS);
  await pause(200);
  await takeOver(OUR_ETCD);
  const acknowledged = await writing;
  await untilCacheFollows(api, 'second');
  const all = await api.list();
  const lost = [...written, ...ours, ...acknowledged].filter((name) => !all.names.has(name));
  assert.deepEqual(lost, []);

  await takeOver(oracles?.etcd ?? '');
  await untilCacheFollows(api, 'third');
  assert.deepEqual((await api.list()).names, all.names);
  console.log(`kube-apiserver: ran 3 of 3 changes of hands, ${all.names.size} objects`);
}

async function checkTenants(t, { program, usesRangeStream }) {
  const folder = temporaryFolder(t, 'kubernetes-tenants');
  const ca = new Authority(join(folder, 'ca'));
  const own = ca.issue('etcd', {
    subject: '/CN=etcd',
    extensions: ['subjectAltName=IP:127.0.0.1'],
  });
  const member = new MemberProcess({ binary: OUR_ETCD, dataDir: join(folder, 'data') });
  t.after(() => member.kill9());
  await member.choosePorts();
  const url = member.clientUrl.replace('http', 'https');
  await member.start([
    `--listen-client-urls=${member.clientUrl},${url}`,
    `--cert-file=${own.cert}`,
    `--key-file=${own.key}`,
    `--trusted-ca-file=${ca.cert}`,
    '--client-cert-auth',
  ]);
  const account = { user: 'root', password: 'root' };
  const root = new Client({ endpoints: member.clientUrl, account, timeoutMs: WAIT_MS });
  t.after(() => root.close());
  const { auth, tenant } = root.rpc;
  await auth.userAdd({ name: 'root', password: 'root' });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.authEnable();
  const start = async (name: string): Promise<ApiServer> => {
    await auth.userAdd({ name, options: { noPassword: true } });
    // The start is a burst of many times this rate.
    await tenant.tenantAdd({ name, maxBytes: 64 << 20, maxRps: 50 });
    await tenant.tenantAddUser({ name, user: name });
    const { cert, key } = ca.issue(name, { subject: `/CN=${name}` });
    const tls = { 'etcd-cafile': ca.cert, 'etcd-certfile': cert, 'etcd-keyfile': key };
    return ApiServer.start(t, temporaryFolder(t, name), url, tls, program);
  };
  const [red, blue] = [await start('red'), await start('blue')];
  assert.equal((await rangeStreamCount(member, 'msg_sent')) > 0, usesRangeStream);

  const added = new Set<string>();
  t.after(blue.watch((await blue.list()).revision, added));
  // None of these changes takes anything from blue, so its watches continue.
  await auth.userAdd({ name: 'other', password: 'other' });
  await auth.userDelete({ name: 'other' });
  await auth.userChangePassword({ name: 'blue', password: 'unused' });
  const ofRed = [...(await create(red, 'same', 50)), ...(await create(red, 'red', 50))];
  const ofBlue = [...(await create(blue, 'same', 50)), ...(await create(blue, 'blue', 50))];
  assert.deepEqual([ofRed.length, ofBlue.length], [100, 100]);
  assert.deepEqual(new Set((await red.list()).names.keys()), new Set(ofRed));
  await blue.until('the watch reports all', () => ofBlue.every((name) => added.has(name)));
  assert.deepEqual(added, new Set(ofBlue));

  await tenant.tenantUpdate({ name: 'red', maxKeys: 1 });
  const rejected = await red.call('POST', CONFIG_MAPS, { metadata: { name: 'more' } });
  assert.match(rejected.text, /tenant red exceeded its quota/);
  assert.equal((await red.call('DELETE', CONFIG_MAPS)).status, 200);
  assert.equal((await red.list()).names.size, 0);
  ofBlue.push(...(await create(blue, 'more', 1)));
  assert.deepEqual(new Set((await blue.list()).names.keys()), new Set([...ofBlue, 'more-0']));

  const metrics = async () => (await fetch(`${member.clientUrl}/metrics`)).text();
  await blue.until('a compactor has run', async () =>
    /grpc_code="OK",grpc_method="Compact".* [1-9]/.test(await metrics()),
  );
  assert.equal(await root.kv.count({ prefix: '' }, { revision: 2 }), 1);
  assert.equal(await root.kv.count({ prefix: '/registry' }), 0);
}

for (const { version, usesRangeStream, findProgram } of KUBERNETES_RELEASES) {
  const program = oracles && findProgram();
  const skip = skipWithout(oracles) || (!program && 'needs kube-apiserver');
  test(`kube-apiserver ${version} continues from Go etcd to etcd-ts and back`, { skip }, (t) =>
    checkSwitch(t, { program }),
  );
  test(`two kube-apiservers ${version} run as two tenants of one cluster`, { skip }, (t) =>
    checkTenants(t, { program, usesRangeStream }),
  );
}
