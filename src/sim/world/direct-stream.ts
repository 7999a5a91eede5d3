// A gRPC stream without a network: the client's requests go straight to the method, and what the
// method says waits here until the client takes it. One that takes nothing makes the stream full,
// as a window would; so little fits that simulated clients come to that, too.

import { fail } from '../../base/assert.js';
import { concatBytes } from '../../base/bytes.js';
import type { EtcdError } from '../../base/errors.js';
import type { CallEvents, CancelReason, Peer, ServerCall } from '../../rpc/server-call.js';

const PEER: Peer = {
  address: { kind: 'unix', path: 'direct' },
  certificate: undefined,
  secure: false,
};
const FULL_BYTES = 2000;

/** Receives each message of the member, with the client's first request. */
export type Sent = (request: Uint8Array, message: Uint8Array) => void;

export class DirectStream implements ServerCall {
  readonly path: string;
  readonly authority = 'direct';
  readonly peer = PEER;
  readonly deadlineUs = Number.POSITIVE_INFINITY;
  readonly source = {};
  private readonly token: string | undefined;
  private readonly sent: Sent;
  private firstRequest: Uint8Array | undefined;
  private events: CallEvents | undefined;
  private cancelListener: ((reason: CancelReason) => void) | undefined;
  private drainListener: (() => void) | undefined;
  private waiting: Uint8Array[] = [];
  private waitingBytes = 0;
  private wantsDrain = false;
  private held: Uint8Array[] = [];
  private isPaused = false;
  private over = false;

  constructor(path: string, token: string | undefined, sent: Sent) {
    this.path = path;
    this.token = token;
    this.sent = sent;
  }

  // ------------------------------------------------------------------------------ the client's end

  request(bytes: Uint8Array): void {
    this.firstRequest ??= bytes;
    this.held.push(bytes);
    this.handOn();
  }

  /** What has arrived; to be followed by `drained`, when the server hears of it. */
  take(): Uint8Array[] {
    const taken = this.waiting;
    this.waiting = [];
    this.waitingBytes = 0;
    return taken;
  }

  drained(): void {
    if (!this.wantsDrain || this.over) return;
    this.wantsDrain = false;
    this.drainListener?.();
  }

  cancel(): void {
    if (this.over) return;
    this.over = true;
    this.cancelListener?.('canceled');
  }

  private handOn(): void {
    while (!this.isPaused && !this.over && this.events !== undefined) {
      const next = this.held.shift();
      if (next === undefined) return;
      this.events.onMessage(next);
    }
  }

  // ------------------------------------------------------------------------------ the method's end

  metadata(name: string): string | undefined {
    return name === 'token' ? this.token : undefined;
  }

  metadataAll(): readonly string[] {
    return [];
  }

  isOver(): boolean {
    return this.over;
  }

  onCancel(run: (reason: CancelReason) => void): void {
    this.cancelListener = run;
  }

  respond(): void {
    fail('a stream does not respond');
  }

  respondChunks(): void {
    fail('a stream does not respond');
  }

  finish(): void {
    this.over = true;
  }

  fail(_error: EtcdError): void {
    this.over = true;
  }

  receive(events: CallEvents): void {
    this.events = events;
    this.handOn();
  }

  send(message: Uint8Array): boolean {
    if (this.over) return true;
    if (this.firstRequest !== undefined) this.sent(this.firstRequest, message);
    // A copy: a message that changes after it was sent must be noticed.
    this.waiting.push(message.slice());
    this.waitingBytes += message.length;
    this.wantsDrain = this.waitingBytes >= FULL_BYTES;
    return !this.wantsDrain;
  }

  sendChunks(chunks: readonly Uint8Array[]): boolean {
    return this.send(concatBytes(chunks));
  }

  onDrain(run: () => void): void {
    this.drainListener = run;
  }

  hasRoom(): boolean {
    return true;
  }

  reserve(): boolean {
    return true;
  }

  whenRoom(): void {
    fail('a direct stream always has room');
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.handOn();
  }
}
