// Reads the certificates that members present, and etcdctl's own.

import type { Socket } from 'node:net';
import { connect } from 'node:tls';
import { CERTS_DIR_FILES } from '../../../base/certs-dir.js';
import { certificatesIn } from '../../../base/pem.js';
import type { CertificateFacts } from '../../../client/admin/doctor/facts.js';
import { type Endpoint, parseEndpoint } from '../../../client/calls/endpoint.js';
import type { ChainLink } from '../../../host/host.js';
import { nativeHandshake } from '../../../host/node/tls/tls-intermediates.js';
import { effectiveChain } from '../../../host/node/x509/effective-chain.js';
import { certificatesInUse } from '../../../rpc/tls/certificates-in-use.js';
import { isAutoTls, nameComplaint, parseCertificate } from '../../../wire/x509/x509.js';
import { tlsOf } from '../connect.js';
import type { Invocation } from '../invocation.js';
import { proxyTunnels } from '../../../host/node/http/proxy-tunnels.js';

/** A URL, with its member and the flag for the certificate that it serves. */
type Place = Pick<CertificateFacts, 'source' | 'flag' | 'member'>;
type Chain = readonly Uint8Array[];

export async function inspectCertificates(
  call: Invocation,
  places: readonly Place[],
): Promise<CertificateFacts[]> {
  const tls = tlsOf(call.flags, '');
  const trusted = certificatesIn(tls?.caPem);
  const chains: Chain[] = [];
  const inspect = async (place: Place): Promise<CertificateFacts[]> => {
    const endpoint = parseEndpoint(place.source, tls);
    if (endpoint?.tls === undefined) return [];
    const presented = await chainAt(call, endpoint);
    if (place.flag === '--cert-file') chains.push(presented);
    const [leaf, ...issuers] = effectiveChain({ presented, trusted });
    if (leaf === undefined) return [{ ...place, expiresMs: undefined }];
    return [
      { ...factsOf(place, leaf), hostError: hostErrorOf(leaf, endpoint) },
      ...issuers.filter(({ kind }) => kind !== 'ca').map((link) => factsOf(place, link)),
    ];
  };
  const served = await Promise.all(places.map(inspect));
  const own = certificatesInUse({ effectiveChain }, tls ?? {}, chains);
  return [...served.flat(), ...own.map((link) => factsOf(fileOf(call, link), link))];
}

function factsOf(place: Place, { kind, startSeconds, endSeconds }: ChainLink): CertificateFacts {
  return { ...place, kind, startsMs: startSeconds * 1000, expiresMs: endSeconds * 1000 };
}

function fileOf({ flags }: Invocation, { kind }: ChainLink): Place {
  const { ca, cert } = CERTS_DIR_FILES.client;
  const [name, file] = kind === 'ca' ? ['cacert', ca] : ['cert', cert];
  return flags.isGiven(name)
    ? { source: flags.text(name), flag: `--${name}` }
    : { source: `${flags.text('certs-dir')}/${file}`, flag: '--certs-dir' };
}

/** Peers do not verify a generated certificate, and with DNS discovery accept one for the domain. */
function hostErrorOf({ der }: ChainLink, { address }: Endpoint): string | undefined {
  const names = parseCertificate(der);
  if (names === undefined || address.kind !== 'tcp' || isAutoTls(names)) return undefined;
  const isOfDomain = names.dnsNames.some((name) => address.host.endsWith(`.${name}`));
  return isOfDomain ? undefined : nameComplaint(names, address.host);
}

function chainAt({ flags, surroundings }: Invocation, endpoint: Endpoint): Promise<Chain> {
  const timeoutMs = flags.durationMs('dial-timeout');
  const openTunnel = proxyTunnels(surroundings.environment);
  return new Promise((resolve) => {
    const tunnel: Socket | undefined = openTunnel?.(endpoint.address, timeoutMs, (error) =>
      resolve(error === undefined ? presentedAt(endpoint, timeoutMs, tunnel) : []),
    );
    if (tunnel === undefined) resolve(presentedAt(endpoint, timeoutMs));
  });
}

/**
 * Verifies nothing, because an expired certificate must be readable too, and so sends no secret. With
 * TLS 1.3 the handshake completes here even if the server then demands a client certificate.
 */
function presentedAt(
  { address, tls }: Endpoint,
  timeoutMs: number,
  tunnel?: Socket,
): Promise<Chain> {
  return new Promise((resolve) => {
    // Node never returns from a cycle of cross-signed CAs, which NODE_EXTRA_CA_CERTS may hold.
    const unverified = { ca: [], rejectUnauthorized: false };
    const { socket, intermediates } = nativeHandshake(
      connect({ ...address, socket: tunnel, servername: tls?.serverName, ...unverified }),
    );
    const finish = (): void => {
      resolve([]);
      socket.destroy();
    };
    socket.setTimeout(timeoutMs, () => finish());
    socket.on('error', () => finish());
    socket.on('secureConnect', () => {
      const { raw } = socket.getPeerCertificate();
      resolve(raw ? [raw, ...intermediates()] : []);
      // A peer port takes silence for a rejection of its certificate, and would log that.
      socket.write('GET /version HTTP/1.0\r\n\r\n', () => finish());
    });
  });
}
