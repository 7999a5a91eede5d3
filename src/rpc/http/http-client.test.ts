// The HTTP/1 client against our own server, on virtual time: kept connections, retries, streams.
// Node's server is its peer in test/contract/http-peers.test.ts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import { fromLatin1, latin1 } from '../../base/bytes.js';
import type { Connection, NetworkError } from '../../host/host.js';
import { HttpClient, type HttpRequest, type HttpResponse } from './http-client.js';
import type { HttpExchange } from './http-exchange.js';
import type { PortTls } from '../port-sharing.js';

interface World {
  readonly world: RpcWorld;
  readonly client: HttpClient;
  ask(more?: Partial<HttpRequest>, timeoutMs?: number): Answer;
}

interface Answer {
  error: NetworkError | undefined;
  response: HttpResponse | undefined;
  count: number;
}

function worldOf(handle: (exchange: HttpExchange) => void, tls?: PortTls): World {
  const world = new RpcWorld({ handle, ...(tls && { port: { tls } }) });
  const { network, time } = world;
  const client = new HttpClient({
    network,
    clock: time,
    timers: time,
    connectTimeoutMs: 1000,
    tls: (serverName) => ({ serverName, skipVerification: true, alpn: [] }),
    idleConnectionsMax: 10,
  });
  const ask = (more: Partial<HttpRequest> = {}, timeoutMs = 5000): Answer => {
    const answer: Answer = { error: undefined, response: undefined, count: 0 };
    const request = {
      address: world.port.address,
      method: 'GET',
      target: '/',
      headers: [],
      ...more,
    };
    client.request(request, { timeoutMs, bodyBytesMax: 1000 }, (error, response) => {
      Object.assign(answer, { error, response, count: answer.count + 1 });
    });
    assert.equal(answer.count, 0, 'not before the call returns');
    return answer;
  };
  return { world, client, ask };
}

function echo(exchange: HttpExchange): void {
  exchange.readBody(10_000, (body) => {
    const text = typeof body === 'string' ? body : latin1(body);
    const words = `${exchange.method} ${exchange.target} ${exchange.host} ${text}`;
    exchange.respond(200, [['X-Test', 'yes']], fromLatin1(words));
  });
}

function textOf(answer: Answer): string {
  assert.equal(answer.error, undefined);
  return latin1(answer.response?.body ?? new Uint8Array(0));
}

test('requests and answers, on kept connections', () => {
  const { world, ask } = worldOf(echo);
  const first = ask({ target: '/a?b=c' });
  world.settle();
  assert.match(textOf(first), /^GET \/a\?b=c 127\.0\.0\.1:\d+ $/);
  assert.equal(first.response?.headers.get('x-test'), 'yes');
  const second = ask({ method: 'POST', body: fromLatin1('body'), headers: [['Host', 'h']] });
  world.settle();
  assert.equal(textOf(second), 'POST / h body');
  assert.equal(world.http.connectionsCount(), 1, 'the same connection');
  const both = [ask(), ask()];
  world.settle();
  assert.deepEqual(
    both.map((each) => each.response?.status),
    [200, 200],
  );
  assert.equal(world.http.connectionsCount(), 2);
  const last = ask({ headers: [['Connection', 'close']] });
  world.settle();
  assert.equal(last.response?.status, 200);
  assert.equal(world.http.connectionsCount(), 1);
});

test('nobody there, no answer in time, too large an answer', () => {
  const { world, ask } = worldOf((exchange) => {
    if (exchange.path === '/large') exchange.respond(200, [], new Uint8Array(1001));
  });
  const refused = ask({ address: { kind: 'tcp', host: '10.0.0.1', port: 1 } });
  const silent = ask({}, 100);
  const large = ask({ target: '/large' });
  world.settle();
  assert.equal(refused.error?.code, 'ECONNREFUSED');
  assert.equal(large.error?.code, 'EMSGSIZE');
  assert.equal(silent.count, 0);
  world.time.advance(101);
  assert.equal(silent.error?.code, 'ETIMEDOUT');
  assert.equal(silent.count, 1);
});

