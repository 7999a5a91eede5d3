// One watch of the cluster for all clients that watch the same: each event comes once and goes to
// all of them.
//
// What always holds
// - `told` is the first revision whose events have not gone out here. Whoever takes part is told
//   everything from there on, and nothing before his own `next`: so nobody misses anything or hears
//   it twice, whenever he comes, moves over from another watch of the same keys, or leaves.
// - Who watches "from now on" has been told by the hub what now is, or opens a watch and hears it.
// - A client that does not read is left out, and comes back when it does.
// - A member that dies, or has lost its leader, is replaced by another; nobody notices.

import { NOT_SHAREABLE, SHARED_MARK } from '../api/methods/sharing.js';
import { EMPTY_BYTES } from '../base/bytes.js';
import { Code, Errors } from '../base/errors.js';
import { CLIENT_RETRY_PAUSE_MS, PROXY_PROGRESS_AGAIN_MS } from '../base/limits.js';
import type { Revision } from '../base/units.js';
import type { CallPort } from '../client/calls/call-port.js';
import { Watcher } from '../client/streams/watcher.js';
import type { TimerHandle } from '../host/host.js';
import type { EventBatch } from '../mvcc/watch/watch-events.js';
import type { GrpcStatus } from '../rpc/grpc/grpc-channel.js';
import { decodeResponseHeader, encodeResponseHeader } from '../wire/gen/etcdserverpb.js';
import { HAS_LEADER, type Metadata } from './caller-metadata.js';
import { batchOf, decodeUpstreamAnswer, type UpstreamAnswer } from './upstream-events.js';

/** What is watched; equal ones are one watch. */
export interface WatchedKeys {
  readonly key: string;
  readonly rangeEnd: string;
  readonly prevKv: boolean;
  readonly filters: readonly number[];
}

export type Refusal = Pick<UpstreamAnswer, 'compactRevision' | 'cancelReason'>;

/** A client's watch. */
export interface WatchReceiver {
  readonly watched: WatchedKeys;
  /** undefined: nobody in particular. */
  readonly caller: Metadata | undefined;
  /** It shares watches only with clients of the same token. */
  readonly isPrivate: boolean;
  /** The server has said so; it is asked before a watch of others is shared. */
  mayRead: boolean;
  /** It asked for what happens from now on: the answer to that says what now is. */
  readonly beginsNow: boolean;
  /** Its stream ends when no member has a leader. */
  readonly requiresLeader: boolean;
  /** The first revision that it wants to hear of; 0: from now on, and nobody has said what that is. */
  next: Revision;
  /** Where it takes part, or will. */
  place: SharedWatch | undefined;
  /** False: it is left out from here on, and joins again when there is. */
  hasRoom(): boolean;
  /** Events from `next` on will come. */
  onJoined(header: Uint8Array): void;
  onEvents(header: Uint8Array, batch: EventBatch): void;
  /** Nothing has happened for long; everything up to the header's revision was told. */
  onQuiet(header: Uint8Array, revision: Revision): void;
  /** The answer to its question: the same. Without a header it was not to be had. */
  onProgress(header: Uint8Array | undefined, revision: Revision): void;
  /** The last event: the server does not allow it, or what comes next was compacted. */
  onRefused(refusal: Refusal): void;
  /** The last event: what its whole stream ends with. */
  onFailed(status: GrpcStatus): void;
}

export type WatchOrigin = Pick<WatchReceiver, 'watched' | 'caller' | 'isPrivate'>;

/** The metadata of the calls that open or join a watch. */
export function metadataOf({ caller = [], isPrivate }: WatchOrigin): Metadata {
  return isPrivate ? caller : [...caller, SHARED_MARK];
}

/** Of the newest revision that any watch has told of. */
export interface NewestHeader {
  revision: Revision;
  bytes: Uint8Array;
}

export interface SharedWatchPorts {
  readonly port: CallPort;
  /** Of the namespace. */
  readonly prefix: string;
  readonly endpointCount: () => number;
  readonly newest: NewestHeader;
  /** So many clients have got a message that came once. */
  readonly shared: (clients: number) => void;
}

/** Who looks after all of them. */
export interface SharedWatchOwner {
  /** It has all that has happened until now, and may be one with another. */
  onLive(watch: SharedWatch): void;
  /** It is over; these go on otherwise. */
  onOver(watch: SharedWatch, left: readonly WatchReceiver[]): void;
}

