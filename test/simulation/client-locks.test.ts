// Exclusion, timeouts and loss of locks and leaderships, in the client and in the server's services.

import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import { Code } from '../../src/base/errors.js';
import {
  type Client,
  EtcdError,
  type RequestOptions,
  type Session,
} from '../../src/client/client.js';
import { scenario, times } from './client-scenario.js';

const QUEUE = { prefix: 'job/' };

for (const kind of ['lock', 'campaign'] as const) {
  const acquire = async (client: Client, session: Session, options: RequestOptions = {}) => {
    const held = await (kind === 'lock'
      ? client.lock('job', { session, ...options })
      : client.election('job').campaign(session, 'v', options));
    return { ...held, release: () => ('unlock' in held ? held.unlock() : held.resign()) };
  };

  scenario(
    `${kind}: contenders of one session hold it one at a time`,
    1,
    async (cluster, client) => {
      const session = await client.openSession();
      const events: number[] = [];
      await times(5, async (i) => {
        const held = await acquire(client, session);
        events.push(i);
        await cluster.sleep(100);
        assert.equal((await client.kv.txn({ if: [held.isHeld] })).succeeded, true);
        events.push(i);
        await held.release();
        await held.release();
      });
      assert.deepEqual(events, [0, 0, 1, 1, 2, 2, 3, 3, 4, 4]);
    },
  );

  for (const end of ['close', 'leave'] as const) {
    scenario(
      `${kind}: session.${end}() aborts the holder and the waiters`,
      1,
      async (_cluster, client) => {
        const session = await client.openSession();
        const held = await acquire(client, session);
        const waiting = assert.rejects(acquire(client, session), /session was closed/);
        const ending = session[end]();
        assert.equal(held.signal.aborted, true);
        await Promise.all([ending, waiting]);
      },
    );
  }

  scenario(`${kind}: deleting a key aborts its holder or waiter`, 1, async (cluster, client) => {
    const [first, second] = await times(2, () => client.openSession());
    const held = await acquire(client, first);
    const waiting = assert.rejects(acquire(client, second), /session is expired/);
    await cluster.sleep(500);
    await client.kv.delete(`job/${second.id.toString(16)}`);
    await waiting;
    assert.equal(held.signal.aborted, false);
    await client.kv.delete(held.key);
    await cluster.sleep(100);
    assert.match(`${held.signal.reason}`, /was deleted/);
    assert.ok((await acquire(client, first)).revision > held.revision);
  });

  scenario(
    `${kind}: a timeout rejects and leaves only the holder's key`,
    1,
    async (cluster, client) => {
      const sessions = await times(2, () => client.openSession());
      const held = await acquire(client, sessions[0], { timeoutMs: 500 });
      for (const session of sessions) {
        for (const timeoutMs of [0, 1, 500]) {
          const startMs = cluster.nowMs;
          await assert.rejects(acquire(client, session, { timeoutMs }), { code: 4 });
          assert.ok(cluster.nowMs - startMs < timeoutMs + 400);
          assert.deepEqual(
            (await client.kv.list(QUEUE)).kvs.map(({ key }) => key),
            [held.key],
          );
        }
      }
      assert.equal(held.signal.aborted, false);
    },
  );

  scenario(`${kind} service: a waiter's lease expires`, 1, async (cluster, client) => {
    await client.lock('job');
    const { id: lease } = await client.grantLease(2);
    const call = kind === 'lock' ? client.rpc.lock.lock : client.rpc.election.campaign;
    const startMs = cluster.nowMs;
    await assert.rejects(call({ name: 'job', lease }), /session is expired/);
    assert.ok(cluster.nowMs - startMs < 3000);
    assert.equal(await client.kv.count(QUEUE), 1);
  });
}

