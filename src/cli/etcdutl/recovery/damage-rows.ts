// The commands for a lost cluster or a damaged data directory.

import type { CommandRow } from '../../command/command-row.js';
import { flag } from '../../command/flag-row.js';
import { POINT_FLAGS } from '../backup-rows.js';
import type { Call } from '../call.js';

const DIRECTORY_FLAGS = [
  flag('data-dir', 'string', 'Data directory of a stopped member', { isRequired: true }),
  flag('wal-dir', 'string', 'WAL directory, if the member has --wal-dir'),
];

const ALLOW_AUTH_OFF = flag(
  'allow-auth-off',
  'bool',
  'Disable authentication if its setting or the root user is lost',
);

export const RECOVER: CommandRow<Call> = {
  name: 'recover',
  isExtension: true,
  operands: '<data dir, snapshot file or backup URL>...',
  summary: 'Finds the source that loses least, and writes a new cluster from it',
  examples: [
    '  etcdutl recover m1.etcd m2.etcd backup.db file:///var/backups/etcd',
    '  etcdutl recover --in-place /var/lib/etcd',
    '  etcdutl recover m1.etcd --data-dir new.etcd --name m1 --initial-advertise-peer-urls http://10.0.0.1:2380',
  ].join('\n'),
  flags: [
    flag(
      'in-place',
      'bool',
      'Replace the member in --data-dir or in the first source, and keep its old files in member/replaced-TIME',
    ),
    flag(
      'data-dir',
      'string',
      'Data directory of the new member; without it or --in-place, nothing is written',
    ),
    flag(
      'wal-dir',
      'string',
      'WAL directory of the new member; for a source, use DATA_DIR,WAL_DIR',
    ),
    flag('name', 'string', "Name of the new member; with --in-place, the default is the old one's"),
    flag(
      'initial-advertise-peer-urls',
      'string',
      "Peer URLs of the new member; with --in-place, the default is the old one's",
    ),
    ...POINT_FLAGS,
    flag(
      'continue-backup',
      'bool',
      'Let the cluster upload to the source archive although its peer URL is new; not for a clone',
    ),
    flag(
      'discard-v2-keys',
      'bool',
      'Recover a directory of etcd 3.5 without the v2 keys that etcdctl copy-v2 has not copied',
    ),
    ALLOW_AUTH_OFF,
  ],
  load: async () => (await import('./recover.js')).recover,
};

export const SALVAGE: CommandRow<Call> = {
  name: 'salvage',
  isExtension: true,
  operands: '<filename>',
  operandCount: 1,
  summary: 'Writes a snapshot from what is left of a damaged data directory, without changing it',
  examples: '  etcdutl salvage --data-dir /var/lib/etcd salvaged.db',
  flags: [...DIRECTORY_FLAGS, ALLOW_AUTH_OFF],
  load: async () => (await import('./salvage.js')).salvage,
};

export const ACCEPT_DAMAGE: CommandRow<Call> = {
  name: 'accept-damage',
  isExtension: true,
  operandCount: 0,
  summary: 'Lets a single member start on a database that fails its checksums',
  examples: '  etcdutl accept-damage --data-dir /var/lib/etcd',
  flags: [
    ...DIRECTORY_FLAGS,
    flag('force', 'bool', 'Accept even with other members, or if authentication may be turned off'),
  ],
  load: async () => (await import('./accept-damage.js')).acceptDamage,
};
