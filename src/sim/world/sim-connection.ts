// One connection of the simulated network, as two halves. Each half sends pieces over its link to
// the other; a piece arrives when its latency has passed, in order, and waits where the link is
// cut, the reader is paused or nobody has called `start`.

import { fail } from '../../base/assert.js';
import { concatBytes } from '../../base/bytes.js';
import {
  type Address,
  type Connection,
  type ConnectionEvents,
  NetworkError,
} from '../../host/host.js';
import type { Prng } from '../../host/prng.js';
import type { SimHost } from './sim-host.js';
import { EventKind, type World } from './world.js';

/** Bytes under way at which a writer is told to wait. */
const WINDOW_BYTES = 262_144;
/** A write may arrive in so many pieces. */
const PIECES_MAX = 3;
/** What a reader finds in bytes that it kept past the call. */
const WIPED = 0xdb;
/** A host that is gone is noticed within this time. */
const SILENCE_US_MAX = 15_000_000;

/** A link with limited bandwidth delivers pieces of this size. */
const PACKET_BYTES = 8192;
/** Linux's minimum retransmission timeout, which doubles with each further loss. */
const RETRANSMISSION_US = 200_000;

export interface LinkShape {
  readonly delayUs?: number;
  /** Each packet takes up to this much longer. */
  readonly jitterUs?: number;
  /** For each connection. */
  readonly bytesPerSecond?: number;
  /** A larger write never arrives, and blocks its connection. */
  readonly writeBytesMax?: number;
  /** Below 100. A lost piece blocks its connection until TCP has sent it again. */
  readonly lossPercent?: number;
}

/** The way from one half to the other. */
export interface Link {
  readonly splitsWrites: boolean;
  readonly from: string;
  readonly to: string;
  /** This connection carries nothing any more, although new ones do. */
  isSilent: boolean;
  shape(): LinkShape | undefined;
  isCut(): boolean;
  drawLatencyUs(): number;
}

interface Side {
  readonly host: SimHost;
  /** From this side to the other. */
  readonly link: Link;
  readonly local: Address;
}

interface PairOptions {
  readonly world: World;
  readonly prng: Prng;
  readonly client: Side;
  readonly server: Side;
  readonly closed: (half: Half) => void;
}

type Cargo =
  | { readonly kind: 'bytes'; readonly bytes: Uint8Array; readonly done: (() => void) | undefined }
  | { readonly kind: 'end' }
  | { readonly kind: 'reset'; readonly code: string };

/** What travels, and when it is there if nothing is in its way. */
type Piece = Cargo & { readonly arrivesUs: number };

export function connectPair(options: PairOptions): { client: Half; server: Half } {
  const { client, server } = options;
  const clientHalf = new Half(options, client, server.local);
  const serverHalf = new Half(options, server, client.local);
  clientHalf.join(serverHalf);
  serverHalf.join(clientHalf);
  return { client: clientHalf, server: serverHalf };
}

export class Half implements Connection {
  readonly host: SimHost;
  readonly link: Link;
  readonly local: Address;
  readonly remote: Address;
  readonly alpn = undefined;
  readonly peerCertificate = undefined;

  private readonly world: World;
  private readonly prng: Prng;
  private readonly closed: (half: Half) => void;
  private other: Half = this;
  private events: ConnectionEvents | undefined;
  /** Pieces on their way to the other half, in order. */
  private readonly sent: Piece[] = [];
  /** The arrival of the first of them is in the world's queue. */
  private isUnderWay = false;
  /** Pieces keep their order: none arrives before the one sent before it. */
  private lastArrivalUs = 0;
  private sentBytes = 0;
  private mustDrain = false;
  private hasEnded = false;
  private hasHeardEnd = false;
  private isPaused = false;
  private isClosed = false;
  /** It closed before anybody listened; `start` tells of it. */
  private untold: { readonly error: NetworkError | undefined } | undefined;

