// What every Network promises (src/host/host.ts), as a suite that each implementation runs: Node's
// on the loopback interface, the network in memory on virtual time.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { concatBytes, fromLatin1, latin1 } from '../../src/base/bytes.js';
import type {
  Address,
  Connection,
  ConnectionEvents,
  Listener,
  Network,
  NetworkError,
  TlsClientOptions,
} from '../../src/host/host.js';
import {
  caPem,
  clientKeyPem,
  clientPem,
  serverKeyPem,
  serverPem,
} from '../harness/certificates.js';

export interface NetworkUnderTest {
  readonly network: Network;
  /** A path for a unix socket; something stale may lie there. */
  readonly socketPath: string;
  /** As on macOS. */
  readonly hasOneLoopbackAddress?: boolean;
  /** Runs the world until `isDone` says true; fails if it never will. */
  until(isDone: () => boolean): Promise<void>;
  dispose(): void;
}

/** Notes what a connection tells. */
class Ear implements ConnectionEvents {
  readonly connection: Connection;
  received = '';
  ended = false;
  drains = 0;
  closed = false;
  error: NetworkError | undefined = undefined;

  constructor(connection: Connection) {
    this.connection = connection;
  }

  onData(bytes: Uint8Array): void {
    assert.ok(!this.ended && !this.closed, 'no data after the end');
    this.received += latin1(bytes);
    // The bytes are only ours during the call.
    bytes.fill(0);
  }

  onEnd(): void {
    this.ended = true;
  }

  onDrain(): void {
    this.drains++;
  }

  onClose(error: NetworkError | undefined): void {
    assert.ok(!this.closed, 'closed once');
    this.closed = true;
    this.error = error;
  }
}

const ANY_PORT: Address = { kind: 'tcp', host: '127.0.0.1', port: 0 };

async function listen(
  under: NetworkUnderTest,
  address: Address,
  accept: (connection: Connection) => void,
): Promise<Listener> {
  const answers: { error: NetworkError | undefined; listener: Listener | undefined }[] = [];
  under.network.listen(address, accept, (error, listener) => answers.push({ error, listener }));
  assert.equal(answers.length, 0, 'no answer before the call returns');
  await under.until(() => answers.length > 0);
  const listener = answers[0]?.listener;
  if (listener === undefined) throw answers[0]?.error;
  return listener;
}

async function connect(
  under: NetworkUnderTest,
  address: Address,
  tls?: TlsClientOptions,
): Promise<Connection> {
  const answers: { error: NetworkError | undefined; made: Connection | undefined }[] = [];
  const options = { timeoutMs: 5000, ...(tls === undefined ? {} : { tls }) };
  under.network.connect(address, options, (error, made) => answers.push({ error, made }));
  assert.equal(answers.length, 0, 'no answer before the call returns');
  await under.until(() => answers.length > 0);
  const made = answers[0]?.made;
  if (made === undefined) throw answers[0]?.error;
  return made;
}

/** Two ends of a connection, both listened to. */
async function pair(
  under: NetworkUnderTest,
  address = ANY_PORT,
): Promise<{ listener: Listener; server: Ear; client: Ear }> {
  const accepted: Connection[] = [];
  const listener = await listen(under, address, (connection) => accepted.push(connection));
  const made = await connect(under, listener.address);
  const client = new Ear(made);
  made.start(client);
  await under.until(() => accepted.length > 0);
  const [first] = accepted;
  assert.ok(first !== undefined);
  const server = new Ear(first);
  first.start(server);
  return { listener, server, client };
}

export interface NetworkContractOptions {
  /** False for a network that carries no TLS. */
  readonly hasTls: boolean;
}

export function networkContract(
  name: string,
  make: () => NetworkUnderTest,
  options: NetworkContractOptions = { hasTls: true },
): void {
  const contract: Contract = (what, run) => {
    test(`network (${name}): ${what}`, { timeout: 20_000 }, async (t) => {
      const under = make();
      try {
        await run(under, t);
      } finally {
        under.dispose();
      }
    });
  };
  openingAndClosing(contract);
  writing(contract);
  handingOver(contract);
  if (options.hasTls) securing(contract);
}

type Contract = (
  what: string,
  run: (under: NetworkUnderTest, t: TestContext) => Promise<void>,
) => void;

