// Every decision about database space, as a pure function of what one member knows.
//
// Retained history goes only when a write finds the leader's quota full, and that of most voters, and only
// the oldest part. A member that follows Go etcd, or whose disk is nearly full, decides as a leader does.
// While that compaction runs, the file may exceed the quota, and a burst of writes is delayed. The quota
// only selects a write's response, never its effect, so members may differ in quotas and flags.

import type { ReclaimObstacle } from '../../base/reclaim-obstacles.js';
import type { MemberId, Revision } from '../../base/units.js';
import type { MemberOptions } from '../../config/member-options.js';
import type { HistoryStep } from '../../mvcc/history-sizes.js';
import type { AutomaticAlarm } from '../requests/space-alarm.js';
import { hasRoom } from '../state/quota.js';

/** History that is younger is never discarded. */
export const HISTORY_FLOOR_MS = 1000;

export const QUOTA_SHARES = {
  /** The precision of history sizes. */
  step: 1 / 256,
  /** Writes of this size cause a new plan. */
  growth: 0.01,
  /** What must be free for an alarm to end. With --auto-reclaim, only new keys use it up. */
  reclaimMargin: 0.03,
  margin: 0.1,
  /** The least that a defragmentation of partly empty pages must gain. */
  sparse: 0.05,
  /** Pinned pages, and the use, that are reported as obstacles. */
  pinned: 0.15,
  tight: 0.8,
  /** From here on, history is measured and the retention does not wait for its timer. */
  pressure: 0.5,
  /** If the file could not be shrunk again, a compaction begins in time to finish below the quota. */
  hardLimit: 0.85,
  /** A file of this size is worth a defragmentation, and live data of this size no delay. */
  full: 0.95,
  delay: 1.1,
  /** The file that a full quota needs, with its free pages. */
  file: 1.35,
  /** The quota that the manual gives to Go etcd members. */
  other: 2,
} as const;

/** Of the history that fits. Each compaction reads all live data, so it must be worth that. */
const DISCARDED_SHARE = 0.1;
/** Of the file. It is more than one compaction frees, because new writes soon reuse that. */
const FREE_SHARE = 0.25;
/** Of the space that the last compaction has left: the growth that applies the retention again. */
const REGROWTH_SHARE = 0.25;
/** From a hard limit to the quota: where writes wait. */
const HARD_DELAY_SHARE = 0.4;
/** The file may exceed the quota by the quota, or by this if it is more. */
const EXCESS_BYTES_MIN = 268_435_456;
const MARGIN_BYTES_MAX = 16_777_216;
/** Pages are at least a quarter full. Anything beyond that belongs to leases and users. */
const OVERHEAD_MAX = 4;
/** A running compaction will free more, but back-to-back ones must not postpone a defragmentation for ever. */
const COMPACTION_WAIT_MS = 60_000;
const ALARM_RETENTION_MS = 10_000;

export interface LiveEstimate {
  /** The use after a compaction of all history. */
  readonly liveBytes: number;
  /** Bytes of pages per byte of records. */
  readonly overhead: number;
}

export interface ReclaimFacts {
  readonly liveRecordBytes: number;
  readonly history: readonly HistoryStep[];
  /** Undefined until the history is measured. A compaction leaves it as it was. */
  readonly estimate: LiveEstimate | undefined;
  /** The overhead after the last defragmentation. */
  readonly denseOverhead: number;
  /** A compaction ran beside that defragmentation, so another one may reach a lower overhead. */
  readonly isDenseOverstated: boolean;
  /** Whether the disk could take a defragmentation. */
  readonly hasDiskSpace: boolean;
  /** How much the file may grow without filling the disk. */
  readonly spareDiskBytes: number;
}

export interface SpaceSizes {
  /** Infinity without a quota. */
  readonly quotaBytes: number;
  readonly fileBytes: number;
  /** Without free pages, and with the open batch. */
  readonly inUseBytes: number;
  /** The part of that which waits for a commit or a snapshot to end. */
  readonly pendingBytes: number;
  readonly hasAlarm: boolean;
  /** Undefined without --auto-reclaim. */
  readonly reclaim: ReclaimFacts | undefined;
}

