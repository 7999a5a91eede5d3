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
      # The threshold is twice the default --backup-snapshot-interval.
      - alert: EtcdBackupSnapshotOld
        expr: time() - max by (job) (etcd_backup_last_snapshot_timestamp_seconds) > 12 * 3600
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: The etcd backup has no recent base snapshot.
          description: Restores take longer and the archive grows. Search the members' logs for "backup failed".
