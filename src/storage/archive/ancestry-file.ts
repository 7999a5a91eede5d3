// The files in which a data directory records how it relates to its archive.
//
// They are evidence, never required: without them, timelines stay until the operator releases them.

import { fromUtf8, utf8 } from '../../base/bytes.js';
import type { Disk } from '../../host/host.js';
import type { Point } from './names.js';

const ANCESTRY_FILE = 'backup-ancestry';
const ORIGIN_FILE = 'backup-origin';
const FILE_BYTES_MAX = 1_048_576;

export interface AncestryRecord {
  /**
   * For each timeline in which the member has found an entry of its own log: the index up to which
   * that counts as proof, or null while the process that found it is running.
   */
  readonly verified: Readonly<Record<string, number | null>>;
  /** For a restored member: where the history that it was restored from ended at that time. */
  readonly source?: { readonly timelineId: string; readonly tip: Point } | undefined;
}

/** The ID of the cluster from whose archive this member was restored; empty if there is none. */
export function readOrigin(disk: Disk, memberDir: string): string {
  return readSmallFile(disk, `${memberDir}/${ORIGIN_FILE}`).trim();
}

export function writeOrigin(disk: Disk, memberDir: string, clusterId: string): void {
  replaceFile(disk, memberDir, ORIGIN_FILE, `${clusterId}\n`);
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
    const { verified, source } = JSON.parse(readSmallFile(disk, `${memberDir}/${ANCESTRY_FILE}`));
    const isSource = typeof source?.timelineId === 'string' && source.tip?.index > 0;
    return { verified: { ...verified }, source: isSource ? source : undefined };
  } catch {
    return { verified: {} };
  }
}

/** Throws DiskError. */
export function writeAncestry(disk: Disk, memberDir: string, record: AncestryRecord): void {
  replaceFile(disk, memberDir, ANCESTRY_FILE, JSON.stringify(record));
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
