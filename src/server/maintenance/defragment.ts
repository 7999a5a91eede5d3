// Defragmentation as operators ask for it: at any time, by as many as like, or at the start if it
// is worth it (`--bootstrap-defrag-threshold-megabytes`). It also paces the runs of the space plan.
//
// One runs at a time. Who asks meanwhile gets the next one, together with all others that have
// asked by then: pages that were freed before a request are given back by its answer. Source: etcd
// server/storage/backend (defrag), server/storage/storage.go (maybeDefragBackend).

import { FREE_DISK_SPACE } from '../../base/reclaim-obstacles.js';
import type { Logger } from '../../base/log.js';
import { databaseSizes, durationText, sizeText } from '../../base/quantities.js';
import type { Host } from '../../host/host.js';
import type { Backend } from '../../storage/backend/backend.js';
import type { StorageMetrics } from '../../storage/metrics.js';
import type { SpaceFacts } from '../reclaim/space-plan.js';
import type { MaintainedMember } from './maintained-member.js';

/** undefined: the free pages are gone. */
type Done = (complaint: string | undefined) => void;

const MEBIBYTE = 1_048_576;
const RETRY_MS = 60_000;
/** The pause after an automatic run, in multiples of its duration. It bounds the share of disk time. */
const REST_FACTOR = 4;
const REST_MS_MIN = 10_000;
/** Both files and the WAL grow during the copy, and a full disk would stop the member. */
const DISK_FACTOR = 1.2;
const DISK_WAL_SEGMENTS = 2;
const DISK_CHECK_MS = 1000;

export interface DefragmentPorts {
  readonly host: Pick<Host, 'clock' | 'random'>;
  readonly log: Logger;
  /** Of a member; a program that does nothing else has none. */
  readonly metrics?: StorageMetrics;
  /** Where the database lies, whatever name it came by. */
  readonly dbPath: string;
}

export function defragment(ports: DefragmentPorts, backend: Backend, done: Done): void {
  const { host, log, metrics, dbPath } = ports;
  const startUs = host.clock.monotonicUs();
  const [sizeBytes, inUseBytes] = [backend.sizeBytes(), backend.sizeInUseBytes()];
  log.info('defragmenting', { path: dbPath, ...databaseSizes(sizeBytes, inUseBytes) });
  const place = { path: dbPath, temporaryPath: `${dbPath}.tmp.${host.random.u32()}` };
  if (metrics !== undefined) metrics.defragmentsNow.value = 1;
  backend.defragment(place, (complaint) => {
    const tookUs = host.clock.monotonicUs() - startUs;
    if (metrics !== undefined) metrics.defragmentsNow.value = 0;
    if (complaint === undefined) {
      metrics?.defragment.observeUs(tookUs);
      const [newSizeBytes, newInUseBytes] = [backend.sizeBytes(), backend.sizeInUseBytes()];
      log.info('finished defragmenting directory', {
        path: dbPath,
        'current-db-size-bytes-diff': newSizeBytes - sizeBytes,
        'current-db-size-in-use-bytes-diff': newInUseBytes - inUseBytes,
        ...databaseSizes(newSizeBytes, newInUseBytes),
        took: durationText(tookUs),
      });
    }
    done(complaint);
  });
}

/** At the start, if that frees so much; a failure keeps nobody from starting. */
export function defragmentIfWorth(
  ports: DefragmentPorts,
  backend: Backend,
  { thresholdMebibytes, done }: { readonly thresholdMebibytes: number; readonly done: () => void },
): void {
  const { log } = ports;
  if (thresholdMebibytes === 0) {
    done();
    return;
  }
  const freeBytes = backend.sizeBytes() - backend.sizeInUseBytes();
  if (freeBytes < thresholdMebibytes * MEBIBYTE) {
    log.info('Skipping defragmentation', {
      ...databaseSizes(backend.sizeBytes(), backend.sizeInUseBytes()),
      'bootstrap-defrag-threshold-bytes': thresholdMebibytes * MEBIBYTE,
      'bootstrap-defrag-threshold': sizeText(thresholdMebibytes * MEBIBYTE),
    });
    done();
    return;
  }
  defragment(ports, backend, (complaint) => {
    if (complaint !== undefined) log.warn('failed to defragment', { error: complaint });
    done();
  });
}

