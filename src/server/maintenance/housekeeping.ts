// What a member does for the data that it keeps: free pages, old revisions, equality with the
// others. One door, so that the server carries none of it.

import { fail } from '../../base/assert.js';
import { type EtcdError, isEtcdError } from '../../base/errors.js';
import type { ClusterId, Revision } from '../../base/units.js';
import type { AskPeer } from '../../peer/ports.js';
import {
  AlarmAction,
  encodeAlarmRequest,
  encodeCompactionRequest,
  newAlarmRequest,
  newCompactionRequest,
} from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { AutoCompaction } from './auto-compaction.js';
import { CorruptionChecks } from './corruption-checks.js';
import { Defragmentations } from './defragment.js';
import { requestTimeoutMs } from '../../config/member-options.js';
import type { MemberMetrics } from '../metrics/metrics.js';
import type { ReadAnswer } from '../requests/read.js';
import { AutoDefrag } from './auto-defrag.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import { RetentionFile } from './retention-file.js';
import { Scrub, type ScrubPorts } from './scrub.js';
import { SpaceControl, type SpaceMember, type SpacePorts } from './space-control.js';

/** The server, as far as this needs it. */
export interface KeptMember extends SpaceMember {
  readonly metrics: MemberMetrics;
  readonly clusterId: ClusterId;
  isRunning(): boolean;
  read(answer: ReadAnswer): void;
}

interface HousekeepingPorts extends Pick<ScrubPorts, 'walExtent'> {
  readonly paths: DataDirPaths;
  readonly propose: SpacePorts['propose'];
  readonly askPeer: AskPeer;
  /** Begins a new WAL segment, and takes a snapshot once an entry in it is applied. */
  readonly renewLog: (onSegment: () => void) => void;
}

export class Housekeeping {
  readonly defragmentations: Defragmentations;
  readonly corruption: CorruptionChecks;
  readonly space: SpaceControl;
  private readonly member: KeptMember;
  private readonly compaction: AutoCompaction | undefined;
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
    this.space = new SpaceControl(member, {
      propose,
      autoDefrag: new AutoDefrag(member, this.defragmentations, dbPath),
      compact: (revision, done) => this.compact(revision, done, true),
      applyRetention: () => this.compaction?.compactNow(),
    });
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
    this.compaction = new AutoCompaction(ports, retention);
  }

  start(): void {
    this.corruption.start();
    this.compaction?.start();
    this.space.check();
    this.scrub.start();
  }

  stop(): void {
    this.corruption.stop();
    this.compaction?.stop();
    this.space.pacer?.halt();
    this.scrub.stop();
  }

  /** Listing the alarms is an entry without an effect. If it is lost, the next scrub proposes another. */
  private proposeNothing(): void {
    const bytes = encodeAlarmRequest(newAlarmRequest({ action: AlarmAction.get }));
    this.member.write({ kind: RequestKind.alarm, bytes }, () => undefined);
  }

  private compact(
    revision: Revision,
    done: (refusal: EtcdError | undefined) => void,
    endsWithTerm = false,
  ): void {
    const bytes = encodeCompactionRequest(newCompactionRequest({ revision }));
    this.member.write({ kind: RequestKind.compaction, bytes, endsWithTerm }, (outcome) => {
      if (isEtcdError(outcome)) done(outcome);
      else if (outcome.kind === 'compaction') done(outcome.refusal);
      else fail('a compaction must return a compaction result');
    });
  }
}
