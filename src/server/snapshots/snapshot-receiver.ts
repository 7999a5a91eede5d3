// Takes in the snapshot of a leader: a database that replaces this member's, and its log.
//
//   body → file (received-database.ts) → read and judged, in slices, beside the state that serves,
//     while the disk writes the rest → both done: raft hears of it → `.snap`
//     → one write of the log → rename over `db` → the new state serves
//
// Raft hears of a snapshot only when nothing but the switch is left to do, and when everything
// that was handed out for applying is applied: so it never waits for a damaged file, and no older
// change of the configuration is applied onto a newer one. From the write of the log on the
// snapshot holds, whatever happens; a start finishes what is left of the way (boot.ts). What raft
// does not want leaves no file. One snapshot is on its way at a time: a newer one takes the place
// of one whose body is still coming, as its sender has given up or was replaced.
// Source: etcd server/etcdserver/server.go (applySnapshot), api/rafthttp/http.go (snapshotHandler).

import { assert, fail } from '../../base/assert.js';
import type { LogFields, Logger } from '../../base/log.js';
import { hex, type Index, type MemberId } from '../../base/units.js';
import { DiskError, type Host, type Job } from '../../host/host.js';
import type { SnapshotTarget } from '../../peer/ports.js';
import { peerMessageComplaint, type Raft, type StorageAppend } from '../../raft/raft.js';
import type { Backend, BackendOptions } from '../../storage/backend/backend.js';
import { StreamChecksums } from '../../storage/bolt/stream-checksums.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import type { SnapshotFiles } from '../../storage/snapshot-file.js';
import type { Wal } from '../../storage/wal/wal.js';
import { type Message, MessageType, sizeMessage, type Snapshot } from '../../wire/gen/raftpb.js';
import { checkBackend, checkRevisions } from '../examination/boot-checks.js';
import { type Opened, openDatabase, revisionOf } from '../state/open-database.js';
import { AbridgedLeaves } from './abridged-leaves.js';
import { ReceivedDatabase } from './received-database.js';
import { snapshotCut } from './snapshot-cut.js';
import type { MemberMetrics } from '../metrics/metrics.js';
import type { State, StateBuilding } from '../state/state.js';
import { sizeText, durationText } from '../../base/quantities.js';
import { storedClusterVersion } from '../../cluster/membership.js';
import { isAtLeast36 } from '../../cluster/version-rules.js';
import {
  checkDatabasePosition,
  repairMembership,
  v2StoreOf,
} from '../v2-store/membership-repair.js';
import type { V2Store } from '../v2-store/v2-store.js';

export interface SnapshotReceiverPorts {
  readonly host: Host;
  readonly log: Logger;
  readonly metrics: MemberMetrics;
  readonly localId: MemberId;
  readonly paths: DataDirPaths;
  readonly backend: Omit<BackendOptions, 'path' | 'onFatal'>;
  readonly leavesBytesMax: number;
  readonly raft: Raft;
  /** The index of this member's last snapshot. */
  readonly savedIndex: () => Index;
  readonly wal: Wal;
  readonly files: SnapshotFiles;
  readonly build: (opened: Opened) => StateBuilding;
  /** Runs when all that was handed out for applying is applied. */
  readonly whenApplied: (run: () => void) => void;
  /** `done` when nothing else will take the place of the member's database. */
  readonly keepPlace: (done: () => void) => void;
  /** Hands a message to raft. */
  readonly step: (message: Message) => void;
  /** The record of this snapshot is the next one in the log. */
  readonly onTaken: (index: Index) => void;
  readonly state: () => State;
  /** Proves that the sender has another history. */
  readonly onOlderSnapshot: (from: MemberId, revision: number) => void;
  readonly takeOver: (state: State) => void;
  readonly onFatal: (error: Error) => void;
}

type Refused = (refusal: string | undefined) => void;

export class SnapshotReceiver {
  private readonly ports: SnapshotReceiverPorts;
  private incoming: Incoming | undefined;

  constructor(ports: SnapshotReceiverPorts) {
    this.ports = ports;
  }

