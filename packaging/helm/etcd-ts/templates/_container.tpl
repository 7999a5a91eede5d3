{{/* The fields that the member's container shares with the init containers. */}}
{{- define "etcd-ts.container" -}}
{{- $role := .role }}
{{- $group := .group }}
{{- $host := .host }}
{{- $backup := .backup }}
{{- $secrets := .secrets }}
{{- $ := .root }}
{{- $values := $.Values -}}
image: {{ include "etcd-ts.image" $ | quote }}
imagePullPolicy: {{ $values.image.pullPolicy }}
envFrom:
  - configMapRef:
      name: {{ include "etcd-ts.name" $ }}-membership
  {{- with $backup.envSecret }}
  - secretRef:
      name: {{ quote . }}
  {{- end }}
  {{- range $values.extraEnvFrom }}
  - {{ toJson . }}
  {{- end }}
env:
  - name: POD_NAME
    valueFrom:
      fieldRef:
        apiVersion: v1
        fieldPath: metadata.name
  - name: ROLE
    value: {{ $role }}
  - name: NAMESPACE
    value: {{ quote $.Release.Namespace }}
  - name: CLIENT_URL
    value: {{ include "etcd-ts.clientUrl" (list $ $host) }}
  - name: METRICS_PORT
    value: {{ int $values.ports.metrics | quote }}
  {{- range $name, $value := .variables }}
  - name: {{ $name }}
    value: {{ quote $value }}
  {{- end }}
  {{- $heap := dict "name" "NODE_OPTIONS" "value" (printf "--max-old-space-size=%d" (div $group.memoryMiB 2)) }}
  {{- range $variable := $values.extraEnv }}
  {{- $variable = merge (pick . "value" | include "etcd-ts.strings" | fromJson) (omit . "value") }}
  {{- if ne .name "NODE_OPTIONS" }}
  - {{ toJson $variable }}
  {{- else if hasKey . "value" }}
    {{- $_ := set $heap "value" (printf "%s %s" $heap.value $variable.value) }}
  {{- else }}
    {{- $heap = $variable }}
  {{- end }}
  {{- end }}
  - {{ toJson $heap }}
  {{- if $values.tls.serverSecret }}
  {{- range $name, $file := dict "CACERT" "ca.crt" "CERT" "tls.crt" "KEY" "tls.key" }}
  - name: ETCD_JOIN_{{ $name }}
    value: /etc/etcd/server-tls/{{ $file }}
  {{- end }}
  {{- end }}
  {{- if $values.auth.joinSecret }}
  {{- range $name, $key := dict "USER" "username" "PASSWORD" "password" }}
  - name: ETCD_JOIN_{{ $name }}
    valueFrom:
      secretKeyRef:
        name: {{ quote $values.auth.joinSecret }}
        key: {{ $key }}
  {{- end }}
  {{- end }}
  {{- with $values.auth.rootSecret }}
  {{- $password := dict "secretKeyRef" (dict "name" . "key" "password") | toJson }}
  # Not ETCD_ROOT_PASSWORD, because etcd warns of unknown ETCD_ variables.
  - name: CHART_ROOT_PASSWORD
    valueFrom: {{ $password }}
  {{- if and (eq $role "voter") (include "etcd-ts.requiresAuth" $) }}
  - name: CHART_REQUIRES_AUTH
    value: "true"
  {{- end }}
  {{- if not $values.auth.joinSecret }}
  - name: ETCD_JOIN_USER
    value: root
  - name: ETCD_JOIN_PASSWORD
    valueFrom: {{ $password }}
  {{- end }}
  {{- end }}
# No CPU limit: throttling delays heartbeats.
resources:
  requests:
    cpu: {{ quote $group.cpu }}
    memory: {{ int $group.memoryMiB }}Mi
  limits:
    memory: {{ int $group.memoryMiB }}Mi
{{- $defaults := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
securityContext: {{ include "etcd-ts.override" (list $defaults $values.securityContext) }}
volumeMounts:
  - name: data
    mountPath: /var/lib/etcd
  - name: tmp
    mountPath: /tmp
  # This directory precedes the image's etcdctl on the PATH.
  - name: scripts
    mountPath: /usr/local/sbin
    readOnly: true
  {{- range $values.extraVolumeMounts }}
  - {{ toJson . }}
  {{- end }}
  {{- range $name, $secret := $secrets }}
  {{- if $secret }}
  - name: {{ $name }}
    mountPath: /etc/etcd/{{ $name }}
    readOnly: true
  {{- end }}
  {{- end }}
  {{- if $backup.claimName }}
  - name: backup
    mountPath: /backup
  {{- end }}
{{- end }}
