// How much a connection may have waiting in answers before its next requests wait instead.
//
// A client that asks for much and reads nothing costs memory only once its answers are made; so
// a call asks here before it reads the store, or lets a write return values, and what is refused
// waits with its request alone, a few hundred bytes. It goes on, fairly by size class, when the
// client has taken enough of the earlier answers (by its windows or its socket, it does not matter
// which), or when these were reset. A waiting call can be cancelled, and its deadline runs.
//
// - unsentBytes is what waits in the streams of this account; one answer may pass the mark.
// - A call that makes its answer over time holds a place in a lane meanwhile: there are few. A lane
//   that is full holds up nobody else.
// - Who has next to nothing unsent has room, unless the answers of all connections together have
//   used up theirs (answer-budget.ts); small ones always pass. Streams never wait for others.

import { FairQueue, type Place, sizeClassOf } from '../base/queues/fair-queue.js';
import {
  ANSWER_SMALL_BYTES,
  LONG_READS_MAX,
  REQUESTS_RESUMED_PER_TURN,
  STREAM_OUTPUT_HIGH_BYTES,
  WRITES_WITH_VALUES_MAX,
} from '../base/limits.js';
import type { Timers } from '../host/host.js';
import type { OutputTotal } from '../wire/http2/owner.js';
import type { OutputAccount } from '../wire/http2/streams.js';
import type { AnswerBudget, BudgetUser } from './answer-budget.js';

const LANE_NAMES = ['now', 'read', 'write'] as const;

/** A call that waits. */
export interface GateCall {
  readonly request?: Uint8Array | undefined;
  goOn(): void;
}

export interface GateOptions {
  readonly timers: Timers;
  readonly total: OutputTotal;
  /** Unsent bytes from which on calls wait. */
  readonly bytesMax: number;
  /** What the answers of all connections share; undefined for streams. */
  readonly budget?: AnswerBudget;
  /** Ends the connection, which keeps others waiting. */
  readonly cut?: () => void;
}

/** Calls of one kind: how many may have an answer in the making, and who waits. */
class Lane {
  readonly placesMax: number;
  taken = 0;
  readonly waiting = new FairQueue<GateCall>();
  readonly waitingAt = new Map<GateCall, Place>();

  constructor(placesMax: number) {
    this.placesMax = placesMax;
  }
}

/** 'now': the answer is there before anybody else could ask; it needs no place. */
export type LaneName = 'now' | 'read' | 'write';

export class AnswerGate implements OutputAccount, BudgetUser {
  private readonly options: GateOptions;
  /** It may be replaced until the gate is first used. */
  budget: AnswerBudget | undefined;
  unsentBytes = 0;
  private sentBytes = 0;
  /** Fewer unsent bytes than this wake somebody; 0 while nobody waits. */
  private wakeBelowBytes = 0;
  private readonly lanes: Readonly<Record<LaneName, Lane>> = {
    now: new Lane(Number.POSITIVE_INFINITY),
    read: new Lane(LONG_READS_MAX),
    write: new Lane(WRITES_WITH_VALUES_MAX),
  };
  private isArranged = false;
  /** Whether what was refused last was so because of other connections. */
  private isOthers = false;

  constructor(options: GateOptions) {
    this.options = options;
    this.budget = options.budget;
  }

  /** HOT: bench/micro/grpc. */
  count(bytes: number): void {
    this.unsentBytes += bytes;
    if (bytes < 0) this.sentBytes -= bytes;
    this.budget?.count(bytes, this);
    if (this.unsentBytes < this.wakeBelowBytes) this.arrange();
  }

  /** Moves the unsent bytes, and all later ones, to another budget. */
  moveTo(budget: AnswerBudget): void {
    if (budget === this.budget) return;
    this.budget?.count(-this.unsentBytes);
    budget.count(this.unsentBytes);
    this.budget = budget;
  }

  /** Room for one more answer of this size, or of any (undefined). HOT: bench/micro/grpc. */
  hasRoom(answerBytes: number | undefined): boolean {
    const { total, bytesMax } = this.options;
    const { budget } = this;
    const isSmall = answerBytes !== undefined && answerBytes <= ANSWER_SMALL_BYTES;
    this.isOthers = !isSmall && budget !== undefined && !budget.hasRoom();
    if (this.isOthers) return false;
    if (this.unsentBytes < STREAM_OUTPUT_HIGH_BYTES) return true;
    if (total.bytes >= total.bytesMax) return false;
    return this.unsentBytes < (isSmall ? 2 * bytesMax : bytesMax);
  }

  /** Infinity while the budget is used up. */
  backlogBytes(): number {
    return this.budget?.hasRoom() === false ? Number.POSITIVE_INFINITY : this.unsentBytes;
  }

  takePlace(name: LaneName, part: number): boolean {
    if (!this.hasPlace(name)) return false;
    this.lanes[name].taken += part;
    if (name === 'read') this.budget?.takePlace();
    return true;
  }

  private hasPlace(name: LaneName): boolean {
    const lane = this.lanes[name];
    if (lane.taken >= lane.placesMax || !this.hasRoom(undefined)) return false;
    if (name === 'read') this.isOthers = this.budget?.hasPlace() === false;
    return !this.isOthers;
  }

  leavePlace(name: LaneName, part: number): void {
    const lane = this.lanes[name];
    lane.taken -= part;
    if (name === 'read') this.budget?.leavePlace();
    if (lane.waiting.size > 0) this.arrange();
  }

  /** `goOn` is called in a later event. */
  wait(name: LaneName, call: GateCall): void {
    const { waiting, waitingAt } = this.lanes[name];
    if (!waitingAt.has(call))
      waitingAt.set(call, waiting.group(sizeClassOf(sizeOf(call))).enter(call));
    this.wakeBelowBytes = this.options.bytesMax;
    if (this.isOthers) this.budget?.wait(this);
  }

  /** The call is over, or goes on. */
  forget(name: LaneName, call: GateCall): void {
    const { waitingAt } = this.lanes[name];
    waitingAt.get(call)?.cancel();
    if (!waitingAt.delete(call)) return;
    const { now, read, write } = this.lanes;
    const left = now.waiting.size + read.waiting.size + write.waiting.size;
    if (left > 0) return;
    this.wakeBelowBytes = 0;
    this.budget?.forget(this);
  }

  /** The client has read this much of a response that stays in memory until its end. */
  noteProgress(bytes: number): void {
    this.sentBytes += bytes;
  }

  takenBytes(): number {
    const { sentBytes } = this;
    this.sentBytes = 0;
    return sentBytes;
  }

  goOn(): void {
    this.arrange();
  }

  cut(): void {
    this.options.cut?.();
  }

  private arrange(): void {
    if (this.isArranged) return;
    this.isArranged = true;
    this.options.timers.after(0, this.resume);
  }

  private readonly resume = (): void => {
    this.isArranged = false;
    let left = REQUESTS_RESUMED_PER_TURN;
    for (const name of LANE_NAMES) {
      const lane = this.lanes[name];
      // What goes on here fills the room again, or takes the places.
      while (lane.waiting.size > 0) {
        if (left === 0) return this.arrange();
        if (!this.hasPlace(name)) {
          if (this.isOthers) this.budget?.wait(this);
          break;
        }
        left--;
        const call = lane.waiting.take(sizeOf) as GateCall;
        this.forget(name, call);
        call.goOn();
      }
    }
  };
}

function sizeOf({ request }: GateCall): number {
  return request?.length ?? 0;
}
