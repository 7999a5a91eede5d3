// Damage to a member's own files, as opposed to a failed write, a wrong flag or a bad snapshot.

import { DiskError } from '../host/host.js';
import { DamagedFile } from './bolt/page.js';
import type { DataDirPaths } from './datadir.js';

/** With a damaged log, a member may have forgotten a vote or an acknowledged entry. */
export type DamagedPart = 'database' | 'log';

export interface Damage {
  readonly part: DamagedPart;
  /** Names the file and the place in it. */
  readonly detail: string;
}

export class DataDamage extends DamagedFile implements Damage {
  readonly part: DamagedPart;
  readonly detail: string;
  /** A second read from the device has found it too. */
  readonly isConfirmed: boolean;

  constructor(
    part: DamagedPart,
    detail: string,
    options?: ErrorOptions & { isConfirmed: boolean },
  ) {
    super(detail, options);
    this.isConfirmed = options?.isConfirmed ?? false;
    this.part = part;
    this.detail = detail;
  }
}

/** An unreadable sector, or one that fails the checksum of its file system. */
export function unreadablePart(error: unknown, paths: DataDirPaths): Damage | undefined {
  if (!(error instanceof DiskError) || error.call !== 'read' || error.code !== 'EIO') return;
  if (error.path.startsWith(`${paths.snapDir}/`))
    return { part: 'database', detail: error.message };
  return error.path.endsWith('.wal') ? { part: 'log', detail: error.message } : undefined;
}
