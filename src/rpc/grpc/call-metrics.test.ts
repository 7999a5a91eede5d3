// Calls as the page of metrics shows them, made against a server on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { grpcFields, grpcMessage } from '../../../test/doubles/raw-http2.js';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import { Code, etcdError } from '../../base/errors.js';
import { Registry } from '../../base/metrics.js';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { ErrorCode, FrameType } from '../../wire/http2/frames.js';
import { CallMetrics } from './call-metrics.js';
import { GrpcMethods, type GrpcObserver } from '../server-call.js';

const ECHO = '/test.Test/Echo';
const CHAT = '/test.Test/Chat';

/** A world whose calls are counted; figures by name, method and code. */
function countedWorld(areTimed = false) {
  const registry = new Registry();
  // The world makes its methods itself, and its clock: the observer learns of them afterwards.
  let calls: CallMetrics | undefined;
  const observer: GrpcObserver = {
    started: (call) => {
      assert.ok(calls !== undefined);
      return calls.started(call);
    },
  };
  const intercept = (call: { metadata(name: string): string | undefined }) =>
    call.metadata('refuse') === undefined ? undefined : etcdError(Code.unavailable, 'no');
  const world = new RpcWorld({ grpc: { observer, intercept } });
  calls = new CallMetrics(registry, { clock: world.time, methods: world.methods, areTimed });
  const figure = (name: string, labels: string): number | undefined => {
    const line = registry
      .page()
      .split('\n')
      .find((one) => one.startsWith(`${name}{`) && one.includes(labels));
    return line === undefined ? undefined : Number(line.split(' ').at(-1));
  };
  return { world, registry, calls, figure };
}

test('a unary call is started and handled, with a message each way and its bytes', () => {
  const { world, registry, figure } = countedWorld();
  world.raw().open().call(1, ECHO, 'abc').call(3, ECHO, 'x', ['refuse', '1']);
  world.settle();
  const method = 'grpc_method="Echo",grpc_service="test.Test",grpc_type="unary"';
  assert.equal(figure('grpc_server_started_total', method), 2);
  assert.equal(figure('grpc_server_msg_received_total', method), 2);
  assert.equal(figure('grpc_server_msg_sent_total', method), 2);
  assert.equal(figure('grpc_server_handled_total', `grpc_code="OK",${method}`), 1);
  assert.equal(figure('grpc_server_handled_total', `grpc_code="Unavailable",${method}`), 1);
  assert.equal(figure('grpc_server_handled_total', `grpc_code="DataLoss",${method}`), 0);
  assert.match(registry.page(), /^etcd_network_client_grpc_received_bytes_total 4$/m);
  assert.match(registry.page(), /^etcd_network_client_grpc_sent_bytes_total 3$/m);
});

test('an open stream is started and not handled; its end is one more message asked for', () => {
  const { world, figure } = countedWorld();
  const raw = world.raw().open().headers(1, grpcFields(CHAT));
  raw.frame(FrameType.data, 0, 1, grpcMessage('a'));
  world.settle();
  const method = 'grpc_method="Chat",grpc_service="test.Test",grpc_type="bidi_stream"';
  assert.equal(figure('grpc_server_started_total', method), 1);
  assert.equal(figure('grpc_server_msg_received_total', method), 1);
  assert.equal(figure('grpc_server_msg_sent_total', method), 1);
  const canceled = `grpc_code="Canceled",${method}`;
  assert.equal(figure('grpc_server_handled_total', canceled), 0);
  raw.reset(1, ErrorCode.cancel);
  world.settle();
  assert.equal(figure('grpc_server_handled_total', canceled), 1);
  assert.equal(figure('grpc_server_msg_received_total', method), 2);
});

test('methods can be listed before they are called', () => {
  const { calls, figure } = countedWorld();
  assert.equal(figure('grpc_server_started_total', 'Echo'), undefined);
  calls.list((path) => path === ECHO);
  assert.equal(figure('grpc_server_started_total', 'Echo'), 0);
  assert.equal(figure('grpc_server_handled_total', 'grpc_code="OK",grpc_method="Echo"'), 0);
  assert.equal(figure('grpc_server_started_total', 'Chat'), undefined);
});

test('calls are timed only if that is wanted', () => {
  const { world, figure } = countedWorld(true);
  world.methods.unary('/test.Test/Slow', (call) => {
    world.time.after(200, () => call.respond(new Uint8Array(0)));
  });
  world.raw().open().call(1, '/test.Test/Slow', '');
  world.time.advance(300);
  assert.equal(figure('grpc_server_handling_seconds_bucket', 'grpc_type="unary",le="0.1"'), 0);
  assert.equal(figure('grpc_server_handling_seconds_bucket', 'grpc_type="unary",le="0.25"'), 1);
  const plain = new Registry();
  const time = new VirtualTime();
  new CallMetrics(plain, { clock: time, methods: new GrpcMethods(), areTimed: false });
  assert.ok(!plain.families().some(({ name }) => name === 'grpc_server_handling_seconds'));
});
