// The calls to a v3 discovery service and those of --join, against a real member on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertOutcome, ScriptedPeers, urlOf } from '../../../test/doubles/scripted-peers.js';
import { keysOf, put, withMember } from '../../../test/harness/virtual/single-member.js';
import { clientCalls } from './membership-calls.js';
import { openRegistry } from './registry.js';

const OPTIONS = { endpoints: ['m1:2379'], dialTimeoutMs: 1000, requestTimeoutMs: 200 };

/** Returns the arguments of each callback within 50 ms. */
async function callbacksOf(cluster, send) {
  const calls = [];
  send((...values) => calls.push(values));
  await cluster.sleep(50);
  return calls;
}

test('keys are listed in the order of their creation, and a wait ends at the next change', () =>
  withMember(async (cluster, client) => {
    const registry = openRegistry(cluster.newHost('joiner'), OPTIONS);
    const call = (name, ...values) =>
      callbacksOf(cluster, (done) => registry[name](...values, done));
    for (const key of ['/m/b', '/m/a', '/other'])
      assert.deepEqual(await call('put', key, key), [[undefined]]);
    assert.deepEqual(await call('get', '/m/a'), [[undefined, '/m/a']]);
    assert.deepEqual(await call('get', '/m'), [[undefined, undefined]]);
    const entries = ['/m/b', '/m/a'].map((key) => ({ key, value: key }));
    assert.deepEqual(await call('list', '/m'), [[undefined, { revision: 4, entries }]]);
    const waits = [await call('awaitChange', '/m', 2), await call('awaitChange', '/m', 3)];
    assert.deepEqual(waits, [[[undefined]], []]);
    for (const key of ['/m/c', '/m/d']) await call('put', key, '');
    assert.deepEqual(waits, [[[undefined]], [[undefined]]]);

    const late = await callbacksOf(cluster, (done) => {
      registry.awaitChange('/m', 2, done);
      registry.get('/m/a', done);
      registry.put('/late', '', done);
      registry.close();
    });
    assert.deepEqual([late, await keysOf(client, '/late')], [[], []]);
  }));

test('a compacted revision ends a wait with a failure', () =>
  withMember(async (cluster, client) => {
    for (const key of 'abc') await put(client, key, '');
    await client.rpc.kv.compact({ revision: 4 });
    const registry = openRegistry(cluster.newHost('joiner'), OPTIONS);
    assert.match(
      (await callbacksOf(cluster, (done) => registry.awaitChange('a', 1, done))).join(),
      /compacted/,
    );
  }));

test('without a server, each call fails with the connection error', () => {
  const world = new ScriptedPeers();
  const registry = openRegistry(world.host, { ...OPTIONS, endpoints: ['127.0.0.1:2379'] });
  for (const [name, values, rest] of [
    ['get', ['k'], [undefined]],
    ['list', ['k'], [{ revision: 0, entries: [] }]],
    ['put', ['k', 'v'], []],
  ]) {
    const calls = [];
    registry[name](...values, (...results) => calls.push(results));
    world.time.advance(300);
    const [[failure, ...others], ...more] = calls;
    assert.match(failure, /\(.*ECONNREFUSED.*\)$/);
    assert.deepEqual([others, more], [rest, []]);
  }
});

test('the TLS files are read when the connection is opened', () => {
  const ENCRYPTED =
    '-----BEGIN ENCRYPTED PRIVATE KEY-----\nAA==\n-----END ENCRYPTED PRIVATE KEY-----';
  for (const [paths, expected] of [
    [{}, [undefined, undefined, undefined]],
    [{ certPath: '/t/cert', keyPath: '/t/key', caPath: '/t/ca' }, ['cert', 'key', 'ca']],
    [{ caPath: '/t/missing' }, /\/t\/missing/],
    [{ keyPath: '/t/encrypted' }, /^tls: .*\/t\/encrypted/],
  ]) {
    const world = new ScriptedPeers();
    for (const name of ['cert', 'key', 'ca']) world.write(`/t/${name}`, name);
    world.write('/t/encrypted', ENCRYPTED);
    const tls = { certPath: '', keyPath: '', caPath: '', skipVerification: false, ...paths };
    const registry = openRegistry(world.host, {
      ...OPTIONS,
      endpoints: ['https://127.0.0.1:2379'],
      tls,
    });
    let outcome = registry;
    world.host.network.connect = (_address, options) => {
      outcome = [options.tls.certificatePem, options.tls.keyPem, options.tls.caPem];
    };
    registry.get?.('k', assert.fail);
    world.time.settle();
    assertOutcome(outcome, expected, JSON.stringify(paths));
  }
});

test('--join adds a learner, lists it and removes it through the client API', () =>
  withMember(async (cluster, client) => {
    const calls = clientCalls(cluster.newHost('joiner'), OPTIONS);
    const call = async (name, value) =>
      (
        await callbacksOf(cluster, (done) =>
          calls[name](value, { timeoutMs: 40, succeeded: done, failed: done }),
        )
      )[0][0];
    await call('addLearner', [urlOf(2)]);
    const { clusterId, members } = await call('list', true);
    assert.equal(clusterId, (await client.rpc.kv.range({ key: 'k' })).header.clusterId);
    const { id } = members.find(({ isLearner }) => isLearner);
    await call('remove', id);
    assert.equal((await call('list', false)).members.length, 1);
    assert.match(await call('remove', id), /member not found/);
  }));