scenario(
  'a lock that times out revokes its own lease, but not a given one',
  1,
  async (_cluster, client) => {
    const lease = await client.grantLease(60);
    const held = await client.lock('job', { lease });
    await assert.rejects(client.lock('job', { timeoutMs: 500 }), { code: 4 });
    await assert.rejects(client.lock('job', { lease, timeoutMs: 500 }), { code: 4 });
    assert.deepEqual(
      (await client.rpc.lease.leaseLeases()).leases.map(({ id }) => id),
      [lease.id],
    );
    assert.equal(held.signal.aborted, false);
  },
);

scenario('a key that a resumed member creates late is swept', 3, async (cluster, client) => {
  const session = await client.openSession();
  cluster.inject(cluster.follower(), 'cut off', 4000);
  await times(3, async (i) => (await client.lock(`job/${i}`, { session })).unlock());
  const { revision } = await client.kv.list(QUEUE);
  await cluster.sleep(10_000);
  const after = await client.kv.list(QUEUE);
  assert.deepEqual([after.count, after.revision], [0, revision + 2]);
});

const timeoutMs = 200;
/** Programs compare the message, the code and the reason, so only the hint explains. */
const timeout = (hint: RegExp) => ({
  name: 'EtcdError',
  message: 'context deadline exceeded',
  code: Code.deadlineExceeded,
  reason: 'deadlineExceeded',
  hint,
});

scenario('a timeout behind a holder names the wait queue', 1, async (_cluster, client) => {
  const scope = client.within('app/');
  const campaign = async () =>
    scope.election('é').campaign(await scope.openSession(), 'v', { timeoutMs });
  for (const [acquire, queue] of [
    [() => scope.lock('job', { timeoutMs }), 'job/'],
    [() => scope.readWriteLock('rw').writeLock({ timeoutMs }), 'rw/'],
    [() => scope.semaphore('pool', 1).acquire({ timeoutMs }), 'pool/'],
    [campaign, 'é/'],
  ] as const) {
    await acquire();
    const hint = new RegExp(`^another holder did not release "${queue}" .* raise timeoutMs`);
    await assert.rejects(acquire(), timeout(hint));
  }
});

scenario("a timeout behind the session's own lock says so", 1, async (_cluster, client) => {
  const session = await client.openSession();
  await client.lock('job', { session });
  await assert.rejects(client.lock('job', { session, timeoutMs }), timeout(/not reentrant/));
});

scenario('the hint says that a plain key blocks a lock too', 1, async (_cluster, client) => {
  await client.kv.put('job/config', 'v');
  await assert.rejects(client.lock('job', { timeoutMs }), timeout(/ordinary key .* for good/));
});

scenario('Node.js prints the hint with the error', 1, async (_cluster, client) => {
  await client.lock('job');
  const error = await client.lock('job', { timeoutMs }).catch((cause) => cause);
  assert.match(inspect(error), /hint: 'another holder did not release "job\/"/);
});

scenario('a timeout without a response blames no holder', 1, async (cluster, client) => {
  const session = await client.openSession();
  cluster.inject(cluster.leader(), 'frozen', 30_000);
  for (const options of [{ timeoutMs }, { session, timeoutMs }])
    await assert.rejects(client.lock('job', options), timeout(/the cluster did not respond/));
});

scenario('the hint about a failed connection takes precedence', 1, async (cluster) => {
  const lost = cluster.newClient('lost', { endpoints: 'nowhere:2379' });
  await assert.rejects(lost.lock('job', { timeoutMs: 30_000 }), timeout(/nowhere:2379/));
});

scenario("a signal's reason gets no hint", 1, async (cluster, client) => {
  await client.lock('job');
  const reason = new EtcdError({ code: Code.deadlineExceeded, message: 'of the caller' });
  for (const delayMs of [0, 200]) {
    const controller = new AbortController();
    const waiting = client.lock('job', { signal: controller.signal }).catch((error) => error);
    await cluster.sleep(delayMs);
    controller.abort(reason);
    assert.equal(await waiting, reason);
  }
});
