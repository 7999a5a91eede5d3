// ConfigMaps are deleted under a running kube-apiserver, and others are created meanwhile and since.
// `etcdctl undo` brings back the deleted ones and keeps the new ones.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { untilArchived } from '../../harness/backup-archive.js';
import { startServer } from '../../harness/built-server.js';
import { EtcdctlProcess } from '../../harness/etcdctl-process.js';
import { temporaryFolder } from '../../harness/folders.js';
import { ApiServer, CONFIG_MAPS, findApiServer } from '../../harness/kube-apiserver.js';
import { openClient } from '../../harness/open-client.js';

const skip = !findApiServer() && 'needs kube-apiserver';
const PREFIX = '/registry/configmaps/default/';
const DELETED = 2143;
const CREATED = 144;
const PARALLEL_REQUESTS = 16;

async function send(api, method, path, body?) {
  const { status, text } = await api.call(method, CONFIG_MAPS + path, body);
  assert.ok(status === 200 || status === 201, text);
  return JSON.parse(text);
}

function namesOf(group, count) {
  return Array.from({ length: count }, (_, i) => `${group}-${i}`);
}

async function forAll(names, run) {
  const left = [...names];
  const work = async () => {
    while (left.length > 0) await run(left.pop());
  };
  await Promise.all(Array.from({ length: PARALLEL_REQUESTS }, work));
}

function create(api, names) {
  return forAll(names, (name) => send(api, 'POST', '', { metadata: { name }, data: { name } }));
}

/** An object that is written again gets a new resource version, and keeps everything else. */
async function objectsOf(api) {
  const { items } = await send(api, 'GET', '');
  return new Map(
    items.map(({ metadata: { resourceVersion: _, ...metadata }, data }) => [
      metadata.name,
      { metadata, data },
    ]),
  );
}

test('undo restores deleted ConfigMaps, and keeps the newer ones', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'kubernetes-undo');
  const url = pathToFileURL(`${folder}/archive`).href;
  const { clientUrl } = await startServer(t, { flags: [`--backup-url=${url}`] });
  await untilArchived(url, 1);
  const api = await ApiServer.start(t, folder, clientUrl, { 'etcd-compaction-interval': '0' });
  const client = openClient(t, { endpoints: clientUrl, timeoutMs: 60_000 });
  const ctl = (line) => new EtcdctlProcess(clientUrl, line);
  await create(api, namesOf('old', DELETED));

  async function undoAsListed(before, flags) {
    const isListed = async (count) => (await objectsOf(api)).size === count;
    await api.until('the API shows the mistake', () => isListed(CREATED));
    const created = await objectsOf(api);
    // It starts only now, because a watcher can miss a part of the one revision of `del --prefix`.
    const informer = new Set<string>();
    const stopped = new AbortController();
    t.after(() => stopped.abort());
    api.mirror(informer, stopped.signal);
    await api.until('the informer has listed', () => informer.size === CREATED);
    const listing = await ctl(`undo ${PREFIX}${flags}`).output();
    t.diagnostic(listing);
    const [, revisions, count] = [...listing.matchAll(/^revisions? (\S+) deleted (\d+)/gm)].at(-1);
    assert.equal(Number(count), DELETED);
    const output = await ctl(`undo ${revisions} ${PREFIX}${flags} --yes`).output();
    t.diagnostic(output);
    assert.match(output, /^2143 to create, 0 to change, 0 to delete, 0 skipped/);
    await api.until('the informer saw the undo', () => informer.size === DELETED + CREATED);
    assert.deepEqual(await objectsOf(api), new Map([...before, ...created]));
    const { names } = await api.list();
    assert.equal(new Set(names.values()).size, DELETED + CREATED, 'objects share a revision');
    stopped.abort();
  }

  const before = await objectsOf(api);
  await t.test('after one request for each object, as kubectl sends them', async () => {
    await Promise.all([
      forAll(before.keys(), (name) => send(api, 'DELETE', `/${name}`)),
      create(api, namesOf('meanwhile', CREATED / 2)),
    ]);
    await create(api, namesOf('since', CREATED / 2));
    await undoAsListed(before, '');
  });

  await t.test('after etcdctl del --prefix and a compaction', async () => {
    for (const group of ['meanwhile', 'since'])
      await ctl(`del ${PREFIX}${group} --prefix`).output();
    assert.equal(await ctl(`del ${PREFIX} --prefix`).output(), `${DELETED}\n`);
    await create(api, namesOf('later', CREATED));
    const { revision } = await client.kv.put('mark', '');
    await untilArchived(url, revision);
    await client.kv.compact(revision);
    await undoAsListed(before, ` --from-backup=${url}`);
    const restored = await send(api, 'GET', '/old-7');
    await send(api, 'PUT', '/old-7', { ...restored, data: { name: 'updated' } });
  });
});
