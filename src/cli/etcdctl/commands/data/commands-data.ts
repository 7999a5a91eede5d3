// Rows of the etcd-ts commands that browse and move data, and hints for commands that do not exist.

import { flag } from '../../../command/flag-row.js';
import { KEY_FILE, POINT_FLAGS, TIMELINE } from '../../../etcdutl/backup-rows.js';
import { DU_FLAGS, LS_FLAGS, REVISION } from '../../../keys/key-flags.js';
import type { CommandRow } from '../command-row.js';
import { MAKE_MIRROR } from '../tools/commands-tools.js';

const LEASE_FLAGS = [
  flag('include-leased', 'bool', 'Also change keys on live leases, such as held locks'),
  flag('skip-leased', 'bool', 'Leave keys on live leases as they are'),
];

const FROM_BACKUP = flag(
  'from-backup',
  'string',
  "Read the old keys from this backup URL, not from the cluster's history",
);
const YES = flag('yes', 'bool', 'Write the changes instead of only showing them');

const ROWS: readonly CommandRow[] = [
  {
    name: 'ls',
    examples: '  etcdctl ls /registry/',
    operands: '[prefix]',
    summary: 'Lists the keys and directories under a prefix',
    flags: LS_FLAGS,
    load: async () => (await import('./ls.js')).ls,
  },
  {
    name: 'du',
    examples: '  etcdctl du /registry/ --depth 2',
    operands: '[prefix]',
    summary: 'Shows the space that keys and their history use, by directory',
    flags: DU_FLAGS,
    load: async () => (await import('./du.js')).du,
  },
  {
    name: 'top',
    examples: '  etcdctl top --by keys --sort bytes --window 5m',
    summary: 'Shows the clients, methods and keys that load the cluster',
    flags: [
      flag(
        'by',
        'string',
        'View: summary, flows, users, clients, connections, methods, keys, prefixes, slowest, watchers or members',
        { standard: 'summary' },
      ),
      flag(
        'sort',
        'string',
        'Order: share (of the cost), requests, bytes, time, errors or events',
        {
          standard: 'share',
        },
      ),
      flag('window', 'duration', 'How far to look back, up to 5m', { standard: '5s' }),
      flag('limit', 'uint', 'Number of rows, up to 50; without it, a terminal is filled', {
        standard: '10',
      }),
      flag('interval', 'duration', 'Time between refreshes on a terminal', { standard: '2s' }),
      flag('once', 'bool', 'Print once and exit, also on a terminal'),
    ],
    load: async () => (await import('./top.js')).top,
  },
  {
    name: 'doctor',
    examples: '  etcdctl doctor --endpoints 10.0.0.1:2379,10.0.0.2:2379',
    summary: 'Checks the cluster for problems and prints how to fix them',
    flags: [
      flag('strict-security', 'bool', 'Count security findings as problems'),
      flag('backup-url', 'string', 'After a quorum loss, compare the survivors with this backup'),
      TIMELINE,
      KEY_FILE,
    ],
    load: async () => (await import('./doctor.js')).doctor,
  },
  {
    name: 'history',
    examples: '  etcdctl history /registry/deployments/shop/web --diff -w yaml',
    operands: '<key>',
    summary: 'Prints the stored versions and deletions of a key, oldest first',
    flags: [
      flag('prefix', 'bool', 'Print the history of all keys with this prefix'),
      flag('diff', 'bool', 'Print the lines that each version changed instead of its value'),
    ],
    load: async () => (await import('./history.js')).history,
  },
  {
    name: 'undo',
    examples: [
      '  etcdctl undo /config/',
      '  etcdctl undo 1201 --yes',
      '  etcdctl undo 1201..3343 /registry/configmaps/ --yes',
    ].join('\n'),
    operands: '<prefix> | <revision> [prefix] | <first>..<last> [prefix]',
    summary:
      'Reverses one revision or the deletes of several, or lists the last deletes under a prefix',
    flags: [FROM_BACKUP, TIMELINE, KEY_FILE, YES],
    load: async () => (await import('./undo.js')).undo,
  },
  {
    name: 'rollback',
    examples: '  etcdctl rollback /config/ --revision 1200 --yes',
    operands: '<prefix>',
    operandCount: 1,
    summary: 'Puts the keys under a prefix, or one key, back to an earlier revision',
    flags: [
      ...POINT_FLAGS,
      FROM_BACKUP,
      flag('exact', 'bool', 'Roll back only this key, not every key that starts with it'),
      YES,
      flag('list', 'bool', 'With --yes, list every change even if there are more than 100'),
      ...LEASE_FLAGS,
    ],
    load: async () => (await import('./rollback.js')).rollback,
  },
  {
    name: 'unlock',
    examples: '  etcdctl unlock deploy',
    operands: '<lockname>',
    summary: 'Releases the current holder of a lock and prints its key',
    load: async () => (await import('./unlock.js')).unlock,
  },
  {
    name: 'export',
    examples: '  etcdctl export config.jsonl --prefix /config/',
    operands: '[file]',
    summary: 'Writes keys and values as JSON Lines to a file or standard output',
    flags: [flag('prefix', 'string', 'Export only the keys with this prefix'), REVISION],
    isBulk: true,
    load: async () => (await import('./export.js')).exportKeys,
  },
  {
    name: 'import',
    examples: '  etcdctl import config.jsonl',
    operands: '[file]',
    summary: 'Checks an export from a file or standard input, then writes its keys',
    flags: [
      flag('dry-run', 'bool', 'Check the input, permissions and size limit without writing'),
      ...LEASE_FLAGS,
    ],
    load: async () => (await import('./import.js')).importKeys,
  },
  {
    name: 'copy-v2',
    examples: '  etcdctl copy-v2 --from http://10.0.0.1:2379 --hidden /_private',
    operandCount: 0,
    summary: 'Copies the v2 keys of etcd 3.5 to the v3 keys that --enable-v2 serves',
    flags: [
      flag(
        'from',
        'string',
        'Client URL of an etcd 3.5 member with the v2 API (default: the first endpoint)',
      ),
      flag('from-user', 'string', 'username:password for the v2 API'),
      flag('hidden', 'strings', 'Paths of hidden keys and directories to copy, too'),
      flag(
        'allow-anonymous',
        'bool',
        'Copy keys that v2 authentication protects into a cluster without authentication',
      ),
    ],
    load: async () => (await import('./copy-v2.js')).copyV2,
  },
  {
    name: 'migrate',
    examples: '  etcdctl migrate 10.1.0.1:2379 --prefix /config/ --once',
    operands: '<destination endpoints>',
    summary: 'Replicates keys to another cluster, resuming where it stopped',
    flags: [
      ...(MAKE_MIRROR.flags ?? []).filter(({ name }) => name !== 'rev'),
      flag('dest-certs-dir', 'string', 'Client certificate directory for the destination cluster'),
      flag(
        'dest-sasl-mechanism',
        'string',
        'Log in to the destination with SCRAM-SHA-256 or PLAIN',
      ),
      flag('once', 'bool', 'Copy, verify and exit'),
      flag(
        'delete-extra',
        'bool',
        'Delete all keys under the destination prefix that the source lacks',
      ),
      flag(
        'resync',
        'bool',
        'Make the destination match the source, even a restored or different one',
      ),
      flag(
        'no-source-lease',
        'bool',
        'Keep no lease at the source as proof of its history after a compaction',
      ),
      flag('max-deletes', 'uint', 'Let --resync and --delete-extra delete up to this many keys'),
      flag(
        'state-key',
        'string',
        'Destination key for the position (default: under __etcd-ts/migrate/)',
      ),
      flag('progress-interval', 'duration', 'Time between progress and lag reports', {
        standard: '2s',
      }),
    ],
    load: async () => (await import('../tools/mirror.js')).migrate,
  },
];

