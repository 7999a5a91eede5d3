// `--auto-defrag-ratio`: defragments this member's database when enough of it is free, and disarms
// this member's NOSPACE alarm once the file is safely under the quota. It never compacts.

import { isEtcdError } from '../../base/errors.js';
import type { Logger } from '../../base/log.js';
import { databaseSizes } from '../../base/quantities.js';
import type { MemberId } from '../../base/units.js';
import type { MemberOptions } from '../../config/member-options.js';
import { DiskError, type Host, type TimerHandle } from '../../host/host.js';
import { AlarmAction, AlarmType, encodeAlarmRequest } from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import type { Answer } from '../state/applied.js';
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
  readonly localId: MemberId;
  readonly state: State;
  write(request: { readonly kind: number; readonly bytes: Uint8Array }, answer: Answer): void;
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
  private isDisarming = false;

  constructor(member: DefragmentedMember, defragmentations: Defragmentations, dbPath: string) {
    this.member = member;
    this.defragmentations = defragmentations;
    this.dbPath = dbPath;
    const quotaBytes = effectiveQuotaBytes(member.options.quotaBackendBytes);
    this.safeBytes = SAFE_SHARE_OF_QUOTA * (quotaBytes ?? Number.POSITIVE_INFINITY);
  }

  start(): void {
    this.timer = this.member.host.timers.after(CHECK_MS, () => {
      this.start();
      this.disarmIfSafe();
      if (this.defragmentations.isRunning || !this.isDue()) this.postponedChecks = 0;
      else if (
        !this.member.state.store.isCompacting ||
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

  private nowMs(): number {
    return this.member.host.clock.monotonicUs() / 1000;
  }

  private isDue(): boolean {
    if (this.nowMs() < this.retryAtMs) return false;
    return this.wouldEndAlarm() || (this.nowMs() >= this.restUntilMs && this.isFragmented());
  }

  private isFragmented(): boolean {
    const { backend } = this.member.state;
    const { autoDefragRatio, autoDefragMinBytes } = this.member.options;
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
      if (error === undefined) this.disarmIfSafe();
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
    const copyBytes = Math.ceil(DISK_FACTOR * state.backend.sizeInUseBytes());
    const neededBytes = copyBytes + DISK_WAL_SEGMENTS * options.walSegmentBytes;
    try {
      const freeBytes = host.disk.freeBytes(this.dbPath);
      if (freeBytes >= neededBytes) return undefined;
      return `not enough disk space: ${neededBytes} bytes are needed, ${freeBytes} are free`;
    } catch (error) {
      if (error instanceof DiskError) return error.message;
      throw error;
    }
  }

  private disarmIfSafe(): void {
    const { state, log, localId: memberId } = this.member;
    const { alarms, backend } = state;
    if (this.isDisarming || !alarms.has(memberId, AlarmType.nospace)) return;
    if (backend.sizeBytes() > this.safeBytes) return;
    this.isDisarming = true;
    const sizes = databaseSizes(backend.sizeBytes(), backend.sizeInUseBytes());
    const request = { action: AlarmAction.deactivate, memberId, alarm: AlarmType.nospace };
    this.member.write(
      { kind: RequestKind.alarm, bytes: encodeAlarmRequest(request) },
      (outcome) => {
        this.isDisarming = false;
        if (!isEtcdError(outcome)) log.info("disarmed this member's NOSPACE alarm", sizes);
      },
    );
  }
}