  constructor(options: PairOptions, side: Side, remote: Address) {
    this.world = options.world;
    this.prng = options.prng;
    this.closed = options.closed;
    this.host = side.host;
    this.link = side.link;
    this.local = side.local;
    this.remote = remote;
  }

  join(other: Half): void {
    this.other = other;
  }

  start(events: ConnectionEvents): void {
    this.events = events;
    this.other.pump();
    const { untold } = this;
    if (untold === undefined) return;
    this.host.schedule(EventKind.network, 1, () => events.onClose(untold.error));
  }

  write(chunks: readonly Uint8Array[], done?: () => void): boolean {
    if (this.isClosed || this.hasEnded) return true;
    const bytes = concatBytes(chunks);
    this.world.trace.mixBytes(bytes);
    this.sentBytes += bytes.length;
    const shape = this.link.shape();
    if (bytes.length > (shape?.writeBytesMax ?? Infinity)) this.link.isSilent = true;
    if (shape?.bytesPerSecond === undefined) this.splitInto(bytes, done);
    else this.sendSlowly(bytes, shape.bytesPerSecond, done);
    this.pump();
    if (this.sentBytes < WINDOW_BYTES) return true;
    this.mustDrain = true;
    return false;
  }

  bufferedBytes(): number {
    return this.sentBytes;
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.other.pump();
  }

  end(): void {
    if (this.hasEnded || this.isClosed) return;
    this.hasEnded = true;
    this.send({ kind: 'end' });
    this.pump();
  }

  reset(): void {
    if (this.isClosed) return;
    this.sent.length = 0;
    this.send({ kind: 'reset', code: 'ECONNRESET' });
    this.pump();
    this.close(undefined);
  }

  upgradeTls(): Connection {
    fail('the simulated network carries no TLS');
  }

  // What the network does to a half.

  /** Sends on, if something waits and nothing is under way. */
  pump(isBuffered = false): void {
    if (this.isUnderWay || this.sent.length === 0 || this.link.isCut()) return;
    if (this.sent[0]?.kind !== 'reset' && !this.other.isListening()) return;
    this.isUnderWay = true;
    const leftUs = (this.sent[0]?.arrivesUs ?? 0) - this.world.nowUs;
    // What was held up is sent again, and takes its way again.
    const delayUs = leftUs >= 0 || isBuffered ? Math.max(0, leftUs) : this.link.drawLatencyUs();
    this.other.host.schedule(EventKind.network, delayUs, () => this.arrive());
  }

  /** Both sides lose the connection, each hears of it by itself. */
  breakWith(code: string): void {
    for (const half of [this, this.other]) half.close(new NetworkError(code, `${code}: broken`));
  }

  /** This side's host is gone; the other one notices sooner or later. */
  vanish(): void {
    this.isClosed = true;
    this.sent.length = 0;
    this.closed(this);
    const delayUs = this.prng.chance(1, 2) ? this.link.drawLatencyUs() : this.silenceUs();
    const { other } = this;
    other.host.schedule(EventKind.network, delayUs, () =>
      other.closeNow(new NetworkError('ECONNRESET', 'the other side is gone')),
    );
  }

  private silenceUs(): number {
    return this.prng.below(SILENCE_US_MAX);
  }

  private isListening(): boolean {
    return this.events !== undefined && !this.isPaused && !this.isClosed;
  }

  private splitInto(bytes: Uint8Array, done: (() => void) | undefined): void {
    const pieceCount =
      bytes.length > 1 && this.link.splitsWrites ? this.prng.between(1, PIECES_MAX) : 1;
    let start = 0;
    for (let i = 1; i <= pieceCount; i++) {
      const isLast = i === pieceCount;
      const end = isLast ? bytes.length : this.prng.between(start, bytes.length);
      const piece = bytes.subarray(start, end);
      this.send({ kind: 'bytes', bytes: piece, done: isLast ? done : undefined });
      start = end;
    }
  }

