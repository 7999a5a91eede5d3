// etcdserverpb.Maintenance/Snapshot: the whole database as a stream, while writes go on.
//
// The root of the moment is pinned, and read as fast as the client takes it: one piece at a time,
// sent in etcd's blobs of 32 KiB, and behind them the SHA-256 of all. So a client that reads
// nothing costs one piece of memory, and in the file the pages that only it can still see. That,
// too, ends: a stream of which nothing is taken for minutes is given up, and there are few at once.
// Source: etcd server/etcdserver/api/v3rpc/maintenance.go (Snapshot), storage/backend (Snapshot).

import { latin1 } from '../../base/bytes.js';
import { Code, etcdError } from '../../base/errors.js';
import {
  SNAPSHOT_BLOB_BYTES,
  SNAPSHOT_PIECE_BYTES,
  SNAPSHOT_RATE_BYTES_PER_SECOND,
  SNAPSHOT_STALL_MS,
  SNAPSHOT_WARN_MS_MIN,
  SNAPSHOTS_READ_MAX,
} from '../../base/limits.js';
import type { IncrementalHash, TimerHandle } from '../../host/host.js';
import { runningClock } from '../../host/running-clock.js';
import type { ServerCall } from '../../rpc/server-call.js';
import type { RootPin } from '../../storage/backend/backend.js';
import { encodeSnapshotResponse, newSnapshotResponse } from '../../wire/gen/etcdserverpb.js';
import type { MemberView } from '../server-views.js';
import { CallGrant } from './call-grant.js';
import type { Handler } from './handlers.js';

const TOO_MANY = etcdError(
  Code.resourceExhausted,
  'etcdserver: too many concurrent snapshot streams',
);
const STALLED = etcdError(
  Code.aborted,
  'etcdserver: timed out waiting for the client to read the snapshot',
);

export function snapshotHandler(server: MemberView): Handler {
  let open = 0;
  return (call) => {
    if (open === SNAPSHOTS_READ_MAX) {
      call.fail(TOO_MANY);
      return;
    }
    open += 1;
    new DatabaseStream(server, call, () => {
      open -= 1;
    }).start();
  };
}

class DatabaseStream {
  private readonly server: MemberView;
  private readonly call: ServerCall;
  private readonly grant: CallGrant;
  /** Nothing of it is left. */
  private readonly ended: () => void;
  private readonly sum: IncrementalHash;
  private readonly startUs: number;
  private version = '';
  private pin: RootPin | undefined;
  private readBytes = 0;
  private isReading = false;
  private isOver = false;
  private stall: TimerHandle | undefined;
  private warning: TimerHandle | undefined;

  constructor(server: MemberView, call: ServerCall, ended: () => void) {
    this.server = server;
    this.call = call;
    this.grant = new CallGrant(server, call);
    this.ended = ended;
    this.sum = server.host.crypto.sha256();
    this.startUs = server.host.clock.monotonicUs();
  }

  start(): void {
    const { backend } = this.server.state;
    this.call.onCancel(() => this.end());
    this.call.onDrain(() => this.goOn());
    const sealed = (): void => {
      const version = backend.get('meta', 'storageVersion');
      this.version = version === undefined ? '' : latin1(version);
    };
    backend.pinRoot((pin) => this.begin(pin), sealed);
  }

  private begin(pin: RootPin): void {
    this.pin = pin;
    if (this.isOver) {
      this.release();
      return;
    }
    this.log('sending database snapshot to client', pin);
    const usualMs = (pin.sizeBytes / SNAPSHOT_RATE_BYTES_PER_SECOND) * 1000;
    this.warnLater(pin, Math.max(SNAPSHOT_WARN_MS_MIN, usualMs));
    this.expectProgress();
    this.readNext(pin);
  }

  // ------------------------------------------------------------------------------------- sending

  private readNext(pin: RootPin): void {
    this.isReading = true;
    const leftBytes = pin.sizeBytes - this.readBytes;
    const target = new Uint8Array(Math.min(leftBytes, SNAPSHOT_PIECE_BYTES));
    pin.read(target, this.readBytes, (bytes) => {
      this.isReading = false;
      this.readBytes += bytes.length;
      if (this.isOver) this.release();
      else this.sendPiece(pin, bytes);
    });
  }

  /** All of it, whatever waits: as much as a socket is given in one turn. */
  private sendPiece(pin: RootPin, piece: Uint8Array): void {
    const refusal = this.server.isRunning() ? this.grant.rootRefusal() : undefined;
    if (refusal !== undefined) {
      this.end();
      this.call.fail(refusal);
      return;
    }
    let leftBytes = pin.sizeBytes - this.readBytes + piece.length;
    let hasRoom = true;
    for (let at = 0; at < piece.length; at += SNAPSHOT_BLOB_BYTES) {
      const blob = piece.subarray(at, at + SNAPSHOT_BLOB_BYTES);
      this.sum.update(blob);
      leftBytes -= blob.length;
      hasRoom = this.send(blob, leftBytes);
    }
    if (hasRoom) this.goOn();
  }

  /** The client has taken what was sent. */
  private goOn(): void {
    const { pin } = this;
    // While a piece is on its way from the file its arrival goes on.
    if (pin === undefined || this.isOver || this.isReading) return;
    this.expectProgress();
    if (this.readBytes < pin.sizeBytes) this.readNext(pin);
    else this.finish(pin);
  }

  private send(blob: Uint8Array, remainingBytes: number): boolean {
    const { version } = this;
    const response = newSnapshotResponse({ remainingBytes, blob, version });
    return this.call.send(encodeSnapshotResponse(response));
  }

  private finish(pin: RootPin): void {
    this.send(this.sum.digest(), 0);
    this.log('successfully sent database snapshot to client', pin);
    this.end();
    this.call.finish(Code.ok, '');
  }

  // ----------------------------------------------------------------------------------- its end

  private end(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.stall?.cancel();
    this.warning?.cancel();
    // What is being asked for or read ends with its answer.
    if (this.pin !== undefined && !this.isReading) this.release();
  }

  private release(): void {
    const tookUs = this.server.host.clock.monotonicUs() - this.startUs;
    this.server.metrics.storage.snapshotRead.observeUs(tookUs);
    this.pin?.release();
    this.ended();
  }

  private expectProgress(): void {
    this.stall?.cancel();
    this.stall = runningClock(this.server.host).after(SNAPSHOT_STALL_MS, () => {
      this.end();
      this.call.fail(STALLED);
    });
  }

  private warnLater(pin: RootPin, delayMs: number): void {
    this.warning = this.server.host.timers.after(delayMs, () => {
      this.log('snapshotting taking too long to transfer', pin, 'warn');
      this.warnLater(pin, delayMs);
    });
  }

  private log(message: string, pin: RootPin, level: 'info' | 'warn' = 'info'): void {
    const tookUs = this.server.host.clock.monotonicUs() - this.startUs;
    this.server.log[level](message, {
      'total-bytes': pin.sizeBytes,
      took: `${(tookUs / 1e6).toFixed(3)}s`,
      'storage-version': this.version,
    });
  }
}
