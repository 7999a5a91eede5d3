// The balancer's order, retries, hedging and ejection, on virtual time.

import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { scenario, times } from '../client-scenario.js';

const refuse = () => Promise.reject(new Error('refused'));
const freeze = () => new Promise(() => {});

/** Each address responds with itself, unless `faults` has a function for it. */
async function balanced(cluster, client, addresses, options = {}) {
  const service = client.within('team/').service('api');
  const registrations = await Promise.all([...addresses].map((each) => service.register(each)));
  const balancer = await service.balancer(options);
  const faults = {};
  const attempts = [];
  const work = async ({ address }, signal) => {
    attempts.push({ address, signal });
    await (faults[address]?.() ?? cluster.sleep(1));
    return address;
  };
  const run = (limits = {}) => balancer.run(work, limits);
  /** Makes requests one after another, and returns the addresses of their attempts. */
  const tried = async (count, limits = {}) => {
    attempts.length = 0;
    for (let i = 0; i < count; i++) await run(limits);
    return attempts.map(({ address }) => address).join('');
  };
  return { service, registrations, balancer, faults, attempts, run, tried };
}

const countOf = (address, text) => text.split(address).length - 1;

scenario('requests go round-robin over the listed instances', 1, async (cluster, client) => {
  const { service, registrations, tried } = await balanced(cluster, client, 'abc');
  assert.ok('abcabcabcab'.includes(await tried(9)));
  await registrations[0].close();
  await service.register('d');
  await cluster.sleep(100);
  assert.ok('bcdbcdbcdbc'.includes(await tried(9)));
});

for (const [state, fault] of Object.entries({ dead: refuse, frozen: freeze })) {
  scenario(`a ${state} instance is ejected, probed and admitted`, 1, async (cluster, client) => {
    const { faults, tried } = await balanced(cluster, client, 'abc');
    faults.a = fault;
    const startMs = cluster.nowMs;
    const first = await tried(30);
    assert.deepEqual([countOf('a', first), first.length], [3, 33]);
    assert.equal(Math.floor((cluster.nowMs - startMs) / 1000), state === 'dead' ? 0 : 7);
    await cluster.sleep(9000);
    assert.equal(countOf('a', await tried(30)), 0);
    await cluster.sleep(1000);
    assert.equal(countOf('a', await tried(30)), 1);
    delete faults.a;
    await cluster.sleep(10_000);
    assert.equal(countOf('a', await tried(30)), 10);
  });
}

scenario('concurrent requests send one probe after ejectMs', 1, async (cluster, client) => {
  const { faults, attempts, run, tried } = await balanced(cluster, client, 'ab', { ejectMs: 500 });
  faults.a = freeze;
  await tried(10);
  await cluster.sleep(500);
  attempts.length = 0;
  await times(20, () => run());
  assert.equal(attempts.filter(({ address }) => address === 'a').length, 1);
});

scenario('the last live instance serves, although it was ejected', 1, async (cluster, client) => {
  const { faults, run, tried } = await balanced(cluster, client, 'abcdef');
  faults.a = refuse;
  await tried(30);
  Object.assign(faults, { a: undefined, b: freeze, c: freeze, d: freeze, e: refuse, f: refuse });
  assert.deepEqual(await times(12, () => run()), Array(12).fill('a'));
});

scenario('a slow request succeeds, and only its hedges are aborted', 1, async (cluster, client) => {
  const { faults, attempts, run } = await balanced(cluster, client, 'abcd');
  for (const address of 'abcd') faults[address] = () => cluster.sleep(6000);
  assert.equal(await run(), attempts[0].address);
  await cluster.sleep(20_000);
  assert.deepEqual(
    attempts.map(({ signal }) => signal.aborted),
    [false, true, true],
  );
});

scenario('a request within a quarter of its timeout runs once', 1, async (cluster, client) => {
  const { faults, tried } = await balanced(cluster, client, 'ab');
  for (const address of 'ab') faults[address] = () => cluster.sleep(14_000);
  assert.equal((await tried(1, { timeoutMs: 60_000 })).length, 1);
});

