// How far a member's WAL had reached, according to every file that can know.
//
// A WAL that ends before that has lost entries, and perhaps a vote, on which other members rely. Its own
// records cannot show that: a lost end looks like a write that never happened.

import { type Disk, DiskError, type DiskFile } from '../host/host.js';
import { savedLoggedIndex } from './backend/checksum-file.js';
import { type History, readHistoryStamp } from './bolt/history-stamp.js';
import { validMetas } from './bolt/meta.js';
import type { Meta } from './bolt/page.js';
import {
  type ChecksumStamp,
  loggedIndexOf,
  logOwnerOf,
  readChecksumStamp,
} from './bolt/page-checksums.js';
import type { DataDirPaths } from './datadir.js';
import type { WalReplay } from './wal/wal-replay.js';

export interface Witnesses {
  /** Of the valid meta pages, newest first. Undefined where another program wrote one. */
  readonly stamps: readonly (ChecksumStamp | undefined)[];
  /** From member/checksums, or 0. Undefined if that file cannot be read. */
  readonly savedIndex: number | undefined;
}

export interface LogEnd {
  readonly memberId: bigint;
  readonly lastIndex: number;
  /** Of its last HardState. */
  readonly commit: number;
  /** Bytes follow the last good record, as after a crash during a write. */
  readonly isTorn: boolean;
  /** It ends at a snapshot in term 1, as a restore writes it. Every election has a higher term. */
  readonly isAsRestored?: boolean;
}

export interface AppliedState {
  readonly consistentIndex: number;
  readonly isOnlyVoter: boolean;
}

export interface LogReach {
  /** At least the WAL's last index. */
  readonly index: number;
  /** `unknown`: a lost meta page may be the only readable proof that the WAL had more. */
  readonly state: 'complete' | 'short' | 'unknown';
  /** The file that shows `index`. */
  readonly witness: 'wal' | 'database' | 'checksum file';
  /** Whether any file other than the WAL says how far it had reached. */
  readonly isWitnessed: boolean;
}

export function logEndOf({ nodeId, lastIndex, hardState, snapshot, end }: WalReplay): LogEnd {
  return {
    memberId: nodeId,
    lastIndex,
    commit: hardState.commit,
    isTorn: end.torn || end.dirty,
    isAsRestored: hardState.term === 1 && lastIndex > 0 && lastIndex === snapshot.index,
  };
}

/** `applied` is undefined if the database cannot be read. */
export function logReach(
  log: LogEnd,
  witnesses: Witnesses,
  applied: AppliedState | undefined,
): LogReach {
  const { consistentIndex = 0, isOnlyVoter = false } = applied ?? {};
  const { stamps, savedIndex = 0 } = witnesses;
  const [newest] = stamps;
  const isForeign = stamps.length === 2 && newest?.logOwner !== logOwnerOf(log.memberId);
  const isRestored = isForeign && log.isAsRestored && consistentIndex === log.lastIndex;
  // A restore commits once, so the older meta page may be from an earlier member with this ID.
  const currentStamps = isRestored || (isForeign && newest !== undefined) ? [] : stamps;
  // So may the checksum file, which a restore and other programs leave alone.
  const isSavedCurrent =
    !isRestored && (stamps.length < 2 || newest !== undefined || savedIndex <= consistentIndex);
  const claims = [
    { witness: 'wal', index: Math.max(log.lastIndex, log.commit) },
    ...currentStamps.map((stamp) => ({
      witness: 'database',
      index: loggedIndexOf(stamp, log.memberId),
    })),
    // With other voters, a database from Go etcd or from a peer may be ahead of the WAL.
    { witness: 'database', index: isOnlyVoter ? consistentIndex : 0 },
    { witness: 'checksum file', index: isSavedCurrent ? savedIndex : 0 },
  ] as Pick<LogReach, 'witness' | 'index'>[];
  const highest = claims.reduce((best, claim) => (claim.index > best.index ? claim : best));
  const reach = { ...highest, isWitnessed: claims.slice(1).some(({ index }) => index > 0) };
  if (highest.index > log.lastIndex) return { ...reach, state: 'short' };
  const isDoubtful = log.isTorn || witnesses.savedIndex === undefined;
  return { ...reach, state: isDoubtful && stamps.length < 2 ? 'unknown' : 'complete' };
}

/**
 * A database that cannot be read is no witness, unless it `isNeeded`. Throws DiskError then, and if it cannot
 * be opened.
 */
export function readWitnesses(
  disk: Disk,
  paths: DataDirPaths,
  memberId: bigint,
  isNeeded = false,
): Witnesses {
  return {
    stamps: readStamps(disk, paths, isNeeded),
    savedIndex: savedLoggedIndex(disk, paths.checksumsPath, memberId),
  };
}

export function readStamps(disk: Disk, paths: DataDirPaths, isNeeded = false): Witnesses['stamps'] {
  return readMetas(disk, paths, isNeeded, readChecksumStamp);
}

/** Of the newest valid meta page, whatever else is damaged. */
export function readStoredHistory(disk: Disk, paths: DataDirPaths): History | undefined {
  return readMetas(disk, paths, false, readHistoryStamp)[0];
}

function readMetas<Stamp>(
  disk: Disk,
  { dbPath }: DataDirPaths,
  isNeeded: boolean,
  read: (file: DiskFile, meta: Meta) => Stamp,
): Stamp[] {
  if (disk.stat(dbPath)?.kind !== 'file') return [];
  const file = disk.open(dbPath, { mode: 'read' });
  try {
    const metas = validMetas(file).sort((a, b) => b.txid - a.txid);
    return metas.map((meta) => read(file, meta));
  } catch (error) {
    if (error instanceof DiskError && !isNeeded) return [];
    throw error;
  } finally {
    file.close();
  }
}
