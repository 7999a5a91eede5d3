// Checks the certificates of a member or proxy regularly, and exports their expiry. Connections
// outlive certificates, so without it an expiry would show only at the next restart.

import type { Registry } from '../../base/metrics.js';
import type { TimerHandle, Timers } from '../../host/host.js';
import type { TlsCredentials } from './tls-credentials.js';

export interface MonitoredSide {
  /** Of its flags. */
  readonly prefix: '' | 'peer-';
  readonly credentials: TlsCredentials;
}

const INTERVAL_MS = 60_000;
const METRICS = [
  [
    'endSeconds',
    'etcd_server_certificate_expiry_timestamp_seconds',
    "When a certificate in use expires. 'flag' names its file; 'kind' is leaf, intermediate or ca.",
  ],
  [
    'dueSeconds',
    'etcd_server_certificate_renewal_due_timestamp_seconds',
    'When the member starts to warn that a certificate in use expires.',
  ],
] as const;
const REVOKED_HELP =
  'The number of certificates of trusted CAs that the member rejects as revoked.';
const ERROR_HELP =
  '1 if a CA file or CRL is unusable or appears to be the wrong file. The log has the reason.';

export class ExpiryMonitor {
  private readonly timers: Timers;
  private readonly sides: readonly MonitoredSide[];
  private timer: TimerHandle | undefined;

  constructor(timers: Timers, sides: readonly MonitoredSide[]) {
    this.timers = timers;
    this.sides = sides;
  }

  exportTo(registry: Registry): void {
    const read = registry.perPage(() =>
      this.responsive().flatMap(({ prefix, credentials }) =>
        credentials.checkExpiry().map((one) => ({ ...one, flag: prefix + one.flag })),
      ),
    );
    for (const [field, name, help] of METRICS) {
      registry.sampledGauges(name, help, ['flag', 'kind'], (family) => {
        for (const one of read()) family.of(one.flag, one.kind).value = one[field];
      });
    }
    this.exportTrust(registry);
  }

  private exportTrust(registry: Registry): void {
    const read = registry.perPage(() =>
      this.responsive().map(({ prefix, credentials }) => ({
        ...credentials.checkTrust(),
        ca: `${prefix}trusted-ca-file`,
        crl: `${prefix || 'client-'}crl-file`,
      })),
    );
    registry.sampledGauges('etcd_server_revoked_certificates', REVOKED_HELP, ['flag'], (family) => {
      for (const { crl, revokedCount } of read()) family.of(crl).value = revokedCount;
    });
    registry.sampledGauges('etcd_server_trust_file_error', ERROR_HELP, ['flag'], (family) => {
      for (const { ca, crl, hasCaError, hasCrlError } of read()) {
        family.of(ca).value = Number(hasCaError);
        family.of(crl).value = Number(hasCrlError);
      }
    });
  }

  start(): void {
    if (this.sides.length === 0) return;
    for (const { credentials } of this.sides) credentials.checkExpiry();
    this.checkLater();
  }

  close(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private checkLater(): void {
    this.timer = this.timers.after(INTERVAL_MS, () => {
      this.checkLater();
      for (const { credentials } of this.responsive())
        credentials.volume.whenResponsive(() => this.timer && credentials.checkExpiry());
    });
  }

  /** The sides usually share a volume, and one without connections has not probed it. */
  private responsive(): readonly MonitoredSide[] {
    return this.sides.some(({ credentials }) => credentials.volume.isHung) ? [] : this.sides;
  }
}
