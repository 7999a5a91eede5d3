// Validates and reads the backup flags. The host checks the URL and the key file when it opens them.

import type { BackupOptions } from './member-options.js';
import type { OptionReader } from './option-reader.js';

/** Applied entries kept in memory. An outage that outlasts them starts a new timeline. */
const BACKUP_BUFFER_BYTES = 64 * 1_048_576;

export function backupOptions(read: OptionReader): BackupOptions | undefined {
  if (read.text('backup-url') === '') return undefined;
  return {
    url: read.text('backup-url'),
    keyFile: read.text('backup-key-file'),
    isCompressed: read.boolean('backup-compress'),
    snapshotIntervalMs: read.durationMs('backup-snapshot-interval'),
    retentionMs: read.durationMs('backup-retention'),
    bufferBytes: BACKUP_BUFFER_BYTES,
  };
}

export function backupFlagsError(read: OptionReader): string | undefined {
  const options = backupOptions(read);
  if (options === undefined) {
    return read.text('backup-key-file') === ''
      ? undefined
      : '--backup-key-file requires --backup-url';
  }
  if (options.snapshotIntervalMs < 1000) return '--backup-snapshot-interval must be at least 1s';
  // A bare number in a configuration file counts nanoseconds.
  const isTooShort = options.retentionMs !== 0 && options.retentionMs < 1000;
  return isTooShort
    ? '--backup-retention must be 0 or at least 1s, with a unit as in 72h'
    : undefined;
}
