# Prometheus alert rules for --backup-url. They assume one job for each cluster.
groups:
  - name: etcd-backup
    rules:
      - alert: EtcdBackupLagging
        expr: max by (job) (etcd_backup_lag_seconds) > 60
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The etcd backup is {{ $value | humanizeDuration }} behind.
          description: Search the members' logs for "backup failed".
          runbook: docs/operating/BACKUP.md#failures
      # The threshold is twice the default --backup-snapshot-interval.
      - alert: EtcdBackupSnapshotOld
        expr: time() - max by (job) (etcd_backup_last_snapshot_timestamp_seconds) > 12 * 3600
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: The etcd backup has no recent base snapshot.
          description: Restores take longer and the archive grows. Search the members' logs for "backup failed".
          runbook: docs/operating/BACKUP.md#failures
      - alert: EtcdBackupNotRestorable
        expr: time() - max by (job) (etcd_backup_restorable_timestamp_seconds and etcd_backup_active == 1) > 900
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: The newest point of the etcd backup that is known to be restorable is {{ $value | humanizeDuration }} old.
          description: Run "etcdctl doctor", and search the members' logs for "backup is damaged" and "backup failed".
          runbook: docs/operating/BACKUP.md#failures
      - alert: EtcdBackupUnrelatedTimeline
        expr: count by (job) (etcd_backup_held_timeline_revision{reason="unrelated"} and on (job, instance) etcd_backup_active == 1) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The etcd backup has a timeline that the cluster does not continue.
          description: The cluster has restarted without its data, or another one writes to its archive. Run "etcdctl doctor".
          runbook: docs/operating/BACKUP.md#resolve-competing-timelines
      - alert: EtcdBackupLostData
        expr: time() - max by (job, what) (etcd_backup_last_loss_timestamp_seconds) < 3600
        labels:
          severity: warning
        annotations:
          summary: The etcd backup has lost its {{ $labels.what }}, and with that earlier restore points.
          description: Check the target's mount and lifecycle rules. "etcdutl backup list" shows what remains.
          runbook: docs/operating/BACKUP.md#failures
      - alert: EtcdBackupSnapshotRejected
        expr: max by (job) (etcd_backup_snapshot_rejected) == 1
        labels:
          severity: critical
        annotations:
          summary: The newest base snapshot of the etcd backup comes from a damaged database.
          description: The member that uploaded it may serve wrong data. Run "etcdctl doctor".
          runbook: docs/operating/BACKUP.md#recover-from-a-rejected-base-snapshot
      - alert: EtcdBackupRetentionBlocked
        expr: max by (job) (etcd_backup_retention_blocked) == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: The base snapshots of the etcd backup cannot be verified or expired.
          description: The archive grows. Search the uploader's log for "backup failed".
          runbook: docs/operating/BACKUP.md#retention
      - alert: EtcdBackupTokenExpiring
        expr: time() > (etcd_backup_token_renewal_due_timestamp_seconds > 0)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The SAS token with which etcd member {{ $labels.instance }} backs up is due for renewal.
          description: Replace AZURE_STORAGE_SAS_TOKEN and restart the member. "etcdctl doctor" prints when it expires.
          runbook: docs/operating/BACKUP.md#azure-blob-storage