  /** A MsgSnap whose database follows. Nothing is written before the message is found good. */
  receive(message: Message): SnapshotTarget | string {
    const { raft, localId, host, log, metrics, paths } = this.ports;
    const complaint = snapshotComplaint(message, localId);
    if (complaint !== undefined) return complaint;
    if (message.term < raft.term) return 'the snapshot is from an earlier term';
    if (this.incoming?.isComplete === true) return 'another snapshot is being installed';
    const index = positionOf(message.snapshot).index;
    try {
      const database = new ReceivedDatabase(host, log, {
        ...{ directory: paths.snapDir, index, metrics: metrics.storage },
      });
      this.incoming?.abort();
      const incoming: Incoming = new Incoming(this.ports, message, database, () => {
        if (this.incoming === incoming) this.incoming = undefined;
      });
      this.incoming = incoming;
      return incoming;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return notSaved(error.message);
    }
  }

  /** Raft wants the snapshot: it is written into the log with what else is in `append`. */
  install(append: StorageAppend, done: () => void): void {
    const incoming = this.incoming ?? fail('raft was given the snapshot by us');
    incoming.install(append, done);
  }

  stop(): void {
    this.incoming?.stop();
  }
}

/** One snapshot, from its message to its end. */
class Incoming implements SnapshotTarget {
  /** Its sender has nothing more to do for it. */
  isComplete = false;
  private readonly ports: SnapshotReceiverPorts;
  private readonly message: Message;
  private readonly database: ReceivedDatabase;
  private readonly ended: () => void;
  private readonly startUs: number;
  private readonly leaves: AbridgedLeaves;
  private readonly checksums = new StreamChecksums();
  private receivedBytes = 0;
  private isOver = false;
  /** Its database is the member's own from then on. */
  private isInPlace = false;
  private backend: Backend | undefined;
  private building: StateBuilding | undefined;
  private v2Store: V2Store | undefined;
  private job: Job | undefined;

  constructor(
    ports: SnapshotReceiverPorts,
    message: Message,
    database: ReceivedDatabase,
    ended: () => void,
  ) {
    this.ports = ports;
    this.message = message;
    this.database = database;
    this.ended = ended;
    this.leaves = new AbridgedLeaves(ports.leavesBytesMax);
    this.startUs = ports.host.clock.monotonicUs();
    const messageBytes = sizeMessage(message);
    this.logTransfer('receiving database snapshot', {
      'incoming-snapshot-message-size-bytes': messageBytes,
      'incoming-snapshot-message-size': sizeText(messageBytes),
    });
  }

  private logTransfer(text: string, fields: LogFields): void {
    this.ports.log.info(text, {
      'local-member-id': hex(this.ports.localId),
      'remote-snapshot-sender-id': hex(this.message.from),
      'incoming-snapshot-index': positionOf(this.message.snapshot).index,
      ...fields,
    });
  }

  private logSaved(): void {
    const { log, host } = this.ports;
    const bytes = this.receivedBytes;
    const size = sizeText(bytes);
    log.info('saved database snapshot to disk', { path: this.database.path, bytes, size });
    this.logTransfer('received and saved database snapshot', {
      'incoming-snapshot-size-bytes': bytes,
      'incoming-snapshot-size': size,
      'download-took': durationText(host.clock.monotonicUs() - this.startUs),
    });
  }

  // ------------------------------------------------------------------------------ from the sender

  write(bytes: Uint8Array, done: Refused): void {
    if (this.isOver) {
      this.ports.host.timers.after(0, () => done(GIVEN_UP));
      return;
    }
    this.receivedBytes += bytes.length;
    this.database.write(bytes, (error) => {
      if (error !== undefined) this.discard();
      done(error === undefined ? undefined : notSaved(error.message));
    });
    this.leaves.add(bytes);
    if (this.ports.backend.checksums !== 'off') this.checksums.add(bytes);
  }

