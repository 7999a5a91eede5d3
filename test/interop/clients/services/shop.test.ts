// examples/shop.mjs on etcd-ts and on Go etcd, while its processes and the members are killed and frozen.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { startCluster } from '../../../harness/cluster-processes.js';
import { eventually, until } from '../../../harness/eventually.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { GO_ETCD, skip } from '../../../harness/go-etcd.js';
import { openClient } from '../../../harness/open-client.js';
import { OUR_ETCD, ROOT } from '../../../harness/oracles.js';

const SHOP = join(ROOT, 'examples', 'shop.mjs');

async function openShop(t, binary) {
  const cluster = await startCluster(t, { binaries: [binary, binary, binary] });
  const { endpoints } = cluster;
  const shop = openClient(t, { endpoints, timeoutMs: 60_000 }).within('shop/');
  await shop.kv.put('config/price', '5');
  const cwd = temporaryFolder(t, 'shop');
  const start = async (role, name) => {
    const child = spawn(process.execPath, [SHOP, role, name], {
      cwd,
      env: { ...process.env, ETCD_ENDPOINTS: endpoints },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    t.after(() => child.kill('SIGKILL'));
    const exit = once(child, 'exit');
    let output = '';
    child.stdout.on('data', (chunk) => {
      output += chunk;
    });
    await until(() => output.includes('is ready'));
    return {
      name,
      url: /http:\S+/.exec(output)?.[0],
      hasPrinted: (text) => output.includes(text),
      signal: (signal) => child.kill(signal),
      terminate: async () => assert.deepEqual(child.kill('SIGTERM') && (await exit), [0, null]),
    };
  };
  const shipped = (id) => eventually(async () => (await shop.kv.get(`shipped/${id}`)).json());
  return { cluster, shop, start, shipped };
}

/** Sends orders one after another, without a retry. */
function customerOf(front) {
  const ids = [];
  let isStopped = false;
  const order = async () => {
    const id = `order-${ids.length}`;
    const response = await fetch(`${front.url}/${id}`, { method: 'PUT' });
    assert.deepEqual([response.status, await response.text()], [200, '5']);
    ids.push(id);
  };
  const loop = (async () => {
    for (; !isStopped; await pause(100)) await order();
  })();
  return {
    ids,
    /** Enough to meet every instance. Rejects if any order has failed. */
    async orderSome() {
      const count = ids.length + 5;
      await Promise.race([loop, until(() => ids.length >= count)]);
    },
    stop() {
      isStopped = true;
      return loop;
    },
  };
}

/** The frozen backends keep the job running until its worker is frozen too. */
async function checkStaleWorker({ shop, shipped }, fronts, backends) {
  for (const backend of backends) backend.signal('SIGSTOP');
  await shop.jobQueue('orders').enqueue({ price: 5 }, { id: 'stale' });
  const ownerOf = () => fronts.find((front) => front.hasPrinted('packs stale'));
  await until(() => ownerOf() !== undefined);
  const owner = ownerOf();
  owner.signal('SIGSTOP');
  for (const backend of backends) backend.signal('SIGCONT');
  assert.notEqual((await shipped('stale')).shippedBy, owner.name);
  owner.signal('SIGCONT');
  await until(() => owner.hasPrinted('continues after'));
}

async function checkShop(t, binary) {
  const opened = await openShop(t, binary);
  const { cluster, shop, start, shipped } = opened;
  const backends = await Promise.all(['b1', 'b2', 'b3'].map((name) => start('backend', name)));
  const fronts = await Promise.all(['f1', 'f2', 'f3'].map((name) => start('front', name)));
  await checkStaleWorker(opened, fronts, backends);

  const customer = customerOf(fronts[0]);
  await shop.kv.put('config/price', '"free"');
  backends[0].signal('SIGKILL');
  fronts[1].signal('SIGKILL');
  await customer.orderSome();
  backends[1].signal('SIGSTOP');
  await customer.orderSome();
  backends[1].signal('SIGCONT');

  const killed = await cluster.leader();
  await killed.kill9();
  await customer.orderSome();
  await killed.start();
  const frozen = await cluster.leader();
  process.kill(frozen.pid, 'SIGSTOP');
  await customer.orderSome();
  process.kill(frozen.pid, 'SIGCONT');

  // The stored price is invalid, so the last backend serves its saved copy.
  const restarted = await start('backend', 'b1');
  await Promise.all([backends[1], backends[2], fronts[2]].map((each) => each.terminate()));
  await customer.orderSome();
  await customer.stop();

  for (const id of customer.ids) assert.equal((await shipped(id)).price, 5);
  const { kvs } = await shop.kv.list({ prefix: 'shipped/' });
  assert.deepEqual(
    kvs.map(({ version }) => version),
    Array(customer.ids.length + 1).fill(1),
  );
  await until(async () => (await shop.kv.get('total'))?.text === String(kvs.length));

  await fronts[0].terminate();
  assert.equal(await shop.kv.count({ prefix: 'report/_runner/' }), 0);
  await cluster.kill9();
  await restarted.terminate();
}

describe('the shop loses no order and ships each once', { concurrency: 2 }, () => {
  test('on etcd-ts', (t) => checkShop(t, OUR_ETCD));
  test('on Go etcd', { skip }, (t) => checkShop(t, GO_ETCD));
});
