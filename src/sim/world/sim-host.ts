// The host of one simulated member for one boot: every port on virtual time.
//
// A member is one thread. What blocks it (page reads, synchronous writes, slices of jobs) is
// billed: it is busy until then, and its events wait in order, as in a blocked event loop. The end
// of a turn comes after a seeded number of its events, or a little later at the latest, so that
// runs differ in what is handled together.
//
// A crash makes the host deaf: no event of this boot runs any more, its connections are gone, and
// what the dead member still calls throws SimCrash, which ends here. The next boot is a new SimHost
// over the same drive.

import { assert } from '../../base/assert.js';
import type { QueuedEvent } from './event-queue.js';
import type {
  Clock,
  Compression,
  Crypto,
  Host,
  HostLimits,
  Jobs,
  Network,
  Passwords,
  TimerHandle,
  Timers,
} from '../../host/host.js';
import { createJobs } from '../../host/jobs.js';
import { createMemoryPasswords } from './memory-passwords.js';
import { nodeCompression } from '../../host/node/node-compression.js';
import { createNodeCrypto } from '../../host/node/node-crypto.js';
import type { Prng } from '../../host/prng.js';
import { TurnQueue } from '../../host/turn-queue.js';
import { type DiskFaults, SimCrash } from './disk-faults.js';
import type { DiskLatency } from './disk-latency.js';
import { SimDisk } from './sim-disk.js';
import type { SimDrive } from './sim-drive.js';
import { EventKind, type EventKindCode, type World } from './world.js';

/** 2024-01-01T00:00:00Z. */
const WALL_START_US = 1_704_067_200_000_000;
/** A zero-delay timer still takes this long, so that no loop of them stops virtual time. */
const TURN_US_MAX = 20;
/** A turn ends after so many events of the member, or so much time, at the latest. */
const TURN_EVENTS_MAX = 6;
const TURN_END_US_MAX = 60;
/** Real timers fire late. */
const TIMER_LATE_US_MAX = 1000;
/** Each look of a job at its budget stands for work that took up to this long. */
const JOB_WORK_US_MAX = 400;
/** More events than this waiting for one member means that it never gets to them. */
const WAITING_EVENTS_MAX = 1_000_000;
const OPEN_FILES_MAX = 20_000;

export interface SimHostOptions {
  readonly world: World;
  /** Stands for the member in the trace. */
  readonly number: number;
  /** Boots of this member so far; gives each boot its own chance. */
  readonly boot: number;
  readonly drive: SimDrive;
  readonly network: (host: SimHost) => Network;
  readonly diskFaults?: DiskFaults;
  readonly diskLatency?: DiskLatency;
  /** How much faster than the world this member's clock runs, in millionths. */
  readonly driftPpm?: number;
  /** Its wall clock stands still there; not given: it goes. */
  readonly wallStillUs?: number;
  /** What came out of a callback: the member has stopped. */
  readonly onFatal: (error: unknown) => void;
  /** The member died at a disk operation. */
  readonly onCrash?: () => void;
}

export class SimHost implements Host {
  readonly world: World;
  readonly number: number;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly jobs: Jobs;
  readonly random: Prng;
  readonly disk: SimDisk;
  readonly network: Network;
  readonly crypto: Crypto;
  readonly compression: Compression = nodeCompression;
  readonly passwords: Passwords;
  readonly limits: HostLimits = { openFilesMax: () => OPEN_FILES_MAX };
  /** What an administrator or NTP did to the wall clock. */
  wallStepUs = 0;

  private readonly options: SimHostOptions;
  private readonly chance: Prng;
  private readonly turnEnd = new TurnQueue();
  private turnEndEvent: QueuedEvent | undefined;
  private turnEventsLeft = 0;
  /** The end is on its way; more events do not send it again. */
  private isTurnEnding = false;
  private readonly waiting: { kind: EventKindCode; run: () => void }[] = [];
  private waitingAt = 0;
  private busyUntilUs = 0;
  private isDeaf = false;
  private readonly goneListeners: (() => void)[] = [];

  constructor(options: SimHostOptions) {
    const { world, number, boot } = options;
    this.options = options;
    this.world = world;
    this.number = number;
    const streamName = `member ${number} boot ${boot}`;
    const { process: chanceOfProcesses } = world.streams;
    this.chance = chanceOfProcesses.stream(streamName);
    this.random = this.chance.stream('random');
    this.clock = { monotonicUs: () => this.localUs(), wallUs: () => this.wallUs() };
    this.timers = {
      after: (delayMs, run) => this.after(delayMs, run),
      endOfTurn: (run) => this.endOfTurn(run),
    };
    const workClock = { ...this.clock, monotonicUs: () => this.localUsAfterWork() };
    this.jobs = createJobs(workClock, this.timers);
    this.disk = new SimDisk({
      drive: options.drive,
      prng: world.streams.disk.stream(streamName),
      later: (delayUs, run) => this.schedule(EventKind.disk, delayUs, run),
      bill: (costUs) => this.bill(costUs),
      trace: world.trace,
      onCrash: () => this.die(),
      ...(options.diskFaults !== undefined && { faults: options.diskFaults }),
      ...(options.diskLatency !== undefined && { latency: options.diskLatency }),
    });
    const secrets = this.chance.stream('secrets');
    this.crypto = createNodeCrypto((target) => secrets.fill(target));
    this.passwords = createMemoryPasswords(this.timers, this.crypto);
    this.network = options.network(this);
  }