  end(done: Refused): void {
    if (this.isOver) {
      this.ports.host.timers.after(0, () => done(GIVEN_UP));
      return;
    }
    this.isComplete = true;
    const refuse = (message: string): void => {
      if (this.isOver) return;
      this.discard();
      done(notSaved(message));
    };
    let stepsLeft = 2;
    const ready = (): void => {
      stepsLeft--;
      // Without a stamp, damage after a crash would pass for the work of another program.
      if (stepsLeft === 0) this.backend?.commitStamp(() => this.offer(done));
    };
    this.database.finish(
      (file) => {
        const verified = this.checksums.verifying(file);
        const readAt = (target: Uint8Array, at: number): number =>
          this.leaves.readAt(verified, target, at);
        const writtenChecksums = this.checksums.sums;
        this.open(
          { ...this.ports.backend, file, source: { readAt }, writtenChecksums },
          refuse,
          ready,
        );
      },
      (error) => {
        if (error === undefined) {
          this.logSaved();
          ready();
        } else refuse(error.message);
      },
    );
  }

  abort(): void {
    if (!this.isComplete) this.discard();
  }

  // -------------------------------------------------------------------------------- beside raft

  private open(
    options: Omit<BackendOptions, 'path' | 'onFatal'>,
    refuse: (message: string) => void,
    ready: () => void,
  ): void {
    const { host, localId } = this.ports;
    const { path } = this.database;
    const hashSeed = host.random.u32();
    // Until raft has it, what is wrong with it is wrong with nothing else.
    const onFatal = (error: Error): void => {
      if (this.isTaken || this.isInPlace) this.ports.onFatal(error);
      else refuse(error.message);
    };
    openDatabase(host, { ...options, path, onFatal, hashSeed }, (refusal, opened) => {
      this.leaves.clear();
      if (this.isOver) opened?.backend.abandon();
      else if (opened === undefined) refuse(refusal ?? 'cannot open the snapshot database');
      else {
        this.backend = opened.backend;
        const complaint = this.complaintAbout(opened, localId) ?? this.readV2Store(opened.backend);
        if (complaint === undefined) this.build(opened, ready);
        else refuse(complaint);
      }
    });
  }

  private complaintAbout(opened: Opened, localId: MemberId): string | undefined {
    const { backend, records } = opened;
    const { index } = positionOf(this.message.snapshot);
    const consistentIndex = backend.consistentIndex();
    if (consistentIndex < index) {
      return `the database is at index ${consistentIndex}, but the snapshot is at index ${index}`;
    }
    const damage = checkBackend(backend, localId) ?? checkRevisions(backend, records.newestMissing);
    return damage ?? this.checkRevision(opened);
  }

  /** An earlier snapshot of this history is only refused; the leader then sends a current one. */
  private checkRevision(opened: Opened): string | undefined {
    const { backend, store } = this.ports.state();
    const revision = revisionOf(opened);
    if (revision >= store.currentRevision) return undefined;
    if (opened.backend.consistentIndex() > backend.consistentIndex())
      this.ports.onOlderSnapshot(this.message.from, revision);
    return `its revision ${revision} is lower than revision ${store.currentRevision} of this member`;
  }

  /** Returns the reason if the true membership of a cluster below version 3.6 is unknown. */
  private readV2Store(backend: Backend): string | undefined {
    if (isAtLeast36(storedClusterVersion(backend))) return undefined;
    const snapshot = this.message.snapshot ?? fail('the message has a snapshot');
    const store = v2StoreOf(snapshot, this.ports.localId);
    if (typeof store === 'string') return `cannot use the v2 store of the snapshot: ${store}`;
    this.v2Store = store;
    return checkDatabasePosition(store, backend);
  }

  private build(opened: Opened, ready: () => void): void {
    const building = this.ports.build({ ...opened, v2Store: this.v2Store });
    this.building = building;
    this.job = this.ports.host.jobs.start('normal', (pastBudget) => {
      if (!building.advance(pastBudget)) return 'again';
      ready();
      return 'done';
    });
  }

  /** Raft may have what the snapshot brings by now, or know a newer leader. */
  private offer(done: Refused): void {
    const { whenApplied, step } = this.ports;
    whenApplied(() => {
      if (this.isOver) return;
      // failpoint: raftBeforeApplySnap
      step(this.message);
      if (!this.isTaken) this.discard();
      done(undefined);
    });
  }

