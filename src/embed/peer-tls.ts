// TLS between members: the same certificates for the member that calls and the one that answers.
//
// A cluster that was found by DNS, and has no authority of its own, trusts who has a certificate
// for the domain: the names in the records came from whoever answered. Later members know each
// other's URLs from the cluster itself, and the names in these count, too. (For a real member only
// they count after a restart: it does not know the others any more if they are not certified.)
// Source: etcd server/embed/{etcd,config}.go.

import { securePort } from '../api/secure-port.js';
import type { TlsClientOptions } from '../host/host.js';
import type { PortTls } from '../rpc/port-sharing.js';
import { TlsCredentials, type TlsPorts } from '../rpc/tls/tls-credentials.js';
import type { PeerTlsOptions } from '../config/listen-options.js';

/** Members speak HTTP/1.1 only; who asks for HTTP/2 hears so during the handshake. */
const SERVER_ALPN = ['http/1.1'];
/** As between real members, which offer none: they would choose HTTP/2, and then not speak it. */
const CLIENT_ALPN: readonly string[] = [];

export class PeerTls {
  /** For the ports that members answer on. */
  readonly port: PortTls;
  private readonly ports: TlsPorts;
  private readonly options: PeerTlsOptions;
  readonly credentials: TlsCredentials;
  private readonly domain: string | undefined;
  /** The others are known from our own files. */
  private hasRunBefore = false;

  /** `domain`: where the founders are looked for. */
  constructor(ports: TlsPorts, options: PeerTlsOptions, domain: string | undefined) {
    const { checksAddress, trustedCaPath } = options;
    const { log } = ports;
    this.ports = ports;
    this.options = options;
    this.domain = trustedCaPath === '' ? domain : undefined;
    this.credentials = new TlsCredentials(ports, { ...options, isPeerSide: true });
    const { credentials } = this;
    const server = { credentials, alpn: SERVER_ALPN, checksAddress };
    this.port = securePort({ ...server, log, clock: ports.host.clock, endpoint: 'peer' });
  }

  /** Looked at once, before anything begins: also who answers without TLS may call with it. */
  complaint(): string | undefined {
    const { certPath, keyPath, selfSigned } = this.options;
    if (certPath !== '' || keyPath !== '' || selfSigned !== undefined) {
      this.ports.log.info('starting with peer TLS', this.credentials.describe());
    }
    return this.credentials.complaint();
  }

  /** For a call to the member at `host`; a text says why there can be none. */
  readonly client = (host: string): TlsClientOptions | string => {
    const { domain, hasRunBefore } = this;
    if (domain === undefined) return this.credentials.client([host], CLIENT_ALPN);
    return this.credentials.client(hasRunBefore ? [host, domain] : [domain], CLIENT_ALPN);
  };

  /** The data directory is this member's. */
  opened({ hasRunBefore }: { readonly hasRunBefore: boolean }): void {
    this.hasRunBefore = hasRunBefore;
    this.credentials.keepFiles();
  }
}
