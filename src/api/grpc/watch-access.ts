// Decides which watchers of one stream may receive events after a change of users or roles.
//
// A watcher without its permission is paused: it receives neither events nor progress. If the
// permission returns within `PAUSE_MS_MAX`, the watcher catches up from the store. Otherwise the
// stream ends. A stream whose login is no longer valid ends without a pause.

import { Code, type EtcdError, Errors, etcdError } from '../../base/errors.js';
import type { TimerHandle } from '../../host/host.js';
import { rangeEndOf, type Watcher, WatchVariant } from '../../mvcc/watch/watchers.js';
import type { ServerCall } from '../../rpc/server-call.js';
import { SHARED_MARK } from '../methods/sharing.js';
import type { MemberView } from '../server-views.js';
import { CallGrant } from './call-grant.js';
import { rechecksOpenCalls } from './callers.js';
import { denialStatus } from './watch-messages.js';

/** Outlasts a script that revokes a permission and grants it again. */
const PAUSE_MS_MAX = 10_000;
/** Only after this code does clientv3 log in again and resume its watchers. */
export const LOGIN_NEEDED = etcdError(
  Code.unavailable,
  'etcdserver: the credentials of this watch stream are no longer valid; log in and open it again',
);

export interface GuardedStream {
  readonly call: ServerCall;
  readonly watchers: ReadonlyMap<bigint, Watcher>;
  /** Returns these and the other stalled watchers to the feed, unless `parks` keeps them. */
  resume(parked: readonly Watcher[]): void;
  /** Ends the stream. Its client cannot resume the `denied` watchers. */
  deny(status: EtcdError, denied: readonly Watcher[]): void;
}

/** 0 without authentication. */
export function authRevisionOf({ state: { auth } }: MemberView): number {
  return auth.isEnabled ? auth.revision : 0;
}

export class WatchAccess {
  readonly grant: CallGrant;
  private readonly server: MemberView;
  private readonly stream: GuardedStream;
  /** The time in microseconds at which each pause ends, earliest first. */
  private paused: Map<Watcher, number> | undefined;
  /** Paused watchers that have missed an event, and have therefore left the feed. */
  private readonly parked: Watcher[] = [];
  private timer: TimerHandle | undefined;

  constructor(server: MemberView, stream: GuardedStream) {
    this.server = server;
    this.stream = stream;
    this.grant = new CallGrant(server, stream.call);
  }

  /** HOT: bench/suites/watch. It never ends the stream, because the feed calls it in a delivery. */
  allows(watcher: Watcher): boolean {
    if (watcher.authRevision === authRevisionOf(this.server)) return true;
    return this.endReason() === undefined && this.authorize(watcher) === 'allowed';
  }

  /**
   * A lock's holder watches only for the deletion of its key, and the next holder does not wait for it.
   * So the pause of such a watcher ends with its first withheld event.
   */
  onWithheld(watcher: Watcher): void {
    if (watcher.end !== '' || (watcher.variant & WatchVariant.noPut) === 0) return;
    // The inner watches of the Lock and Election services belong to waiters.
    if (this.stream.call.peer.identify !== undefined) return;
    this.server.host.timers.endOfTurn(() => {
      if (this.isPaused(watcher)) this.denyPaused();
    });
  }

  isPaused(watcher: Watcher): boolean {
    return this.paused?.has(watcher) === true;
  }

  /** Keeps a stalled watcher out of the feed until the next review, unless it is allowed. */
  parks(watcher: Watcher): boolean {
    if (watcher.isOver || this.allows(watcher)) return false;
    this.parked.push(watcher);
    return true;
  }

  forget(watcher: Watcher): void {
    this.paused?.delete(watcher);
  }

  close(): void {
    this.timer?.cancel();
    this.paused = undefined;
  }

  /** Returns false if it has ended the stream. */
  checkLogin(): boolean {
    const reason = this.endReason();
    if (reason === undefined) return true;
    this.stream.deny(reason, reason === Errors.permissionDenied ? this.liveWatchers() : []);
    return false;
  }

  /** Call it after each change of users or roles, outside a delivery. */
  review(): void {
    if (!this.checkLogin()) return;
    for (const watcher of this.liveWatchers()) {
      if (this.authorize(watcher) !== 'login needed') continue;
      this.stream.deny(LOGIN_NEEDED, []);
      return;
    }
    this.stream.resume(this.parked.splice(0));
  }

  /** A compacted watcher keeps its ID on the stream, but needs no permission. */
  private liveWatchers(): Watcher[] {
    return [...this.stream.watchers.values()].filter((watcher) => !watcher.isOver);
  }

  private endReason(): EtcdError | undefined {
    const { call, watchers } = this.stream;
    // The user's writes no longer reach these watchers.
    if (watchers.size > 0 && this.grant.hasJoinedTenant()) return Errors.permissionDenied;
    // A proxy may have shared this stream among several users before the checks began.
    const isShared = rechecksOpenCalls(this.server) && call.metadata(SHARED_MARK[0]) !== undefined;
    const reason = this.grant.endReason();
    return isShared || reason === Errors.invalidAuthToken ? LOGIN_NEEDED : reason;
  }

  private authorize(watcher: Watcher): 'allowed' | 'paused' | 'login needed' {
    const refusal = this.grant.keyRefusal('read', watcher.key, rangeEndOf(watcher));
    if (refusal === undefined) {
      watcher.authRevision = authRevisionOf(this.server);
      this.forget(watcher);
      return 'allowed';
    }
    // Its client may have a password, for which it got no token while authentication was off.
    if (watcher.authRevision === 0 || refusal !== Errors.permissionDenied) return 'login needed';
    if (!this.isPaused(watcher)) this.pause(watcher);
    return 'paused';
  }

  private pause(watcher: Watcher): void {
    this.paused ??= new Map();
    this.paused.set(watcher, this.server.host.clock.monotonicUs() + PAUSE_MS_MAX * 1000);
    this.expireAfter(PAUSE_MS_MAX);
  }

  private expireAfter(delayMs: number): void {
    const { server } = this;
    this.timer ??= server.host.timers.after(delayMs, () => {
      // This member may not have applied a grant that was made in time.
      if (server.isRunning()) server.read(() => this.expire());
    });
  }

  private expire(): void {
    if (this.paused === undefined || !this.server.isRunning()) return;
    this.review();
    this.timer = undefined;
    const [firstEndUs] = this.paused?.values() ?? [];
    if (firstEndUs === undefined) return;
    const leftMs = (firstEndUs - this.server.host.clock.monotonicUs()) / 1000;
    if (leftMs > 0) this.expireAfter(Math.ceil(leftMs));
    else this.denyPaused();
  }

  private denyPaused(): void {
    const denied = [...(this.paused?.keys() ?? [])];
    this.stream.deny(denialStatus(this.liveWatchers().length - denied.length), denied);
  }
}
