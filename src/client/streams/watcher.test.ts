// A watcher and its streams: what it survives, over a port that the test speaks through.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code, Errors } from '../../base/errors.js';
import { createPrng } from '../../host/prng.js';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import type { ClientStreamEvents, GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import {
  decodeWatchResponse,
  encodeWatchResponse,
  newWatchResponse,
} from '../../wire/gen/etcdserverpb.js';
import type { CallPort } from '../calls/call-port.js';
import { Watcher } from './watcher.js';

const GONE: GrpcStatus = { code: Code.unavailable, message: 'connection refused' };

class Port implements CallPort {
  readonly time = new VirtualTime();
  readonly host = { clock: this.time, timers: this.time, random: createPrng(1) };
  readonly streams: ClientStreamEvents[] = [];

  unary(): never {
    throw new Error('a watcher calls nothing else');
  }

  stream(_path: string, _options: object, events: ClientStreamEvents) {
    this.streams.push(events);
    const nothing = (): void => undefined;
    return {
      send: () => true,
      halfClose: nothing,
      cancel: nothing,
      pause: nothing,
      resume: nothing,
    };
  }

  renewsToken({ message }: GrpcStatus, isRepeated: boolean): boolean {
    return !isRepeated && message === Errors.invalidAuthToken.message;
  }
}

test('a member that was long away has forgotten the token: the watch goes on with a new one', () => {
  const port = new Port();
  const ends: GrpcStatus[] = [];
  new Watcher(
    port,
    { key: 'a' },
    {},
    { decode: decodeWatchResponse, onResponse: () => undefined, onEnd: (s) => ends.push(s) },
  );
  for (let i = 0; i < 5; i++) {
    port.streams.at(-1)?.onStatus(GONE);
    port.time.advance(60_000);
  }
  assert.equal(port.streams.length, 6);
  const { message: cancelReason } = Errors.invalidAuthToken;
  const refusal = newWatchResponse({ watchId: -1n, created: true, canceled: true, cancelReason });
  for (const streams of [7, 8]) {
    port.streams.at(-1)?.onMessage(encodeWatchResponse(refusal));
    port.time.advance(60_000);
    assert.equal(port.streams.length, streams);
  }
  assert.deepEqual(ends, []);
  // A new token does not help either.
  port.streams.at(-1)?.onMessage(encodeWatchResponse(refusal));
  assert.deepEqual(
    ends.map(({ message }) => message),
    [cancelReason],
  );
});
