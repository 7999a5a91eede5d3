// A ServerCall that forwards to another one, and lets its owner change the messages in both
// directions. The ordinary handlers serve tenants through it. Records, which can be many, are not
// changed here: the handlers encode them in the call's key space.

import { concatBytes } from '../../base/bytes.js';
import { Code, type EtcdError, isEtcdError, type StatusCode } from '../../base/errors.js';
import type { KeySpace } from '../../base/key-space.js';
import type { Timers } from '../../host/host.js';
import type { CallTrace } from '../../rpc/call-trace.js';
import type {
  CallEvents,
  CallOrigin,
  CancelReason,
  Peer,
  ResponseTail,
  ServerCall,
} from '../../rpc/server-call.js';
import type { CallShare } from '../../rpc/share.js';
import { guardStream } from '../grpc/answers.js';

export interface CallTranslation {
  readonly space?: KeySpace;
  /** For small responses only, because it needs each in one piece. An error ends the call. */
  response?(message: Uint8Array): Uint8Array | EtcdError;
  /** For client streams. No further message arrives until `deliver` is called, now or later. */
  request?(message: Uint8Array, deliver: (message: Uint8Array | EtcdError) => void): void;
  /** Called with `canceled` when the client leaves, and whenever the handler sets a status. */
  readonly ended?: ((code: StatusCode) => void) | undefined;
}

export class TranslatedCall implements ServerCall {
  private readonly call: ServerCall;
  private readonly timers: Timers;
  private readonly translation: CallTranslation;
  private cancelled: ((reason: CancelReason) => void) | undefined;
  private isPaused = false;
  private isTranslating = false;

  constructor(call: ServerCall, timers: Timers, translation: CallTranslation) {
    this.call = call;
    this.timers = timers;
    this.translation = translation;
    call.onCancel((reason) => {
      translation.ended?.(Code.canceled);
      this.cancelled?.(reason);
    });
  }

  respond(message: Uint8Array): void {
    this.translation.ended?.(Code.ok);
    const translated = this.translation.response?.(message) ?? message;
    if (isEtcdError(translated)) this.call.fail(translated);
    else this.call.respond(translated);
  }

  respondChunks(chunks: readonly Uint8Array[], tail?: ResponseTail): void {
    if (this.translation.response !== undefined) this.respond(concatBytes(chunks));
    else {
      this.translation.ended?.(Code.ok);
      this.call.respondChunks(chunks, tail);
    }
  }

  send(message: Uint8Array): boolean {
    const translated = this.translation.response?.(message) ?? message;
    if (!isEtcdError(translated)) return this.call.send(translated);
    this.abort(translated);
    return false;
  }

  sendChunks(chunks: readonly Uint8Array[], tail?: ResponseTail): boolean {
    if (this.translation.response === undefined) return this.call.sendChunks(chunks, tail);
    return this.send(concatBytes(chunks));
  }

  finish(code: StatusCode, message: string, retryAfterMs?: number): void {
    this.translation.ended?.(code);
    this.call.finish(code, message, retryAfterMs);
  }

  fail(error: EtcdError): void {
    this.translation.ended?.(error.code);
    this.call.fail(error);
  }

  onCancel(run: (reason: CancelReason) => void): void {
    this.cancelled = run;
  }

  receive(events: CallEvents): void {
    const translating: CallEvents = {
      onMessage: (message) => this.translate(message, events),
      onHalfClose: () => events.onHalfClose(),
    };
    this.call.receive(guardStream(this.call, translating, () => this.cancelled?.('canceled')));
  }

  pause(): void {
    this.isPaused = true;
    this.call.pause();
  }

  resume(): void {
    this.isPaused = false;
    if (!this.isTranslating) this.call.resume();
  }

  private translate(message: Uint8Array, events: CallEvents): void {
    let isHeld = false;
    this.isTranslating = true;
    this.translation.request?.(message, (translated) => {
      this.isTranslating = false;
      if (this.isOver()) return;
      if (isEtcdError(translated)) return this.abort(translated);
      events.onMessage(translated);
      if (isHeld && !this.isPaused) this.call.resume();
    });
    isHeld = this.isTranslating;
    if (isHeld) this.call.pause();
  }

  /** The handler may be in the middle of sending, so it is notified afterwards. */
  private abort(error: EtcdError): void {
    if (this.isOver()) return;
    this.fail(error);
    this.timers.endOfTurn(() => this.cancelled?.('canceled'));
  }

  get space(): KeySpace | undefined {
    return this.translation.space;
  }

  get origin(): CallOrigin | undefined {
    return this.call.origin;
  }

  get share(): CallShare | undefined {
    return this.call.share;
  }

  get acceptsTail(): boolean {
    return this.translation.response === undefined && this.call.acceptsTail === true;
  }

  get sendsTail(): boolean {
    return this.translation.response === undefined && this.call.sendsTail === true;
  }

  backlogBytes(): number {
    return this.call.backlogBytes?.() ?? 0;
  }

  get path(): string {
    return this.call.path;
  }

  get authority(): string {
    return this.call.authority;
  }

  get peer(): Peer {
    return this.call.peer;
  }

  get deadlineUs(): number {
    return this.call.deadlineUs;
  }

  get source(): object {
    return this.call.source;
  }

  get trace(): CallTrace | undefined {
    return this.call.trace;
  }

  metadata(name: string): string | undefined {
    return this.call.metadata(name);
  }

  metadataAll(name: string): readonly string[] {
    return this.call.metadataAll(name);
  }

  isOver(): boolean {
    return this.call.isOver();
  }

  isAbandoned(): boolean {
    return this.call.isAbandoned?.() === true;
  }

  onOverdue(error: EtcdError): boolean {
    return this.call.onOverdue?.(error) === true;
  }

  onDrain(run: () => void): void {
    this.call.onDrain(run);
  }

  hasRoom(answerBytes?: number): boolean {
    return this.call.hasRoom(answerBytes);
  }

  release(): void {
    this.call.release?.();
  }

  reserve(kind: 'read' | 'write', part?: number): boolean {
    return this.call.reserve(kind, part);
  }

  whenRoom(run: () => void): void {
    this.call.whenRoom(run);
    // A full queue ends the call, and nothing was proposed for it.
    if (this.isOver()) this.translation.ended?.(Code.resourceExhausted);
  }
}