export class SharedWatch {
  private readonly ports: SharedWatchPorts;
  private readonly owner: SharedWatchOwner;
  /** Who has opened it, and whose right to read the server judges. */
  private readonly first: WatchReceiver;
  /** A copy, because `first` may leave and become private. */
  readonly origin: WatchOrigin;
  private watcher: Watcher<UpstreamAnswer>;
  private readonly receivers = new Set<WatchReceiver>();
  /** Who waits for the answer about progress that is under way; undefined: there is none. */
  private asked: Set<WatchReceiver> | undefined = undefined;
  /** Who has asked since, and waits for the next one. */
  private asksNext = new Set<WatchReceiver>();
  told: Revision;
  isLive: boolean;
  /** Where the watch started, or where it last resumed ahead of the member. */
  private startRevision: Revision;
  private hasBegun = false;
  private header: Uint8Array = EMPTY_BYTES;
  private timer: TimerHandle | undefined = undefined;
  /** Members in a row that had no leader. */
  private leaderless = 0;
  private isOver = false;

  constructor(ports: SharedWatchPorts, owner: SharedWatchOwner, first: WatchReceiver) {
    this.ports = ports;
    this.owner = owner;
    this.first = first;
    this.origin = { watched: first.watched, caller: first.caller, isPrivate: first.isPrivate };
    this.told = first.next;
    this.startRevision = first.next;
    this.isLive = first.next === 0;
    this.receivers.add(first);
    first.place = this;
    this.watcher = this.open();
  }

  /** The last revision that has gone out here. `told` can be a start revision in the future. */
  get reached(): Revision {
    return Math.min(this.told - 1, this.ports.newest.revision);
  }

  receiversCount(): number {
    return this.receivers.size;
  }

  /** From `receiver.next` on, which is not behind `told`. */
  add(receiver: WatchReceiver): void {
    receiver.place = this;
    this.receivers.add(receiver);
    if (this.hasBegun) this.admit(receiver);
  }

  /** `receiver.onProgress` will tell how far this watch is. */
  ask(receiver: WatchReceiver): void {
    if (this.asked === undefined) this.askProgress(new Set([receiver]));
    else this.asksNext.add(receiver);
  }

  remove(receiver: WatchReceiver): void {
    receiver.place = undefined;
    if (this.receivers.delete(receiver)) receiver.next = Math.max(receiver.next, this.told);
    const hasAsked = this.asked?.delete(receiver) === true || this.asksNext.delete(receiver);
    if (hasAsked) receiver.onProgress(undefined, 0);
    if (this.receivers.size === 0) this.end([]);
  }

  /** All go on there: it is not ahead of this one. */
  moveTo(other: SharedWatch): void {
    for (const receiver of this.receivers) {
      receiver.next = Math.max(receiver.next, this.told);
      receiver.place = other;
      other.receivers.add(receiver);
    }
    this.receivers.clear();
    for (const receiver of this.takeAsking()) other.ask(receiver);
    this.end([]);
  }

  private takeAsking(): readonly WatchReceiver[] {
    const all = [...(this.asked ?? []), ...this.asksNext];
    this.asked?.clear();
    this.asksNext.clear();
    return all;
  }

  private end(left: readonly WatchReceiver[]): void {
    if (this.isOver) return;
    this.isOver = true;
    this.timer?.cancel();
    this.watcher.cancel();
    this.owner.onOver(this, left);
  }

  private open(): Watcher<UpstreamAnswer> {
    const { watched } = this.origin;
    const { port, prefix } = this.ports;
    const request = { ...watched, filters: [...watched.filters], startRevision: this.told };
    const options = { metadata: [...metadataOf(this.origin), HAS_LEADER] };
    return new Watcher(port, { ...request, progressNotify: true }, options, {
      decode: (message) => decodeUpstreamAnswer(message, prefix),
      onBegin: (revision, answer) => this.onBegin(revision, answer),
      onAgain: (answer) => {
        this.hearHeader(answer);
        this.onStream(answer, true);
      },
      onResponse: (answer) => this.onResponse(answer),
      onEnd: (status, answer) => this.onEnd(status, answer),
    });
  }

  // ------------------------------------------------------------------------------ from the server

  private hearHeader({ header, headerBytes }: UpstreamAnswer): void {
    const { newest } = this.ports;
    this.header = headerBytes;
    if (header === undefined || header.revision < newest.revision) return;
    newest.revision = header.revision;
    newest.bytes = headerBytes;
  }

  private onBegin(revision: Revision, answer: UpstreamAnswer): void {
    const isFirst = !this.hasBegun;
    this.hasBegun = true;
    this.leaderless = 0;
    this.hearHeader(answer);
    this.told = revision;
    if (isFirst) for (const receiver of [...this.receivers]) this.admit(receiver);
    if (!this.isOver) this.onStream(answer, !isFirst);
  }

  /**
   * When nothing lies between what the server has and what is wanted, all is told. Asked for
   * progress, the server would not say so before something is written.
   */
  private onStream({ header }: UpstreamAnswer, isResumed: boolean): void {
    if ((header?.revision ?? 0) >= this.told) {
      if (!this.isLive && this.asked === undefined) this.askProgress(new Set());
      return;
    }
    if (isResumed) this.startRevision = this.told;
    this.answerLocally();
    if (!this.isOver) this.becomeLive();
  }

