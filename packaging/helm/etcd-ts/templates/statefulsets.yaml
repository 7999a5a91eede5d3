{{- $values := .Values }}
{{- $host := printf "$(POD_NAME).%s" (include "etcd-ts.domain" .) }}
{{- range $role, $group := dict "voter" .Values.voters "replica" .Values.replicas }}
{{- if $group.count }}
{{- $backup := and (eq $role "voter") (not (empty $values.backup.url)) | ternary $values.backup dict }}
{{- $secrets := dict "server-tls" $values.tls.serverSecret "peer-tls" $values.tls.peerSecret "backup-key" $backup.keySecret }}
{{- $selector := printf "%s\napp.kubernetes.io/component: %s" (include "etcd-ts.selector" $) $role }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $.Release.Name }}{{ if eq $role "replica" }}-replica{{ end }}
  labels: {{- include "etcd-ts.labels" $ | nindent 4 }}
spec:
  serviceName: {{ $.Release.Name }}-members
  replicas: {{ $group.count }}
  # No member is ready before a quorum has started.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- $selector | nindent 8 }}
      annotations: {{ toJson $values.podAnnotations }}
    spec:
      # A Service named etcd would add ETCD_ variables.
      enableServiceLinks: false
      automountServiceAccountToken: false
      serviceAccountName: {{ quote $values.serviceAccountName }}
      priorityClassName: {{ quote $values.priorityClassName }}
      terminationGracePeriodSeconds: 60
      {{- with $values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      nodeSelector: {{ toJson $group.nodeSelector }}
      tolerations: {{ toJson $group.tolerations }}
      affinity:
        podAntiAffinity:
          {{- if eq $group.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- $selector | nindent 18 }}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
            - weight: 100
              podAffinityTerm:
                topologyKey: {{ . }}
                labelSelector:
                  matchLabels: {{- $selector | nindent 20 }}
            {{- end }}
      containers:
        - name: etcd
          image: {{ printf "%s:%s" (required "image.repository is required: build packaging/Dockerfile and push it to your registry" $values.image.repository) ($values.image.tag | default $.Chart.AppVersion) | quote }}
          imagePullPolicy: {{ $values.image.pullPolicy }}
          command:
            - /bin/sh
            - -euc
            - | {{- include "etcd-ts.start" $ | nindent 14 }}
            - start
          args:
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/etcd/data
            - --listen-client-urls={{ include "etcd-ts.clientUrl" (list $ "0.0.0.0") }}
            - --advertise-client-urls={{ include "etcd-ts.clientUrl" (list $ $host) }}
            - --listen-peer-urls={{ include "etcd-ts.peerUrl" (list $ "0.0.0.0") }}
            - --initial-advertise-peer-urls={{ include "etcd-ts.peerUrl" (list $ $host) }}
            - --listen-metrics-urls=http://0.0.0.0:{{ $values.ports.metrics }}
            - --max-learners={{ int $values.maxLearners }}
            - --quota-backend-bytes={{ mul $values.quotaMiB 1048576 }}
            {{- if eq $role "replica" }}
            - --read-replica
            {{- end }}
            {{- with $values.autoCompactionRetention }}
            - {{ printf "--auto-compaction-retention=%s" . | quote }}
            {{- end }}
            {{- with $values.autoDefragRatio }}
            - --auto-defrag-ratio={{ . }}
            {{- end }}
            {{- if $values.tls.serverSecret }}
            - --cert-file=/etc/etcd/server-tls/tls.crt
            - --key-file=/etc/etcd/server-tls/tls.key
            - --trusted-ca-file=/etc/etcd/server-tls/ca.crt
            - --client-cert-auth
            {{- end }}
            {{- if $values.tls.peerSecret }}
            - --peer-cert-file=/etc/etcd/peer-tls/tls.crt
            - --peer-key-file=/etc/etcd/peer-tls/tls.key
            - --peer-trusted-ca-file=/etc/etcd/peer-tls/ca.crt
            - --peer-client-cert-auth
            # A new pod's address is not yet in DNS, so check the certificate's name instead.
            - --peer-skip-client-san-verification
            - --peer-cert-allowed-hostname={{ $host }}
            {{- end }}
            {{- with $backup.url }}
            - {{ printf "--backup-url=%s" . | quote }}
            {{- end }}
            {{- if $backup.keySecret }}
            - --backup-key-file=/etc/etcd/backup-key/key
            {{- end }}
            {{- range $values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          envFrom:
            - configMapRef:
                name: {{ $.Release.Name }}-membership
            {{- with $backup.envSecret }}
            - secretRef:
                name: {{ quote . }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: ROLE
              value: {{ $role }}
            - name: NODE_OPTIONS
              value: --max-old-space-size={{ div $group.memoryMiB 2 }}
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
          ports:
            {{- range $name, $port := $values.ports }}
            - name: {{ $name }}
              containerPort: {{ $port }}
            {{- end }}
          # Allows 15 minutes for joining or loading the database.
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 300
          # Does not depend on a quorum, which restarts cannot restore.
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 2
          # No CPU limit: throttling delays heartbeats.
          resources:
            requests:
              cpu: {{ quote $group.cpu }}
              memory: {{ int $group.memoryMiB }}Mi
            limits:
              memory: {{ int $group.memoryMiB }}Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/etcd
            - name: tmp
              mountPath: /tmp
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
      volumes:
        - name: tmp
          emptyDir: {}
        {{- range $name, $secret := $secrets }}
        {{- if $secret }}
        - name: {{ $name }}
          secret:
            secretName: {{ quote $secret }}
        {{- end }}
        {{- end }}
        {{- with $backup.claimName }}
        - name: backup
          persistentVolumeClaim:
            claimName: {{ quote . }}
        {{- end }}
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
