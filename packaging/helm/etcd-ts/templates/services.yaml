apiVersion: v1
kind: Service
metadata:
  name: {{ include "etcd-ts.name" . }}-members
  labels: {{- include "etcd-ts.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Members must resolve each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {{- include "etcd-ts.selector" . | nindent 4 }}
  ports:
    - name: client
      port: {{ .Values.ports.client }}
    - name: peer
      port: {{ .Values.ports.peer }}
{{- range $role, $group := dict "voter" .Values.voters "replica" .Values.replicas }}
{{- if $group.count }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "etcd-ts.name" $ }}{{ if eq $role "replica" }}-replica{{ end }}
  labels: {{- include "etcd-ts.labels" $ | nindent 4 }}
spec:
  selector: {{- include "etcd-ts.selector" $ | nindent 4 }}
    app.kubernetes.io/component: {{ $role }}
  ports:
    - name: client
      port: {{ $.Values.ports.client }}
      # By name, so that it reaches all pods while ports.client changes.
      targetPort: client
{{- end }}
{{- end }}