function openingAndClosing(contract: Contract): void {
  contract('port 0 gives a real port, and both ends know their addresses', async (under) => {
    const { listener, server, client } = await pair(under);
    assert.equal(listener.address.kind, 'tcp');
    assert.ok(listener.address.kind === 'tcp' && listener.address.port > 0);
    assert.deepEqual(client.connection.remote, listener.address);
    assert.deepEqual(server.connection.remote, client.connection.local);
  });

  contract('a connection comes from the address that it is told to', async (under, t) => {
    if (under.hasOneLoopbackAddress) return t.skip('needs the loopback address 127.0.0.2');
    const accepted: Connection[] = [];
    const { address } = await listen(under, ANY_PORT, (connection) => accepted.push(connection));
    under.network.connect(address, { timeoutMs: 5000, localHost: '127.0.0.2' }, () => undefined);
    await under.until(() => accepted.length > 0);
    const remote = accepted[0]?.remote;
    assert.equal(remote?.kind === 'tcp' && remote.host, '127.0.0.2');
  });

  contract('a connection that nobody accepts is refused', async (under) => {
    const listener = await listen(under, ANY_PORT, () => assert.fail('closed'));
    let closed = false;
    listener.close(() => {
      closed = true;
    });
    await under.until(() => closed);
    await assert.rejects(connect(under, listener.address), { code: 'ECONNREFUSED' });
  });

  contract('an address is taken once', async (under) => {
    const { listener } = await pair(under);
    await assert.rejects(
      listen(under, listener.address, () => undefined),
      { code: 'EADDRINUSE' },
    );
  });

  contract('a closed listener leaves open connections alone', async (under) => {
    const { listener, server, client } = await pair(under);
    listener.close();
    client.connection.write([fromLatin1('still here')]);
    await under.until(() => server.received === 'still here');
  });

  contract('an end comes behind the data, and the other direction goes on', async (under) => {
    const { server, client } = await pair(under);
    client.connection.write([fromLatin1('question')]);
    client.connection.end();
    await under.until(() => server.ended);
    assert.equal(server.received, 'question');
    assert.equal(server.closed, false);
    server.connection.write([fromLatin1('answer')]);
    server.connection.end();
    await under.until(() => client.closed && server.closed);
    assert.equal(client.received, 'answer');
    assert.equal(client.error, undefined);
    assert.equal(server.error, undefined);
  });

  contract('a reset closes one end at once, and the other hears of it', async (under) => {
    const { server, client } = await pair(under);
    client.connection.reset();
    assert.equal(client.closed, false, 'not before the call returns');
    await under.until(() => client.closed && (server.closed || server.ended));
    assert.equal(client.error, undefined, 'who resets sees no error');
    assert.equal(client.ended, false);
    server.connection.end();
    await under.until(() => server.closed);
  });

  contract('who listens late still hears that the other side is gone', async (under) => {
    const accepted: Connection[] = [];
    const listener = await listen(under, ANY_PORT, (connection) => accepted.push(connection));
    const made = await connect(under, listener.address);
    await under.until(() => accepted.length > 0);
    accepted[0]?.start(new Ear(accepted[0]));
    accepted[0]?.reset();
    // Meanwhile the reset arrives.
    await connect(under, listener.address);
    const client = new Ear(made);
    made.start(client);
    assert.equal(client.closed, false, 'not before the call returns');
    await under.until(() => client.closed || client.ended);
  });

  contract('unix sockets, and what lies in their way', async (under) => {
    const { server, client } = await pair(under, { kind: 'unix', path: under.socketPath });
    client.connection.write([fromLatin1('hello')]);
    await under.until(() => server.received === 'hello');
    assert.deepEqual(client.connection.remote, { kind: 'unix', path: under.socketPath });
    const again = listen(under, { kind: 'unix', path: under.socketPath }, () => undefined);
    await assert.rejects(again, { code: 'EADDRINUSE' }, 'somebody answers there');
  });

  contract('names', async (under) => {
    let localhost: readonly string[] = [];
    let unknown: NetworkError | undefined;
    under.network.resolve('address', 'localhost', (_error, answers) => {
      localhost = answers;
    });
    under.network.resolve('address', 'no.such.name.invalid', (error) => {
      unknown = error;
    });
    assert.equal(localhost.length, 0, 'no answer before the call returns');
    await under.until(() => localhost.length > 0 && unknown !== undefined);
    assert.ok(localhost.some((each) => each === '127.0.0.1' || each === '::1'));
  });
}

