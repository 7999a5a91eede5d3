// What the recipes of one client share, and what the clients of one process share.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { metricOf, withMember } from '../../../test/harness/virtual/single-member.js';
import { Client } from '../client.js';

test("only the oldest of a client's waiters watches the holders of a semaphore", () =>
  withMember(async (cluster, client) => {
    const watchers = () => metricOf(cluster, 'etcd_debugging_mvcc_watcher_total');
    const acquire = (one) => one.semaphore('pool', 2).acquire();
    const watchersAddedBy = async (one) => {
      const before = watchers();
      acquire(one).catch(() => undefined);
      await cluster.sleep(500);
      return watchers() - before;
    };
    await Promise.all([acquire(client), acquire(client)]);
    await cluster.sleep(500);
    const added = [];
    for (const one of [client, client, client, cluster.newClient('other')])
      added.push(await watchersAddedBy(one));
    // Each waiter also watches its own key.
    assert.deepEqual(added, [2, 1, 1, 2]);
  }));

test('the handles of a topic write in one transaction', () =>
  withMember(async (cluster, client) => {
    const { view } = cluster.leader();
    await client.topic('t').publish('first');
    const before = view.appliedIndex();
    await Promise.all(['a', 'b', 'c'].map((text) => client.topic('t').publish(text)));
    assert.equal(view.appliedIndex() - before, 1);
  }));

test('a raw unlock knows the locks that the clients of its process hold', () =>
  withMember(async (cluster, elsewhere) => {
    const options = { endpoints: cluster.leader().endpoint, host: cluster.newHost('process') };
    const [holder, neighbor] = [new Client(options), new Client(options)];
    const lock = await holder.within('ns/').lock('l');
    const unlock = ({ rpc }) => rpc.lock.unlock({ key: lock.key });
    await assert.rejects(unlock(neighbor), /fullKey/);
    await unlock(elsewhere);
    await lock.unlock();
    await unlock(neighbor);
  }));
