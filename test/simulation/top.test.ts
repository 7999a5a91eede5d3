// Which client `top` and `doctor` name, on virtual time. In each story, a bystander sends far more
// requests than the culprit.

import assert from 'node:assert/strict';
import { traffic as check } from '../../src/client/admin/doctor/traffic-checks.js';
import { ClusterTraffic } from '../../src/client/admin/traffic.js';
import { createNodeCrypto } from '../../src/host/node/node-crypto.js';
import { createMemoryPasswords } from '../../src/sim/world/memory-passwords.js';
import { ROOT_ACCOUNT } from '../../src/sim/client-cluster.js';
import { scenario, times } from './client-scenario.js';

const KEYS = 5000;
const DATA = { key: '/data/', rangeEnd: '/data0' };
const SORTED = { ...DATA, limit: 1, sortTarget: 3, sortOrder: 2 };

const reportOf = (client) => client.rpc.traffic.top({ windowSeconds: 5 });
const trafficOf = async (client) =>
  new ClusterTraffic([{ name: 'a', report: await reportOf(client) }]);
const putMany = (client, prefix, i, lease = 0n) =>
  client.rpc.kv.txn({
    success: Array.from({ length: 125 }, (_, j) => ({
      requestPut: { key: `${prefix}${i}-${j}`, lease },
    })),
  });

async function drain(stream) {
  for await (const _ of stream);
}

/** The method and the key of the leading row, and what the culprit does. */
const STORIES = {
  'a sorted read with limit 1': [
    'KV.Range /data/',
    ({ rpc }) => times(5, () => rpc.kv.range(SORTED)),
  ],
  'a filtered read without results': [
    'KV.Range /data/',
    ({ rpc }) => times(10, () => rpc.kv.range({ ...DATA, minModRevision: 1e9 })),
  ],
  'a count at an old revision': [
    'KV.Range /data/',
    ({ rpc }) => times(10, () => rpc.kv.range({ ...DATA, countOnly: true, revision: 2 })),
  ],
  'a sorted stream': [
    'KV.RangeStream /data/',
    ({ rpc }) => times(5, () => drain(rpc.kv.rangeStream(SORTED))),
  ],
  'a scan in a read-only txn': [
    'KV.Txn /data/',
    ({ rpc }) => times(5, () => rpc.kv.txn({ success: [{ requestRange: SORTED }] })),
  ],
  'large txns': ['KV.Txn /new/', (client) => times(5, (i) => putMany(client, '/new/', i))],
  'one delete': ['KV.DeleteRange /data/', ({ rpc }) => rpc.kv.deleteRange(DATA)],
  'one lease revocation': ['Lease.LeaseRevoke ', ({ rpc }) => rpc.lease.leaseRevoke({ id: 7n })],
  'a hash': ['Maintenance.HashKV ', ({ rpc }) => times(2, () => rpc.maintenance.hashKv({}))],
  'a watch that reads history in vain': [
    'Watch.Watch /none',
    ({ rpc }) => rpc.watch.watch({ createRequest: { key: '/none', startRevision: 1 } }).next(),
  ],
  'watch fan-out': [
    'Watch.Watch /fan',
    async ({ rpc, kv }) => {
      const stream = rpc.watch.watch();
      for (let i = 0; i < 50; i++) stream.send({ createRequest: { key: '/fan' } });
      for (let i = 0; i < 50; i++) await stream.next();
      for (let i = 0; i < 40; i++) await kv.put('/fan', '');
    },
  ],
};

for (const [name, [expected, run]] of Object.entries(STORIES)) {
  scenario(`${name} leads`, 1, async (cluster, bystander) => {
    await bystander.rpc.lease.leaseGrant({ id: 7n, ttl: 600 });
    await times(KEYS / 125, (i) => putMany(bystander, '/data/', i, 7n));
    await cluster.sleep(7000);
    await times(100, () => bystander.kv.get('/hot'));
    await run(cluster.newClient('culprit'));
    await cluster.sleep(500);
    const traffic = await trafficOf(bystander);
    const [first] = traffic.rows('flows', 'share');
    assert.equal(`${first.subject.method} ${first.subject.key}`, expected);
    assert.ok(traffic.shareOf(first) > 0.6, `${traffic.shareOf(first)}`);
    assert.equal(traffic.rows('flows', 'requests')[0].subject.key, '/hot');
  });
}

scenario('doctor names a client whose logins need bcrypt', 1, async (cluster, admin) => {
  // Eight times the work of the default cost.
  const passwords = createMemoryPasswords({ after: (_, run) => run() }, createNodeCrypto());
  const hash = await new Promise((done) => passwords.hash('app', 13, done));
  await admin.rpc.auth.userAdd({ name: 'app', password: '' });
  await admin.rpc.auth.userChangePassword({ name: 'app', hashedPassword: btoa(hash) });
  await cluster.enableAuth(admin);
  const root = cluster.newClient('root', { account: ROOT_ACCOUNT });
  await root.kv.get('/hot');
  await cluster.sleep(7000);
  await times(100, () => root.kv.get('/hot'));
  const { auth } = cluster.newClient('culprit').rpc;
  await times(8, () => auth.authenticate({ name: 'app', password: 'app' }));
  await assert.rejects(
    auth.authenticate({ name: 'rosebud', password: '' }),
    /authentication failed/,
  );
  const report = await reportOf(root);
  const [{ message }] = check({
    members: [{ id: '1', name: 'a' }],
    traffic: new Map([['1', report]]),
  });
  assert.match(message, /about 89% of it for user app at .*, mostly Auth.Authenticate\.$/);
  assert.deepEqual(report.users.map(({ subject }) => subject.user).sort(), ['', 'app', 'root']);
});

scenario(
  'a lock is charged for the requests that the member makes for it',
  1,
  async (_, client) => {
    await client.rpc.lease.leaseGrant({ id: 7n, ttl: 600 });
    await client.rpc.lock.lock({ name: 'l', lease: 7n });
    await client.kv.put('k', '');
    const { methods } = await reportOf(client);
    const costOf = (name) => methods.find(({ subject }) => subject.method === name).costUs;
    assert.ok(costOf('Lock.Lock') > costOf('KV.Put'));
  },
);

scenario(
  'a window of five seconds follows the start and the end of a load',
  1,
  async (cluster, client) => {
    await cluster.sleep(62_000);
    for (let step = 0; step < 65; step++)
      await Promise.all([times(50, () => client.kv.get('/hot')), cluster.sleep(100)]);
    const rate = (await trafficOf(client)).total.perSecond.requests;
    assert.ok(rate > 450 && rate < 550, `${rate} requests a second`);
    await cluster.sleep(6000);
    assert.deepEqual((await trafficOf(client)).rows('keys', 'share'), []);
  },
);

scenario('the writes of kube-apiserver are listed by resource', 1, async (_, client) => {
  const counts = { 'leases/kube-node-lease': 40, 'events/default': 30, 'example.com/widgets': 20 };
  for (const [directory, count] of Object.entries(counts))
    await times(count, (i) =>
      client.rpc.kv.txn({ success: [{ requestPut: { key: `/registry/${directory}/${i}` } }] }),
    );
  const rows = (await trafficOf(client)).rows('flows', 'share').slice(0, 3);
  assert.deepEqual(
    rows.map(({ subject, requests }) => [subject.key, requests]),
    Object.entries(counts).map(([directory, count]) => [`/registry/${directory}/`, count]),
  );
});
