// A forced start that may have lost writes raises the revision, so that no watcher misses their loss.
//
// No log entry can raise it. So the member builds the new state in a copy of its database, and logs that copy
// like a snapshot from a leader (order rule 5). The next examination installs it, and so does Go etcd.
//
//   copy → apply the log and the removals → raise → INDEX.snap.db → .snap → one WAL write
//
// A crash before that write leaves the old cluster, and after it the new one. The WAL skips the snapshot's
// index, so no replay crosses the raise, and every member that joins receives the database.

import type { Tokens } from '../../auth/tokens.js';
import { type Logger, silentLogger } from '../../base/log.js';
import { hex } from '../../base/units.js';
import { storeRecoverySource } from '../../cluster/restore-source.js';
import { restoredRevision } from '../../cluster/revision-floor.js';
import type { MemberOptions } from '../../config/member-options.js';
import { DiskError, type DiskFile, type Host } from '../../host/host.js';
import { type DataDirPaths, snapDbName } from '../../storage/datadir.js';
import { encodeConfState } from '../../storage/schema.js';
import { SnapshotFiles } from '../../storage/snapshot-file.js';
import { openWal, type WalOptions } from '../../storage/wal/wal.js';
import type { WalReplay } from '../../storage/wal/wal-replay.js';
import { newEntry, type Snapshot } from '../../wire/gen/raftpb.js';
import { newMemberMetrics } from '../metrics/metrics.js';
import { raiseRevision } from '../snapshots/restored-database.js';
import { copySnapshot } from '../snapshots/snapshot-copy.js';
import { confStateOf, snapshotCut } from '../snapshots/snapshot-cut.js';
import { offlineApplyLoop } from '../state/offline-apply.js';
import { databaseOptions, type Opened, openDatabase } from '../state/open-database.js';
import { closeState, type State, StateBuilding } from '../state/state.js';
import type { V2Store } from '../v2-store/v2-store.js';
import type { ForcedLog } from './force-new-cluster.js';

export interface ForcedSnapshotPorts {
  readonly host: Host;
  readonly log: Logger;
  readonly member: MemberOptions;
  readonly paths: DataDirPaths;
  readonly tokens: Tokens;
  readonly wal: WalOptions;
}

export interface ForcedData {
  /** It stays open, for its lock. */
  readonly opened: Opened;
  readonly replay: WalReplay;
  readonly forced: ForcedLog;
  readonly v2Store: V2Store | undefined;
}

/** Every start deletes the files whose names begin with `tmp`. */
const COPY_NAME = 'tmp-forced';

/** Calls `done` once, later, unless it is canceled. */
export function saveForcedSnapshot(
  ports: ForcedSnapshotPorts,
  data: ForcedData,
  done: (error: string | undefined) => void,
): { cancel(): void } {
  const snapshot = new ForcedSnapshot(ports, data, done);
  snapshot.start();
  return snapshot;
}

class ForcedSnapshot {
  private readonly ports: ForcedSnapshotPorts;
  private readonly data: ForcedData;
  private readonly copyPath: string;
  private readonly position: { readonly index: number; readonly term: number };
  private readonly metrics = newMemberMetrics();
  private done: ((error: string | undefined) => void) | undefined;
  /** Ends the current step. */
  private release: () => void = ignore;

  constructor(
    ports: ForcedSnapshotPorts,
    data: ForcedData,
    done: (error: string | undefined) => void,
  ) {
    this.ports = ports;
    this.data = data;
    this.done = done;
    this.copyPath = `${ports.paths.snapDir}/${COPY_NAME}`;
    const { commit, term } = data.forced.hardState;
    this.position = { index: commit + 1, term };
  }

  start(): void {
    this.ports.log.info('copying the database to raise its revision', { path: this.copyPath });
    // The boot may have corrected the membership.
    this.data.opened.backend.commitStamp(() => this.guarded(() => this.open(this.copy())));
  }

  cancel(): void {
    this.done = undefined;
    this.release();
  }

  private copy(): DiskFile {
    const { disk, crypto } = this.ports.host;
    const to = disk.open(this.copyPath, { mode: 'create-new', permissions: 0o600 });
    this.release = () => to.close();
    const from = disk.open(this.ports.paths.dbPath, { mode: 'read' });
    try {
      copySnapshot({ from, to, crypto, skipHashCheck: true, copied: ignore });
    } finally {
      from.close();
    }
    return to;
  }

