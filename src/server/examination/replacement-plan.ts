// member/repair records that a member with a damaged log replaces itself, from the moment that this is
// decided until the new member serves. Without it, a restart would take the emptied directory for a
// new one, and might bootstrap a cluster from its flags. Every function throws DiskError.

import { utf8 } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import type { Disk } from '../../host/host.js';
import { type DataDirPaths, entryPath } from '../../storage/datadir.js';
import { readSmallFile, replaceSmallFile } from '../../storage/small-file.js';

export interface ReplacementPlan {
  readonly clusterId: string;
  /** The ID that is replaced. */
  readonly memberId: string;
  /** Of that ID, by this repair. Release 0.4.0 did not record it. */
  readonly removal?: 'pending' | 'requested' | 'done' | undefined;
  readonly wasVoter: boolean;
  /** As the cluster has stored them, because the flags need not have them. 0.4.0 did not record them. */
  readonly peerUrls?: readonly string[] | undefined;
  readonly donorUrls: readonly string[];
  /** Set while the old files have not all moved to this quarantine. */
  readonly movesTo?: string | undefined;
}

/** A string says why it is unusable. */
export function readPlan(disk: Disk, paths: DataDirPaths): ReplacementPlan | string | undefined {
  const path = planPath(paths);
  if (disk.stat(path) === undefined) return undefined;
  const [json, crc] = readSmallFile(disk, path).split('\n');
  if (json !== '' && crc === String(crc32c(0, utf8(json)))) return JSON.parse(json);
  return `${path} records an unfinished repair, and is damaged itself. Move this data directory aside, and start with --join and --join-replace`;
}

export function writePlan(disk: Disk, paths: DataDirPaths, plan: ReplacementPlan): void {
  const json = JSON.stringify(plan);
  replaceSmallFile(disk, planPath(paths), `${json}\n${crc32c(0, utf8(json))}\n`);
}

export function removePlan(disk: Disk, paths: DataDirPaths): void {
  disk.removeNow(planPath(paths));
  disk.syncDirectoryNow(paths.memberDir);
}

export function planPath(paths: DataDirPaths): string {
  return entryPath(paths, 'repair');
}
