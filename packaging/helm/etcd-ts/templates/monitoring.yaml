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
        {{- /* The packaged rules, with a job selector on each metric. Only voters back up. */}}
        {{- $release := printf "%s/%s" .Release.Namespace (include "etcd-ts.name" .) }}
        {{- $selectors := dict "certificate" $job "disk" $job "member" $job }}
        {{- if .Values.backup.url }}
        {{- $_ := set $selectors "backup" (printf "{job=%q}" $name) }}
        {{- end }}
        {{- range $file, $selector := $selectors }}
        {{- range (printf "alerts/%s-alerts.yml" $file | $.Files.Get | fromYaml).groups }}
        {{- range .rules }}
        {{- /* A pod that is missing or pending is not a target, so two rules count the healthy members instead. */}}
        {{- if eq .alert "EtcdVoterDown" }}
          {{- $_ := set . "expr" (printf "(count(etcd_server_is_learner == 0) or vector(0)) < %d" (int $.Values.voters.count)) }}
          {{- $_ := set .annotations "summary" (printf "A voter of %s is down." $release) }}
        {{- else if eq .alert "EtcdReplicaUnavailable" }}
          {{- $_ := set . "expr" (printf "(count(etcd_server_read_replica_lag_seconds < 5) or vector(0)) < %d" (int $.Values.replicas.count)) }}
          {{- $_ := set .annotations "summary" (printf "A read replica of %s is down or lagging." $release) }}
        {{- else if eq .alert "EtcdBackupLagging" }}
          {{- /* Users of the chart route this alert by another name. */}}
          {{- $_ := set . "alert" "EtcdBackupBehind" }}
          {{- $_ := set . "expr" (print .expr " or max by (job) (etcd_backup_active) == 0") }}
          {{- $_ := set .annotations "summary" (printf "The backup of %s lacks recent writes." $release) }}
        {{- end }}
        {{- $_ := set . "expr" (regexReplaceAll "etcd_\\w+" .expr (print "${0}" $selector) | replace "}{" ",") }}
        {{- if or $.Values.replicas.count (ne .alert "EtcdReplicaUnavailable") }}
        {{- list . | toYaml | nindent 8 }}
        {{- end }}
        {{- end }}
        {{- end }}
        {{- end }}
{{- end }}
