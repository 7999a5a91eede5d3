// Rows of the commands on members and their storage, and of locks and elections.

import { NO_OPERANDS, ONLY_ENDPOINTS } from '../../../command/command-row.js';
import { CONSISTENCY } from '../keys/commands-keys.js';
import type { CommandRow } from '../command-row.js';
import { flag } from '../../../command/flag-row.js';
import { LOCK_TIMEOUT } from '../../../etcdutl/snapshot-rows.js';

const CLUSTER = flag('cluster', 'bool', 'use all endpoints from the cluster member list');

export const ALARM: CommandRow = {
  name: 'alarm',
  group: 'cluster',
  summary: 'Alarm related commands. Use `etcdctl alarm --help` to see subcommands',
  description: 'Alarm related commands',
  commands: [
    {
      name: 'disarm',
      summary: 'Disarms all alarms',
      load: async () => (await import('./alarm.js')).disarm,
    },
    {
      name: 'list',
      summary: 'Lists all alarms',
      load: async () => (await import('./alarm.js')).list,
    },
  ],
};

export const DEFRAG: CommandRow = {
  name: 'defrag',
  group: 'cluster',
  operandLimit: ONLY_ENDPOINTS,
  summary: 'Defragments the storage of the etcd members with given endpoints',
  flags: [CLUSTER],
  load: async () => (await import('./endpoint.js')).defrag,
};

const STATUS_DESCRIPTION = `\
When --write-out is set to simple, this command prints out comma-separated status lists for each \
endpoint.
The items in the lists are endpoint, ID, version, db size, is leader, is learner, raft term, \
raft index, raft applied index, errors.`;

export const ENDPOINT: CommandRow = {
  name: 'endpoint',
  group: 'cluster',
  summary: 'Endpoint related commands. Use `etcdctl endpoint --help` to see subcommands',
  description: 'Endpoint related commands',
  sharedFlags: [CLUSTER],
  commands: [
    {
      name: 'health',
      operandLimit: ONLY_ENDPOINTS,
      summary: 'Checks the healthiness of endpoints specified in `--endpoints` flag',
      load: async () => (await import('./endpoint.js')).health,
    },
    {
      name: 'status',
      operandLimit: ONLY_ENDPOINTS,
      summary: 'Prints out the status of endpoints specified in `--endpoints` flag',
      description: STATUS_DESCRIPTION,
      load: async () => (await import('./endpoint.js')).status,
    },
    {
      name: 'hashkv',
      operandLimit: ONLY_ENDPOINTS,
      summary: 'Prints the KV history hash for each endpoint in --endpoints',
      flags: [flag('rev', 'int', 'maximum revision to hash (default: latest revision)')],
      load: async () => (await import('./endpoint.js')).hashKv,
    },
  ],
};

export const MOVE_LEADER: CommandRow = {
  name: 'move-leader',
  operands: '<transferee-member-id>',
  group: 'cluster',
  summary: 'Transfers leadership to another etcd cluster member.',
  load: async () => (await import('./move-leader.js')).moveLeader,
};

const MEMBER_LIST_DESCRIPTION = `When --write-out is set to simple, this command prints out comma-separated member lists for each endpoint.
The items in the lists are ID, Status, Name, Peer Addrs, Client Addrs, Is Learner.`;

const MEMBER_JOIN_DESCRIPTION = `Run it on the member's machine. It removes the stopped member that has this name or peer URL,
adds a learner, and keeps the old data in member/replaced-TIME.
Then start the member with its usual configuration.`;

export const MEMBER: CommandRow = {
  name: 'member',
  group: 'cluster',
  summary: 'Membership related commands. Use `etcdctl member --help` to see subcommands',
  description: 'Membership related commands',
  commands: [
    {
      name: 'add',
      operands: '<memberName> [options]',
      summary: 'Adds a member into the cluster',
      flags: [
        flag('peer-urls', 'string', 'comma separated peer URLs for the new member.'),
        flag('learner', 'bool', 'indicates if the new member is raft learner'),
      ],
      load: async () => (await import('./member.js')).add,
    },
    {
      name: 'join',
      isExtension: true,
      operandCount: 0,
      summary: "Makes a stopped member's data directory a new member of the cluster",
      description: MEMBER_JOIN_DESCRIPTION,
      examples: '  etcdctl member join --endpoints 10.0.0.1:2379 --data-dir /var/lib/etcd',
      flags: [
        flag('data-dir', 'string', 'Data directory of the member; it may be empty', {
          isRequired: true,
        }),
        flag('wal-dir', 'string', 'WAL directory, if the member has --wal-dir'),
        flag('name', 'string', 'Name of the member to replace, if the directory is empty'),
        flag('peer-urls', 'string', 'Peer URLs, if the member is new or has moved'),
        flag(
          'max-learners',
          'int',
          "The cluster's --max-learners, if no member reports it, as with Go etcd",
          { standard: '1' },
        ),
        LOCK_TIMEOUT,
      ],
      load: async () => (await import('./member-join.js')).join,
    },
    {
      name: 'remove',
      operands: '<memberID>',
      summary: 'Removes a member from the cluster',
      load: async () => (await import('./member.js')).remove,
    },
    {
      name: 'update',
      operands: '<memberID> [options]',
      summary: 'Updates a member in the cluster',
      flags: [flag('peer-urls', 'string', 'comma separated peer URLs for the updated member.')],
      load: async () => (await import('./member.js')).update,
    },
    {
      name: 'list',
      operandLimit: ONLY_ENDPOINTS,
      summary: 'Lists all members in the cluster',
      description: MEMBER_LIST_DESCRIPTION,
      flags: [CONSISTENCY],
      load: async () => (await import('./member.js')).list,
    },
    {
      name: 'promote',
      operands: '<memberID>',
      summary: 'Promotes a non-voting member in the cluster',
      description: 'Promotes a non-voting learner member to a voting one in the cluster.',
      load: async () => (await import('./member.js')).promote,
    },
  ],
};

export const DOWNGRADE: CommandRow = {
  name: 'downgrade',
  group: 'cluster',
  summary: 'Downgrade related commands. Use `etcdctl downgrade --help` to see subcommands',
  description: 'Downgrade related commands',
  commands: [
    {
      name: 'validate',
      operands: '<TARGET_VERSION>',
      summary: 'Validate downgrade capability before starting downgrade',
      load: async () => (await import('./downgrade.js')).validate,
    },
    {
      name: 'enable',
      operands: '<TARGET_VERSION>',
      summary: 'Start a downgrade action to cluster',
      load: async () => (await import('./downgrade.js')).enable,
    },
    {
      name: 'cancel',
      operandLimit: NO_OPERANDS,
      summary: 'Cancel the ongoing downgrade action to cluster',
      load: async () => (await import('./downgrade.js')).cancel,
    },
  ],
};

export const LOCK: CommandRow = {
  name: 'lock',
  operands: '<lockname> [exec-command arg1 arg2 ...]',
  group: 'concurrency',
  summary: 'Acquires a named lock',
  flags: [flag('ttl', 'int', 'timeout for session', { standard: '10', isSeconds: true })],
  load: async () => (await import('./lock.js')).lock,
};

export const ELECT: CommandRow = {
  name: 'elect',
  operands: '<election-name> [proposal]',
  group: 'concurrency',
  summary: 'Observes and participates in leader election',
  flags: [flag('listen', 'bool', 'observation mode', { short: 'l' })],
  load: async () => (await import('./elect.js')).elect,
};