export interface SpaceFacts extends SpaceSizes {
  readonly options: Pick<MemberOptions, 'autoDefragRatio' | 'autoDefragMinBytes'>;
  /** True on the leader, and on a member that cannot rely on its leader: that is Go etcd, or `lacksDisk` holds. */
  readonly mayCompact: boolean;
  /** The result of `historyQuotaOf`. With --auto-reclaim, it is finite if `mayCompact` is true. */
  readonly historyQuotaBytes: number;
  /** Whether a put, a transaction or a lease grant was applied since the database last had space. */
  readonly hasWrite: boolean;
  readonly isDelaying: boolean;
  /** The newest revision that is older than the floor. */
  readonly floorRevision: Revision;
  /** For how long compactions have run; undefined if none does. */
  readonly compactingMs: number | undefined;
  readonly isCompactionPinned: boolean;
  readonly hasSnapshotPin: boolean;
  readonly defragmentation: 'ready' | 'resting' | 'running' | 'failed';
  /** Since the retention was last applied early: the lowest use, and the time. */
  readonly lowestBytes: number;
  readonly sinceRetentionMs: number;
  /** The NOSPACE alarms that no operator is known to have activated. */
  readonly alarms: readonly AutomaticAlarm[];
  /** The size of the file when this process last raised an alarm, or Infinity. */
  readonly alarmedBytes: number;
}

export interface SpacePlan {
  /** Whether to discard what is older than --auto-compaction-retention now. */
  readonly appliesRetention: boolean;
  readonly compact: Revision | undefined;
  /** Writes are delayed so that they add no more than this. */
  readonly allowanceBytes: number;
  readonly defragments: boolean;
  readonly disarm: readonly MemberId[];
  /** Whether a write would need a compaction. */
  readonly isFull: boolean;
  readonly obstacles: readonly ReclaimObstacle[];
}

export function planSpace(facts: SpaceFacts): SpacePlan {
  // The history is the whole cluster's, so one member's lower quota must not decide about it.
  const shared = facts.mayCompact ? { ...facts, quotaBytes: facts.historyQuotaBytes } : facts;
  const isFull = usedBytes(facts) >= limitBytes(shared);
  const isNeeded = isFull && (facts.hasWrite || facts.alarms.length > 0);
  const revision = isNeeded ? revisionToCompact(shared) : undefined;
  const allowanceBytes = delayBytes(shared) - usedBytes(facts);
  return {
    appliesRetention: isRetentionDue(facts),
    compact: facts.mayCompact ? revision : undefined,
    allowanceBytes,
    defragments: isDefragmentationDue(facts),
    disarm: facts.alarms.filter((alarm) => hasEnded(facts, alarm)).map(({ memberId }) => memberId),
    isFull,
    obstacles: obstaclesOf(facts, { isDelayed: allowanceBytes <= 0, revision }),
  };
}

/** Whether a write of this cost fits the quota, with --auto-reclaim once history and free pages are gone. */
export function fits(sizes: SpaceSizes, costBytes: number): boolean {
  const { quotaBytes, fileBytes, reclaim } = sizes;
  if (hasRoom({ costBytes, sizeBytes: fileBytes, quotaBytes })) return true;
  if (reclaim === undefined) return false;
  // A full disk does not keep free pages from being reused.
  const reusesPages = sizes.inUseBytes + costBytes <= Math.min(fileBytes, quotaBytes);
  if (fileBytes + costBytes >= fileBytesMax(sizes, reusesPages)) return false;
  if (reclaim.liveRecordBytes + costBytes >= quotaBytes) return false;
  if (reclaim.estimate !== undefined && reclaim.estimate.liveBytes + costBytes < quotaBytes)
    return true;
  // While the outcome is open, an alarm neither begins nor ends.
  return (reclaim.estimate === undefined || isSparse(sizes)) && !sizes.hasAlarm;
}

/** The size at which the file is full, whatever it contains. */
export function fileBytesMax(sizes: SpaceSizes, reusesPages = false): number {
  const { quotaBytes, fileBytes, reclaim } = sizes;
  if (reclaim === undefined) return quotaBytes;
  const diskBytes = reusesPages ? Infinity : fileBytes + reclaim.spareDiskBytes;
  const excessBytes = Math.max(quotaBytes, EXCESS_BYTES_MIN);
  return Math.min(Math.max(quotaBytes, diskBytes), quotaBytes + excessBytes);
}

/** Whether writes would fail on this member before a leader with the same quota compacts. */
export function lacksDisk(sizes: SpaceSizes): boolean {
  return fileBytesMax(sizes) < QUOTA_SHARES.file * sizes.quotaBytes;
}

/** Whether the cluster has kept far more than this member's quota, which may thus be mistyped. */
export function hasLowerQuota(sizes: SpaceSizes): boolean {
  return usedBytes(sizes) > QUOTA_SHARES.other * sizes.quotaBytes;
}

/**
 * The quota at which this member discards history: the median of the voters, unless its own is higher.
 * A single mistyped quota, low or high, thus has no effect on the others. Of two, the higher one counts.
 */