  private get isTaken(): boolean {
    return this.ports.raft.receivedSnapshotIndex === positionOf(this.message.snapshot).index;
  }

  // ---------------------------------------------------------------------------------- into place

  install({ entries, hardState, snapshot }: StorageAppend, done: () => void): void {
    const { wal, files, host, paths, onFatal, onTaken, keepPlace } = this.ports;
    const { disk } = host;
    const { index, term, confState } = positionOf(snapshot);
    assert(index === positionOf(this.message.snapshot).index, 'the snapshot that we have received');
    this.ports.metrics.server.snapshotsInstalled.value = 1;
    const then = (step: () => void) => (error: DiskError | undefined) => {
      if (this.isOver) return;
      if (error === undefined) step();
      else onFatal(error);
    };
    const { log, raft, savedIndex } = this.ports;
    const logPosition = (text: string, saved: Index, applied: Index): void =>
      log.info(text, {
        'current-snapshot-index': saved,
        'current-applied-index': applied,
        'incoming-leader-snapshot-index': index,
        'incoming-leader-snapshot-term': term,
      });
    logPosition('applying snapshot', savedIndex(), raft.appliedIndex);
    const finish = then(() => {
      this.finish(done);
      log.info('applied incoming Raft snapshot', { 'snapshot-index': index });
      logPosition('applied snapshot', index, index);
    });
    const named = then(() => {
      // failpoint: raftAfterApplySnap
      disk.syncDirectory(paths.snapDir, finish);
    });
    const free = then(() => {
      // failpoint: applyBeforeOpenSnapshot
      disk.rename(this.database.path, paths.dbPath, named);
    });
    const logged = then(() => keepPlace(() => free(undefined)));
    const saved = then(() => {
      // failpoint: raftAfterSaveSnap
      onTaken(index);
      const record = { index, term, confState };
      wal.append({ entries, hardState, snapshot: record }, () => logged(undefined));
    });
    // failpoint: raftBeforeSaveSnap
    snapshot &&= this.ownForm(snapshot);
    files.save(snapshot ?? fail('there is a snapshot to install'), saved);
  }

  /** Boot takes a v2 store in Go etcd's form as a sign that Go etcd ran here last. */
  private ownForm(snapshot: Snapshot): Snapshot {
    const store = this.v2Store;
    if (!store?.isInUse) return snapshot;
    return snapshotCut({ membership: store.membership, v2: { store } }, positionOf(snapshot));
  }

  private finish(done: () => void): void {
    const { building } = this;
    assert(building !== undefined, 'raft was given what could be read');
    this.isOver = true;
    this.isInPlace = true;
    this.ports.metrics.server.snapshotsInstalled.value = 0;
    this.database.handOver();
    this.ended();
    const state = building.finish();
    repairMembership(this.v2Store, state.membership, this.ports.log);
    this.ports.takeOver(state);
    // failpoint: raftAfterWALRelease
    done();
  }

  // ------------------------------------------------------------------------------------- its end

  private discard(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.job?.cancel();
    this.backend?.abandon();
    this.database.discard();
    this.ended();
  }

  /** The member ends. What the log has a record of is needed by its next start. */
  stop(): void {
    if (!this.isTaken) {
      this.discard();
      return;
    }
    this.isOver = true;
    this.database.handOver();
    this.backend?.abandon();
  }
}

const GIVEN_UP = 'the snapshot was aborted';

/** In the words of etcd's handler. */
function notSaved(reason: string): string {
  return `failed to save KV snapshot (${reason})`;
}

function snapshotComplaint(message: Message, localId: MemberId): string | undefined {
  if (message.type !== MessageType.snap) return 'wrong raft message type';
  const metadata = message.snapshot?.metadata;
  if (metadata?.confState === undefined || metadata.index === 0 || metadata.term === 0) {
    return 'the snapshot metadata lacks an index, term or ConfState';
  }
  return peerMessageComplaint(message, localId);
}

function positionOf(snapshot: Snapshot | undefined): NonNullable<Snapshot['metadata']> {
  return snapshot?.metadata ?? fail('a snapshot has a position');
}
