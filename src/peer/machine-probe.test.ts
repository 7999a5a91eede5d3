// Which addresses a probe dials, and what counts as a response.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { machineProbe } from './machine-probe.js';

const listener = { kind: 'tcp', host: '10.0.0.1', port: 2380 };

for (const [name, dialer, port] of [
  ['the same machine', { ...listener, port: 40_000 }, 40_000],
  ['another machine', { ...listener, host: '10.0.0.9', port: 40_000 }, 2380],
  ['nowhere', undefined, 2380],
]) {
  test(`if the peer dials from ${name}, the fourth probe goes to port ${port}`, () => {
    const ports = [];
    const connect = (address, options) => {
      assert.deepEqual(options, { timeoutMs: 7, localHost: 'local' });
      ports.push(address.port);
    };
    const probe = machineProbe({ network: { connect }, localHost: 'local' }, { listener, dialer });
    for (let i = 0; i < 5; i++) probe(7, assert.fail);
    assert.deepEqual(ports, [2380, 2380, 2380, port, 2380]);
  });
}

for (const [code, expected] of [
  [undefined, ['closed', true]],
  ['ECONNREFUSED', [false]],
  ['EMFILE', [false]],
  ['ETIMEDOUT', []],
  ['EHOSTUNREACH', []],
  ['EHOSTDOWN', []],
]) {
  test(`a probe that ends with ${code ?? 'a connection'} is ${expected.length ? 'not ' : ''}silence`, () => {
    const events = [];
    const connect = (_address, _options, done) =>
      code ? done({ code }) : done(undefined, { reset: () => events.push('closed') });
    machineProbe({ network: { connect } }, { listener })(7, (result) => events.push(result));
    assert.deepEqual(events, expected);
  });
}

test('there is no probe without a TCP connection', () => {
  assert.equal(machineProbe({}, {}), undefined);
  assert.equal(machineProbe({}, { listener: { kind: 'unix', path: 'a' } }), undefined);
});
