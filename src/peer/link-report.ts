// The link report: what a voter periodically sends to each other voter about itself and its links.
//
// It is an etcd-ts extension. It travels on the message stream as a Raft message of an unassigned type,
// and only to a member whose stream request had FEATURES_HEADER. It is never logged or stored.
//
//   context = FIELDS as float64 | per link: member ID as uint64, round trip as float64    (big-endian)
//
// Releases up to 1.0.0 reject a context with more fields, and ignore the rest of the message. So the
// sender's `Candidacy` travels in `reject` and `rejectHint`.

import type { Index, MemberId, Term } from '../base/units.js';
import type { Message } from '../wire/gen/raftpb.js';

export const LINK_REPORT = 100;
export const STALLED = 2;
export const FEATURES_HEADER = ['X-Etcd-Ts-Features', 'link-reports'] as const;

export interface LinkReport {
  /** The sender's monotonic time. */
  readonly sentUs: number;
  /** `sentUs` of the recipient's last report, or 0, and how long ago that report arrived. */
  readonly echoUs: number;
  readonly heldUs: number;
  readonly lastIndex: Index;
  /** How much longer the recipient's append stream has been silent than its message stream. */
  readonly appendSilenceUs: number;
  /** The term whose leader has just exited or become unreachable, or 0. */
  readonly lostTerm: Term;
  /** The term for which an operator has made the recipient the leader, or 0. */
  readonly chosenTerm: Term;
  /** 1 if the sender has a fault of its own and should not lead; STALLED if it also fails its readiness checks. */
  readonly impaired: number;
  /** The voters that the sender currently reaches in both directions. */
  readonly roundTripsUs: ReadonlyMap<MemberId, number>;
}

/** The settings that decide a voter's place among the successors of a leader. */
export interface Candidacy {
  readonly avoidsLeadership: boolean;
  readonly electionTimeoutMs: number;
}

type CandidacyFields = Pick<Message, 'reject' | 'rejectHint'>;

const FIELDS = [
  'sentUs',
  'echoUs',
  'heldUs',
  'lastIndex',
  'appendSilenceUs',
  'lostTerm',
  'chosenTerm',
  'impaired',
] as const;
const FIELDS_BYTES = 8 * FIELDS.length;
const LINK_BYTES = 16;
const REPORT_BYTES_MAX = 16_384;

export function acceptsLinkReports(request: { header(name: string): string | undefined }): boolean {
  const [name, feature] = FEATURES_HEADER;
  return request.header(name.toLowerCase())?.split(',').includes(feature) === true;
}

export function encodeCandidacy(candidacy: Candidacy): CandidacyFields {
  return { reject: candidacy.avoidsLeadership, rejectHint: candidacy.electionTimeoutMs };
}

/** Returns undefined for a report of a release up to 1.0.0. */
export function decodeCandidacy({ reject, rejectHint }: CandidacyFields): Candidacy | undefined {
  return rejectHint === 0 ? undefined : { avoidsLeadership: reject, electionTimeoutMs: rejectHint };
}

export function encodeLinkReport(report: LinkReport): Uint8Array {
  const view = new DataView(new ArrayBuffer(FIELDS_BYTES + LINK_BYTES * report.roundTripsUs.size));
  for (const [i, name] of FIELDS.entries()) view.setFloat64(8 * i, report[name]);
  let at = FIELDS_BYTES;
  for (const [id, roundTripUs] of report.roundTripsUs) {
    view.setBigUint64(at, id);
    view.setFloat64(at + 8, roundTripUs);
    at += LINK_BYTES;
  }
  return new Uint8Array(view.buffer);
}

/** Returns undefined for a malformed report. */
export function decodeLinkReport(bytes: Uint8Array): LinkReport | undefined {
  const { buffer, byteOffset, length } = bytes;
  if (length < FIELDS_BYTES || length > REPORT_BYTES_MAX) return undefined;
  if ((length - FIELDS_BYTES) % LINK_BYTES !== 0) return undefined;
  const view = new DataView(buffer, byteOffset, length);
  const fields = {} as Record<(typeof FIELDS)[number], number>;
  for (const [i, name] of FIELDS.entries()) fields[name] = view.getFloat64(8 * i);
  const roundTripsUs = new Map<MemberId, number>();
  for (let at = FIELDS_BYTES; at < length; at += LINK_BYTES)
    roundTripsUs.set(view.getBigUint64(at), view.getFloat64(at + 8));
  const numbers = [...Object.values(fields), ...roundTripsUs.values()];
  const isValid = numbers.every((value) => value >= 0 && Number.isFinite(value));
  return isValid ? { ...fields, roundTripsUs } : undefined;
}