export const DATA_COMMANDS: readonly CommandRow[] = ROWS.map((row) => ({
  ...row,
  isExtension: true,
}));

const V2 = 'This is an etcd v2 command.';
const NO_DIRECTORIES = `${V2} Directories exist through their keys: use "etcdctl put DIR/KEY VALUE", then "etcdctl ls DIR".`;

export const COMMAND_HINTS: ReadonlyMap<string, string> = new Map([
  [
    'set',
    `${V2} Use "etcdctl put KEY VALUE"; for a TTL, add --lease with an ID from "etcdctl lease grant TTL".`,
  ],
  [
    'mk',
    `${V2} Use "etcdctl put KEY VALUE", or "etcdctl txn" with create("KEY") = "0" to keep an existing key.`,
  ],
  [
    'update',
    `${V2} Use "etcdctl put KEY VALUE --ignore-lease", which fails if the key does not exist.`,
  ],
  ['mkdir', NO_DIRECTORIES],
  ['setdir', NO_DIRECTORIES],
  ['updatedir', NO_DIRECTORIES],
  ['rm', `${V2} Use "etcdctl del KEY", or "etcdctl del DIR/ --prefix" for a directory.`],
  ['rmdir', `${V2} Use "etcdctl del DIR/ --prefix", which deletes every key in the directory.`],
  ['exec-watch', `${V2} Use "etcdctl watch KEY -- COMMAND".`],
  ['cluster-health', `${V2} Use "etcdctl endpoint health --cluster".`],
  [
    'backup',
    'Use "etcdutl backup" to list, verify or restore a continuous backup, or "etcdctl snapshot save FILE" to take a snapshot.',
  ],
  ['restore', 'Use "etcdctl snapshot restore FILE --data-dir DIR".'],
  ['delete', 'Use "etcdctl del KEY".'],
  ['list', 'Use "etcdctl ls PREFIX".'],
  ['status', 'Use "etcdctl endpoint status".'],
  ['health', 'Use "etcdctl endpoint health".'],
  ['hashkv', 'Use "etcdctl endpoint hashkv", or "etcdutl hashkv FILE" for a file.'],
  ...['certs', 'recover', 'salvage', 'accept-damage'].map(
    (name) => [name, `It works on files. Use "etcdutl ${name}".`] as const,
  ),
]);
