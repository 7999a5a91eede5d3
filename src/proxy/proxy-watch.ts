// etcdserverpb.Watch for clients of the proxy: streams, each with any number of watches, which take
// part in the shared ones.
//
// Answers are those of a member: ids are the client's or the next free ones, refusals are messages
// and the stream goes on, a long message comes in parts if the client wishes. Watches of a stream
// are created in the order in which they were asked for, though some join later than others:
// clients know them by that.
//
// A client that reads too slowly is left out of what it watches, and goes on from there when it has
// read; so is a watch whose turn to be created has not come.

import {
  announcesDenial,
  controlMessage,
  DENIED_REASON,
  denialStatus,
  DUPLICATE_ID,
  EventMessages,
  finalProgressId,
  fragments,
} from '../api/grpc/watch-messages.js';
import { Code, type EtcdError, Errors } from '../base/errors.js';
import {
  GRPC_OVERHEAD_BYTES,
  REQUEST_BYTES_MAX_DEFAULT,
  WATCHER_OVERHEAD_BYTES,
  WATCHERS_BYTES_MAX,
} from '../base/limits.js';
import type { Revision } from '../base/units.js';
import { decodeFor } from '../client/calls/call-port.js';
import { statusOfText } from '../client/calls/status-text.js';
import type { TimerHandle, Timers } from '../host/host.js';
import { batchFrom, type EventBatch, lastRevisionOf } from '../mvcc/watch/watch-events.js';
import type { GrpcStatus } from '../rpc/grpc/grpc-channel.js';
import type { CallEvents, GrpcMethods, ServerCall } from '../rpc/server-call.js';
import {
  decodeWatchRequest,
  type WatchCreateRequest,
  type WatchRequest,
  type WatchResponse,
} from '../wire/gen/etcdserverpb.js';
import { watchMethods } from '../wire/gen/methods.js';
import type { CallerMetadata, Metadata } from './caller-metadata.js';
import type { ResumableWatch } from './final-progress.js';
import { NOT_SHAREABLE } from '../api/methods/sharing.js';
import type { Namespace } from '../api/methods/namespace.js';
import type {
  NewestHeader,
  Refusal,
  SharedWatch,
  WatchedKeys,
  WatchReceiver,
} from './shared-watch.js';
import type { WatchHub } from './watch-hub.js';

/** Watch id of what concerns no single watch. */
const NO_WATCH = -1n;
/** Clients take a canceled watch as final, but open a lost stream again, with a new token. */
const TOKEN_EXPIRED: GrpcStatus = {
  code: Code.unavailable,
  message: 'grpc-proxy: the auth token of this stream is no longer valid; open the stream again',
};
/** Each watch has its own stream to a member, so the denials of one change arrive apart. */
const DENIALS_WAIT_MS = 500;
const FRAGMENT_BYTES_MAX = REQUEST_BYTES_MAX_DEFAULT + GRPC_OVERHEAD_BYTES;

export interface ProxyWatchPorts {
  readonly timers: Timers;
  readonly hub: WatchHub;
  readonly callers: CallerMetadata;
  readonly namespace: Namespace;
  readonly newest: NewestHeader;
}

export class ProxyWatch {
  readonly ports: ProxyWatchPorts;
  readonly messages = new EventMessages();
  /** What all watches take together, as WATCHERS_BYTES_MAX counts. */
  bytes = 0;
  /** A member has refused to share a watch among callers, so later watches do not try it. */
  areWatchesPrivate = false;
  readonly streams = new Set<ClientStream>();

  constructor(ports: ProxyWatchPorts) {
    this.ports = ports;
  }

  runningWatches(): ResumableWatch[] {
    const all = [...this.streams].flatMap((stream) => [...stream.watches.values()]);
    return all.filter((watch) => watch.isRunning());
  }

  register(methods: GrpcMethods): void {
    methods.stream(watchMethods.watch.path, (call) => {
      call.receive(new ClientStream(this, call));
    });
  }
}

/** The answer to a request for a watch, once there is one. */
interface Creation {
  answer: readonly Uint8Array[] | undefined;
  readonly watch: ClientWatch | undefined;
}

/** Watches of a stream that are asked how far they are; one answer for all. */
interface Progress {
  readonly waiting: Set<ClientWatch>;
  revision: Revision;
  header: Uint8Array;
}

