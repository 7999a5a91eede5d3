// The flags for joining a running cluster and for read replicas. Go etcd has none of them.

import { extension, optionRows } from './option-row.js';

export const SCALING_OPTIONS = optionRows([
  extension(
    'initial-cluster-wait',
    'bool',
    'true',
    'Bootstrap only after all other initial members confirm that this member has never run. Set it to false for a first start with a member missing.',
  ),
  extension(
    'join',
    'string',
    '',
    'Comma-separated client URLs of a running cluster that this member adds itself to.',
  ),
  extension(
    'join-replace',
    'bool',
    'false',
    'If this member has no data, first remove the dead member that has its name or peer URL.',
  ),
  extension(
    'join-timeout',
    'duration',
    '10m',
    'Time to keep trying to add this member (0 means no limit).',
  ),
  extension(
    'join-user',
    'string',
    '',
    'User with the root role for --join, as name or name:password.',
  ),
  extension('join-password', 'string', '', 'Password of --join-user.'),
  extension(
    'join-certs-dir',
    'string',
    '',
    "A client's directory from 'etcdutl certs' for --join, instead of this member's --certs-dir.",
  ),
  extension('join-cacert', 'string', '', 'CA bundle that verifies the --join endpoints.'),
  extension('join-cert', 'string', '', 'Client certificate file for --join.'),
  extension('join-key', 'string', '', 'Client key file for --join.'),
  extension('read-replica', 'bool', 'false', 'Stay a learner, and serve all client requests.'),
  extension(
    'read-replica-max-lag',
    'duration',
    '0s',
    'Lag at which a read replica stops serving (0 means five election timeouts).',
  ),
  extension(
    'read-replica-batch-interval',
    'duration',
    '20ms',
    'Time between the ReadIndex requests of a busy read replica (0 disables the delay).',
  ),
]);
