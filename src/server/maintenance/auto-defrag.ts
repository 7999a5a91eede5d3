// Defragments this member's database when enough of it is free (--auto-defrag-ratio), when
// --auto-reclaim needs that, or when it would end a NOSPACE alarm. It never compacts.

import type { Logger } from '../../base/log.js';
import type { MemberOptions } from '../../config/member-options.js';
import type { Host, TimerHandle } from '../../host/host.js';
import { AlarmType } from '../../wire/gen/etcdserverpb.js';
import type { AutoReclaim } from '../reclaim/auto-reclaim.js';
import { effectiveQuotaBytes } from '../state/quota.js';
import type { State } from '../state/state.js';
import type { Defragmentations } from './defragment.js';

const CHECK_MS = 1000;
const RETRY_MS = 60_000;
/** The pause after a run, in multiples of its duration. It bounds the share of disk time. */
const REST_FACTOR = 4;
const REST_MS_MIN = 10_000;
/** A running compaction will free more, but back-to-back ones must not postpone a run for ever. */
const COMPACTION_WAIT_CHECKS = 60;
/** The margin keeps the next write from raising the alarm again. */
const SAFE_SHARE_OF_QUOTA = 0.9;
/** Both files and the WAL grow during the copy, and a full disk would stop the member. */
const DISK_FACTOR = 1.2;
const DISK_WAL_SEGMENTS = 2;

interface DefragmentedMember {
  readonly host: Host;
  readonly log: Logger;
  readonly options: MemberOptions;
  readonly state: State;
}

export class AutoDefrag {
  private readonly member: DefragmentedMember;
  private readonly defragmentations: Defragmentations;
  private readonly dbPath: string;
  private readonly safeBytes: number;
  private timer: TimerHandle | undefined;
  private restUntilMs = 0;
  private retryAtMs = 0;
  private postponedChecks = 0;
  private readonly reclaim: AutoReclaim | undefined;
  private disk = { hasSpace: true, untilMs: 0 };

  constructor(
    member: DefragmentedMember,
    defragmentations: Defragmentations,
    dbPath: string,
    reclaim?: AutoReclaim,
  ) {
    this.reclaim = reclaim;
    this.member = member;
    this.defragmentations = defragmentations;
    this.dbPath = dbPath;
    const quotaBytes = effectiveQuotaBytes(member.options.quotaBackendBytes);
    this.safeBytes = SAFE_SHARE_OF_QUOTA * (quotaBytes ?? Number.POSITIVE_INFINITY);
  }

  start(): void {
    this.timer = this.member.host.timers.after(CHECK_MS, () => {
      this.start();
      if (this.defragmentations.isRunning || !this.isDue()) this.postponedChecks = 0;
      else if (
        !this.member.state.store.isCompacting ||
        (this.reclaim?.defragmentationNeed() ?? 'none') !== 'none' ||
        ++this.postponedChecks > COMPACTION_WAIT_CHECKS
      ) {
        this.run();
      }
    });
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  /** Whether the disk could take a defragmentation, at most a second ago. */
  hasDiskSpace(): boolean {
    const nowMs = this.nowMs();
    if (nowMs >= this.disk.untilMs)
      this.disk = { hasSpace: this.diskSpaceError() === undefined, untilMs: nowMs + CHECK_MS };
    return this.disk.hasSpace;
  }

  private nowMs(): number {
    return this.member.host.clock.monotonicUs() / 1000;
  }

  private isDue(): boolean {
    const nowMs = this.nowMs();
    if (nowMs < this.retryAtMs) return false;
    const need = this.reclaim?.defragmentationNeed();
    if (need === 'urgent' || this.wouldEndAlarm()) return true;
    return nowMs >= this.restUntilMs && (need === 'useful' || this.isFragmented());
  }

  private isFragmented(): boolean {
    const { backend } = this.member.state;
    const { autoDefragRatio, autoDefragMinBytes } = this.member.options;
    if (autoDefragRatio === 0) return false;
    const freeBytes = backend.sizeBytes() - backend.sizeInUseBytes();
    return freeBytes >= Math.max(autoDefragMinBytes, autoDefragRatio * backend.sizeBytes());
  }

  /** Another member's alarm counts too, because this one would raise the next. */
  private wouldEndAlarm(): boolean {
    const { alarms, backend } = this.member.state;
    if (!alarms.isRaised(AlarmType.nospace)) return false;
    return backend.sizeBytes() > this.safeBytes && backend.sizeInUseBytes() <= this.safeBytes;
  }

  private run(): void {
    const startMs = this.nowMs();
    const finish = (error: string | undefined): void => {
      if (this.timer === undefined) return;
      const nowMs = this.nowMs();
      this.restUntilMs = nowMs + Math.max(REST_MS_MIN, REST_FACTOR * (nowMs - startMs));
      if (error !== undefined || this.wouldEndAlarm()) this.retryAtMs = nowMs + RETRY_MS;
      if (error === undefined) this.reclaim?.onDefragmented();
      else
        this.member.log.warn('automatic defragmentation failed; retrying in a minute', { error });
    };
    const error = this.diskSpaceError();
    if (error !== undefined) finish(error);
    else {
      this.member.log.info('starting automatic defragmentation');
      this.defragmentations.run(finish);
    }
  }

  private diskSpaceError(): string | undefined {
    const { host, options, state } = this.member;
    const usedBytes = state.backend.sizeInUseBytes() - state.backend.pendingBytes();
    // A copy in progress has taken its space already.
    const copyBytes = this.defragmentations.isRunning ? 0 : Math.ceil(DISK_FACTOR * usedBytes);
    const neededBytes = copyBytes + DISK_WAL_SEGMENTS * options.walSegmentBytes;
    const freeBytes = host.disk.freeBytes(this.dbPath);
    if (freeBytes >= neededBytes) return undefined;
    return `not enough disk space: ${neededBytes} bytes are needed, ${freeBytes} are free`;
  }
}
