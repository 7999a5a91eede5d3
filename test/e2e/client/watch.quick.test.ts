// Watch on the built server: what is refused on a stream without ending it, what ends it, and how
// a server stops that has streams open. test/e2e/BAD_INPUT.md counts the cases.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { WatchCreateRequest, WatchResponse } from '../../../src/wire/gen/etcdserverpb.js';
import { assertServes, put, startServer } from '../../harness/built-server.js';
import { assertDocumented } from '../../harness/documented.js';
import { GrpcConnection } from '../../harness/protocols/grpc-call.js';
import { WatchStream } from '../../harness/protocols/watch-stream.js';

interface Refusal {
  readonly name: string;
  readonly request: Partial<WatchCreateRequest>;
  readonly reason: string;
}

const REFUSALS: readonly Refusal[] = [
  {
    name: 'watch from a negative revision',
    request: { key: 'a', startRevision: -5 },
    reason: 'etcdserver: mvcc: required revision has been compacted',
  },
  {
    name: 'watch of a range that ends before it begins',
    request: { key: 'b', rangeEnd: 'a' },
    reason: 'mvcc: watcher range is empty',
  },
  {
    name: 'watch with an id that is taken',
    request: { key: 'b', watchId: 7n },
    reason: 'mvcc: duplicate watch ID provided on the WatchStream',
  },
  {
    name: 'watch with id -1',
    request: { key: 'b', watchId: -1n },
    reason: 'mvcc: duplicate watch ID provided on the WatchStream',
  },
];

function shown(message: WatchResponse): unknown {
  const { watchId, created, canceled, cancelReason } = message;
  return { watchId, created, canceled, cancelReason };
}

test('refused watchers leave the stream as it was', async (t) => {
  assertDocumented(import.meta.url, REFUSALS);
  const member = await startServer(t);
  const stream = new WatchStream(member.clientUrl);
  const connection = new GrpcConnection(member.clientUrl);
  stream.create({ key: 'a', watchId: 7n });
  assert.equal((await stream.next()).watchId, 7n);
  for (const { name, request, reason } of REFUSALS) {
    stream.create(request);
    assert.deepEqual(
      shown(await stream.next()),
      { watchId: -1n, created: true, canceled: true, cancelReason: reason },
      name,
    );
    await put(connection, 'a', name);
    const { watchId, events } = await stream.next();
    assert.equal(watchId, 7n);
    assert.equal(Buffer.from(events[0]?.kv?.value ?? []).toString(), name);
  }
  stream.cancel(99n);
  stream.cancel(7n);
  stream.cancel(7n);
  stream.create({ key: 'a' });
  assert.deepEqual(shown(await stream.next()), {
    ...{ watchId: 7n, created: false, canceled: true, cancelReason: '' },
  });
  assert.equal((await stream.next()).created, true);
  stream.close();
  connection.close();
  await assertServes(member, 'refused watchers');
});

test('bytes that are no request end the stream', async (t) => {
  const member = await startServer(t);
  const stream = new WatchStream(member.clientUrl);
  stream.create({ key: 'a' });
  await stream.next();
  stream.send(Uint8Array.of(0x0a, 0xff, 0xff));
  const { code, message } = await stream.end();
  assert.equal(code, 13);
  assert.match(message, /^grpc: failed to unmarshal the received message: /);
  stream.close();
  await assertServes(member, 'a broken watch request');
});

test('a server that stops sends its watchers on', async (t) => {
  const member = await startServer(t);
  const stream = new WatchStream(member.clientUrl);
  stream.create({ key: 'a' });
  await stream.next();
  const stopped = member.stop();
  assert.deepEqual(await stream.end(), { code: 14, message: 'etcdserver: server stopped' });
  await stopped;
  stream.close();
});
