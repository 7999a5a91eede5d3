// member/swap records that `etcdutl recover --in-place` or `etcdctl member join` has replaced the files of
// this directory, or has begun to. The new member deletes it when it serves. Every function throws DiskError.

import type { DatabaseSize } from '../../cluster/capacity.js';
import type { Disk } from '../../host/host.js';
import { type DataDirPaths, entryPath } from '../../storage/datadir.js';
import { readCheckedJson, writeCheckedJson } from '../../storage/small-file.js';
import { hasFiles } from '../../storage/volume-entries.js';

export interface SwapRecord {
  readonly phase: 'moving' | 'installing' | 'done';
  /** The name of the directory that has the old files. */
  readonly movesTo: string;
  /** As the command was given it. */
  readonly walDir: string;
  readonly recovery?: InPlaceRecovery;
  readonly join?: PreparedJoin;
}

interface InPlaceRecovery {
  readonly argumentsCrc: number;
  /** Whether the source had lost data. */
  readonly hasLoss: boolean;
  /** Whether the old files were a source. Releases up to 1.0.0 omit it. */
  readonly usedOldData?: boolean;
}

/** The cluster as it was when the learner was added. IDs are hexadecimal. */
export interface PreparedJoin {
  readonly clusterId: string;
  readonly memberId: string;
  /** The JSON of the peer endpoint /members. */
  readonly members: string;
  readonly database: DatabaseSize;
}

export function readSwap(disk: Disk, paths: DataDirPaths): SwapRecord | 'damaged' | undefined {
  return readCheckedJson(disk, entryPath(paths, 'swap'));
}

export function writeSwap(disk: Disk, paths: DataDirPaths, record: SwapRecord): void {
  writeCheckedJson(disk, entryPath(paths, 'swap'), record);
}

export function removeSwap(disk: Disk, paths: DataDirPaths): void {
  const path = entryPath(paths, 'swap');
  if (disk.stat(path) === undefined) return;
  disk.removeNow(path);
  disk.syncDirectoryNow(paths.memberDir);
}

/** Where the old files are. Those of a separate volume stay on it. */
export function keptDirectories(disk: Disk, paths: DataDirPaths, movesTo: string): string[] {
  const parents = [paths.memberDir, paths.snapDir, paths.walDir];
  return parents.map((parent) => `${parent}/${movesTo}`).filter((path) => hasFiles(disk, path));
}