class ClientStream implements CallEvents {
  readonly service: ProxyWatch;
  readonly call: ServerCall;
  readonly caller: Metadata | undefined;
  readonly requiresLeader: boolean;
  readonly watches = new Map<bigint, ClientWatch>();
  /** In the order of their requests. */
  private readonly creations: Creation[] = [];
  /** Left out until there is room. */
  private readonly stalled = new Set<ClientWatch>();
  private readonly denied = new Set<ClientWatch>();
  private denialTimer: TimerHandle | undefined;
  private nextId = 0n;
  private progress: Progress | undefined;
  private asksAgain = false;
  private isFull = false;
  /** Others of the connection have left no room; the call tells when there is some. */
  private isWaiting = false;
  private hasEnded = false;

  constructor(service: ProxyWatch, call: ServerCall) {
    this.service = service;
    this.call = call;
    this.caller = service.ports.callers.identityOf(call);
    this.requiresLeader = service.ports.callers.requiresLeader(call);
    service.streams.add(this);
    call.onCancel(() => this.end());
    call.onDrain(() => {
      this.isFull = false;
      call.resume();
      this.goOn();
    });
  }

  // ------------------------------------------------------------------------------------ requests

  onMessage(message: Uint8Array): void {
    decodeFor(decodeWatchRequest, message, (status, request) => {
      if (request !== undefined) this.serve(request);
      else this.fail({ code: Code.internal, message: status.message });
    });
    if (this.isFull) this.call.pause();
  }

  onHalfClose(): void {}

  private serve(request: WatchRequest): void {
    const { createRequest, cancelRequest, progressRequest } = request;
    if (createRequest !== undefined) this.create(createRequest);
    else if (cancelRequest !== undefined) this.cancel(cancelRequest.watchId);
    else if (progressRequest !== undefined) this.askProgress();
  }

  private create(request: WatchCreateRequest): void {
    const { watchId } = request;
    const isTaken = watchId === NO_WATCH || (watchId !== 0n && this.watches.has(watchId));
    const watched = this.service.ports.namespace.watchedOf(request);
    const bytes = bytesOf(watched);
    const isTooMuch = this.service.bytes + bytes > WATCHERS_BYTES_MAX;
    if (isTaken || isTooMuch) {
      const reason = isTaken ? DUPLICATE_ID : Errors.tooManyRequests.message;
      this.creations.push({ answer: this.refusal(reason), watch: undefined });
      this.answerCreations();
      return;
    }
    const watch = new ClientWatch(this, this.idFor(watchId), watched, request);
    // The answer to an earlier question would claim progress for this watch too.
    this.asksAgain ||= this.progress !== undefined;
    this.progress = undefined;
    this.watches.set(watch.id, watch);
    this.creations.push(watch.creation);
    this.service.bytes += bytes;
    this.service.ports.hub.join(watch);
  }

  answerCreations(): void {
    for (;;) {
      const [next] = this.creations;
      if (next?.answer === undefined) return;
      this.creations.shift();
      this.send(next.answer);
      next.watch?.begin();
      if (this.creations.length === 0) this.askAgain();
    }
  }

  private idFor(wanted: bigint): bigint {
    if (wanted !== 0n) return wanted;
    while (this.watches.has(this.nextId)) this.nextId++;
    return this.nextId++;
  }

  private cancel(id: bigint): void {
    this.watches.get(id)?.cancel();
  }

  forget(watch: ClientWatch): void {
    if (!this.watches.delete(watch.id)) return;
    this.stalled.delete(watch);
    this.denied.delete(watch);
    this.service.bytes -= bytesOf(watch.watched);
    this.service.ports.hub.leave(watch);
  }

  // ------------------------------------------------------------------------------------ progress

  /** Answered only if nobody lacks anything, as a member does. */
  private askProgress(): void {
    if (this.progress !== undefined) {
      this.asksAgain = true;
      return;
    }
    const waiting = new Set(this.watches.values());
    if (waiting.size === 0 || [...waiting].some((watch) => !watch.isRunning())) return;
    this.progress = { waiting, revision: Number.POSITIVE_INFINITY, header: new Uint8Array(0) };
    for (const watch of [...waiting]) watch.place?.ask(watch);
  }

  /** One of them has its answer, or will not get any. */
  onProgress(watch: ClientWatch, header: Uint8Array | undefined, revision: Revision): void {
    const { progress } = this;
    if (progress === undefined || !progress.waiting.delete(watch)) return;
    if (header !== undefined && revision < progress.revision) {
      progress.revision = revision;
      progress.header = header;
    }
    if (header !== undefined && progress.waiting.size > 0) return;
    this.progress = undefined;
    const hasStarted = ({ startRevision }: ClientWatch): boolean =>
      startRevision <= progress.revision;
    if (header !== undefined && [...this.watches.values()].every(hasStarted)) {
      for (const one of this.watches.values()) one.resumeRevision = progress.revision + 1;
      this.tell({ watchId: NO_WATCH }, progress.header);
    }
    this.askAgain();
  }

