// A single request beside a burst, on real members. A slow WAL makes the member the bottleneck, so that
// revisions show the order of its queue whatever else the machine does.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { startServer } from '../../harness/built-server.js';
import { delayCalls } from '../../harness/disks/disk-fault.js';
import { GO_ETCD, skip as withoutGo } from '../../harness/go-etcd.js';
import { openClient } from '../../harness/open-client.js';
import { requireTool } from '../../harness/required-tools.js';

const skip = requireTool('strace');
const MEGABYTE = Buffer.alloc(1_000_000, 'v');

const times = (count, run) => Array.from({ length: count }, (_, i) => run(i));

function connect(t, { clientUrl }, user?) {
  const account = user && { user, password: user };
  return openClient(t, { endpoints: clientUrl, account, timeoutMs: 300_000 }).rpc;
}

function slowWal(t, { pid, dataDir }, delayMs) {
  const folder = join(dataDir, 'member', 'wal');
  const paths = readdirSync(folder).map((name) => join(folder, name));
  return delayCalls(t, pid, { calls: 'pwrite64,pwritev', paths }, delayMs);
}

/** How many writes of the burst are applied between the first of them and the single one. */
async function writesBefore(burst, single) {
  const { header: first } = await Promise.race(burst);
  const { header } = await single();
  await Promise.all(burst);
  return header.revision - first.revision;
}

for (const sizeBytes of [2000, 100_000]) {
  test(`a put of ${sizeBytes} bytes passes its connection's import`, { skip }, async (t) => {
    const member = await startServer(t);
    const { kv } = connect(t, member);
    await slowWal(t, member, 50);
    const burst = times(200, (i) => kv.put({ key: `large/${i}`, value: MEGABYTE }));
    const single = () => kv.put({ key: 'small', value: MEGABYTE.subarray(0, sizeBytes) });
    const count = await writesBefore(burst, single);
    t.diagnostic(`${count} writes`);
    assert.ok(count < 50, `it waited for ${count}`);
  });
}

for (const [name, write] of Object.entries({
  put: ({ kv }, key) => kv.put({ key }),
  increment: ({ counter }, key) => counter.increment({ key, delta: 1n }),
})) {
  test(`a tenant's ${name} passes the burst of its other connection`, { skip }, async (t) => {
    const member = await startServer(t, { flags: ['--bcrypt-cost=4'] });
    const { auth, tenant } = connect(t, member);
    for (const user of ['root', 'a']) await auth.userAdd({ name: user, password: user });
    await auth.userGrantRole({ user: 'root', role: 'root' });
    await tenant.tenantAdd({ name: 'a' });
    await tenant.tenantAddUser({ name: 'a', user: 'a' });
    await auth.authEnable({});
    const [busy, other] = times(2, () => connect(t, member, 'a'));
    for (const client of [busy, other]) await write(client, 'first');
    await slowWal(t, member, 100);
    const burst = times(15_000, (i) => write(busy, `burst/${i}`));
    await burst[2000];
    const count = await writesBefore([burst[2000], ...burst], () => write(other, 'single'));
    t.diagnostic(`${count} writes`);
    assert.ok(count < 4000, `it waited for ${count}`);
  });
}

for (const [name, { before, after, rangeEnd }] of Object.entries({
  'a key': { before: 'k' },
  'a range that they write before and after': { before: 'sa', after: 'sz', rangeEnd: 't' },
})) {
  test(`transactions return ${name}, grown while they waited and then compacted`, {
    skip,
  }, async (t) => {
    const member = await startServer(t);
    const [{ kv }, other] = times(2, () => connect(t, member));
    await kv.put({ key: 'shared', value: 'small' });
    await slowWal(t, member, 1000);
    const grown = kv.put({ key: 'shared', value: MEGABYTE });
    await new Promise((resolve) => setTimeout(resolve, 300));
    const txn = async () => {
      const read = { requestRange: { key: rangeEnd ? 's' : 'shared', rangeEnd } };
      const last = { requestPut: { key: after ?? 'other' } };
      const { header, responses } = await kv.txn({
        success: [{ requestPut: { key: before } }, read, last],
      });
      const { kvs, count } = responses[1].responseRange;
      const { modRevision, value } = kvs.find(({ key }) => key === 'shared');
      const isNew = header.revision > (await grown).header.revision;
      assert.deepEqual([modRevision === (await grown).header.revision, count], [isNew, kvs.length]);
      assert.ok(Buffer.from(value).equals(isNew ? MEGABYTE : Buffer.from('small')));
      if (rangeEnd) assert.equal(kvs[0].modRevision, header.revision);
      if (after) assert.ok(kvs.slice(1).every((one) => one.modRevision < header.revision));
    };
    const results = times(600, txn);
    await Promise.race(results);
    const { header } = await other.kv.range({ key: 'none' });
    await Promise.all([...results, other.kv.compact({ revision: header.revision })]);
  });
}

test('the client gets 1 MB from Go etcd 600 times at once', { skip: withoutGo }, async (t) => {
  const { kv } = connect(t, await startServer(t, { binary: GO_ETCD }));
  await kv.put({ key: 'large', value: MEGABYTE });
  const get = async () => (await kv.range({ key: 'large' })).kvs[0].value.length;
  for (let round = 0; round < 2; round++)
    assert.deepEqual(await Promise.all(times(600, get)), Array(600).fill(MEGABYTE.length));
});

const POST_TWICE = `
import http.client, sys
for size in (1000, 70_000, 200_000, 300_000, 3_000_000):
    for path in ('/v3/kv/put', '/v3/watch', '/unknown'):
        for is_chunked in (False, True):
            connection = http.client.HTTPConnection(sys.argv[1], timeout=20)
            for target, body in ((path, b'{x' + b'a' * size), ('/v3/kv/put', b'{"key": "YQ=="}')):
                connection.request('POST', target, iter([body]) if is_chunked else body)
                response = connection.getresponse()
                response.read()
                print(response.status, end=' ')
            print()
`;

test('Python gets a response after a refused body on the same connection', {
  skip: requireTool('python3'),
}, async (t) => {
  const { clientUrl } = await startServer(t);
  const args = ['-c', POST_TWICE, new URL(clientUrl).host];
  const { stdout } = await promisify(execFile)('python3', args);
  assert.match(stdout, /^(40[04] 200 \n){30}$/);
});
