// Builds the data directory of a member whose cluster begins with a saved snapshot.
//
//   <data-dir>/member.tmp/snap/db      the snapshot's database, with the new cluster's members
//                        /snap/….snap  the same as a raft snapshot
//                        /wal/         a log that begins with adding the members
//                    ── all durable ──► <data-dir>/member
//
// Nothing has its final name before everything is whole and synced, so a restoration that was
// killed is simply begun again. A log outside (--wal-dir) takes its name first: a log without its
// database is refused by every server, a database without its log is not. Each member of the new
// cluster is restored by itself, from the same file and flags, and none of them has to ask another.
// Source: etcd etcdutl/snapshot/v3_snapshot.go.

import { utf8 } from '../../base/bytes.js';
import { RESTORATION_CACHE_BYTES } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import { hex } from '../../base/units.js';
import type { Founding } from '../../cluster/founding.js';
import { type MemberRecord, memberJson } from '../../cluster/member-record.js';
import { storeRecoverySource } from '../../cluster/restore-source.js';
import { restoredRevision } from '../../cluster/revision-floor.js';
import { DiskError, type DiskFile, type Host } from '../../host/host.js';
import { DamagedFile } from '../../storage/bolt/page.js';
import { isFreeForWal, WAL_STAGING_NAME } from '../../storage/datadir.js';
import { SnapshotFiles } from '../../storage/snapshot-file.js';
import { isUnused } from '../../storage/volume-entries.js';
import { createWal, publishWal, stageWal } from '../../storage/wal/wal.js';
import { segmentName } from '../../storage/wal/wal-segments.js';
import {
  type ConfState,
  encodeConfChange,
  type Entry,
  EntryType,
  newConfChange,
  newConfState,
  newEntry,
  newHardState,
  newSnapshot,
  newSnapshotMetadata,
} from '../../wire/gen/raftpb.js';
import { checkRevisions } from '../examination/boot-checks.js';
import { type Opened, openDatabase } from '../state/open-database.js';
import { latestRevision, renewDatabase } from './restored-database.js';
import { copySnapshot, type SnapshotCopy } from './snapshot-copy.js';
import { v2MembershipJson } from './v2-membership.js';
import type { Predecessor } from '../../cluster/predecessors.js';

export interface RestorationOptions {
  readonly snapshotPath: string;
  /** Missing, or an empty directory. */
  readonly dataDir: string;
  /** Missing, or an empty directory. */
  readonly walDir: string;
  /** Where the log is in `<data-dir>/member`, if it is there: `wal`. */
  readonly walInMember: string | undefined;
  /** The name of the WAL directory, if it is directly in the data directory. */
  readonly walInData?: string | undefined;
  /** Who is in the new cluster, and which of them this one is. */
  readonly founding: Founding;
  readonly skipHashCheck: boolean;
  /** Undefined for the amount of `restoredRevision`. */
  readonly bumpRevision: number | undefined;
  /** The highest revision of an archive, once the database is built. */
  readonly highestRevision?: (() => number) | undefined;
  /** For a recovery, in place of `bumpRevision`. The key index of `opened` is empty. */
  readonly succession?: (opened: Opened) => Succession;
  readonly walSegmentBytes: number;
}

export interface Succession {
  /** The revision to raise the database to. The log begins with a snapshot at the same index. */
  readonly revision: number;
  readonly predecessors: readonly Predecessor[];
}

export interface RestorationPorts {
  readonly host: Host;
  readonly log: Logger;
  readonly copied: SnapshotCopy['copied'];
  /** Creates `snap/db` in the staged member directory, in place of a copy of the snapshot. */
  readonly build?: ((memberDir: string, done: RestorationDone) => void) | undefined;
}

/** Once, later; a text says why nothing was restored, and nothing is left of it. */
export type RestorationDone = (complaint: string | undefined) => void;

export function restoreSnapshot(
  ports: RestorationPorts,
  options: RestorationOptions,
  done: RestorationDone,
): void {
  const restoration = new Restoration(ports, options, done);
  ports.host.timers.endOfTurn(() => restoration.start());
}

/** The members join in term 1, as in every new cluster. */
const TERM = 1;

class Restoration {
  private readonly ports: RestorationPorts;
  private readonly options: RestorationOptions;
  private readonly done: RestorationDone;
  private readonly memberDir: string;
  private readonly stagedMember: string;
  private readonly stagedWal: string;
  /** What is removed if it comes to nothing. */
  private readonly made: string[] = [];
  private succession: Succession | undefined;
  private isOver = false;

  constructor(ports: RestorationPorts, options: RestorationOptions, done: RestorationDone) {
    this.ports = ports;
    this.options = options;
    this.done = done;
    this.memberDir = `${options.dataDir}/member`;
    this.stagedMember = `${this.memberDir}.tmp`;
    const { walInMember, walDir } = options;
    this.stagedWal =
      walInMember === undefined
        ? `${walDir}/${WAL_STAGING_NAME}`
        : `${this.stagedMember}/${walInMember}`;
  }

