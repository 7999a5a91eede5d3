// Finds out when certificates expire: those that members present, and etcdctl's own.

import { X509Certificate } from 'node:crypto';
import { connect } from 'node:tls';
import { CERTS_DIR_FILES } from '../../../base/certs-dir.js';
import type { CertificateFacts } from '../../../client/admin/doctor/facts.js';
import { type Endpoint, parseEndpoint } from '../../../client/calls/endpoint.js';
import { tlsOf } from '../connect.js';
import type { Invocation } from '../invocation.js';

const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

export function inspectCertificates(
  call: Invocation,
  clientUrls: readonly string[],
  peerUrls: readonly string[],
): Promise<CertificateFacts[]> {
  const tls = tlsOf(call.flags, '');
  const timeoutMs = call.flags.durationMs('dial-timeout');
  const served = (source: string, flag: string): Promise<CertificateFacts>[] => {
    const endpoint = parseEndpoint(source, tls);
    if (endpoint?.tls === undefined) return [];
    return [presented(endpoint, timeoutMs).then((expiresMs) => ({ source, flag, expiresMs }))];
  };
  const own = (
    name: string,
    pem: string | undefined,
    pick: typeof Math.min,
  ): CertificateFacts[] => {
    if (pem === undefined) return [];
    const times = pem.match(PEM)?.flatMap(expiryOf) ?? [];
    const expiresMs = times.length === 0 ? undefined : pick(...times);
    if (call.flags.isGiven(name))
      return [{ source: call.flags.text(name), flag: `--${name}`, expiresMs }];
    const file = CERTS_DIR_FILES.client[name === 'cert' ? 'cert' : 'ca'];
    return [{ source: `${call.flags.text('certs-dir')}/${file}`, flag: '--certs-dir', expiresMs }];
  };
  return Promise.all([
    ...clientUrls.flatMap((url) => served(url, '--cert-file')),
    ...peerUrls.flatMap((url) => served(url, '--peer-cert-file')),
    ...own('cert', tls?.certificatePem, Math.min),
    // A bundle keeps retired CAs during a rotation.
    ...own('cacert', tls?.caPem, Math.max),
  ]);
}

function expiryOf(pem: string): number[] {
  try {
    return [Date.parse(new X509Certificate(pem).validTo)];
  } catch {
    return [];
  }
}

/**
 * Verifies nothing, because an expired certificate must be readable too, and so sends nothing. With
 * TLS 1.3 the handshake completes here even if the server then demands a client certificate.
 */
function presented({ address, tls }: Endpoint, timeoutMs: number): Promise<number | undefined> {
  return new Promise((resolve) => {
    // Node never returns from a cycle of cross-signed CAs, which NODE_EXTRA_CA_CERTS may hold.
    const unverified = { ca: [], rejectUnauthorized: false };
    const socket = connect({ ...address, servername: tls?.serverName, ...unverified });
    const finish = (expiresMs?: number): void => {
      resolve(expiresMs);
      socket.destroy();
    };
    socket.setTimeout(timeoutMs, () => finish());
    socket.on('error', () => finish());
    socket.on('secureConnect', () =>
      finish(Date.parse(socket.getPeerCertificate().valid_to) || undefined),
    );
  });
}
