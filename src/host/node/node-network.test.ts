// What only real sockets can show: whose certificate is taken, when an endpoint is an address, and
// whom a certificate names.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer as createWire, type Server } from 'node:net';
import { pipeline } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { createServer } from 'node:tls';
import {
  addressKeyPem,
  addressPem,
  twoNamesKeyPem,
  twoNamesPem,
} from '../../../test/harness/certificates.js';
import { eventually } from '../../../test/harness/eventually.js';
import type { Address, TlsClientOptions } from '../host.js';
import { createNodeHost } from './node-host.js';
import { canReusePorts } from './node-network.js';
import { createSigner } from './node-signer.js';

/** Connects to a server with this certificate; tells the name that it shows, or what is wrong. */
async function connector(
  t: TestContext,
  certificate: { readonly cert: string; readonly key: string },
  isBulk = false,
): Promise<(tls: Omit<TlsClientOptions, 'alpn'>) => Promise<string>> {
  const server = createServer(certificate);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  const port = portOf(server);
  const host = createNodeHost({ onFatal: (error) => assert.fail(String(error)) });
  t.after(() => host.close());
  return (tls) =>
    new Promise((resolve) => {
      const address = { kind: 'tcp', host: '127.0.0.1', port } as const;
      const options = { timeoutMs: 5000, isBulk, tls: { ...tls, alpn: ['h2'] } };
      host.network.connect(address, options, (error, connection) => {
        resolve(error?.message ?? `connected to ${connection?.peerCertificate?.commonName}`);
        connection?.reset();
      });
    });
}

test('the certificate of an address is checked against the address', async (t) => {
  const connect = await connector(t, { cert: addressPem, key: addressKeyPem });
  const connectAs = (serverName: string): Promise<string> =>
    connect({ serverName, caPem: addressPem, skipVerification: false });
  assert.match(await connectAs(''), /^connected/);
  assert.match(await connectAs('other.example'), /does not match certificate/);
});

test('a connection with a reused read buffer verifies its server too', async (t) => {
  const connect = await connector(t, { cert: addressPem, key: addressKeyPem }, true);
  assert.match(await connect({ serverName: '', caPem: addressPem }), /^connected/);
  assert.match(await connect({ serverName: 'other.example', caPem: addressPem }), /does not match/);
  assert.match(await connect({ serverName: '', caPem: twoNamesPem }), /unknown authority/);
});

test('of two common names the last one counts, as in Go', async (t) => {
  const connect = await connector(t, { cert: twoNamesPem, key: twoNamesKeyPem });
  assert.equal(await connect({ serverName: 'any', skipVerification: true }), 'connected to last');
});

test('a record that was damaged on its way ends the connection', async (t) => {
  const server = createServer({ cert: addressPem, key: addressKeyPem }, (socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (bytes) => socket.write(bytes));
  });
  let isDamaging = false;
  const wire = createWire((client) => {
    const onward = connect({ port: portOf(server), host: '127.0.0.1' });
    client.pipe(onward);
    onward.on('data', (bytes) => {
      if (isDamaging) bytes[bytes.length - 1] ^= 1;
      client.write(bytes);
    });
    for (const socket of [client, onward]) socket.on('error', () => undefined);
    client.on('close', () => onward.destroy());
  });
  for (const each of [server, wire]) {
    await new Promise<void>((resolve) => each.listen(0, '127.0.0.1', resolve));
    t.after(() => each.close());
  }
  const host = createNodeHost({ onFatal: (error) => assert.fail(String(error)) });
  t.after(() => host.close());
  const address = { kind: 'tcp', host: '127.0.0.1', port: portOf(wire) } as const;
  const tls = { serverName: '', skipVerification: true, alpn: ['h2'] };
  const seen = await new Promise((resolve) => {
    host.network.connect(address, { timeoutMs: 5000, tls }, (_, connection) => {
      assert.ok(connection !== undefined);
      connection.start({
        onData: () => {
          isDamaging = true;
          connection.write([Buffer.from('again')]);
        },
        onEnd: () => resolve('ended'),
        onDrain: ignore,
        onClose: (error) => resolve(error?.message),
      });
      connection.write([Buffer.from('once')]);
    });
  });
  assert.match(String(seen), /bad record MAC/i);
});

function portOf(server: Server): number {
  const address = server.address();
  return typeof address === 'object' ? (address?.port ?? 0) : 0;
}

const isOldNode = !canReusePorts() && 'this Node cannot share ports';

