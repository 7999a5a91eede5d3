// The data directory: where things lie, what is there at start, and making it ready.
//
//   <data-dir>/member/snap/db                    the database (bbolt)
//   <data-dir>/member/snap/<term>-<index>.snap   raft snapshots; <index>.snap.db received databases
//   <data-dir>/member/wal/<seq>-<index>.wal      the log; or directly in --wal-dir
//   <data-dir>/member/…                          MEMBER_ENTRIES; Go etcd never lists member/
//
// Looking (`inspectDataDir`) changes nothing; only when the start is known to go on is anything
// made or cleaned (`prepareDataDir`). Directories are 0700. Each is proved writable by `.touch`.
// Two cleanings go beyond etcd 3.7: `db.tmp*` of a broken off defragmentation are removed (3.7
// forgot how), and a WAL directory that holds something else is never replaced.
// Source: etcd server/storage/datadir, client/pkg/fileutil, server/etcdserver/bootstrap.go.

import type { Logger } from '../base/log.js';
import { type Disk, DiskError } from '../host/host.js';
import { isUnused, listContents, SWAP_STAGING_NAME } from './volume-entries.js';
import { hex16, parseSegmentName } from './wal/wal-segments.js';

export interface MemberEntry {
  readonly purpose: string;
  readonly writer: string;
  /** A repair moves it to this folder of the quarantine, in the order of the table. Otherwise it stays. */
  readonly quarantine?: string;
  /** What follows if it is damaged or missing. */
  readonly damage: string;
}

/**
 * Everything in member/ that Go etcd does not know. A restore needs an empty directory, and writes only
 * the entries that name it as their writer. DATA_DIRECTORY.md is generated from this table.
 */
export const MEMBER_ENTRIES = {
  index: {
    purpose: 'The index checkpoint, which shortens a start',
    writer: 'The member',
    damage: 'It is rebuilt.',
  },
  checksums: {
    purpose: 'The page checksums, and how far the WAL had reached',
    writer: 'The member',
    quarantine: '/member',
    damage: 'It is rebuilt.',
  },
  retention: {
    purpose: 'The ages of revisions, for periodic compaction and the history of tenants',
    writer: 'The member',
    damage: 'History is kept for longer, but a tenant may displace it once.',
  },
  'backup-ages': {
    purpose: "The ages of the backup's base snapshots, for its retention",
    writer: 'The member',
    damage: 'Backups are kept for longer.',
  },
  'backup-ancestry': {
    purpose: 'The backup timelines that this member continues',
    writer: 'The member, `backup restore` and `recover`',
    damage: 'Earlier timelines are kept.',
  },
  'backup-origin': {
    purpose: 'The earlier clusters whose backup this one continues',
    writer: '`backup restore` and `recover`',
    damage: 'The member does not write to their archive.',
  },
  origin: {
    purpose: 'The fingerprint of a restore',
    writer: 'Nothing; it is only read',
    damage: 'Restored members compare their hashes instead.',
  },
  forced: {
    purpose: 'The last start had `--force-new-cluster`',
    writer: 'A start with that flag',
    damage:
      'Only its existence counts. Without it, the flag acts again. With [two voters and `--restore-check=false`](../internals/RESTORE.md#forcing-a-new-cluster), it also acts beside the file.',
  },
  repair: {
    purpose: 'The progress of a replacement',
    writer: '`--auto-repair`',
    damage: 'A damaged one refuses the start.',
  },
  'damaged-N': {
    purpose: 'The files that a repair has replaced',
    writer: '`--auto-repair`',
    damage: 'Nothing; only `etcdutl salvage` and `recover` read it.',
  },
  swap: {
    purpose: 'The progress of a recovery in place or a join, until the new member serves',
    writer: '`recover --in-place` and `member join`',
    damage: 'A damaged one refuses the start.',
  },
  'replaced-TIME': {
    purpose: 'The files from before a recovery in place or a join',
    writer: '`recover --in-place` and `member join`',
    damage: 'Nothing; only `etcdutl` reads it.',
  },
  // Last, so that it guards what an interrupted repair has left.
  'start-refused': {
    purpose: 'Why the member has stopped itself',
    writer: 'The member',
    quarantine: '',
    damage: 'Only its existence counts.',
  },
} as const satisfies Record<string, MemberEntry>;

