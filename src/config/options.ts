// The one table of everything a server can be told: each flag with its type, default and whether it
// has an effect in this version. Parsing, environment, help and the documentation are made from it.
//
// Rows are grouped as `etcd --help` groups them. A row that `isUnsupported` is parsed like any
// other; a value other than the default is refused in one line, so that nobody believes in a
// protection or a limit that is not there. Source: etcd server/embed/config.go,
// server/etcdmain/help.go.

import type { OptionGroup, OptionRow } from './option-row.js';
import { BACKUP_OPTIONS } from './options-backup.js';
import { CLUSTER_OPTIONS } from './options-cluster.js';
import { MEMBER_OPTIONS } from './options-member.js';
import { SCALING_OPTIONS } from './options-scaling.js';
import { AUTH_OPTIONS, SECURITY_OPTIONS } from './options-security.js';
import {
  FEATURE_OPTIONS,
  LOGGING_OPTIONS,
  MONITORING_OPTIONS,
  PROGRAM_OPTIONS,
  TRACING_OPTIONS,
  UNSAFE_OPTIONS,
} from './options-tuning.js';
import { LOGIN_OPTIONS } from './options-logins.js';

export const OPTION_GROUPS = [
  { title: 'Member', rows: MEMBER_OPTIONS },
  { title: 'Clustering', rows: CLUSTER_OPTIONS },
  { title: 'Joining and read replicas', rows: SCALING_OPTIONS },
  { title: 'Security', rows: SECURITY_OPTIONS },
  { title: 'Auth', rows: AUTH_OPTIONS },
  { title: 'Single sign-on and audit', rows: LOGIN_OPTIONS },
  { title: 'Continuous backup', rows: BACKUP_OPTIONS },
  { title: 'Profiling and Monitoring', rows: MONITORING_OPTIONS },
  { title: 'Logging', rows: LOGGING_OPTIONS },
  { title: 'Distributed tracing', rows: TRACING_OPTIONS },
  { title: 'Features', rows: FEATURE_OPTIONS },
  { title: 'Unsafe feature', rows: UNSAFE_OPTIONS },
  { title: 'Program', rows: PROGRAM_OPTIONS },
] satisfies readonly OptionGroup[];

export type OptionName = (typeof OPTION_GROUPS)[number]['rows'][number]['name'];

export const OPTIONS = OPTION_GROUPS.flatMap(({ rows }): readonly OptionRow<OptionName>[] => rows);

/** Boolean flags of long ago: any value is accepted and nothing happens. */
export const IGNORED_OPTIONS: readonly string[] = [
  'cluster-active-size',
  'cluster-remove-delay',
  'cluster-sync-interval',
  'force',
  'max-result-buffer',
  'max-retry-attempts',
  'peer-heartbeat-interval',
  'peer-election-timeout',
  'retry-interval',
  'snapshot',
  'v',
  'vv',
  'test.coverprofile',
  'test.outputdir',
];