  start(): void {
    this.guarded(() => {
      const complaint = this.placeComplaint();
      if (complaint !== undefined) {
        this.end(complaint);
        return;
      }
      this.ports.log.info('restoring snapshot', this.places());
      const renew = (opened: Opened): void => this.renew(opened, () => this.writeLog());
      if (this.ports.build === undefined) this.copy(renew);
      else this.ports.build(this.stage(), (failure) => this.openBuilt(failure, renew));
    });
  }

  private places(): Record<string, string> {
    const { snapshotPath, walDir, dataDir } = this.options;
    const snapDir = `${this.memberDir}/snap`;
    return { path: snapshotPath, 'wal-dir': walDir, 'data-dir': dataDir, 'snap-dir': snapDir };
  }

  private placeComplaint(): string | undefined {
    const { disk } = this.ports.host;
    const { dataDir, walDir, walInMember, walInData = '' } = this.options;
    // What a killed restoration has left is not in the way.
    const isFree = isUnused(disk, dataDir, ['member.tmp', walInData]);
    if (!isFree) return `data-dir ${JSON.stringify(dataDir)} not empty or could not be read`;
    const isTaken = !isFreeForWal(disk, walDir) || walInMember?.startsWith('snap') === true;
    return isTaken ? `wal-dir ${JSON.stringify(walDir)} exists` : undefined;
  }

  /** Only a directory that is created here is removed after a failure. */
  private ensureDirectory(path: string): void {
    const { disk } = this.ports.host;
    if (disk.stat(path) !== undefined) return;
    disk.makeDirectory(path);
    this.made.unshift(path);
  }

  // ------------------------------------------------------------------------------- the database

  private stage(): string {
    const { disk } = this.ports.host;
    this.ensureDirectory(this.options.dataDir);
    this.made.unshift(this.stagedMember);
    disk.removeTreeNow(this.stagedMember);
    disk.makeDirectory(`${this.stagedMember}/snap`);
    return this.stagedMember;
  }

  private openBuilt(failure: string | undefined, then: (opened: Opened) => void): void {
    const { disk } = this.ports.host;
    if (failure !== undefined) this.end(failure);
    this.guarded(() => {
      const file = disk.open(`${this.stagedMember}/snap/db`, { mode: 'read-write' });
      file.syncNow();
      disk.syncDirectoryNow(this.stagedMember);
      this.open(file, then);
    });
  }

  private copy(then: (opened: Opened) => void): void {
    const { host, copied } = this.ports;
    const { disk, crypto } = host;
    const { snapshotPath, skipHashCheck } = this.options;
    const from = disk.open(snapshotPath, { mode: 'read' });
    const file = disk.open(`${this.stage()}/snap/db`, { mode: 'create-new' });
    const complaint = copySnapshot({ from, to: file, crypto, skipHashCheck, copied });
    from.close();
    if (complaint !== undefined) {
      file.close();
      this.end(complaint);
      return;
    }
    this.open(file, then);
  }

  private open(file: DiskFile, then: (opened: Opened) => void): void {
    const { host, log } = this.ports;
    const options = {
      // What is wrong with it is wrong with the snapshot.
      path: this.options.snapshotPath,
      file,
      logger: log,
      cacheBytes: RESTORATION_CACHE_BYTES,
      hashSeed: host.random.u32(),
      // Every record is checked, but no key is looked up.
      isIndexed: false,
      onFatal: (error: Error) => this.end(error.message),
    };
    openDatabase(host, options, (refusal, opened) => {
      if (opened === undefined) this.end(refusal);
      else this.guarded(() => then(opened));
    });
  }

  private renew(opened: Opened, then: () => void): void {
    const { founding } = this.options;
    this.succession = this.options.succession?.(opened);
    const predecessors = this.succession?.predecessors ?? [];
    const bumpRevision = this.succession
      ? this.succession.revision - latestRevision(opened.records)
      : (this.options.bumpRevision ?? this.deriveBump(opened));
    const { members } = founding;
    const position = { index: this.snapshotIndex(), term: TERM };
    // As at every start, but here already: a raised revision would cover up what is missing.
    const complaint =
      checkRevisions(opened.backend, opened.records.newestMissing) ??
      renewDatabase(opened, { members, position, bumpRevision, predecessors }, this.ports.log);
    if (complaint !== undefined) {
      opened.backend.abandon();
      this.end(complaint);
      return;
    }
    for (const member of members) this.tellOf(member);
    opened.backend.close(() => this.guarded(then));
  }

  /** Records the raise, which must not count as newer data beside another cluster. */
  private deriveBump({ backend, records }: Opened): number {
    const { founding, highestRevision } = this.options;
    const revision = latestRevision(records);
    const startRevision = restoredRevision(
      { revision, highestRevision: highestRevision?.() ?? 0, memberCount: founding.members.length },
      Math.floor(this.ports.host.clock.wallUs() / 1000),
    );
    const source = { clusterId: '', term: TERM, index: 0, revision: records.newestChangeMain };
    storeRecoverySource(backend, { ...source, startRevision });
    return startRevision - revision;
  }

