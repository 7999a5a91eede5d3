// The rows of `tenant` and `incr`, which call the `etcdts.v1` services.

import { flag } from '../../../command/flag-row.js';
import type { CommandRow } from '../command-row.js';

const LIMIT_FLAGS = [
  flag(
    'max-bytes',
    'string',
    'Maximum size of live keys and values, such as 1048576 or 64MiB (0 is unlimited)',
  ),
  flag('max-keys', 'uint', 'Maximum number of live keys (0 is unlimited)'),
  flag('max-rps', 'uint', 'Maximum requests per second on each member (0 is unlimited)'),
];

export const INCR: CommandRow = {
  name: 'incr',
  examples: '  etcdctl incr visits 5',
  isExtension: true,
  operands: '<key> [delta]',
  summary: 'Atomically adds delta (default 1) to a counter and prints the new value',
  takesNegativeNumbers: true,
  load: async () => (await import('./incr.js')).incr,
};

export const TENANT: CommandRow = {
  name: 'tenant',
  isExtension: true,
  summary: 'Tenant related commands. Use `etcdctl tenant --help` to see subcommands',
  description: 'Tenant related commands',
  commands: [
    {
      name: 'add',
      examples: '  etcdctl tenant add shop --max-bytes 64MiB',
      operands: '<tenant name> [options]',
      summary: 'Adds a tenant with its own key space',
      flags: [
        ...LIMIT_FLAGS,
        flag(
          'id',
          'string',
          'ID of a deleted tenant of this name, whose stored keys the new one sees',
        ),
      ],
      load: async () => (await import('./tenant.js')).add,
    },
    {
      name: 'update',
      examples: '  etcdctl tenant update shop --max-rps 500',
      operands: '<tenant name> [options]',
      summary: 'Changes the limits of a tenant',
      flags: LIMIT_FLAGS,
      load: async () => (await import('./tenant.js')).update,
    },
    {
      name: 'get',
      examples: '  etcdctl tenant get shop',
      operands: '<tenant name>',
      summary: 'Shows the users, limits and usage of a tenant',
      load: async () => (await import('./tenant.js')).get,
    },
    {
      name: 'list',
      examples: '  etcdctl tenant list -w table',
      summary: 'Lists all tenants',
      load: async () => (await import('./tenant.js')).list,
    },
    {
      name: 'delete',
      examples: '  etcdctl tenant delete shop',
      operands: '<tenant name>',
      summary: 'Deletes a tenant with all its keys and leases',
      load: async () => (await import('./tenant.js')).remove,
    },
    {
      name: 'add-user',
      examples: '  etcdctl tenant add-user shop alice',
      operands: '<tenant name> <user name>',
      summary: 'Confines an existing user to a tenant',
      flags: [flag('read-only', 'bool', "Let the user only read and watch the tenant's keys")],
      load: async () => (await import('./tenant.js')).addUser,
    },
    {
      name: 'remove-user',
      examples: '  etcdctl tenant remove-user shop alice',
      operands: '<tenant name> <user name>',
      summary: 'Removes a user from a tenant',
      load: async () => (await import('./tenant.js')).removeUser,
    },
  ],
};
