{{- $policy := .Values.networkPolicy | default dict }}
{{- if $policy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "etcd-ts.name" . }}
  labels: {{- include "etcd-ts.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "etcd-ts.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Members also use each other's client and metrics ports, to join and to recover.
    - from:
        - podSelector:
            matchLabels: {{- include "etcd-ts.selector" . | nindent 14 }}
    {{- range $port, $sources := dict "client" $policy.clientFrom "metrics" $policy.metricsFrom }}
    - ports:
        - protocol: TCP
          port: {{ $port }}
      {{- with $sources }}
      from: {{ toJson . }}
      {{- end }}
    {{- end }}
{{- end }}
