// Stands between HTTP/2 clients and a server, passes every byte on as it came, and reads along what
// the server says: how many answers ended with which grpc-status. Load generators count HTTP's
// status, which is 200 for a failed gRPC call too.

import assert from 'node:assert/strict';
import net from 'node:net';
import { FrameCutter, FrameFlag, FrameType } from '../../../src/wire/http2/frames.js';
import { HpackDecoder } from '../../../src/wire/http2/hpack.js';

const HEADER_LIST_BYTES_MAX = 65_536;

export class AnswerTap {
  /** Answers by their status; an answer that ended without one counts as 'none'. */
  readonly answers = new Map<string, number>();
  private readonly server: net.Server;
  private readonly sockets = new Set<net.Socket>();

  private constructor(targetPort: number) {
    this.server = net.createServer((client) => {
      const target = net.connect({ host: '127.0.0.1', port: targetPort });
      for (const socket of [client, target]) {
        this.sockets.add(socket);
        socket.on('error', () => undefined);
      }
      // `pipe` ends only what reads; a broken side takes the other with it.
      client.on('close', () => target.destroy());
      target.on('close', () => client.destroy());
      const answers = this.reader();
      target.on('data', (chunk: Buffer) => answers.receive(chunk));
      client.pipe(target);
      target.pipe(client);
    });
  }

  static open(targetPort: number): Promise<AnswerTap> {
    const tap = new AnswerTap(targetPort);
    return new Promise((resolve, reject) => {
      tap.server.once('error', reject);
      tap.server.listen(0, '127.0.0.1', () => resolve(tap));
    });
  }

  get port(): number {
    const address = this.server.address();
    assert.ok(typeof address === 'object' && address !== null);
    return address.port;
  }

  close(): void {
    this.server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  /** One connection's answers; the end of a stream is the end of its answer. */
  private reader(): FrameCutter {
    const hpack = new HpackDecoder({ listBytesMax: HEADER_LIST_BYTES_MAX });
    return new FrameCutter({
      onFrame: (type, flags, _streamId, bytes, start, end) => {
        let status: string | undefined;
        if (type === FrameType.headers) {
          assert.equal(flags & FrameFlag.endHeaders, FrameFlag.endHeaders, 'a block in parts');
          status = hpack.decode(bytes, start, end).get('grpc-status');
        } else if (type !== FrameType.data) {
          return true;
        }
        if ((flags & FrameFlag.endStream) !== 0) this.count(status ?? 'none');
        return true;
      },
      onOversizedFrame: () => this.count('an oversized frame'),
    });
  }

  private count(status: string): void {
    this.answers.set(status, (this.answers.get(status) ?? 0) + 1);
  }
}
