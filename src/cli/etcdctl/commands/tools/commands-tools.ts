// Rows of the commands beside the API: snapshots, mirrors, checks, shell completion, version.

import { NO_OPERANDS } from '../../../command/command-row.js';
import type { CommandRow } from '../command-row.js';
import { flag } from '../../../command/flag-row.js';
import { OFFLINE_SNAPSHOT_COMMANDS } from './offline.js';

const SNAPSHOT_EXAMPLES = `  # Save snapshot to a given file
  etcdctl snapshot save /backup/etcd-snapshot.db
  
  # Get snapshot from given address and save it to file
  etcdctl snapshot save --endpoints=127.0.0.1:3000 /backup/etcd-snapshot.db
  
  # Get snapshot from given address with certificates
  etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/etcd/ca.crt --cert=/etc/etcd/etcd.crt --key=/etc/etcd/etcd.key snapshot save /backup/etcd-snapshot.db
  
  # Get snapshot with certain user and password
  etcdctl --user=root --password=password123 snapshot save /backup/etcd-snapshot.db
  
  # Get snapshot from given address with timeout
  etcdctl --endpoints=https://127.0.0.1:2379 --dial-timeout=20s snapshot save /backup/etcd-snapshot.db
  
  # Save snapshot with desirable time format
  etcdctl snapshot save /mnt/backup/etcd/backup_$(date +%Y%m%d_%H%M%S).db`;

export const SNAPSHOT: CommandRow = {
  name: 'snapshot',
  group: 'cluster',
  summary: 'Manages etcd node snapshots',
  examples: SNAPSHOT_EXAMPLES,
  commands: [
    {
      name: 'save',
      operands: '<filename>',
      summary: 'Stores an etcd node backend snapshot to a given file',
      examples: SNAPSHOT_EXAMPLES,
      isBulk: true,
      load: async () => (await import('./snapshot.js')).save,
    },
    ...OFFLINE_SNAPSHOT_COMMANDS,
  ],
};

export const MAKE_MIRROR: CommandRow = {
  name: 'make-mirror',
  operands: '[options] <destination>',
  group: 'utility',
  summary: 'Makes a mirror at the destination etcd cluster',
  flags: [
    flag('prefix', 'string', 'Key-value prefix to mirror'),
    flag('rev', 'int', 'Specify the kv revision to start to mirror'),
    flag(
      'max-txn-ops',
      'uint',
      'Maximum number of operations permitted in a transaction during syncing updates.',
      { standard: '128' },
    ),
    flag(
      'dest-prefix',
      'string',
      'destination prefix to mirror a prefix to a different prefix in the destination cluster',
    ),
    flag('no-dest-prefix', 'bool', 'mirror key-values to the root of the destination cluster'),
    flag(
      'dest-cert',
      'string',
      'Identify secure client using this TLS certificate file for the destination cluster',
    ),
    flag('dest-key', 'string', 'Identify secure client using this TLS key file'),
    flag(
      'dest-cacert',
      'string',
      'Verify certificates of TLS enabled secure servers using this CA bundle',
    ),
    flag('dest-insecure-transport', 'bool', 'Disable transport security for client connections', {
      standard: 'true',
    }),
    flag(
      'dest-user',
      'string',
      'Destination username[:password] for authentication (prompt if password is not supplied)',
    ),
    flag(
      'dest-password',
      'string',
      "Destination password for authentication (if this option is used, --user option shouldn't include password)",
    ),
  ],
  load: async () => (await import('./mirror.js')).makeMirror,
};

const AFTER_CHECK = [
  flag('auto-compact', 'bool', 'Compact storage with last revision after test is finished.'),
  flag('auto-defrag', 'bool', 'Defragment storage after test is finished.'),
];

