// The help and flags of the snapshot commands that etcdutl and etcdctl share.

import type { CommandRow } from '../command/command-row.js';
import { flag } from '../command/flag-row.js';
import type { Call } from './call.js';

export const RESTORE: CommandRow<Call> = {
  name: 'restore',
  operands: '<filename> --data-dir {output dir} [options]',
  summary: 'Restores an etcd member snapshot to an etcd directory',
  flags: [
    flag('data-dir', 'string', 'Path to the output data directory'),
    flag('wal-dir', 'string', 'Path to the WAL directory (use --data-dir if none given)'),
    flag('initial-cluster', 'string', 'Initial cluster configuration for restore bootstrap', {
      standard: 'default=http://localhost:2380',
    }),
    flag(
      'initial-cluster-token',
      'string',
      'Initial cluster token for the etcd cluster during restore bootstrap',
      { standard: 'etcd-cluster' },
    ),
    flag(
      'initial-advertise-peer-urls',
      'string',
      "List of this member's peer URLs to advertise to the rest of the cluster",
      { standard: 'http://localhost:2380' },
    ),
    flag('name', 'string', 'Human-readable name for this member', { standard: 'default' }),
    flag(
      'skip-hash-check',
      'bool',
      'Ignore snapshot integrity hash value (required if copied from data directory)',
    ),
    flag(
      'initial-memory-map-size',
      'uint',
      'Initial memory map size of the database in bytes. It uses the default value if not defined or defined to 0',
      { standard: '10737418240' },
    ),
    flag('bump-revision', 'uint', 'How much to increase the latest revision after restore'),
    flag(
      'mark-compacted',
      'bool',
      'Mark the latest revision after restore as the point of scheduled compaction (required if --bump-revision > 0, disallowed otherwise)',
    ),
  ],
};

export const STATUS: CommandRow<Call> = {
  name: 'status',
  operands: '<filename>',
  summary: 'Gets backend snapshot status of a given file',
};

export const LOCK_TIMEOUT = flag(
  'timeout',
  'duration',
  'time to wait to obtain a file lock on db file, 0 to block indefinitely',
  { standard: '10s' },
);
