// Clients that put without pause, one request after the other each, until their connection breaks
// or the server says that it stops (or, where they persist, until they are told to); and the keys
// whose puts were acknowledged.

import assert from 'node:assert/strict';
import { encodePutRequest, newPutRequest } from '../../src/wire/gen/etcdserverpb.js';
import { framed, GrpcConnection } from './protocols/grpc-call.js';

const UNAVAILABLE = 14;
const NO_STATUS = -1;

export interface WritersOptions {
  /** Begins every key. */
  readonly name: string;
  readonly count: number;
  readonly valueBytes: number;
  /** Goes on with the next key when a put is refused or late: a leader may have to be elected. */
  readonly persists?: boolean;
}

export class Writers {
  readonly acknowledged = new Set<string>();
  private readonly name: string;
  private readonly persists: boolean;
  private isStopped = false;
  private readonly value: Buffer;
  private readonly connections: GrpcConnection[];
  private readonly done: Promise<unknown>;
  private waiting: { readonly count: number; readonly run: () => void } | undefined;

  constructor(url: string, options: WritersOptions) {
    this.name = options.name;
    this.persists = options.persists ?? false;
    this.value = Buffer.alloc(options.valueBytes, 0x61);
    this.connections = Array.from({ length: options.count }, () => new GrpcConnection(url));
    this.done = Promise.all(this.connections.map((one, lane) => this.write(one, lane)));
  }

  /** Resolves when so many puts were acknowledged; rejects if the writing ends before. */
  untilAcknowledged(count: number): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.acknowledged.size >= count) return resolve();
      this.waiting = { count, run: resolve };
      this.done.then(() => reject(new Error(`only ${this.acknowledged.size} puts`)), reject);
    });
  }

  /** When every connection is broken. */
  async ended(): Promise<void> {
    await this.done;
    for (const connection of this.connections) connection.close();
  }

  /** After the puts that are under way. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await this.ended();
  }

  private async write(connection: GrpcConnection, lane: number): Promise<void> {
    for (let i = 0; !this.isStopped; i += 1) {
      const key = `${this.name}-${lane}-${i}`;
      const message = encodePutRequest(newPutRequest({ key, value: this.value }));
      const code = await codeOf(connection, message, this.persists ? '1S' : undefined);
      if (this.persists && code > 0) continue;
      if (code === NO_STATUS || code === UNAVAILABLE) return;
      assert.equal(code, 0, key);
      this.acknowledged.add(key);
      if (this.waiting !== undefined && this.acknowledged.size >= this.waiting.count) {
        this.waiting.run();
      }
    }
  }
}

/** Status of a put; NO_STATUS if the connection broke. */
async function codeOf(
  connection: GrpcConnection,
  message: Uint8Array,
  timeout: string | undefined,
): Promise<number> {
  const call = { path: '/etcdserverpb.KV/Put', body: framed(message) };
  try {
    return (await connection.call({ ...call, headers: { 'grpc-timeout': timeout } })).code;
  } catch {
    return NO_STATUS;
  }
}
