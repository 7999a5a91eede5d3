// When the health probes report several clusters, and when they stop; on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { Code } from '../../base/errors.js';
import { encodeCompactionResponse, newResponseHeader } from '../../wire/gen/etcdserverpb.js';
import { EndpointHealth } from './endpoint-health.js';

const responseOf = ({ clusterId }) =>
  encodeCompactionResponse({ header: newResponseHeader({ clusterId }) });

/** Each member is a cluster ID and the code of its probes. All have responded to one call. */
function clientOf(...members) {
  const time = new VirtualTime();
  const channels = members.map(([clusterId, code = Code.ok], port) => ({
    address: { kind: 'tcp', host: 'm', port },
    clusterId,
    code,
    probes: 0,
    unary(_path, _request, _options, done) {
      this.probes++;
      const response = this.code === Code.ok ? responseOf(this) : new Uint8Array();
      time.after(1, () => done({ code: this.code, message: '' }, response));
    },
  }));
  const health = new EndpointHealth(time, () => channels);
  health.setEnabled(true);
  for (const channel of channels) health.onResponse(channel, responseOf(channel));
  time.advance(2);
  return { time, channels, health, refusal: () => health.clusters.refusal() };
}

test('endpoints of one cluster cause no probe, also with a malformed response or no ID', () => {
  const { channels, health, refusal } = clientOf([1n], [1n], [0n]);
  health.onResponse(channels[2], Uint8Array.of(10, 200));
  assert.deepEqual([refusal(), channels[0].probes], [undefined, 0]);
});

test('two clusters that serve are named, also if one rejects the token', () => {
  for (const code of [Code.ok, Code.unauthenticated, Code.invalidArgument]) {
    const { time, refusal } = clientOf([10n], [11n, code], [12n, Code.unavailable], [0n]);
    assert.match(refusal().message, /\(m:0 to a, m:1 to b\)/);
    time.advance(60_000);
    assert.equal(refusal().reason, 'differentClusters');
  }
});

test('a member of another cluster that shows no quorum causes no refusal', () => {
  for (const code of [Code.unavailable, Code.deadlineExceeded, Code.resourceExhausted]) {
    const { time, channels, refusal } = clientOf([1n], [2n, code]);
    time.advance(60_000);
    assert.deepEqual([refusal(), channels[0].probes], [undefined, 1]);
  }
});

test('the refusal ends at once when the connection to one cluster ends', () => {
  const { channels, refusal } = clientOf([1n], [2n]);
  channels.pop();
  assert.equal(refusal(), undefined);
});

test('the refusal ends without a call after a quorum loss, or when a proxy changes its cluster', () => {
  const expired = { code: Code.unauthenticated };
  for (const changes of [[{ code: Code.unavailable }], [{ clusterId: 2n }], [expired, expired]]) {
    const { time, channels, refusal } = clientOf([1n], [2n]);
    time.advance(3000);
    for (const [index, change] of changes.entries()) Object.assign(channels[index], change);
    time.advance(1000);
    assert.equal(refusal(), undefined);
  }
});

test('a Unix socket is named by its path', () => {
  const { channels, refusal } = clientOf([1n], [2n]);
  channels[0].address = { kind: 'unix', path: '/run/etcd.sock' };
  assert.match(refusal().message, /\(\/run\/etcd.sock to 1, /);
});
