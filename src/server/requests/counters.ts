// Atomic increments, batched per key into compare-and-swap transactions.
//
// Invariants
// - A member has at most one swap in flight per key. It reads the local value without a barrier,
//   because the comparison rejects a stale read.
// - A batch is proposed again only after its entry was applied without effect. Any other error may
//   hide a commit, and goes to the callers.
// - A batch may mix users. Each is authorized at one auth revision, and the entry carries that
//   revision, so it has no effect if permissions change before it is applied.
// - An increment is rejected only on state that is at least as new as the request.
//
// The leader learns of each commit first and would win every race. To prevent starvation, each member
// follows the failed swaps in the log, and lets their proposers go first in that order. This affects
// only fairness: a member that does not use its slot is skipped after a timeout.

import { type Identity, NOBODY } from '../../auth/identity.js';
import { fail } from '../../base/assert.js';
import { addToCounter, parseCounter } from '../../base/counter-value.js';
import { Code, type EtcdError, Errors, etcdError, isEtcdError } from '../../base/errors.js';
import { FairQueue, type Place } from '../../base/queues/fair-queue.js';
import type { MemberId, Revision } from '../../base/units.js';
import { type MemberOptions, requestTimeoutMs } from '../../config/member-options.js';
import type { Host, TimerHandle } from '../../host/host.js';
import { runningClock } from '../../host/running-clock.js';
import { counterSwap, swappedKey } from '../../wire/counter-swap.js';
import { encodeTxnRequest, type TxnRequest } from '../../wire/gen/etcdserverpb.js';
import { decodeKeyValue } from '../../wire/gen/mvccpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import type { MemberMetrics } from '../metrics/metrics.js';
import type { Answer, Outcome } from '../state/applied.js';
import type { State } from '../state/state.js';
import type { Proposal, ProposalCaller } from './propose.js';
import type { ReadAnswer } from './read.js';
import { ABANDONED } from './write-admission.js';
import type { WriteCaller } from './write-queue.js';

/** A counter remembers the members that contend for it for this long after its last use. */
const COUNTER_IDLE_MS = 500;
/** The increments of one swap are answered in one event-loop iteration. */
const SWAP_INCREMENTS_MAX = 20_000;

export interface Increment extends Pick<WriteCaller, 'source' | 'share'> {
  readonly delta: bigint;
  readonly deadlineUs: number;
  isCancelled(): boolean;
  /** The caller, if it may read and write the key in the current state. */
  authorize(): Identity | EtcdError;
  done(result: { readonly value: bigint; readonly revision: Revision } | EtcdError): void;
}

interface CounterServer {
  readonly host: Host;
  readonly options: MemberOptions;
  readonly metrics: MemberMetrics;
  readonly localId: MemberId;
  readonly state: State;
  isRunning(): boolean;
  read(answer: ReadAnswer): void;
  write(request: Proposal, answer: Answer, caller: ProposalCaller): void;
}

interface Queued {
  readonly increment: Increment;
  readonly expiryUs: number;
  /** A read barrier has passed since it arrived. */
  isSynced: boolean;
}

const NOT_APPLIED = etcdError(
  Code.aborted,
  'etcdserver: the increment timed out behind other writes to the key and was not applied',
);
/** After these, the increments that are still awaited join the next swap. */
const WITHOUT_EFFECT: readonly Outcome[] = [Errors.authOldRevision, Errors.userEmpty, ABANDONED];
/** A slot lasts this many of the member's own round trips, and at least one heartbeat. */
const SLOT_ROUND_TRIPS = 3;
const SLOT_HEARTBEATS_MAX = 5;

export class Counters {
  private readonly server: CounterServer;
  private readonly queues = new Map<string, CounterQueue>();

  constructor(server: CounterServer) {
    this.server = server;
  }

  /** `done` does not run if the increment is canceled while it waits for a swap. */
  increment(key: string, increment: Increment): Place {
    const queue = this.queues.get(key) ?? new CounterQueue(this.server, key);
    this.queues.set(key, queue);
    return queue.add(increment);
  }

  /** The queue that wants the outcome of this committed transaction, whoever proposed it. */
  observerOf(txn: TxnRequest): CounterQueue | undefined {
    return this.queues.size === 0 ? undefined : this.queues.get(swappedKey(txn) ?? '');
  }

  /** Called by the member's ticker. */
  expire(nowUs: number): void {
    for (const [key, queue] of this.queues) if (queue.isIdle(nowUs)) this.queues.delete(key);
  }
}

class CounterQueue {
  private readonly server: CounterServer;
  private readonly key: string;
  /** By tenant and connection. */
  private readonly waiting = new FairQueue<Queued>();
  /** Those of a swap that had no effect. */
  private retries: readonly Queued[] = [];
  /** A flush is scheduled, or a barrier or a swap is in flight. */
  private isBusy = false;
  /** Members whose last swap failed, in log order, by the 16 bits that request IDs have of them. */
  private contenders: bigint[] = [];
  private slotTimer: TimerHandle | undefined;
  private roundTripMs = 0;
  private usedUs = 0;

  constructor(server: CounterServer, key: string) {
    this.server = server;
    this.key = key;
  }

  add(increment: Increment): Place {
    const { host, options } = this.server;
    this.usedUs = host.clock.monotonicUs();
    const expiryUs = runningClock(host).at(this.usedUs) + requestTimeoutMs(options) * 1000;
    const line = this.waiting.group(increment.share).group(increment.source);
    const place = line.enter({ increment, expiryUs, isSynced: false });
    this.schedule();
    return place;
  }

