// A socket that speaks HTTP/2: moves bytes between a Connection and an Http2Connection.
//
// - Output is collected and written once per turn and socket (Flusher); buffers come from a pool
//   that all sockets of a server share.
// - When the socket takes no more, nothing is produced until it has drained: what waits stays with
//   its streams, where it can still be cancelled. A server whose client reads too slowly stops
//   reading from it, too; a client never does: if both did, each would wait for the other.
// - Keepalive: after `intervalMs` without a byte from the other side a ping is sent, and if then
//   nothing comes for `timeoutMs` the connection is cut (gRPC A8, A9). A client without calls does
//   not ping.
// - After the last GOAWAY the other side reads what is left as slowly as it likes, as long as it
//   reads; if it was sent away for a mistake, it has a second.

import { PROBE_HELD_MS_MAX } from '../../wire/http2/bandwidth-probe.js';
import { ErrorCode } from '../../wire/http2/frames.js';
import { Http2Connection } from '../../wire/http2/connection.js';
import type { ConnectionOwner, Http2Options } from '../../wire/http2/owner.js';
import { Output, type Slab, SlabPool } from '../../wire/http2/output.js';
import type { Http2Stream } from '../../wire/http2/streams.js';
import type { HeaderList } from '../../wire/headers.js';
import { HTTP2_OUTPUT_PAUSE_BYTES, SLICE_MS } from '../../base/limits.js';
import type {
  Clock,
  Connection,
  ConnectionEvents,
  NetworkError,
  TimerHandle,
  Timers,
} from '../../host/host.js';
import type { DeadlineWheel, WheelItem } from '../deadline-wheel.js';
import { cutWhenIdle } from '../last-word.js';

/** How long a server's PING acknowledgement may wait for other frames to the same client. */
const HTTP2_PING_ACK_DELAY_MS = 5;

export interface Keepalive {
  readonly intervalMs: number;
  readonly timeoutMs: number;
  /** Of a client: also while it waits for nothing. Servers may take that for abuse. */
  readonly isKeptIdle?: boolean;
}

export interface SocketOwner {
  onStream(stream: Http2Stream, headers: HeaderList, ended: boolean): void;
  onGoAway(code: number, debug: string): void;
  onRoom(): void;
  onPong(): void;
  onRetire?(): void;
  /** This side ends the connection, because of a limit or a protocol error. */
  onDisconnect?(reason: string): void;
  /** The socket is closed; the last event. */
  onSocketClosed(error: NetworkError | undefined): void;
}

const LINGER_MS = 1000;
/** Sockets written in one go; then timers and other events have their turn. */
const SOCKETS_PER_SLICE = 256;
/** Sockets between two looks at the clock: a write may take 10 µs, or 100 on a busy machine. */
const SOCKETS_PER_CHECK = 16;

interface FlusherPorts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly beforeResponse?: (() => void) | undefined;
}

/** Writes the sockets that have output at the end of each turn. */
export class Flusher {
  private readonly clock: Clock;
  private readonly timers: Timers;
  private readonly beforeResponse: (() => void) | undefined;
  private readonly pool = new SlabPool();
  private readonly output = new Output(this.pool);
  private dirty: Http2Socket[] = [];
  private dirtyAt = 0;
  private isArranged = false;
  private readonly deferred: Http2Socket[] = [];
  private deferredTimer: TimerHandle | undefined = undefined;
  private readonly probing = new Set<Http2Socket>();
  private probeTimer: TimerHandle | undefined = undefined;

  constructor(ports: FlusherPorts) {
    this.beforeResponse = ports.beforeResponse;
    this.clock = ports.clock;
    this.timers = ports.timers;
  }

  add(socket: Http2Socket): void {
    this.dirty.push(socket);
    if (this.isArranged) return;
    this.isArranged = true;
    this.timers.endOfTurn(this.run);
  }

  /** Writes the socket after a short delay, unless other output has done so by then. */
  addDeferred(socket: Http2Socket): void {
    this.deferred.push(socket);
    this.deferredTimer ??= this.timers.after(HTTP2_PING_ACK_DELAY_MS, this.runDeferred);
  }

