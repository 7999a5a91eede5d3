// The cost of a client's work, as an estimate of the member's CPU time.
//
// Work is counted, not timed. That needs no clock on the hot path, and a garbage collection or a
// starved process is not blamed on the request that happened to run. The weights come from
// `npm run bench -- traffic-cost`. Only their ratios decide a ranking.

/** Collects the work that is done for one call. */
export interface CostAccount {
  /** An integer. One unit is the visit of one index record. */
  workUnits: number;
}

export const WORK_UNITS_PER_US = 8;

/** Decoding, authorizing and responding, for a call or a message of a client stream. */
export const REQUEST_UNITS = 80;
const EVENT_UNITS = 16;
const NETWORK_BYTES_PER_UNIT = 128;
/** Replicating, logging, applying and committing an entry. */
const PROPOSAL_UNITS = 120;
const WRITTEN_BYTES_PER_UNIT = 16;
/** bcrypt makes 2^cost rounds. */
const BCRYPT_ROUND_UNITS = 480;

interface Messages {
  readonly requests: number;
  readonly events: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
}

/** What the messages cost, without the work that they cause. */
export function messagesCostUs({ requests, events, receivedBytes, sentBytes }: Messages): number {
  const units =
    requests * REQUEST_UNITS +
    events * EVENT_UNITS +
    (receivedBytes + sentBytes) / NETWORK_BYTES_PER_UNIT;
  return units / WORK_UNITS_PER_US;
}

/** HOT: bench/load put. */
export function proposalUnits(sizeBytes: number): number {
  return PROPOSAL_UNITS + Math.floor(sizeBytes / WRITTEN_BYTES_PER_UNIT);
}

/** One pass over a database file, as for a defragmentation. */
export function databasePassUnits(sizeBytes: number): number {
  return Math.floor(sizeBytes / WRITTEN_BYTES_PER_UNIT);
}

export function bcryptUnits(cost: number): number {
  return BCRYPT_ROUND_UNITS * 2 ** cost;
}

/** HOT: bench/load put. */
export function charge(account: CostAccount | undefined, units: number): void {
  if (account !== undefined) account.workUnits += units;
}
