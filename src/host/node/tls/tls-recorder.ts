// Records what a peer sends during a TLS handshake, and finds its certificates in the recording.
//
// OpenSSL still performs and authenticates the handshake, and reports the leaf. The recording only
// supplies candidates for path validation, which trusts none of them.
// Source: RFC 5246 §6.2, §7.4.2; RFC 8446 §4.4.2, §5.2, §5.3, §7.1.

import { type CipherGCMTypes, createDecipheriv, createHmac } from 'node:crypto';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { tlsError } from './tls-words.js';

/** Bytes that a peer may send in a recorded handshake. OpenSSL limits a chain to 100 KiB. */
const TLS_HANDSHAKE_BYTES_MAX = 512 * 1024;

const HANDSHAKE = 22;
const ENCRYPTED = 23;
const CLIENT_HELLO = 1;
const CERTIFICATE = 11;
const RECORD_HEADER_BYTES = 5;
const TAG_BYTES = 16;
const SUITES: Readonly<Record<string, { cipher: string; keyBytes: number; hash: string }>> = {
  TLS_AES_128_GCM_SHA256: { cipher: 'aes-128-gcm', keyBytes: 16, hash: 'sha256' },
  TLS_AES_256_GCM_SHA384: { cipher: 'aes-256-gcm', keyBytes: 32, hash: 'sha384' },
  TLS_CHACHA20_POLY1305_SHA256: { cipher: 'chacha20-poly1305', keyBytes: 32, hash: 'sha256' },
};

export interface Handshake {
  readonly socket: TLSSocket;
  /** Call once, when the handshake is complete. */
  readonly intermediates: () => readonly Uint8Array[];
}

export interface Recording {
  readonly received: Buffer;
  /** The standard name of the cipher suite. */
  readonly suite: string;
  /** In the format of SSLKEYLOGFILE. */
  readonly keyLog: string;
}

export function recordHandshake(plain: Socket, start: (transport: Duplex) => TLSSocket): Handshake {
  const chunks: Buffer[] = [];
  let keyLog = '';
  let sizeBytes = 0;
  const record = (chunk: Buffer): void => {
    chunks.push(chunk);
    sizeBytes += chunk.length;
    if (sizeBytes > TLS_HANDSHAKE_BYTES_MAX) plain.destroy(tlsError('tls: handshake too large'));
  };
  const logKey = (line: Buffer): void => {
    keyLog += line;
  };
  plain.on('data', record);
  const socket = start(relay(plain)).on('keylog', logKey);
  delegate(socket, plain);
  const intermediates = (): readonly Uint8Array[] => {
    plain.off('data', record);
    socket.off('keylog', logKey);
    const received = Buffer.concat(chunks.splice(0));
    return parseCertificates({ received, suite: socket.getCipher().standardName, keyLog }).slice(1);
  };
  return { socket, intermediates };
}

/** Given a Socket, TLS would read from its native handle, out of sight of JavaScript. */
function relay(plain: Socket): Duplex {
  const stream = new Duplex({
    // TLS may still hold unread data when both directions have ended.
    autoDestroy: false,
    read: () => plain.resume(),
    writev: (writes, done) => {
      plain.cork();
      for (const [i, { chunk }] of writes.entries()) {
        plain.write(chunk, i === writes.length - 1 ? done : undefined);
      }
      plain.uncork();
    },
    final: (done) => plain.end(done),
  });
  plain.on('data', (chunk) => stream.push(chunk) || plain.pause());
  plain.on('end', () => stream.push(null));
  plain.on('error', (error) => stream.destroy(error));
  plain.on('close', () => (plain.readableEnded && plain.writableFinished) || stream.destroy());
  return stream;
}

/** A TLSSocket on a plain stream has no addresses, and no handle that keeps the process alive. */
function delegate(socket: TLSSocket, plain: Socket): void {
  for (const name of ['localAddress', 'localPort', 'remoteAddress', 'remotePort'] as const) {
    Object.defineProperty(socket, name, { get: () => plain[name] });
  }
  for (const name of ['ref', 'unref'] as const) {
    socket[name] = () => {
      plain[name]();
      return socket;
    };
  }
  socket.once('close', () => plain.destroy());
}

