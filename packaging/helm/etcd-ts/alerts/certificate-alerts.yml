# Generated from packaging/certificate-alerts.yml by `npm run gen`. Do not edit.
# Prometheus alert rules for the certificates and CAs that members use.
groups:
  - name: etcd-certificates
    rules:
      - alert: EtcdCertificateExpiring
        expr: time() > etcd_server_certificate_renewal_due_timestamp_seconds
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.kind }} certificate in --{{ $labels.flag }} of etcd member {{ $labels.instance }} is due for renewal.
          description: Renew it and replace the file. "etcdctl doctor" prints when it expires.
          runbook: docs/operating/CERTIFICATES.md#renew-certificates
      - alert: EtcdCertificateExpiryImminent
        expr: etcd_server_certificate_expiry_timestamp_seconds - time() < 7 * 86400 and time() > etcd_server_certificate_renewal_due_timestamp_seconds
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: The {{ $labels.kind }} certificate in --{{ $labels.flag }} of etcd member {{ $labels.instance }} expires within 7 days, or has expired.
          description: Renew it and replace the file. New connections fail once it has expired.
          runbook: docs/operating/CERTIFICATES.md#renew-certificates
