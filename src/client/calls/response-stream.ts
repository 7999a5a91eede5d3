// The responses of a stream, to be read with `for await`; where the method allows it, requests may
// be sent all the while. Leaving the loop, or `cancel`, ends the call.

import { Code } from '../../base/errors.js';
import type { ClientStream } from '../../rpc/grpc/grpc-channel.js';
import { type ClientPort, decodeFor, type StreamOptions } from './call-port.js';
import { Inbox } from './inbox.js';
import type { Codecs } from '../../wire/method.js';
import type { RawRequest } from './raw-requests.js';

/** The streams that end by themselves. */
const FINITE = /\/(RangeStream|Snapshot)$/;

export class ResponseStream<Request, Response> implements AsyncIterable<Response> {
  private readonly connection: ClientPort;
  private readonly method: Codecs<Request, Response>;
  private readonly stream: ClientStream;
  private readonly inbox: Inbox<Response>;

  constructor(
    connection: ClientPort,
    method: Codecs<Request, Response>,
    options: StreamOptions,
    signal: AbortSignal | undefined,
  ) {
    this.connection = connection;
    this.method = method;
    const release = FINITE.test(method.path) ? connection.host.hold?.() : undefined;
    this.stream = connection.stream(method.path, options, {
      onMessage: (message) => this.take(message),
      onStatus: (status) => {
        release?.();
        this.inbox.finish(status.code === Code.ok ? undefined : connection.errorOf(status));
      },
    });
    this.inbox = new Inbox(this.stream, signal);
    this.inbox.heedSignal();
  }

  send(request: RawRequest<Request>): void {
    this.stream.send(this.method.encode(this.method.create(request as Partial<Request>)));
  }

  /** No more requests. */
  halfClose(): void {
    this.stream.halfClose();
  }

  /** Ends the call, and the loop over it. */
  cancel(): void {
    void this.inbox.return();
  }

  /** The next response; for who does not loop. */
  next(): Promise<IteratorResult<Response, undefined>> {
    return this.inbox.next();
  }

  [Symbol.asyncIterator](): AsyncIterableIterator<Response> {
    return this.inbox;
  }

  [Symbol.dispose](): void {
    this.cancel();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.cancel();
  }

  private take(message: Uint8Array): void {
    decodeFor(this.method.decode, message, (status, response) => {
      if (response !== undefined) {
        this.inbox.put(response);
        return;
      }
      this.inbox.finish(this.connection.errorOf(status));
      this.stream.cancel();
    });
  }
}
