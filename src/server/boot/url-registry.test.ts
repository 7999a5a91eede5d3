// The requests to a v2 discovery service, and which of its responses are failures.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertOutcome, ScriptedPeers } from '../../../test/doubles/scripted-peers.js';
import { DiscoveryService } from '../../../test/doubles/discovery-service.js';
import { openUrlRegistry } from './url-registry.js';

const CALLS = {
  get: (registry, done) => registry.get('/d/size', done),
  list: (registry, done) => registry.list('/d', done),
  put: (registry, done) => registry.put('/d/1', 'n1=a&b', done),
  wait: (registry, done) => registry.awaitChange('/d', 7, done),
};

function call(name, response, token = DiscoveryService.URL) {
  const world = new ScriptedPeers();
  const service = new DiscoveryService(world.host);
  service.respond = () => response;
  const { registry } = openUrlRegistry(world.host, { ...DiscoveryService.OPTIONS, token });
  CALLS[name](registry, (failure, value) => world.done(failure ?? value));
  return { world, service, registry };
}

test('the URL needs a scheme, a host and a path, and decides the port and TLS', () => {
  for (const [token, expected] of [
    ['http://10.0.0.1//a//b/', '/a/b 80 plain'],
    ['https://10.0.0.1/a', '/a 443 tls ""'],
    ['https://example.test:8443/a', '/a 8443 tls "example.test"'],
    ['http://10.0.0.1/', /must be an http or https URL/],
    ['ftp://10.0.0.1/a', /must be an http or https URL/],
    ['http://10.0.0.1:99999999:x/a', /must be an http or https URL/],
  ]) {
    const world = new ScriptedPeers();
    const opened = openUrlRegistry(world.host, { ...DiscoveryService.OPTIONS, token });
    let outcome = opened;
    world.host.network.connect = ({ port }, { tls }) => {
      assert.notEqual(tls?.skipVerification, true);
      outcome = `${opened.directory} ${port} ${tls ? `tls "${tls.serverName}"` : 'plain'}`;
    };
    opened.registry?.get('/a', assert.fail);
    world.time.settle();
    assertOutcome(outcome, expected, token);
  }
});

test('each call makes one request', () => {
  for (const [name, expected] of [
    ['get', 'GET 10.0.0.99 /d/size?quorum=true'],
    ['list', 'GET 10.0.0.99 /d?quorum=true'],
    ['put', 'PUT 10.0.0.99 /d/1?prevExist=false value=n1%3Da%26b'],
    ['wait', 'GET 10.0.0.99 /d?wait=true&recursive=true&waitIndex=8'],
  ]) {
    const { world, service, registry } = call(name, undefined);
    world.time.settle();
    assert.deepEqual(service.requests, [expected]);
    registry.close();
    world.time.advance(60_000);
    assert.deepEqual(world.results, []);
  }
});

test('only the error code that a call expects is no failure', () => {
  const error = (errorCode) => ({ status: 400, body: { errorCode } });
  const nodes = [
    { key: '/x/b', value: 'B', createdIndex: 5 },
    { key: '/x/a', value: 'A', createdIndex: 6 },
    { key: '/x/y/c', value: 'C', createdIndex: 4 },
    ...[{ key: '/x/_config' }, { value: 'no key' }, null],
  ];
  const entries = [...'cba'].map((name) => ({ key: `/d/${name}`, value: name.toUpperCase() }));
  for (const [name, response, expected] of [
    ['get', { body: { node: { value: '3' } } }, '3'],
    ['get', { body: { node: { value: 3 } } }, undefined],
    ['get', error(100), undefined],
    ['get', error(105), /^HTTP 400: \{"errorCode":105\}$/],
    ['get', { status: 502, body: 'bad gateway\n' }, 'HTTP 502: bad gateway'],
    ['get', { body: 'null' }, 'HTTP 200: null'],
    ['get', undefined, /time/i],
    ['list', { body: { node: { nodes } }, index: 9 }, { revision: 9, entries }],
    ['list', { body: { node: {} } }, { revision: 0, entries: [] }],
    ['list', { body: {} }, 'HTTP 200: {}'],
    ['put', error(105), undefined],
    ['put', error(100), /^HTTP 400/],
    ['wait', error(401), undefined],
    ['wait', undefined, undefined],
  ]) {
    const { world } = call(name, response);
    world.time.runUntil(() => world.results.length > 0);
    assertOutcome(world.results[0], expected, `${name} ${JSON.stringify(response)}`);
    assert.equal(world.nowMs, response ? 0 : name === 'wait' ? 30_000 : 2000);
  }
  const { world } = call('wait', undefined, 'http://10.0.0.98/a');
  assert.match(world.result(), /ECONNREFUSED/);
});