export function historyQuotaOf(
  sizes: SpaceSizes,
  peers: { readonly voterQuotas: readonly (number | undefined)[]; readonly wasCompacting: boolean },
): number {
  const { voterQuotas, wasCompacting } = peers;
  const reported = voterQuotas.flatMap((bytes) => bytes || []);
  const isUnconfirmed = voterQuotas.length > 0 && voterQuotas.every((one) => one === undefined);
  // Go etcd reports no quota, but what it has kept shows a higher one. A later burst shows nothing.
  if (isUnconfirmed && !wasCompacting && hasLowerQuota(sizes)) return Infinity;
  const quotas = [sizes.quotaBytes, ...reported].sort((a, b) => a - b);
  return Math.max(sizes.quotaBytes, quotas[Math.floor(quotas.length / 2)]);
}

export function usedBytes({ inUseBytes, pendingBytes }: SpaceSizes): number {
  return inUseBytes - pendingBytes;
}

export function estimateLive(sizeBytes: number, reclaim: ReclaimFacts): LiveEstimate {
  const historyBytes = bytesUpTo(reclaim.history, Infinity);
  const overhead = Math.min(OVERHEAD_MAX, sizeBytes / (reclaim.liveRecordBytes + historyBytes));
  return { liveBytes: sizeBytes - overhead * historyBytes, overhead };
}

function limitBytes({ quotaBytes, reclaim }: SpaceSizes): number {
  if (reclaim === undefined || reclaim.hasDiskSpace) return quotaBytes;
  const halfwayBytes = ((reclaim.estimate?.liveBytes ?? 0) + quotaBytes) / 2;
  return Math.max(QUOTA_SHARES.hardLimit * quotaBytes, halfwayBytes);
}

function revisionToCompact(facts: SpaceFacts): Revision | undefined {
  const { reclaim, quotaBytes, floorRevision } = facts;
  if (reclaim?.estimate === undefined || facts.compactingMs !== undefined) return undefined;
  const { liveBytes, overhead } = reclaim.estimate;
  // No write would succeed afterwards, and the quota may be mistyped.
  if (liveBytes >= quotaBytes) return undefined;
  const neededBytes = usedBytes(facts) - limitBytes(facts);
  const batchBytes = DISCARDED_SHARE * (limitBytes(facts) - liveBytes);
  let freedBytes = 0;
  let chosen: Revision | undefined;
  for (const { revision, sizeBytes } of reclaim.history) {
    const nextBytes = freedBytes + overhead * sizeBytes;
    // One revision, such as a mistaken delete, can hold most of the history.
    const isEnough = freedBytes > neededBytes && nextBytes > neededBytes + batchBytes;
    if (isEnough || revision > floorRevision) break;
    chosen = revision;
    freedBytes = nextBytes;
  }
  return freedBytes > Math.min(neededBytes, batchBytes) ? chosen : undefined;
}

/** The use at which writes wait. */
function delayBytes(facts: SpaceFacts): number {
  const { quotaBytes, reclaim } = facts;
  // Waiting frees nothing if live data fills the quota.
  if (reclaim?.estimate === undefined) return Infinity;
  if (reclaim.estimate.liveBytes >= QUOTA_SHARES.full * quotaBytes) return Infinity;
  const limit = limitBytes(facts);
  const markBytes = reclaim.hasDiskSpace
    ? QUOTA_SHARES.delay * quotaBytes
    : limit + HARD_DELAY_SHARE * (quotaBytes - limit);
  if (facts.mayCompact) return markBytes;
  // Nor does it free history that the leader chooses to keep.
  return markBytes + reclaim.estimate.overhead * bytesUpTo(reclaim.history, facts.floorRevision);
}

/** A compaction reads all live data, so the next one needs new writes first, unless an alarm blocks those. */
function isRetentionDue(facts: SpaceFacts): boolean {
  const { quotaBytes, lowestBytes } = facts;
  if (facts.compactingMs !== undefined) return false;
  if (facts.hasAlarm && facts.sinceRetentionMs >= ALARM_RETENTION_MS) return true;
  const growthBytes = Math.max(
    QUOTA_SHARES.growth * quotaBytes,
    REGROWTH_SHARE * (quotaBytes - lowestBytes),
  );
  const dueBytes = Math.max(QUOTA_SHARES.pressure * quotaBytes, lowestBytes + growthBytes);
  return facts.inUseBytes >= dueBytes;
}

function isDefragmentationDue(facts: SpaceFacts): boolean {
  const { fileBytes, defragmentation, compactingMs = Infinity } = facts;
  if (!isAutomatic(facts) || defragmentation === 'running' || defragmentation === 'failed')
    return false;
  const need = reclaimNeed(facts);
  if (need === 'urgent') return true;
  if (compactingMs < COMPACTION_WAIT_MS) return false;
  if (wouldEndAlarm(facts)) return true;
  const { autoDefragRatio: ratio, autoDefragMinBytes: leastBytes } = facts.options;
  const isFragmented =
    ratio > 0 && fileBytes - facts.inUseBytes >= Math.max(leastBytes, ratio * fileBytes);
  return defragmentation === 'ready' && (need === 'useful' || isFragmented);
}

