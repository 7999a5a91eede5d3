// Gathers the facts for the space plan (reclaim/space-plan), and carries it out. It decides nothing.

import { Errors } from '../../base/errors.js';
import type { LogFields } from '../../base/log.js';
import { sizeText } from '../../base/quantities.js';
import type { Revision } from '../../base/units.js';
import { AlarmType } from '../../wire/gen/etcdserverpb.js';
import { ReclaimReport } from '../reclaim/reclaim-report.js';
import { RevisionAges } from '../reclaim/revision-ages.js';
import * as plans from '../reclaim/space-plan.js';
import { SpaceAlarm } from '../requests/space-alarm.js';
import type { Allowance } from '../requests/write-admission.js';
import { effectiveQuotaBytes, hasRoom } from '../state/quota.js';
import { type AutoCompaction, proposeCompaction } from './auto-compaction.js';
import type { Defragmentations } from './defragment.js';
import type { MaintainedMember } from './maintained-member.js';

const { HISTORY_FLOOR_MS, QUOTA_SHARES } = plans;
/** Ages are rounded to milliseconds. */
const FLOOR_AGE_MS = HISTORY_FLOOR_MS + 1;
const COMPACTION_PAUSE_MS = 100;
const RETRY_MS = 1000;

export interface SpacePorts {
  readonly hasQueuedWrites: () => boolean;
  readonly defragmentations: Defragmentations;
  readonly autoCompaction: AutoCompaction | undefined;
  /** Whether the leader is known to be Go etcd. */
  readonly followsGoEtcd: () => boolean;
  /** What the other voters have reported; undefined while a first report is awaited. */
  readonly voterQuotas: () => readonly (number | undefined)[] | undefined;
}

export class SpaceControl {
  readonly alarm: SpaceAlarm;
  /** Infinity without a quota. */
  readonly quotaBytes: number;
  /** Undefined without --auto-reclaim, and until the history is measured. */
  estimate: plans.LiveEstimate | undefined;
  /** Both are undefined without --auto-reclaim. */
  readonly allowance: Allowance | undefined;
  private readonly report: ReclaimReport | undefined;
  private readonly member: MaintainedMember;
  private readonly ports: SpacePorts;
  private readonly ages: RevisionAges;
  /** Undefined from a defragmentation until the next estimate. */
  private denseOverhead: number | undefined = 1;
  /** Of the last defragmentation, at its start; undefined if a compaction was running. */
  private compactedBeforeDefrag: Revision | undefined;
  private isDenseOverstated = false;
  private hasWrite = false;
  private mayCompact = false;
  private historyQuotaBytes = Infinity;
  /** Since the last plan. */
  private writtenBytes = 0;
  private allowanceBytes = Infinity;
  private membersCount = 1;
  private compactFromMs = 0;
  private compactingSinceMs: number | undefined;
  private retention = { lowestBytes: 0, atMs: -Infinity };

  constructor(member: MaintainedMember, ports: SpacePorts) {
    const { host, log, metrics, options } = member;
    this.member = member;
    this.ports = ports;
    this.quotaBytes = effectiveQuotaBytes(options.quotaBackendBytes) ?? Infinity;
    this.alarm = new SpaceAlarm(member);
    this.ages = new RevisionAges(host.clock, FLOOR_AGE_MS);
    if (!options.autoReclaim || this.quotaBytes === Infinity) return;
    const report = new ReclaimReport(log, metrics.server);
    this.report = report;
    this.allowance = {
      // Every other member may have as much in flight.
      bytes: () => (this.allowanceBytes - this.writtenBytes) / this.membersCount,
      onDelayed: () => report.delayedWrites.value++,
      onPoll: () => member.isRunning() && this.check(),
    };
  }

  /** HOT: bench/load put. */
  fits(costBytes: number): boolean {
    const sizeBytes = this.member.state.backend.sizeBytes();
    if (hasRoom({ costBytes, sizeBytes, quotaBytes: this.quotaBytes })) return true;
    return plans.fits(this.sizes(), costBytes);
  }

