// One snapshot on its way to another member: a message, and behind it the whole database file, as
// the body of one post.
//
// The file is read as fast as the other side takes it: one piece is being read while those before
// leave. Their memory is used again, for that of a whole database would be collected many times
// meanwhile, by a leader that has other things to do. The answer comes when the other member has
// everything on disk and its raft has heard of it. Nothing is repeated here: raft is told how it
// ended, and decides. Source: etcd rafthttp/snapshot_sender.go.

import {
  PEER_SNAPSHOT_PIECE_BYTES,
  PEER_SNAPSHOT_PIECES_SENT_MAX,
  PEER_SNAPSHOT_STALL_MS,
} from '../base/limits.js';
import { hex } from '../base/units.js';
import type { NetworkError, TimerHandle } from '../host/host.js';
import { runningClock } from '../host/running-clock.js';
import type { HttpClientStream, HttpStreamEvents } from '../rpc/http/http-client.js';
import type { Message } from '../wire/gen/raftpb.js';
import { identityHeaders, type LocalMember } from './local-member.js';
import { encodeMessageFrame } from './message-frames.js';
import { countSnapshot } from './metrics.js';
import { placeOf } from './peer-url.js';
import type { SnapshotSource } from './ports.js';
import type { RemoteMember } from './stream-reader.js';

const NO_CONTENT = 204;

export class SnapshotSender implements HttpStreamEvents {
  private readonly local: LocalMember;
  private readonly remote: RemoteMember;
  private readonly database: SnapshotSource;
  private readonly done: (arrived: boolean) => void;
  private readonly count: (arrived: boolean, tookUs: number) => void;
  private readonly startUs: number;
  private readonly url: string;
  private readonly fields: Readonly<Record<string, unknown>>;
  private stream: HttpClientStream | undefined = undefined;
  private timer: TimerHandle | undefined = undefined;
  private positionBytes = 0;
  /** Memory of pieces that have left, and of those on their way in their order. */
  private readonly free: Uint8Array[] = [];
  private readonly leaving: Uint8Array[] = [];
  /** A read is under way. */
  private isReading = false;
  private hasEnded = false;
  private status = 0;
  private isOver = false;
  private idleProbes = 0;

  constructor(
    local: LocalMember,
    remote: RemoteMember,
    snapshot: { readonly message: Message; readonly database: SnapshotSource },
    done: (arrived: boolean) => void,
  ) {
    this.local = local;
    this.remote = remote;
    this.database = snapshot.database;
    this.done = done;
    this.count = countSnapshot(local.metrics.snapshotsOut, hex(remote.id));
    this.startUs = local.clock.monotonicUs();
    this.url = remote.urls.current();
    this.fields = {
      'snapshot-index': snapshot.message.snapshot?.metadata?.index,
      'remote-peer-id': hex(remote.id),
      bytes: snapshot.database.sizeBytes,
    };
    this.start(snapshot.message);
  }

  /** `done` is not called any more. */
  cancel(): void {
    if (this.isOver) return;
    this.close(false);
    this.stream?.cancel();
  }

  /**
   * Only the receiver can tell a silent connection from a slow one, and it gives up the former. One
   * probe proves nothing, because it may have overtaken the request or the response.
   */
  onProbe(isReceiving: boolean): void {
    this.idleProbes = isReceiving ? 0 : this.idleProbes + 1;
    if (this.idleProbes > 1) this.fail('the peer is not receiving the snapshot');
  }

  private start(message: Message): void {
    const { local, url } = this;
    local.log.info('sending database snapshot', this.fields);
    this.expectProgress();
    const place = placeOf(url);
    if (place === undefined) {
      local.timers.after(0, () => this.fail(`invalid peer URL ${url}`));
      return;
    }
    const type = ['Content-Type', 'application/octet-stream'] as const;
    const headers = [...identityHeaders(local), type];
    const request = { ...place, method: 'POST', target: '/raft/snapshot', headers };
    this.stream = local.client.stream({ ...request, body: 'chunked' }, this);
    // Nothing is read for somebody who is not there.
    this.stream.write(encodeMessageFrame(message), () => this.readOn());
  }

  /** Reads the next piece, unless too many are on their way. */
  private readOn(): void {
    const { database, positionBytes, leaving } = this;
    if (this.isOver || this.isReading || this.hasEnded) return;
    const leftBytes = database.sizeBytes - positionBytes;
    if (leftBytes === 0) {
      this.hasEnded = true;
      this.stream?.end();
      return;
    }
    if (leaving.length === PEER_SNAPSHOT_PIECES_SENT_MAX - 1) return;
    const piece = this.free.pop() ?? new Uint8Array(PEER_SNAPSHOT_PIECE_BYTES);
    const target = piece.subarray(0, Math.min(leftBytes, piece.length));
    this.isReading = true;
    database.read(target, positionBytes, (bytes) => this.takePiece(piece, bytes));
  }

  private takePiece(piece: Uint8Array, bytes: Uint8Array): void {
    this.isReading = false;
    if (this.isOver) {
      this.database.release();
      return;
    }
    if (bytes.length === 0) {
      this.fail('unexpected end of the database file');
      return;
    }
    this.positionBytes += bytes.length;
    this.remote.figures.sentBytes.value += bytes.length;
    this.leaving.push(piece);
    this.stream?.write(bytes, this.pieceLeft);
    this.readOn();
  }

  private readonly pieceLeft = (): void => {
    const piece = this.leaving.shift();
    if (piece === undefined || this.isOver) return;
    this.free.push(piece);
    this.idleProbes = 0;
    this.expectProgress();
    this.readOn();
  };

  // -------------------------------------------------------------------------- from the client

  onHead(status: number): void {
    this.status = status;
    // Refused: the rest need not be sent.
    if (status !== NO_CONTENT) this.fail(`unexpected http status ${status}`);
  }

  onData(): void {}

  onDone(error: NetworkError | undefined): void {
    if (this.isOver) return;
    if (error !== undefined || this.status !== NO_CONTENT) {
      this.fail(error?.message ?? 'no response');
      return;
    }
    this.close(true);
    this.remote.status.succeeded();
    this.local.log.info('sent database snapshot', this.fields);
    this.done(true);
  }

  // --------------------------------------------------------------------------------- its end

  private fail(reason: string): void {
    if (this.isOver) return;
    const { remote, local } = this;
    this.close(false);
    this.stream?.cancel();
    remote.figures.sentFailures.value += 1;
    remote.urls.failed(this.url);
    remote.status.failed({ action: 'post', way: 'sendMsgSnap', reason });
    local.log.warn('failed to send database snapshot', { ...this.fields, error: reason });
    local.host.reportUnreachable(remote.id);
    this.done(false);
  }

  private close(hasArrived: boolean): void {
    this.isOver = true;
    this.count(hasArrived, this.local.clock.monotonicUs() - this.startUs);
    this.timer?.cancel();
    // Who reads it may still write into the target: then the end of the read releases it.
    if (!this.isReading) this.database.release();
  }

  private expectProgress(): void {
    this.timer?.cancel();
    this.timer = runningClock(this.local).after(PEER_SNAPSHOT_STALL_MS, () => {
      this.fail(`the peer read no data for ${PEER_SNAPSHOT_STALL_MS} ms`);
    });
  }
}