  /** One timer serves all sockets, so a probe may be released earlier. */
  addProbing(socket: Http2Socket): void {
    this.probing.add(socket);
    this.probeTimer ??= this.timers.after(PROBE_HELD_MS_MAX, this.releaseProbes);
  }

  close(): void {
    this.deferredTimer?.cancel();
    this.probeTimer?.cancel();
  }

  private readonly releaseProbes = (): void => {
    this.probeTimer = undefined;
    for (const socket of this.probing) {
      socket.http2.releaseProbe();
      if (socket.http2.hasOutput()) socket.onOutput();
    }
    this.probing.clear();
  };

  private readonly runDeferred = (): void => {
    this.deferredTimer = undefined;
    for (const socket of this.deferred.splice(0)) if (socket.http2.hasOutput()) socket.onOutput();
  };

  release(slabs: readonly Slab[]): void {
    for (let i = 0; i < slabs.length; i++) this.pool.release(slabs[i] as Slab);
  }

  private readonly run = (): void => {
    // HOT: bench/micro/grpc.
    const end = Math.min(this.dirty.length, this.dirtyAt + SOCKETS_PER_SLICE);
    const isLong = end - this.dirtyAt > SOCKETS_PER_CHECK;
    const endUs = isLong ? this.clock.monotonicUs() + SLICE_MS * 1000 : 0;
    while (this.dirtyAt < end) {
      const socket = this.dirty[this.dirtyAt++] as Http2Socket;
      socket.flush(this.output, this.beforeResponse);
      if (!isLong || this.dirtyAt % SOCKETS_PER_CHECK !== 0) continue;
      if (this.clock.monotonicUs() >= endUs) break;
    }
    if (this.dirtyAt < this.dirty.length) {
      this.timers.after(0, this.run);
      return;
    }
    this.dirty = [];
    this.dirtyAt = 0;
    this.isArranged = false;
  };
}

export interface Http2SocketOptions {
  readonly connection: Connection;
  readonly http2: Http2Options;
  readonly flusher: Flusher;
  readonly timers: Timers;
  /** Of a second or so: keepalive. */
  readonly wheel: DeadlineWheel;
  readonly keepalive: Keepalive | undefined;
}

export class Http2Socket implements ConnectionEvents, ConnectionOwner, WheelItem {
  private readonly options: Http2SocketOptions;
  private readonly owner: SocketOwner;
  readonly connection: Connection;
  readonly http2: Http2Connection;

  /** In the flusher's list. */
  private isDirty = false;
  /** The socket holds enough: wait for onDrain. */
  private isFull = false;
  /** Nothing is read: too much waits to be written. */
  private isPaused = false;
  private isClosed = false;
  private hasEnded = false;
  private linger: TimerHandle | undefined = undefined;
  /** Slabs of the writes that have not left, oldest first. */
  private readonly slabsInFlight: Slab[][] = [];

  readCount = 0;
  sentBytes = 0;
  private lastReadUs = 0;
  private awaitsPong = false;
  deadlineUs = 0;
  wheelSlot = -1;
  wheelNext: WheelItem | undefined = undefined;
  wheelPrevious: WheelItem | undefined = undefined;

  constructor(options: Http2SocketOptions, owner: SocketOwner) {
    this.options = options;
    this.owner = owner;
    this.connection = options.connection;
    this.http2 = new Http2Connection(options.http2, this);
  }

  /** Takes over the connection; `firstBytes` were read from it already. */
  start(firstBytes: Uint8Array): void {
    this.lastReadUs = this.options.wheel.nowUs;
    if (this.options.keepalive !== undefined) this.arrangePing(this.lastReadUs);
    this.http2.start();
    if (firstBytes.length > 0) this.http2.receive(firstBytes);
    this.connection.start(this);
  }

  /** Cuts the connection at once. */
  reset(): void {
    if (this.isClosed) return;
    this.http2.lose();
    this.connection.reset();
  }

  // ------------------------------------------------------------------------ from the connection

  onData(bytes: Uint8Array): void {
    this.lastReadUs = this.options.wheel.nowUs;
    this.readCount++;
    this.awaitsPong = false;
    this.http2.receive(bytes);
    if (this.isFull) this.pauseIfStuffed();
  }

