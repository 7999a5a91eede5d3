// Linearizable reads: a read may answer once this member has applied everything that was committed
// when the read arrived, and the leader was still leader then.
//
// Reads come in rounds. All that wait when a round starts share its ReadIndex; those that arrive
// while it is under way wait for the next one (joining it would be wrong: its index may be older
// than a write that they have seen). A round asks again with a new id every 500 ms, when there is a
// new leader, and after the first commit of its term. An answer to any of its ids counts: whoever
// gave it still led when the reads had arrived. (etcd fails reads when the leader changes.) Source:
// etcd server/etcdserver/v3_server.go (linearizableReadLoop).
//
// When rounds take long, several overlap, so that a read waits for little more than its own round trip.
// A response also confirms all earlier rounds, so only the newest one is ever repeated.

import { type EtcdError, Errors } from '../../base/errors.js';
import { lastOf } from '../../base/last-of.js';
import type { Logger } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import type { Index } from '../../base/units.js';
import type { Timers } from '../../host/host.js';
import type { RunningClock } from '../../host/running-clock.js';
import type { ServerMetrics } from '../metrics/metrics.js';

export type ReadAnswer = (refusal: EtcdError | undefined) => void;

const RETRY_US = 500_000;
const ROUNDS_MAX = 16;
/** The least time between overlapping rounds. On a local network, a round is over by then. */
const SPACING_US_MIN = 4000;

interface Round {
  /** Contexts of the requests made for this round; an answer to any of them counts. */
  readonly contexts: Set<bigint>;
  readonly readers: ReadAnswer[];
  /** On the running clock. */
  readonly deadlineUs: number;
  askedAtUs: number;
  /** Known once the leader has answered. */
  index: Index | undefined;
}

export interface LinearizableReadsPorts {
  readonly timers: Pick<Timers, 'after'>;
  readonly log: Logger;
  readonly nowUs: () => number;
  readonly running: Pick<RunningClock, 'at'>;
  readonly timeoutMs: number;
  readonly nextContext: () => bigint;
  readonly readIndex: (context: Uint8Array) => void;
  readonly appliedIndex: () => Index;
  readonly metrics: Pick<ServerMetrics, 'readIndexesFailed' | 'readIndexesSlow'>;
  readonly scheduleTurn: () => void;
  /** If it returns false, reads keep waiting until a later `flush`. */
  readonly admitRound?: (reads: number) => boolean;
}

export class LinearizableReads {
  private readonly ports: LinearizableReadsPorts;
  private waiting: ReadAnswer[] = [];
  /** Asked, index not known yet. Oldest first. */
  private readonly asking: Round[] = [];
  private spacingUs = SPACING_US_MIN;
  private hasTimer = false;
  /** Index known, not applied yet; ascending by index, bounded by the request timeout. */
  private confirmed: Round[] = [];

  constructor(ports: LinearizableReadsPorts) {
    this.ports = ports;
  }

  /** HOT: bench/micro/server. `answer` runs when a read of local state is linearizable. */
  request(answer: ReadAnswer): void {
    this.waiting.push(answer);
    if (this.waiting.length === 1) this.ports.scheduleTurn();
  }

  /** End of turn: starts a round if reads wait and one is due. */
  flush(): void {
    if (this.waiting.length === 0 || !this.isRoundDue()) return;
    if (this.ports.admitRound?.(this.waiting.length) === false) return;
    const nowUs = this.ports.nowUs();
    const round: Round = {
      contexts: new Set(),
      readers: this.waiting,
      deadlineUs: this.ports.running.at(nowUs) + this.ports.timeoutMs * 1000,
      askedAtUs: nowUs,
      index: undefined,
    };
    this.waiting = [];
    this.asking.push(round);
    this.ask(round, nowUs);
  }

  private isRoundDue(): boolean {
    const newest = lastOf(this.asking);
    if (newest === undefined) return true;
    if (this.hasTimer || this.asking.length === ROUNDS_MAX) return false;
    const leftUs = newest.askedAtUs + this.spacingUs - this.ports.nowUs();
    if (leftUs <= 0) return true;
    this.hasTimer = true;
    this.ports.timers.after(Math.ceil(leftUs / 1000), () => {
      this.hasTimer = false;
      if (this.waiting.length > 0) this.ports.scheduleTurn();
    });
    return false;
  }

