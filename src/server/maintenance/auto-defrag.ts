// Runs the defragmentations that the space plan asks for, if the disk has space, and paces them.

import type { Logger } from '../../base/log.js';
import type { MemberOptions } from '../../config/member-options.js';
import type { Host } from '../../host/host.js';
import type { SpaceFacts } from '../reclaim/space-plan.js';
import type { State } from '../state/state.js';
import type { Defragmentations } from './defragment.js';

const DISK_CHECK_MS = 1000;
const RETRY_MS = 60_000;
/** The pause after a run, in multiples of its duration. It bounds the share of disk time. */
const REST_FACTOR = 4;
const REST_MS_MIN = 10_000;
/** Both files and the WAL grow during the copy, and a full disk would stop the member. */
const DISK_FACTOR = 1.2;
const DISK_WAL_SEGMENTS = 2;

interface DefragmentedMember {
  readonly host: Host;
  readonly log: Logger;
  readonly options: MemberOptions;
  readonly state: State;
  isRunning(): boolean;
}

export class AutoDefrag {
  private readonly member: DefragmentedMember;
  private readonly defragmentations: Defragmentations;
  private readonly dbPath: string;
  private restUntilMs = 0;
  private retryAtMs = 0;
  private disk = { hasSpace: true, untilMs: 0 };

  constructor(member: DefragmentedMember, defragmentations: Defragmentations, dbPath: string) {
    this.member = member;
    this.defragmentations = defragmentations;
    this.dbPath = dbPath;
  }

  get phase(): SpaceFacts['defragmentation'] {
    if (this.defragmentations.isRunning) return 'running';
    if (this.nowMs() < this.retryAtMs) return 'failed';
    return this.nowMs() < this.restUntilMs ? 'resting' : 'ready';
  }

  /** Whether the disk could take a defragmentation, at most a second ago. */
  hasDiskSpace(): boolean {
    const nowMs = this.nowMs();
    if (nowMs >= this.disk.untilMs)
      this.disk = { hasSpace: this.diskSpaceError() === undefined, untilMs: nowMs + DISK_CHECK_MS };
    return this.disk.hasSpace;
  }

  /** `onSuccess` returns false if the run has not helped. It then counts as failed. */
  run(onSuccess: () => boolean): void {
    const { member } = this;
    const startMs = this.nowMs();
    const finish = (error: string | undefined): void => {
      if (!member.isRunning()) return;
      const nowMs = this.nowMs();
      this.restUntilMs = nowMs + Math.max(REST_MS_MIN, REST_FACTOR * (nowMs - startMs));
      if (error !== undefined)
        member.log.warn('automatic defragmentation failed; retrying in a minute', { error });
      if (error !== undefined || !onSuccess()) this.retryAtMs = nowMs + RETRY_MS;
    };
    const error = this.diskSpaceError();
    if (error !== undefined) finish(error);
    else {
      member.log.info('starting automatic defragmentation');
      this.defragmentations.run(finish);
    }
  }

  private nowMs(): number {
    return this.member.host.clock.monotonicUs() / 1000;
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