export function entryPath(
  { memberDir }: Pick<DataDirPaths, 'memberDir'>,
  name: keyof typeof MEMBER_ENTRIES,
): string {
  return `${memberDir}/${name}`;
}

export interface DataDirPaths {
  readonly dataDir: string;
  readonly memberDir: string;
  readonly snapDir: string;
  readonly dbPath: string;
  readonly indexDir: string;
  readonly checksumsPath: string;
  readonly walDir: string;
}

export function dataDirPaths(options: { dataDir: string; walDir: string }): DataDirPaths {
  return memberPaths(`${options.dataDir}/member`, options);
}

/** For a `member` directory under any name. */
export function memberPaths(
  memberDir: string,
  { dataDir, walDir }: { dataDir: string; walDir: string },
): DataDirPaths {
  const snapDir = `${memberDir}/snap`;
  return {
    dataDir,
    memberDir,
    snapDir,
    dbPath: `${snapDir}/db`,
    indexDir: entryPath({ memberDir }, 'index'),
    checksumsPath: entryPath({ memberDir }, 'checksums'),
    walDir: walDir === '' ? `${memberDir}/wal` : walDir,
  };
}

export interface DataDirFacts {
  /**
   * member: there is a log. db-without-wal: there is a database and no log. foreign-wal-dir: what
   * lies where the log belongs is neither a log nor an empty directory. fresh: neither log nor
   * database.
   */
  readonly kind: 'fresh' | 'member' | 'db-without-wal' | 'foreign-wal-dir';
  /** `member` exists: etcd logs `server has already been initialized`. */
  readonly hasMember: boolean;
  /** A directory of etcd 2's proxy, which no later version can serve. */
  readonly hasProxy: boolean;
  /** Other names in the data directory; etcd warns of each. */
  readonly foreignNames: readonly string[];
}

/** What is there. Changes nothing. */
export function inspectDataDir(disk: Disk, paths: DataDirPaths): DataDirFacts {
  const names = isDirectory(disk, paths.dataDir) ? listContents(disk, paths.dataDir) : [];
  const known = ['member', 'proxy', CERTIFICATES_NAME, PROBE_NAME];
  return {
    kind: kindOf(disk, paths),
    hasMember: names.includes('member'),
    hasProxy: names.includes('proxy'),
    foreignNames: names.filter((name) => !known.includes(name)),
  };
}

function kindOf(disk: Disk, paths: DataDirPaths): DataDirFacts['kind'] {
  if (holdsWal(disk, paths.walDir)) return 'member';
  if (!isFreeForWal(disk, paths.walDir)) return 'foreign-wal-dir';
  return disk.stat(paths.dbPath) === undefined ? 'fresh' : 'db-without-wal';
}

/** Is there a segment in the directory? */
export function holdsWal(disk: Disk, walDir: string): boolean {
  if (!isDirectory(disk, walDir)) return false;
  return disk.list(walDir).some((name) => parseSegmentName(name) !== undefined);
}

/** The subdirectory of an existing WAL directory in which a new log is prepared. */
export const WAL_STAGING_NAME = 'wal.tmp';

/** A file in the WAL directory during a swap. Go etcd takes it for a log, and fails to start. */
export const WAL_GUARD_NAME = 'unfinished.wal';

/** Whether a log may be created here. What an interrupted attempt has left does not count. */
export function isFreeForWal(disk: Disk, walDir: string): boolean {
  return isUnused(disk, walDir, [PROBE_NAME, WAL_STAGING_NAME]);
}

/**
 * Makes the directories, proves them writable and removes what earlier runs left half done. The received
 * databases of `recordedIndexes` stay until a later snapshot, because Go etcd may need them to start.
 */