function writing(contract: Contract): void {
  contract('chunks arrive in order, and `done` comes once, later', async (under) => {
    const { server, client } = await pair(under);
    let done = 0;
    let expected = '';
    for (let i = 0; i < 100; i++) {
      const chunks = [fromLatin1(`a${i},`), fromLatin1(`b${i},`), fromLatin1('')];
      expected += `a${i},b${i},`;
      client.connection.write(chunks, () => done++);
    }
    assert.equal(done, 0, 'not before the call returns');
    await under.until(() => done === 100 && server.received.length >= expected.length);
    assert.equal(server.received, expected);
  });

  contract('a paused reader holds the writer back', async (under) => {
    const { server, client } = await pair(under);
    server.connection.pause();
    const chunk = new Uint8Array(65_536).fill(0x78);
    let written = 0;
    while (client.connection.write([chunk])) {
      written += chunk.length;
      assert.ok(written < 100_000_000, 'sooner or later it is too much');
      if (written % (16 * chunk.length) === 0) await pauseFor(under);
    }
    written += chunk.length;
    assert.ok(client.connection.bufferedBytes() > 0);
    assert.equal(server.received, '');
    assert.equal(client.drains, 0);
    server.connection.resume();
    await under.until(() => server.received.length === written && client.drains > 0);
    assert.equal(client.connection.bufferedBytes(), 0);
  });

  contract('nothing is lost before `start`', async (under) => {
    const accepted: Connection[] = [];
    const listener = await listen(under, ANY_PORT, (connection) => accepted.push(connection));
    const made = await connect(under, listener.address);
    const client = new Ear(made);
    made.start(client);
    made.write([fromLatin1('early')]);
    made.end();
    await under.until(() => accepted.length === 1);
    await pauseFor(under);
    const [first] = accepted;
    assert.ok(first !== undefined);
    const server = new Ear(first);
    first.start(server);
    assert.equal(server.received, '', 'not from within start');
    await under.until(() => server.ended);
    assert.equal(server.received, 'early');
  });
}

function handingOver(contract: Contract): void {
  contract('a second `start` hands the connection over', async (under) => {
    const { server, client } = await pair(under);
    const heir = new Ear(server.connection);
    client.connection.write([fromLatin1('one')]);
    await under.until(() => server.received === 'one');
    server.connection.start(heir);
    client.connection.write([fromLatin1('two')]);
    await under.until(() => heir.received === 'two');
    client.connection.end();
    await under.until(() => heir.ended);
    assert.equal(server.received, 'one');
    assert.equal(server.ended, false);
  });
}

function securing(contract: Contract): void {
  contract('TLS takes over after the first bytes', async (under) => {
    const { server, client, hello } = await secured(under, { withCertificate: true });
    assert.equal(hello[0], 0x16, 'a TLS record');
    client.connection.write([fromLatin1('secret')]);
    await under.until(() => server.received === 'secret');
    server.connection.write([fromLatin1('known')]);
    await under.until(() => client.received === 'known');
    assert.equal(server.connection.alpn, 'h2');
    assert.equal(client.connection.alpn, 'h2');
    assert.equal(server.connection.peerCertificate?.commonName, 'test-client');
    assert.equal(client.connection.peerCertificate?.commonName, 'test-server');
  });

  contract('TLS refuses a client without the certificate that it wants', async (under) => {
    const outcome = await secured(under, { withCertificate: false }).then(
      async ({ client, server }) => {
        // TLS 1.3: the client may believe in the handshake before it hears of the refusal.
        await under.until(() => (client.closed || client.ended) && server.closed);
        assert.equal(server.received, '');
        return 'closed';
      },
      () => 'refused',
    );
    assert.match(outcome, /closed|refused/);
  });
}

/** A connection on which the server starts TLS once the client's first bytes are there. */
async function secured(
  under: NetworkUnderTest,
  options: { readonly withCertificate: boolean },
): Promise<{ server: Ear; client: Ear; hello: Uint8Array }> {
  let hello: Uint8Array = new Uint8Array(0);
  let server: Ear | undefined;
  const upgrade = (plain: Connection, bytes: Uint8Array) => {
    hello = concatBytes([hello, bytes]);
    const secure = plain.upgradeTls(
      {
        certificatePem: serverPem,
        keyPem: serverKeyPem,
        caPem,
        requireClientCertificate: true,
        alpn: ['h2', 'http/1.1'],
      },
      hello,
    );
    server = new Ear(secure);
    secure.start(server);
  };
  const listener = await listen(under, ANY_PORT, (plain) => {
    const events = new Ear(plain);
    events.onData = (bytes) => upgrade(plain, bytes);
    plain.start(events);
  });
  const made = await connect(under, listener.address, {
    serverName: 'localhost',
    caPem,
    ...(options.withCertificate ? { certificatePem: clientPem, keyPem: clientKeyPem } : {}),
    skipVerification: false,
    alpn: ['h2'],
  });
  const client = new Ear(made);
  made.start(client);
  await under.until(() => server !== undefined);
  assert.ok(server !== undefined);
  return { server, client, hello };
}

/** Lets the world run a little, with nothing to wait for. */
async function pauseFor(under: NetworkUnderTest): Promise<void> {
  let answered = false;
  under.network.resolve('address', '127.0.0.1', () => {
    answered = true;
  });
  await under.until(() => answered);
}
