// Our HTTP/2, gRPC and HTTP/1 against implementations that are not ours, over real sockets: the
// gRPC library of npm, Node's http2 (nghttp2) and Node's http, as clients and as servers.

import assert from 'node:assert/strict';
import * as http from 'node:http';
import * as http2 from 'node:http2';
import * as https from 'node:https';
import type { AddressInfo } from 'node:net';
import { after, before, test } from 'node:test';
import * as grpc from '@grpc/grpc-js';
import { fromLatin1, latin1 } from '../../src/base/bytes.js';
import { type Border, createBorder } from '../../src/host/node/border.js';
import { createNodeTimers, type NodeTimers, nodeClock } from '../../src/host/node/node-clock.js';
import { nodeCompression } from '../../src/host/node/node-compression.js';
import { createNodeNetwork, type NodeNetwork } from '../../src/host/node/node-network.js';
import { GrpcChannel } from '../../src/rpc/grpc/grpc-channel.js';
import { GrpcServer } from '../../src/rpc/grpc/grpc-server.js';
import { HttpClient } from '../../src/rpc/http/http-client.js';
import type { HttpExchange } from '../../src/rpc/http/http-exchange.js';
import { HttpServer } from '../../src/rpc/http/http-server.js';
import {
  listenPort,
  type Port,
  type PortOptions,
  type PortTls,
} from '../../src/rpc/port-sharing.js';
import { GrpcMethods } from '../../src/rpc/server-call.js';
import {
  caPem,
  clientKeyPem,
  clientPem,
  serverKeyPem,
  serverPem,
} from '../harness/certificates.js';

const ECHO = '/test.Test/Echo';

interface Stack {
  readonly border: Border;
  readonly timers: NodeTimers;
  readonly network: NodeNetwork;
  readonly grpc: GrpcServer;
  readonly port: Port;
  readonly address: string;
  /** The same with TLS. */
  readonly securePort: Port;
  readonly secureAddress: string;
}

let stack: Stack;

function register(methods: GrpcMethods): void {
  methods.unary(ECHO, (call, request) => call.respond(request));
  methods.unary('/test.Test/Wait', () => undefined);
  methods.unary('/test.Test/Fail', (call) => call.finish(9, 'etcdserver: 100% \u00a0 no'));
  methods.unary('/test.Test/Meta', (call) =>
    call.respond(fromLatin1(call.metadata('x-bin') ?? '')),
  );
  methods.serverStream('/test.Test/Count', (call, request) => {
    for (let i = 0; i < (request[0] ?? 0); i++) call.send(new Uint8Array(1000).fill(i));
    call.finish(0, '');
  });
  methods.stream('/test.Test/Chat', (call) =>
    call.receive({
      onMessage: (message) => call.send(message),
      onHalfClose: () => call.finish(0, ''),
    }),
  );
}

function handle(exchange: HttpExchange): void {
  exchange.readBody(10_000_000, (body) => {
    const bytes = typeof body === 'string' ? fromLatin1(body) : body;
    if (exchange.path === '/stream') {
      exchange.start(200, [['Content-Type', 'text/plain']]);
      for (let at = 0; at < bytes.length; at += 10_000) {
        exchange.write(bytes.subarray(at, at + 10_000));
      }
      exchange.end();
    } else {
      exchange.respond(201, [['X-Seen', `${exchange.method} ${exchange.target}`]], bytes);
    }
  });
}

