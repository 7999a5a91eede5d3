// A connection whose bytes can be delayed or held up, in both directions. Nothing is lost or reordered:
// what a fault holds up arrives when it ends, as after TCP's retransmissions.

import { concatBytes } from '../base/bytes.js';
import type {
  Address,
  Clock,
  Connection,
  ConnectionEvents,
  NetworkError,
  PeerCertificate,
  TimerHandle,
  Timers,
  RejectionNotice,
  TlsServerOptions,
} from '../host/host.js';

export interface Link {
  readonly clock: Clock;
  /** They also run while the member is frozen. */
  readonly timers: Timers;
  /** The open connections of the member. */
  readonly connections: Set<FaultyConnection>;
  isBlocked(): boolean;
  latencyMs(): number;
}

/** Held bytes at which `write` says to wait. */
const HELD_BYTES_MAX = 262_144;

interface Held {
  readonly dueUs: number;
  readonly run: () => void;
  /** Of received data. */
  readonly bytes: Uint8Array | undefined;
}

/** One direction: first in, first out. */
class Lane {
  readonly held: Held[] = [];
  private readonly link: Link;
  private readonly isStopped: () => boolean;
  private timer: TimerHandle | undefined;

  constructor(link: Link, isStopped: () => boolean) {
    this.link = link;
    this.isStopped = isStopped;
  }

  isClear(): boolean {
    return this.held.length === 0 && !this.link.isBlocked() && this.link.latencyMs() === 0;
  }

  hold(run: () => void, bytes?: Uint8Array): void {
    const { clock, latencyMs } = this.link;
    this.held.push({ dueUs: clock.monotonicUs() + 1000 * latencyMs(), run, bytes });
    this.schedule();
  }

  pass(run: () => void): void {
    if (this.isClear()) run();
    else this.hold(run);
  }

  schedule(): void {
    const { held, link } = this;
    if (held.length === 0 || this.timer !== undefined || this.isStopped()) return;
    const delayMs = Math.max(0, held[0].dueUs - link.clock.monotonicUs()) / 1000;
    this.timer = link.timers.after(delayMs, () => {
      const nowUs = link.clock.monotonicUs();
      while (held.length > 0 && held[0].dueUs <= nowUs && !this.isStopped()) held.shift()?.run();
      this.timer = undefined;
      this.schedule();
    });
  }
}

export class FaultyConnection implements Connection {
  readonly local: Address;
  readonly remote: Address;
  private readonly inner: Connection;
  private readonly link: Link;
  private readonly incoming: Lane;
  private readonly outgoing: Lane;
  private events: ConnectionEvents | undefined;
  private isPaused = false;
  private isInnerPaused = false;
  private isReset = false;
  private heldBytes = 0;
  private owesDrain = false;
  /** Reports a close that a fault is holding up. */
  private reportClose: (() => void) | undefined;

  constructor(inner: Connection, link: Link) {
    this.inner = inner;
    this.link = link;
    this.local = inner.local;
    this.remote = inner.remote;
    this.incoming = new Lane(link, () => link.isBlocked() || this.isPaused);
    this.outgoing = new Lane(link, link.isBlocked);
    link.connections.add(this);
  }

  get alpn(): string | undefined {
    return this.inner.alpn;
  }

  get isHandshaking(): boolean | undefined {
    return this.inner.isHandshaking;
  }

  get peerCertificate(): PeerCertificate | undefined {
    return this.inner.peerCertificate;
  }

  start(events: ConnectionEvents): void {
    const isFirst = this.events === undefined;
    this.events = events;
    if (!isFirst) return;
    this.inner.start({
      onData: (bytes) => {
        if (this.incoming.isClear()) return this.events?.onData(bytes);
        const copy = new Uint8Array(bytes);
        this.incoming.hold(() => this.events?.onData(copy), copy);
      },
      onEnd: () => this.incoming.pass(() => this.events?.onEnd()),
      onDrain: () => this.events?.onDrain(),
      onRetire: () => this.incoming.pass(() => this.events?.onRetire?.()),
      onClose: (error) => this.closed(error),
    });
    this.update();
  }

  private closed(error: NetworkError | undefined): void {
    const report = (): void => {
      this.reportClose = undefined;
      this.outgoing.held.length = 0;
      this.link.connections.delete(this);
      this.events?.onClose(error);
    };
    this.reportClose = report;
    if (this.isReset) report();
    else this.incoming.pass(report);
  }

  /** After a change of the faults. A blocked connection stops reading, which bounds what it holds. */
  update(): void {
    const mustPause = this.isPaused || this.link.isBlocked();
    if (mustPause && !this.isInnerPaused) this.inner.pause();
    if (!mustPause && this.isInnerPaused) this.inner.resume();
    this.isInnerPaused = mustPause;
    this.incoming.schedule();
    this.outgoing.schedule();
  }

  write(chunks: readonly Uint8Array[], done?: () => void): boolean {
    if (this.isReset || this.outgoing.isClear()) return this.inner.write(chunks, done);
    const held = [...chunks];
    const sizeBytes = held.reduce((sum, { length }) => sum + length, 0);
    this.heldBytes += sizeBytes;
    this.outgoing.hold(() => {
      this.heldBytes -= sizeBytes;
      const hasRoom = this.inner.write(held, done);
      if (this.heldBytes > 0 || !this.owesDrain) return;
      this.owesDrain = false;
      // Otherwise the inner connection reports it.
      if (hasRoom) this.events?.onDrain();
    });
    this.owesDrain ||= this.heldBytes >= HELD_BYTES_MAX;
    return !this.owesDrain;
  }

  bufferedBytes(): number {
    return this.heldBytes + this.inner.bufferedBytes();
  }

  pause(): void {
    this.isPaused = true;
    this.update();
  }

  resume(): void {
    this.isPaused = false;
    this.update();
  }

  end(): void {
    this.outgoing.pass(() => this.inner.end());
  }

  reset(): void {
    if (this.isReset) return;
    this.isReset = true;
    this.incoming.held.length = 0;
    this.outgoing.held.length = 0;
    if (this.reportClose === undefined) this.inner.reset();
    else this.link.timers.after(0, this.reportClose);
  }

  upgradeTls(
    options: TlsServerOptions,
    firstBytes: Uint8Array,
    notice?: RejectionNotice,
  ): Connection {
    const held = this.incoming.held.splice(0).flatMap(({ bytes }) => bytes ?? []);
    this.link.connections.delete(this);
    const secure = this.inner.upgradeTls(options, concatBytes([firstBytes, ...held]), notice);
    return new FaultyConnection(secure, this.link);
  }
}