  private sendSlowly(all: Uint8Array, bytesPerSecond: number, done?: () => void): void {
    for (let at = 0; at < all.length; at += PACKET_BYTES) {
      const bytes = all.subarray(at, at + PACKET_BYTES);
      const startUs = Math.max(this.lastArrivalUs, this.world.nowUs);
      this.lastArrivalUs = startUs + Math.ceil((1e6 * bytes.length) / bytesPerSecond);
      this.send({ kind: 'bytes', bytes, done: at + PACKET_BYTES < all.length ? undefined : done });
    }
  }

  private send(cargo: Cargo): void {
    let soonestUs = this.world.nowUs + this.link.drawLatencyUs();
    const lossPercent = this.link.shape()?.lossPercent;
    for (let us = RETRANSMISSION_US; lossPercent && this.prng.chance(lossPercent, 100); us *= 2)
      soonestUs += us;
    this.lastArrivalUs = Math.max(this.lastArrivalUs, soonestUs);
    this.sent.push(Object.assign(cargo, { arrivesUs: this.lastArrivalUs }));
  }

  /** Runs as an event of the other side's host. */
  private arrive(): void {
    this.isUnderWay = false;
    const piece = this.sent[0];
    if (piece === undefined || this.link.isCut()) return;
    if (piece.kind === 'bytes') this.arriveBytes();
    else {
      if (piece.kind === 'end' && !this.other.isListening()) return;
      this.sent.shift();
      if (piece.kind === 'end') this.other.hearEnd();
      else this.other.closeNow(new NetworkError(piece.code, 'reset by the other side'));
    }
    if (this.isClosed && this.sent.length === 0) this.closed(this);
    // What has piled up for a paused reader must not cross a long link again, piece by piece.
    this.pump(this.link.shape()?.delayUs !== undefined);
  }

  /** Takes what has arrived, one piece or several, and hands it over as one. */
  private arriveBytes(): void {
    if (!this.other.isListening()) return;
    const arrived: Uint8Array[] = [];
    do {
      const piece = this.sent[0];
      if (piece?.kind !== 'bytes' || piece.arrivesUs > this.world.nowUs) break;
      this.sent.shift();
      this.sentBytes -= piece.bytes.length;
      arrived.push(piece.bytes);
      if (piece.done !== undefined) this.tellWriter(piece.done);
    } while (this.prng.chance(1, 2));
    if (this.mustDrain && this.sentBytes === 0) {
      this.mustDrain = false;
      this.tellWriter(() => this.events?.onDrain());
    }
    const bytes = concatBytes(arrived);
    if (bytes.length === 0) return;
    this.other.events?.onData(bytes);
    bytes.fill(WIPED);
  }

  /** The acknowledgement travels back. */
  private tellWriter(tell: () => void): void {
    this.host.schedule(EventKind.network, this.other.link.drawLatencyUs(), () => {
      if (!this.isClosed) tell();
    });
  }

  private hearEnd(): void {
    this.hasHeardEnd = true;
    this.events?.onEnd();
    this.closeIfBothEnded();
    this.other.closeIfBothEndedSoon();
  }

  private closeIfBothEndedSoon(): void {
    this.host.schedule(EventKind.network, this.link.drawLatencyUs(), () => this.closeIfBothEnded());
  }

  private closeIfBothEnded(): void {
    if (this.hasEnded && this.hasHeardEnd && this.sent.length === 0) this.closeNow(undefined);
  }

  private close(error: NetworkError | undefined): void {
    if (this.isClosed) return;
    this.host.schedule(EventKind.network, 1, () => this.tellClosed(error));
    this.isClosed = true;
  }

  private closeNow(error: NetworkError | undefined): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.tellClosed(error);
  }

  private tellClosed(error: NetworkError | undefined): void {
    // A reset that is still on its way stays with the network.
    if (this.sent.length === 0) this.closed(this);
    if (this.events === undefined) this.untold = { error };
    else this.events.onClose(error);
  }
}