export class Defragmentations {
  private readonly member: MaintainedMember;
  private readonly dbPath: string;
  private isRunning = false;
  private waiting: Done[] = [];
  private hasSpaceUntilMs = 0;
  private pause: { untilMs: number; phase: 'resting' | 'failed' } = {
    untilMs: 0,
    phase: 'resting',
  };

  constructor(member: MaintainedMember, dbPath: string) {
    this.member = member;
    this.dbPath = dbPath;
  }

  phaseAt(nowMs: number): SpaceFacts['defragmentation'] {
    if (this.isRunning) return 'running';
    return nowMs < this.pause.untilMs ? this.pause.phase : 'ready';
  }

  /** A received snapshot aborts a run, which says nothing about the new database. */
  endPause(): void {
    this.pause = { untilMs: 0, phase: 'resting' };
  }

  run(done: Done): void {
    this.waiting.push(done);
    if (!this.isRunning) this.next();
  }

  /** `onSuccess` returns false if the run has not helped. It then counts as failed. */
  runAutomatically(startMs: number, onSuccess: () => boolean): void {
    const { host, log } = this.member;
    const { backend } = this.member.state;
    const finish: Done = (error) => {
      // The run may end only after a received snapshot has replaced its database.
      if (!this.member.isRunning() || this.member.state.backend !== backend) return;
      if (error !== undefined)
        log.warn('automatic defragmentation failed; retrying in a minute', { error });
      const phase = error === undefined && onSuccess() ? 'resting' : 'failed';
      const nowMs = host.clock.monotonicUs() / 1000;
      const restMs = Math.max(REST_MS_MIN, REST_FACTOR * (nowMs - startMs));
      this.pause = { untilMs: nowMs + (phase === 'failed' ? RETRY_MS : restMs), phase };
    };
    const error = this.diskSpaceError();
    if (error !== undefined) finish(error);
    else {
      log.info('starting automatic defragmentation');
      this.run(finish);
    }
  }

  /** For an automatic run. A lack of space can fail a write, so only enough space is cached. */
  hasDiskSpace(nowMs: number): boolean {
    if (nowMs >= this.hasSpaceUntilMs && this.diskSpaceError() === undefined)
      this.hasSpaceUntilMs = nowMs + DISK_CHECK_MS;
    return nowMs < this.hasSpaceUntilMs;
  }

  /** What the database may take of a disk that is too small for a defragmentation. The WAL needs the rest. */
  spareDiskBytes(): number {
    const { host, options } = this.member;
    return host.disk.freeBytes(this.dbPath) - options.walSegmentBytes;
  }

  private diskSpaceError(): string | undefined {
    const { host, options, state } = this.member;
    const usedBytes = state.backend.sizeInUseBytes() - state.backend.pendingBytes();
    // A copy in progress has taken its space already.
    const copyBytes = this.isRunning ? 0 : Math.ceil(DISK_FACTOR * usedBytes);
    const neededBytes = copyBytes + DISK_WAL_SEGMENTS * options.walSegmentBytes;
    const freeBytes = host.disk.freeBytes(this.dbPath);
    if (freeBytes >= neededBytes) return undefined;
    return `not enough disk space: ${neededBytes} bytes are needed, ${freeBytes} are free; ${FREE_DISK_SPACE}`;
  }

  private next(): void {
    const { member, dbPath, waiting } = this;
    const { host, log, metrics, state } = member;
    if (waiting.length === 0) return;
    this.waiting = [];
    this.isRunning = true;
    defragment({ host, log, metrics: metrics.storage, dbPath }, state.backend, (complaint) => {
      this.isRunning = false;
      for (const done of waiting) done(complaint);
      this.next();
    });
  }
}
