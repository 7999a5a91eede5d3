// Checks the certificates of a member or proxy regularly, and exports their expiry. Connections
// outlive certificates, so without it an expiry would show only at the next restart.

import type { Registry } from '../../base/metrics.js';
import type { TimerHandle, Timers } from '../../host/host.js';
import type { CertificateExpiry } from './certificate-age.js';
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
const CRL_METRICS = [
  [
    'revokedCount',
    'etcd_server_revoked_certificates',
    'The number of certificates of trusted CAs that the member rejects as revoked.',
  ],
  [
    'issuedSeconds',
    'etcd_server_certificate_revocation_list_timestamp_seconds',
    'When the newest CRL in force was issued, or 0 if the member has none.',
  ],
] as const;
const ERROR_HELP =
  '1 if a CA file or CRL is unusable or appears to be the wrong file. The log has the reason.';

/** What the last check of one side's files found. */
class SideState {
  readonly prefix: MonitoredSide['prefix'];
  expiries: readonly CertificateExpiry[] = [];
  trust: ReturnType<TlsCredentials['checkTrust']> | undefined;
  isClosed = false;
  private readonly credentials: TlsCredentials;

  constructor({ prefix, credentials }: MonitoredSide) {
    this.prefix = prefix;
    this.credentials = credentials;
  }

  readonly check = (): void => {
    if (this.isClosed) return;
    this.expiries = this.credentials.checkExpiry();
    this.trust = this.credentials.checkTrust();
  };

  checkInBackground(): void {
    this.credentials.volume.whenResponsive(this.check);
  }
}

export class ExpiryMonitor {
  private readonly timers: Timers;
  private readonly sides: readonly SideState[];
  private timer: TimerHandle | undefined;

  constructor(timers: Timers, sides: readonly MonitoredSide[]) {
    this.timers = timers;
    this.sides = sides.map((side) => new SideState(side));
  }

  /** A scrape does not wait for the files. It starts a check, whose result the next one has. */
  exportTo(registry: Registry): void {
    const read = registry.perPage(() => {
      for (const side of this.sides) side.checkInBackground();
      return this.sides;
    });
    for (const [field, name, help] of METRICS) {
      registry.diagnostic.sampledGauges(name, help, ['flag', 'kind'], (family) => {
        for (const { prefix, expiries } of read())
          for (const one of expiries) family.of(prefix + one.flag, one.kind).value = one[field];
      });
    }
    const crlFlag = (prefix: string): string => `${prefix || 'client-'}crl-file`;
    for (const [field, name, help] of CRL_METRICS) {
      registry.diagnostic.sampledGauges(name, help, ['flag'], (family) => {
        for (const { prefix, trust } of read())
          if (trust !== undefined) family.of(crlFlag(prefix)).value = trust[field];
      });
    }
    registry.diagnostic.sampledGauges(
      'etcd_server_trust_file_error',
      ERROR_HELP,
      ['flag'],
      (family) => {
        for (const { prefix, trust } of read()) {
          if (trust === undefined) continue;
          family.of(`${prefix}trusted-ca-file`).value = Number(trust.hasCaError);
          family.of(crlFlag(prefix)).value = Number(trust.hasCrlError);
        }
      },
    );
  }

  start(): void {
    if (this.sides.length === 0) return;
    for (const side of this.sides) side.check();
    this.checkLater();
  }

  close(): void {
    this.timer?.cancel();
    for (const side of this.sides) side.isClosed = true;
  }

  private checkLater(): void {
    this.timer = this.timers.after(INTERVAL_MS, () => {
      this.checkLater();
      for (const side of this.sides) side.checkInBackground();
    });
  }
}
