// The tree of etcdutl's commands and the flags that all of them take, in etcd's order.

import { type CommandRow, NO_OPERANDS } from '../command/command-row.js';
import { flag } from '../command/flag-row.js';
import { BACKUP_LIST, BACKUP_RELEASE, BACKUP_RESTORE, BACKUP_VERIFY } from './backup-rows.js';
import type { Call } from './call.js';
import { CERTS } from './certs/rows.js';
import { ACCEPT_DAMAGE, RECOVER, SALVAGE } from './recovery/damage-rows.js';
import { KEY_COMMANDS } from './keys/rows.js';
import { LOCK_TIMEOUT, RESTORE, STATUS } from './snapshot-rows.js';

const DEFRAG: CommandRow<Call> = {
  name: 'defrag',
  operandLimit: { count: 0, advice: 'name one data directory, with --data-dir' },
  summary: 'Defragments the storage of the etcd',
  flags: [
    flag('data-dir', 'string', 'Required. Defragments a data directory not in use by etcd.', {
      isRequired: true,
    }),
  ],
  load: async () => (await import('./defrag.js')).defrag,
};

const SNAPSHOT: CommandRow<Call> = {
  name: 'snapshot',
  summary: 'Manages etcd node snapshots',
  hints: new Map([['save', 'It needs a server. Use "etcdctl snapshot save".']]),
  commands: [
    { ...RESTORE, load: async () => (await import('./snapshot-restore.js')).restore },
    {
      ...STATUS,
      load: async () => (await import('./snapshot-status.js')).status,
    },
  ],
};

const BACKUP: CommandRow<Call> = {
  name: 'backup',
  isExtension: true,
  summary: 'Lists, verifies and restores continuous backups',
  commands: [
    { ...BACKUP_LIST, load: async () => (await import('./backup.js')).list },
    { ...BACKUP_RELEASE, load: async () => (await import('./backup.js')).release },
    { ...BACKUP_RESTORE, load: async () => (await import('./backup.js')).restore },
    { ...BACKUP_VERIFY, load: async () => (await import('./backup.js')).verify },
  ],
};

const CHECK: CommandRow<Call> = {
  name: 'check',
  isExtension: true,
  operandCount: 0,
  summary: 'Reports whether etcd-ts would start on a data directory, without changing it',
  examples: '  etcdutl check --data-dir /var/lib/etcd',
  flags: [
    flag('data-dir', 'string', 'Data directory of a stopped member', { isRequired: true }),
    flag('wal-dir', 'string', 'WAL directory, if the member has --wal-dir'),
    flag('enable-v2', 'bool', 'Check for a start with --enable-v2', { standard: 'true' }),
    flag('discard-v2-keys', 'bool', 'Check for a start with --discard-v2-keys'),
  ],
  load: async () => (await import('./recovery/check.js')).check,
};

const HASHKV: CommandRow<Call> = {
  name: 'hashkv',
  operands: '<filename>',
  summary: 'Prints the KV history hash of a given file',
  flags: [flag('rev', 'int', 'maximum revision to hash (default: latest revision)')],
  operandCount: 1,
  load: async () => (await import('./hashkv.js')).hashKv,
};

const MIGRATE: CommandRow<Call> = {
  name: 'migrate',
  operandLimit: { count: 0, advice: 'name one data directory, with --data-dir' },
  summary:
    'Migrates schema of etcd data dir files to make them compatible with different etcd version',
  flags: [
    flag('data-dir', 'string', 'Path to the etcd data dir', { isRequired: true }),
    flag(
      'target-version',
      'string',
      'Target etcd version to migrate contents of data dir. Minimal value 3.5. Format "X.Y" for example 3.6.',
      { isRequired: true },
    ),
    flag(
      'force',
      'bool',
      'Ignore migration failure and forcefully override storage version. Not recommended.',
    ),
  ],
  load: async () => (await import('./migrate.js')).migrate,
};

const COMPLETION: CommandRow<Call> = {
  name: 'completion',
  operands: '[bash|zsh|fish|powershell]',
  summary: 'Generate completion script',
  operandCount: 1,
  operandWords: ['bash', 'zsh', 'fish', 'powershell'],
  load: async () => (await import('./information.js')).completion,
};

/** What the scripts of shells ask; no help shows it. */
export const COMPLETE: CommandRow<Call> = {
  name: '__complete',
  summary: '',
  load: async () => (await import('./information.js')).complete,
};

/** The commands of etcdctl that etcdutl lacks. A test compares the list with etcdctl's tree. */
const ETCDCTL_COMMANDS =
  'put del txn compaction alarm endpoint move-leader watch lease member make-mirror lock elect auth ' +
  'user role downgrade doctor top history undo rollback export import unlock copy-v2 tenant incr topic';

export const ROOT: CommandRow<Call> = {
  name: 'etcdutl',
  summary: 'An administrative command line tool for etcd3.',
  hints: new Map(
    ETCDCTL_COMMANDS.split(' ').map((name) => [name, `It needs a server. Use "etcdctl ${name}".`]),
  ),
  sharedFlags: [
    LOCK_TIMEOUT,
    flag('write-out', 'string', 'set the output format (fields, json, protobuf, simple, table)', {
      standard: 'simple',
      short: 'w',
    }),
  ],
  commands: [
    DEFRAG,
    SNAPSHOT,
    HASHKV,
    {
      name: 'version',
      operandLimit: NO_OPERANDS,
      summary: 'Prints the version of etcdutl',
      load: async () => (await import('./information.js')).version,
    },
    COMPLETION,
    MIGRATE,
    ...KEY_COMMANDS,
    BACKUP,
    CERTS,
    CHECK,
    RECOVER,
    SALVAGE,
    ACCEPT_DAMAGE,
    {
      name: 'help',
      operands: '[command]',
      summary: 'Help about any command',
      load: async () => (await import('./information.js')).help,
    },
  ],
};
