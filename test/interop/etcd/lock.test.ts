// Two servers on one data directory: the second must wait, whoever it is, and go on as soon as the
// first is gone, kill -9 included. Otherwise a swap of binaries could have both write.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryFolder } from '../../harness/folders.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { GO_ETCD, goEtcdctl, skip } from '../../harness/go-etcd.js';
import { newMember } from '../../harness/built-server.js';

/** Both say this after ten seconds; it is the one sign of life of a waiting server. */
const WAITING = /db file is flocked by another process, or taking too long/;
const WAITING_TIMEOUT_MS = 25_000;

interface Order {
  readonly name: string;
  readonly holder: string;
  readonly waiter: string;
}

const ORDERS: readonly Order[] = [
  { name: 'ours holds, the real one waits', holder: OUR_ETCD, waiter: GO_ETCD },
  { name: 'the real one holds, ours waits', holder: GO_ETCD, waiter: OUR_ETCD },
  { name: 'ours holds, another of ours waits', holder: OUR_ETCD, waiter: OUR_ETCD },
];

async function holdAndWait(t: TestContext, order: Order): Promise<void> {
  const folder = temporaryFolder(t, 'lock');
  const dataDir = join(folder, 'data');
  const holder = newMember(t, { binary: order.holder, dataDir });
  const waiter = newMember(t, {
    binary: order.waiter,
    dataDir,
    logPath: join(folder, 'waiter.log'),
  });
  await holder.start();
  goEtcdctl(holder, 'put', 'before', 'the second came');

  await waiter.choosePorts();
  waiter.spawn();
  await waiter.untilLogged(WAITING, WAITING_TIMEOUT_MS);
  assert.ok(waiter.isRunning, 'the waiter gave up');
  assert.equal(await waiter.isServing(), false, 'two servers serve from one directory');
  goEtcdctl(holder, 'put', 'while', 'it waited');

  await holder.kill9();
  await waiter.untilServing();
  assert.equal(goEtcdctl(waiter, 'get', 'before', '--print-value-only'), 'the second came\n');
  assert.equal(goEtcdctl(waiter, 'get', 'while', '--print-value-only'), 'it waited\n');

  // And the other way round: the killed one comes back and must wait for the new holder.
  const fromBytes = holder.logBytes;
  holder.spawn();
  await holder.untilLogged(WAITING, WAITING_TIMEOUT_MS, fromBytes);
  assert.equal(await holder.isServing(), false, 'the lock was lost when the first was killed');
  await waiter.stop();
  await holder.untilServing();
  assert.equal(goEtcdctl(holder, 'get', 'while', '--print-value-only'), 'it waited\n');
}

test('one data directory, two servers: the second waits', { skip, concurrency: true }, (t) =>
  Promise.all(
    ORDERS.map((order) => t.test(order.name, (subtest) => holdAndWait(subtest, order))),
  ).then(() => console.log(`ran ${ORDERS.length} of ${ORDERS.length} orders`)),
);
