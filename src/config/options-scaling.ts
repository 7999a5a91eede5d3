// The flags for joining a running cluster and for read replicas. Go etcd has none of them.

import type { OptionRow, OptionType } from './option-row.js';

const ROWS: readonly (readonly [name: string, type: OptionType, standard: string, help: string])[] =
  [
    [
      'initial-cluster-wait',
      'bool',
      'false',
      'Bootstrap only after all other initial members confirm that this member has never run.',
    ],
    [
      'join',
      'string',
      '',
      'Comma-separated client URLs of a running cluster that this member adds itself to.',
    ],
    [
      'join-replace',
      'bool',
      'false',
      'If this member has no data, first remove the dead member that has its name or peer URL.',
    ],
    [
      'join-timeout',
      'duration',
      '10m',
      'Time to keep trying to add this member (0 means no limit).',
    ],
    ['join-user', 'string', '', 'User with the root role for --join, as name or name:password.'],
    ['join-password', 'string', '', 'Password of --join-user.'],
    ['join-cacert', 'string', '', 'CA bundle that verifies the --join endpoints.'],
    ['join-cert', 'string', '', 'Client certificate file for --join.'],
    ['join-key', 'string', '', 'Client key file for --join.'],
    ['read-replica', 'bool', 'false', 'Stay a learner, and serve all client requests.'],
    [
      'read-replica-max-lag',
      'duration',
      '0s',
      'Lag at which a read replica stops serving (0 means five election timeouts).',
    ],
    [
      'read-replica-batch-interval',
      'duration',
      '20ms',
      'Time between the ReadIndex requests of a busy read replica (0 disables the delay).',
    ],
  ];

export const SCALING_OPTIONS: readonly OptionRow[] = ROWS.map(([name, type, standard, help]) => ({
  name,
  type,
  standard,
  served: true,
  isExtension: true,
  help,
}));