scenario('without hedging, attempts never overlap', 1, async (cluster, client) => {
  const { faults, tried } = await balanced(cluster, client, 'ab', { hedgeAfterMs: Infinity });
  for (const address of 'ab') faults[address] = () => cluster.sleep(70_000);
  assert.equal((await tried(1, { timeoutMs: Infinity })).length, 1);
});

scenario('a short timeout leaves time for another instance', 1, async (cluster, client) => {
  const { faults, tried } = await balanced(cluster, client, 'ab');
  faults.a = freeze;
  assert.equal(countOf('b', await tried(4, { timeoutMs: 200 })), 4);
});

scenario('timeouts before the first hedge eject an instance', 1, async (cluster, client) => {
  const { faults, run } = await balanced(cluster, client, 'ab', { hedgeAfterMs: 5000 });
  faults.a = freeze;
  const hints = [];
  for (let i = 0; i < 20; i++) await run({ timeoutMs: 200 }).catch(({ hint }) => hints.push(hint));
  assert.deepEqual(hints, Array(3).fill('the service "api" did not respond in time; tried a'));
});

scenario('a request that fails everywhere ejects no instance', 1, async (cluster, client) => {
  const { balancer, tried } = await balanced(cluster, client, 'abc');
  for (let i = 0; i < 5; i++) {
    const seen = [];
    const invalid = ({ address }) => {
      seen.push(address);
      throw new RangeError(`attempt ${seen.length}`);
    };
    await assert.rejects(balancer.run(invalid), { name: 'RangeError', message: 'attempt 3' });
    assert.deepEqual(seen.sort(), ['a', 'b', 'c']);
  }
  assert.ok('abcabcab'.includes(await tried(6)));
});

scenario('a request waits for a first instance or a replacement', 1, async (cluster, client) => {
  const { service, faults, run } = await balanced(cluster, client, '');
  const hint = 'the service "api" has no registered instance';
  await assert.rejects(run(), { reason: 'deadlineExceeded', hint });
  const first = run();
  await cluster.sleep(5000);
  await service.register('a');
  assert.equal(await first, 'a');
  faults.a = refuse;
  const second = run();
  await service.register('b');
  assert.equal(await second, 'b');
});

scenario('an instance that registers again is no longer ejected', 1, async (cluster, client) => {
  const { service, registrations, faults, tried } = await balanced(cluster, client, 'ab');
  faults.a = refuse;
  await tried(10);
  delete faults.a;
  await registrations[0].close();
  await service.register('a');
  await cluster.sleep(100);
  assert.equal(countOf('a', await tried(10)), 5);
});

scenario('requests continue while etcd is unreachable', 1, async (cluster, client) => {
  const { faults, tried } = await balanced(cluster, client, 'ab');
  cluster.cutOff('client', 100_000);
  await cluster.sleep(90_000);
  faults.a = refuse;
  assert.equal(countOf('b', await tried(10)), 10);
});

scenario('a signal and close() abort the attempts in flight', 1, async (cluster, client) => {
  const { balancer, faults, attempts, run } = await balanced(cluster, client, 'a');
  faults.a = freeze;
  const canceler = new AbortController();
  const canceled = assert.rejects(run({ signal: canceler.signal }), RangeError);
  const closed = assert.rejects(run(), { reason: 'closed' });
  canceler.abort(new RangeError());
  await canceled;
  balancer.close();
  await closed;
  await assert.rejects(run(), { reason: 'closed' });
  assert.deepEqual(
    attempts.map(({ signal }) => signal.aborted),
    [true, true],
  );
  assert.deepEqual(getEventListeners(canceler.signal, 'abort'), []);
});

scenario('invalid arguments are named', 1, async (cluster, client) => {
  const { service, balancer } = await balanced(cluster, client, '');
  await assert.rejects(balancer.run('/path'), /work must be a function/);
  await assert.rejects(service.balancer({ ejectMs: -1 }), /options.ejectMs must be a number/);
  await assert.rejects(service.grpcResolver({}), /grpc must be the module @grpc\/grpc-js/);
});

