// gRPC calls by hand over node:http2: every header and byte is the test's own, so that a test can
// say what no client library would. What comes back is told as it came: status, words, trailers.

import http2 from 'node:http2';
import net from 'node:net';

export interface CallOptions {
  readonly path: string;
  /** Laid over the usual headers; undefined removes one. */
  readonly headers?: Readonly<Record<string, string | undefined>>;
  /** What is sent as DATA, framing and all. */
  readonly body?: Uint8Array;
  /** The stream stays open on our side: the server must answer without its end. */
  readonly holdsOpen?: boolean;
  /** How long the test waits for the end of the call. */
  readonly timeoutMs?: number;
}

export interface CallResult {
  readonly httpStatus: number;
  /** -1: there was none. */
  readonly code: number;
  readonly message: string;
  /** Messages of the answer, without their prefixes. */
  readonly messages: readonly Uint8Array[];
  /** RST_STREAM that the server sent; 0: none. */
  readonly resetCode: number;
}

const CALL_TIMEOUT_MS = 15_000;
const PREFIX_BYTES = 5;

/** A message with its five bytes of prefix. */
export function framed(message: Uint8Array, flag = 0, declaredBytes = message.length): Buffer {
  const frame = Buffer.alloc(PREFIX_BYTES + message.length);
  frame[0] = flag;
  frame.writeUInt32BE(declaredBytes, 1);
  frame.set(message, PREFIX_BYTES);
  return frame;
}

/** One connection for many calls. */
export class GrpcConnection {
  private readonly session: http2.ClientHttp2Session;
  private failure: Error | undefined;

  constructor(target: string | { readonly socketPath: string }) {
    this.session =
      typeof target === 'string'
        ? http2.connect(target)
        : http2.connect('http://localhost', {
            createConnection: () => connectTo(target.socketPath),
          });
    this.session.on('error', (error) => {
      this.failure = error;
    });
  }

  close(): void {
    this.session.destroy();
  }

  get isClosed(): boolean {
    return this.session.closed || this.session.destroyed;
  }

  call(options: CallOptions): Promise<CallResult> {
    return new Promise((resolve, reject) => {
      const usual = { ':method': 'POST', 'content-type': 'application/grpc', te: 'trailers' };
      const headers: http2.OutgoingHttpHeaders = { ':path': options.path, ...usual };
      for (const [name, value] of Object.entries(options.headers ?? {})) {
        if (value === undefined) delete headers[name];
        else headers[name] = value;
      }
      const stream = this.session.request(headers);
      const timeoutMs = options.timeoutMs ?? CALL_TIMEOUT_MS;
      const timer = setTimeout(() => {
        stream.close();
        reject(new Error(`no answer to ${options.path} in ${timeoutMs} ms`));
      }, timeoutMs);
      let first: http2.IncomingHttpHeaders = {};
      let last: http2.IncomingHttpHeaders = {};
      const chunks: Buffer[] = [];
      stream.on('response', (received) => {
        first = received;
      });
      stream.on('trailers', (received) => {
        last = received;
      });
      stream.on('data', (chunk: Buffer) => chunks.push(chunk));
      stream.on('error', () => undefined);
      stream.on('close', () => {
        clearTimeout(timer);
        if (this.failure !== undefined && first[':status'] === undefined) reject(this.failure);
        else resolve(resultOf({ first, last, body: Buffer.concat(chunks), code: stream.rstCode }));
      });
      if (options.body !== undefined) stream.write(options.body);
      if (options.holdsOpen !== true) stream.end();
    });
  }

  /** A unary call with one well-formed message. */
  unary(path: string, message: Uint8Array): Promise<CallResult> {
    return this.call({ path, body: framed(message) });
  }
}

function connectTo(socketPath: string): net.Socket {
  return net.connect(socketPath);
}

function resultOf(seen: {
  readonly first: http2.IncomingHttpHeaders;
  readonly last: http2.IncomingHttpHeaders;
  readonly body: Buffer;
  readonly code: number | undefined;
}): CallResult {
  const status = seen.last['grpc-status'] ?? seen.first['grpc-status'];
  const words = seen.last['grpc-message'] ?? seen.first['grpc-message'];
  return {
    httpStatus: Number(seen.first[':status'] ?? 0),
    code: status === undefined ? -1 : Number(status),
    message: typeof words === 'string' ? decodeURIComponent(words) : '',
    messages: messagesOf(seen.body),
    resetCode: seen.code ?? 0,
  };
}

function messagesOf(body: Buffer): Uint8Array[] {
  const messages: Uint8Array[] = [];
  for (let at = 0; at + PREFIX_BYTES <= body.length; ) {
    const end = at + PREFIX_BYTES + body.readUInt32BE(at + 1);
    messages.push(body.subarray(at + PREFIX_BYTES, end));
    at = end;
  }
  return messages;
}
