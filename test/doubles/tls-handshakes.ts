// Real TLS connections between the Node host and a peer that presents an arbitrary chain.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect as connectTcp } from 'node:net';
import { Duplex } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { connect, createServer, type SecureContextOptions } from 'node:tls';
import type { Connection, Listener } from '../../src/host/host.js';
import { createNodeHost } from '../../src/host/node/node-host.js';
import { serverKeyPem, serverPem } from '../harness/certificates.js';

export interface Attempt {
  readonly caPem: string;
  /** The peer's chain, key and TLS settings. */
  readonly peer: SecureContextOptions;
  /** Echoed over the connection. */
  readonly message?: string;
}

/** The host's connection if the message made the round trip, or else the error. */
export type Outcome = Connection | string;

/** Security level 0 lets the peer present weak certificates. */
const ANYTHING = { ciphers: 'DEFAULT:@SECLEVEL=0', rejectUnauthorized: false };
const LOOPBACK = '127.0.0.1';
const ignore = (): void => undefined;

/** Lets the server read each TLS record separately, as it may on a real network. */
function recordByRecord(port: number): Duplex {
  const socket = connectTcp({ host: LOOPBACK, port, noDelay: true, allowHalfOpen: true });
  let unsent = Buffer.alloc(0);
  const send = async (chunk: Buffer): Promise<void> => {
    unsent = Buffer.concat([unsent, chunk]);
    while (unsent.length >= 5 && unsent.length >= 5 + unsent.readUInt16BE(3)) {
      const record = unsent.subarray(0, 5 + unsent.readUInt16BE(3));
      unsent = unsent.subarray(record.length);
      await new Promise((resolve) => socket.write(record, resolve));
      await setImmediate();
      await setImmediate();
    }
  };
  const stream = new Duplex({
    autoDestroy: false,
    read: ignore,
    write: (chunk, _encoding, done) => send(chunk).then(() => done()),
    final: (done) => socket.end(done),
  });
  socket.on('data', (data) => stream.push(data)).on('end', () => stream.push(null));
  socket.on('error', (error) => stream.destroy(error));
  stream.on('close', () => socket.destroy());
  return stream;
}

export class Handshakes {
  private readonly host = createNodeHost({ onFatal: (error) => assert.fail(String(error)) });

  close(): void {
    this.host.close();
  }

  /** The host is the server, and verifies a client. */
  async accept({ caPem, peer, message = 'hello' }: Attempt): Promise<Outcome> {
    const own = { certificatePem: serverPem, keyPem: serverKeyPem, alpn: [] };
    const options = { ...own, caPem, requireClientCertificate: true };
    const invalid = this.host.network.tlsComplaint(options);
    if (invalid !== undefined) return invalid;
    let report: (outcome: Outcome) => void = ignore;
    const closed = new Promise<Outcome>((resolve) => {
      report = resolve;
    });
    const onConnection = (plain: Connection): void => {
      const secure = plain.upgradeTls(options, new Uint8Array(0));
      secure.start({
        onData: (data) => secure.write([Buffer.from(data)]),
        onEnd: () => secure.end(),
        onDrain: ignore,
        onClose: (error) => report(error?.message ?? secure),
      });
    };
    const listener = await new Promise<Listener>((resolve, reject) => {
      const address = { kind: 'tcp', host: LOOPBACK, port: 0 } as const;
      this.host.network.listen(address, onConnection, (error, bound) =>
        bound ? resolve(bound) : reject(error),
      );
    });
    const { port } = listener.address as { port: number };
    const client = connect({ socket: recordByRecord(port), ...ANYTHING, ...peer, ca: [] });
    let echoed = '';
    client.on('error', ignore).on('data', (data) => {
      echoed += data;
    });
    client.end(message);
    const [outcome] = await Promise.all([closed, new Promise((end) => client.on('close', end))]);
    listener.close();
    return typeof outcome === 'string' || echoed === message ? outcome : 'no echo';
  }

  /** The host is the client, and verifies a server's chain but not its name. */
  async dial({ caPem, peer, message = 'hello' }: Attempt): Promise<Outcome> {
    const server = createServer({ ...ANYTHING, ...peer, ca: [], allowHalfOpen: true }, (socket) =>
      socket.on('error', ignore).pipe(socket),
    );
    await once(server.listen(0, LOOPBACK), 'listening');
    const { port } = server.address() as AddressInfo;
    const tls = { caPem, serverName: '', alpn: [], skipVerification: false };
    const options = { timeoutMs: 60_000, tls: { ...tls, judgeServer: () => undefined } };
    const outcome = await new Promise<Outcome>((resolve) => {
      this.host.network.connect({ kind: 'tcp', host: LOOPBACK, port }, options, (error, secure) => {
        if (secure === undefined) return resolve(String(error?.message));
        let echoed = '';
        secure.start({
          onData: (data) => {
            echoed += Buffer.from(data);
          },
          onEnd: ignore,
          onDrain: ignore,
          onClose: (error) => resolve(error?.message ?? (echoed === message ? secure : 'no echo')),
        });
        secure.write([Buffer.from(message)]);
        secure.end();
      });
    });
    server.close();
    return outcome;
  }
}
