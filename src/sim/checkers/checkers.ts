// The order rules of disk and answers (ARCHITECTURE, "The order rules"), checked on the simulated
// drive while one member runs, crashes and starts again.
//
//   1, 3  what is applied, and what is answered, is durable in the log, and so is the term of it;
//         for a member that applies ahead of its log, raft-rules.ts checks rule 3
//   4     after a start the database shows exactly the revision that belongs to its consistent
//         index; it never falls behind what the member took for durable
//   5     a snapshot's file is durable before its record, so is its commit, and the database is
//         as far
//   bolt  at rest every page is reached, free or pending, once
//
// Facts about the running member come as `MemberView`; what is durable is asked of the drive.

import { fail } from '../../base/assert.js';
import { latin1, readU64BigEndian } from '../../base/bytes.js';
import type { DiskFile } from '../../host/host.js';
import { createPrng } from '../../host/prng.js';
import { checkFile } from '../../storage/bolt/check.js';
import type { Backend } from '../../storage/backend/backend.js';
import { isUnborn, readMeta } from '../../storage/bolt/meta.js';
import { DamagedFile } from '../../storage/bolt/page.js';
import { type ElementVisitor, Walk } from '../../storage/bolt/walk.js';
import { type DataDirPaths, snapFileName } from '../../storage/datadir.js';
import { DurableLog, type DurableLogOptions } from './durable-log.js';
import { RevisionPlaces } from './revision-places.js';
import { SimDisk } from '../world/sim-disk.js';
import type { SimDrive } from '../world/sim-drive.js';
import { violation } from '../violation.js';

/** What a running member says of itself. */
export interface MemberView {
  appliedIndex(): number;
  consistentIndex(): number;
  /** What the member takes for durable. */
  durableConsistentIndex(): number;
  currentRevision(): number;
  /** Of its users and roles. */
  authRevision(): number;
  /** The database of this moment: a received snapshot replaces it. */
  backend(): Backend;
  metricsPage?(): string;
  isLeader(): boolean;
}

export interface OrderRulesOptions {
  /** Shared by the members of a cluster. */
  readonly places?: RevisionPlaces;
  readonly log?: DurableLogOptions;
  readonly appliesAhead?: boolean;
}

const RECEIVED_DATABASE = /\/([0-9a-f]{16})\.snap\.db$/;
const DEFRAGMENTED_DATABASE = /\/db\.tmp\.\d+$/;

export class OrderRules {
  /** What of the member's log a power loss could not take. */
  log: DurableLog;
  private readonly drive: SimDrive;
  private readonly paths: DataDirPaths;
  private readonly places: RevisionPlaces;
  private readonly logOptions: DurableLogOptions | undefined;
  private readonly appliesAhead: boolean;
  private durableIndexBefore = 0;
  private snapshotsSeen = 0;
  /** Indices of snapshots that came from other members. */
  private readonly received = new Set<number>();

  constructor(drive: SimDrive, paths: DataDirPaths, options: OrderRulesOptions = {}) {
    this.drive = drive;
    this.paths = paths;
    this.places = options.places ?? new RevisionPlaces();
    this.logOptions = options.log;
    this.appliesAhead = options.appliesAhead ?? false;
    this.log = new DurableLog(drive, paths.walDir, options.log);
  }

  /** A member was started on the drive and has read it; nothing is applied yet. */
  restored(view: MemberView): void {
    this.log = new DurableLog(this.drive, this.paths.walDir, this.logOptions);
    this.log.catchUp();
    this.snapshotsSeen = this.log.snapshots.length;
    const consistentIndex = view.consistentIndex();
    const expected = this.places.revisionAt(consistentIndex);
    if (view.currentRevision() !== expected) {
      violation(
        `rule 4: the database is at index ${consistentIndex} and revision ` +
          `${view.currentRevision()}, which belongs to another index (${expected} expected)`,
      );
    }
    // The log is released behind what the member takes for durable.
    const database = this.drive.durableInodeAt(this.paths.dbPath);
    if (database === undefined || database.finishedChanges().length > 0) {
      violation(`rule 4: a start takes a database for durable that is in the page cache alone`);
    }
    if (consistentIndex < this.durableIndexBefore) {
      violation(
        `rule 4: index ${this.durableIndexBefore} was durable in the database, ` +
          `${consistentIndex} is there`,
      );
    }
  }

  /** A snapshot of another member arrives, and may be installed. */
  snapshotArrives(index: number): void {
    this.received.add(index);
  }

