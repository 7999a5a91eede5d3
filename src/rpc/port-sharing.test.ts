// Protocols told by their first bytes, and what the port does with connections that say nothing,
// nonsense, or come too many or too early.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RpcWorld } from '../../test/doubles/rpc-world.js';
import { fromLatin1, latin1 } from '../base/bytes.js';
import { RawHttp2 } from '../../test/doubles/raw-http2.js';
import { CLIENT_PREFACE, FrameType } from '../wire/http2/frames.js';
import { HANDSHAKES_PER_TURN_MAX } from '../base/limits.js';
import { protocolOf } from './first-bytes.js';
import type { PortTls } from './port-sharing.js';
import type { Peer } from './server-call.js';

test('protocols by their first bytes', () => {
  const rows: [string, string][] = [
    ['', 'more'],
    ['\x16\x03\x01', 'tls'],
    [CLIENT_PREFACE.slice(0, 1), 'more'],
    [CLIENT_PREFACE.slice(0, 23), 'more'],
    [CLIENT_PREFACE, 'http2'],
    [`${CLIENT_PREFACE}rest`, 'http2'],
    ['PRI * HTTP/2.0\r\n\r\nXX', 'unknown'],
    ['GET / HTT', 'more'],
    ['GET / HTTP/1.1\r\n', 'http1'],
    ['GET / HTTP/1.0\n', 'http1'],
    ['POST /x y HTTP/1.1\n', 'http1'],
    ['PUT / HTTP/1.1\n', 'http1'],
    ['GET / HTTP/3.0\r\n', 'unknown'],
    ['GET /\r\n', 'unknown'],
    ['\r\n', 'unknown'],
    ['hello\n', 'unknown'],
    [`GET /${'x'.repeat(4000)} HTTP/1.1\r\n`, 'http1'],
    [`GET /${'x'.repeat(4200)} HTTP/1.1\r\n`, 'unknown'],
    ['x'.repeat(4096), 'unknown'],
    ['x'.repeat(4095), 'more'],
  ];
  for (const [text, protocol] of rows) {
    assert.equal(protocolOf(fromLatin1(text)), protocol, text.slice(0, 40));
  }
});

/** What a client gets that sends `text`, piece by piece. */
function tryText(world: RpcWorld, pieces: readonly string[]): { received: string; ended: boolean } {
  const seen = { received: '', ended: false };
  const connection = world.connect();
  connection.start({
    onData: (bytes) => {
      seen.received += latin1(bytes);
    },
    onEnd: () => {
      seen.ended = true;
    },
    onDrain: () => undefined,
    onClose: () => {
      seen.ended = true;
    },
  });
  const send = (piece: string): void => {
    connection.write([fromLatin1(piece)]);
    world.settle();
  };
  for (const piece of pieces) send(piece);
  return Object.defineProperty(seen, 'send', { value: send });
}

const GET = 'GET / HTTP/1.1\r\nHost: x\r\n\r\n';

test('HTTP/1 and HTTP/2 on one port, torn into bytes', () => {
  const world = new RpcWorld();
  assert.match(tryText(world, [...GET]).received, /^HTTP\/1\.1 404/);
  const preface = tryText(world, [...CLIENT_PREFACE]);
  assert.ok(preface.received.length > 9);
  assert.equal(preface.received.charCodeAt(3), 4, 'SETTINGS');
});

test('anything else is closed without an answer', () => {
  const world = new RpcWorld();
  for (const text of ['hello\r\n', '\x16\x03\x01\x02\x00', 'x'.repeat(5000)]) {
    assert.deepEqual(tryText(world, [text]), { received: '', ended: true });
  }
});

test('a first request may come at any time', () => {
  const world = new RpcWorld();
  const late = [tryText(world, []), tryText(world, ['GET / H']), tryText(world, [])];
  world.time.advance(3_600_000);
  for (const [i, rest] of [GET, GET.slice(7), CLIENT_PREFACE].entries()) late[i].send(rest);
  world.time.advance(20_000);
  assert.deepEqual(
    late.map(({ received, ended }) => received.length > 9 && !ended),
    [true, true, true],
  );
});