  /** HOT: bench/load put. Like `fits`, for a write that is being applied. */
  onWrite(costBytes: number): boolean {
    this.writtenBytes += costBytes;
    this.hasWrite ||= costBytes > 0;
    return this.fits(costBytes);
  }

  /** The size of the file at which writes fail; undefined without a quota. */
  fileBytesMax(): number | undefined {
    return this.quotaBytes === Infinity ? undefined : plans.fileBytesMax(this.sizes());
  }

  onApplied(): void {
    if (this.writtenBytes >= QUOTA_SHARES.growth * this.quotaBytes) this.check();
  }

  /** The member has applied everything that was committed before its start, and serves no client yet. */
  onReady(): void {
    this.alarm.adoptStored();
    this.check();
  }

  /** A received snapshot has replaced the database. */
  onSnapshot(): void {
    this.ports.defragmentations.endPause();
    this.denseOverhead = 1;
    this.estimate = undefined;
    // The new store starts to count its history here, between two writes.
    this.sizes();
  }

  /** Call it at the start, and with each tick. */
  check(): void {
    const nowMs = this.nowMs();
    this.measure(nowMs);
    this.historyQuotaBytes = this.findHistoryQuota();
    const isInCharge = this.member.isLeader() || this.actsForLeader();
    const mayCompact = isInCharge && (!this.allowance || this.historyQuotaBytes < Infinity);
    // The writes of an earlier leader were measured by that leader's quota.
    if (mayCompact && !this.mayCompact) this.hasWrite = false;
    this.mayCompact = mayCompact;
    const facts = this.facts(nowMs);
    const plan = plans.planSpace(facts);
    this.hasWrite &&= plan.isFull;
    this.writtenBytes = 0;
    this.allowanceBytes = plan.allowanceBytes;
    this.retention.lowestBytes = facts.lowestBytes;
    this.report?.update(plan.obstacles, nowMs, () => this.evidence());
    if (plan.appliesRetention) {
      this.retention = { lowestBytes: facts.inUseBytes, atMs: nowMs };
      this.ports.autoCompaction?.compactNow();
    }
    if (plan.compact !== undefined && nowMs >= this.compactFromMs) this.compact(plan.compact);
    if (plan.defragments) this.defragment(nowMs);
    this.alarm.disarm(plan.disarm);
  }

  private findHistoryQuota(): number {
    if (this.allowance === undefined) return this.quotaBytes;
    const voterQuotas = this.ports.voterQuotas();
    if (voterQuotas === undefined) return Infinity;
    return plans.historyQuotaOf(this.sizes(), { voterQuotas, wasCompacting: this.mayCompact });
  }

  private actsForLeader(): boolean {
    if (this.allowance === undefined) return false;
    const { state, localId } = this.member;
    const sizes = this.sizes();
    if (plans.hasLowerQuota(sizes)) return false;
    const isVoter = state.membership.member(localId)?.isLearner === false;
    return plans.lacksDisk(sizes) || (isVoter && this.ports.followsGoEtcd());
  }

  private measure(nowMs: number): void {
    const { store, membership } = this.member.state;
    this.compactingSinceMs = store.isCompacting ? (this.compactingSinceMs ?? nowMs) : undefined;
    const sizes = this.sizes();
    if (sizes.reclaim === undefined) return;
    this.ages.note({ revision: store.currentRevision, ageMs: 0 });
    this.membersCount = Math.max(1, membership.members().length);
    const usedBytes = plans.usedBytes(sizes);
    const isSmall = usedBytes < QUOTA_SHARES.pressure * this.quotaBytes;
    if (!isSmall) store.completeHistorySizes();
    const { isComplete } = store.historySizes(QUOTA_SHARES.step * this.quotaBytes);
    if (store.isCompacting || !(isComplete || isSmall)) return;
    this.estimate = plans.estimateLive(usedBytes, sizes.reclaim);
    if (this.denseOverhead !== undefined) return;
    // With little data, the fixed pages would dominate the overhead.
    this.denseOverhead = isSmall ? 1 : this.estimate.overhead;
    this.isDenseOverstated = store.compactRevision !== this.compactedBeforeDefrag;
  }