  /**
   * A file is about to get another name. The database of a received snapshot takes the place of the
   * member's own only when a start would know of it, and a defragmented one when it is durable.
   */
  renamed(path: string): void {
    if (DEFRAGMENTED_DATABASE.test(path)) this.checkDefragmented(path);
    const name = RECEIVED_DATABASE.exec(path)?.[1];
    if (name === undefined) return;
    const received = Number.parseInt(name, 16);
    this.log.catchUp();
    if (this.log.snapshots.some(({ index }) => index === received)) return;
    violation(`rule 5: the database of snapshot ${received} is in place, and not in the log`);
  }

  private checkDefragmented(path: string): void {
    if (this.drive.inodeAt(path)?.isDurable() !== true) {
      violation('rule 4: a defragmented database takes its place before it is durable');
    }
    const before = indexIn(this.opened(this.paths.dbPath));
    const now = indexIn(this.opened(path));
    if (now !== before) {
      violation(`rule 4: a database of entry ${before} is defragmented to one of entry ${now}`);
    }
  }

  /** A file as it is now, read beside the member. */
  private opened(path: string): DiskFile {
    const later = (): never => fail('a check at rest waits for nothing');
    const disk = new SimDisk({ drive: this.drive, prng: createPrng(0), later });
    return disk.open(path, { mode: 'read' });
  }

  /** A revision becomes readable: its entry is being applied. */
  published(revision: number, view: MemberView): void {
    const index = view.appliedIndex() + 1;
    this.log.catchUp();
    if (this.log.lastIndex < index && !this.appliesAhead) {
      violation(`rule 3: entry ${index} is applied, ${this.log.lastIndex} is durable in the log`);
    }
    if (this.log.state.term < this.log.lastTerm) {
      violation(`rule 1: entry ${index} is applied before its term is durable`);
    }
    this.places.note(index, revision);
    this.checkSnapshots(view);
  }

  /** An answer that shows this revision leaves the member. */
  answered(revision: number): void {
    if (revision <= 1) return;
    const index = this.places.indexOf(revision);
    if (index === undefined) violation(`rule 3: an answer shows revision ${revision}, not applied`);
    this.log.catchUp();
    if (this.log.lastIndex < index && !this.appliesAhead) {
      violation(`rule 3: an answer leaves before its entry ${index} is durable in the log`);
    }
  }

  /** The member is about to be gone, by whatever cause. */
  ending(view: MemberView): void {
    this.durableIndexBefore = Math.max(this.durableIndexBefore, view.durableConsistentIndex());
  }

  /** The member is gone: its database must be sound as it lies there. */
  checkDatabase(): void {
    const { dbPath } = this.paths;
    if (this.drive.inodeAt(dbPath) === undefined) return;
    const file = this.opened(dbPath);
    if (isUnborn(file, 4096)) return;
    try {
      const { findings } = checkFile(file);
      const first = findings[0];
      if (first !== undefined) violation(`the database is corrupt: ${first}`);
    } catch (error) {
      if (!(error instanceof DamagedFile)) throw error;
      violation(`the database is corrupt: ${error.message}`);
    }
  }

  private checkSnapshots(view: MemberView): void {
    const { snapshots } = this.log;
    const newest = snapshots.at(-1);
    if (newest === undefined || snapshots.length === this.snapshotsSeen) return;
    this.snapshotsSeen = snapshots.length;
    const { index, term, commit } = newest;
    // The commit of a received one stands behind its record, in the same write.
    const known = this.received.has(index) ? this.log.state.commit : commit;
    if (known < index) violation(`rule 5: snapshot ${index} is recorded above commit ${commit}`);
    const path = `${this.paths.snapDir}/${snapFileName({ index, term })}`;
    const isThere = this.drive.durableInodeAt(path)?.isDurable() === true;
    if (!isThere) violation(`rule 5: snapshot ${index} is recorded, its file is not durable`);
    if (view.durableConsistentIndex() < index) {
      violation(`rule 5: snapshot ${index} is recorded, the database is not so far`);
    }
  }
}

/** The consistent index of a database file; its keys are not read. */
function indexIn(file: DiskFile): number {
  let index = 0;
  const visitor: ElementVisitor = (bytes, keyAt, keyBytes, valueAt) => {
    const key = latin1(bytes.subarray(keyAt, keyAt + keyBytes));
    if (key === 'consistent_index') index = readU64BigEndian(bytes, valueAt);
  };
  const { pageSizeBytes, rootPage, pagesEnd } = readMeta(file, 4096);
  const visitors = new Map([['meta', visitor]]);
  const walk = new Walk({ file, pageSizeBytes, rootPage, pagesEnd, visitors, onlyVisited: true });
  while (!walk.advance(() => false));
  return index;
}
