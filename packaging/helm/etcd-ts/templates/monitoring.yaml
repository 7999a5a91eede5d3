{{- if .Values.monitoring.enabled }}
{{- /* etcd's dashboard and alerts select job=~".*etcd.*". */}}
{{- $name := printf "%s/%s" .Release.Namespace (include "etcd-ts.name" .) }}
{{- $name = .Values.monitoring.job | default (contains "etcd" $name | ternary $name (print $name "/etcd")) }}
{{- $job := printf "{job=~\"%s(/replicas)?\"}" $name }}
{{- $labels := merge (include "etcd-ts.labels" . | fromYaml) .Values.monitoring.labels }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "etcd-ts.name" . }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "etcd-ts.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        - targetLabel: job
          replacement: {{ quote $name }}
        # etcd's alerts take all targets of a job for voters, and group them by every label but instance.
        - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component]
          regex: replica
          targetLabel: job
          replacement: {{ print $name "/replicas" | quote }}
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
        - action: labeldrop
          regex: pod
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "etcd-ts.name" . }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  groups:
    - name: etcd-ts
      rules:
        - alert: EtcdVoterDown
          expr: (count(etcd_server_is_learner{{ $job }} == 0) or vector(0)) < {{ .Values.voters.count }}
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: A voter of {{ .Release.Namespace }}/{{ include "etcd-ts.name" . }} is down. Run etcdctl doctor.
            runbook: docs/deploying/HELM.md#a-pod-is-not-ready
        - alert: EtcdNoLeader
          expr: etcd_server_has_leader{{ $job }} == 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: The member has no leader, so its writes and linearizable reads fail.
            runbook: docs/deploying/HELM.md#recover-from-quorum-loss
        - alert: EtcdFrequentElections
          expr: increase(etcd_server_leader_changes_seen_total{{ $job }}[15m]) >= 4
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The leader changes often. Check disk and network latency.
            runbook: docs/operating/FAILOVER.md#find-out-what-happened
        - alert: EtcdSlowDisk
          expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{{ $job }}[5m])) > 0.5
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: WAL syncs are slow, and every write waits for them.
            runbook: docs/operating/FAILOVER.md#a-slow-disk
        - alert: EtcdNearQuota
          {{- /* Only members with --auto-reclaim have the last metric. Their history may fill the quota. */}}
          expr: >-
            etcd_mvcc_db_total_size_in_bytes{{ $job }} / etcd_server_quota_backend_bytes{{ $job }} > 0.85
            unless max without (reason) (etcd_server_reclaim_obstacle{{ $job }}) == 0
          for: 10m
          labels: {severity: critical}
          annotations:
            summary: The database is near its quota. Run etcdctl doctor, then free space or raise quotaMiB.
            runbook: docs/reference/SPACE.md#compaction
        {{- if .Values.replicas.count }}
        - alert: EtcdReplicaUnavailable
          expr: (count(etcd_server_read_replica_lag_seconds{{ $job }} < 5) or vector(0)) < {{ .Values.replicas.count }}
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: A read replica of {{ .Release.Namespace }}/{{ include "etcd-ts.name" . }} is down or lagging.
            runbook: docs/reference/READ_REPLICAS.md#lag-and-partitions
        {{- end }}
        {{- /* The packaged rules, with a job selector on each metric. Only voters back up. */}}
        {{- $selectors := dict "certificate" $job "disk" $job }}
        {{- if .Values.backup.url }}
        {{- $_ := set $selectors "backup" (printf "{job=%q}" $name) }}
        {{- end }}
        {{- range $file, $selector := $selectors }}
        {{- range (printf "alerts/%s-alerts.yml" $file | $.Files.Get | fromYaml).groups }}
        {{- range .rules }}
        {{- $_ := set . "expr" (regexReplaceAll "etcd_\\w+" .expr (print "${0}" $selector) | replace "}{" ",") }}
        {{- if eq .alert "EtcdBackupLagging" }}
        {{- /* Users of the chart route this alert by another name. */}}
        - alert: EtcdBackupBehind
          expr: {{ .expr }} or max by (job) (etcd_backup_active{{ $selector }}) == 0
          for: {{ .for }}
          labels: {{ toJson .labels }}
          annotations:
            summary: The backup of {{ $.Release.Namespace }}/{{ include "etcd-ts.name" $ }} lacks recent writes. Check the log of the leader.
            runbook: {{ .annotations.runbook }}
        {{- else }}
        {{- list . | toYaml | nindent 8 }}
        {{- end }}
        {{- end }}
        {{- end }}
        {{- end }}
{{- end }}
