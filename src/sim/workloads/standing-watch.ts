// A user's watch that stays open until its member ends it, so that most removals of access meet one,
// also on a member that is partitioned and later receives a snapshot.
// checkers/access-rules.ts checks its permissions, and its own checker the order across each pause.

import type { Prng } from '../../host/prng.js';
import {
  decodeWatchResponse,
  encodeWatchRequest,
  newWatchCreateRequest,
  newWatchProgressRequest,
  newWatchRequest,
} from '../../wire/gen/etcdserverpb.js';
import { watchMethods } from '../../wire/gen/methods.js';
import { type Published, WatchChecker } from '../checkers/watch-checker.js';
import type { MemberStream } from '../simulated-member.js';
import type { World } from '../world/world.js';
import type { AccountClient } from './account.js';

/** In violations. The other watchers count from 1. */
const NAME = 'watcher 0';
const STEP_US_MAX = 600_000;
const PROGRESS = encodeWatchRequest(
  newWatchRequest({ progressRequest: newWatchProgressRequest() }),
);

interface Ports {
  readonly world: World;
  readonly prng: Prng;
  readonly openStream: (path: string, token?: string) => MemberStream | undefined;
  readonly history: Published;
  readonly key: () => string;
}

export class StandingWatch {
  isStopped = false;
  private readonly ports: Ports;
  private readonly account: AccountClient;
  private checker: WatchChecker | undefined;
  private stream: MemberStream | undefined;

  constructor(ports: Ports, account: AccountClient) {
    this.ports = ports;
    this.account = account;
  }

  step(): void {
    if (this.isStopped) return;
    if (this.stream === undefined || !this.read(this.stream)) this.open();
    this.ports.world.after(1 + this.ports.prng.below(STEP_US_MAX), () => this.step());
  }

  /** Returns whether the watcher continues. */
  private read(stream: MemberStream): boolean {
    for (const bytes of stream.take()) {
      const response = decodeWatchResponse(bytes);
      // This logs in if the token was rejected.
      if (!this.account.isRefused(response.cancelReason)) this.checker?.take(response);
      if (response.canceled) return false;
    }
    if (!stream.isOpen()) return false;
    if (this.ports.prng.chance(1, 4)) stream.request(PROGRESS);
    return true;
  }

  private open(): void {
    const { openStream, key, history } = this.ports;
    const [first, last] = [key(), key()].sort();
    const createRequest = newWatchCreateRequest({ key: first, rangeEnd: `${last}\0` });
    this.checker = new WatchChecker(NAME, { from: first, end: createRequest.rangeEnd }, history);
    this.stream?.cancel();
    this.stream = openStream(watchMethods.watch.path, this.account.token);
    this.stream?.request(encodeWatchRequest(newWatchRequest({ createRequest })));
  }
}
