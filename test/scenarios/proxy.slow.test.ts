// The gRPC proxy on virtual time: what it keeps, for whom, and for how long.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code } from '../../src/base/errors.js';
import { PROXY_ANSWERS_BYTES_MAX } from '../../src/base/limits.js';
import { authMethods, kvMethods, leaseMethods } from '../../src/wire/gen/methods.js';
import type { Connection } from '../../src/client/transport/connection.js';
import type { CallOptions } from '../../src/rpc/grpc/grpc-channel.js';
import { SERVICES } from '../../src/wire/gen/services.js';
import { grant, keysOf, metricOf, put, restart, until } from '../harness/virtual/single-member.js';
import { type ProxyAndMember, WatchStream, withProxy } from './proxy-and-member.js';

const DENIED = 'etcdserver: permission denied';
const NO_NAME = 'etcdserver: user name is empty';

/** The value of `key`, by a read that may be old. */
async function read(
  proxied: ProxyAndMember,
  client: Connection,
  key: string,
  options: CallOptions = {},
): Promise<string> {
  const request = { key, serializable: true };
  const answer = await proxied.ask(client, kvMethods.range, request, options);
  return typeof answer === 'string' ? answer : String(Buffer.from(answer.kvs[0]?.value ?? []));
}

test('what many read is read once, and never from before a write of this proxy', () =>
  withProxy(async (proxied, cluster, direct) => {
    const clients = Array.from({ length: 10 }, () => proxied.client());
    const [writer = assert.fail()] = clients;
    const hits = (): number => proxied.figure('etcd_grpc_proxy_cache_hits_total');
    await put(direct, 'k', 'old');
    for (const client of clients) assert.equal(await read(proxied, client, 'k'), 'old');
    assert.equal(hits(), 9);
    const writes = [
      () => proxied.ask(writer, kvMethods.put, { key: 'k', value: Buffer.from('new') }),
      () => proxied.ask(writer, kvMethods.deleteRange, { key: 'a', rangeEnd: 'z' }),
    ];
    for (const [at, write] of writes.entries()) {
      await write();
      assert.equal(await read(proxied, writer, 'k'), ['new', ''][at]);
    }
    assert.equal(hits(), 9);
    await put(direct, 'k', 'from elsewhere');
    assert.equal(await read(proxied, writer, 'k'), '');
    await cluster.sleep(1000);
    assert.equal(await read(proxied, writer, 'k'), 'from elsewhere');
  }));

test('long requests do not fill the memory', () =>
  withProxy(async (proxied) => {
    const client = proxied.client();
    for (let i = 0; i < 50; i++) await read(proxied, client, `${i}`.padEnd(1_000_000));
    // Each counts twice, for its name and its key.
    const keptMax = Math.floor(PROXY_ANSWERS_BYTES_MAX / 2_000_000);
    assert.equal(proxied.figure('etcd_grpc_proxy_cache_keys_total'), keptMax);
  }));

test('nobody is shown what another one may read', () =>
  withProxy(async (proxied, cluster, direct) => {
    const client = proxied.client();
    const early = new WatchStream(client).watch({ key: 'k' });
    await until(cluster, () => early.begun !== undefined);
    const names = ['root', 'reader', 'stranger'];
    for (const name of names) await direct.rpc.auth.userAdd({ name, password: name });
    await direct.rpc.auth.roleAdd({ name: 'r' });
    const perm = { permType: 0, key: 'k', rangeEnd: '' };
    await direct.rpc.auth.roleGrantPermission({ name: 'r', perm });
    await direct.rpc.auth.userGrantRole({ user: 'root', role: 'root' });
    await direct.rpc.auth.userGrantRole({ user: 'reader', role: 'r' });
    await put(direct, 'k', 'secret');
    await direct.rpc.auth.authEnable({});
    const login = async (name): Promise<CallOptions> => {
      const answer = await proxied.ask(client, authMethods.authenticate, { name, password: name });
      assert.ok(typeof answer !== 'string', String(answer));
      return { metadata: [['token', answer.token]] };
    };
    const [root, reader, stranger] = await Promise.all(names.map(login));

    for (const user of [root, reader])
      assert.equal(await read(proxied, client, 'k', user), 'secret');
    assert.equal(await read(proxied, client, 'k', stranger), DENIED);
    assert.equal(await read(proxied, client, 'k'), NO_NAME);

    const watches = [root, reader, reader, stranger, {}].map((user) =>
      new WatchStream(client, user).watch({ key: 'k' }),
    );
    await until(cluster, () => watches.every(({ begun }) => begun !== undefined));
    const reasons = watches.map(({ canceled }) => canceled?.cancelReason.replace(/.*desc = /, ''));
    assert.deepEqual(reasons, [undefined, undefined, undefined, DENIED, NO_NAME]);
    await proxied.ask(client, kvMethods.put, { key: 'k' }, root);
    await cluster.sleep(1000);
    assert.deepEqual(early.revisions, [2], 'nothing after authentication was enabled');
    assert.deepEqual(
      watches.map(({ revisions }) => revisions),
      [[3], [3], [3], [], []],
    );
    assert.equal(proxied.watchers(), 2, 'one for each token');
  }));

test('renewals of all clients are few for the member, and outlive it', () =>
  withProxy(async (proxied, cluster, direct) => {
    const id = await grant(direct, 5);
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
      await until(cluster, () => ttls.length === life * streams.length);
      assert.ok(metricOf(cluster, 'etcd_debugging_lease_renewed_total') < 5);
      await restart(cluster);
    }
    assert.ok(ttls.every((ttl) => ttl === 5n));
    await put(direct, 'k', 'v', id);
    await cluster.sleep(20_000);
    assert.deepEqual(await keysOf(direct, 'k'), []);
  }));

test('a broken message ends its call, and nobody else', () =>
  withProxy(
    async (proxied, cluster) => {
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
      await until(cluster, () => refused.length === paths.length);
      assert.ok(paths.length > 40);
      assert.equal(await read(proxied, client, 'k'), '');
    },
    { namespace: 'team/' },
  ));