test('a kept connection that was just closed: the request goes out again', () => {
  let answered = 0;
  const { world, ask } = worldOf((exchange) => {
    answered++;
    if (answered === 2) exchange.abort();
    else echo(exchange);
  });
  ask();
  world.settle();
  const second = ask({ target: '/again' });
  world.settle();
  assert.match(textOf(second), /^GET \/again/);
  assert.equal(answered, 3);
  answered = 1;
  const fresh = worldOf((exchange) => exchange.abort());
  const lost = fresh.ask();
  fresh.world.settle();
  assert.equal(lost.error?.code, 'ECONNRESET', 'a new connection is not tried again');
});

test('a kept connection that was just closed: a post may have had its effect, and stays lost', () => {
  const posts: string[] = [];
  const { world, ask } = worldOf((exchange) => {
    if (exchange.method === 'POST') {
      posts.push(exchange.path);
      exchange.abort();
    } else echo(exchange);
  });
  ask();
  world.settle();
  const post = ask({ method: 'POST', target: '/raft', body: fromLatin1('write') });
  world.settle();
  assert.deepEqual(posts, ['/raft']);
  assert.notEqual(post.error, undefined);
});

test('what a server says unasked is not taken for the answer to the next request', () => {
  const { world, ask } = worldOf(echo);
  const address = { kind: 'tcp', host: '127.0.0.1', port: 4000 } as const;
  const connections: Connection[] = [];
  const answer = (text: string): void => {
    connections.at(-1)?.write([fromLatin1(`HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\n${text}`)]);
  };
  const accept = (connection: Connection): void => {
    connections.push(connection);
    const ignore = { onDrain: () => undefined, onEnd: () => undefined, onClose: () => undefined };
    connection.start({ ...ignore, onData: () => answer('yes') });
  };
  world.network.listen(address, accept, () => undefined);
  world.settle();
  const first = ask({ address });
  world.settle();
  assert.equal(textOf(first), 'yes');
  connections[0]?.write([fromLatin1('HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nn')]);
  world.settle();
  const second = ask({ address });
  world.settle();
  assert.equal(textOf(second), 'yes');
  assert.equal(connections.length, 2);
});

test('an endless answer, and what is written while it runs', () => {
  const exchanges: HttpExchange[] = [];
  const { world, client } = worldOf((exchange) => exchanges.push(exchange));
  const got: string[] = [];
  const stream = client.stream(
    { address: world.port.address, method: 'POST', target: '/s', headers: [], body: 'chunked' },
    {
      onHead: (status, headers) => got.push(`${status} ${headers.get('transfer-encoding')}`),
      onData: (bytes) => got.push(latin1(bytes)),
      onDone: (error) => got.push(`done ${error?.code}`),
    },
  );
  stream.write(fromLatin1('early '));
  world.settle();
  const [exchange] = exchanges;
  let body = '';
  exchange?.receive({
    onData: (bytes) => {
      body += latin1(bytes);
    },
    onEnd: () => {
      body += '.';
    },
    onAbort: () => undefined,
  });
  exchange?.start(200, []);
  exchange?.write(fromLatin1('one'));
  world.settle();
  assert.deepEqual(got, ['200 chunked', 'one']);
  stream.write(fromLatin1('late'));
  exchange?.write(fromLatin1('two'));
  world.settle();
  assert.equal(body, 'early late');
  stream.end();
  world.settle();
  assert.equal(body, 'early late.');
  exchange?.end();
  world.settle();
  assert.deepEqual(got.slice(2), ['two', 'done undefined']);
});