  private tellOf({ id, peerUrls, isLearner }: MemberRecord): void {
    this.ports.log.info('added member', {
      'cluster-id': hex(this.options.founding.clusterId),
      'local-member-id': '0',
      'added-peer-id': hex(id),
      'added-peer-peer-urls': peerUrls,
      'added-peer-is-learner': isLearner,
    });
  }

  // ------------------------------------------------------------------------------------ the log

  private snapshotIndex(): number {
    return this.succession?.revision ?? this.options.founding.members.length;
  }

  private writeLog(): void {
    const { host, log } = this.ports;
    const { founding, walDir, walInMember, walSegmentBytes } = this.options;
    const { members, localId: nodeId, clusterId } = founding;
    if (walInMember === undefined) {
      this.ensureDirectory(walDir);
      this.made.unshift(stageWal(host.disk, walDir));
    }
    const wal = createWal(
      {
        ...{ disk: host.disk, timers: host.timers, clock: host.clock, logger: log },
        directory: this.stagedWal,
        segmentBytes: walSegmentBytes,
        durableWrites: true,
        observer: { synced: ignore, encoded: ignore, wrote: ignore },
        onFailure: (error) => this.end(error.message),
      },
      { nodeId, clusterId },
    );
    const commit = this.snapshotIndex();
    const voters = members.map((member) => member.id);
    const confState = newConfState({ voters });
    const hardState = newHardState({ term: TERM, vote: voters[0] ?? 0n, commit });
    const publish = (): void => wal.close(() => this.guarded(() => this.publish()));
    const snapshot = { index: commit, term: TERM, confState };
    if (this.succession !== undefined) {
      this.saveSnapshotFile(confState, () =>
        wal.append({ entries: [], hardState, snapshot }, publish),
      );
      return;
    }
    const record = (): void => wal.saveSnapshot(snapshot, publish);
    wal.append({ entries: entriesOf(members), hardState, snapshot: undefined }, () =>
      this.guarded(() => this.saveSnapshotFile(confState, record)),
    );
  }

  private saveSnapshotFile(confState: ConfState, then: () => void): void {
    const { host, log } = this.ports;
    const { members } = this.options.founding;
    const files = new SnapshotFiles(host.disk, `${this.stagedMember}/snap`, log);
    const metadata = newSnapshotMetadata({ confState, index: this.snapshotIndex(), term: TERM });
    // A member tells its name itself when it starts.
    const unnamed = members.map((member) => ({ ...member, name: '' }));
    const removedIds = [...new Set(this.succession?.predecessors.map(({ id }) => id))];
    const data = v2MembershipJson({ members: unnamed, removedIds, version: undefined });
    files.save(newSnapshot({ data, metadata }), (error) => {
      if (error === undefined) this.guarded(then);
      else this.end(error.message);
    });
  }

  // ------------------------------------------------------------------------------------ the end

  private publish(): void {
    const { disk } = this.ports.host;
    const { dataDir, walDir, walInMember } = this.options;
    if (walInMember === undefined) {
      const segment = `${walDir}/${segmentName(0, 0).name}`;
      if (disk.stat(segment) === undefined) this.made.unshift(segment);
      publishWal(disk, this.stagedWal, walDir);
    }
    disk.renameNow(this.stagedMember, this.memberDir);
    this.made.unshift(this.memberDir);
    disk.syncDirectoryNow(dataDir);
    this.ports.log.info('restored snapshot', this.places());
    this.end(undefined);
  }

  private end(complaint: string | undefined): void {
    if (this.isOver) return;
    this.isOver = true;
    if (complaint !== undefined) this.removeRemains();
    this.done(complaint);
  }

  /** As far as the disk allows: it may be what has failed. */
  private removeRemains(): void {
    try {
      for (const path of this.made) this.ports.host.disk.removeTreeNow(path);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.ports.log.warn('failed to remove the partially restored data', { error: error.message });
    }
  }

  /** The border for what the disk says, and what is wrong with the snapshot. */
  private guarded(step: () => void): void {
    if (this.isOver) return;
    try {
      step();
    } catch (error) {
      if (!(error instanceof DiskError) && !(error instanceof DamagedFile)) throw error;
      this.end(error.message);
    }
  }
}

/** The log of a cluster begins with its members, as if a leader had added them. */
function entriesOf(members: readonly MemberRecord[]): Entry[] {
  return members.map((member, at) =>
    newEntry({
      type: EntryType.confChange,
      term: TERM,
      index: at + 1,
      data: encodeConfChange(
        newConfChange({ type: 0, nodeId: member.id, context: utf8(memberJson(member)) }),
      ),
    }),
  );
}

function ignore(): void {}