before(async () => {
  const border = createBorder((error) => {
    throw error;
  });
  const timers = createNodeTimers(border);
  const network = createNodeNetwork(border);
  const methods = new GrpcMethods();
  register(methods);
  const server = new GrpcServer({
    clock: nodeClock,
    timers,
    compression: nodeCompression,
    methods,
    receiveBytesMax: 2_097_152,
    concurrentStreamsMax: 4_294_967_295,
    keepalive: { minTimeMs: 5000, intervalMs: 7_200_000, timeoutMs: 20_000 },
  });
  const web = new HttpServer({ clock: nodeClock, timers, headerTimeoutMs: 10_000, handle });
  const shared = { network, timers, grpc: server, http: web, connectionsMax: 100 };
  const certificates = {
    certificatePem: serverPem,
    keyPem: serverKeyPem,
    caPem,
    requireClientCertificate: true,
    alpn: ['h2', 'http/1.1'],
  };
  const tls: PortTls = {
    options: () => certificates,
    judge: (_peer, done) => done(undefined),
    refused: (_peer, reason) => assert.fail(reason),
  };
  const port = await listen({ ...shared, plain: true });
  const securePort = await listen({ ...shared, plain: false, tls });
  stack = {
    border,
    clock: nodeClock,
    timers,
    network,
    grpc: server,
    port,
    address: textOf(port),
    securePort,
    secureAddress: textOf(securePort),
  };
});

function listen(options: PortOptions): Promise<Port> {
  const address = { kind: 'tcp', host: '127.0.0.1', port: 0 } as const;
  return new Promise((resolve, reject) => {
    listenPort(options, address, (error, made) => (made ? resolve(made) : reject(error)));
  });
}

function textOf(port: Port): string {
  return port.address.kind === 'tcp' ? `127.0.0.1:${port.address.port}` : '';
}

after(() => {
  stack.port.close();
  stack.securePort.close();
  stack.grpc.close();
  stack.network.close();
  stack.timers.close();
});

// ------------------------------------------------------------------------------- grpc-js as client

interface Outcome {
  readonly code: number;
  readonly details: string;
  readonly answer: Buffer;
}

function grpcClient(options: grpc.ClientOptions = {}): grpc.Client {
  const limits = { 'grpc.max_receive_message_length': 100_000_000, ...options };
  return new grpc.Client(stack.address, grpc.credentials.createInsecure(), limits);
}

const same = (bytes: Buffer): Buffer => bytes;

function ask(
  client: grpc.Client,
  path: string,
  request: Uint8Array,
  more: { deadlineMs?: number; metadata?: grpc.Metadata } = {},
): Promise<Outcome> {
  const options = more.deadlineMs === undefined ? {} : { deadline: Date.now() + more.deadlineMs };
  const metadata = more.metadata ?? new grpc.Metadata();
  return new Promise((resolve) => {
    const bytes = Buffer.from(request);
    client.makeUnaryRequest(path, same, same, bytes, metadata, options, (error, answer) =>
      resolve({
        code: error?.code ?? 0,
        details: error?.details ?? '',
        answer: answer ?? Buffer.alloc(0),
      }),
    );
  });
}

test('grpc-js: unary calls of all sizes, a thousand at once', async () => {
  const client = grpcClient();
  for (const size of [0, 1, 100, 16_384, 65_530, 65_535, 70_000, 2_097_152]) {
    const { code, answer } = await ask(client, ECHO, new Uint8Array(size).fill(size % 251));
    assert.equal(code, 0);
    assert.equal(answer.length, size);
    assert.ok(answer.every((byte) => byte === size % 251));
  }
  const many = await Promise.all(
    Array.from({ length: 1000 }, (_each, at) => ask(client, ECHO, new Uint8Array(at * 50))),
  );
  assert.ok(many.every(({ code, answer }, at) => code === 0 && answer.length === at * 50));
  client.close();
});

test('grpc-js: statuses, metadata, limits, deadlines', async () => {
  const client = grpcClient();
  const none = new Uint8Array(0);
  const failed = await ask(client, '/test.Test/Fail', none);
  assert.deepEqual([failed.code, failed.details], [9, 'etcdserver: 100% \u00a0 no']);
  const unknown = await ask(client, '/nope.Nope/X', none);
  assert.deepEqual([unknown.code, unknown.details], [12, 'unknown service nope.Nope']);
  const large = await ask(client, ECHO, new Uint8Array(2_097_153));
  const words = 'grpc: received message larger than max (2097153 vs. 2097152)';
  assert.deepEqual([large.code, large.details], [8, words]);
  const late = await ask(client, '/test.Test/Wait', none, { deadlineMs: 100 });
  assert.equal(late.code, 4);
  const metadata = new grpc.Metadata();
  metadata.set('x-bin', Buffer.from([1, 2, 255]));
  const seen = await ask(client, '/test.Test/Meta', none, { metadata });
  assert.deepEqual([...seen.answer], [1, 2, 255]);
  client.close();
});

