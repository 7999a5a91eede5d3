{{- range $role, $group := dict "voter" .Values.voters "replica" .Values.replicas }}
{{- if $group.count }}
{{- $pod := include "etcd-ts.pod" (list $ $role $group) }}
{{- include "etcd-ts.checkVariables" (list $ $role $pod) }}
{{- $checksum := $pod | fromYaml | toJson | sha256sum }}
{{- if eq $role "voter" }}
  {{- include "etcd-ts.checkUpgrade" (list $ $checksum) }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $.Release.Name }}{{ if eq $role "replica" }}-replica{{ end }}
  labels: {{- include "etcd-ts.labels" $ | nindent 4 }}
  annotations:
    checksum/pod-template: {{ quote $checksum }}
spec:
  serviceName: {{ $.Release.Name }}-members
  replicas: {{ $group.count }}
  # No member is ready before a quorum has started.
  podManagementPolicy: Parallel
  {{- if eq $role "voter" }}
  # A restarted voter is ready before DNS caches have dropped its old address.
  minReadySeconds: {{ include "etcd-ts.minReadySeconds" $ }}
  {{- end }}
  selector:
    matchLabels: {{- include "etcd-ts.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ $role }}
  template: {{- $pod | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $group.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote $group.storage }}
{{- end }}
{{- end }}
