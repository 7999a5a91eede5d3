// The ages of some numbered things, so that a retention period continues after a restart: revisions in
// member/retention, and base snapshots in member/backup-ages.
//
// An age counts only the time that the member has run, so no wall clock is involved. The file is an
// unsynced cache: if it is stale, damaged or missing, things are kept longer.
//
//   CRC-32C of the rest as uint32 | count as uint32 | member ID as uint64 | per row: age in ms and
//   ID as float64    (big-endian, padded with zeros)

import { crc32c } from '../../base/crc32c.js';
import { DiskError, type DiskFile } from '../../host/host.js';
import type { MaintainedMember } from './maintained-member.js';

const FILE_BYTES = 2048;
const ROW_BYTES = 16;
const ROWS_MAX = FILE_BYTES / ROW_BYTES - 1;

export interface SavedAge {
  readonly id: number;
  readonly ageMs: number;
}

type Owner = Pick<MaintainedMember, 'host' | 'log' | 'localId'>;

export class RetentionFile {
  private readonly member: Owner;
  private readonly path: string;
  private file: DiskFile | undefined;
  private isWriting = false;
  private hasWarned = false;

  constructor(member: Owner, path: string) {
    this.member = member;
    this.path = path;
  }

  load(): SavedAge[] {
    const bytes = new Uint8Array(FILE_BYTES);
    try {
      if (this.member.host.disk.stat(this.path) !== undefined) this.open().readAt(bytes, 0);
    } catch (error) {
      this.warn(error);
    }
    const view = new DataView(bytes.buffer);
    const isOwn = view.getBigUint64(8) === this.member.localId;
    if (!isOwn || view.getUint32(0) !== crc32c(0, bytes, 4)) return [];
    return Array.from({ length: Math.min(view.getUint32(4), ROWS_MAX) }, (_, i) => ({
      ageMs: view.getFloat64((i + 1) * ROW_BYTES),
      id: view.getFloat64((i + 1) * ROW_BYTES + 8),
    }));
  }

  /** Only the first rows are saved if there are many. */
  save(ages: readonly SavedAge[]): void {
    if (this.isWriting) return;
    const rows = ages.slice(0, ROWS_MAX);
    const bytes = new Uint8Array(FILE_BYTES);
    const view = new DataView(bytes.buffer);
    view.setUint32(4, rows.length);
    view.setBigUint64(8, this.member.localId);
    for (const [i, { ageMs, id }] of rows.entries()) {
      view.setFloat64((i + 1) * ROW_BYTES, ageMs);
      view.setFloat64((i + 1) * ROW_BYTES + 8, id);
    }
    view.setUint32(0, crc32c(0, bytes, 4));
    try {
      this.open().writeAt(bytes, 0, (error) => {
        this.isWriting = false;
        if (error !== undefined) this.warn(error);
      });
      this.isWriting = true;
    } catch (error) {
      this.warn(error);
    }
  }

  close(): void {
    this.file?.close();
    this.file = undefined;
  }

  private open(): DiskFile {
    this.file ??= this.member.host.disk.open(this.path, { mode: 'create' });
    return this.file;
  }

  private warn(error: unknown): void {
    if (!(error instanceof DiskError)) throw error;
    if (this.hasWarned) return;
    this.hasWarned = true;
    this.member.log.warn(
      'failed to use the retention file; a restart postpones the removal of old data',
      {
        path: this.path,
        error: error.message,
      },
    );
  }
}