/** The peer's certificates, leaf first; none if the recording has no Certificate message. */
export function parseCertificates(recording: Recording): readonly Buffer[] {
  const isTls13 = recording.suite in SUITES;
  const messages = new Fields(handshakeMessages(recording));
  while (!messages.isEmpty) {
    const [type] = messages.fixed(1);
    const body = new Fields(messages.sized(3));
    if (type !== CERTIFICATE) continue;
    // TLS 1.3 adds a request context, and extensions after each certificate.
    if (isTls13) body.sized(1);
    const list = new Fields(body.sized(3));
    const certificates: Buffer[] = [];
    while (!list.isEmpty) {
      certificates.push(list.sized(3));
      if (isTls13) list.sized(2);
    }
    return certificates;
  }
  return [];
}

function handshakeMessages(recording: Recording): Buffer {
  const { received } = recording;
  const decrypt = decrypter(recording, received[RECORD_HEADER_BYTES] === CLIENT_HELLO);
  const fragments: Buffer[] = [];
  for (const records = new Fields(received); !records.isEmpty; ) {
    const header = records.peek(RECORD_HEADER_BYTES);
    const [type] = records.fixed(3);
    const body = records.sized(2);
    if (type === HANDSHAKE) fragments.push(body);
    const inner = type === ENCRYPTED ? decrypt?.(header, body) : undefined;
    // The content is followed by its type, and then by zeros.
    const end = inner?.findLastIndex((byte) => byte !== 0) ?? 0;
    if (inner?.[end] === HANDSHAKE) fragments.push(inner.subarray(0, end));
  }
  return Buffer.concat(fragments);
}

/** Returns undefined for a record under another key: early data or application data. */
type Decrypt = (header: Buffer, body: Buffer) => Buffer | undefined;

function decrypter({ suite, keyLog }: Recording, isFromClient: boolean): Decrypt | undefined {
  const label = `${isFromClient ? 'CLIENT' : 'SERVER'}_HANDSHAKE_TRAFFIC_SECRET`;
  const secret = new RegExp(`^${label} \\w+ (\\w+)`, 'm').exec(keyLog)?.[1];
  const algorithms = SUITES[suite];
  if (secret === undefined || algorithms === undefined) return undefined;
  // HKDF-Expand-Label with an empty context, for at most one block.
  const expand = (name: string, sizeBytes: number): Buffer =>
    createHmac(algorithms.hash, Buffer.from(secret, 'hex'))
      .update(Buffer.from([0, sizeBytes, name.length, ...Buffer.from(name), 0, 1]))
      .digest()
      .subarray(0, sizeBytes);
  const [key, iv] = [expand('tls13 key', algorithms.keyBytes), expand('tls13 iv', 12)];
  let sequence = 0;
  let failuresLeft = 64;
  return (header, body) => {
    if (failuresLeft === 0) return undefined;
    const nonce = Buffer.from(iv);
    nonce.writeInt32BE(iv.readInt32BE(8) ^ sequence, 8);
    try {
      // ChaCha20-Poly1305 has the same methods as GCM.
      const decipher = createDecipheriv(algorithms.cipher as CipherGCMTypes, key, nonce);
      decipher.setAAD(header).setAuthTag(body.subarray(-TAG_BYTES));
      const inner = decipher.update(body.subarray(0, -TAG_BYTES));
      decipher.final();
      sequence += 1;
      return inner;
    } catch {
      failuresLeft -= 1;
      return undefined;
    }
  };
}

/** Reads TLS fields in order. A field that the input cuts off is returned short. */
class Fields {
  private rest: Buffer;

  constructor(bytes: Buffer) {
    this.rest = bytes;
  }

  get isEmpty(): boolean {
    return this.rest.length === 0;
  }

  peek(sizeBytes: number): Buffer {
    return this.rest.subarray(0, sizeBytes);
  }

  fixed(sizeBytes: number): Buffer {
    const field = this.peek(sizeBytes);
    this.rest = this.rest.subarray(sizeBytes);
    return field;
  }

  /** A field that starts with its own length. */
  sized(lengthBytes: number): Buffer {
    return this.fixed(this.fixed(lengthBytes).reduce((size, byte) => size * 256 + byte, 0));
  }
}
