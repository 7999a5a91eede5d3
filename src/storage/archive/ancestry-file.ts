// The files in which a data directory records how it relates to its archive.
//
// They are evidence, never required: without them, timelines stay until the operator releases them.

import { fromUtf8, utf8 } from '../../base/bytes.js';
import { type Disk, type DiskDone, DiskError, type DiskFile } from '../../host/host.js';
import type { Point } from './names.js';

const ANCESTRY_FILE = 'backup-ancestry';
const ORIGIN_FILE = 'backup-origin';
const FILE_BYTES_MAX = 1_048_576;

export interface AncestryRecord {
  /** For each timeline, the last entry of its own log that the member has found there, as INDEX-MARK. */
  readonly found: Readonly<Record<string, string>>;
  /** The --backup-url at which it last saw each of these timelines. Release 1.1.0 recorded none. */
  readonly urls?: Readonly<Record<string, string>>;
  /** The entries at which the member's latest uploads end. */
  readonly uploaded: readonly string[];
  /** For a restored member: where the history that it was restored from ended at that time. */
  readonly source?: { readonly timelineId: string; readonly tip: Point } | undefined;
}

/** The IDs of the earlier clusters whose archive this member may upload to. */
export function readOrigins(disk: Disk, memberDir: string): string[] {
  return readSmallFile(disk, `${memberDir}/${ORIGIN_FILE}`).match(/\S+/g) ?? [];
}

export function writeOrigins(disk: Disk, memberDir: string, clusterIds: readonly string[]): void {
  replaceFile(disk, memberDir, ORIGIN_FILE, `${clusterIds.join('\n')}\n`);
}

function readSmallFile(disk: Disk, path: string): string {
  const sizeBytes = disk.stat(path)?.sizeBytes ?? 0;
  if (sizeBytes === 0) return '';
  const file = disk.open(path, { mode: 'read' });
  const bytes = new Uint8Array(Math.min(sizeBytes, FILE_BYTES_MAX));
  const length = file.readAt(bytes, 0);
  file.close();
  return fromUtf8(bytes.subarray(0, length));
}

/** A damaged file counts as a missing one. */
export function readAncestry(disk: Disk, memberDir: string): AncestryRecord {
  try {
    const { verified, found, urls, uploaded, source } = JSON.parse(
      readSmallFile(disk, `${memberDir}/${ANCESTRY_FILE}`),
    );
    const isSource = typeof source?.timelineId === 'string' && source.tip?.index > 0;
    // Release 0.3.0 recorded only indexes. They name the member's timelines, but prove nothing.
    const known = Object.fromEntries(Object.keys({ ...verified }).map((id) => [id, '']));
    return {
      found: { ...known, ...found },
      urls: { ...urls },
      uploaded: Array.isArray(uploaded) ? uploaded : [],
      source: isSource ? source : undefined,
    };
  } catch {
    return { found: {}, uploaded: [] };
  }
}

/** Throws DiskError. */
export function writeAncestry(disk: Disk, memberDir: string, record: AncestryRecord): void {
  replaceFile(disk, memberDir, ANCESTRY_FILE, JSON.stringify(record));
}

/** For a running member. `done` runs in this call if the file cannot be created. */
export function saveAncestry(
  disk: Disk,
  memberDir: string,
  record: AncestryRecord,
  done: DiskDone,
): void {
  const path = `${memberDir}/${ANCESTRY_FILE}`;
  let file: DiskFile;
  try {
    disk.removeTreeNow(`${path}.tmp`);
    file = disk.open(`${path}.tmp`, { mode: 'create-new' });
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    done(error);
    return;
  }
  const synced: DiskDone = (error) => {
    file.close();
    if (error !== undefined) return done(error);
    disk.rename(`${path}.tmp`, path, (failure) =>
      failure === undefined ? disk.syncDirectory(memberDir, done) : done(failure),
    );
  };
  file.writeAt(utf8(JSON.stringify(record)), 0, (error) =>
    error === undefined ? file.sync(synced) : synced(error),
  );
}

function replaceFile(disk: Disk, memberDir: string, name: string, text: string): void {
  const path = `${memberDir}/${name}`;
  disk.removeTreeNow(`${path}.tmp`);
  const file = disk.open(`${path}.tmp`, { mode: 'create-new' });
  try {
    file.writeNow(utf8(text), 0);
    file.syncNow();
  } finally {
    file.close();
  }
  disk.renameNow(`${path}.tmp`, path);
  disk.syncDirectoryNow(memberDir);
}
