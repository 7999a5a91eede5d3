// The help and flags of `etcdutl backup`. `etcdctl rollback` shares those that select a point.

import type { CommandRow } from '../command/command-row.js';
import { type FlagRow, flag } from '../command/flag-row.js';
import type { Call } from './call.js';
import { RESTORE } from './snapshot-rows.js';

export const TIMELINE = flag('timeline', 'string', 'Use only the timeline with this number or ID');
export const KEY_FILE = flag(
  'backup-key-file',
  'string',
  'File with the keys of an encrypted backup',
);

export const POINT_FLAGS: readonly FlagRow[] = [
  flag('revision', 'uint', 'The revision to return to'),
  flag(
    'time',
    'string',
    'The time in the backup to return to, such as 2026-01-31T14:05:00Z, or 5m for five minutes ago',
  ),
  TIMELINE,
  KEY_FILE,
];

export const BACKUP_LIST: CommandRow<Call> = {
  name: 'list',
  examples: '  etcdutl backup list file:///var/backups/etcd',
  operands: '<url>',
  operandCount: 1,
  summary: 'Lists the ranges of revisions and times that can be restored',
  flags: [TIMELINE, KEY_FILE],
};

export const BACKUP_VERIFY: CommandRow<Call> = {
  ...BACKUP_LIST,
  name: 'verify',
  examples: '  etcdutl backup verify file:///var/backups/etcd',
  summary: 'Downloads a backup and checks that it can be restored',
};

export const BACKUP_RELEASE: CommandRow<Call> = {
  name: 'release',
  examples: '  etcdutl backup release file:///var/backups/etcd --timeline 1',
  operands: '<url> --timeline {number or ID}',
  operandCount: 1,
  summary: 'Lets a timeline that the cluster does not continue expire after the retention period',
  flags: [flag('timeline', 'string', 'Required. The number or ID of the timeline'), KEY_FILE],
};

export const BACKUP_RESTORE: CommandRow<Call> = {
  name: 'restore',
  examples:
    '  etcdutl backup restore file:///var/backups/etcd --data-dir restored.etcd --revision 1200',
  operands: '<url> --data-dir {output dir} [options]',
  operandCount: 1,
  summary: 'Restores a revision, a time or the latest state to an etcd directory',
  flags: [
    ...POINT_FLAGS,
    flag(
      'base-snapshot',
      'string',
      'Start from the base snapshot with this object name, even if it was rejected',
    ),
    ...(RESTORE.flags ?? []).filter(({ name }) => name !== 'skip-hash-check'),
  ],
};
