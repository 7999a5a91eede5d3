// --auto-reclaim: keeps history from filling the quota.
//
// Three measures follow each other as the database grows: a compaction (space-plan), delayed writes
// (write-pacer), and a file that exceeds the quota until its next defragmentation. The last one covers
// what no member can plan for, such as a follower that catches up faster than it compacts. The quota
// only selects a write's response, never its effect, so members may differ in this.

import { type EtcdError, Errors } from '../../base/errors.js';
import type { LogFields, Logger } from '../../base/log.js';
import { sizeText } from '../../base/quantities.js';
import type { Revision } from '../../base/units.js';
import type { Host, TimerHandle } from '../../host/host.js';
import type { HistorySizes } from '../../mvcc/history-sizes.js';
import { AlarmType } from '../../wire/gen/etcdserverpb.js';
import type { ServerMetrics } from '../metrics/metrics.js';
import type { State } from '../state/state.js';
import { ReclaimReport } from './reclaim-report.js';
import { RevisionAges } from './revision-ages.js';
import { planSpace, revisionToCompact, type SpacePlan, type SpaceUse } from './space-plan.js';
import { WritePacer, type WritePacerPorts } from './write-pacer.js';

/** History that is younger is never discarded. */
export const HISTORY_FLOOR_MS = 1000;

const CHECK_MS = 100;
const DELAYING_CHECK_MS = 10;
const RETRY_MS = 1000;
/** The file may exceed the quota by the quota, or by this if it is more. */
const EXCESS_BYTES_MIN = 268_435_456;
/** In shares of the quota: the precision of history sizes, and the use at which they are needed. */
const STEP_SHARE = 1 / 256;
const MEASURE_SHARE = 0.5;
/** In shares of the quota: what is reported as an obstacle. */
const LIVE_SHARE = 0.8;
const PINNED_SHARE = 0.15;
/** In shares of the quota: a larger file is defragmented if enough is free. etcd's alert is at 0.95. */
const FILE_SHARE = 0.95;
const FREE_SHARE = 0.05;

export interface AutoReclaimPorts extends Pick<WritePacerPorts, 'propose'> {
  readonly host: Pick<Host, 'clock' | 'timers'>;
  readonly log: Logger;
  readonly metrics: ServerMetrics;
  readonly quotaBytes: number;
  readonly state: () => State;
  readonly hasGoMember: () => boolean;
  readonly isLeader: () => boolean;
  readonly compact: (revision: Revision, done: (refusal: EtcdError | undefined) => void) => void;
  readonly isDefragmenting: () => boolean;
  /** Whether the disk could take a defragmentation. */
  readonly hasDiskSpace: () => boolean;
}

export class AutoReclaim {
  readonly pacer: WritePacer;
  private readonly ports: AutoReclaimPorts;
  private readonly report: ReclaimReport;
  private readonly ages: RevisionAges;
  private timer: TimerHandle | undefined;
  /** From the last check at which the sizes were known. They are not during a compaction. */
  private plan: SpacePlan | undefined;
  private writesWaitAtBytes = Infinity;
  private membersCount = 1;
  /** The overhead after the last defragmentation; undefined until the next plan. */
  private denseOverhead: number | undefined = 1;
  private compactFromMs = 0;
  private unpinnedAtMs: number;

  constructor(ports: AutoReclaimPorts) {
    const { clock } = ports.host;
    this.ports = ports;
    this.unpinnedAtMs = this.nowMs();
    this.report = new ReclaimReport(ports.log, clock, ports.metrics);
    this.ages = new RevisionAges(clock, HISTORY_FLOOR_MS);
    this.pacer = new WritePacer({
      clock,
      propose: ports.propose,
      // Every other member may have as much in flight.
      allowanceBytes: () => (this.writesWaitAtBytes - this.usedBytes()) / this.membersCount,
      onDelayed: () => {
        this.report.delayedWrites.value += 1;
      },
    });
  }

  start(): void {
    this.check();
    this.pacer.release();
    const delayMs = this.pacer.isDelaying ? DELAYING_CHECK_MS : CHECK_MS;
    this.timer = this.ports.host.timers.after(delayMs, () => this.start());
  }

  stop(): void {
    this.timer?.cancel();
  }

  /** The size at which the file is full, whatever it contains. */
  fileBytesMax(reusesPages = false): number {
    const { quotaBytes, hasDiskSpace } = this.ports;
    return reusesPages || hasDiskSpace()
      ? quotaBytes + Math.max(quotaBytes, EXCESS_BYTES_MIN)
      : quotaBytes;
  }

  /** Whether a write of this cost fits the quota once history and free pages are reclaimed. */
  willFit(costBytes: number): boolean {
    const { backend, alarms } = this.ports.state();
    const fileBytes = backend.sizeBytes();
    // A full disk does not keep free pages from being reused.
    const neededBytes = backend.sizeInUseBytes() + backend.openBatchBytes() + costBytes;
    const isInside = neededBytes <= Math.min(fileBytes, this.ports.quotaBytes);
    if (fileBytes + costBytes >= this.fileBytesMax(isInside)) return false;
    const leftBytes = this.ports.quotaBytes - costBytes;
    if (this.sizes().liveBytes >= leftBytes) return false;
    if (this.plan !== undefined && this.plan.liveBytes < leftBytes) return true;
    // While the outcome is open, an alarm neither begins nor ends.
    const isOpen = this.plan === undefined || this.isSparse(this.plan);
    return isOpen && !alarms.isRaised(AlarmType.nospace);
  }

