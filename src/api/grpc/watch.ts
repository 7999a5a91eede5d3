// etcdserverpb.Watch: streams, each with any number of watchers.
//
// A request creates or cancels a watcher or asks for progress; refusals are messages on the stream,
// which goes on. Half-close means nothing: a stream ends with its client, its deadline or the
// server. Events come from the feed (mvcc/watch.ts), which asks whether there is room.
//
// What always holds
// - Everything goes out in the order in which it is said: `created` before events, events before
//   the progress that covers them.
// - A client that does not read costs at most what `send` lets wait: its requests are not read
//   either, and its watchers go on from the store when it has drained.
// - After a change of users or roles, a watcher is authorized again before its next event or
//   progress (watch-access.ts).
// Source: etcd server/etcdserver/api/v3rpc/watch.go.

import type { KeySpace } from '../../base/key-space.js';
import {
  Code,
  codeName,
  type EtcdError,
  Errors,
  etcdError,
  isEtcdError,
} from '../../base/errors.js';
import {
  GRPC_OVERHEAD_BYTES,
  WATCH_REQUESTS_PER_TURN,
  WATCHER_OVERHEAD_BYTES,
} from '../../base/limits.js';
import type { Scalar } from '../../base/metrics.js';
import type { Revision } from '../../base/units.js';
import { isAheadOfRaised } from '../../cluster/revision-floor.js';
import type { Job, TimerHandle } from '../../host/host.js';
import { runningClock } from '../../host/running-clock.js';
import { type EventBatch, lastRevisionOf } from '../../mvcc/watch/watch-events.js';
import { endOf, type Watcher, WatchVariant, type WatchSink } from '../../mvcc/watch/watchers.js';
import type { CallEvents, Peer, ServerCall } from '../../rpc/server-call.js';
import { Share, SharedBudget } from '../../rpc/share.js';
import {
  decodeWatchRequest,
  FilterType,
  type WatchCreateRequest,
  type WatchRequest,
  type WatchResponse,
} from '../../wire/gen/etcdserverpb.js';
import { ProtobufError } from '../../wire/protobuf.js';
import { identityOf } from './callers.js';
import { FutureWatchers } from './future-watchers.js';
import type { Handlers } from './handlers.js';
import { LargeRevision } from './large-revision.js';
import { StaleTokens } from './clientv3/stale-tokens.js';
import { watchAttributes } from './traced-work.js';
import { type SharingStream, TurnShare } from './turn-share.js';
import { authRevisionOf, type GuardedStream, LOGIN_NEEDED, WatchAccess } from './watch-access.js';
import {
  announcesDenial,
  controlMessage,
  DENIED_REASON,
  DUPLICATE_ID,
  EventMessages,
  finalProgressId,
  Fragmenter,
  fragments,
} from './watch-messages.js';
import { ConnectionPace, WatchPace } from '../../mvcc/watch/watch-pace.js';
import type { WatchServer } from '../server-views.js';

/** How often the service checks whether users or roles have changed. */
const ACCESS_CHECK_MS = 250;
const READ_TOO_SLOWLY = etcdError(
  Code.unavailable,
  'etcdserver: the client read a large revision too slowly and delayed a compaction or a snapshot; open the watch again',
);

/** Watch id of what concerns no single watcher. */
const NO_WATCHER = -1n;
const EMPTY_RANGE = 'mvcc: watcher range is empty';
const STALE_TOKEN_REASONS: ReadonlySet<string | undefined> = new Set(
  [Errors.invalidAuthToken, Errors.authOldRevision].map(asGoPrints),
);