test('grpc-js: gzip both ways', async () => {
  const client = grpcClient({ 'grpc.default_compression_algorithm': 2 });
  const { code, answer } = await ask(client, ECHO, new Uint8Array(300_000).fill(7));
  assert.deepEqual([code, answer.length], [0, 300_000]);
  client.close();
});

test('grpc-js: streams', async () => {
  const client = grpcClient();
  const counted: number[] = [];
  const count = client.makeServerStreamRequest('/test.Test/Count', same, same, Buffer.from([200]));
  for await (const message of count) counted.push(message[0]);
  assert.deepEqual(
    counted,
    Array.from({ length: 200 }, (_each, at) => at),
  );
  const chat = client.makeBidiStreamRequest('/test.Test/Chat', same, same);
  let bytes = 0;
  chat.on('data', (message: Buffer) => {
    bytes += message.length;
  });
  for (let i = 0; i < 300; i++) chat.write(Buffer.alloc(i * 100));
  chat.end();
  await new Promise((resolve) => chat.on('end', resolve));
  assert.equal(bytes, (299 * 300 * 100) / 2);
  const cancelled = client.makeBidiStreamRequest('/test.Test/Chat', same, same);
  const status = new Promise<grpc.ServiceError>((resolve) => cancelled.on('error', resolve));
  cancelled.write(Buffer.from('x'));
  cancelled.once('data', () => cancelled.cancel());
  assert.equal((await status).code, 1);
  client.close();
});

// ----------------------------------------------------------------------------- nghttp2 as client

function request(
  session: http2.ClientHttp2Session,
  headers: http2.OutgoingHttpHeaders,
  body: Uint8Array,
): Promise<{
  headers: http2.IncomingHttpHeaders;
  trailers: http2.IncomingHttpHeaders;
  body: Buffer;
}> {
  return new Promise((resolve, reject) => {
    const stream = session.request(headers);
    const pieces: Buffer[] = [];
    let head: http2.IncomingHttpHeaders = {};
    let trailers: http2.IncomingHttpHeaders = {};
    stream.on('response', (seen) => {
      head = seen;
    });
    stream.on('trailers', (seen) => {
      trailers = seen;
    });
    stream.on('data', (piece: Buffer) => pieces.push(piece));
    stream.on('error', reject);
    stream.on('close', () => resolve({ headers: head, trailers, body: Buffer.concat(pieces) }));
    stream.end(Buffer.from(body));
  });
}

test('nghttp2 as client: what it thinks of our frames', async () => {
  const session = http2.connect(`http://${stack.address}`, { settings: { headerTableSize: 0 } });
  session.on('error', (error) => assert.fail(String(error)));
  const headers = { ':method': 'POST', ':path': ECHO, 'content-type': 'application/grpc' };
  for (let i = 0; i < 3; i++) {
    const seen = await request(session, headers, new Uint8Array([0, 0, 0, 0, 2, 104, 105]));
    assert.equal(seen.headers['content-type'], 'application/grpc');
    assert.equal(seen.body.toString('latin1'), '\0\0\0\0\x02hi');
    assert.equal(seen.trailers['grpc-status'], '0');
    session.settings({ headerTableSize: [4096, 100, 4096][i] ?? 0, initialWindowSize: 70_000 });
  }
  const refused = await request(
    session,
    { ':method': 'POST', ':path': '/health' },
    new Uint8Array(0),
  );
  assert.equal(refused.headers[':status'], 415);
  await new Promise((resolve, reject) =>
    session.ping((error) => (error === null ? resolve(undefined) : reject(error))),
  );
  await new Promise<void>((resolve) => session.close(resolve));
});