export function prepareDataDir(
  disk: Disk,
  paths: DataDirPaths,
  logger: Logger,
  recordedIndexes: readonly number[] = [],
): void {
  const directories = [paths.dataDir, paths.memberDir, paths.snapDir];
  for (const directory of directories) touchDirectory(disk, directory, logger);
  if (holdsWal(disk, paths.walDir)) {
    probeWritable(disk, paths.walDir);
    directories.push(paths.walDir);
  }
  for (const directory of directories) makeNameDurable(disk, directory);
  for (const directory of [paths.snapDir, paths.walDir]) {
    const staged = `${directory}/${SWAP_STAGING_NAME}`;
    if (disk.stat(staged) !== undefined) disk.removeTreeNow(staged);
  }
  const keptNames = recordedIndexes.map(snapDbName);
  for (const name of disk.list(paths.snapDir)) {
    if (!isLeftover(name) || keptNames.includes(name)) continue;
    const path = `${paths.snapDir}/${name}`;
    logger.info('found orphaned temporary file; deleting', { path });
    disk.removeNow(path);
  }
}

/**
 * Received databases that are in place go by another name: what is left came to nothing, and the
 * leader sends a newer one.
 */
function isLeftover(name: string): boolean {
  return name.startsWith('tmp') || name.startsWith('db.tmp') || name.endsWith('.snap.db');
}

/** Certificates that a member has made for itself (rpc/self-signed.ts). */
const CERTIFICATES_NAME = 'fixtures';
const PROBE_NAME = '.touch';
const DIRECTORY_PERMISSIONS = 0o700;

/** Throws DiskError if no file can be made in the directory. */
export function probeWritable(disk: Disk, directory: string): void {
  const path = `${directory}/${PROBE_NAME}`;
  try {
    disk.open(path, { mode: 'create' }).close();
  } catch (error) {
    // On Windows, this file is also the lock of the database's directory.
    if (error instanceof DiskError && error.code === 'EBUSY') return;
    throw error;
  }
  disk.removeNow(path);
}

/**
 * A start that was killed may have left a directory whose name is in the page cache alone: all that
 * is acknowledged in it from now on would go with the name. Above the data directory is somebody
 * else's place, which may not be ours to open; then it was not we who made the name.
 */
export function makeNameDurable(disk: Disk, directory: string): void {
  try {
    disk.syncDirectoryNow(parentOf(directory));
  } catch (error) {
    if (!(error instanceof DiskError) || !['EACCES', 'EPERM'].includes(error.code)) throw error;
  }
}

function touchDirectory(disk: Disk, directory: string, logger: Logger): void {
  const there = disk.stat(directory);
  if (there === undefined) disk.makeDirectory(directory);
  else if (there.permissions !== DIRECTORY_PERMISSIONS) {
    logger.warn('check file permission', {
      error:
        `directory "${directory}" exist, but the permission is ` +
        `"${modeText('d', there.permissions)}". The recommended permission is ` +
        `"${modeText('-', DIRECTORY_PERMISSIONS)}" ` +
        'to prevent possible unprivileged access to the data',
    });
  }
  probeWritable(disk, directory);
}

/** Permissions as `ls` and Go print them: drwxr-xr-x. */
function modeText(kind: string, permissions: number): string {
  let text = kind;
  for (let bit = 8; bit >= 0; bit--) text += permissions & (1 << bit) ? 'xwr'[bit % 3] : '-';
  return text;
}

function isDirectory(disk: Disk, path: string): boolean {
  return disk.stat(path)?.kind === 'directory';
}

/** `<term>-<index>.snap`: the term comes first. */
export function snapFileName(position: { term: number; index: number }): string {
  return `${hex16(position.term)}-${hex16(position.index)}.snap`;
}

/** A database received from the leader, named by the index of its snapshot. */
export function snapDbName(index: number): string {
  return `${hex16(index)}.snap.db`;
}

/** The directory that has the name; paths may be relative, `default.etcd` is one. */
export function parentOf(path: string): string {
  const slash = path.lastIndexOf('/');
  // Only the host knows whether a backslash in a directory's path is a separator.
  if (path.includes('\\', slash + 1)) return `${path}/..`;
  if (slash < 0) return '.';
  return slash === 0 ? '/' : path.slice(0, slash);
}
