// The options of a member that are flags of the server, too. Made by tools/embed-options.ts from
// the option table: change that.

import type { FeatureGate } from '../config/feature-gates.js';

export interface FlagOptions {
  /** Human-readable name for this member. Default: `default`. */
  readonly name?: string;
  /** Path to the dedicated WAL directory. */
  readonly walDir?: string;
  /** Number of committed transactions to trigger a snapshot to disk. Default: `10000`. */
  readonly snapshotCount?: number;
  /**
   * Also take a snapshot this many seconds apart, if entries were applied since the last one. 0
   * disables it. Default: `0`.
   */
  readonly snapshotIntervalSeconds?: number;
  /** Time (in milliseconds) of a heartbeat interval. Default: `100`. */
  readonly heartbeatIntervalMs?: number;
  /** Time (in milliseconds) for an election to timeout. Default: `1000`. */
  readonly electionTimeoutMs?: number;
  /** Whether to fast-forward initial election ticks on boot. Default: `true`. */
  readonly initialElectionTickAdvance?: boolean;
  /** List of URLs to listen on for http only client traffic. */
  readonly listenClientHttpUrls?: string | readonly string[];
  /** Maximum number of snapshot files to retain (0 is unlimited). Default: `5`. */
  readonly maxSnapshots?: number;
  /** Maximum number of wal files to retain (0 is unlimited). Default: `5`. */
  readonly maxWals?: number;
  /** Raise alarms when backend size exceeds the given quota (0 means 2 GiB). Default: `0`. */
  readonly quotaBackendBytes?: number;
  /**
   * Discard the oldest history and defragment as the database nears its quota, so that writes fail
   * only if the current keys fill it. Default: `false`.
   */
  readonly autoReclaim?: boolean;
  /**
   * Defragment online when this share of the database file is free, such as 0.5 (0 disables it).
   * Default: `0`.
   */
  readonly autoDefragRatio?: number;
  /** Minimum number of free bytes for an automatic defragmentation. Default: `67108864`. */
  readonly autoDefragMinBytes?: number;
  /**
   * Verify each database page that is read against a checksum, and stop on damage. false also turns
   * the scrub off. Default: `true`.
   */
  readonly pageChecksums?: boolean;
  /**
   * Pause between two background checks of the database and the WAL. 0 disables them. Default:
   * `6h`.
   */
  readonly scrubIntervalMs?: number;
  /**
   * Move a damaged database or WAL aside and recover from the other members, if they are a healthy
   * quorum. Default: `false`.
   */
  readonly autoRepair?: boolean;
  /**
   * Cache size for large values (0 means 1/8 of the memory limit, at most 1 GiB; negative disables
   * it). Default: `0`.
   */
  readonly valueCacheBytes?: number;
  /** Maximum time before committing the backend transaction. Default: `100ms`. */
  readonly backendBatchIntervalMs?: number;
  /** Maximum operations before committing the backend transaction. Default: `10000`. */
  readonly backendBatchLimit?: number;
  /** Maximum number of operations permitted in a transaction. Default: `128`. */
  readonly maxTxnOps?: number;
  /** Maximum client request size in bytes the server will accept. Default: `1572864`. */
  readonly maxRequestBytes?: number;
  /** Maximum concurrent streams that each client can open at a time. Default: `4294967295`. */
  readonly maxConcurrentStreams?: number;
  /** Minimum interval a client should wait before pinging the server. Default: `5s`. */
  readonly grpcKeepaliveMinTimeMs?: number;
  /** Frequency of server-to-client pings to check if a connection is alive. Default: `2h0m0s`. */
  readonly grpcKeepaliveIntervalMs?: number;
  /** Additional wait before closing a non-responsive connection. Default: `20s`. */
  readonly grpcKeepaliveTimeoutMs?: number;
  /**
   * Set socket option SO_REUSEPORT on listeners; ignored before Node 22.12, on macOS and on
   * Windows. Default: `false`.
   */
  readonly socketReusePort?: boolean;
  /** Enable GRPC gateway. Default: `true`. */
  readonly enableGrpcGateway?: boolean;
  /** Serve the v2 key API on top of v3 keys. Default: `false`. */
  readonly enableV2?: boolean;
  /**
   * Switch from etcd 3.5 although its v2 keys have no current copy, and lose them. Default:
   * `false`.
   */
  readonly discardV2Keys?: boolean;
  /** Read timeout set on each peer connection, at least 5s. Default: `5s`. */
  readonly raftReadTimeoutMs?: number;
  /** Write timeout set on each peer connection, at least 5s. Default: `5s`. */
  readonly raftWriteTimeoutMs?: number;
  /** A set of key=value pairs for alpha and beta features. */
  readonly featureGates?: Readonly<Partial<Record<FeatureGate, boolean>>>;
  /**
   * List of this member's peer URLs to advertise to the rest of the cluster. Default:
   * `http://localhost:2380`.
   */
  readonly initialAdvertisePeerUrls?: string | readonly string[];
  /** Initial cluster configuration for bootstrapping. Default: `default=http://localhost:2380`. */
  readonly initialCluster?: string;
  /** Initial cluster state ('new' or 'existing'). Default: `new`. */
  readonly initialClusterState?: 'new' | 'existing';
  /** Initial cluster token for the etcd cluster during bootstrap. Default: `etcd-cluster`. */
  readonly initialClusterToken?: string;
  /**
   * List of this member's client URLs to advertise to the public. Default: `http://localhost:2379`.
   */
  readonly advertiseClientUrls?: string | readonly string[];
  /** V3 discovery: endpoints of the discovery service. */
  readonly discoveryEndpoints?: string | readonly string[];
  /** V3 discovery: discovery token for the etcd cluster to be bootstrapped. */
  readonly discoveryToken?: string;
  /** V3 discovery: dial timeout. Default: `2s`. */
  readonly discoveryDialTimeoutMs?: number;
  /** V3 discovery: request timeout. Default: `5s`. */
  readonly discoveryRequestTimeoutMs?: number;
  /** V3 discovery: keepalive time. Default: `2s`. */
  readonly discoveryKeepaliveTimeMs?: number;
  /** V3 discovery: keepalive timeout. Default: `6s`. */
  readonly discoveryKeepaliveTimeoutMs?: number;
  /** V3 discovery: disable transport security. Default: `true`. */
  readonly discoveryInsecureTransport?: boolean;
  /** V3 discovery: skip server certificate verification. Default: `false`. */
  readonly discoveryInsecureSkipTlsVerify?: boolean;
  /** V3 discovery: client certificate file. */
  readonly discoveryCert?: string;
  /** V3 discovery: client key file. */
  readonly discoveryKey?: string;
  /** V3 discovery: CA bundle to verify servers. */
  readonly discoveryCacert?: string;
  /** V3 discovery: user name for authentication. */
  readonly discoveryUser?: string;
  /** V3 discovery: password for authentication. */
  readonly discoveryPassword?: string;
  /** DNS srv domain used to bootstrap the cluster. */
  readonly discoverySrv?: string;
  /** Suffix to the dns srv name queried when bootstrapping. */
  readonly discoverySrvName?: string;
  /** V2 discovery: URL of the directory in which the initial members register. */
  readonly discovery?: string;
  /** Reject reconfiguration requests that would cause quorum loss. Default: `true`. */
  readonly strictReconfigCheck?: boolean;
  /** Enable the raft Pre-Vote algorithm. Default: `true`. */
  readonly preVote?: boolean;
  /**
   * Hide a failed process, disk or link from clients: elect at once when the leader exits, repeat
   * lost proposals, do not wait for a slow local WAL, and move a badly connected leader. Default:
   * `true`.
   */
  readonly fastFailover?: boolean;
  /**
   * After a restore, connect only to members that were restored from the same data, and stop if
   * those cannot be a majority. Default: `true`.
   */
  readonly restoreCheck?: boolean;
  /** Auto compaction retention length. 0 means disable auto compaction. Default: `0`. */
  readonly autoCompactionRetention?: string;
  /** Interpret 'auto-compaction-retention' one of: periodic|revision. Default: `periodic`. */
  readonly autoCompactionMode?: string;
  /**
   * Bootstrap only after all other initial members confirm that this member has never run. Default:
   * `false`.
   */
  readonly initialClusterWait?: boolean;
  /** Comma-separated client URLs of a running cluster that this member adds itself to. */
  readonly join?: string;
  /**
   * If this member has no data, first remove the dead member that has its name or peer URL.
   * Default: `false`.
   */
  readonly joinReplace?: boolean;
  /** Time to keep trying to add this member (0 means no limit). Default: `10m`. */
  readonly joinTimeoutMs?: number;
  /** User with the root role for --join, as name or name:password. */
  readonly joinUser?: string;
  /** Password of --join-user. */
  readonly joinPassword?: string;
  /** A client's directory from 'etcdutl certs' for --join, instead of this member's --certs-dir. */
  readonly joinCertsDir?: string;
  /** CA bundle that verifies the --join endpoints. */
  readonly joinCacert?: string;
  /** Client certificate file for --join. */
  readonly joinCert?: string;
  /** Client key file for --join. */
  readonly joinKey?: string;
  /** Stay a learner, and serve all client requests. Default: `false`. */
  readonly readReplica?: boolean;
  /** Lag at which a read replica stops serving (0 means five election timeouts). Default: `0s`. */
  readonly readReplicaMaxLagMs?: number;
  /**
   * Time between the ReadIndex requests of a busy read replica (0 disables the delay). Default:
   * `20ms`.
   */
  readonly readReplicaBatchIntervalMs?: number;
  /** This member's directory from 'etcdutl certs'. Turns on mutual TLS for clients and peers. */
  readonly certsDir?: string;
  /**
   * With --certs-dir: host[:client port] that sets the listen and advertise URLs. Peers use the
   * next port.
   */
  readonly advertiseAddress?: string;
  /** Path to the client server TLS cert file. */
  readonly certFile?: string;
  /** Path to the client server TLS key file. */
  readonly keyFile?: string;
  /** Path to the cert file used for outgoing client TLS connections. */
  readonly clientCertFile?: string;
  /** Path to the key file used for outgoing client TLS connections. */
  readonly clientKeyFile?: string;
  /** Path to the client server TLS trusted CA cert file. */
  readonly trustedCaFile?: string;
  /** Enable client cert authentication. Default: `false`. */
  readonly clientCertAuth?: boolean;
  /** Path to the client certificate revocation list file. */
  readonly clientCrlFile?: string;
  /** Comma-separated list of SAN hostnames for client cert authentication. */
  readonly clientCertAllowedHostname?: string | readonly string[];
  /** Client TLS using generated certificates. Default: `false`. */
  readonly autoTls?: boolean;
  /** Path to the peer server TLS cert file. */
  readonly peerCertFile?: string;
  /** Path to the peer server TLS key file. */
  readonly peerKeyFile?: string;
  /** Path to the cert file used for outgoing peer TLS connections. */
  readonly peerClientCertFile?: string;
  /** Path to the key file used for outgoing peer TLS connections. */
  readonly peerClientKeyFile?: string;
  /** Path to the peer server TLS trusted CA file. */
  readonly peerTrustedCaFile?: string;
  /** Enable peer client cert authentication. Default: `false`. */
  readonly peerClientCertAuth?: boolean;
  /** Peer TLS using self-generated certificates. Default: `false`. */
  readonly peerAutoTls?: boolean;
  /** The validity period of self-signed certificates, in years. Default: `1`. */
  readonly selfSignedCertValidity?: number;
  /** Path to the peer certificate revocation list file. */
  readonly peerCrlFile?: string;
  /** Comma-separated list of allowed CNs for inter-peer TLS. */
  readonly peerCertAllowedCn?: string | readonly string[];
  /** Comma-separated list of allowed SAN hostnames for inter-peer TLS. */
  readonly peerCertAllowedHostname?: string | readonly string[];
  /** Comma-separated list of supported TLS cipher suites. */
  readonly cipherSuites?: string | readonly string[];
  /** Minimum TLS version supported by etcd. Default: `TLS1.2`. */
  readonly tlsMinVersion?: string;
  /** Maximum TLS version supported by etcd. */
  readonly tlsMaxVersion?: string;
  /** Comma-separated whitelist of origins for CORS. Default: `*`. */
  readonly cors?: string | readonly string[];
  /** Acceptable hostnames from HTTP client requests. Default: `*`. */
  readonly hostWhitelist?: string | readonly string[];
  /** Specify a v3 authentication token type and its options. Default: `simple`. */
  readonly authToken?: string;
  /** Cost of the bcrypt algorithm for hashing auth passwords. Default: `10`. */
  readonly bcryptCost?: number;
  /** Time (in seconds) of the auth-token-ttl. Default: `300`. */
  readonly authTokenTtlSeconds?: number;
  /**
   * Accept SASL SCRAM-SHA-256 logins, and store a verifier with each new password. Default:
   * `false`.
   */
  readonly authScram?: boolean;
  /** URL of the OpenID Connect provider whose ID tokens are accepted. */
  readonly oidcIssuer?: string;
  /** Client ID that an ID token must be issued for. */
  readonly oidcAudience?: string;
  /** File with the provider's public keys (JWKS or PEM), used instead of discovery. */
  readonly oidcKeysFile?: string;
  /** File with a bearer token for the provider's discovery. */
  readonly oidcTokenFile?: string;
  /** Claim that names the etcd user. Default: `sub`. */
  readonly oidcUsernameClaim?: string;
  /** Prefix added to the claim to form the user name. */
  readonly oidcUsernamePrefix?: string;
  /** Comma-separated signature algorithms accepted for ID tokens. Default: `RS256`. */
  readonly oidcSigningAlgs?: string | readonly string[];
  /** Let ID tokens map to users with the root role. Default: `false`. */
  readonly oidcAllowRoot?: boolean;
  /** Back up continuously to file:///dir or s3://bucket/prefix. */
  readonly backupUrl?: string;
  /** File with one 256-bit key per line. The first key encrypts the backup. */
  readonly backupKeyFile?: string;
  /** Time between base snapshots in the backup. Default: `6h0m0s`. */
  readonly backupSnapshotIntervalMs?: number;
  /** How far back the backup can be restored (0 keeps everything). Default: `72h0m0s`. */
  readonly backupRetentionMs?: number;
  /**
   * Set level of detail for exported metrics, specify 'extensive' to include server side grpc
   * histogram metrics. Default: `basic`.
   */
  readonly metrics?: string;
  /** List of URLs to listen on for the /metrics and /health endpoints. */
  readonly listenMetricsUrls?: string | readonly string[];
  /**
   * Set time duration after which a warning is logged if a unary request takes more than this
   * duration. Default: `300ms`.
   */
  readonly warningUnaryRequestDurationMs?: number;
  /**
   * Count the requests of the last five minutes by client, method and key, for etcdctl top and the
   * console. Default: `true`.
   */
  readonly trafficAccounting?: boolean;
  /** Duration of time between cluster corruption check passes. Default: `0s`. */
  readonly corruptCheckTimeMs?: number;
  /** Duration of time between leader checks followers compaction hashes. Default: `1m0s`. */
  readonly compactHashCheckTimeMs?: number;
  /** Sets the maximum revisions deleted in each compaction batch. Default: `1000`. */
  readonly compactionBatchLimit?: number;
  /**
   * Skip verification of SAN field in client certificate for peer connections. Default: `false`.
   */
  readonly peerSkipClientSanVerification?: boolean;
  /** Duration of periodic watch progress notifications. Default: `10m0s`. */
  readonly watchProgressNotifyIntervalMs?: number;
  /** Warning is generated if requests take more than this duration. Default: `100ms`. */
  readonly warningApplyDurationMs?: number;
  /**
   * Enable the defrag during etcd server bootstrap on condition that it will free at least the
   * provided threshold of disk space. Default: `0`.
   */
  readonly bootstrapDefragThresholdMegabytes?: number;
  /** Set the max number of learner members allowed in the cluster membership. Default: `1`. */
  readonly maxLearners?: number;
  /** Sets the sleep interval between each compaction batch. Default: `10ms`. */
  readonly compactionSleepIntervalMs?: number;
  /** Duration of time between two downgrade status checks. Default: `5s`. */
  readonly downgradeCheckTimeMs?: number;
  /**
   * Number of entries for a slow follower to catch up after compacting the raft log. Default:
   * `5000`.
   */
  readonly snapshotCatchupEntries?: number;
  /** Force to create a new one member cluster. Default: `false`. */
  readonly forceNewCluster?: boolean;
  /** Disables fsync, unsafe, will cause data loss. Default: `false`. */
  readonly unsafeNoFsync?: boolean;
  /** Start even if file locking is unavailable for the database file. Default: `false`. */
  readonly unsafeNoLock?: boolean;
}