export const CHECK: CommandRow = {
  name: 'check',
  group: 'utility',
  summary:
    'commands for checking properties of the etcd cluster. Use `etcdctl check --help` to see subcommands',
  description: 'commands for checking properties of the etcd cluster',
  commands: [
    {
      name: 'perf',
      operands: '[options]',
      operandLimit: NO_OPERANDS,
      summary: 'Check the performance of the etcd cluster',
      flags: [
        flag(
          'load',
          'string',
          "The performance check's workload model. Accepted workloads: s(small), m(medium), l(large), xl(xLarge). Different workload models use different configurations in terms of number of clients and expected throughput.",
          { standard: 's' },
        ),
        flag('prefix', 'string', "The prefix for writing the performance check's keys.", {
          standard: '/etcdctl-check-perf/',
        }),
        ...AFTER_CHECK,
      ],
      load: async () => (await import('./check.js')).perf,
    },
    {
      name: 'datascale',
      operands: '[options]',
      operandLimit: NO_OPERANDS,
      summary:
        'Check the memory usage of holding data for different workloads on a given server endpoint.',
      description:
        'If no endpoint is provided, localhost will be used. If multiple endpoints are provided, first endpoint will be used.',
      flags: [
        flag(
          'load',
          'string',
          "The datascale check's workload model. Accepted workloads: s(small), m(medium), l(large), xl(xLarge)",
          { standard: 's' },
        ),
        flag('prefix', 'string', "The prefix for writing the datascale check's keys.", {
          standard: '/etcdctl-check-datascale/',
        }),
        ...AFTER_CHECK,
      ],
      load: async () => (await import('./check.js')).datascale,
    },
  ],
};

const SHELLS = ['bash', 'zsh', 'fish', 'powershell'];

const COMPLETION_DESCRIPTION = `To load completions:

Bash:

  $ source <(etcdctl completion bash)

  # To load completions for each session, execute once:
  # Linux:
  $ etcdctl completion bash > /etc/bash_completion.d/etcdctl
  # macOS:
  $ etcdctl completion bash > /usr/local/etc/bash_completion.d/etcdctl

Zsh:

  # If shell completion is not already enabled in your environment,
  # you will need to enable it.  You can execute the following once:

  $ echo "autoload -U compinit; compinit" >> ~/.zshrc

  # To load completions for each session, execute once:
  $ etcdctl completion zsh > "\${fpath[1]}/_etcdctl"

  # You will need to start a new shell for this setup to take effect.

fish:

  $ etcdctl completion fish | source

  # To load completions for each session, execute once:
  $ etcdctl completion fish > ~/.config/fish/completions/etcdctl.fish

PowerShell:

  PS> etcdctl completion powershell | Out-String | Invoke-Expression

  # To load completions for every new session, run:
  PS> etcdctl completion powershell > etcdctl.ps1
  # and source this file from your PowerShell profile.`;

export const COMPLETION: CommandRow = {
  name: 'completion',
  operands: '[bash|zsh|fish|powershell]',
  group: 'utility',
  summary: 'Generate completion script',
  description: COMPLETION_DESCRIPTION,
  operandCount: 1,
  operandWords: SHELLS,
  load: async () => (await import('./completion.js')).completion,
};

/** What the scripts of shells ask; no help shows it. */
export const COMPLETE: CommandRow = {
  name: '__complete',
  summary: '',
  load: async () => (await import('./completion.js')).complete,
};

export const OPTIONS: CommandRow = {
  name: 'options',
  group: 'utility',
  operandLimit: NO_OPERANDS,
  summary: 'Show the global command-line flags',
  load: async () => (await import('./information.js')).options,
};

export const VERSION: CommandRow = {
  name: 'version',
  group: 'utility',
  operandLimit: NO_OPERANDS,
  summary: 'Prints the version of etcdctl',
  load: async () => (await import('./information.js')).version,
};

export const HELP: CommandRow = {
  name: 'help',
  operands: '[command]',
  group: 'utility',
  summary: 'Help about any command',
  description: `Help provides help for any command in the application.
Simply type etcdctl help [path to command] for full details.`,
  load: async () => (await import('./information.js')).help,
};
