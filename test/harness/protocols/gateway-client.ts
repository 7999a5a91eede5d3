// A client of the gateway at the level of bytes: it stops in the midst of a body, closes its side,
// or does not read, which no HTTP library does.

import assert from 'node:assert/strict';
import net from 'node:net';

const WAIT_MS = 20_000;
const KEPT_CHARACTERS = 20_000;
const FIELD_CHARACTERS_MAX = 40;

export class GatewayClient {
  /** The last bytes that came. */
  text = '';
  receivedBytes = 0;
  /** Of the keys in all events, as they came. */
  readonly versions: number[] = [];
  isClosed = false;
  private readonly socket: net.Socket;

  private constructor(socket: net.Socket) {
    this.socket = socket;
    socket.on('data', (bytes: Buffer) => this.take(bytes));
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.isClosed = true;
    });
  }

  private take(bytes: Buffer): void {
    // A field may begin in the piece before.
    const fresh = this.text.slice(-FIELD_CHARACTERS_MAX) + bytes.toString('latin1');
    const early = fresh.length - bytes.length;
    for (const match of fresh.matchAll(/"version":"(\d+)"/g)) {
      if (match.index + match[0].length > early) this.versions.push(Number(match[1]));
    }
    this.receivedBytes += bytes.length;
    this.text = (this.text + bytes.toString('latin1')).slice(-KEPT_CHARACTERS);
  }

  static open(port: number): Promise<GatewayClient> {
    return new Promise((resolve, reject) => {
      const socket = net.connect({ host: '127.0.0.1', port, allowHalfOpen: true });
      socket.once('error', reject);
      socket.once('connect', () => resolve(new GatewayClient(socket)));
    });
  }

  /** Resolves when the bytes have left, or cannot any more. */
  send(bytes: string | Uint8Array): Promise<void> {
    return new Promise((resolve) => {
      if (this.socket.destroyed) resolve();
      else this.socket.write(bytes, () => resolve());
    });
  }

  /** The head of a request; without a length its body is chunked. */
  post(path: string, lengthBytes?: number): Promise<void> {
    const framing =
      lengthBytes === undefined ? 'Transfer-Encoding: chunked' : `Content-Length: ${lengthBytes}`;
    return this.send(`POST /v3/${path} HTTP/1.1\r\nHost: a\r\n${framing}\r\n\r\n`);
  }

  /** A whole request. */
  async ask(path: string, body: string): Promise<void> {
    await this.post(path, Buffer.byteLength(body));
    await this.send(body);
  }

  openSocket(path: string): Promise<void> {
    return this.send(
      `GET /v3/${path} HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n` +
        'Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n',
    );
  }

  closeHalf(): void {
    this.socket.end();
  }

  close(): void {
    this.socket.destroy();
  }

  stopReading(): void {
    this.socket.pause();
  }

  readAgain(): void {
    this.socket.resume();
  }

  async until(isTrue: () => boolean, words: string): Promise<void> {
    const endMs = Date.now() + WAIT_MS;
    while (!isTrue()) {
      const end = `${this.isClosed ? 'closed' : 'open'}, ${this.receivedBytes} bytes`;
      assert.ok(Date.now() < endMs, `${words}: ${end}, ${this.text.slice(-1000)}`);
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
  }

  untilSaid(words: RegExp): Promise<void> {
    return this.until(() => words.test(this.text), String(words));
  }
}
