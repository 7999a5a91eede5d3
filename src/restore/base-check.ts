// Compares a base snapshot with earlier ones for a restore or a verification, as the uploader does.

import type { Host } from '../host/host.js';
import type { BackupError } from '../host/object-store.js';
import { type Comparison, compareBase, type References } from '../backup/base-comparison.js';
import { ScratchDatabase } from '../backup/scratch-database.js';
import type { Base, TimelineSettings } from '../storage/archive/names.js';
import type { Archive } from './archive-reader.js';

/** Where a temporary database is built. */
export interface Workspace {
  readonly host: Host;
  readonly path: string;
}

export function checkBase(
  archive: Archive,
  workspace: Workspace & { readonly settings: TimelineSettings },
  base: Base,
  references: References,
): Promise<Comparison | BackupError> {
  const source = { store: archive.store, keyring: archive };
  const scratch = new ScratchDatabase({ ...workspace, ...source, reservedBytes: 0 });
  archive.progress(`checking the base snapshot of revision ${base.revision}`);
  return new Promise((done) => compareBase(scratch, base, references, done));
}
