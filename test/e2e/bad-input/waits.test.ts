// What takes its time: the wait for a locked data directory and what ends it, connections that
// never say what they speak, and a stop that a silent client holds up. All of them wait side by
// side.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { connect } from 'node:tls';
import { clientKeyPem, clientPem } from '../../harness/certificates.js';
import { temporaryFolder } from '../../harness/folders.js';
import { assertServes, newMember, startServer } from '../../harness/built-server.js';
import type { MemberProcess } from '../../harness/member-process.js';
import {
  FrameType,
  HELLO,
  PREFACE,
  RawConnection,
  requestHeaders,
} from '../../harness/protocols/raw-http2.js';
import { startSecurely } from '../../harness/secure-server.js';

const WAITING = /db file is flocked by another process, or taking too long/;
const NOTICE_MS = 10_000;
const LATE_MS = 8_000;

function waiterOn(t: TestContext, dataDir: string, name: string): MemberProcess {
  return newMember(t, { dataDir, logPath: join(dataDir, '..', `${name}.log`) });
}

/** It waits, says so once after ten seconds, and a signal ends it. */
async function lockedForLong(t: TestContext): Promise<void> {
  const dataDir = join(temporaryFolder(t, 'lock'), 'data');
  const holder = await startServer(t, { dataDir });
  const waiter = waiterOn(t, dataDir, 'waiter');
  const impatient = waiterOn(t, dataDir, 'impatient');
  const heir = waiterOn(t, dataDir, 'heir');
  for (const each of [waiter, impatient, heir]) {
    await each.choosePorts();
    each.spawn();
  }
  const beganMs = Date.now();
  await impatient.untilLogged(/already been initialized/, NOTICE_MS);
  process.kill(impatient.pid ?? 0, 'SIGINT');
  assert.deepEqual(await impatient.ended(LATE_MS), { code: null, signal: 'SIGINT' });

  await waiter.untilLogged(WAITING, NOTICE_MS + LATE_MS);
  const waitedMs = Date.now() - beganMs;
  assert.ok(waitedMs > NOTICE_MS - 1000, `it said so after ${waitedMs} ms`);
  assert.ok(!(await waiter.isServing()), 'two servers serve from one directory');
  await assertServes(holder, 'three others waited');
  process.kill(waiter.pid ?? 0, 'SIGTERM');
  assert.deepEqual(await waiter.ended(LATE_MS), { code: null, signal: 'SIGTERM' });
  assert.equal(waiter.logText.match(new RegExp(WAITING, 'g'))?.length, 1, 'it said so once');

  await holder.kill9();
  await heir.untilServing();
  await assertServes(heir, 'it inherited the directory');
}

/** After ten seconds without a request, a peer port closes a connection. A client port still serves it. */
async function unknownProtocol(t: TestContext): Promise<void> {
  const server = await startServer(t);
  const beginnings = [
    Buffer.alloc(0),
    Buffer.from('P'),
    PREFACE.subarray(0, 23),
    Buffer.from('GET /'),
  ];
  const late = await RawConnection.open(server.clientPort);
  const open = await Promise.all(beginnings.map(() => RawConnection.open(server.peerPort)));
  await Promise.all(open.map((each, i) => each.send(beginnings[i] ?? Buffer.alloc(0))));
  const begunH2 = await RawConnection.open(server.clientPort);
  await begunH2.send(HELLO, requestHeaders(1));
  await Promise.all(open.map((each) => each.untilClosed('a connection that says nothing')));
  for (const each of open) assert.equal(each.receivedBytes, 0);
  assert.ok(!begunH2.isClosed, 'an open call may take its time');
  begunH2.close();
  await late.send(HELLO);
  await late.until(() => late.frames.length > 0, 'SETTINGS');
  late.close();
  await assertServes(server, 'silent connections');
}

/** A TLS handshake must end within ten seconds. It may begin at any time, and so may the request. */
async function lateTlsRequests(t: TestContext): Promise<void> {
  for (const check of await Promise.all([[], ['--client-cert-auth']].map(prepare))) await check();

  async function prepare(flags: string[]): Promise<() => Promise<void>> {
    const { member } = await startSecurely(t, (folder) =>
      flags.flatMap((flag) => [flag, `--trusted-ca-file=${folder}/ca.pem`]),
    );
    const address = { host: '127.0.0.1', port: member.clientPort };
    const options = { ...address, rejectUnauthorized: false, cert: clientPem, key: clientKeyPem };
    const secure = connect(options);
    await once(secure, 'secureConnect');
    const socket = createConnection(address);
    const stalled = await RawConnection.open(member.clientPort);
    await stalled.send(Buffer.from([0x16, 3, 1, 2, 0]));
    return async () => {
      await stalled.untilClosed('a handshake that does not continue');
      for (const late of [secure, connect({ ...options, socket })]) {
        late.write('GET /version HTTP/1.0\r\n\r\n');
        assert.match(await text(late), /etcdserver/);
      }
    };
  }
}

/** A client that answers no ping and ends no call holds up a stop by the grace, and no longer. */
async function silentClient(t: TestContext): Promise<void> {
  const server = await startServer(t, {
    flags: ['--heartbeat-interval=20', '--election-timeout=200'],
  });
  const silent = await RawConnection.open(server.clientPort);
  await silent.send(HELLO, requestHeaders(1));
  await silent.until(() => silent.frames.length > 1, 'SETTINGS');
  const beganMs = Date.now();
  process.kill(server.pid ?? 0, 'SIGTERM');
  await silent.until(() => silent.goAwayCode === 0, 'GOAWAY');
  assert.equal(silent.goAwayWords, 'graceful_stop');
  // More signals while it stops are ignored.
  process.kill(server.pid ?? 0, 'SIGINT');
  process.kill(server.pid ?? 0, 'SIGTERM');
  const exit = await server.ended(5_400 + LATE_MS);
  assert.deepEqual(exit, { code: null, signal: 'SIGTERM' });
  const tookMs = Date.now() - beganMs;
  assert.ok(tookMs > 4_000 && tookMs < 5_400 + LATE_MS, `the stop took ${tookMs} ms`);
  await server.start();
  await assertServes(server, 'a stop that was held up');
}

const REFUSED_STREAM = 7;
const PING = FrameType.ping;

/** More streams than allowed are refused; who answers no ping of the server is cut. */
async function keepalive(t: TestContext): Promise<void> {
  const server = await startServer(t, {
    flags: [
      '--max-concurrent-streams=2',
      '--grpc-keepalive-interval=1s',
      '--grpc-keepalive-timeout=1s',
    ],
  });
  const silent = await RawConnection.open(server.clientPort);
  await silent.send(HELLO, requestHeaders(1), requestHeaders(3), requestHeaders(5));
  await silent.until(() => silent.resetCode(5) !== undefined, 'a refusal of the third stream');
  assert.equal(silent.resetCode(5), REFUSED_STREAM);
  await assertServes(server, 'too many streams');
  await silent.until(() => silent.of(PING).length > 0, 'a PING of the server');
  await silent.untilClosed('a connection that answers no PING');
  await assertServes(server, 'a PING without an answer');
}

test('what takes its time', { concurrency: 5 }, async (t) => {
  await Promise.all([
    t.test('a locked directory', lockedForLong),
    t.test('connections that do not say what they speak', unknownProtocol),
    t.test('late requests over TLS', lateTlsRequests),
    t.test('a silent client at a stop', silentClient),
    t.test('streams over the limit, and a PING without an answer', keepalive),
  ]);
});
