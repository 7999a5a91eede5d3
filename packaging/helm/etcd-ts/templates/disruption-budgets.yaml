{{- range $role, $group := dict "voter" .Values.voters "replica" .Values.replicas }}
{{- if gt (int $group.count) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "etcd-ts.name" $ }}-{{ $role }}
  labels: {{- include "etcd-ts.labels" $ | nindent 4 }}
spec:
  {{- /* Two voters need each other for a quorum. */}}
  maxUnavailable: {{ and (eq $role "voter") (eq (int $group.count) 2) | ternary 0 1 }}
  selector:
    matchLabels: {{- include "etcd-ts.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ $role }}
{{- end }}
{{- end }}