/** By a defragmentation. Another member's alarm counts too, because this one would raise the next. */
export function wouldEndAlarm(sizes: SpaceSizes): boolean {
  const safeBytes = (1 - QUOTA_SHARES.margin) * sizes.quotaBytes;
  return sizes.hasAlarm && sizes.fileBytes > safeBytes && sizes.inUseBytes <= safeBytes;
}

/** 'urgent' if writes fail, or soon will, without a defragmentation. */
function reclaimNeed(sizes: SpaceSizes): 'none' | 'useful' | 'urgent' {
  const { quotaBytes, fileBytes, reclaim } = sizes;
  if (reclaim?.estimate === undefined || reclaim.liveRecordBytes >= quotaBytes) return 'none';
  if (isSparse(sizes)) return reclaim.estimate.liveBytes >= quotaBytes ? 'urgent' : 'useful';
  const hasFreePages = fileBytes - sizes.inUseBytes >= FREE_SHARE * fileBytes;
  if (fileBytes <= QUOTA_SHARES.full * quotaBytes || !hasFreePages) return 'none';
  return fileBytes > (quotaBytes + fileBytesMax(sizes)) / 2 ? 'urgent' : 'useful';
}

/** Compactions leave pages partly empty, and only new writes can repeat that. */
function isSparse({ quotaBytes, reclaim }: SpaceSizes): boolean {
  if (reclaim?.estimate === undefined) return false;
  const { liveBytes, overhead } = reclaim.estimate;
  // An alarm needs proof that a defragmentation would not help.
  const isUnproven = reclaim.isDenseOverstated && liveBytes >= QUOTA_SHARES.full * quotaBytes;
  const denseOverhead = isUnproven ? 1 : reclaim.denseOverhead;
  const gainBytes = liveBytes * (1 - denseOverhead / overhead);
  return gainBytes > Math.max(QUOTA_SHARES.sparse * quotaBytes, quotaBytes - liveBytes);
}

/** A member that is still out of space raises its alarm again at the next write. */
function hasEnded(facts: SpaceFacts, { member }: AutomaticAlarm): boolean {
  if (member === 'former') return true;
  if (member === 'connected') return false;
  const mayEnd =
    member === 'local'
      ? isAutomatic(facts) || facts.fileBytes < facts.alarmedBytes
      : isAutomatic(facts) && facts.mayCompact;
  const share = facts.reclaim ? QUOTA_SHARES.reclaimMargin : QUOTA_SHARES.margin;
  return mayEnd && fits(facts, Math.min(share * facts.quotaBytes, MARGIN_BYTES_MAX));
}

function isAutomatic({ reclaim, options }: SpaceFacts): boolean {
  return reclaim !== undefined || options.autoDefragRatio > 0;
}

function obstaclesOf(
  facts: SpaceFacts,
  planned: { readonly isDelayed: boolean; readonly revision: Revision | undefined },
): ReclaimObstacle[] {
  const { quotaBytes, reclaim } = facts;
  if (reclaim === undefined) return [];
  const tightBytes = QUOTA_SHARES.tight * quotaBytes;
  const pinsPages = facts.hasSnapshotPin && facts.pendingBytes > QUOTA_SHARES.pinned * quotaBytes;
  const isPinned = facts.inUseBytes > tightBytes && (facts.isCompactionPinned || pinsPages);
  const liveBytes = isSparse(facts) ? undefined : reclaim.estimate?.liveBytes;
  const isOver = usedBytes(facts) > QUOTA_SHARES.delay * quotaBytes;
  const present: Record<ReclaimObstacle, boolean> = {
    'live-data': (liveBytes ?? reclaim.liveRecordBytes) > tightBytes,
    pinned: isPinned,
    'disk-full': facts.fileBytes > QUOTA_SHARES.pressure * quotaBytes && !reclaim.hasDiskSpace,
    'write-rate': facts.isDelaying && planned.isDelayed && !isPinned,
    leader:
      isOver &&
      (facts.mayCompact ? facts.historyQuotaBytes > quotaBytes : planned.revision !== undefined),
  };
  return (Object.keys(present) as ReclaimObstacle[]).filter((reason) => present[reason]);
}

function bytesUpTo(history: readonly HistoryStep[], newest: Revision): number {
  return history.reduce((sum, step) => sum + (step.revision <= newest ? step.sizeBytes : 0), 0);
}
