// On the main thread: a `Connection` whose socket belongs to a network thread.
//
// - Written bytes count as buffered until the network thread reports that they have left, so the budgets
//   for unread responses include the ring. That thread gets at most SEND_WINDOW_BYTES of them at a time.
// - Received bytes are held here while the owner is paused. Only consumed bytes return as credit.
// - Decisions about certificates, apart from the validation of their chain, stay on this thread.

import { concatBytes } from '../../../base/bytes.js';
import {
  type Address,
  type Connection,
  type ConnectionEvents,
  type NetworkError,
  type PeerCertificate,
  type RejectionNotice,
  type TlsServerOptions,
  UnverifiedClientError,
} from '../../host.js';
import type { Border } from '../border.js';
import type { Channel } from './channel.js';
import {
  type Ends,
  FIRST_CREDIT_BYTES,
  type Negotiated,
  type Report,
  type Request,
  receivedError,
  type SentTls,
  Signal,
} from './protocol.js';

const SEND_WINDOW_BYTES = 2_097_152;
const RECEIVE_WINDOW_BYTES = 524_288;

export interface ConnectionOwner {
  readonly channel: Channel<Report, Request>;
  readonly border: Border;
  /** The buffered bytes from which `write` returns false. */
  readonly writeHighBytes: number;
  /** Runs in a later event-loop iteration, unless the member has stopped. */
  later(run: () => void): void;
  /** Registers a connection that takes over a socket. */
  addSuccessor(ends: Ends): ThreadedConnection;
  remove(id: number): void;
  sentTls(options: TlsServerOptions, hasCallback: boolean): SentTls<TlsServerOptions>;
}

interface Upgrade {
  readonly options: TlsServerOptions;
  readonly notice: RejectionNotice | undefined;
}

export class ThreadedConnection implements Connection {
  readonly id: number;
  readonly local: Address;
  readonly remote: Address;
  readonly copiesWrites = true;
  alpn: string | undefined = undefined;
  peerCertificate: PeerCertificate | undefined = undefined;
  private readonly owner: ConnectionOwner;
  private events: ConnectionEvents | undefined = undefined;

  /** Totals since the start: accepted by `write`, passed to the channel, and reported as written. */
  private acceptedBytes = 0;
  private sentBytes = 0;
  private writtenBytes = 0;
  private unsent: Uint8Array[] = [];
  private readonly callbacks: { readonly atBytes: number; readonly done: () => void }[] = [];
  private awaitsDrain = false;
  private ending: 'no' | 'due' | 'sent' = 'no';
  /** The network thread does not know this ID yet. */
  private isPending = false;

  private held: Uint8Array[] = [];
  private isPaused = false;
  private isEndHeld = false;
  private windowBytes = FIRST_CREDIT_BYTES;
  private consumedBytes = 0;
  private arrivedBytes = 0;

  private isReset = false;
  private closed: { readonly error: NetworkError | undefined } | undefined = undefined;
  private upgrade: Upgrade | undefined = undefined;
  private successor: ThreadedConnection | undefined = undefined;
  private unregister: (() => void) | undefined = undefined;

  constructor(id: number, { local, remote }: Ends, owner: ConnectionOwner) {
    this.id = id;
    this.local = local;
    this.remote = remote;
    this.owner = owner;
  }

  start(events: ConnectionEvents): void {
    const isFirst = this.events === undefined;
    this.events = events;
    if (isFirst) this.deliverLater();
  }

  /** HOT: bench/suites/serial. */
  write(chunks: readonly Uint8Array[], done?: () => void): boolean {
    if (this.closed !== undefined || this.isReset || this.ending !== 'no') return true;
    const before = this.acceptedBytes;
    for (const chunk of chunks) {
      if (chunk.length > 0) this.unsent.push(chunk);
      this.acceptedBytes += chunk.length;
    }
    if (done !== undefined) {
      this.callbacks.push({ atBytes: this.acceptedBytes, done });
      if (this.acceptedBytes === before) this.owner.later(() => this.onWritten(0));
    }
    const hasCapacity = this.bufferedBytes() < this.owner.writeHighBytes;
    this.awaitsDrain ||= !hasCapacity;
    this.send();
    return hasCapacity;
  }

  bufferedBytes(): number {
    return this.acceptedBytes - this.writtenBytes;
  }

  /** An incomplete TLS record shows only in the result of a later call. */
  receivedBytes(): number {
    this.signal(Signal.received);
    return this.arrivedBytes;
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.deliverLater();
  }

  end(): void {
    if (this.ending !== 'no') return;
    this.ending = 'due';
    this.send();
  }

  reset(): void {
    if (this.isReset) return;
    this.isReset = true;
    this.discard();
    this.signal(Signal.reset);
    this.deliverLater();
  }

  /** The network thread may have read more than `firstBytes`, so TLS starts once it has stopped reading. */
  upgradeTls(
    options: TlsServerOptions,
    firstBytes: Uint8Array,
    notice?: RejectionNotice,
  ): Connection {
    const successor = this.owner.addSuccessor(this);
    successor.upgrade = { options, notice };
    successor.isPending = true;
    this.successor = successor;
    this.events = undefined;
    this.held.unshift(Buffer.from(firstBytes));
    if (this.closed === undefined) this.signal(Signal.stopReading);
    else this.owner.later(() => successor.onClosed(this.closed?.error));
    return successor;
  }

  /** Call it when the other side's certificate has been verified. */
  register({ sessions, caPem }: Pick<TlsServerOptions, 'sessions' | 'caPem'>): void {
    const { remote, peerCertificate: certificate } = this;
    if (sessions === undefined || certificate === undefined || this.isReset) return;
    const retire = (): void => this.events?.onRetire?.();
    const close = (): void => {
      this.reset();
      // Until it is notified, the owner would write messages that are lost.
      this.notifyClosed(undefined);
    };
    const session = { remote, certificate, caPem, retire, close };
    this.unregister = () => sessions.delete(session);
    this.owner.border.run(() => sessions.add(session));
  }

