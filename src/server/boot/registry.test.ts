// The calls to a v3 discovery service and those of --join, against a real member on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertOutcome, ScriptedPeers, urlOf } from '../../../test/doubles/scripted-peers.js';
import { ClientAndMember } from '../../../test/harness/virtual/client-and-member.js';
import { kvMethods } from '../../wire/gen/methods.js';
import { clientCalls } from './membership-calls.js';
import { openRegistry } from './registry.js';

const OPTIONS = { endpoints: ['127.0.0.1:2379'], dialTimeoutMs: 1000, requestTimeoutMs: 200 };

/** Returns the arguments of each callback within `ms`. */
function callbacksOf({ time }, send, ms = 50) {
  const calls = [];
  send((...values) => calls.push(values));
  time.advance(ms);
  return calls;
}

test('keys are listed in the order of their creation, and a wait ends at the next change', () => {
  const world = new ClientAndMember();
  const registry = openRegistry(world.host, OPTIONS);
  const call = (name, ...values) => callbacksOf(world, (done) => registry[name](...values, done));
  for (const key of ['/m/b', '/m/a', '/other'])
    assert.deepEqual(call('put', key, key), [[undefined]]);
  assert.deepEqual(call('get', '/m/a'), [[undefined, '/m/a']]);
  assert.deepEqual(call('get', '/m'), [[undefined, undefined]]);
  const entries = ['/m/b', '/m/a'].map((key) => ({ key, value: key }));
  assert.deepEqual(call('list', '/m'), [[undefined, { revision: 4, entries }]]);
  const waits = [2, 3].map((after) => call('awaitChange', '/m', after));
  assert.deepEqual(waits, [[[undefined]], []]);
  for (const key of ['/m/c', '/m/d']) call('put', key, '');
  assert.deepEqual(waits, [[[undefined]], [[undefined]]]);

  const late = callbacksOf(world, (done) => {
    registry.awaitChange('/m', 2, done);
    registry.get('/m/a', done);
    registry.put('/late', '', done);
    registry.close();
  });
  assert.deepEqual([late, world.keys('/late')], [[], []]);
});

test('a compacted revision ends a wait with a failure', () => {
  const world = new ClientAndMember();
  for (const key of 'abc') world.put(key, '');
  world.call(kvMethods.compact, { revision: 4 });
  const registry = openRegistry(world.host, OPTIONS);
  assert.match(
    callbacksOf(world, (done) => registry.awaitChange('a', 1, done)).join(),
    /compacted/,
  );
});

test('without a server, each call fails with the connection error', () => {
  const world = new ScriptedPeers();
  const registry = openRegistry(world.host, OPTIONS);
  for (const [name, values, rest] of [
    ['get', ['k'], [undefined]],
    ['list', ['k'], [{ revision: 0, entries: [] }]],
    ['put', ['k', 'v'], []],
  ]) {
    const [[failure, ...others], ...more] = callbacksOf(
      world,
      (done) => registry[name](...values, done),
      300,
    );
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

test('--join adds a learner, lists it and removes it through the client API', () => {
  const world = new ClientAndMember();
  const calls = clientCalls(world.host, OPTIONS);
  const call = (name, value) =>
    callbacksOf(world, (done) =>
      calls[name](value, { timeoutMs: 40, succeeded: done, failed: done }),
    )[0][0];
  call('addLearner', [urlOf(2)]);
  const { clusterId, members } = call('list', true);
  assert.equal(clusterId, world.call(kvMethods.range, { key: 'k' }).header.clusterId);
  const { id } = members.find(({ isLearner }) => isLearner);
  call('remove', id);
  assert.equal(call('list', false).members.length, 1);
  assert.match(call('remove', id), /member not found/);
});