test('TLS: gRPC and the web on one port, told by ALPN and content type', async () => {
  const identity = { ca: caPem, cert: clientPem, key: clientKeyPem, servername: 'localhost' };
  const session = http2.connect(`https://${stack.secureAddress}`, identity);
  session.on('error', (error) => assert.fail(String(error)));
  const call = { ':method': 'POST', ':path': ECHO, 'content-type': 'application/grpc' };
  const answer = await request(session, call, new Uint8Array([0, 0, 0, 0, 1, 7]));
  assert.equal(answer.trailers['grpc-status'], '0');
  const web = { ':method': 'PUT', ':path': '/web?x' };
  const large = new Uint8Array(200_000).fill(9);
  const seen = await request(session, web, large);
  assert.equal(seen.headers[':status'], 201);
  assert.equal(seen.headers['x-seen'], 'PUT /web?x');
  assert.ok(seen.body.equals(large));
  await new Promise<void>((resolve) => session.close(resolve));
  const old = await new Promise<number | undefined>((resolve, reject) => {
    const options = { ...identity, ALPNProtocols: ['http/1.1'], agent: false };
    https
      .get(`https://${stack.secureAddress}/old`, options, (response) => {
        response.resume();
        resolve(response.statusCode);
      })
      .on('error', reject);
  });
  assert.equal(old, 201);
  const credentials = grpc.credentials.createSsl(
    Buffer.from(caPem),
    Buffer.from(clientKeyPem),
    Buffer.from(clientPem),
  );
  const client = new grpc.Client(stack.secureAddress, credentials, {
    'grpc.ssl_target_name_override': 'localhost',
  });
  const echoed = await ask(client, ECHO, new Uint8Array(100_000));
  assert.deepEqual([echoed.code, echoed.answer.length], [0, 100_000]);
  client.close();
});

// ----------------------------------------------------------------------------- others as servers

function channelTo(port: number): GrpcChannel {
  return new GrpcChannel({
    network: stack.network,
    clock: nodeClock,
    timers: stack.timers,
    compression: nodeCompression,
    address: { kind: 'tcp', host: '127.0.0.1', port },
    authority: 'localhost',
    connectTimeoutMs: 5000,
    receiveBytesMax: 100_000_000,
  });
}

function call(
  channel: GrpcChannel,
  path: string,
  message: Uint8Array,
): Promise<[number, string, number]> {
  return new Promise((resolve) => {
    channel.unary(path, message, {}, (status, answer) =>
      resolve([status.code, status.message, answer.length]),
    );
  });
}

test('our channel and the server of grpc-js', async () => {
  const server = new grpc.Server({ 'grpc.max_receive_message_length': 10_000_000 });
  const shared = { requestStream: false, responseStream: false, requestSerialize: same };
  const codec = {
    ...shared,
    requestDeserialize: same,
    responseSerialize: same,
    responseDeserialize: same,
  };
  server.addService(
    {
      Echo: { ...codec, path: ECHO },
      Fail: { ...codec, path: '/test.Test/Fail' },
      Chat: { ...codec, path: '/test.Test/Chat', requestStream: true, responseStream: true },
    },
    {
      Echo: (seen: grpc.ServerUnaryCall<Buffer, Buffer>, done: grpc.sendUnaryData<Buffer>) =>
        done(null, seen.request),
      Fail: (_seen: unknown, done: grpc.sendUnaryData<Buffer>) =>
        done({ code: 9, details: 'no \u00fc' }),
      Chat: (stream: grpc.ServerDuplexStream<Buffer, Buffer>) => {
        stream.on('data', (message: Buffer) => stream.write(message));
        stream.on('end', () => stream.end());
      },
    },
  );
  const port = await new Promise<number>((resolve, reject) => {
    const insecure = grpc.ServerCredentials.createInsecure();
    server.bindAsync('127.0.0.1:0', insecure, (error, bound) =>
      error ? reject(error) : resolve(bound),
    );
  });
  const channel = channelTo(port);
  assert.deepEqual(await call(channel, ECHO, new Uint8Array(10)), [0, 'OK', 10]);
  assert.deepEqual(await call(channel, ECHO, new Uint8Array(3_000_000)), [0, 'OK', 3_000_000]);
  assert.deepEqual(await call(channel, '/test.Test/Fail', new Uint8Array(0)), [9, 'no \u00fc', 0]);
  const [code] = await call(channel, '/test.Test/Nope', new Uint8Array(0));
  assert.equal(code, 12);
  let bytes = 0;
  const status = await new Promise<number>((resolve) => {
    const chat = channel.stream(
      '/test.Test/Chat',
      {},
      {
        onMessage: (message) => {
          bytes += message.length;
          if (bytes === 500_000) chat.halfClose();
        },
        onStatus: (end) => resolve(end.code),
      },
    );
    for (let i = 0; i < 50; i++) chat.send(new Uint8Array(10_000));
  });
  assert.deepEqual([status, bytes], [0, 500_000]);
  channel.close();
  server.forceShutdown();
});

