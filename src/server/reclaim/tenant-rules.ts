// Decides whether the database has space for a tenant's write, as a pure function.
//
// Tenants stay out of the last part of the quota, so that they do not raise NOSPACE. Of the rest, a
// tenant's history may take a multiple of what is still free. As the database fills, the tenant with
// the most history is therefore refused first, and it always leaves some space for the others.

/** The share of the backend quota that tenants cannot use. */
const RESERVED_SHARE = 0.1;
/** With this, one tenant's history fills at most 72% of the quota. */
const HISTORY_PER_FREE_BYTE = 4;
/** Of the quota: history that is too small to wait for a measurement, or to be kept from --auto-reclaim. */
const SMALL_HISTORY_SHARE = 0.01;
/** A commit copies the page that it appends to, and a page can hold four large values. */
const REWRITTEN_VALUES = 3;
/** Copied and partly filled pages make the file grow faster than its records. */
const GROWTH_FACTOR = 2;

/** `database`: no tenant has space. `history`: this tenant has used its part. */
export type Shortage = 'database' | 'history';

export interface HistoryFacts {
  /** The size of this tenant's old records. */
  readonly ownBytes: number;
  /** The size of the pages in use, without those that --auto-reclaim may free for a tenant. */
  readonly keptBytes: number;
  /** If false, both sizes may be too low. */
  readonly isMeasured: boolean;
  readonly reclaims: boolean;
}

export interface SpaceFacts {
  readonly quotaBytes: number;
  readonly inUseBytes: number;
  /** The writes that all members may have admitted, and that `inUseBytes` lacks. */
  readonly pendingBytes: number;
  /** Undefined for a tenant without neighbours. */
  readonly history: HistoryFacts | undefined;
  /** Whether a write of this cost would raise no alarm. */
  hasRoomFor(costBytes: number): boolean;
}

/** `later`: it depends on writes that are not committed yet, or on a measurement. */
export function decideSpace(facts: SpaceFacts, sizeBytes: number): 'fits' | 'later' | Shortage {
  const { quotaBytes, inUseBytes, pendingBytes, history } = facts;
  const ownBytes = sizeBytes + Math.min(REWRITTEN_VALUES * sizeBytes, RESERVED_SHARE * quotaBytes);
  const shortage = shortageOf(facts, ownBytes, 0);
  if (shortage !== undefined) return shortage;
  const costBytes = ownBytes + GROWTH_FACTOR * pendingBytes;
  if (shortageOf(facts, costBytes, pendingBytes) !== undefined) return 'later';
  if (history === undefined || history.isMeasured) return 'fits';
  const mayExceed = inUseBytes > allowedHistoryBytes(facts, inUseBytes + costBytes);
  return mayExceed && !isSmall(facts, history.ownBytes + pendingBytes) ? 'later' : 'fits';
}

function shortageOf(
  facts: SpaceFacts,
  costBytes: number,
  addedHistoryBytes: number,
): Shortage | undefined {
  const { quotaBytes, inUseBytes, history } = facts;
  const reservedBytes = RESERVED_SHARE * quotaBytes;
  // Writes reuse the pages that a compaction has freed, so the file may reach into the reserve.
  const hasFreePages = inUseBytes + costBytes + reservedBytes < quotaBytes;
  if (!facts.hasRoomFor(costBytes + (hasFreePages ? 0 : reservedBytes))) return 'database';
  if (history === undefined) return undefined;
  const historyBytes = history.ownBytes + addedHistoryBytes;
  if (history.reclaims && isSmall(facts, historyBytes)) return undefined;
  const allowedBytes = allowedHistoryBytes(facts, history.keptBytes + costBytes);
  return historyBytes > allowedBytes ? 'history' : undefined;
}

function allowedHistoryBytes({ quotaBytes }: SpaceFacts, takenBytes: number): number {
  return HISTORY_PER_FREE_BYTE * ((1 - RESERVED_SHARE) * quotaBytes - takenBytes);
}

function isSmall({ quotaBytes }: SpaceFacts, historyBytes: number): boolean {
  return historyBytes < SMALL_HISTORY_SHARE * quotaBytes;
}
