// Records why a member must not start again, so that a supervisor's restart cannot undo its exit.
//
// The file is plain text in member/, which Go etcd never lists. Its existence is the verdict: an
// empty or damaged file also refuses the start. A member cannot know that its peer was the right
// side, so the operator can lift the verdict by deleting the file. The text starts with its kind, or
// the damaged part. Damage ends when the files contradict it, with a repair or with `etcdutl accept-damage`.

import { Refusal } from '../base/refusal.js';
import { type Disk, DiskError } from '../host/host.js';
import type { Damage, DamagedPart } from './data-damage.js';
import { type DataDirPaths, entryPath } from './datadir.js';
import { readSmallFile, replaceSmallFile, writeMarkerFile } from './small-file.js';

type Paths = Pick<DataDirPaths, 'memberDir'>;

/** --force-new-cluster lifts the verdict on a `copy`, and --restore-check=false that on a `restored` member. */
export type VerdictKind = 'unsafe' | 'copy' | 'restored';

const PERSISTS = 'Later starts on this data are refused until you delete';
const KIND_PREFIX = /^(unsafe|copy|restored): /;
/** Release 0.7.0 stored no kind, and wrote this into each verdict on a copy. */
const COPY_OF_0_7_0 = 'start this copy with --force-new-cluster';

/** Why the member must not start, or undefined if it may. Changes nothing. Throws DiskError. */
export function checkVerdict(disk: Disk, paths: Paths): string | undefined {
  const path = verdictPath(paths);
  if (disk.stat(path) === undefined) return undefined;
  const damage = readDamageVerdict(disk, paths);
  if (damage !== undefined) return `${damage.detail}; an earlier run recorded this in ${path}`;
  const reason =
    readReason(disk, path).replace(KIND_PREFIX, '') ||
    'its data does not match that of its cluster; replace this member';
  return `this member stopped itself in an earlier run: ${reason}. ${PERSISTS} ${path}`;
}

/** Of the existing verdict. Throws DiskError. */
export function verdictKind(disk: Disk, paths: Paths): string {
  const text = readReason(disk, verdictPath(paths));
  return KIND_PREFIX.exec(text)?.[1] ?? (text.includes(COPY_OF_0_7_0) ? 'copy' : 'unsafe');
}

/** Stores `reason` durably, and returns the error to stop with. `reason` includes the remedy. */
export function storeVerdict(
  disk: Disk,
  paths: Paths,
  reason: string,
  kind: VerdictKind = 'unsafe',
): Error {
  const path = verdictPath(paths);
  try {
    writeMarkerFile(disk, path, `${kind}: ${reason}\n`);
    return new Refusal(`${reason}. ${PERSISTS} ${path}`);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return new Refusal(
      `${reason}. Disable automatic restarts of this member, because recording this failed: ${error.message}`,
    );
  }
}

/** Keeps an earlier verdict. If the disk does not take this one, the next scrub finds the damage again. */
export function storeDamageVerdict(disk: Disk, paths: Paths, { part, detail }: Damage): void {
  try {
    if (disk.stat(verdictPath(paths)) === undefined)
      replaceSmallFile(disk, verdictPath(paths), `damaged ${part}: ${detail}\n`);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
}

/** Throws DiskError. */
export function readDamageVerdict(disk: Disk, paths: Paths): Damage | undefined {
  const path = verdictPath(paths);
  const match = disk.stat(path) && /^damaged (database|log): (.+)/s.exec(readReason(disk, path));
  return match ? { part: match[1] as DamagedPart, detail: match[2] } : undefined;
}

/** Throws DiskError. */
export function removeVerdict(disk: Disk, paths: Paths): void {
  disk.removeNow(verdictPath(paths));
  disk.syncDirectoryNow(paths.memberDir);
}

export function verdictPath(paths: Paths): string {
  return entryPath(paths, 'start-refused');
}

function readReason(disk: Disk, path: string): string {
  return readSmallFile(disk, path).replaceAll('\0', '').trim();
}
