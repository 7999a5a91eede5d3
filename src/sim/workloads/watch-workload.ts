// Clients that watch while a member lives and dies: each follows some keys through one stream after
// the other, going on from the revision behind the last it has seen.
//
// Half of them stay with a member for its life, as most real ones do. Now and then one does not
// read for a while, breaks off, goes on from a later revision (one that is still to come, mostly),
// or asks how far the member is. When the member is back from a fault, most of them come in the
// same moment. What they get goes to their checkers at once; after the calm all must have come so
// far as the member.

import type { Prng } from '../../host/prng.js';
import {
  decodeWatchResponse,
  encodeWatchRequest,
  newWatchCreateRequest,
  newWatchProgressRequest,
  newWatchRequest,
} from '../../wire/gen/etcdserverpb.js';
import type { AccountClient } from './account.js';
import { StandingWatch } from './standing-watch.js';
import type { History } from '../checkers/history.js';
import type { MemberStream } from '../simulated-member.js';
import { WatchChecker, type WatchedKeys } from '../checkers/watch-checker.js';
import type { World } from '../world/world.js';

const WATCHERS = 4;
const STANDING_WATCHES_PER_USER = 3;
const LAST_KEY = '\xff';
const STEP_US_MAX = 400_000;
/** Long enough for a full stream and for compactions to pass by. */
const SLEEP_US_MAX = 20_000_000;
/** One stream in so many begins at a revision that may not be there yet. */
const AHEAD_ONE_IN = 6;
const AHEAD_REVISIONS_MAX = 40;
/** One stream in so many is opened as somebody who may be refused. */
const OTHERS_ONE_IN = 4;

export interface WatchWorkloadOptions {
  readonly world: World;
  readonly prng: Prng;
  /** Of some member; undefined: nobody serves. */
  readonly openStream: (path: string, token?: string) => MemberStream | undefined;
  /** As whom they watch: the first may see everything. Not given: nobody asks. */
  readonly accounts?: readonly AccountClient[];
  readonly history: History;
  /** Half of them are told from time to time how far the member is. */
  readonly areNotified?: boolean;
  /** A key that the other clients write. */
  readonly key: () => string;
}

export class WatchWorkload {
  private readonly options: WatchWorkloadOptions;
  private readonly watchers: Follower[] = [];
  private readonly standing: StandingWatch[];

  constructor(options: WatchWorkloadOptions) {
    this.options = options;
    const users = options.accounts?.slice(1) ?? [];
    this.standing = users.flatMap((user) =>
      Array.from({ length: STANDING_WATCHES_PER_USER }, () => new StandingWatch(options, user)),
    );
  }

  start(): void {
    for (let i = 1; i <= WATCHERS; i++) {
      const follower = new Follower(this.options, `watcher ${i}`);
      this.watchers.push(follower);
      follower.step();
    }
    for (const watch of this.standing) watch.step();
  }

  /** The member serves again. */
  memberIsBack(): void {
    for (const watcher of this.watchers) {
      if (this.options.prng.chance(3, 4)) watcher.comeBack();
    }
  }

  /** From now on all read, and nobody breaks off. */
  calm(): void {
    for (const watcher of this.watchers) watcher.isCalm = true;
    for (const watch of this.standing) watch.isStopped = true;
  }

  /** Everybody has seen all that was published. */
  isLevel(): boolean {
    const newest = this.options.history.published.size + 1;
    return this.watchers.every((watcher) => (watcher.checker.covered ?? 0) >= newest);
  }

  get events(): number {
    return this.watchers.reduce((sum, watcher) => sum + watcher.checker.events, 0);
  }
}

class Follower {
  isCalm = false;
  readonly checker: WatchChecker;
  private readonly options: WatchWorkloadOptions;
  private readonly keys: WatchedKeys;
  private stream: MemberStream | undefined;
  /** Who has opened it. */
  private account: AccountClient | undefined;
  /** It stays with its member as long as that lets it, also when the member hears nobody. */
  private readonly isFaithful: boolean;

  constructor(options: WatchWorkloadOptions, name: string) {
    const { prng, history, key } = options;
    this.options = options;
    // Half of them everything, half of them what lies between two keys.
    const [from = '', end = ''] = prng.chance(1, 2) ? ['\0', LAST_KEY] : [key(), key()].sort();
    this.keys = { from, end: end > from ? end : LAST_KEY };
    this.checker = new WatchChecker(name, this.keys, history);
    this.isFaithful = prng.chance(1, 2);
  }

  step(): void {
    const { world, prng } = this.options;
    const chance = this.isCalm ? 0 : prng.below(100);
    let pauseUs = prng.below(STEP_US_MAX);
    if (this.stream === undefined) this.open();
    else if (chance < 85) this.read(this.stream);
    else if (chance < 92) pauseUs = prng.below(SLEEP_US_MAX);
    else if (this.isFaithful) this.read(this.stream);
    else this.breakOff(this.stream);
    world.after(pauseUs + 1, () => this.step());
  }

  comeBack(): void {
    // What the old stream has brought is still there to be read.
    if (this.stream !== undefined) this.read(this.stream);
    if (this.stream === undefined) this.open();
  }

  private open(): void {
    const { openStream, prng } = this.options;
    this.account = this.whoWatches();
    this.stream = openStream('/etcdserverpb.Watch/Watch', this.account?.token);
    if (this.stream === undefined) return;
    const isAhead = !this.isCalm && prng.chance(1, AHEAD_ONE_IN);
    if (isAhead) this.checker.skip(prng.between(1, AHEAD_REVISIONS_MAX));
    const { covered } = this.checker;
    const createRequest = newWatchCreateRequest({
      key: this.keys.from,
      rangeEnd: this.keys.end,
      startRevision: covered === undefined ? 0 : covered + 1,
      prevKv: prng.chance(1, 3),
      progressNotify: this.options.areNotified === true && prng.chance(1, 2),
    });
    this.stream.request(encodeWatchRequest(newWatchRequest({ createRequest })));
  }

  private whoWatches(): AccountClient | undefined {
    const { accounts, prng } = this.options;
    if (accounts === undefined) return undefined;
    const isRoot = this.isCalm || !prng.chance(1, OTHERS_ONE_IN);
    return accounts[isRoot ? 0 : prng.below(accounts.length)];
  }

  private read(stream: MemberStream): void {
    const isOpen = stream.isOpen();
    for (const bytes of stream.take()) {
      const response = decodeWatchResponse(bytes);
      // Whether rightly, others judge: access-rules.ts.
      const isRefused = this.account?.isRefused(response.cancelReason) === true;
      if (!isRefused) this.checker.take(response);
      // Sent away: the next stream goes on behind the compaction.
      if (response.canceled) this.stream = undefined;
    }
    if (!isOpen) this.stream = undefined;
    if (this.stream === undefined) stream.cancel();
    else if (this.isCalm || this.options.prng.chance(1, 8)) this.askProgress(stream);
  }

  private askProgress(stream: MemberStream): void {
    const progressRequest = newWatchProgressRequest();
    stream.request(encodeWatchRequest(newWatchRequest({ progressRequest })));
  }

  /** What lies unread is lost, and comes again. */
  private breakOff(stream: MemberStream): void {
    stream.cancel();
    this.stream = undefined;
  }
}
