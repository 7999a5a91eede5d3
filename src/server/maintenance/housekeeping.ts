// What a member does for the data that it keeps: free pages, old revisions, equality with the
// others. One door, so that the server carries none of it.

import { fail } from '../../base/assert.js';
import { type EtcdError, isEtcdError } from '../../base/errors.js';
import type { Logger } from '../../base/log.js';
import type { ClusterId, MemberId, Revision } from '../../base/units.js';
import type { Host } from '../../host/host.js';
import type { AskPeer } from '../../peer/ports.js';
import {
  AlarmAction,
  encodeAlarmRequest,
  encodeCompactionRequest,
  newAlarmRequest,
  newCompactionRequest,
} from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import type { Answer } from '../state/applied.js';
import { AutoCompaction } from './auto-compaction.js';
import { CorruptionChecks } from './corruption-checks.js';
import { Defragmentations } from './defragment.js';
import { type MemberOptions, requestTimeoutMs } from '../../config/member-options.js';
import type { MemberMetrics } from '../metrics/metrics.js';
import type { ReadAnswer } from '../requests/read.js';
import type { State } from '../state/state.js';
import { AutoDefrag } from './auto-defrag.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import { AutoReclaim, type AutoReclaimPorts } from '../reclaim/auto-reclaim.js';
import { effectiveQuotaBytes } from '../state/quota.js';
import { QuotaPressure } from './quota-pressure.js';
import { RetentionFile } from './retention-file.js';
import { Scrub, type ScrubPorts } from './scrub.js';

/** The server, as far as this needs it. */
export interface KeptMember {
  readonly host: Host;
  readonly log: Logger;
  readonly metrics: MemberMetrics;
  readonly options: MemberOptions;
  readonly localId: MemberId;
  readonly clusterId: ClusterId;
  readonly state: State;
  readonly administration: { readonly implementations: { hasGoEtcd(): boolean } };
  isLeader(): boolean;
  read(answer: ReadAnswer): void;
  write(request: { readonly kind: number; readonly bytes: Uint8Array }, answer: Answer): void;
}

interface HousekeepingPorts extends Pick<ScrubPorts, 'walExtent'> {
  readonly paths: DataDirPaths;
  readonly propose: AutoReclaimPorts['propose'];
  readonly askPeer: AskPeer;
  /** Begins a new WAL segment, and takes a snapshot once an entry in it is applied. */
  readonly renewLog: (onSegment: () => void) => void;
}

export class Housekeeping {
  readonly defragmentations: Defragmentations;
  readonly corruption: CorruptionChecks;
  readonly reclaim: AutoReclaim | undefined;
  private readonly pressure: QuotaPressure | undefined;
  private readonly member: KeptMember;
  private readonly compaction: AutoCompaction | undefined;
  private readonly autoDefrag: AutoDefrag | undefined;
  private readonly scrub: Scrub;

  constructor(
    member: KeptMember,
    { paths, propose, askPeer, walExtent, renewLog }: HousekeepingPorts,
  ) {
    const { dbPath, memberDir } = paths;
    const { host, log, metrics, options, localId, clusterId } = member;
    const { clock, timers } = host;
    this.member = member;
    const backend = () => member.state.backend;
    this.defragmentations = new Defragmentations({
      host,
      log,
      metrics: metrics.storage,
      dbPath,
      backend,
    });
    this.scrub = new Scrub({
      ...{ host, log, backend, walExtent },
      registry: metrics.registry,
      intervalMs: options.pageChecksums ? options.scrubIntervalMs : 0,
      replaceWal: () => renewLog(() => this.proposeNothing()),
    });
    const quotaBytes = effectiveQuotaBytes(options.quotaBackendBytes);
    if (options.autoReclaim && quotaBytes !== undefined)
      this.reclaim = this.makeReclaim(quotaBytes, propose);
    if (options.autoDefragRatio > 0 || this.reclaim !== undefined) {
      this.autoDefrag = new AutoDefrag(member, this.defragmentations, dbPath, this.reclaim);
    }
    const isLeader = (): boolean => member.isLeader();
    const gates = options.featureGates;
    this.corruption = new CorruptionChecks({
      ...{ clock, timers, log, localId, clusterId, askPeer, isLeader },
      timeoutMs: requestTimeoutMs(options),
      state: () => member.state,
      read: (answer) => member.read(answer),
      write: (request, answer) => member.write(request, answer),
      periodMs: options.corruptCheckMs,
      compactionsMs: gates.CompactHashCheck ? options.compactHashCheckMs : undefined,
    });
    const { retention } = options;
    if (retention === undefined) return;
    const currentRevision = (): Revision => member.state.store.currentRevision;
    const compact = (revision: Revision, done: (refusal: EtcdError | undefined) => void): void =>
      this.compact(revision, done);
    const file = new RetentionFile({ disk: host.disk, log, memberDir, localId });
    const ports = { clock, timers, log, file, currentRevision, isLeader, compact };
    if (quotaBytes !== undefined) this.pressure = new QuotaPressure(clock, quotaBytes);
    this.compaction = new AutoCompaction(ports, retention);
  }

  start(): void {
    this.corruption.start();
    this.compaction?.start();
    this.reclaim?.start();
    this.autoDefrag?.start();
    this.scrub.start();
  }

  stop(): void {
    this.corruption.stop();
    this.compaction?.stop();
    this.reclaim?.stop();
    this.autoDefrag?.stop();
    this.scrub.stop();
  }

  /** Applies the configured retention early. Call it after applied entries, and with each tick. */
  checkPressure(): void {
    if (this.pressure?.isCompactionDue(this.member.state)) this.compaction?.compactNow();
  }

  private makeReclaim(quotaBytes: number, propose: AutoReclaimPorts['propose']): AutoReclaim {
    const { member } = this;
    return new AutoReclaim({
      host: member.host,
      log: member.log,
      metrics: member.metrics.server,
      quotaBytes,
      propose,
      hasGoMember: () => member.administration.implementations.hasGoEtcd(),
      state: () => member.state,
      isLeader: () => member.isLeader(),
      compact: (revision, done) => this.compact(revision, done),
      isDefragmenting: () => this.defragmentations.isRunning,
      hasDiskSpace: () => this.autoDefrag?.hasDiskSpace() === true,
    });
  }

  /** Listing the alarms is an entry without an effect. If it is lost, the next scrub proposes another. */
  private proposeNothing(): void {
    const bytes = encodeAlarmRequest(newAlarmRequest({ action: AlarmAction.get }));
    this.member.write({ kind: RequestKind.alarm, bytes }, () => undefined);
  }

  private compact(revision: Revision, done: (refusal: EtcdError | undefined) => void): void {
    const bytes = encodeCompactionRequest(newCompactionRequest({ revision }));
    this.member.write({ kind: RequestKind.compaction, bytes }, (outcome) => {
      if (isEtcdError(outcome)) done(outcome);
      else if (outcome.kind === 'compaction') done(outcome.refusal);
      else fail('a compaction must return a compaction result');
    });
  }
}
