// Simulated holders of leases: each grants itself one, hangs a key on it, renews it in time for a
// while, and then forgets, comes too late, or gives it back. Everything that was asked and heard
// is noted for the judgement (lease-checker.ts).

import { Code } from '../../base/errors.js';
import type { Prng } from '../../host/prng.js';
import {
  decodeLeaseKeepAliveResponse,
  encodeLeaseGrantRequest,
  encodeLeaseKeepAliveRequest,
  encodeLeaseRevokeRequest,
  encodePutRequest,
  newPutRequest,
} from '../../wire/gen/etcdserverpb.js';
import type { DirectAnswer } from '../world/direct-call.js';
import type { LeaseCall, LeaseStory } from '../checkers/lease-checker.js';
import type { SimulatedMember } from '../simulated-member.js';
import type { World } from '../world/world.js';

export interface LeaseWorkloadOptions {
  readonly world: World;
  readonly prng: Prng;
  /** Any of them, if there are several. */
  readonly member: Pick<SimulatedMember, 'call'>;
  readonly holders: number;
  readonly ttlSecondsMin: number;
  readonly ttlSecondsMax: number;
}

const SECOND_US = 1_000_000;
const KEY_PREFIX = 'lease/';
const LATENCY_US_MAX = 2000;
/** A member that died answers nothing: its clients give up. */
const PATIENCE_US = 10 * SECOND_US;
const RETRY_US = 200_000;

export class LeaseWorkload {
  readonly leases: LeaseStory[] = [];
  private readonly options: LeaseWorkloadOptions;
  private readonly byKey = new Map<string, LeaseStory>();

  constructor(options: LeaseWorkloadOptions) {
    this.options = options;
  }

  start(): void {
    for (let i = 0; i < this.options.holders; i++) this.begin();
  }

  /** A deletion is visible; after a restart the log may show it again. */
  deleted(key: string): void {
    const lease = this.byKey.get(key);
    if (lease !== undefined) lease.goneUs ??= this.options.world.nowUs;
  }

  private begin(): void {
    const { world, prng, ttlSecondsMin, ttlSecondsMax } = this.options;
    world.after(prng.below(2 * SECOND_US), () => {
      const ttl = prng.between(ttlSecondsMin, ttlSecondsMax);
      const lease: LeaseStory = {
        id: BigInt(this.leases.length + 1),
        ttlUs: ttl * SECOND_US,
        calls: [],
        isAttached: false,
        revokeAskedUs: undefined,
        goneUs: undefined,
      };
      this.leases.push(lease);
      this.byKey.set(KEY_PREFIX + lease.id, lease);
      const call = this.note(lease);
      this.ask('Lease/LeaseGrant', encodeLeaseGrantRequest({ id: lease.id, ttl }), (answer) => {
        this.heard(call, answer?.code === Code.ok);
        if (answer?.code === Code.ok) this.attach(lease);
        else this.begin();
      });
    });
  }

  private attach(lease: LeaseStory): void {
    const request = newPutRequest({ key: KEY_PREFIX + lease.id, lease: lease.id });
    this.ask('KV/Put', encodePutRequest(request), (answer) => {
      lease.isAttached = answer?.code === Code.ok;
      this.hold(lease);
    });
  }

  /** Until its holder has had enough, in one way or another. */
  private hold(lease: LeaseStory): void {
    const { world, prng } = this.options;
    const die = prng.below(100);
    if (die < 12) this.begin();
    else if (die < 18) this.giveBack(lease);
    else {
      // Most come in time, some at the last moment or a little too late.
      const isLate = die < 30;
      const share = isLate ? prng.between(95, 110) : prng.between(5, 80);
      world.after((lease.ttlUs * share) / 100, () => this.renew(lease));
    }
  }

  private renew(lease: LeaseStory): void {
    const call = this.note(lease);
    const request = encodeLeaseKeepAliveRequest({ id: lease.id });
    this.ask('Lease/LeaseKeepAlive', request, (answer) => {
      const isAnswered = answer?.code === Code.ok;
      const isAlive = isAnswered && decodeLeaseKeepAliveResponse(answer.bytes).ttl > 0;
      if (isAnswered) this.heard(call, isAlive);
      if (isAnswered && !isAlive) this.begin();
      else this.hold(lease);
    });
  }

  private giveBack(lease: LeaseStory): void {
    lease.revokeAskedUs = this.options.world.nowUs;
    this.ask('Lease/LeaseRevoke', encodeLeaseRevokeRequest({ id: lease.id }), () => this.begin());
  }

  private note(lease: LeaseStory): LeaseCall {
    const { nowUs } = this.options.world;
    const call: LeaseCall = { askedUs: nowUs, answeredUs: undefined, isAlive: false };
    lease.calls.push(call);
    return call;
  }

  private heard(call: LeaseCall, isAlive: boolean): void {
    call.answeredUs = this.options.world.nowUs;
    call.isAlive = isAlive;
  }

  /** undefined: no answer came. Who finds nobody serving asks again. */
  private ask(
    method: string,
    bytes: Uint8Array,
    done: (answer: DirectAnswer | undefined) => void,
  ): void {
    const { world, prng, member } = this.options;
    const path = `/etcdserverpb.${method}`;
    let isOver = false;
    const end = (answer: DirectAnswer | undefined): void => {
      if (isOver) return;
      isOver = true;
      patience.isCancelled = true;
      done(answer);
    };
    const patience = world.after(PATIENCE_US, () => end(undefined));
    const send = (): void => {
      if (isOver) return;
      const call = { path, bytes, timeoutMs: PATIENCE_US / 1000 };
      const request = member.call(call, (answer) => {
        world.after(prng.below(LATENCY_US_MAX), () => end(answer));
      });
      if (request === undefined) world.after(RETRY_US, send);
    };
    world.after(prng.below(LATENCY_US_MAX), send);
  }
}
