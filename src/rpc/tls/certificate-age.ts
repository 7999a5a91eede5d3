// Says that a certificate of ours is out of date, once for each. No handshake succeeds with it, and
// why is told to the other side only.

import type { Logger } from '../../base/log.js';
import { decodePem } from '../../base/pem.js';
import type { Clock } from '../../host/host.js';
import { jsonTime } from '../../wire/http-text.js';
import { parseCertificate } from '../../wire/x509/x509.js';

export class CertificateAge {
  private readonly clock: Pick<Clock, 'wallUs'>;
  private readonly log: Logger;
  /** By the path: what lies there, and until when it is good; Infinity: it was said. */
  private readonly known = new Map<string, { readonly pem: string; endUs: number }>();

  constructor(ports: { readonly clock: Pick<Clock, 'wallUs'>; readonly log: Logger }) {
    this.clock = ports.clock;
    this.log = ports.log;
  }

  /** Looked at each time that it is shown to somebody. */
  look(path: string, pem: string): void {
    let certificate = this.known.get(path);
    if (certificate?.pem !== pem) {
      certificate = { pem, endUs: endUsOf(pem) };
      this.known.set(path, certificate);
    }
    if (this.clock.wallUs() <= certificate.endUs) return;
    this.log.warn('the certificate has expired; replace the certificate file', {
      path,
      'not-after': jsonTime(certificate.endUs),
    });
    certificate.endUs = Number.POSITIVE_INFINITY;
  }
}

function endUsOf(pem: string): number {
  const own = decodePem(pem).find(({ label }) => label === 'CERTIFICATE');
  const endSeconds = own && parseCertificate(own.bytes)?.endSeconds;
  return endSeconds === undefined ? Number.POSITIVE_INFINITY : endSeconds * 1_000_000;
}