test('a peer port closes a connection that has no request after ten seconds', () => {
  const world = new RpcWorld({ port: { closesIdle: true } });
  const silent = tryText(world, []);
  const begun = tryText(world, ['GET / H']);
  world.time.advance(9000);
  assert.ok(!silent.ended && !begun.ended);
  world.time.advance(1001);
  assert.ok(silent.ended && begun.ended);
  assert.equal(world.port.connectionsCount(), 0);
});

test('a full port closes its oldest idle connection for a new one', () => {
  const reasons = [];
  const onDisconnect = (_address, reason) => reasons.push(reason);
  const world = new RpcWorld({ port: { connectionsMax: 3, onDisconnect } });
  const [woken, oldest, newest] = [[], ['GET /'], []].map((pieces) => tryText(world, pieces));
  world.time.advance(10_001);
  woken.send(GET);
  assert.match(tryText(world, [GET]).received, /^HTTP/);
  assert.deepEqual([woken.ended, oldest.ended, newest.ended], [false, true, false]);
  newest.send('garbage\n');
  tryText(world, [GET]);
  assert.equal(tryText(world, [GET]).ended, true);
  assert.deepEqual(reasons, ['no_request', 'too_many_connections']);
});

test('ports of one kind only', () => {
  const grpcOnly = new RpcWorld({ port: { http: undefined } });
  assert.deepEqual(tryText(grpcOnly, [GET]), { received: '', ended: true });
  const httpOnly = new RpcWorld({ port: { grpc: undefined } });
  assert.deepEqual(tryText(httpOnly, [CLIENT_PREFACE]), { received: '', ended: true });
  const tlsOnly = new RpcWorld({ port: { plain: false } });
  assert.deepEqual(tryText(tlsOnly, [GET]), { received: '', ended: true });
});

test('no more connections than allowed', () => {
  const world = new RpcWorld({ port: { connectionsMax: 3 } });
  const kept = [tryText(world, [GET]), tryText(world, [CLIENT_PREFACE]), tryText(world, [])];
  const refused = tryText(world, [GET]);
  assert.deepEqual(refused, { received: '', ended: true });
  assert.ok(kept.every((each) => !each.ended));
  world.time.advance(10_001);
  assert.match(tryText(world, [GET]).received, /^HTTP/, 'a place is free again');
});

test('a held port accepts, and answers once it is released', () => {
  const world = new RpcWorld({ port: { held: true } });
  const early = tryText(world, [GET]);
  world.time.advance(60_000);
  assert.deepEqual(early, { received: '', ended: false });
  world.port.release();
  world.settle();
  assert.match(early.received, /^HTTP\/1\.1 404/);
  assert.match(tryText(world, [GET]).received, /^HTTP/);
});

test('a closed port leaves open connections alone', () => {
  const world = new RpcWorld();
  const raw = world.raw().open();
  world.settle();
  let closed = false;
  world.port.close(() => {
    closed = true;
  });
  raw.call(1, '/test.Test/Echo', 'x');
  world.settle();
  assert.ok(closed);
  assert.equal(raw.field(1, 'grpc-status'), '0');
  assert.throws(() => world.connect(), { code: 'ECONNREFUSED' });
});

/** `judge`: a text refuses. */
function tlsOf(
  asked: { readonly requireClientCertificate: boolean },
  judge: (peer: Peer) => string | undefined = () => undefined,
): PortTls {
  const alpn = ['h2', 'http/1.1'];
  return {
    options: () => ({ certificatePem: 'CN=server', keyPem: '', alpn, ...asked }),
    judge: (peer, done) => done(judge(peer)),
    refused: () => undefined,
  };
}