  /** HOT: bench/suites/serial. The bytes are valid only during the call. */
  onData(bytes: Uint8Array, arrivedBytes: number): void {
    this.onArrived(arrivedBytes);
    if (this.isReset || bytes.length === 0) return;
    if (this.events === undefined || this.isPaused || this.held.length > 0)
      this.held.push(Buffer.from(bytes));
    else this.consume(bytes);
  }

  onSignal(kind: number, value: number): void {
    if (kind === Signal.written) this.onWritten(value);
    else if (kind === Signal.received) this.onArrived(value);
    else if (kind === Signal.stopReading) this.handOver();
    else if (!this.isReset) {
      this.isEndHeld = true;
      this.deliver();
    }
  }

  onSecured({ alpn, peerCertificate }: Negotiated): void {
    this.alpn = alpn;
    this.peerCertificate = peerCertificate;
    if (this.upgrade?.options.requireClientCertificate) this.register(this.upgrade.options);
  }

  onRejected(sent: Extract<Report, { kind: 'rejected' }>['error']): void {
    const error = receivedError(sent);
    const bytes = error instanceof UnverifiedClientError && this.upgrade?.notice?.(error);
    if (bytes) this.owner.channel.sendMessage({ kind: 'notice', id: this.id, bytes });
    else this.reset();
  }

  onClosed(error: NetworkError | undefined): void {
    this.owner.remove(this.id);
    this.closed = { error: this.isReset ? undefined : error };
    this.unregister?.();
    this.successor?.onClosed(error);
    // As in the kernel, an error drops unread data.
    if (error !== undefined) this.discard();
    this.deliver();
  }

  private send(): void {
    if (this.isPending) return;
    const { unsent, id } = this;
    let count = 0;
    for (; count < unsent.length; count++) {
      const freeBytes = SEND_WINDOW_BYTES - (this.sentBytes - this.writtenBytes);
      const chunk = unsent[count];
      const part = chunk.length <= freeBytes ? chunk : chunk.subarray(0, freeBytes);
      this.owner.channel.sendData(id, part, 0, false);
      this.sentBytes += part.length;
      if (part === chunk) continue;
      unsent[count] = chunk.subarray(part.length);
      break;
    }
    this.unsent = count === unsent.length ? [] : unsent.slice(count);
    if (this.awaitsDrain) this.signal(Signal.awaitsDrain);
    if (this.ending !== 'due' || this.unsent.length > 0) return;
    this.ending = 'sent';
    this.signal(Signal.end);
  }

  private onWritten(sizeBytes: number): void {
    const { callbacks } = this;
    const { border } = this.owner;
    this.writtenBytes += sizeBytes;
    if (this.unsent.length > 0) this.send();
    while (callbacks.length > 0 && callbacks[0].atBytes <= this.writtenBytes) {
      const { done } = callbacks[0];
      callbacks.shift();
      border.run(done);
    }
    if (!this.awaitsDrain || this.bufferedBytes() > 0) return;
    this.awaitsDrain = false;
    if (this.ending === 'no' && !this.isReset) border.run(() => this.events?.onDrain());
  }

  /** The frame has only the low 32 bits of the total. */
  private onArrived(lowBits: number): void {
    this.arrivedBytes += (lowBits - this.arrivedBytes) >>> 0;
  }

  private consume(bytes: Uint8Array): void {
    this.consumedBytes += bytes.length;
    if (this.consumedBytes >= this.windowBytes / 4) {
      this.signal(Signal.credit, this.consumedBytes + RECEIVE_WINDOW_BYTES - this.windowBytes);
      this.windowBytes = RECEIVE_WINDOW_BYTES;
      this.consumedBytes = 0;
    }
    this.owner.border.run1(this.notifyData, bytes);
  }

  private readonly notifyData = (bytes: Uint8Array): void => this.events?.onData(bytes);

  private deliverLater(): void {
    if (this.held.length > 0 || this.isEndHeld || this.closed !== undefined)
      this.owner.later(() => this.deliver());
  }

  private deliver(): void {
    while (this.events !== undefined && !this.isPaused && this.held.length > 0)
      this.consume(this.held.shift() as Uint8Array);
    if (this.events === undefined || this.held.length > 0) return;
    if (this.isEndHeld) {
      this.isEndHeld = false;
      this.owner.border.run(() => this.events?.onEnd());
    }
    if (this.closed !== undefined) this.notifyClosed(this.closed.error);
  }

  private notifyClosed(error: NetworkError | undefined): void {
    const { events } = this;
    this.events = undefined;
    this.owner.border.run(() => events?.onClose(error));
  }

  private handOver(): void {
    const { successor, owner, id } = this;
    if (successor?.upgrade === undefined) return;
    // A client that has ended its side cannot finish a handshake.
    if (successor.isReset || this.isEndHeld) {
      this.reset();
      return;
    }
    const tls = owner.sentTls(successor.upgrade.options, successor.upgrade.notice !== undefined);
    const firstBytes = concatBytes(this.held);
    owner.channel.sendMessage({ kind: 'upgrade', id, secureId: successor.id, tls, firstBytes });
    this.discard();
    owner.remove(id);
    successor.isPending = false;
    successor.send();
  }

  private discard(): void {
    this.unsent = [];
    this.held = [];
    this.isEndHeld = false;
  }

  private signal(kind: number, value = 0): void {
    if (!this.isPending && this.closed === undefined)
      this.owner.channel.sendSignal(kind, this.id, value);
  }
}