  private open(file: DiskFile): void {
    const { host, log, member, paths } = this.ports;
    // That file describes the member's database, and how far its WAL has reached.
    const { checksumsPath: _, ...kept } = databaseOptions(member, log, this.metrics.storage);
    const onFatal = (error: Error): void => this.end(error.message);
    const options = { ...kept, path: paths.dbPath, file, onFatal, hashSeed: host.random.u32() };
    const opening = openDatabase(host, options, (refusal = '', copy) => {
      this.release = () => copy?.backend.abandon();
      if (this.done === undefined) this.release();
      else if (copy === undefined) this.end(refusal);
      else this.guarded(() => this.apply(copy));
    });
    this.release = () => opening.cancel();
  }

  private apply(copy: Opened): void {
    const { host, member, tokens } = this.ports;
    const { replay, forced, v2Store } = this.data;
    const { metrics } = this;
    const state = new StateBuilding({
      ...{ ...copy, v2Store, host, member, metrics, tokens, log: silentLogger },
      ...{ clusterId: replay.clusterId, localId: replay.nodeId, published: ignore },
    }).finish();
    const loop = offlineApplyLoop(state, {
      ...{ host, metrics: metrics.server, bcryptCost: member.bcryptCost },
      applyConfChange: () => confStateOf(state),
    });
    const stop = (): void => {
      loop.stop();
      closeState(state);
    };
    this.release = () => {
      stop();
      copy.backend.abandon();
    };
    const entries = [...forced.entries, newEntry(this.position)];
    const finish = (): void => {
      stop();
      this.release = () => copy.backend.abandon();
      this.raise(state);
      const snapshot = snapshotCut(state, this.position);
      copy.backend.close(() => this.guarded(() => this.publish(snapshot)));
    };
    loop.push({ entries }, () => host.timers.endOfTurn(() => this.guarded(finish)));
  }

  private raise(state: State): void {
    const { host, log } = this.ports;
    const { clusterId, lastTerm: term, lastIndex: index } = this.data.replay;
    const { backend } = state;
    const revision = state.store.currentRevision;
    const nowMs = Math.floor(host.clock.wallUs() / 1000);
    const data = { revision, highestRevision: revision, memberCount: 1 };
    const startRevision = restoredRevision(data, nowMs);
    const source = { clusterId: hex(clusterId), term, index, revision, startRevision };
    storeRecoverySource(backend, source);
    raiseRevision(backend, { latest: revision, by: startRevision - revision }, log);
    backend.put('meta', 'confState', encodeConfState(confStateOf(state)));
  }

  private publish(snapshot: Snapshot): void {
    const { host, log, paths } = this.ports;
    this.release = ignore;
    host.disk.renameNow(this.copyPath, `${paths.snapDir}/${snapDbName(this.position.index)}`);
    host.disk.syncDirectoryNow(paths.snapDir);
    new SnapshotFiles(host.disk, paths.snapDir, log).save(snapshot, (error) => {
      if (error === undefined) this.guarded(() => this.record(snapshot));
      else this.end(error.message);
    });
  }

  private record({ metadata }: Snapshot): void {
    const { replay, forced } = this.data;
    const wal = openWal(this.ports.wal, replay);
    const hardState = { ...forced.hardState, commit: this.position.index };
    const snapshot = { ...this.position, confState: metadata?.confState };
    wal.append({ entries: [], hardState, snapshot }, () => wal.close(() => this.end(undefined)));
  }

  private end(error: string | undefined): void {
    const { done } = this;
    if (done === undefined) return;
    this.cancel();
    if (error !== undefined) this.removeCopy();
    done(
      error &&
        `--force-new-cluster failed to write a second database to ${this.ports.paths.snapDir}, in which it raises the revision: ${error}. The data is unchanged. Correct that and start again, or run "etcdutl recover" with a --data-dir on another volume`,
    );
  }

  /** It may have filled the disk. */
  private removeCopy(): void {
    try {
      this.ports.host.disk.removeTreeNow(this.copyPath);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
    }
  }

  private guarded(step: () => void): void {
    if (this.done === undefined) return;
    try {
      step();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.end(error.message);
    }
  }
}

function ignore(): void {}
