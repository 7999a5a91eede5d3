// Where the members of a new cluster find each other when no flag names them all.

/** SRV records of a domain. */
export interface SrvDiscovery {
  readonly kind: 'srv';
  readonly domain: string;
  /** Behind the names of the services; empty: none. */
  readonly serviceName: string;
}

/** Another etcd cluster. */
export interface RegistryDiscovery {
  readonly kind: 'registry';
  readonly token: string;
  /** The token is a v2 discovery URL, and there are no endpoints. */
  readonly isUrl?: boolean;
  readonly endpoints: readonly string[];
  readonly dialTimeoutMs: number;
  readonly requestTimeoutMs: number;
  readonly keepalive: { readonly intervalMs: number; readonly timeoutMs: number } | undefined;
  /** undefined: only endpoints with `https://` speak TLS. Files are read when the member starts. */
  readonly tls:
    | {
        readonly certPath: string;
        readonly keyPath: string;
        readonly caPath: string;
        readonly skipVerification: boolean;
      }
    | undefined;
  readonly account: { readonly user: string; readonly password: string } | undefined;
}

export type DiscoveryOptions = SrvDiscovery | RegistryDiscovery;
