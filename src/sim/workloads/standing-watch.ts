// A user's watch that stays open until its member ends it, so that most removals of access meet one,
// also on a member that is partitioned and later receives a snapshot. checkers/access-rules.ts checks it.

import type { Prng } from '../../host/prng.js';
import {
  decodeWatchResponse,
  encodeWatchRequest,
  newWatchCreateRequest,
  newWatchRequest,
} from '../../wire/gen/etcdserverpb.js';
import { watchMethods } from '../../wire/gen/methods.js';
import type { MemberStream } from '../simulated-member.js';
import type { World } from '../world/world.js';
import type { AccountClient } from './account.js';

const STEP_US_MAX = 600_000;

interface Ports {
  readonly world: World;
  readonly prng: Prng;
  readonly openStream: (path: string, token?: string) => MemberStream | undefined;
  readonly key: () => string;
}

export class StandingWatch {
  isStopped = false;
  private readonly ports: Ports;
  private readonly account: AccountClient;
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
    const last = stream.take().at(-1);
    const response = last && decodeWatchResponse(last);
    // This logs in if the token was rejected.
    if (response?.canceled) this.account.isRefused(response.cancelReason);
    return stream.isOpen() && response?.canceled !== true;
  }

  private open(): void {
    const { openStream, key } = this.ports;
    const [first, last] = [key(), key()].sort();
    const createRequest = newWatchCreateRequest({ key: first, rangeEnd: `${last}\0` });
    this.stream?.cancel();
    this.stream = openStream(watchMethods.watch.path, this.account.token);
    this.stream?.request(encodeWatchRequest(newWatchRequest({ createRequest })));
  }
}