  private sizes(): plans.SpaceSizes {
    const { backend, store, alarms } = this.member.state;
    const history = this.report && store.historySizes(QUOTA_SHARES.step * this.quotaBytes);
    const { defragmentations } = this.ports;
    const hasDiskSpace = history !== undefined && defragmentations.hasDiskSpace(this.nowMs());
    return {
      quotaBytes: this.quotaBytes,
      fileBytes: backend.sizeBytes(),
      inUseBytes: backend.sizeInUseBytes() + backend.openBatchBytes(),
      pendingBytes: backend.pendingBytes(),
      hasAlarm: alarms.isRaised(AlarmType.nospace),
      reclaim: history && {
        liveRecordBytes: history.liveBytes,
        history: history.stepsAfter(store.compactRevision),
        estimate: this.estimate,
        denseOverhead: this.denseOverhead ?? 1,
        isDenseOverstated: this.isDenseOverstated,
        hasDiskSpace,
        spareDiskBytes: hasDiskSpace ? Infinity : defragmentations.spareDiskBytes(),
      },
    };
  }

  private facts(nowMs: number): plans.SpaceFacts {
    const { member, compactingSinceMs, retention } = this;
    const { backend, store } = member.state;
    const sizes = this.sizes();
    const defragmentation = this.ports.defragmentations.phaseAt(nowMs);
    return {
      ...sizes,
      options: member.options,
      mayCompact: this.mayCompact,
      historyQuotaBytes: this.historyQuotaBytes,
      hasWrite: this.hasWrite,
      isDelaying: this.ports.hasQueuedWrites(),
      floorRevision: this.ages.revisionAt(FLOOR_AGE_MS) ?? 0,
      compactingMs: compactingSinceMs === undefined ? undefined : nowMs - compactingSinceMs,
      isCompactionPinned: store.isCompactionPinned,
      hasSnapshotPin: backend.pinCount() > 0 && defragmentation !== 'running',
      defragmentation,
      lowestBytes: Math.min(retention.lowestBytes, sizes.inUseBytes),
      sinceRetentionMs: nowMs - retention.atMs,
      alarms: this.alarm.automatic(),
      alarmedBytes: this.alarm.alarmedBytes,
    };
  }

  private compact(revision: Revision): void {
    const { log, state } = this.member;
    const keptRevisions = state.store.currentRevision - revision;
    const fields = { revision, 'kept-revisions': keptRevisions, ...this.evidence() };
    this.compactFromMs = Infinity;
    proposeCompaction(this.member, { revision, endsWithTerm: true }, (refusal) => {
      this.compactFromMs = this.nowMs() + COMPACTION_PAUSE_MS;
      if (refusal === undefined) {
        if (this.report !== undefined) this.report.compactions.value += 1;
        log.info('--auto-reclaim compacted the oldest history', fields);
      } else if (refusal !== Errors.compacted) {
        this.compactFromMs += RETRY_MS;
        log.warn('--auto-reclaim failed to compact', { ...fields, error: refusal.message });
      }
    });
  }

  private defragment(nowMs: number): void {
    const { store } = this.member.state;
    this.compactedBeforeDefrag = store.isCompacting ? undefined : store.compactRevision;
    this.ports.defragmentations.runAutomatically(nowMs, () => this.onDefragmented());
  }

  private onDefragmented(): boolean {
    if (this.report !== undefined) this.report.defragmentations.value += 1;
    this.denseOverhead = undefined;
    this.estimate = undefined;
    return !plans.wouldEndAlarm(this.sizes());
  }

  private evidence(): LogFields {
    const sizes = this.sizes();
    const liveBytes = this.estimate?.liveBytes ?? sizes.reclaim?.liveRecordBytes ?? 0;
    return {
      'live-size': sizeText(Math.round(liveBytes)),
      'used-size': sizeText(plans.usedBytes(sizes)),
      'quota-size': sizeText(this.quotaBytes),
    };
  }

  private nowMs(): number {
    return this.member.host.clock.monotonicUs() / 1000;
  }
}