  /** 'urgent' if writes fail, or soon will, without a defragmentation. */
  defragmentationNeed(): 'none' | 'useful' | 'urgent' {
    const { plan } = this;
    const { quotaBytes, state } = this.ports;
    const { backend } = state();
    if (plan === undefined || this.sizes().liveBytes >= quotaBytes) return 'none';
    if (this.isSparse(plan)) return plan.liveBytes >= quotaBytes ? 'urgent' : 'useful';
    const fileBytes = backend.sizeBytes();
    const freeBytes = fileBytes - backend.sizeInUseBytes();
    if (fileBytes <= FILE_SHARE * quotaBytes || freeBytes < FREE_SHARE * quotaBytes) return 'none';
    return fileBytes > (quotaBytes + this.fileBytesMax()) / 2 ? 'urgent' : 'useful';
  }

  /** A received snapshot has replaced the database. */
  onSnapshot(): void {
    this.sizes();
    this.denseOverhead = 1;
    this.plan = undefined;
  }

  onDefragmented(): void {
    this.report.defragmentations.value += 1;
    this.denseOverhead = undefined;
    this.plan = undefined;
  }

  private check(): void {
    const { quotaBytes, state } = this.ports;
    const { store, membership } = state();
    const sizes = this.sizes();
    this.ages.note({ revision: store.currentRevision, ageMs: 0 });
    this.membersCount = Math.max(1, membership.members().length);
    const use: SpaceUse = {
      quotaBytes,
      usedBytes: this.usedBytes(),
      liveRecordBytes: sizes.liveBytes,
      history: sizes.stepsAfter(store.compactRevision),
      hasGoMember: this.ports.hasGoMember(),
    };
    const isSmall = use.usedBytes < MEASURE_SHARE * quotaBytes;
    if (!isSmall) store.completeHistorySizes();
    if (!store.isCompacting && (sizes.isComplete || isSmall)) this.follow(use);
    this.reportObstacles();
  }

  private follow(use: SpaceUse): void {
    const plan = planSpace(use);
    this.plan = plan;
    // With little data, the fixed pages would dominate the overhead.
    this.denseOverhead ??= use.usedBytes < MEASURE_SHARE * use.quotaBytes ? 1 : plan.overhead;
    // Waiting frees nothing if live data fills the quota.
    const isFull = plan.liveBytes >= FILE_SHARE * use.quotaBytes;
    this.writesWaitAtBytes = isFull ? Infinity : plan.writesWaitAtBytes;
    if (this.nowMs() < this.compactFromMs) return;
    const floorRevision = this.ages.revisionAt(HISTORY_FLOOR_MS) ?? 0;
    const revision = revisionToCompact(use, { isLeader: this.ports.isLeader(), floorRevision });
    if (revision !== undefined) this.compact(revision);
  }

  private compact(revision: Revision): void {
    const { log, compact, state } = this.ports;
    const keptRevisions = state().store.currentRevision - revision;
    const fields = { revision, 'kept-revisions': keptRevisions, ...this.evidence() };
    this.compactFromMs = Infinity;
    compact(revision, (refusal) => {
      this.compactFromMs = this.nowMs() + CHECK_MS;
      if (refusal === undefined) {
        this.report.compactions.value += 1;
        log.info('--auto-reclaim compacted the oldest history', fields);
      } else if (refusal !== Errors.compacted) {
        this.compactFromMs += RETRY_MS;
        log.warn('--auto-reclaim failed to compact', { ...fields, error: refusal.message });
      }
    });
  }

  private reportObstacles(): void {
    const { plan } = this;
    const { quotaBytes, state, isDefragmenting, hasDiskSpace } = this.ports;
    const { store, backend } = state();
    const isTight = backend.sizeInUseBytes() > LIVE_SHARE * quotaBytes;
    const pinsPages = backend.pinCount() > 0 && backend.pendingBytes() > PINNED_SHARE * quotaBytes;
    const isPinned = isTight && (store.isCompactionPinned || (pinsPages && !isDefragmenting()));
    if (!isPinned) this.unpinnedAtMs = this.nowMs();
    const isKnown = plan !== undefined && !this.isSparse(plan);
    const present = {
      'live-data': (isKnown ? plan : this.sizes()).liveBytes > LIVE_SHARE * quotaBytes,
      pinned: this.nowMs() - this.unpinnedAtMs >= HISTORY_FLOOR_MS,
      'disk-full': backend.sizeBytes() > MEASURE_SHARE * quotaBytes && !hasDiskSpace(),
      'write-rate':
        this.pacer.isDelaying && this.usedBytes() >= this.writesWaitAtBytes && !isPinned,
    };
    this.report.update(present, () => this.evidence());
  }

  /** Compactions leave pages partly empty, and only new writes can repeat that. */
  private isSparse({ liveBytes, overhead }: SpacePlan): boolean {
    const { quotaBytes } = this.ports;
    const gainBytes = liveBytes * (1 - (this.denseOverhead ?? overhead) / overhead);
    return gainBytes > Math.max(FREE_SHARE * quotaBytes, quotaBytes - liveBytes);
  }

  private evidence(): LogFields {
    return {
      'live-size': sizeText(Math.round((this.plan ?? this.sizes()).liveBytes)),
      'used-size': sizeText(this.usedBytes()),
      'quota-size': sizeText(this.ports.quotaBytes),
    };
  }

  private usedBytes(): number {
    const { backend } = this.ports.state();
    return backend.sizeInUseBytes() - backend.pendingBytes() + backend.openBatchBytes();
  }

  private sizes(): HistorySizes {
    return this.ports.state().store.historySizes(STEP_SHARE * this.ports.quotaBytes);
  }

  private nowMs(): number {
    return this.ports.host.clock.monotonicUs() / 1000;
  }
}