  /** False once the member crashed or stopped. */
  get isAlive(): boolean {
    return !this.isDeaf;
  }

  /** Runs `run` as an event of this member, as soon as it is not busy. */
  deliver(kind: EventKindCode, run: () => void): void {
    if (this.isDeaf) return;
    if (this.busyUntilUs <= this.world.nowUs && this.waitingAt === this.waiting.length) {
      this.execute(kind, run);
      return;
    }
    assert(this.waiting.length < WAITING_EVENTS_MAX, 'a member drowns in its events');
    this.waiting.push({ kind, run });
    if (this.waiting.length === this.waitingAt + 1) this.scheduleCatchUp();
  }

  /** An event of this member after virtual time. */
  schedule(kind: EventKindCode, delayUs: number, run: () => void): QueuedEvent {
    return this.world.after(delayUs, () => this.deliver(kind, run));
  }

  /** The member's thread stood still for this long. */
  bill(costUs: number): void {
    this.busyUntilUs = Math.max(this.busyUntilUs, this.world.nowUs) + Math.ceil(costUs);
  }

  /** Called once when the member is gone, by crash or stop. */
  onGone(listener: () => void): void {
    this.goneListeners.push(listener);
  }

  /** The process is killed or loses power; the drive is left to its owner. */
  crash(): void {
    this.die();
  }

  private die(): void {
    if (this.isDeaf) return;
    this.isDeaf = true;
    this.disk.deafen();
    this.waiting.length = 0;
    this.waitingAt = 0;
    this.turnEnd.clear();
    for (const listener of this.goneListeners) listener();
    this.options.onCrash?.();
  }

  private execute(kind: EventKindCode, run: () => void): void {
    this.world.traceEvent(kind, this.number);
    try {
      run();
    } catch (error) {
      if (error instanceof SimCrash && this.isDeaf) return;
      const wasAlive = !this.isDeaf;
      this.die();
      if (wasAlive) this.options.onFatal(error);
      return;
    }
    if (this.turnEnd.isEmpty() || this.isTurnEnding || kind === EventKind.turnEnd) return;
    this.turnEventsLeft--;
    if (this.turnEventsLeft >= 0) return;
    this.isTurnEnding = true;
    this.endTurnAfter(0);
  }

  private scheduleCatchUp(): void {
    const delayUs = Math.max(0, this.busyUntilUs - this.world.nowUs);
    this.world.after(delayUs, () => this.catchUp());
  }

  /** Runs waiting events until one of them makes the member busy again. */
  private catchUp(): void {
    while (this.waitingAt < this.waiting.length) {
      if (this.busyUntilUs > this.world.nowUs) {
        this.scheduleCatchUp();
        return;
      }
      const next = this.waiting[this.waitingAt++];
      if (next !== undefined) this.execute(next.kind, next.run);
    }
    this.waiting.length = 0;
    this.waitingAt = 0;
  }

  // Time.

  private localUs(): number {
    const nowUs = Math.max(this.world.nowUs, this.busyUntilUs);
    return Math.floor(nowUs * this.clockRate);
  }

  private wallUs(): number {
    return WALL_START_US + (this.options.wallStillUs ?? this.localUs()) + this.wallStepUs;
  }

  private get clockRate(): number {
    return 1 + (this.options.driftPpm ?? 0) / 1_000_000;
  }

  private localUsAfterWork(): number {
    this.bill(this.chance.between(1, JOB_WORK_US_MAX));
    return this.localUs();
  }

  private after(delayMs: number, run: () => void): TimerHandle {
    let isCancelled = false;
    const lateUs = this.chance.between(1, delayMs > 0 ? TIMER_LATE_US_MAX : TURN_US_MAX);
    const startUs = Math.max(this.world.nowUs, this.busyUntilUs) - this.world.nowUs;
    const delayUs = startUs + Math.ceil((Math.max(0, delayMs) * 1000) / this.clockRate) + lateUs;
    // Cancelled while it waits for a busy member, it is in no queue that could drop it.
    const event = this.schedule(EventKind.timer, delayUs, () => {
      if (!isCancelled) run();
    });
    return {
      cancel: () => {
        isCancelled = true;
        event.isCancelled = true;
      },
    };
  }

  private endOfTurn(run: () => void): void {
    if (!this.turnEnd.add(run) || this.turnEndEvent !== undefined) return;
    this.turnEventsLeft = this.chance.below(TURN_EVENTS_MAX);
    this.endTurnAfter(this.chance.below(TURN_END_US_MAX));
  }

  private endTurnAfter(delayUs: number): void {
    if (this.turnEndEvent !== undefined) this.turnEndEvent.isCancelled = true;
    const event = this.schedule(EventKind.turnEnd, delayUs, () => {
      // Another one may have been sent ahead while this one waited for a busy member.
      if (this.turnEndEvent !== event) return;
      const isLeft = this.turnEnd.drain();
      this.turnEndEvent = undefined;
      this.isTurnEnding = false;
      if (isLeft) this.endTurnAfter(1);
    });
    this.turnEndEvent = event;
  }
}