test('two processes may listen on one port if both say so', { skip: isOldNode }, async (t) => {
  const listen = (port: number): Promise<Address> =>
    new Promise((resolve, reject) => {
      const host = createNodeHost({ onFatal: reject, reusesPorts: true });
      t.after(() => host.close());
      const address = { kind: 'tcp', host: '127.0.0.1', port } as const;
      host.network.listen(address, ignore, (error, listener) => {
        if (listener === undefined) reject(error);
        else resolve(listener.address);
      });
    });
  const first = await listen(0);
  assert.ok(first.kind === 'tcp');
  assert.deepEqual(await listen(first.port), first);
});

function ignore(): void {}

test('PEM is read as editors save it', async (t) => {
  const connect = await connector(t, { cert: addressPem, key: addressKeyPem });
  const verified = { serverName: '', skipVerification: false };
  const forms: readonly ((pem: string) => string)[] = [
    ...['\r\n', '\r', '\n\n', ' \n  ', ' '].map(
      (end) => (pem: string) => pem.replaceAll('\n', end),
    ),
    (pem) => `# comment\n\xef\xbb\xbf${pem.slice(pem.indexOf('-----')).trim()}`,
    (pem) => Buffer.from(`\ufeff${pem}`, 'utf16le').toString('latin1'),
  ];
  for (const form of forms) {
    const pair = { certificatePem: form(addressPem), keyPem: form(addressKeyPem) };
    const caPem = form(twoNamesPem) + form(addressPem);
    assert.match(await connect({ ...verified, ...pair, caPem }), /^connected/);
    const signer = createSigner('ES256', {
      privateKey: Buffer.from(pair.keyPem, 'latin1'),
      publicKey: Buffer.from(pair.certificatePem, 'latin1'),
    });
    assert.equal(typeof signer, 'object');
  }
  const disabled = addressPem.replace('-----BEGIN', '# $&');
  assert.match(await connect({ ...verified, caPem: twoNamesPem + disabled }), /unknown authority/);
  assert.match(await connect({ ...verified, caPem: 'ca.pem' }), /PEM certificate in CA input/);
});

for (const isSecure of [false, true])
  test(`a reused read buffer survives pauses${isSecure ? ', with TLS' : ''}`, async (t) => {
    const sent = randomBytes(5_000_000);
    const send = (socket) => socket.end(sent);
    const server = isSecure
      ? createServer({ cert: addressPem, key: addressKeyPem }, send)
      : createWire(send);
    await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
    t.after(() => server.close());
    const host = createNodeHost({ onFatal: assert.ifError });
    t.after(() => host.close());
    const address = { kind: 'tcp', host: 'localhost', port: portOf(server) };
    const tls = isSecure
      ? { serverName: 'localhost', skipVerification: true, alpn: [] }
      : undefined;
    const [pieces, buffers] = [[], new Set()];
    await new Promise((onEnd, onClose) =>
      host.network.connect(address, { timeoutMs: 30_000, tls, isBulk: true }, (_, connection) => {
        const onData = (bytes) => {
          buffers.add(bytes.buffer);
          if (pieces.push(Buffer.from(bytes)) % 5 !== 0) return;
          connection.pause();
          setTimeout(() => connection.resume(), 1);
        };
        connection.start({ onData, onEnd, onClose });
      }),
    );
    assert.ok(Buffer.concat(pieces).equals(sent));
    assert.ok(buffers.size < pieces.length);
  });

for (const isBulk of [false, true])
  test(`an incomplete TLS record counts as received${isBulk ? ' with a reused read buffer' : ''}`, async (t) => {
    const server = createServer({ cert: addressPem, key: addressKeyPem }, (socket) => {
      socket.on('error', () => undefined).write('hello');
    });
    const wire = createWire((client) => {
      const onward = connect({ port: portOf(server), host: '127.0.0.1' });
      pipeline(client, onward, client, () => undefined);
    });
    for (const listener of [server, wire]) {
      await once(listener.listen(0, '127.0.0.1'), 'listening');
      t.after(() => listener.close());
    }
    const host = createNodeHost({ onFatal: (error) => assert.fail(String(error)) });
    t.after(() => host.close());
    const accepted = once(wire, 'connection');
    const connection = await new Promise((resolve) => {
      const address = { kind: 'tcp', host: '127.0.0.1', port: portOf(wire) };
      const tls = { serverName: '', caPem: addressPem, alpn: [] };
      host.network.connect(address, { timeoutMs: 30_000, isBulk, tls }, (_error, made) =>
        made.start({ onData: () => resolve(made), onEnd() {}, onClose() {} }),
      );
    });
    const [raw] = await accepted;
    raw.write(Uint8Array.of(0x17, 3, 3, 0x10, 0, 1));
    await eventually(() => assert.equal(connection.receivedBytes(), raw.bytesWritten));
  });