/** All watch streams of a member. */
export class WatchService {
  readonly server: WatchServer;
  readonly messages = new EventMessages();
  readonly events: Scalar;
  /** What all watchers take together, counted with their keys. */
  watchersBytes = 0;
  readonly turns: TurnShare;
  readonly streams = new Set<WatchStream>();
  readonly staleTokens: StaleTokens;
  private readonly tenantsBudget: SharedBudget;
  /** By data prefix. */
  private readonly shares = new Map<string, Share>();
  /** By connection. */
  private readonly paces = new WeakMap<Peer, ConnectionPace>();
  private readonly memberPace: WatchPace;
  private checkTimer: TimerHandle | undefined;
  private review: Job | undefined;
  /** Enabling authentication does not raise the auth revision. */
  private reviewed = { revision: 0, isEnabled: false };

  constructor(server: WatchServer) {
    this.tenantsBudget = new SharedBudget(server.options.watchersBytes);
    this.server = server;
    this.memberPace = new WatchPace(server.host.clock);
    this.staleTokens = new StaleTokens(runningClock(server.host));
    this.events = server.metrics.store.events;
    this.turns = new TurnShare(server.host.timers, WATCH_REQUESTS_PER_TURN);
  }

  handlers(): Handlers<'Watch'> {
    return { 'Watch.Watch': (call) => call.receive(new WatchStream(this, call)) };
  }

  /** Before a graceful stop ends the streams. */
  stop(): void {
    for (const stream of this.streams) stream.sendFinalProgress();
    this.checkTimer?.cancel();
    this.review?.cancel();
  }

  paceOf(peer: Peer): ConnectionPace {
    const pace =
      this.paces.get(peer) ?? new ConnectionPace(this.server.host.clock, this.memberPace);
    this.paces.set(peer, pace);
    return pace;
  }

  shareOf(dataPrefix: string): Share {
    const share = this.shares.get(dataPrefix) ?? new Share(this.tenantsBudget);
    this.shares.set(dataPrefix, share);
    return share;
  }

  /** A change of access also reaches the streams that have no events. */
  checkAccessLater(): void {
    this.checkTimer ??= this.server.host.timers.after(ACCESS_CHECK_MS, () => {
      this.checkTimer = undefined;
      if (this.streams.size === 0 || !this.server.isRunning()) return;
      if (this.review === undefined) this.reviewAfterChange();
      this.checkAccessLater();
    });
  }

  private reviewAfterChange(): void {
    const { revision, isEnabled } = this.server.state.auth;
    if (revision === this.reviewed.revision && isEnabled === this.reviewed.isEnabled) return;
    this.reviewed = { revision, isEnabled };
    const streams = this.streams.values();
    this.review = this.server.host.jobs.start('normal', (pastBudget) => {
      // The iterator of a set keeps its position when the loop is left.
      for (const stream of streams) {
        if (!this.server.isRunning()) break;
        stream.access.review();
        if (pastBudget()) return 'again';
      }
      this.review = undefined;
      return 'done';
    });
  }
}

class WatchStream implements CallEvents, WatchSink, SharingStream, GuardedStream {
  heardTurn = 0;
  readonly stalled: Watcher[] = [];
  private readonly service: WatchService;
  private readonly server: WatchServer;
  readonly call: ServerCall;
  private readonly pace: ConnectionPace;
  readonly watchers = new Map<bigint, Watcher>();
  readonly access: WatchAccess;
  /** The tenant's share of the memory for watchers, which includes `bytes`. */
  private share: Share | undefined;
  /** Of a traced stream, by id. */
  private spans: Map<bigint, { end(): void }> | undefined;
  private future: FutureWatchers | undefined;
  private nextId = 0n;
  private bytes = 0;
  private hasEnded = false;
  /** More waits to be sent than is healthy. */
  private isFull = false;
  /** While it is being sent, the stream counts as full, and control messages wait in `held`. */
  private large: LargeRevision | undefined = undefined;
  private held: (readonly Uint8Array[])[] | undefined = undefined;
  /** Others of the connection have left no room; the call tells when there is some. */
  private isWaiting = false;
  /** Watchers that are told about progress: whether they had no event since the last time. */
  private readonly quiet = new Map<Watcher, boolean>();
  private progressTimer: TimerHandle | undefined;
  /** Whether all watchers were up to date when the feed had this count, at these revisions. */
  private checked = { changeCount: -1, revision: 0, authRevision: 0, isUpToDate: false };

