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
  name: {{ include "etcd-ts.name" $ }}{{ if eq $role "replica" }}-replica{{ end }}
  labels: {{- include "etcd-ts.labels" $ | nindent 4 }}
  annotations:
    checksum/pod-template: {{ quote $checksum }}
    etcd-ts/chart-alias: {{ quote $.Chart.Name }}
spec:
  serviceName: {{ include "etcd-ts.name" $ }}-members
  replicas: {{ $group.count }}
  # No member is ready before a quorum has started.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "etcd-ts.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ $role }}
  template: {{- $pod | nindent 4 }}
  volumeClaimTemplates:
    # The API server adds these defaults, and Argo CD compares the list as a whole.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        volumeMode: Filesystem
        {{- with $group.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote $group.storage }}
{{- end }}
{{- end }}
