// Clients of the watch bench: many streams that count what they are given and check its order.
//
// They stand on the project's own HTTP/2, but look at events in place: ten million of them must not
// make the client what is measured. A stream can stop reading as clients do that hang: it gives no
// room back, so the server may send it a window and no more, while its connection goes on.

import assert from 'node:assert/strict';
import type { Host } from '../../src/host/host.js';
import { DeadlineWheel } from '../../src/rpc/deadline-wheel.js';
import { Flusher, Http2Socket, type SocketOwner } from '../../src/rpc/grpc/http2-socket.js';
import { readU32, SettingId } from '../../src/wire/http2/frames.js';
import {
  encodeWatchRequest,
  newWatchCreateRequest,
  newWatchRequest,
  type WatchCreateRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import type { OutgoingHeaders } from '../../src/wire/headers.js';
import type { Http2Stream, StreamEvents } from '../../src/wire/http2/streams.js';

/** As Go's clients begin. */
const WINDOW_BYTES = 65_535;
/** Room for everything that is still to come. */
const WIDE_BYTES = 2 ** 30;
const PREFIX_BYTES = 5;
const TICK_MS = 1000;
const HEADERS: OutgoingHeaders = {
  fields: [
    ':method',
    'POST',
    ':scheme',
    'http',
    ':path',
    '/etcdserverpb.Watch/Watch',
    ':authority',
    'bench',
    'content-type',
    'application/grpc',
    'te',
    'trailers',
  ],
  isShared: true,
};

/** What all connections share, and what their streams were given in all. */
export class WatchClients {
  readonly host: Host;
  readonly flusher: Flusher;
  readonly wheel: DeadlineWheel;
  created = 0;
  events = 0;
  private readonly sockets: Http2Socket[] = [];
  private readonly headers: OutgoingHeaders;
  private isClosed = false;

  constructor(host: Host, token?: string) {
    this.headers = token ? { ...HEADERS, fields: [...HEADERS.fields, 'token', token] } : HEADERS;
    const { clock, timers } = host;
    this.host = host;
    this.flusher = new Flusher(host);
    this.wheel = new DeadlineWheel({ clock, timers, tickMs: TICK_MS });
  }

  connect(port: number, windowBytes = WINDOW_BYTES): Promise<Http2Socket> {
    const address = { kind: 'tcp', host: '127.0.0.1', port } as const;
    return new Promise((resolve, reject) => {
      this.host.network.connect(address, { timeoutMs: 10_000 }, (error, connection) => {
        if (connection === undefined) return reject(error);
        const socket = new Http2Socket(
          {
            connection,
            timers: this.host.timers,
            flusher: this.flusher,
            wheel: this.wheel,
            keepalive: undefined,
            http2: {
              role: 'client',
              clock: this.host.clock,
              settings: [SettingId.enablePush, 0, SettingId.initialWindowSize, windowBytes],
              streamWindowBytes: windowBytes,
              streamsMax: 0,
              pingIntervalMinMs: undefined,
              outputTotal: undefined,
              headersTotal: undefined,
            },
          },
          this.owner,
        );
        this.sockets.push(socket);
        socket.start(new Uint8Array(0));
        resolve(socket);
      });
    });
  }

  connectAll(port: number, count: number, windowBytes?: number): Promise<Http2Socket[]> {
    return Promise.all(Array.from({ length: count }, () => this.connect(port, windowBytes)));
  }

  /** A stream with a watcher for each request. */
  watch(socket: Http2Socket, requests: readonly Partial<WatchCreateRequest>[]): WatchedStream {
    const events = new WatchedStream(this);
    const stream = socket.http2.request(this.headers, events, { ends: false });
    assert.ok(stream !== undefined, 'the server takes the stream');
    events.stream = stream;
    for (const request of requests) {
      const createRequest = newWatchCreateRequest(request);
      stream.sendMessage(0, encodeWatchRequest(newWatchRequest({ createRequest })));
    }
    return events;
  }

  close(): void {
    this.isClosed = true;
    for (const socket of this.sockets) socket.reset();
    this.wheel.close();
  }

  /** Nothing but the loss of a connection would concern the bench. */
  private readonly owner: SocketOwner = {
    onStream: () => undefined,
    onGoAway: () => undefined,
    onRoom: () => undefined,
    onPong: () => undefined,
    onSocketClosed: () => assert.ok(this.isClosed, 'a connection was lost'),
  };
}

/** Events of one stream, in order: by revision, and within one by the number that ends the key. */
class WatchedStream implements StreamEvents {
  events = 0;
  stream: Http2Stream | undefined;
  onEvent: ((keyNumber: number) => void) | undefined;
  private readonly clients: WatchClients;
  private isHeld = false;
  private heldBytes = 0;
  private revision = 0;
  private keyNumber = 0;
  /** Of a message that comes in parts: its prefix, then itself. */
  private part = new Uint8Array(0);
  private partBytes = 0;
  private isPrefix = true;
  /** Position in the message that is looked at. */
  private at = 0;

  constructor(clients: WatchClients) {
    this.clients = clients;
  }

  /** From now on the server gets no room back. */
  hold(): void {
    this.isHeld = true;
  }

  readOn(): void {
    this.isHeld = false;
    this.stream?.digest(this.heldBytes);
    this.stream?.grant(WIDE_BYTES);
  }

  onHeaders(): void {}
  onDrained(): void {}

  onEnd(): void {
    assert.fail('a watch stream ended');
  }

  onReset(): void {}

  onData(bytes: Uint8Array, start: number, end: number): void {
    if (this.isHeld) this.heldBytes += end - start;
    else this.stream?.digest(end - start);
    let at = start;
    while (at < end) {
      if (this.partBytes === 0 && this.isPrefix && end - at >= PREFIX_BYTES) {
        const messageEnd = at + PREFIX_BYTES + readU32(bytes, at + 1);
        if (messageEnd <= end) {
          this.take(bytes, at + PREFIX_BYTES, messageEnd);
          at = messageEnd;
          continue;
        }
      }
      at = this.collect(bytes, at, end);
    }
  }

  private collect(bytes: Uint8Array, start: number, end: number): number {
    if (this.part.length === 0) this.part = new Uint8Array(PREFIX_BYTES);
    const to = Math.min(end, start + this.part.length - this.partBytes);
    this.part.set(bytes.subarray(start, to), this.partBytes);
    this.partBytes += to - start;
    if (this.partBytes < this.part.length) return to;
    if (!this.isPrefix) this.take(this.part, 0, this.part.length);
    this.part = new Uint8Array(this.isPrefix ? readU32(this.part, 1) : 0);
    this.isPrefix = !this.isPrefix;
    this.partBytes = 0;
    return to;
  }

  /** A WatchResponse: header 1, watch_id 2, created 3, canceled 4, …, events 11. */
  private take(bytes: Uint8Array, start: number, end: number): void {
    this.at = start;
    while (this.at < end) {
      const tag = this.varint(bytes);
      const value = this.varint(bytes);
      if (tag === 0x18) this.clients.created++;
      assert.notEqual(tag, 0x20, 'a watcher was cancelled');
      if ((tag & 7) !== 2) continue;
      const fieldEnd = this.at + value;
      if (tag === 0x5a) this.takeEvent(bytes, fieldEnd);
      this.at = fieldEnd;
    }
  }

  /** Event: type 1, kv 2 { key 1, create_revision 2, mod_revision 3, … }. */
  private takeEvent(bytes: Uint8Array, end: number): void {
    let keyNumber = 0;
    while (this.at < end) {
      const tag = this.varint(bytes);
      const value = this.varint(bytes);
      if (tag === 0x0a) {
        for (const keyEnd = this.at + value; this.at < keyEnd; this.at++) {
          const digit = (bytes[this.at] as number) - 0x30;
          keyNumber = digit >= 0 && digit <= 9 ? keyNumber * 10 + digit : 0;
        }
      } else if (tag === 0x18) {
        const isNext =
          value > this.revision || (value === this.revision && keyNumber > this.keyNumber);
        assert.ok(isNext, 'events in order, each once');
        this.revision = value;
        break;
      }
      // The key-value itself (0x12) is entered.
    }
    this.keyNumber = keyNumber;
    this.events++;
    this.clients.events++;
    this.onEvent?.(keyNumber);
  }

  private varint(bytes: Uint8Array): number {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = bytes[this.at++] as number;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
  }
}
