// A watch stream by hand over node:http2, for tests on the built server: requests as literals,
// messages awaited one by one, and a client that does not read.

import assert from 'node:assert/strict';
import http2 from 'node:http2';
import {
  decodeWatchResponse,
  encodeWatchRequest,
  newWatchCancelRequest,
  newWatchCreateRequest,
  newWatchProgressRequest,
  newWatchRequest,
  type WatchCreateRequest,
  type WatchResponse,
} from '../../../src/wire/gen/etcdserverpb.js';
import { framed } from './grpc-call.js';

const WAIT_MS = 15_000;
const PREFIX_BYTES = 5;

export class WatchStream {
  private readonly session: http2.ClientHttp2Session;
  private readonly stream: http2.ClientHttp2Stream;
  private readonly messages: WatchResponse[] = [];
  private rest = Buffer.alloc(0);
  private arrived: () => void = () => undefined;
  private status: { readonly code: number; readonly message: string } | undefined;

  constructor(url: string, metadata: Readonly<Record<string, string>> = {}) {
    this.session = http2.connect(url);
    this.session.on('error', () => undefined);
    this.stream = this.session.request({
      ':method': 'POST',
      ':path': '/etcdserverpb.Watch/Watch',
      'content-type': 'application/grpc',
      te: 'trailers',
      ...metadata,
    });
    this.stream.on('data', (chunk: Buffer) => this.take(chunk));
    this.stream.on('response', (headers) => this.noteStatus(headers));
    this.stream.on('trailers', (headers) => this.noteStatus(headers));
    this.stream.on('error', () => undefined);
    this.stream.on('close', () => this.arrived());
  }

  send(bytes: Uint8Array): void {
    this.stream.write(framed(bytes));
  }

  create(request: Partial<WatchCreateRequest>): void {
    const createRequest = newWatchCreateRequest(request);
    this.send(encodeWatchRequest(newWatchRequest({ createRequest })));
  }

  cancel(watchId: bigint): void {
    const cancelRequest = newWatchCancelRequest({ watchId });
    this.send(encodeWatchRequest(newWatchRequest({ cancelRequest })));
  }

  askProgress(): void {
    const progressRequest = newWatchProgressRequest();
    this.send(encodeWatchRequest(newWatchRequest({ progressRequest })));
  }

  /** Does not read until `resume`. */
  pause(): void {
    this.stream.pause();
  }

  resume(): void {
    this.stream.resume();
  }

  async next(): Promise<WatchResponse> {
    await this.until(() => this.messages.length > 0, 'a message');
    return this.messages.shift() ?? assert.fail('no message');
  }

  /** undefined: the stream is over. */
  async nextOrEnd(): Promise<WatchResponse | undefined> {
    await this.until(() => this.messages.length > 0 || this.stream.closed, 'a message or the end');
    return this.messages.shift();
  }

  /** The status with which the stream ends. */
  async end(): Promise<{ readonly code: number; readonly message: string }> {
    await this.until(() => this.status !== undefined, 'the end');
    return this.status ?? assert.fail('no status');
  }

  close(): void {
    this.session.destroy();
  }

  private async until(isThere: () => boolean, what: string): Promise<void> {
    const endMs = Date.now() + WAIT_MS;
    while (!isThere()) {
      const leftMs = endMs - Date.now();
      assert.ok(leftMs > 0, `${what} did not come in ${WAIT_MS} ms`);
      assert.ok(!this.stream.closed, `the stream closed before ${what}`);
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, leftMs);
        this.arrived = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
  }

  private take(chunk: Buffer): void {
    this.rest = Buffer.concat([this.rest, chunk]);
    while (this.rest.length >= PREFIX_BYTES) {
      const end = PREFIX_BYTES + this.rest.readUInt32BE(1);
      if (this.rest.length < end) return;
      this.messages.push(
        decodeWatchResponse(Uint8Array.from(this.rest.subarray(PREFIX_BYTES, end))),
      );
      this.rest = this.rest.subarray(end);
    }
    this.arrived();
  }

  private noteStatus(headers: http2.IncomingHttpHeaders): void {
    const code = headers['grpc-status'];
    if (code === undefined) return;
    const message = decodeURIComponent(String(headers['grpc-message'] ?? ''));
    this.status = { code: Number(code), message };
    this.arrived();
  }
}
