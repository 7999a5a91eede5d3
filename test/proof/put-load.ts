// Clients that put unique keys without pause until their connections break, and remember every
// answer: key, revision, and the connection and stream on which it came. What a proof of durability
// compares with what is on disk later.
//
// The value follows from the key, so a reader can tell a wrong one. Written on node:http2, so that
// it depends neither on our codec of HTTP/2 nor on a library.

import http2 from 'node:http2';
import type { Socket } from 'node:net';
import {
  decodePutResponse,
  encodePutRequest,
  newPutRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { framed } from '../harness/protocols/grpc-call.js';

export interface Acknowledged {
  readonly key: string;
  readonly revision: number;
  /** Local port of the client's connection, and HTTP/2 stream: where the answer went. */
  readonly port: number;
  readonly stream: number;
}

export interface LoadOptions {
  /** Begins every key; must be new for each load. */
  readonly name: string;
  readonly connections: number;
  /** Puts in flight on each connection. */
  readonly lanes: number;
  readonly valueBytes: (count: number) => number;
}

const PREFIX_BYTES = 5;

/** What a key's value must be: the key itself, repeated up to a size that the key tells. */
export function valueOf(key: string): Buffer {
  return Buffer.alloc(Number(key.slice(key.lastIndexOf('+') + 1)), `${key};`);
}

export class PutLoad {
  readonly acknowledged: Acknowledged[] = [];
  /** Refusals other than a broken connection; there should be none. */
  readonly refusals: string[] = [];
  private readonly options: LoadOptions;
  private readonly sessions: http2.ClientHttp2Session[];
  /** Asked for while the connection stands: later nobody knows. */
  private readonly ports = new Map<http2.ClientHttp2Session, number>();
  private readonly done: Promise<unknown>;
  private stopping = false;
  private counter = 0;
  private waiting: { readonly count: number; readonly run: () => void } | undefined;

  constructor(url: string, options: LoadOptions) {
    this.options = options;
    this.sessions = Array.from({ length: options.connections }, () => http2.connect(url));
    for (const session of this.sessions) {
      session.on('error', () => undefined);
      session.on('connect', (_session, socket) => {
        this.ports.set(session, (socket as Socket).localPort ?? 0);
      });
    }
    const lanes = this.sessions.flatMap((session) =>
      Array.from({ length: options.lanes }, () => this.lane(session)),
    );
    this.done = Promise.all(lanes);
  }

  /** Resolves when so many puts were acknowledged, or all connections are broken. */
  async untilAcknowledged(count: number): Promise<void> {
    const reached = new Promise<void>((resolve) => {
      this.waiting = { count, run: resolve };
    });
    if (this.acknowledged.length >= count) return;
    await Promise.race([reached, this.done]);
  }

  /** No new puts; resolves when those in flight are answered or lost. */
  async stop(): Promise<void> {
    this.stopping = true;
    await this.ended();
  }

  /** When every connection is broken, or all lanes have stopped. */
  async ended(): Promise<void> {
    await this.done;
    for (const session of this.sessions) session.destroy();
  }

  private async lane(session: http2.ClientHttp2Session): Promise<void> {
    while (!this.stopping && !session.destroyed && !session.closed) {
      const count = this.counter++;
      const key = `${this.options.name}/${count}+${this.options.valueBytes(count)}`;
      const answer = await putOnce(session, key);
      if (answer === undefined) return;
      if (typeof answer === 'string') {
        // 14: the server stops.
        if (!answer.startsWith('14 ')) this.refusals.push(`${key}: ${answer}`);
        return;
      }
      this.acknowledged.push({ key, ...answer, port: this.ports.get(session) ?? 0 });
      if (this.waiting !== undefined && this.acknowledged.length >= this.waiting.count) {
        this.waiting.run();
      }
    }
  }
}

/** A text: the server's refusal. undefined: the connection broke, so nobody knows. */
function putOnce(
  session: http2.ClientHttp2Session,
  key: string,
): Promise<{ readonly revision: number; readonly stream: number } | string | undefined> {
  return new Promise((resolve) => {
    const stream = session.request({
      ':method': 'POST',
      ':path': '/etcdserverpb.KV/Put',
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    const chunks: Buffer[] = [];
    let status: string | undefined;
    const note = (headers: http2.IncomingHttpHeaders): void => {
      const code = headers['grpc-status'];
      if (code !== undefined) status = `${code} ${headers['grpc-message'] ?? ''}`;
    };
    stream.on('response', note);
    stream.on('trailers', note);
    stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('error', () => undefined);
    stream.on('close', () => {
      if (status === undefined) return resolve(undefined);
      if (status !== '0 ') return resolve(status);
      const message = Buffer.concat(chunks).subarray(PREFIX_BYTES);
      const revision = decodePutResponse(message).header?.revision ?? 0;
      resolve({ revision: Number(revision), stream: stream.id ?? 0 });
    });
    stream.end(framed(encodePutRequest(newPutRequest({ key, value: valueOf(key) }))));
  });
}