  constructor(service: WatchService, call: ServerCall) {
    this.service = service;
    this.server = service.server;
    this.call = call;
    this.access = new WatchAccess(this.server, this);
    service.checkAccessLater();
    this.pace = service.paceOf(call.peer);
    this.server.metrics.store.watchStreams.value += 1;
    service.streams.add(this);
    call.onCancel(() => this.end());
    call.onDrain(() => (this.large === undefined ? this.drained() : this.large.onDrain()));
  }

  get space(): KeySpace | undefined {
    return this.call.space;
  }

  private end(): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.service.streams.delete(this);
    this.server.metrics.store.watchStreams.value -= 1;
    this.progressTimer?.cancel();
    this.access.close();
    this.future?.close();
    this.large?.cancel();
    this.count(-this.bytes);
    this.server.watch.removeAll(this.watchers.values());
  }

  // ------------------------------------------------------------------------------------ requests

  onMessage(bytes: Uint8Array): void {
    let request: WatchRequest;
    try {
      request = decodeWatchRequest(bytes);
    } catch (error) {
      if (!(error instanceof ProtobufError)) throw error;
      this.end();
      this.server.metrics.server.streamFailures.of('watch', 'receive').value += 1;
      const words = 'grpc: failed to unmarshal the received message';
      this.call.finish(Code.internal, `${words}: ${error.message}`);
      return;
    }
    if (request.createRequest !== undefined) this.create(request.createRequest);
    else if (request.cancelRequest !== undefined) this.cancel(request.cancelRequest.watchId);
    else if (request.progressRequest !== undefined) this.progress();
    // Whoever does not read the answers need not be heard either.
    if (this.isFull) this.call.pause();
    else if (!this.service.turns.mayHear(this)) this.call.pause();
  }

  hearOn(): void {
    if (!this.isFull) this.call.resume();
  }

  onHalfClose(): void {}

  private create(request: WatchCreateRequest): void {
    if (this.hasEnded || !this.access.checkLogin()) return;
    const key = request.key === '' ? '\0' : request.key;
    const end = endOf(key, request.rangeEnd);
    const bytes = bytesOf({ key, end: end ?? '' });
    const refusal = this.refuse(request, end, bytes);
    if (this.needsLogin(refusal)) {
      this.fail(LOGIN_NEEDED);
      return;
    }
    if (refusal !== undefined || end === undefined) {
      const fields = { watchId: NO_WATCHER, created: true, canceled: true, cancelReason: refusal };
      this.tell(this.server.state.store.currentRevision, fields);
      return;
    }
    const id = request.watchId === 0n ? this.freeId() : request.watchId;
    this.trace(id, key, request);
    this.tell(this.server.state.store.currentRevision, { watchId: id, created: true });
    if (this.hasEnded) return;
    this.server.onLocalReader();
    const watcher = this.server.watch.add({
      id,
      sink: this,
      key,
      end,
      variant: variantOf(request) | (this.space === undefined ? 0 : WatchVariant.translated),
      startRevision: request.startRevision,
      isFragmented: request.fragment,
    });
    watcher.authRevision = authRevisionOf(this.server);
    this.watchers.set(id, watcher);
    const startRevision = request.startRevision || this.server.state.store.currentRevision;
    watcher.resumeRevision = startRevision;
    this.count(bytes);
    if (request.progressNotify) this.notify(watcher);
    if (!isAheadOfRaised(startRevision, this.server.state.store.currentRevision)) return;
    this.future ??= new FutureWatchers(this.server, (ahead) => this.cancelAsCompacted(ahead));
    this.future.add(watcher);
  }

  /** Clients read their keys again after this response. */
  private cancelAsCompacted(watcher: Watcher): void {
    this.server.watch.remove(watcher);
    this.deliverCompacted(watcher, this.server.state.store.compactRevision);
  }

  /** A stream with watchers stays open, because a client with a fixed token could not resume them. */
  private needsLogin(refusal: string | undefined): boolean {
    if (this.watchers.size > 0 || !STALE_TOKEN_REASONS.has(refusal)) return false;
    return this.service.staleTokens.expectsLogin(this.call);
  }

  private trace(id: bigint, key: string, request: WatchCreateRequest): void {
    const { trace } = this.call;
    if (trace === undefined) return;
    this.spans ??= new Map();
    this.spans.set(id, trace.begin('watch', watchAttributes(key, request)));
  }

  /** In etcd's order. The id -1 stands for "no watcher" in answers, so nobody gets it. */
  private refuse(
    request: WatchCreateRequest,
    end: string | undefined,
    bytes: number,
  ): string | undefined {
    if (request.startRevision < 0) return Errors.compacted.message;
    const refusal = this.authorize(request);
    if (refusal !== undefined) return asGoPrints(refusal);
    if (end === undefined) return EMPTY_RANGE;
    const { watchId } = request;
    if (watchId === NO_WATCHER || (watchId !== 0n && this.watchers.has(watchId))) {
      return DUPLICATE_ID;
    }
    const isTooMuch =
      this.service.watchersBytes + bytes > this.server.options.watchersBytes ||
      this.share?.fits(bytes) === false;
    return isTooMuch ? Errors.tooManyRequests.message : undefined;
  }

  private freeId(): bigint {
    while (this.watchers.has(this.nextId)) this.nextId++;
    return this.nextId++;
  }

  private count(bytes: number): void {
    this.bytes += bytes;
    this.service.watchersBytes += bytes;
    this.share?.add(bytes);
  }

  private cancel(id: bigint): void {
    const watcher = this.watchers.get(id);
    if (watcher === undefined) return;
    this.server.watch.remove(watcher);
    this.access.forget(watcher);
    this.future?.forget(watcher);
    this.watchers.delete(id);
    this.spans?.get(id)?.end();
    this.spans?.delete(id);
    this.quiet.delete(watcher);
    this.count(-bytesOf(watcher));
    this.tell(this.server.state.store.currentRevision, { watchId: id, canceled: true });
  }

  /** A new watcher needs a token that is valid now. From then on, the stream counts for its tenant. */
  private authorize({ key, rangeEnd }: WatchCreateRequest): EtcdError | undefined {
    const { auth, tenants } = this.server.state;
    if (!auth.isEnabled) return undefined;
    const who = identityOf(this.server, this.call);
    if (isEtcdError(who)) return who;
    const refusal = auth.keyRefusal(who, 'read', key || '\0', rangeEnd);
    if (refusal !== undefined) return refusal;
    const tenant = tenants.ofUser(who.username);
    if (isEtcdError(tenant)) return tenant;
    this.access.grant.bind();
    if (tenant !== undefined && this.share === undefined) {
      this.share = this.service.shareOf(tenant.dataPrefix);
      this.share.add(this.bytes);
    }
    return undefined;
  }

  deny(status: EtcdError, denied: readonly Watcher[]): void {
    if (status.code === Code.unavailable) this.sendFinalProgress();
    if (announcesDenial(this.call)) {
      const { currentRevision } = this.server.state.store;
      for (const { id: watchId } of denied)
        this.tell(currentRevision, { watchId, canceled: true, cancelReason: DENIED_REASON });
    }
    this.fail(status);
  }

  private fail(error: EtcdError): void {
    this.end();
    this.call.fail(error);
  }

  // ------------------------------------------------------------------------------------ progress

  /** Answered only if nobody lacks anything: no event up to this revision comes after it. */
  private progress(): void {
    const { checked } = this;
    if (!this.isUpToDate()) return;
    const revision = this.server.state.store.currentRevision;
    // A repeated request changes nothing for the watchers.
    if (this.checked !== checked)
      for (const watcher of this.watchers.values()) watcher.resumeRevision = revision + 1;
    this.tell(revision, { watchId: NO_WATCHER });
  }

  /** Looked up once while nothing changes: a client may ask as often as it likes. */
  private isUpToDate(): boolean {
    const { changeCount } = this.server.watch;
    const revision = this.server.state.store.currentRevision;
    const authRevision = authRevisionOf(this.server);
    const { checked } = this;
    if (
      checked.changeCount === changeCount &&
      checked.revision === revision &&
      checked.authRevision === authRevision
    ) {
      return checked.isUpToDate;
    }
    let count = 0;
    let isUpToDate = true;
    for (const watcher of this.watchers.values()) {
      // One that compaction has ended waits for nothing.
      if (watcher.isOver) continue;
      count++;
      isUpToDate = this.server.watch.isUpToDate(watcher) && this.access.allows(watcher);
      if (!isUpToDate) break;
    }
    this.checked = { changeCount, revision, authRevision, isUpToDate: isUpToDate && count > 0 };
    return this.checked.isUpToDate;
  }

  /**
   * An idle watcher that resumes from a compacted revision is canceled, although it has missed nothing.
   * Only such a watcher gets progress that it did not request: clients may expect events in each response.
   */
  sendFinalProgress(): void {
    const { compactRevision, currentRevision } = this.server.state.store;
    for (const watcher of this.watchers.values()) {
      if (watcher.isOver || watcher.resumeRevision >= compactRevision) continue;
      if (this.access.isPaused(watcher)) continue;
      const watchId = finalProgressId(watcher.id, this.watchers.size);
      if (this.server.watch.isUpToDate(watcher))
        this.sendProgress(watcher, currentRevision, watchId);
      // Its next event is waiting, as for a new login, and has not been compacted.
      else if (watcher.next >= compactRevision)
        this.sendProgress(watcher, compactRevision - 1, watchId);
    }
  }

  private sendProgress(watcher: Watcher, revision: Revision, watchId = watcher.id): void {
    watcher.resumeRevision = revision + 1;
    this.tell(revision, { watchId });
  }

  private notify(watcher: Watcher): void {
    this.quiet.set(watcher, true);
    if (this.progressTimer !== undefined) return;
    const { host, options } = this.server;
    const intervalMs = options.watchProgressIntervalMs;
    // Streams that began together do not speak together for ever.
    const delayMs = intervalMs + host.random.below(Math.max(1, Math.floor(intervalMs / 10)));
    const tick = (): void => {
      this.progressTimer = host.timers.after(delayMs, tick);
      this.notifyQuiet();
    };
    this.progressTimer = host.timers.after(delayMs, tick);
  }

  private notifyQuiet(): void {
    const revision = this.server.state.store.currentRevision;
    for (const [watcher, isQuiet] of this.quiet) {
      if (this.isFull) return;
      this.quiet.set(watcher, true);
      if (isQuiet && this.server.watch.isUpToDate(watcher) && this.access.allows(watcher)) {
        this.sendProgress(watcher, revision);
      }
    }
  }

  // ------------------------------------------------------------------------------------ output

  private tell(revision: Revision, fields: Partial<WatchResponse>): void {
    const message = controlMessage(this.server.header(revision), fields);
    if (this.held === undefined) this.sent(this.call.sendChunks(message));
    else this.held.push(message);
  }

  private sent(hasRoom: boolean): void {
    if (!hasRoom) this.isFull = true;
    // A message that no client could take has ended the call.
    else if (this.call.isOver()) this.end();
  }

  private drained(): void {
    this.isFull = false;
    this.call.resume();
    this.goOn();
  }

  private goOn(): void {
    if (this.stalled.length > 0) this.resume([]);
  }

  resume(parked: readonly Watcher[]): void {
    if (this.hasEnded) return;
    const stalled = this.stalled.splice(0).concat(parked);
    this.server.watch.resume(stalled.filter((watcher) => !this.access.parks(watcher)));
  }

  /** Of the stream, and of its connection, which many streams may share. A paused watcher has none. */
  hasRoom(watcher: Watcher): boolean {
    if (this.isFull || this.hasEnded) return false;
    if (!this.access.allows(watcher)) {
      this.access.onWithheld(watcher);
      return false;
    }
    // failpoint: beforeSendWatchResponse defers this.goOn()
    if (this.call.hasRoom()) return true;
    if (!this.isWaiting) {
      this.isWaiting = true;
      this.call.whenRoom(() => {
        this.isWaiting = false;
        this.goOn();
      });
    }
    return false;
  }

  isBusy(revision: Revision): boolean {
    return this.pace.isBusy(revision);
  }

  noteCatchUp(watcher: Watcher, workUnits: number): void {
    this.call.origin?.noteWork(watcher, workUnits);
  }

  /** HOT: bench/suites/watch. */
  deliver(watcher: Watcher, batch: EventBatch): void {
    if (this.hasEnded) return;
    this.pace.count();
    watcher.resumeRevision = lastRevisionOf(batch) + 1;
    this.service.events.value += batch.count;
    this.call.origin?.noteEvents(watcher, batch);
    const header = this.server.header(batch.headerRevision);
    if (this.quiet.size > 0 && this.quiet.has(watcher)) this.quiet.set(watcher, false);
    const message = this.service.messages.whole(header, watcher.id, batch);
    const bytesMax = this.server.options.requestBytesMax + GRPC_OVERHEAD_BYTES;
    const isWhole = !watcher.isFragmented || message.sizeBytes < bytesMax;
    if (batch.rest !== undefined) {
      const fragmenter = new Fragmenter(header, watcher.id, isWhole ? Infinity : bytesMax);
      if (isWhole && this.call.sendsTail) this.beginLarge().sendWhole(message.chunks, batch.rest);
      else this.beginLarge().sendInParts(fragmenter, batch.events, batch.rest);
      return;
    }
    if (isWhole || batch.events.length < 2) {
      this.sent(this.call.sendChunks(message.chunks));
      return;
    }
    for (const part of fragments(header, watcher.id, batch, bytesMax)) {
      this.sent(this.call.sendChunks(part.chunks));
    }
  }

  private beginLarge(): LargeRevision {
    const held: (readonly Uint8Array[])[] = [];
    this.held = held;
    this.isFull = true;
    this.large = new LargeRevision(this.call, {
      onAbort: () => this.fail(READ_TOO_SLOWLY),
      onSent: (hasRoom) => {
        this.large = undefined;
        this.held = undefined;
        this.isFull = false;
        this.sent(hasRoom);
        for (const message of held) this.sent(this.call.sendChunks(message));
        // The feed can be in the middle of a delivery, which a resumed request must not disturb.
        this.server.host.timers.endOfTurn(() => {
          if (!this.isFull && !this.hasEnded) this.drained();
        });
      },
    });
    return this.large;
  }

  /** The id stays taken until the client cancels it, as with etcd. */
  deliverCompacted(watcher: Watcher, compactRevision: Revision): void {
    this.quiet.delete(watcher);
    this.access.forget(watcher);
    this.tell(0, { watchId: watcher.id, canceled: true, compactRevision });
  }
}

function bytesOf({ key, end }: { readonly key: string; readonly end: string }): number {
  return WATCHER_OVERHEAD_BYTES + 2 * (key.length + end.length);
}

/** An error of gRPC inside a text. */
function asGoPrints({ code, message }: EtcdError): string {
  return `rpc error: code = ${codeName(code)} desc = ${message}`;
}

function variantOf(request: WatchCreateRequest): number {
  let variant = request.prevKv ? WatchVariant.prevKv : 0;
  for (const filter of request.filters) {
    if (filter === FilterType.noput) variant |= WatchVariant.noPut;
    else if (filter === FilterType.nodelete) variant |= WatchVariant.noDelete;
  }
  return variant;
}
