// Decides when the renewal of a certificate is due, and from then on logs a warning every day.
//
// It is due in the last quarter of its lifetime. `etcdutl certs renew` keeps the start of a certificate,
// so after a renewal that this process has seen, the lifetime counts from then.

import { renewalNoticeSeconds } from '../../base/certs-dir.js';
import type { Logger } from '../../base/log.js';
import type { ChainLink, Clock } from '../../host/host.js';
import { jsonTime } from '../../wire/http-text.js';

export interface UsedCertificate extends Pick<ChainLink, 'kind' | 'startSeconds' | 'endSeconds'> {
  readonly path: string;
  /** The flag that stands for the file, without its `peer-` prefix. */
  readonly flag: 'cert-file' | 'client-cert-file' | 'trusted-ca-file' | 'auto-tls';
}

export interface CertificateExpiry extends UsedCertificate {
  readonly dueSeconds: number;
}

interface AgePorts {
  readonly clock: Pick<Clock, 'wallUs' | 'monotonicUs'>;
  readonly log: Logger;
}

interface Known {
  readonly expiry: CertificateExpiry;
  warned?: { readonly message: string; readonly atUs: number };
}

const DAY_SECONDS = 86_400;

export class CertificateAge {
  private readonly ports: AgePorts;
  private readonly known = new Map<string, Known>();

  constructor(ports: AgePorts) {
    this.ports = ports;
  }

  check(certificate: UsedCertificate): CertificateExpiry {
    const key = `${certificate.flag} ${certificate.kind}`;
    const nowSeconds = this.ports.clock.wallUs() / 1_000_000;
    let known = this.known.get(key);
    if (known?.expiry.endSeconds !== certificate.endSeconds) {
      const dueSeconds = certificate.endSeconds - noticeOf(certificate, known?.expiry, nowSeconds);
      known = { expiry: { ...certificate, dueSeconds } };
      this.known.set(key, known);
    }
    const expiry = { ...known.expiry, ...certificate };
    const message = warningOf(expiry, nowSeconds);
    if (message !== undefined) this.warn(known, message);
    return expiry;
  }

  private warn(known: Known, message: string): void {
    const { warned, expiry } = known;
    const atUs = this.ports.clock.monotonicUs();
    if (warned?.message === message && atUs - warned.atUs < DAY_SECONDS * 1_000_000) return;
    known.warned = { message, atUs };
    this.ports.log.warn(message, {
      path: expiry.path,
      'not-after': jsonTime(expiry.endSeconds * 1_000_000),
      kind: expiry.kind,
    });
  }
}

/** In seconds. */
function noticeOf(
  { flag, kind, startSeconds, endSeconds }: UsedCertificate,
  previous: UsedCertificate | undefined,
  nowSeconds: number,
): number {
  const usual = renewalNoticeSeconds(endSeconds - startSeconds);
  if (flag === 'auto-tls') return 0;
  // The CA in use also changes without a renewal, when the last client of another CA leaves.
  if (previous === undefined || kind === 'ca') return usual;
  const isRenewed = nowSeconds < previous.endSeconds && previous.endSeconds < endSeconds;
  return isRenewed ? Math.min(usual, renewalNoticeSeconds(endSeconds - nowSeconds)) : usual;
}

function warningOf(expiry: CertificateExpiry, nowSeconds: number): string | undefined {
  if (nowSeconds > expiry.endSeconds)
    return 'the certificate has expired; replace the certificate file';
  if (nowSeconds < expiry.startSeconds) {
    const fix = expiry.flag === 'auto-tls' ? 'delete the file and restart' : 'replace the file';
    return `the certificate is not yet valid; correct the clock, or ${fix}`;
  }
  return nowSeconds > expiry.dueSeconds
    ? 'the certificate expires soon; renew it and replace the certificate file'
    : undefined;
}