test('a cancelled stream is silent, and its connection gone', () => {
  const { world, client } = worldOf((exchange) => exchange.start(200, []));
  const got: string[] = [];
  const stream = client.stream(
    { address: world.port.address, method: 'GET', target: '/s', headers: [] },
    {
      onHead: (status) => got.push(String(status)),
      onData: () => got.push('data'),
      onDone: () => got.push('done'),
    },
  );
  world.settle();
  stream.cancel();
  world.settle();
  assert.deepEqual(got, ['200']);
  assert.equal(world.http.connectionsCount(), 0);
});

test('a body of known length in pieces, and a client that closes', () => {
  const { world, client } = worldOf(echo);
  const got: string[] = [];
  const events = {
    onHead: (status: number) => got.push(String(status)),
    onData: (bytes: Uint8Array) => got.push(latin1(bytes).slice(-5)),
    onDone: (error: NetworkError | undefined) => got.push(`done ${error?.code}`),
  };
  const request = { address: world.port.address, method: 'POST', target: '/', headers: [] };
  const stream = client.stream({ ...request, body: { lengthBytes: 5 } }, events);
  stream.write(fromLatin1('ab'));
  world.settle();
  stream.write(fromLatin1('cde'));
  stream.end();
  world.settle();
  assert.deepEqual(got, ['200', 'abcde', 'done undefined']);
  client.stream({ ...request, body: 'chunked' }, events);
  world.settle();
  client.close();
  world.settle();
  assert.equal(got[3], 'done ECONNRESET');
});

const VERDICT =
  /^remote error: tls: bad certificate \(.+\); the remote side probably rejected the local certificate; /;

/** Over TLS: `/late` is cut after more than a second, and all the others by who judges. */
function secureWorld(): World & { refusal: string | undefined; fail(path?: string): string } {
  const judged = {
    ...worldOf(
      (exchange) => {
        if (exchange.path === '/late') judged.world.time.after(1001, () => exchange.abort());
        else echo(exchange);
      },
      {
        options: () => ({
          ...{ certificatePem: 'CN=server', keyPem: '', alpn: [] },
          requireClientCertificate: false,
        }),
        judge: (_peer, done) => done(judged.refusal),
        refused: () => undefined,
      },
    ),
    refusal: undefined as string | undefined,
    /** Asks when the pause after a refusal is over; what came of it. */
    fail: (target = '/'): string => {
      judged.world.time.advance(1001);
      const answer = judged.ask({
        serverName: 'server',
        target,
        headers: [['Connection', 'close']],
      });
      judged.world.time.advance(1001);
      assert.equal(answer.error?.code, 'ECONNRESET');
      return answer.error.message;
    },
  };
  return judged;
}

test('TLS: who cuts a new connection at once probably refuses our certificate', () => {
  const judged = secureWorld();
  judged.refusal = 'nobody is allowed';
  assert.match(judged.fail(), VERDICT);
  judged.refusal = undefined;
  assert.doesNotMatch(judged.fail('/late'), VERDICT, 'let in, and cut later');
});

test('TLS: who has let us in may have been stopped; the second cut in a row says more', () => {
  const judged = secureWorld();
  const { world, ask } = judged;
  const request = { serverName: 'server', headers: [['Connection', 'close']] };
  const served = ask(request);
  world.settle();
  assert.match(textOf(served), /^GET/);
  judged.refusal = 'nobody is allowed any more';
  const both = [ask(request), ask(request)];
  world.settle();
  for (const { error } of both) assert.match(error?.message ?? '', /ECONNRESET$/);
  assert.match(judged.fail(), VERDICT);
});

test('idle connections are bounded, and a POST trusts none that a peer may have closed', () => {
  const { world, ask } = worldOf((exchange) => exchange.respond(200, [], fromLatin1('a')));
  for (let i = 0; i < 15; i++) ask();
  world.time.advance(7000);
  assert.equal(world.http.connectionsCount(), 10);
  world.time.advance(1500);
  const answer = ask({ method: 'POST' });
  world.time.advance(100);
  assert.deepEqual([answer.response?.status, world.http.connectionsCount()], [200, 1]);
});
