{{- define "etcd-ts.selector" -}}
app.kubernetes.io/name: etcd-ts
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "etcd-ts.labels" -}}
{{ include "etcd-ts.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "etcd-ts.domain" -}}
{{ .Release.Name }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Both take a list of the root context and a host. */}}
{{- define "etcd-ts.clientUrl" -}}
http{{ if (first .).Values.tls.serverSecret }}s{{ end }}://{{ last . }}:{{ (first .).Values.ports.client }}
{{- end }}

{{- define "etcd-ts.peerUrl" -}}
http{{ if (first .).Values.tls.peerSecret }}s{{ end }}://{{ last . }}:{{ (first .).Values.ports.peer }}
{{- end }}

{{/* The rules that values.schema.json cannot express. */}}
{{- define "etcd-ts.validate" -}}
{{- $count := int .Values.voters.count }}
{{- $initial := int .Values.voters.initial }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,43}$" .Release.Name) }}
  {{- fail "the release name must start with a letter, have no dots and have at most 44 characters" }}
{{- end }}
{{- if lt $count $initial }}
  {{- fail "voters.initial exceeds voters.count: lower it for a new cluster, or set it to 0 for a running one" }}
{{- end }}
{{- if and (eq $initial 1) (gt (add $count .Values.replicas.count) 1) }}
  {{- fail "set voters.initial=0 to grow a running single-member cluster: otherwise its first voter would bootstrap a second cluster after losing its volume" }}
{{- end }}
{{- range .Values.voters.replace }}
  {{- if ge (int .) $count }}
    {{- fail (printf "voters.replace has %d, but the voters' ordinals are 0 to %d" (int .) (sub $count 1)) }}
  {{- end }}
{{- end }}
{{- if and (eq $count 1) .Values.voters.replace }}
  {{- fail "voters.replace needs other voters to copy the data from: restore a single voter from a backup" }}
{{- end }}
{{- if lt (values .Values.ports | toStrings | uniq | len) 3 }}
  {{- fail "ports.client, ports.peer and ports.metrics must differ" }}
{{- end }}
{{- if ge (int .Values.replicas.count) (int .Values.maxLearners) }}
  {{- fail "maxLearners must exceed replicas.count, so that a voter can still join" }}
{{- end }}
{{- if and (hasPrefix "file:" .Values.backup.url) (not .Values.backup.claimName) }}
  {{- fail "a file: backup.url requires backup.claimName" }}
{{- end }}
{{- end }}
