// The gRPC proxy on virtual time: what it keeps, for whom, and for how long.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code } from '../../src/base/errors.js';
import { PROXY_ANSWERS_BYTES_MAX } from '../../src/base/limits.js';
import { authMethods, kvMethods, leaseMethods } from '../../src/wire/gen/methods.js';
import type { Connection } from '../../src/client/transport/connection.js';
import type { CallOptions } from '../../src/rpc/grpc/grpc-channel.js';
import { SERVICES } from '../../src/wire/gen/services.js';
import { ProxyAndMember, WatchStream } from './proxy-and-member.js';

const DENIED = 'etcdserver: permission denied';
const NO_NAME = 'etcdserver: user name is empty';

/** The value of `key`, by a read that may be old. */
function read(
  proxied: ProxyAndMember,
  client: Connection,
  key: string,
  options: CallOptions = {},
): string {
  const request = { key, serializable: true };
  const answer = proxied.ask(client, kvMethods.range, request, options);
  return typeof answer === 'string' ? answer : String(Buffer.from(answer.kvs[0]?.value ?? []));
}

test('what many read is read once, and never from before a write of this proxy', () => {
  const proxied = new ProxyAndMember();
  const { world } = proxied;
  const clients = Array.from({ length: 10 }, () => proxied.client());
  const [writer = assert.fail()] = clients;
  const hits = (): number => proxied.figure('etcd_grpc_proxy_cache_hits_total');
  world.put('k', 'old');
  for (const client of clients) assert.equal(read(proxied, client, 'k'), 'old');
  assert.equal(hits(), 9);
  const writes = [
    () => proxied.ask(writer, kvMethods.put, { key: 'k', value: Buffer.from('new') }),
    () => proxied.ask(writer, kvMethods.deleteRange, { key: 'a', rangeEnd: 'z' }),
  ];
  for (const [at, write] of writes.entries()) {
    write();
    assert.equal(read(proxied, writer, 'k'), ['new', ''][at]);
  }
  assert.equal(hits(), 9);
  world.put('k', 'from elsewhere');
  assert.equal(read(proxied, writer, 'k'), '');
  world.time.advance(1000);
  assert.equal(read(proxied, writer, 'k'), 'from elsewhere');
});

test('long requests do not fill the memory', () => {
  const proxied = new ProxyAndMember();
  const client = proxied.client();
  for (let i = 0; i < 50; i++) read(proxied, client, `${i}`.padEnd(1_000_000));
  // Each counts twice, for its name and its key.
  const keptMax = Math.floor(PROXY_ANSWERS_BYTES_MAX / 2_000_000);
  assert.equal(proxied.figure('etcd_grpc_proxy_cache_keys_total'), keptMax);
});

test('nobody is shown what another one may read', () => {
  const proxied = new ProxyAndMember();
  const { world } = proxied;
  const client = proxied.client();
  const early = new WatchStream(client).watch({ key: 'k' });
  world.runUntil(() => early.begun !== undefined);
  const names = ['root', 'reader', 'stranger'];
  for (const name of names) world.call(authMethods.userAdd, { name, password: name });
  world.call(authMethods.roleAdd, { name: 'r' });
  const perm = { permType: 0, key: 'k', rangeEnd: '' };
  world.call(authMethods.roleGrantPermission, { name: 'r', perm });
  world.call(authMethods.userGrantRole, { user: 'root', role: 'root' });
  world.call(authMethods.userGrantRole, { user: 'reader', role: 'r' });
  world.put('k', 'secret');
  world.call(authMethods.authEnable, {});
  const [root, reader, stranger] = names.map((name): CallOptions => {
    const answer = proxied.ask(client, authMethods.authenticate, { name, password: name });
    assert.ok(typeof answer !== 'string', String(answer));
    return { metadata: [['token', answer.token]] };
  });

  for (const user of [root, reader]) assert.equal(read(proxied, client, 'k', user), 'secret');
  assert.equal(read(proxied, client, 'k', stranger), DENIED);
  assert.equal(read(proxied, client, 'k'), NO_NAME);

  const watches = [root, reader, reader, stranger, {}].map((user) =>
    new WatchStream(client, user).watch({ key: 'k' }),
  );
  world.runUntil(() => watches.every(({ begun }) => begun !== undefined));
  const reasons = watches.map(({ canceled }) => canceled?.cancelReason.replace(/.*desc = /, ''));
  assert.deepEqual(reasons, [undefined, undefined, undefined, DENIED, NO_NAME]);
  proxied.ask(client, kvMethods.put, { key: 'k' }, root);
  world.time.advance(1000);
  assert.deepEqual(early.revisions, [2], 'nothing after authentication was enabled');
  assert.deepEqual(
    watches.map(({ revisions }) => revisions),
    [[3], [3], [3], [], []],
  );
  assert.equal(proxied.watchers(), 2, 'one for each token');
});

test('renewals of all clients are few for the member, and outlive it', () => {
  const proxied = new ProxyAndMember();
  const { world } = proxied;
  const id = world.grant(5);
  const ttls: bigint[] = [];
  const { path, encode, decode } = leaseMethods.leaseKeepAlive;
  const streams = Array.from({ length: 100 }, () =>
    proxied.client().stream(
      path,
      {},
      {
        onMessage: (message) => ttls.push(BigInt(decode(message).ttl)),
        onStatus: ({ message }) => assert.fail(message),
      },
    ),
  );
  for (let life = 1; life <= 3; life++) {
    for (const stream of streams) stream.send(encode({ id }));
    world.runUntil(() => ttls.length === life * streams.length);
    assert.ok(world.figure('etcd_debugging_lease_renewed_total') < 5);
    world.kill();
    world.start();
  }
  assert.ok(ttls.every((ttl) => ttl === 5n));
  world.put('k', 'v', id);
  world.time.advance(20_000);
  assert.deepEqual(world.keys('k'), []);
});

test('a broken message ends its call, and nobody else', () => {
  const proxied = new ProxyAndMember({ namespace: 'team/' });
  const client = proxied.client();
  const paths = SERVICES.flatMap(({ name, methods }) =>
    methods.map((method) => `/${name}/${method.name}`),
  ).filter((path) => !path.includes('.health.'));
  const refused: string[] = [];
  for (const path of paths) {
    const stream = client.stream(
      path,
      {},
      {
        onMessage: () => assert.fail(path),
        onStatus: ({ code }) => {
          assert.notEqual(code, Code.ok, path);
          refused.push(path);
        },
      },
    );
    stream.send(Uint8Array.of(0xff));
    stream.halfClose();
  }
  proxied.world.runUntil(() => refused.length === paths.length);
  assert.ok(paths.length > 40);
  assert.equal(read(proxied, client, 'k'), '');
});
