// The commands for a damaged data directory.

import type { CommandRow } from '../command/command-row.js';
import { flag } from '../command/flag-row.js';
import type { Call } from './call.js';

const DIRECTORY_FLAGS = [
  flag('data-dir', 'string', 'Data directory of a stopped member', { isRequired: true }),
  flag('wal-dir', 'string', 'WAL directory, if the member has --wal-dir'),
];

export const SALVAGE: CommandRow<Call> = {
  name: 'salvage',
  isExtension: true,
  operands: '<filename>',
  operandCount: 1,
  summary: 'Writes a snapshot from what is left of a damaged data directory, without changing it',
  examples: '  etcdutl salvage --data-dir /var/lib/etcd salvaged.db',
  flags: [
    ...DIRECTORY_FLAGS,
    flag(
      'allow-auth-off',
      'bool',
      'Disable authentication if its setting or the root user is lost',
    ),
  ],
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
