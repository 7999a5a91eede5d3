// A gRPC call without a network: request bytes go straight to the method, the answer's bytes come
// straight back. Between the two the member's own code runs as behind a listener. Of a stream it is
// the shortest form: one message, one answer.

import { assert, fail } from '../../base/assert.js';
import { concatBytes } from '../../base/bytes.js';
import { Code, type EtcdError, type StatusCode } from '../../base/errors.js';
import type { CallEvents, CancelReason, Peer, ServerCall } from '../../rpc/server-call.js';

export interface DirectAnswer {
  readonly code: StatusCode;
  /** Of the status; empty when OK. */
  readonly message: string;
  readonly bytes: Uint8Array;
}

/** A call as the member has got it. */
export interface AskedCall {
  readonly path: string;
  readonly bytes: Uint8Array;
  /** Of the caller's login. */
  readonly token: string | undefined;
  /** What the member had applied when it came. */
  readonly arrivedIndex: number;
}

const PEER: Peer = {
  address: { kind: 'unix', path: 'direct' },
  certificate: undefined,
  secure: false,
};
const NO_BYTES = new Uint8Array(0);

export class DirectCall implements ServerCall {
  readonly path: string;
  readonly authority = 'direct';
  readonly peer = PEER;
  readonly deadlineUs: number;
  readonly source = {};
  private readonly asked: AskedCall;
  private readonly answered: (answer: DirectAnswer) => void;
  private cancelListener: ((reason: CancelReason) => void) | undefined;
  private over = false;

  constructor(asked: AskedCall, deadlineUs: number, answered: (answer: DirectAnswer) => void) {
    this.path = asked.path;
    this.deadlineUs = deadlineUs;
    this.asked = asked;
    this.answered = answered;
  }

  /** The client is gone, or its time is up. */
  cancel(reason: CancelReason): void {
    if (this.over) return;
    this.over = true;
    this.cancelListener?.(reason);
  }

  metadata(name: string): string | undefined {
    return name === 'token' ? this.asked.token : undefined;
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

  respond(message: Uint8Array): void {
    this.end({ code: Code.ok, message: '', bytes: message.slice() });
  }

  respondChunks(chunks: readonly Uint8Array[]): void {
    this.end({ code: Code.ok, message: '', bytes: concatBytes(chunks) });
  }

  finish(code: StatusCode, message: string): void {
    assert(code !== Code.ok, 'a unary call that is OK has an answer');
    this.end({ code, message, bytes: NO_BYTES });
  }

  fail(error: EtcdError): void {
    this.finish(error.code, error.message);
  }

  receive(events: CallEvents): void {
    events.onMessage(this.asked.bytes);
  }

  send(message: Uint8Array): boolean {
    this.respond(message);
    return true;
  }

  sendChunks(chunks: readonly Uint8Array[]): boolean {
    this.respondChunks(chunks);
    return true;
  }

  onDrain(): void {}

  hasRoom(): boolean {
    return true;
  }

  reserve(): boolean {
    return true;
  }

  whenRoom(): void {
    fail('a direct call always has room');
  }

  pause(): void {}

  resume(): void {}

  private end(answer: DirectAnswer): void {
    if (this.over) return;
    this.over = true;
    this.answered(answer);
  }
}