  private askAgain(): void {
    if (!this.asksAgain) return;
    this.asksAgain = false;
    this.askProgress();
  }

  // -------------------------------------------------------------------------------------- output

  newestHeader(): Uint8Array {
    return this.service.ports.newest.bytes;
  }

  tell(fields: Partial<WatchResponse>, header = this.newestHeader()): void {
    this.send(controlMessage(header, fields));
  }

  /** One that has not begun has no id. */
  refusal(cancelReason: string): readonly Uint8Array[] {
    const fields = { watchId: NO_WATCH, created: true, canceled: true, cancelReason };
    return controlMessage(this.newestHeader(), fields);
  }

  send(chunks: readonly Uint8Array[]): void {
    if (!this.call.sendChunks(chunks)) this.isFull = true;
    else if (this.call.isOver()) this.end();
  }

  /** Of the stream, and of its connection, which many streams may share. */
  hasRoom(watch: ClientWatch): boolean {
    if (!this.isFull && this.call.hasRoom()) return true;
    this.stalled.add(watch);
    if (!this.isFull && !this.isWaiting) {
      this.isWaiting = true;
      this.call.whenRoom(() => {
        this.isWaiting = false;
        this.goOn();
      });
    }
    return false;
  }

  private goOn(): void {
    const stalled = [...this.stalled];
    this.stalled.clear();
    for (const watch of stalled) this.service.ports.hub.join(watch);
  }

  // ------------------------------------------------------------------------------------- the end

  /** Ends the stream as a member does when a running watch has lost its permission. */
  deny(watch: ClientWatch): void {
    if (this.hasEnded) return;
    this.denied.add(watch);
    if (this.denied.size === this.watches.size) this.failDenied();
    else
      this.denialTimer ??= this.service.ports.timers.after(DENIALS_WAIT_MS, () =>
        this.failDenied(),
      );
  }

  private failDenied(): void {
    this.denialTimer?.cancel();
    this.denialTimer = undefined;
    if (this.denied.size === 0) return;
    if (announcesDenial(this.call)) {
      for (const { id: watchId } of this.denied)
        this.tell({ watchId, canceled: true, cancelReason: DENIED_REASON });
    }
    this.fail(denialStatus(this.watches.size - this.denied.size));
  }

  fail({ code, message }: GrpcStatus | EtcdError): void {
    this.call.finish(code, message);
    this.end();
  }

  private end(): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.denialTimer?.cancel();
    this.service.streams.delete(this);
    for (const watch of [...this.watches.values()]) this.forget(watch);
  }
}

class ClientWatch implements WatchReceiver, ResumableWatch {
  readonly id: bigint;
  readonly watched: WatchedKeys;
  readonly beginsNow: boolean;
  readonly startRevision: Revision;
  next: Revision;
  resumeRevision: Revision;
  place: SharedWatch | undefined = undefined;
  mayRead = false;
  isPrivate: boolean;
  readonly creation: Creation = { answer: undefined, watch: this };
  private readonly stream: ClientStream;
  private readonly isFragmented: boolean;
  private readonly wantsProgress: boolean;
  /** Its client knows of it. */
  private isCreated = false;
  private isOver = false;
  /** What ended it before. */
  private lastWord: Partial<WatchResponse> | undefined = undefined;
  /** Set while a stop waits for this watch's progress. */
  private advance: { readonly compacted: Revision; done(): void } | undefined = undefined;

  constructor(
    stream: ClientStream,
    id: bigint,
    watched: WatchedKeys,
    request: Pick<WatchCreateRequest, 'startRevision' | 'fragment' | 'progressNotify'>,
  ) {
    this.stream = stream;
    this.isPrivate = stream.service.areWatchesPrivate;
    this.id = id;
    this.watched = watched;
    this.next = request.startRevision;
    this.resumeRevision = request.startRevision;
    this.startRevision = request.startRevision;
    this.beginsNow = request.startRevision === 0;
    this.isFragmented = request.fragment;
    this.wantsProgress = request.progressNotify;
  }

  get caller(): Metadata | undefined {
    return this.stream.caller;
  }

  get requiresLeader(): boolean {
    return this.stream.requiresLeader;
  }

