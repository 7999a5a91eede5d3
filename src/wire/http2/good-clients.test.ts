// Clients that are fast, or that cancel much, are not taken for floods.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { grpcFields } from '../../../test/doubles/raw-http2.js';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import { ErrorCode, FrameType } from './frames.js';

const PATH = '/test.Test/Stream';

function assertTolerated({ responds, batches, streams, waitMs = 0 }, finish) {
  const world = new RpcWorld();
  let calls = 0;
  world.methods.stream(PATH, (call) => {
    calls++;
    if (responds) call.send(new Uint8Array());
  });
  const raw = world.raw().open().windowUpdate(0, 1_000_000);
  const block = raw.block(grpcFields(PATH));
  for (let batch = 0; batch < batches; batch++) {
    const ids = Array.from({ length: streams }, (_, at) => 1 + 2 * (batch * streams + at));
    for (const id of ids) raw.frame(FrameType.headers, 4, id, block);
    world.settle();
    world.time.advance(waitMs);
    for (const id of ids) finish(raw, id);
  }
  world.settle();
  assert.deepEqual([raw.goAway()?.debug, calls], [undefined, batches * streams]);
}

const cancel = (raw, id) => raw.reset(id, ErrorCode.cancel);

test('a reset after each response, as from KeepAliveOnce', () =>
  assertTolerated({ responds: true, batches: 30, streams: 1000 }, cancel));

test('all calls are canceled at once, after waiting for a leader', () =>
  assertTolerated({ responds: false, batches: 1, streams: 30_000, waitMs: 100 }, cancel));

test('a ping after each response, as grpc-go estimates the bandwidth', () =>
  assertTolerated({ responds: true, batches: 12_000, streams: 1 }, (raw) =>
    raw.frame(FrameType.ping, 0, 0, new Uint8Array(8)),
  ));
