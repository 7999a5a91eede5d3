// The metrics of continuous backup. They exist only on a member with --backup-url.

import type { Family, Registry, Scalar } from '../../base/metrics.js';

type ScalarName =
  | 'active'
  | 'lag'
  | 'lastSuccess'
  | 'lastBase'
  | 'failures'
  | 'damaged'
  | 'rejected'
  | 'auditFailing'
  | 'restorableRevision'
  | 'restorableIndex'
  | 'restorableTime'
  | 'verified'
  | 'tokenExpiry'
  | 'tokenRenewalDue';

export type BackupMetrics = Readonly<
  Record<ScalarName, Scalar> & Record<'restorableInfo' | 'held' | 'lastLoss', Family<Scalar>>
>;

export function backupMetrics({ diagnostic: registry }: Registry): BackupMetrics {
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
    damaged: registry.gauge(
      'etcd_backup_damaged',
      'Whether an object that the latest state needs is missing or damaged.',
    ),
    rejected: registry.gauge(
      'etcd_backup_snapshot_rejected',
      'Whether the newest checked base snapshot comes from a damaged database.',
    ),
    auditFailing: registry.gauge(
      'etcd_backup_retention_blocked',
      "Whether the uploader's last attempt to verify and expire base snapshots failed.",
    ),
    lastLoss: registry.gauges(
      'etcd_backup_last_loss_timestamp_seconds',
      'When this member last found that objects, or its whole timeline, were lost.',
      ['what'],
    ),
    restorableRevision: registry.gauge(
      'etcd_backup_restorable_revision',
      'Revision of the newest point that this member has found restorable; 0 if none.',
    ),
    restorableIndex: registry.gauge('etcd_backup_restorable_index', 'Raft index of that point.'),
    restorableTime: registry.gauge(
      'etcd_backup_restorable_timestamp_seconds',
      "The latest time at which that point is known to have been the cluster's state.",
    ),
    verified: registry.gauge(
      'etcd_backup_restorable_verified',
      'Whether this member has read the objects of that point, and its base snapshot is verified.',
    ),
    tokenExpiry: registry.gauge(
      'etcd_backup_token_expiry_timestamp_seconds',
      "When this member's SAS token expires; 0 without a token that states it.",
    ),
    tokenRenewalDue: registry.gauge(
      'etcd_backup_token_renewal_due_timestamp_seconds',
      'When the member starts to warn that its SAS token expires; 0 if never.',
    ),
    restorableInfo: registry.gauges(
      'etcd_backup_restorable_info',
      'The archive and the timeline of that point.',
      ['timeline', 'url'],
    ),
    held: registry.gauges(
      'etcd_backup_held_timeline_revision',
      'Last revision of a timeline that stays until it is released. The reason is restored or unrelated.',
      ['reason', 'timeline', 'url'],
    ),
  };
}
