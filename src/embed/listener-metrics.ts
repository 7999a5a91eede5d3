// Reports how a member's ports are protected, for `etcdctl doctor` and for alerts. The advertised
// URLs do not show that: a member may advertise localhost and listen on every interface.

import type { Registry } from '../base/metrics.js';
import { isLocalAddress } from '../config/listen-addresses.js';
import type { ListenAddress, ListenOptions } from '../config/listen-options.js';
import type { TlsFileOptions } from '../rpc/tls/tls-credentials.js';

export function reportListeners(
  registry: Registry,
  listener: ListenOptions,
  peerTls: TlsFileOptions | undefined,
): void {
  const gauges = registry.gauges(
    'etcd_server_listener',
    "1 for each kind of listener. 'scope' is local or network; 'tls' is mutual, server, none, or ignored for plaintext despite TLS flags.",
    ['kind', 'scope', 'tls'],
  );
  const report = (kind: string, address: ListenAddress, tls: TlsFileOptions | undefined): void => {
    const scope = isLocalAddress(address) ? 'local' : 'network';
    const isMutual = tls?.requiresClientCertificate || tls?.trustedCaPath;
    const hasFlags = isMutual || tls?.certPath || tls?.selfSigned;
    const { traffic = 'plain' } = address;
    if (traffic !== 'secure') gauges.of(kind, scope, hasFlags ? 'ignored' : 'none').value = 1;
    if (traffic !== 'plain') gauges.of(kind, scope, isMutual ? 'mutual' : 'server').value = 1;
  };
  for (const address of [...listener.clientAddresses, ...(listener.httpAddresses ?? [])])
    report('client', address, listener.clientTls);
  for (const address of listener.peerAddresses) report('peer', address, peerTls);
}
