// The three kinds of snapshot: those that this member takes of itself, those that it sends to
// members that are too far behind, and the one that it is sent when it is.

import type { Logger } from '../../base/log.js';
import type { Index, MemberId, Term } from '../../base/units.js';
import type { Host } from '../../host/host.js';
import type { PeerTransport, SnapshotTarget } from '../../peer/ports.js';
import type { MemoryStableLog, Raft, StorageAppend } from '../../raft/raft.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import { SnapshotFiles } from '../../storage/snapshot-file.js';
import type { Wal } from '../../storage/wal/wal.js';
import type { Message } from '../../wire/gen/raftpb.js';
import type { MemberMetrics } from '../metrics/metrics.js';
import type { MemberOptions } from '../../config/member-options.js';
import { databaseOptions, type Opened } from '../state/open-database.js';
import { type CatchUpFacts, catchUpBound } from './catch-up-bound.js';
import { OwnSnapshots } from './own-snapshots.js';
import { SnapshotReceiver } from './snapshot-receiver.js';
import { SnapshotSender } from './snapshot-sender.js';
import type { State, StateBuilding } from '../state/state.js';

export interface SnapshotsPorts {
  readonly host: Host;
  readonly log: Logger;
  readonly options: MemberOptions;
  readonly booted: {
    readonly paths: DataDirPaths;
    readonly localId: MemberId;
    readonly wal: Wal;
    readonly raft: Raft;
    readonly raftLog: MemoryStableLog;
    readonly snapshotIndex: Index;
    readonly metrics: MemberMetrics;
  };
  readonly state: () => State;
  /** A state on a database that was received. */
  readonly build: (opened: Opened) => StateBuilding;
  /** From now on it is the state. */
  readonly onOlderSnapshot: (from: bigint, revision: number) => void;
  readonly takeOver: (state: State) => void;
  readonly appliedTerm: () => Term;
  readonly lastV2Index: () => Index;
  readonly whenApplied: (run: () => void) => void;
  readonly transport: () => PeerTransport;
  readonly step: (message: Message) => void;
  readonly scheduleTurn: () => void;
  readonly onFatal: (error: Error) => void;
}

export class Snapshots {
  private readonly own: OwnSnapshots;
  private readonly sender: SnapshotSender;
  private readonly receiver: SnapshotReceiver;

  constructor(ports: SnapshotsPorts) {
    const { host, log, options, booted, state, onFatal, transport, lastV2Index } = ports;
    const { wal, raft, raftLog, paths, localId, snapshotIndex, metrics } = booted;
    const { timers } = host;
    const files = new SnapshotFiles(host.disk, paths.snapDir, log, {
      clock: host.clock,
      metrics: metrics.storage,
    });
    const termOf = (index: Index): Term => raft.termAt(index) ?? ports.appliedTerm();
    const isLogNeeded = (): boolean => this.sender.needsLog;
    this.own = new OwnSnapshots(
      {
        timers,
        log,
        options,
        state,
        wal,
        files,
        raftLog,
        termOf,
        isLogNeeded,
        catchUpBound: () => catchUpBound(catchUpFacts(ports)),
        lastV2Index,
        whenApplied: ports.whenApplied,
        onFatal,
      },
      snapshotIndex,
    );
    this.sender = new SnapshotSender({
      ...{ clock: host.clock, timers, log, metrics: metrics.storage, state, transport },
      term: () => raft.term,
      report: (to, hasArrived) => {
        if (!hasArrived) raft.reportUnreachable(to);
        raft.reportSnapshot(to, hasArrived);
        ports.scheduleTurn();
      },
    });
    this.receiver = new SnapshotReceiver({
      ...{ host, log, localId, paths, raft, wal, files, onFatal },
      backend: databaseOptions(options, log, metrics.storage),
      metrics,
      leavesBytesMax: options.snapshotLeavesBytes,
      build: ports.build,
      savedIndex: () => this.own.savedIndex,
      whenApplied: ports.whenApplied,
      keepPlace: (done) => state().backend.keepPlace(done),
      step: ports.step,
      onTaken: (index) => this.own.onReceived(index),
      state,
      onOlderSnapshot: ports.onOlderSnapshot,
      takeOver: ports.takeOver,
    });
  }

  get savedIndex(): Index {
    return this.own.savedIndex;
  }

  start(): void {
    this.own.start();
  }

  stop(): void {
    this.own.stop();
    this.sender.stop();
    this.receiver.stop();
  }

  onApplied(index: Index): void {
    this.own.onApplied(index);
  }

  force(done: () => void): void {
    this.own.force(done);
  }

  renewLog(onSegment: () => void): void {
    this.own.renewLog(onSegment);
  }

  whenV2EntriesCovered(run: () => void): void {
    this.own.whenV2EntriesCovered(run);
  }

  /** Raft's MsgSnap: it goes out with a database. */
  send(message: Message): void {
    this.sender.send(message);
  }

  /** A MsgSnap has come, its database follows. */
  receive(message: Message): SnapshotTarget | string {
    return this.receiver.receive(message);
  }

  /** Raft has taken it. */
  install(append: StorageAppend, done: () => void): void {
    this.receiver.install(append, done);
  }

  onInstalled(index: Index): void {
    this.own.onInstalled(index);
  }
}

function catchUpFacts({ booted, options, state, transport }: SnapshotsPorts): CatchUpFacts {
  const { raft, wal, localId } = booted;
  const peers = raft.members.filter(({ id }) => id !== localId);
  const followers = raft.lead === localId ? peers : [];
  return {
    segments: wal.keptSegments(),
    options,
    databaseBytes: state().backend.sizeBytes(),
    hasPeers: peers.length > 0,
    connectedMatches: followers
      .filter(({ id }) => transport().activeSinceUs(id) !== undefined)
      .map(({ match }) => match),
  };
}
