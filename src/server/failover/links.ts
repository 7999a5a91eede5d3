// Exchanges link reports with the other voters, and measures round trips from their echoes. Each
// member compares only its own monotonic times.

import type { MemberId } from '../../base/units.js';
import { encodeLinkReport, LINK_REPORT, type LinkReport } from '../../peer/link-report.js';
import { newMessage } from '../../wire/gen/raftpb.js';
import { electionTimeoutUs, type FailoverContext, otherVoters } from './context.js';

/** In election timeouts. A healthy link's echo is at most one, plus a round trip, old. */
export const ECHO_AGE_MAX = 1.4;

export interface Link {
  readonly report: LinkReport;
  readonly receivedUs: number;
  readonly roundTripUs: number;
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
  receive(from: MemberId, report: LinkReport): boolean {
    const receivedUs = this.context.host.clock.monotonicUs();
    const before = this.links.get(from)?.report.echoUs ?? 0;
    const roundTripUs = Math.max(0, receivedUs - report.echoUs - report.heldUs);
    this.links.set(from, { report, receivedUs, roundTripUs });
    return report.echoUs !== before;
  }

  lastReport(id: MemberId): LinkReport | undefined {
    return this.links.get(id)?.report;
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
      return newMessage({ type: LINK_REPORT, from: raft.id, to, context });
    });
    transport.send(messages);
  }
}
