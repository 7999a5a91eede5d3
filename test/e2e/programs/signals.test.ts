// Signals: SIGTERM and SIGINT end the server gracefully and by that signal, with requests in
// flight, with streams that have no end, and at any moment of a start; what was acknowledged is
// there afterwards. SIGUSR1 and SIGUSR2, on which Node would open a debugger or die, mean nothing.
// SIGHUP is ignored without a terminal; test/interop/package/launchers.slow.test.ts covers terminals and nohup.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  encodeLeaseGrantRequest,
  encodeLeaseKeepAliveRequest,
  encodeWatchRequest,
  newLeaseGrantRequest,
  newLeaseKeepAliveRequest,
  newWatchCreateRequest,
  newWatchRequest,
} from '../../../src/wire/gen/etcdserverpb.js';
import { assertServes, get, newMember, startServer } from '../../harness/built-server.js';
import { GatewayClient } from '../../harness/protocols/gateway-client.js';
import { type CallResult, framed, GrpcConnection } from '../../harness/protocols/grpc-call.js';
import type { MemberProcess } from '../../harness/member-process.js';
import { Writers } from '../../harness/writers.js';

function send(member: MemberProcess, signal: NodeJS.Signals): void {
  const { pid } = member;
  assert.ok(pid !== undefined, 'the server does not run');
  process.kill(pid, signal);
}

const STOPS_TIMEOUT_MS = 15_000;

test('a signal with requests in flight: graceful, by the signal, nothing lost', async (t) => {
  const server = await startServer(t);
  const all: Writers[] = [];
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    const writers = new Writers(server.clientUrl, {
      name: signal,
      count: 8,
      valueBytes: 1000,
    });
    await writers.untilAcknowledged(200);
    const fromBytes = server.logBytes;
    send(server, signal);
    await server.untilLogged(/received signal; shutting down/, STOPS_TIMEOUT_MS, fromBytes);
    const exit = await server.ended(STOPS_TIMEOUT_MS);
    assert.deepEqual(exit, { code: null, signal }, server.logText.slice(-2000));
    assert.match(server.logText, /"msg":"closed etcd server".*\n$/);
    assert.doesNotMatch(server.logText, /; ignoring/, 'a line of the log for every few puts');
    await writers.ended();
    all.push(writers);
    await server.start();
  }
  const connection = new GrpcConnection(server.clientUrl);
  for (const writers of all) {
    for (const key of writers.acknowledged) {
      assert.notEqual(await get(connection, key), undefined, `${key} was acknowledged`);
    }
  }
  connection.close();
  await assertServes(server, 'two stops under load');
});

/** A watch of its own key for each of `count` streams. */
function watches(connection: GrpcConnection, count: number): Promise<CallResult>[] {
  return Array.from({ length: count }, (_, i) => {
    const createRequest = newWatchCreateRequest({ key: `watched-${i}` });
    const body = framed(encodeWatchRequest(newWatchRequest({ createRequest })));
    return connection.call({ path: '/etcdserverpb.Watch/Watch', body, holdsOpen: true });
  });
}

function renewals(connection: GrpcConnection, ids: readonly bigint[]): Promise<CallResult>[] {
  return ids.map((id) => {
    const body = framed(encodeLeaseKeepAliveRequest(newLeaseKeepAliveRequest({ id })));
    return connection.call({ path: '/etcdserverpb.Lease/LeaseKeepAlive', body, holdsOpen: true });
  });
}

test('a signal with streams that would never end: all are told, and it does not wait', async (t) => {
  const server = await startServer(t);
  const silent = await GatewayClient.open(server.clientPort);
  await silent.openSocket('watch');
  await silent.untilSaid(/101 /);
  const connections = Array.from({ length: 20 }, () => new GrpcConnection(server.clientUrl));
  const streams: Promise<CallResult>[] = [];
  for (const [at, connection] of connections.entries()) {
    const ids = Array.from({ length: 10 }, (_, i) => BigInt(1 + at * 10 + i));
    const grants = ids.map((id) => encodeLeaseGrantRequest(newLeaseGrantRequest({ id, ttl: 60 })));
    await Promise.all(
      grants.map((grant) => connection.unary('/etcdserverpb.Lease/LeaseGrant', grant)),
    );
    streams.push(...watches(connection, 50), ...renewals(connection, ids));
    // Answered behind them: the server has all of them.
    await get(connection, 'watched-0');
  }
  send(server, 'SIGTERM');
  // The grace for calls is 7 s, and the real server uses all of it.
  assert.deepEqual(await server.ended(5000), { code: null, signal: 'SIGTERM' });
  for (const { code, message, messages } of await Promise.all(streams)) {
    assert.deepEqual([code, message], [14, 'etcdserver: server stopped']);
    assert.equal(messages.length, 1, 'created, or renewed');
  }
  for (const connection of connections) connection.close();
});

test('a signal at any moment of a start', async (t) => {
  const server = newMember(t);
  await server.choosePorts();
  const moments = [
    /configuring peer listeners/,
    /bootstrapping cluster|already been initialized/,
    /kvstore restored/,
    /became leader/,
    /ready to serve/,
  ];
  for (const moment of moments) {
    const fromBytes = server.logBytes;
    server.spawn();
    await server.untilLogged(moment, STOPS_TIMEOUT_MS, fromBytes);
    send(server, 'SIGTERM');
    const exit = await server.ended(STOPS_TIMEOUT_MS);
    assert.deepEqual(
      exit,
      { code: null, signal: 'SIGTERM' },
      `${moment}: ${server.logFrom(fromBytes)}`,
    );
  }
  await server.start();
  await assertServes(server, 'starts that were broken off');
});

test('signals that mean nothing, and SIGHUP', async (t) => {
  const server = await startServer(t);
  send(server, 'SIGUSR1');
  send(server, 'SIGUSR2');
  await assertServes(server, 'SIGUSR1 and SIGUSR2');
  assert.doesNotMatch(server.logText, /[Dd]ebugger/);
  send(server, 'SIGHUP');
  await assertServes(server, 'SIGHUP');
});