test('HTTP/2 inside TLS serves web requests, too; without TLS it does not', () => {
  const seen: string[] = [];
  const world = new RpcWorld({
    port: {
      tls: tlsOf({ requireClientCertificate: false }),
    },
    handle: (exchange) => {
      const { method, path, query, host, version } = exchange;
      seen.push(`${version} ${method} ${path} ${query} ${host} ${exchange.header('x')}`);
      exchange.readBody(100, (body) => {
        const text = typeof body === 'string' ? body : latin1(body);
        exchange.respond(
          200,
          [
            ['X-Answer', 'yes'],
            ['Connection', 'close'],
          ],
          fromLatin1(text),
        );
      });
    },
  });
  const tls = { serverName: 'x', skipVerification: true, alpn: ['h2'] };
  const secure = new RawHttp2(world.connect(tls)).open();
  const get = [':method', 'GET', ':scheme', 'https', ':path', '/health?a=b', ':authority', 'h'];
  secure.headers(1, [...get, 'x', 'y'], { ends: true });
  secure.headers(3, [':method', 'POST', ...get.slice(2)]).frame(FrameType.data, 1, 3, 'body');
  secure.headers(5, [':method', 'HEAD', ...get.slice(2)], { ends: true });
  secure.headers(7, [...get, 'upgrade', 'websocket'], { ends: true });
  secure.call(9, '/test.Test/Echo', 'grpc');
  const large = secure.block([...get, 'x', 'y'.repeat(70_000)]);
  secure.frame(FrameType.headers, 1, 11, large.subarray(0, 16_000));
  for (let at = 16_000; at < large.length; at += 16_000) {
    const flags = at + 16_000 < large.length ? 0 : 4;
    secure.frame(FrameType.continuation, flags, 11, large.subarray(at, at + 16_000));
  }
  world.settle();
  assert.deepEqual(seen.slice(0, 2), [
    'HTTP/2.0 GET /health a=b h y',
    'HTTP/2.0 POST /health a=b h undefined',
  ]);
  const date = 'date=Mon, 01 Jan 2024 00:00:00 GMT';
  assert.deepEqual(secure.lines(3), [
    `HEADERS :status=200 x-answer=yes content-length=4 ${date}`,
    'DATA end body',
  ]);
  assert.deepEqual(secure.lines(5), [
    `HEADERS end :status=200 x-answer=yes content-length=0 ${date}`,
  ]);
  assert.equal(secure.resetCode(7), 1);
  assert.equal(secure.resetCode(11), 1, 'more than 64 KiB of headers');
  assert.equal(secure.field(9, 'grpc-status'), '0');
  const plain = world.raw().open().headers(1, get, { ends: true });
  world.settle();
  assert.equal(plain.field(1, ':status'), '415');
});

test('TLS, then the protocols inside it; certificates are asked for', () => {
  const peers: string[] = [];
  const world = new RpcWorld({
    port: {
      plain: false,
      tls: tlsOf({ requireClientCertificate: true }, (peer) => {
        peers.push(peer.certificate?.commonName ?? '');
        return peer.certificate?.commonName === 'revoked' ? 'revoked' : undefined;
      }),
    },
  });
  const answers: string[] = [];
  for (const name of ['good', 'revoked']) {
    const channel = world.channel({
      tls: { serverName: 'x', certificatePem: `CN=${name}`, skipVerification: true, alpn: ['h2'] },
    });
    channel.unary('/test.Test/Echo', fromLatin1('hi'), {}, (status, message) => {
      answers.push(`${name} ${status.code} ${latin1(message)}`);
    });
    world.settle();
  }
  assert.deepEqual(peers, ['good', 'revoked']);
  assert.deepEqual(answers, ['good 0 hi', 'revoked 14 ']);
});

const CLIENT_TLS = {
  serverName: 'x',
  certificatePem: 'CN=client',
  skipVerification: true,
  alpn: ['h2'],
};

test('who is judged later is served then; requests wait, and so does the end', () => {
  const asked: ((refusal: string | undefined) => void)[] = [];
  const refused: string[] = [];
  const world = new RpcWorld({
    port: {
      tls: {
        ...tlsOf({ requireClientCertificate: true }),
        judge: (_peer, done) => void asked.push(done),
        refused: (peer, reason) => {
          refused.push(`${peer.certificate?.commonName}: ${reason}`);
        },
      },
    },
  });
  const answers: string[] = [];
  const call = (message: string): void => {
    world
      .channel({ tls: CLIENT_TLS })
      .unary('/test.Test/Echo', fromLatin1(message), {}, (status, answer) => {
        answers.push(`${status.code} ${latin1(answer)}`);
      });
    world.settle();
  };
  call('good');
  call('bad');
  call('forgotten');
  assert.deepEqual([asked.length, answers], [3, []]);
  asked[0]?.(undefined);
  asked[1]?.('revoked');
  world.settle();
  assert.deepEqual([answers.sort(), refused], [['0 good', '14 '], ['client: revoked']]);
  world.time.advance(10_001);
  assert.deepEqual(answers, ['0 good', '14 ', '14 ']);
  asked[2]?.(undefined);
  world.settle();
  assert.equal(world.port.connectionsCount(), 1, 'too late');
});

