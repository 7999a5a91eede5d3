// Rows of the commands on keys and leases: words and flags are etcd's own, since scripts and people
// know them by heart.

import { NO_OPERANDS } from '../../../command/command-row.js';
import type { CommandRow } from '../command-row.js';
import { flag } from '../../../command/flag-row.js';
import { GET_FLAGS } from '../../../keys/key-flags.js';

const CONSISTENCY_HELP = 'Linearizable(l) or Serializable(s)';

export const CONSISTENCY = flag('consistency', 'string', CONSISTENCY_HELP, {
  standard: 'l',
});

export const GET: CommandRow = {
  name: 'get',
  operands: '[options] <key> [range_end]',
  group: 'keys',
  operandLimit: { count: 2, advice: 'give one key, or the start and the end of one range' },
  summary: 'Gets the key or a range of keys',
  flags: [CONSISTENCY, ...GET_FLAGS, flag('stream', 'bool', 'Use the RangeStream RPC')],
  load: async () => (await import('./get.js')).get,
};

const PUT_DESCRIPTION = `
Puts the given key into the store.

When <value> begins with '-', <value> is interpreted as a flag.
Insert '--' for workaround:

$ put <key> -- <value>
$ put -- <key> <value>

If <value> isn't given as a command line argument and '--ignore-value' is not specified,
this command tries to read the value from standard input.

If <lease> isn't given as a command line argument and '--ignore-lease' is not specified,
this command tries to read the value from standard input.

For example,
$ cat file | put <key>
will store the content of the file to <key>.`;

export const PUT: CommandRow = {
  name: 'put',
  operands: '[options] <key> <value> (<value> can also be given from stdin)',
  group: 'keys',
  operandLimit: { count: 2, advice: 'quote a value that contains spaces' },
  summary: 'Puts the given key into the store',
  description: PUT_DESCRIPTION,
  flags: [
    flag('lease', 'string', 'lease ID (in hexadecimal) to attach to the key', { standard: '0' }),
    flag('prev-kv', 'bool', 'return the previous key-value pair before modification'),
    flag('ignore-value', 'bool', 'updates the key using its current value'),
    flag('ignore-lease', 'bool', 'updates the key using its current lease'),
  ],
  load: async () => (await import('./put.js')).put,
};

export const DEL: CommandRow = {
  name: 'del',
  operands: '[options] <key> [range_end]',
  group: 'keys',
  summary: 'Removes the specified key or range of keys [key, range_end)',
  flags: [
    flag('prefix', 'bool', 'delete keys with matching prefix'),
    flag('prev-kv', 'bool', 'return deleted key-value pairs'),
    flag(
      'from-key',
      'bool',
      'delete keys that are greater than or equal to the given key using byte compare',
    ),
    flag('range', 'bool', 'delete range of keys'),
  ],
  load: async () => (await import('./del.js')).del,
};

const TXN_DESCRIPTION = `Txn reads multiple etcd requests from standard input and applies them as a single atomic transaction.

A transaction consists of three components:
1) a list of conditions,
2) a list of requests to apply if all the conditions are true,
3) a list of requests to apply if any condition is false.

Example interactive stdin usage:

---
etcdctl txn -i
# compares:
mod("key1") > "0"

# success requests (get, put, delete):
put key1 "overwrote-key1"

# failure requests (get, put, delete):
put key1 "created-key1"
put key2 "some extra key"
---

Refer to https://github.com/etcd-io/etcd/blob/main/etcdctl/README.md#txn-options.`;

export const TXN: CommandRow = {
  name: 'txn',
  operands: '[options]',
  group: 'keys',
  summary: 'Txn processes all the requests in one transaction',
  description: TXN_DESCRIPTION,
  flags: [flag('interactive', 'bool', 'Input transaction in interactive mode', { short: 'i' })],
  load: async () => (await import('./txn.js')).txn,
};

export const COMPACTION: CommandRow = {
  name: 'compaction',
  operands: '[options] <revision>',
  group: 'keys',
  summary: 'Compacts the event history in etcd',
  flags: [
    flag(
      'physical',
      'bool',
      "'true' to wait for compaction to physically remove all old revisions",
    ),
  ],
  load: async () => (await import('./compaction.js')).compaction,
};

export const WATCH: CommandRow = {
  name: 'watch',
  operands: '[options] [key or prefix] [range_end] [--] [exec-command arg1 arg2 ...]',
  group: 'keys',
  summary: 'Watches events stream on keys or prefixes',
  flags: [
    flag('interactive', 'bool', 'Interactive mode', { short: 'i' }),
    flag('prefix', 'bool', 'Watch on a prefix if prefix is set'),
    flag('rev', 'int', 'Revision to start watching'),
    flag('prev-kv', 'bool', 'get the previous key-value pair before the event happens'),
    flag('progress-notify', 'bool', 'get periodic watch progress notification from server'),
  ],
  load: async () => (await import('./watch.js')).watch,
};

export const LEASE: CommandRow = {
  name: 'lease',
  group: 'keys',
  summary: 'Lease related commands. Use `etcdctl lease --help` to see subcommands',
  description: 'Lease related commands',
  commands: [
    {
      name: 'grant',
      operands: '<ttl>',
      summary: 'Creates leases',
      load: async () => (await import('./lease.js')).grant,
    },
    {
      name: 'revoke',
      operands: '<leaseID>',
      summary: 'Revokes leases',
      load: async () => (await import('./lease.js')).revoke,
    },
    {
      name: 'timetolive',
      operands: '<leaseID> [options]',
      summary: 'Get lease information',
      flags: [flag('keys', 'bool', 'Get keys attached to this lease')],
      load: async () => (await import('./lease.js')).timeToLive,
    },
    {
      name: 'list',
      operandLimit: NO_OPERANDS,
      summary: 'List all active leases',
      load: async () => (await import('./lease.js')).list,
    },
    {
      name: 'keep-alive',
      operands: '[options] <leaseID>',
      summary: 'Keeps leases alive (renew)',
      flags: [
        flag(
          'once',
          'bool',
          'Resets the keep-alive time to its original value and cobrautl.Exits immediately',
        ),
      ],
      load: async () => (await import('./lease.js')).keepAlive,
    },
  ],
};
