// In a network thread: relays between one socket and its `ThreadedConnection` on the main thread.
//
// It reads only while it has credit and the ring has space, so that unread data stays in the kernel.

import type { ConnectionEvents, NetworkError } from '../../host.js';
import type { NodeConnection } from '../node-connection.js';
import type { Channel } from './channel.js';
import { FIRST_CREDIT_BYTES, type Report, type Request, Signal, sentError } from './protocol.js';
import { DATA, type RingReader } from './ring.js';

export interface RelayOwner {
  readonly channel: Channel<Request, Report>;
  /** Calls `flush` at the end of the batch. */
  onOutput(relay: SocketRelay): void;
  /** Calls `onBacklogSent` when the ring has space again. */
  onBacklog(relay: SocketRelay): void;
  onClose(relay: SocketRelay): void;
}

export class SocketRelay implements ConnectionEvents {
  readonly id: number;
  readonly connection: NodeConnection;
  private readonly owner: RelayOwner;
  private output: Uint8Array[] = [];
  /** The sizes of the writes in flight. */
  private readonly writes: number[] = [];
  private isDrainAwaited = false;
  private creditBytes = FIRST_CREDIT_BYTES;
  private hasBacklog = false;
  private isStopped = false;
  private isPaused = false;
  /** The result of the TLS handshake has not been reported yet. */
  private isNegotiating: boolean;

  constructor(id: number, connection: NodeConnection, owner: RelayOwner, isNegotiating = false) {
    this.id = id;
    this.connection = connection;
    this.owner = owner;
    this.isNegotiating = isNegotiating;
    connection.onVerified = () => this.reportHandshake();
    connection.start(this);
  }

  /** HOT: bench/suites/serial. */
  onFrame(frame: RingReader): void {
    if (frame.kind === DATA) {
      const bytes = Buffer.allocUnsafe(frame.length);
      frame.copyPayload(bytes, 0);
      if (this.output.push(bytes) === 1) this.owner.onOutput(this);
      return;
    }
    this.flush();
    this.onSignal(frame.kind, frame.value);
  }

  flush(): void {
    const { output } = this;
    if (output.length === 0) return;
    this.output = [];
    let sizeBytes = 0;
    for (const { length } of output) sizeBytes += length;
    this.writes.push(sizeBytes);
    this.connection.write(output, this.onWritten);
  }

  onBacklogSent(): void {
    this.hasBacklog = false;
    this.updateReading();
  }

  /** HOT: bench/suites/serial. */
  onData(bytes: Uint8Array): void {
    this.reportHandshake();
    this.creditBytes -= bytes.length;
    if (!this.owner.channel.sendData(this.id, bytes, this.connection.receivedBytes(), true)) {
      this.hasBacklog = true;
      this.owner.onBacklog(this);
    }
    this.updateReading();
  }

  onEnd(): void {
    this.reportHandshake();
    this.owner.channel.sendSignal(Signal.end, this.id);
  }

  onDrain(): void {}

  onClose(error: NetworkError | undefined): void {
    this.owner.onClose(this);
    const { id } = this;
    this.owner.channel.sendMessage({ kind: 'closed', id, error: error && sentError(error) });
  }

  private onSignal(kind: number, value: number): void {
    const { connection, id } = this;
    const { channel } = this.owner;
    switch (kind) {
      case Signal.credit:
        this.creditBytes += value;
        this.updateReading();
        break;
      case Signal.awaitsDrain:
        this.isDrainAwaited = this.writes.length > 0;
        if (!this.isDrainAwaited) channel.flushSoon();
        break;
      case Signal.stopReading:
        this.isStopped = true;
        this.updateReading();
        channel.sendSignal(Signal.stopReading, id);
        break;
      case Signal.received:
        channel.sendSignal(Signal.received, id, connection.receivedBytes());
        break;
      case Signal.end:
        connection.end();
        break;
      case Signal.reset:
        connection.reset();
    }
  }

  private readonly onWritten = (): void => {
    const { channel } = this.owner;
    const sizeBytes = this.writes.shift() ?? 0;
    channel.sendLazySignal(Signal.written, this.id, sizeBytes);
    if (!this.isDrainAwaited || this.writes.length > 0) return;
    this.isDrainAwaited = false;
    channel.flushSoon();
  };

  private updateReading(): void {
    const isPaused = this.creditBytes <= 0 || this.hasBacklog || this.isStopped;
    if (isPaused === this.isPaused) return;
    this.isPaused = isPaused;
    if (isPaused) this.connection.pause();
    else this.connection.resume();
  }

  private reportHandshake(): void {
    if (!this.isNegotiating) return;
    this.isNegotiating = false;
    const { alpn, peerCertificate } = this.connection;
    this.owner.channel.sendMessage({ kind: 'secured', id: this.id, alpn, peerCertificate });
  }
}