test('files that cannot be used refuse the handshake, and nothing else', () => {
  const refused: string[] = [];
  const world = new RpcWorld({
    port: {
      tls: {
        ...tlsOf({ requireClientCertificate: false }),
        options: () => 'open /cert.pem: no such file or directory',
        refused: (_peer, reason) => {
          refused.push(reason);
        },
      },
    },
  });
  assert.throws(() => world.connect(CLIENT_TLS), { code: 'ECONNRESET' });
  assert.deepEqual(refused, ['open /cert.pem: no such file or directory']);
  assert.match(tryText(world, [GET]).received, /^HTTP/);
});

test('who comes without TLS to a port for it alone is refused at once, and told of', () => {
  const refused: string[] = [];
  const tls = {
    ...tlsOf({ requireClientCertificate: false }),
    refused: (_peer: Peer, reason: string) => void refused.push(reason),
  };
  const world = new RpcWorld({ port: { plain: false, tls } });
  for (const first of [GET, CLIENT_PREFACE, 'x', '\x15\x03\x01\0\x02\x02\x28']) {
    assert.deepEqual(tryText(world, [first]), { received: '', ended: true });
    assert.deepEqual(refused.splice(0), ['tls: first record does not look like a TLS handshake']);
  }
  tryText(world, []);
  world.time.advance(10_001);
  assert.deepEqual(refused, [], 'who says nothing may only be looking whether somebody listens');
});

test('who leaves after the handshake is told of, unless he has said something', () => {
  let left = 0;
  const tls = {
    ...tlsOf({ requireClientCertificate: false }),
    leftSilently: () => {
      left += 1;
    },
  };
  const world = new RpcWorld({ port: { tls } });
  for (const first of ['', GET]) {
    const connection = world.connect(CLIENT_TLS);
    world.settle();
    if (first !== '') connection.write([fromLatin1(first)]);
    connection.end();
    world.settle();
    assert.equal(left, 1);
  }
  world.connect().end();
  world.settle();
  assert.equal(left, 1, 'without TLS nobody refuses a certificate');
});

test('of a crowd of handshakes a few are begun in each turn', () => {
  /** By turn. */
  const begun: number[] = [];
  let inTurn = 0;
  const tls = tlsOf({ requireClientCertificate: false });
  const options = (): ReturnType<PortTls['options']> => {
    if (inTurn === 0) {
      world.time.endOfTurn(() => {
        begun.push(inTurn);
        inTurn = 0;
      });
    }
    inTurn += 1;
    return tls.options();
  };
  const world = new RpcWorld({ port: { tls: { ...tls, options } } });
  let connected = 0;
  for (let i = 0; i < 3 * HANDSHAKES_PER_TURN_MAX + 1; i++) {
    const asked = { timeoutMs: 1000, tls: CLIENT_TLS };
    world.network.connect(world.port.address, asked, (error) => {
      connected += error === undefined ? 1 : 0;
    });
  }
  world.settle();
  const most = HANDSHAKES_PER_TURN_MAX;
  assert.deepEqual(begun, [most, most, most, 1]);
  assert.equal(connected, 3 * most + 1);
});

test('a late request is no longer idle, and its certificate check gets ten seconds', () => {
  const tls = { ...tlsOf({ requireClientCertificate: false }), judge: () => undefined };
  const world = new RpcWorld({ port: { tls, connectionsMax: 1 } });
  const late = new RawHttp2(
    world.connect({ serverName: 'x', skipVerification: true, alpn: ['h2'] }),
  );
  world.time.advance(60_000);
  late.open();
  world.time.advance(9000);
  assert.equal(tryText(world, [GET]).ended, true, 'the port is full');
  assert.equal(world.port.connectionsCount(), 1);
  world.time.advance(1001);
  assert.equal(world.port.connectionsCount(), 0);
});