test('our channel and a server of nghttp2 that is no gRPC server', async () => {
  const server = http2.createServer((_request, response) => {
    response.writeHead(404, { 'content-type': 'text/plain' });
    response.end('nothing here');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const channel = channelTo((server.address() as AddressInfo).port);
  const [code, message] = await call(channel, ECHO, new Uint8Array(0));
  assert.equal(code, 12);
  assert.match(message, /unexpected HTTP status code received from server: 404/);
  channel.close();
  server.close();
});

// -------------------------------------------------------------------------------------- HTTP/1

test("Node's http client and our server", async () => {
  const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
  const send = (
    method: string,
    path: string,
    body: Buffer,
  ): Promise<[http.IncomingMessage, Buffer]> =>
    new Promise((resolve, reject) => {
      const outgoing = http.request(`http://${stack.address}${path}`, { method, agent }, (seen) => {
        const pieces: Buffer[] = [];
        seen.on('data', (piece: Buffer) => pieces.push(piece));
        seen.on('end', () => resolve([seen, Buffer.concat(pieces)]));
      });
      outgoing.on('error', reject);
      for (let at = 0; at < body.length; at += 50_000)
        outgoing.write(body.subarray(at, at + 50_000));
      outgoing.end();
    });
  const body = Buffer.alloc(300_000, 'abc');
  const [head, echoed] = await send('POST', '/x?y=1', body);
  assert.equal(head.statusCode, 201);
  assert.equal(head.headers['x-seen'], 'POST /x?y=1');
  assert.ok(echoed.equals(body));
  const [chunked, streamed] = await send('PUT', '/stream', body);
  assert.equal(chunked.headers['transfer-encoding'], 'chunked');
  assert.ok(streamed.equals(body));
  const [, empty] = await send('HEAD', '/', Buffer.alloc(0));
  assert.equal(empty.length, 0);
  agent.destroy();
});

test("our HTTP client and Node's server", async () => {
  const server = http.createServer((incoming, response) => {
    const pieces: Buffer[] = [];
    incoming.on('data', (piece: Buffer) => pieces.push(piece));
    incoming.on('end', () => {
      if (incoming.url === '/chunked') {
        response.write('one ');
        response.write('two');
        response.end();
      } else response.end(Buffer.concat(pieces));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = {
    kind: 'tcp',
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
  } as const;
  const { network, timers } = stack;
  const limits = { connectTimeoutMs: 5000, idleConnectionsMax: 2 };
  const client = new HttpClient({ network, clock: nodeClock, timers, ...limits });
  const send = (method: string, target: string, body?: Uint8Array): Promise<string> =>
    new Promise((resolve, reject) => {
      const wanted = { address, method, target, headers: [], ...(body ? { body } : {}) };
      client.request(wanted, { timeoutMs: 5000, bodyBytesMax: 1_000_000 }, (error, response) =>
        error === undefined && response !== undefined
          ? resolve(`${response.status} ${latin1(response.body)}`)
          : reject(error),
      );
    });
  assert.equal(await send('POST', '/', fromLatin1('body')), '200 body');
  assert.equal(await send('GET', '/chunked'), '200 one two');
  assert.equal(await send('HEAD', '/chunked'), '200 ');
  assert.equal(
    await send('POST', '/', new Uint8Array(500_000).fill(97)),
    `200 ${'a'.repeat(500_000)}`,
  );
  assert.equal(server.listening, true);
  client.close();
  server.close();
});
