// Tests whether a silent leader's machine is still there. The kernel of a paused or starved process
// responds to a SYN, and a dead machine does not.
//
// The leader counts as unreachable only if none of many dials gets a response, no byte arrives from
// it meanwhile, and enough voters for a quorum accept a dial. Those witnesses rule out a fault of this
// member or of the whole network. In any doubt, the election timeout decides.

import type { MemberId } from '../../base/units.js';
import type { TimerHandle } from '../../host/host.js';
import type { MachineProbe } from '../../peer/ports.js';
import { electionTimeoutUs, type FailoverContext, otherVoters, peersForQuorum } from './context.js';
import type { Links } from './links.js';

/** Scheduling delays and TCP's timers do not shrink with the heartbeat interval. */
const INTERVAL_MS_MIN = 100;
/** A longer election timeout asks for tolerance of longer outages. */
const INTERVALS_PER_TIMEOUT = 10;
/** In intervals: the silence before the first dial, the time after each, and the wait after all. */
const WAIT = { first: 1.5, next: 0.05, last: 0.2 };
/** With 25 % loss in each direction, all are lost in two of a million tests, on one follower. */
const DIALS = 16;
const ROUND_TRIPS = 3;
/** In election timeouts. A leader that is heard this soon was not dead, which suspends the tests. */
const REFUTED_WITHIN = 5;
const SUSPENDED_FOR = 600;

interface Silence {
  readonly leader: MemberId;
  readonly sinceUs: number;
}

interface Test extends Silence {
  readonly startUs: number;
  readonly probe: MachineProbe;
  readonly receivedBytes: number | undefined;
  readonly roundTripUs: number;
  hasResponse: boolean;
  witnesses: number;
}

export class LeaderSilence {
  private readonly context: FailoverContext;
  private readonly links: Links;
  private readonly onUnreachable: (sinceUs: number) => void;
  private readonly intervalMs: number;
  private readonly timeoutUs: number;
  private timer: TimerHandle | undefined;
  private nextTestUs = 0;
  private reported: Silence | undefined;

  constructor(context: FailoverContext, links: Links, onUnreachable: (sinceUs: number) => void) {
    this.context = context;
    this.links = links;
    this.onUnreachable = onUnreachable;
    this.timeoutUs = electionTimeoutUs(context);
    const shareMs = this.timeoutUs / 1000 / INTERVALS_PER_TIMEOUT;
    this.intervalMs = Math.max(INTERVAL_MS_MIN, context.heartbeatMs, shareMs);
  }

  tick(): void {
    const { raft, heartbeatMs } = this.context;
    this.reviewReport();
    const leader = raft.lead;
    const sinceUs = this.heardUs(leader);
    if (sinceUs === undefined || this.nowUs() < this.nextTestUs) return;
    const dueMs = WAIT.first * this.intervalMs - (this.nowUs() - sinceUs) / 1000;
    if (dueMs < heartbeatMs) this.after(dueMs, () => this.begin({ leader, sinceUs }));
  }

  stop(): void {
    this.timer?.cancel();
  }

  private begin(silence: Silence): void {
    const { transport } = this.context;
    const { leader } = silence;
    // Go etcd sends no link reports. Its round trip is unknown, and it would log each dial.
    const link = this.links.working(leader);
    if (link === undefined || !this.lasts(silence)) return;
    const probe = transport.machineProbe?.(leader);
    if (probe === undefined) return;
    const startUs = this.nowUs();
    this.nextTestUs = startUs + this.timeoutUs;
    const receivedBytes = transport.receivedBytes?.(leader);
    const roundTripUs = Math.max(link.peakRoundTripUs, ...this.links.roundTripsUs().values());
    this.dial(
      { ...silence, startUs, probe, receivedBytes, roundTripUs, hasResponse: false, witnesses: 0 },
      0,
    );
  }

  private dial(test: Test, count: number): void {
    if (!this.isUnanswered(test)) return;
    if (count === DIALS) {
      const waitMs = Math.max(WAIT.last * this.intervalMs, (ROUND_TRIPS * test.roundTripUs) / 1000);
      // After a pause of this process, timers run before the responses that have arrived are read.
      this.after(waitMs, () => this.after(0, () => this.conclude(test)));
      return;
    }
    if (count === 1) this.dialWitnesses(test);
    test.probe(this.timeoutUs / 1000, () => {
      test.hasResponse = true;
    });
    const elapsedMs = (this.nowUs() - test.startUs) / 1000;
    this.after((count + 1) * WAIT.next * this.intervalMs - elapsedMs, () =>
      this.dial(test, count + 1),
    );
  }

  private dialWitnesses(test: Test): void {
    const { raft, transport } = this.context;
    for (const id of otherVoters(raft)) {
      if (id === test.leader || this.links.working(id) === undefined) continue;
      transport.machineProbe?.(id)?.(this.timeoutUs / 1000, (isAccepted) => {
        if (isAccepted) test.witnesses++;
      });
    }
  }

  private conclude(test: Test): void {
    if (!this.isUnanswered(test) || test.witnesses < peersForQuorum(this.context.raft)) return;
    this.reported = test;
    this.onUnreachable(test.sinceUs);
  }

  /** A network with frequent short outages must not cause an election with each. */
  private reviewReport(): void {
    if (this.reported === undefined) return;
    const { leader, sinceUs } = this.reported;
    const silentUs = (this.heardUs(leader) ?? sinceUs) - sinceUs;
    if (silentUs === 0) return;
    this.reported = undefined;
    if (silentUs <= REFUTED_WITHIN * this.timeoutUs)
      this.nextTestUs = this.nowUs() + SUSPENDED_FOR * this.timeoutUs;
  }

  private isUnanswered(test: Test): boolean {
    const receivedBytes = this.context.transport.receivedBytes?.(test.leader);
    return !test.hasResponse && receivedBytes === test.receivedBytes && this.lasts(test);
  }

  private lasts({ leader, sinceUs }: Silence): boolean {
    const isEarly = this.nowUs() - sinceUs < this.timeoutUs;
    return isEarly && this.context.raft.lead === leader && this.heardUs(leader) === sinceUs;
  }

  private heardUs(id: MemberId): number | undefined {
    return this.context.transport.heardUs?.(id);
  }

  private nowUs(): number {
    return this.context.host.clock.monotonicUs();
  }

  private after(delayMs: number, run: () => void): void {
    this.timer?.cancel();
    this.timer = this.context.host.timers.after(Math.max(0, Math.round(delayMs)), run);
  }
}