  /** It hears of what happens now. */
  isRunning(): boolean {
    return this.isCreated && this.place !== undefined;
  }

  hasRoom(): boolean {
    return this.isCreated && this.stream.hasRoom(this);
  }

  onJoined(header: Uint8Array): void {
    if (this.creation.answer !== undefined) return;
    if (this.beginsNow) this.resumeRevision = this.next - 1;
    this.creation.answer = controlMessage(header, { watchId: this.id, created: true });
    this.stream.answerCreations();
  }

  /** The client has been told. */
  begin(): void {
    this.isCreated = true;
    if (this.lastWord !== undefined) this.stream.tell(this.lastWord);
    else if (!this.isOver && this.place === undefined) this.stream.service.ports.hub.join(this);
  }

  /** By the client, who may do so before he has an answer. */
  cancel(): void {
    const { id: watchId, creation, stream } = this;
    creation.answer ??= controlMessage(stream.newestHeader(), { watchId, created: true });
    this.end({ watchId, canceled: true });
  }

  private end(lastWord: Partial<WatchResponse> | undefined): void {
    this.isOver = true;
    this.stream.forget(this);
    if (!this.isCreated) {
      this.lastWord = lastWord;
      this.stream.answerCreations();
    } else if (lastWord !== undefined) this.stream.tell(lastWord);
  }

  /** HOT: thousands of clients get the same message. */
  onEvents(header: Uint8Array, batch: EventBatch): void {
    const part = batchFrom(batch, this.next);
    if (part.events.length === 0) return;
    this.resumeRevision = lastRevisionOf(part) + 1;
    const { stream, id } = this;
    const message = stream.service.messages.whole(header, id, part);
    const isWhole = !this.isFragmented || message.sizeBytes < FRAGMENT_BYTES_MAX;
    if (isWhole || part.events.length < 2) stream.send(message.chunks);
    else {
      for (const one of fragments(header, id, part, FRAGMENT_BYTES_MAX)) stream.send(one.chunks);
    }
  }

  onQuiet(header: Uint8Array, revision: Revision): void {
    // A client resumes after the revision of a progress message, so none precedes its start.
    if (this.wantsProgress && this.isCreated && revision >= this.startRevision)
      this.sendProgress(header, revision);
  }

  advanceBeyond(compacted: Revision, done: () => void): void {
    if (this.place === undefined) return done();
    this.advance = { compacted, done };
    this.place.ask(this);
  }

  private sendProgress(header: Uint8Array, revision: Revision, watchId = this.id): void {
    this.resumeRevision = revision + 1;
    this.stream.tell({ watchId }, header);
  }

  onProgress(header: Uint8Array | undefined, revision: Revision): void {
    this.stream.onProgress(this, header, revision);
    const { advance } = this;
    if (advance === undefined) return;
    this.advance = undefined;
    const isNeeded = this.resumeRevision <= advance.compacted && revision >= advance.compacted;
    if (header !== undefined && isNeeded)
      this.sendProgress(header, revision, finalProgressId(this.id, this.stream.watches.size));
    advance.done();
  }

  onRefused({ compactRevision, cancelReason }: Refusal): void {
    const { stream, id: watchId, creation } = this;
    const status = statusOfText(cancelReason);
    const isDenied = status.code === Code.permissionDenied;
    if (creation.answer === undefined || (isDenied && !this.isCreated)) {
      creation.answer = stream.refusal(cancelReason);
      this.end(undefined);
    } else if (isStaleToken(status)) stream.fail(TOKEN_EXPIRED);
    else if (isDenied) stream.deny(this);
    else this.end({ watchId, canceled: true, compactRevision, cancelReason });
  }

  onFailed(status: GrpcStatus): void {
    if (status.message === NOT_SHAREABLE.message && !this.isPrivate) {
      this.isPrivate = true;
      this.stream.service.areWatchesPrivate = true;
      this.stream.service.ports.hub.join(this);
      return;
    }
    if (this.isCreated && status.message === Errors.permissionDenied.message)
      this.stream.deny(this);
    else this.stream.fail(this.creation.answer && isStaleToken(status) ? TOKEN_EXPIRED : status);
  }
}

function isStaleToken({ message }: GrpcStatus): boolean {
  const stale = [Errors.invalidAuthToken, Errors.authOldRevision, Errors.userEmpty];
  return stale.some((error) => error.message === message);
}

function bytesOf({ key, rangeEnd }: WatchedKeys): number {
  return WATCHER_OVERHEAD_BYTES + 2 * (key.length + rangeEnd.length);
}