  /** raft answers a ReadIndex. An unknown context belongs to a round that is over. */
  onReadState(context: Uint8Array, index: Index): void {
    const id = context.length === 8 ? contextId(context) : -1n;
    const at = this.asking.findIndex((round) => round.contexts.has(id));
    if (at < 0) {
      this.ports.log.warn(
        'ignored out-of-date read index response; local node read indexes queueing up and waiting to be in sync with leader',
        { 'received-request-id': loggedId(id) },
      );
      this.ports.metrics.readIndexesSlow.value += 1;
      return;
    }
    const tookUs = this.ports.nowUs() - this.asking[at].askedAtUs;
    this.spacingUs = Math.max(SPACING_US_MIN, Math.min(tookUs, RETRY_US) / ROUNDS_MAX);
    for (const round of this.asking.splice(0, at + 1)) this.confirm(round, index);
    if (this.waiting.length > 0) this.ports.scheduleTurn();
  }

  private confirm(round: Round, index: Index): void {
    round.index = index;
    if (index <= this.ports.appliedIndex()) finish(round, undefined);
    else this.confirmed.push(round);
  }

  /** Entries up to `applied` are applied. */
  onApplied(applied: Index): void {
    if (this.confirmed.length === 0) return;
    const ready = this.confirmed.filter((round) => (round.index ?? 0) <= applied);
    this.confirmed = this.confirmed.filter((round) => (round.index ?? 0) > applied);
    for (const round of ready) finish(round, undefined);
  }

  /** There is a new leader: what the one before was asked is lost. */
  onNewLeader(): void {
    if (this.asking.length > 0) this.ports.metrics.readIndexesFailed.value += 1;
    this.askAgain();
  }

  onTermOpened(): void {
    if (this.asking.length > 0)
      this.ports.log.info('first commit in current term: resending ReadIndex request');
    this.askAgain();
  }

  /** Somebody has become able to answer: a request made before may have been dropped. */
  private askAgain(): void {
    const newest = lastOf(this.asking);
    if (newest !== undefined) this.ask(newest, this.ports.nowUs());
  }

  /** Called by the member's ticker. */
  expire(nowUs: number): void {
    const runningUs = this.ports.running.at(nowUs);
    const late = this.confirmed.filter((round) => round.deadlineUs <= runningUs);
    this.confirmed = this.confirmed.filter((round) => round.deadlineUs > runningUs);
    for (const round of late) finish(round, Errors.timeout);
    const expired = this.asking.filter((round) => round.deadlineUs <= runningUs).length;
    for (const round of this.asking.splice(0, expired)) {
      this.ports.metrics.readIndexesSlow.value += 1;
      finish(round, Errors.timeout);
      if (this.waiting.length > 0) this.ports.scheduleTurn();
    }
    const { log, timeoutMs } = this.ports;
    if (expired > 0) {
      log.warn('timed out waiting for read index response (local node might have slow network)', {
        timeout: durationText(timeoutMs * 1000),
      });
    }
    const newest = lastOf(this.asking);
    if (newest === undefined || nowUs - newest.askedAtUs < RETRY_US) return;
    log.warn('waiting for ReadIndex response took too long, retrying', {
      'sent-request-id': loggedId(lastOf([...newest.contexts]) ?? 0n),
      'retry-timeout': durationText(RETRY_US),
    });
    this.ask(newest, nowUs);
  }

  /** The member stops: everyone is told. */
  stop(): void {
    const rounds = [...this.confirmed, ...this.asking.splice(0)];
    const waiting = this.waiting;
    this.confirmed = [];
    this.waiting = [];
    for (const round of rounds) finish(round, Errors.stopped);
    for (const answer of waiting) answer(Errors.stopped);
  }

  private ask(round: Round, nowUs: number): void {
    const id = this.ports.nextContext();
    const context = new Uint8Array(8);
    new DataView(context.buffer).setBigUint64(0, id);
    round.contexts.add(id);
    round.askedAtUs = nowUs;
    this.ports.readIndex(context);
    this.ports.scheduleTurn();
  }
}

function contextId(context: Uint8Array): bigint {
  return new DataView(context.buffer, context.byteOffset).getBigUint64(0);
}

/** Go etcd logs a number. The low bits are exact in JSON, and contain the counter. */
function loggedId(id: bigint): number {
  return Number(BigInt.asUintN(53, id));
}

function finish(round: Round, refusal: EtcdError | undefined): void {
  for (const answer of round.readers) answer(refusal);
}