  onEnd(): void {
    this.http2.lose();
  }

  onRetire(): void {
    this.owner.onRetire?.();
  }

  onDrain(): void {
    this.isFull = false;
    if (this.isPaused) this.connection.resume();
    this.isPaused = false;
    if (this.http2.hasOutput()) this.onOutput();
    else this.endIfOver();
  }

  onClose(error: NetworkError | undefined): void {
    this.isClosed = true;
    this.linger?.cancel();
    this.options.wheel.remove(this);
    this.http2.lose();
    this.owner.onSocketClosed(error);
  }

  // ----------------------------------------------------------------------------- from the codec

  onStream(stream: Http2Stream, headers: HeaderList, ended: boolean): void {
    this.owner.onStream(stream, headers, ended);
  }

  onOutput(): void {
    if (this.isDirty || this.isFull || this.isClosed) return;
    this.isDirty = true;
    this.options.flusher.add(this);
  }

  onDeferrableOutput(): void {
    this.options.flusher.addDeferred(this);
  }

  onProbeHeld(): void {
    this.options.flusher.addProbing(this);
  }

  onGoAway(code: number, debug: string): void {
    this.owner.onGoAway(code, debug);
  }

  onRoom(): void {
    this.owner.onRoom();
  }

  onPong(): void {
    this.owner.onPong();
  }

  onOver(code: number, reason?: string): void {
    if (this.isClosed) return;
    if (reason !== undefined) this.owner.onDisconnect?.(reason);
    if (this.isPaused) this.connection.resume();
    this.isPaused = false;
    const { connection } = this;
    const { timers } = this.options;
    this.linger =
      code === ErrorCode.noError
        ? cutWhenIdle(connection, timers)
        : timers.after(LINGER_MS, () => connection.reset());
    this.onOutput();
  }

  /** Called by the flusher: one write. */
  flush(output: Output, beforeWrite: (() => void) | undefined): void {
    this.isDirty = false;
    if (this.isClosed || this.isFull) return;
    this.http2.produce(output);
    const run = output.take();
    if (run.chunks.length > 0) {
      beforeWrite?.();
      this.slabsInFlight.push(run.slabs);
      for (const { length } of run.chunks) this.sentBytes += length;
      if (!this.connection.write(run.chunks, this.onWritten)) {
        this.isFull = true;
        this.pauseIfStuffed();
        return;
      }
    }
    if (this.http2.hasOutput()) this.onOutput();
    else this.endIfOver();
  }

  private pauseIfStuffed(): void {
    const { role } = this.options.http2;
    if (role === 'client' || this.isPaused || this.http2.isOver()) return;
    if (this.http2.queuedBytes() < HTTP2_OUTPUT_PAUSE_BYTES) return;
    this.isPaused = true;
    this.connection.pause();
  }

  private readonly onWritten = (): void => {
    const slabs = this.slabsInFlight.shift();
    if (slabs !== undefined) this.options.flusher.release(slabs);
  };

  private endIfOver(): void {
    if (!this.http2.isOver() || this.hasEnded || this.isClosed) return;
    this.hasEnded = true;
    this.connection.end();
  }

  // -------------------------------------------------------------------------------- keepalive

  onDeadline(nowUs: number): void {
    const { keepalive, http2 } = this.options;
    if (keepalive === undefined || this.isClosed) return;
    const isIdle = http2.role === 'client' && this.http2.openStreams() === 0;
    if (this.awaitsPong) {
      this.owner.onDisconnect?.('keepalive_timeout');
      this.reset();
    } else if (isIdle && keepalive.isKeptIdle !== true) {
      this.arrangePing(nowUs);
    } else if (nowUs - this.lastReadUs >= keepalive.intervalMs * 1000) {
      this.awaitsPong = true;
      this.http2.ping();
      this.deadlineUs = nowUs + keepalive.timeoutMs * 1000;
      this.options.wheel.add(this);
    } else {
      this.arrangePing(this.lastReadUs);
    }
  }

  private arrangePing(sinceUs: number): void {
    const intervalMs = this.options.keepalive?.intervalMs ?? 0;
    this.deadlineUs = sinceUs + intervalMs * 1000;
    this.options.wheel.add(this);
  }
}
