// Exchanges link reports with the other voters, and measures round trips from their echoes. Each
// member compares only its own monotonic times.

import type { MemberId } from '../../base/units.js';
import {
  type Candidacy,
  encodeCandidacy,
  encodeLinkReport,
  LINK_REPORT,
  type LinkReport,
} from '../../peer/link-report.js';
import { newMessage } from '../../wire/gen/raftpb.js';
import { electionTimeoutUs, type FailoverContext, otherVoters, ownCandidacy } from './context.js';

/** In election timeouts. A healthy link's echo is at most one, plus a round trip, old. */
export const ECHO_AGE_MAX = 1.4;
/** A round trip that rises by this much includes a TCP retransmission, which takes 200 ms or more. */
const RETRANSMISSION_US = 180_000;
/** In election timeouts: how long each retransmission, failure or recovery counts against a link, and all together. */
const PENALTY = 10;
const PENALTY_MAX = 60;
/** What remains of a peak with each report. */
const PEAK_DECAY = 0.75;
/** In election timeouts: a voter that reports at all has done so this long after it has connected. */
const FIRST_REPORT_WITHIN = 2;

/** A link between two other voters, as the reports of one of them have shown it. */
interface ReportedLink {
  readonly steadyFromUs: number;
  /** A voter repeats its last measurement for as long as its own election timeout allows. */
  readonly isMeasuredAgain: boolean;
}

export interface Link {
  readonly report: LinkReport;
  readonly candidacy: Candidacy | undefined;
  readonly receivedUs: number;
  readonly roundTripUs: number;
  /** The longest recent round trip. */
  readonly peakRoundTripUs: number;
  readonly onward: ReadonlyMap<MemberId, ReportedLink>;
}

type OwnFields = Pick<LinkReport, 'lostTerm' | 'chosenTerm' | 'impaired'>;

export class Links {
  private readonly context: FailoverContext;
  private readonly links = new Map<MemberId, Link>();
  private readonly startUs: number;

  constructor(context: FailoverContext) {
    this.context = context;
    this.startUs = context.host.clock.monotonicUs();
  }

  /** Returns whether the report proves that a new report of this member has arrived there. */
  receive(from: MemberId, report: LinkReport, candidacy?: Candidacy): boolean {
    const receivedUs = this.context.host.clock.monotonicUs();
    const before = this.links.get(from)?.report.echoUs ?? 0;
    const roundTripUs = Math.max(0, receivedUs - report.echoUs - report.heldUs);
    const onward = this.onwardLinks(this.links.get(from), report, receivedUs);
    const earlierPeakUs = this.working(from)?.peakRoundTripUs ?? 0;
    const peakRoundTripUs = Math.max(roundTripUs, PEAK_DECAY * earlierPeakUs);
    this.links.set(from, { report, candidacy, receivedUs, roundTripUs, peakRoundTripUs, onward });
    return report.echoUs !== before;
  }

  /** Whether `from` has just received a report of `to`, on a link that has not lost packets lately. */
  isSteady(from: MemberId, to: MemberId): boolean {
    const link = this.links.get(from)?.onward.get(to);
    const nowUs = this.context.host.clock.monotonicUs();
    return link?.isMeasuredAgain === true && link.steadyFromUs <= nowUs;
  }

  lastReport(id: MemberId): LinkReport | undefined {
    return this.links.get(id)?.report;
  }

  candidacy(id: MemberId): Candidacy | undefined {
    return this.links.get(id)?.candidacy;
  }

  /** Whether the voter has --avoid-leadership. It may have restarted as Go etcd since it said so. */
  avoids(id: MemberId): boolean {
    return this.candidacy(id)?.avoidsLeadership === true && !this.sendsNoReports(id);
  }

  /** Whether the voter has reported since it connected. */
  isReporting(id: MemberId): boolean {
    const sinceUs = this.context.transport.activeSinceUs(id) ?? Infinity;
    return (this.links.get(id)?.receivedUs ?? -Infinity) >= sinceUs;
  }

  /** Whether the voter is connected, and runs Go etcd or has --fast-failover=false. */
  sendsNoReports(id: MemberId): boolean {
    const { transport, host } = this.context;
    const connectedUs = host.clock.monotonicUs() - (transport.activeSinceUs(id) ?? Infinity);
    const isOverdue = connectedUs >= FIRST_REPORT_WITHIN * electionTimeoutUs(this.context);
    return isOverdue && !this.isReporting(id);
  }

  /** The link, if it has recently worked in both directions. */
  working(id: MemberId): Link | undefined {
    const link = this.links.get(id);
    if (link === undefined) return undefined;
    const { echoUs } = link.report;
    // The echo may be from before a restart, and so from another clock.
    if (echoUs <= this.startUs || echoUs > link.receivedUs) return undefined;
    const ageUs = this.context.host.clock.monotonicUs() - echoUs;
    return ageUs <= ECHO_AGE_MAX * electionTimeoutUs(this.context) ? link : undefined;
  }

  roundTripsUs(): Map<MemberId, number> {
    const all = new Map<MemberId, number>();
    for (const id of otherVoters(this.context.raft)) {
      const link = this.working(id);
      if (link !== undefined) all.set(id, link.roundTripUs);
    }
    return all;
  }

  broadcast(fieldsFor: (id: MemberId) => OwnFields): void {
    const { raft, transport, host } = this.context;
    for (const id of this.links.keys()) if (!raft.isVoter(id)) this.links.delete(id);
    const sentUs = host.clock.monotonicUs();
    const roundTripsUs = this.roundTripsUs();
    const candidacy = encodeCandidacy(ownCandidacy(this.context));
    const messages = otherVoters(raft).map((to) => {
      const link = this.links.get(to);
      const context = encodeLinkReport({
        sentUs,
        echoUs: link?.report.sentUs ?? 0,
        heldUs: sentUs - (link?.receivedUs ?? sentUs),
        lastIndex: raft.lastIndex,
        appendSilenceUs: transport.appendSilenceUs?.(to) ?? 0,
        roundTripsUs,
        ...fieldsFor(to),
      });
      return newMessage({ type: LINK_REPORT, from: raft.id, to, context, ...candidacy });
    });
    transport.send(messages);
  }

  private onwardLinks(last: Link | undefined, report: LinkReport, nowUs: number): Link['onward'] {
    const timeoutUs = electionTimeoutUs(this.context);
    const onward = new Map<MemberId, ReportedLink>();
    for (const id of otherVoters(this.context.raft)) {
      const beforeUs = last?.report.roundTripsUs.get(id) ?? Infinity;
      const tripUs = report.roundTripsUs.get(id) ?? Infinity;
      const known = last?.onward.get(id);
      if (known === undefined && tripUs === Infinity) continue;
      const hasReturned = known !== undefined && beforeUs === Infinity && tripUs !== Infinity;
      let penaltyUs = Math.max(0, (known?.steadyFromUs ?? nowUs) - nowUs);
      if (hasReturned || tripUs > beforeUs + RETRANSMISSION_US) penaltyUs += PENALTY * timeoutUs;
      const steadyFromUs = nowUs + Math.min(penaltyUs, PENALTY_MAX * timeoutUs);
      onward.set(id, { steadyFromUs, isMeasuredAgain: tripUs !== beforeUs });
    }
    return onward;
  }
}