  private answerLocally(): void {
    const asking = this.takeAsking();
    this.asked = undefined;
    this.timer?.cancel();
    const { reached } = this;
    for (const receiver of asking) receiver.onProgress(this.headerAt(reached), reached);
  }

  private becomeLive(): void {
    this.isLive = true;
    this.owner.onLive(this);
  }

  private admit(receiver: WatchReceiver): void {
    if (receiver.next === 0) receiver.next = this.told;
    const newest = this.ports.newest.revision;
    receiver.onJoined(this.headerAt(receiver.beginsNow ? receiver.next - 1 : newest));
  }

  /** What a member that has just this revision would say. */
  private headerAt(revision: Revision): Uint8Array {
    const header = decodeResponseHeader(this.header);
    if (header.revision === revision) return this.header;
    return encodeResponseHeader({ ...header, revision });
  }

  private onResponse(answer: UpstreamAnswer): void {
    this.hearHeader(answer);
    if (answer.events.length > 0) this.tell(answer);
    this.told = this.watcher.nextRevision;
    if (answer.events.length > 0) return;
    if (answer.watchId === -1n) this.onAnswer();
    else
      for (const receiver of [...this.receivers])
        receiver.onQuiet(this.header, answer.header?.revision ?? 0);
    if (!this.isOver) this.becomeLive();
  }

  private tell(answer: UpstreamAnswer): void {
    const batch = batchOf(answer);
    this.ports.shared(this.receivers.size);
    for (const receiver of this.receivers) {
      if (receiver.hasRoom()) receiver.onEvents(answer.headerBytes, batch);
      else this.remove(receiver);
    }
  }

  // ------------------------------------------------------------------------------------ progress

  private askProgress(asked: Set<WatchReceiver>): void {
    this.asked = asked;
    this.watcher.askProgress();
    this.askAgainLater();
  }

  /** A server that is behind with a watch does not answer. */
  private askAgainLater(): void {
    this.timer = this.ports.port.host.timers.after(PROXY_PROGRESS_AGAIN_MS, () => {
      // Nor does it answer before the start revision exists.
      if (this.isLive && this.told === this.startRevision) this.answerLocally();
      else {
        this.watcher.askProgressAgain();
        this.askAgainLater();
      }
    });
  }

  private onAnswer(): void {
    const { asked, asksNext, header, told } = this;
    if (asked === undefined) return;
    this.asked = undefined;
    this.timer?.cancel();
    if (asksNext.size > 0) {
      this.asksNext = new Set();
      this.askProgress(asksNext);
    }
    for (const receiver of asked) receiver.onProgress(header, told - 1);
  }

  // ------------------------------------------------------------------------------------- the end

  private onEnd(status: GrpcStatus, answer: UpstreamAnswer | undefined): void {
    if (status.code === Code.unavailable && status.message === Errors.noLeader.message) {
      this.onLeaderless(status);
      return;
    }
    for (const receiver of this.receivers) receiver.next = Math.max(receiver.next, this.told);
    const all = [...this.receivers];
    // After a restore, every revision that the receivers and the proxy have seen is invalid.
    const isRestored = status.code === Code.dataLoss;
    if (isRestored) this.ports.newest.revision = 0;
    // The receivers of a private watch have the same token.
    const isDenied = this.origin.isPrivate && status.code === Code.permissionDenied;
    const concernsAll = isRestored || isDenied || status.message === NOT_SHAREABLE.message;
    const lost = all.filter((receiver) => concernsAll || this.isLost(receiver, answer));
    for (const receiver of this.takeAsking()) receiver.onProgress(undefined, 0);
    for (const receiver of all) receiver.place = undefined;
    this.receivers.clear();
    this.end(all.filter((receiver) => !lost.includes(receiver)));
    for (const receiver of lost) {
      if (answer === undefined) receiver.onFailed(status);
      else receiver.onRefused(answer);
    }
  }

  /** Whom it concerns: who is too late, or who was refused. The others try for themselves. */
  private isLost(receiver: WatchReceiver, answer: UpstreamAnswer | undefined): boolean {
    const compacted = answer?.compactRevision ?? 0;
    if (compacted === 0) return receiver === this.first;
    // A watch that is not behind the compaction was ahead of a restored cluster.
    return this.told >= compacted || (receiver.next > 0 && receiver.next < compacted);
  }

  /** Another member may have one. Clients that want to know are told when none has. */
  private onLeaderless(status: GrpcStatus): void {
    this.leaderless += 1;
    if (this.leaderless >= this.ports.endpointCount()) {
      for (const receiver of [...this.receivers]) {
        if (receiver.requiresLeader) receiver.onFailed(status);
      }
    }
    if (this.isOver) return;
    this.timer?.cancel();
    this.timer = this.ports.port.host.timers.after(CLIENT_RETRY_PAUSE_MS, () => {
      this.watcher = this.open();
      if (this.asked === undefined) return;
      this.watcher.askProgress();
      this.askAgainLater();
    });
  }
}