scenario('a failed hedge leaves the slow attempt running', 1, async (cluster, client) => {
  const { balancer } = await balanced(cluster, client, 'abc');
  const startsMs = [];
  const work = () =>
    startsMs.push(cluster.nowMs) === 1 ? cluster.sleep(8000).then(() => 'slow') : refuse();
  assert.equal(await balancer.run(work), 'slow');
  assert.deepEqual(
    startsMs.map((ms) => Math.round((ms - startsMs[0]) / 100)),
    [0, 25, 25],
  );
});

scenario('a change of the list does not delay the hedge', 1, async (cluster, client) => {
  const { service, balancer } = await balanced(cluster, client, 'a');
  const startMs = cluster.nowMs;
  const result = balancer.run(({ address }) => (address === 'a' ? freeze() : address));
  await cluster.sleep(1000);
  await service.register('b');
  assert.equal(await result, 'b');
  assert.equal(Math.round((cluster.nowMs - startMs) / 100), 25);
});

scenario('a hedge counts against its instance only if it fails', 1, async (cluster, client) => {
  const { service } = await balanced(cluster, client, 'ab');
  for (const [hedge, served] of [
    [freeze, 5],
    [refuse, 0],
  ]) {
    const balancer = await service.balancer();
    const addressOf = () => balancer.run(({ address }) => address);
    if ((await addressOf()) === 'a') await addressOf();
    for (let i = 0; i < 3; i++) {
      await balancer.run(({ address }) => (address === 'a' ? cluster.sleep(2600) : hedge()));
      // A request that is canceled passes the turn of b, and changes no count.
      const canceler = new AbortController();
      const cancel = () => canceler.abort() ?? freeze();
      await assert.rejects(balancer.run(cancel, { signal: canceler.signal }), {
        name: 'AbortError',
      });
    }
    assert.equal(countOf('b', (await times(10, addressOf)).join('')), served);
  }
});

scenario('a canceled or widely slow request ejects no instance', 1, async (cluster, client) => {
  const { faults, run, tried } = await balanced(cluster, client, 'ab');
  for (let i = 0; i < 8; i++) {
    const canceler = new AbortController();
    faults.a = () => canceler.abort(new RangeError()) ?? freeze();
    await run({ signal: canceler.signal }).catch(() => undefined);
  }
  delete faults.a;
  assert.equal(countOf('a', await tried(10)), 5);
  Object.assign(faults, { a: freeze, b: freeze });
  for (let i = 0; i < 4; i++)
    await assert.rejects(run({ timeoutMs: 200 }), { reason: 'deadlineExceeded' });
  delete faults.a;
  delete faults.b;
  assert.equal(countOf('a', await tried(10)), 5);
});

scenario('a retry prefers an instance that is not ejected', 1, async (cluster, client) => {
  const { service, balancer, faults, tried } = await balanced(cluster, client, 'abc');
  faults.a = refuse;
  await tried(12);
  await service.register('b', { metadata: 'a change keeps the ejection' });
  await cluster.sleep(100);
  const retries = [];
  for (let i = 0; i < 20; i++) {
    let calls = 0;
    retries.push(await balancer.run(({ address }) => (calls++ === 0 ? refuse() : address)));
    await tried(2);
  }
  assert.deepEqual([...new Set(retries)].sort(), ['b', 'c']);
});

scenario('the first of two simultaneous results wins', 1, async (cluster, client) => {
  const { balancer } = await balanced(cluster, client, 'ab');
  const resolvers = [];
  const result = balancer.run(() => new Promise((resolve) => resolvers.push(resolve)));
  await cluster.until(() => resolvers.length === 2);
  for (const [at, resolve] of resolvers.entries()) resolve(at);
  assert.equal(await result, 0);
});

scenario('a request without a timeout leaves a frozen instance', 1, async (cluster, client) => {
  const { balancer } = await balanced(cluster, client, 'ab');
  const startMs = cluster.nowMs;
  let calls = 0;
  await balancer.run(() => (calls++ === 0 ? freeze() : undefined), { timeoutMs: Infinity });
  assert.equal(Math.round((cluster.nowMs - startMs) / 1000), 60);
});