  isIdle(nowUs: number): boolean {
    return !this.isBusy && this.isEmpty() && nowUs > this.usedUs + COUNTER_IDLE_MS * 1000;
  }

  private isEmpty(): boolean {
    return this.waiting.size + this.retries.length === 0;
  }

  observe(requestId: bigint, outcome: Outcome): void {
    const member = requestId >> 48n;
    if (outcome.kind !== 'txn' || outcome.succeeded) this.endSlot(member);
    else if (!this.contenders.includes(member)) this.contenders.push(member);
  }

  private endSlot(member: bigint): void {
    if (member === this.contenders[0]) {
      this.slotTimer?.cancel();
      this.slotTimer = undefined;
    }
    this.contenders = this.contenders.filter((other) => other !== member);
    this.schedule();
  }

  private schedule(): void {
    if (this.isBusy || this.isEmpty()) return;
    this.isBusy = true;
    this.server.host.timers.endOfTurn(() => {
      if (!this.server.isRunning()) this.reject(this.take(Infinity), Errors.stopped);
      else if (this.claimSlot()) this.flush(this.takeBatch());
      else this.isBusy = false;
    });
  }

  /** False: another member goes first, and `endSlot` will follow. */
  private claimSlot(): boolean {
    const { host, options, localId } = this.server;
    const self = BigInt.asUintN(16, localId);
    const [first = self] = this.contenders;
    if (first === self) return true;
    if (!this.contenders.includes(self)) this.contenders.push(self);
    const wantedMs = Math.max(options.heartbeatIntervalMs, SLOT_ROUND_TRIPS * this.roundTripMs);
    const slotMs = Math.min(wantedMs, SLOT_HEARTBEATS_MAX * options.heartbeatIntervalMs);
    this.slotTimer ??= host.timers.after(slotMs, () => this.endSlot(first));
    return false;
  }

  private take(countMax: number): Queued[] {
    const taken = [...this.retries];
    this.retries = [];
    while (taken.length < countMax && this.waiting.size > 0)
      taken.push(this.waiting.take() as Queued);
    return taken;
  }

  private takeBatch(): Queued[] {
    const nowUs = runningClock(this.server.host).monotonicUs();
    const batch: Queued[] = [];
    for (const queued of this.take(SWAP_INCREMENTS_MAX)) {
      const { increment, expiryUs } = queued;
      if (increment.isCancelled() || expiryUs <= nowUs) increment.done(NOT_APPLIED);
      else batch.push(queued);
    }
    return batch;
  }

  private flush(batch: readonly Queued[]): void {
    const { store, auth } = this.server.state;
    const record = store.readKey(this.key, 0);
    const stored = record && decodeKeyValue(record);
    let total = parseCounter(stored?.value);
    let author: Identity | undefined;
    const results: (bigint | EtcdError)[] = [];
    for (const { increment } of batch) {
      const who = increment.authorize();
      const result = isEtcdError(who) ? who : addToCounter(total, increment.delta);
      results.push(result);
      if (isEtcdError(who) || isEtcdError(result)) continue;
      total = result;
      author ??= auth.isEnabled ? { username: who.username, authRevision: auth.revision } : NOBODY;
    }
    const respond = (revision: Revision): void => {
      for (const [i, value] of results.entries()) {
        batch[i].increment.done(isEtcdError(value) ? value : { value, revision });
      }
      this.resume([]);
    };
    if (author !== undefined && !isEtcdError(total)) {
      // A successful swap also proves that the rejections in its batch were based on current state.
      this.propose(batch, counterSwap(this.key, stored?.modRevision ?? 0, total), author, respond);
    } else if (batch.every(({ isSynced }) => isSynced)) respond(store.currentRevision);
    else this.sync(batch);
  }

  private sync(batch: readonly Queued[]): void {
    this.server.read((error) => {
      if (error !== undefined) return this.reject(batch, error);
      for (const queued of batch) queued.isSynced = true;
      this.flush(batch);
    });
  }

  private propose(
    batch: readonly Queued[],
    swap: TxnRequest,
    author: Identity,
    respond: (revision: Revision) => void,
  ): void {
    const { host, metrics } = this.server;
    const startUs = host.clock.monotonicUs();
    const deadlineUs = batch.reduce((us, { increment }) => Math.max(us, increment.deadlineUs), 0);
    const bytes = encodeTxnRequest(swap);
    const onOutcome: Answer = (outcome) => {
      this.usedUs = host.clock.monotonicUs();
      this.roundTripMs = Math.ceil((this.usedUs - startUs) / 1000);
      if (WITHOUT_EFFECT.includes(outcome)) this.resume(batch);
      else if (isEtcdError(outcome)) {
        metrics.counterSwaps.of('error').value += 1;
        this.reject(batch, outcome);
      } else {
        if (outcome.kind !== 'txn') fail('a transaction must return a transaction result');
        metrics.counterSwaps.of(outcome.succeeded ? 'success' : 'conflict').value += 1;
        if (outcome.succeeded) respond(outcome.revision);
        else this.resume(batch);
      }
    };
    const isAbandoned = (): boolean => batch.some(({ increment }) => increment.isCancelled());
    const proposal = { kind: RequestKind.txn, bytes, author, deadlineUs };
    const { source, share } = batch[0].increment;
    // Other clients may wait for this key, so the swap does not follow its connection's puts.
    this.server.write(proposal, onOutcome, { isAbandoned, source, share, line: 'counters' });
  }

  private reject(batch: readonly Queued[], error: EtcdError): void {
    for (const { increment } of batch) increment.done(error);
    this.resume([]);
  }

  private resume(retries: readonly Queued[]): void {
    this.retries = retries;
    this.isBusy = false;
    this.schedule();
  }
}
