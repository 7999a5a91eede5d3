// The flags of continuous backup. Go etcd has none of them.

import { optionRows } from './option-row.js';

export const BACKUP_OPTIONS = optionRows([
  {
    name: 'backup-url',
    isExtension: true,
    type: 'string',
    standard: '',
    help: 'Back up continuously to file:///dir, s3://bucket/prefix or azblob://container/prefix.',
  },
  {
    name: 'backup-key-file',
    isExtension: true,
    type: 'string',
    standard: '',
    help: 'File with one 256-bit key per line. The first key encrypts the backup.',
  },
  {
    name: 'backup-compress',
    isExtension: true,
    type: 'bool',
    standard: 'false',
    help: 'Compress the backup.',
  },
  {
    name: 'backup-snapshot-interval',
    isExtension: true,
    type: 'duration',
    standard: '6h0m0s',
    help: 'Time between base snapshots in the backup.',
  },
  {
    name: 'backup-retention',
    isExtension: true,
    type: 'duration',
    standard: '72h0m0s',
    help: 'How far back the backup can be restored (0 keeps everything).',
  },
]);
