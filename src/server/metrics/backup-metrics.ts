// The metrics of continuous backup. They exist only on a member with --backup-url.

import type { Registry, Scalar } from '../../base/metrics.js';

export type BackupMetrics = Readonly<
  Record<'active' | 'lag' | 'lastSuccess' | 'lastBase' | 'failures', Scalar>
>;

export function backupMetrics(registry: Registry): BackupMetrics {
  return {
    active: registry.gauge('etcd_backup_active', 'Whether this member uploads to --backup-url.'),
    lag: registry.gauge(
      'etcd_backup_lag_seconds',
      'Age of the oldest change that this member does not know to be restorable.',
    ),
    lastSuccess: registry.gauge(
      'etcd_backup_last_success_timestamp_seconds',
      'When this member last saw the backup advance or found it complete; 0 if never.',
    ),
    lastBase: registry.gauge(
      'etcd_backup_last_snapshot_timestamp_seconds',
      'When the newest base snapshot was taken; 0 if none is known.',
    ),
    failures: registry.counter('etcd_backup_failures_total', 'Failed backup operations.'),
  };
}
