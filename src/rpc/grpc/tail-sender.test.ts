// A unary response whose tail is produced as the client reads.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { grpcMessage } from '../../../test/doubles/raw-http2.js';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import { fromLatin1 } from '../../base/bytes.js';
import { ErrorCode } from '../../wire/http2/frames.js';

const PATH = '/test.Test/Large';
const PARTS = [...'abcdefgh'].map((letter) => letter.repeat(1_000_000));

function worldWithTails() {
  const world = new RpcWorld();
  const tails = [];
  world.methods.unary(PATH, (call) => {
    const respond = () => {
      if (!call.hasRoom()) return call.whenRoom(respond);
      const pages = PARTS.slice(1).map((part) => fromLatin1(part));
      let write = (_chunks) => false;
      const tail = {
        pages,
        isCancelled: false,
        sizeBytes: pages.length * pages[0].length,
        attach: (sink) => {
          write = sink;
        },
        resume: () => {
          while (pages.length > 0 && write([pages.shift()]));
        },
        reclaim: () => {},
        cancel: () => {
          tail.isCancelled = true;
        },
      };
      tails.push(tail);
      call.respondChunks([fromLatin1(PARTS[0])], tail);
    };
    respond();
  });
  return { world, tails };
}

test('the tail follows the flow-control windows and completes one message', () => {
  const { world, tails } = worldWithTails();
  const raw = world.raw().open().call(1, PATH, '');
  world.settle();
  assert.equal(tails[0].pages.length, 7);
  raw.windowUpdate(0, 100_000_000).windowUpdate(1, 2_500_000);
  world.settle();
  assert.equal(tails[0].pages.length, 5);
  assert.equal(raw.field(1, 'grpc-status'), undefined);
  raw.windowUpdate(1, 100_000_000);
  world.settle();
  assert.ok(Buffer.from(raw.dataOf(1)).equals(grpcMessage(PARTS.join(''))));
  assert.equal(raw.field(1, 'grpc-status'), '0');
});

test('an unread tail counts as unsent until the client resets the stream', () => {
  const { world, tails } = worldWithTails();
  const raw = world.raw().open().call(1, PATH, '').call(3, PATH, '');
  world.settle();
  assert.equal(tails.length, 1);
  raw.reset(1, ErrorCode.cancel);
  world.settle();
  assert.deepEqual(
    tails.map((tail) => tail.isCancelled),
    [true, false],
  );
});

test('the tail of a call that is already over is cancelled', () => {
  const world = new RpcWorld();
  let cancellations = 0;
  world.methods.unary(PATH, (call) => {
    call.finish(2, 'over');
    const cancel = () => cancellations++;
    call.respondChunks([], { sizeBytes: 1, attach: assert.fail, resume: assert.fail, cancel });
  });
  world.raw().open().call(1, PATH, '');
  world.settle();
  assert.equal(cancellations, 1);
});

test('a stream is reset if its tail is aborted, or if it ends within the message', () => {
  for (const isAborted of [true, false]) {
    const world = new RpcWorld();
    const events = [];
    let end = () => {};
    world.methods.stream(PATH, (call) => {
      call.onCancel(() => events.push('call canceled'));
      call.sendChunks([fromLatin1('head')], {
        sizeBytes: 1,
        attach: (_write, abort) => {
          end = isAborted ? abort : () => call.abort({ code: 14, message: 'stopping' });
        },
        resume: () => {},
        cancel: () => events.push('tail canceled'),
      });
    });
    const raw = world.raw().open().call(1, PATH, '');
    world.settle();
    end();
    world.settle();
    assert.deepEqual(events.sort(), ['call canceled', 'tail canceled']);
    assert.equal(raw.field(1, 'grpc-status'), undefined);
    assert.equal(raw.resetCode(1), ErrorCode.internalError);
  }
});
