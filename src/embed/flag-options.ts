// The options of a member that are flags of the server, too. Made by tools/generate/embed-options.ts from
// the option table: change that.

import type { FeatureGate } from '../config/feature-gates.js';

export interface FlagOptions {
  /** Human-readable name for this member. Default: `default`. */
  readonly name?: string | undefined;
  /** Path to the dedicated WAL directory. */
  readonly walDir?: string | undefined;
  /** Number of committed transactions to trigger a snapshot to disk. Default: `10000`. */
  readonly snapshotCount?: number | undefined;
  /**
   * Also take a snapshot this many seconds apart, if entries were applied since the last one. 0
   * disables it. Default: `0`.
   */
  readonly snapshotIntervalSeconds?: number | undefined;
  /** Time (in milliseconds) of a heartbeat interval. Default: `100`. */
  readonly heartbeatIntervalMs?: number | undefined;
  /** Time (in milliseconds) for an election to timeout. Default: `1000`. */
  readonly electionTimeoutMs?: number | undefined;
  /** Whether to fast-forward initial election ticks on boot. Default: `true`. */
  readonly initialElectionTickAdvance?: boolean | undefined;
  /** List of URLs to listen on for http only client traffic. */
  readonly listenClientHttpUrls?: string | readonly string[] | undefined;
  /** Maximum number of snapshot files to retain (0 is unlimited). Default: `5`. */
  readonly maxSnapshots?: number | undefined;
  /** Maximum number of wal files to retain (0 is unlimited). Default: `5`. */
  readonly maxWals?: number | undefined;
  /** Raise alarms when backend size exceeds the given quota (0 means 2 GiB). Default: `0`. */
  readonly quotaBackendBytes?: number | undefined;
  /**
   * Discard the oldest history when a write finds the quota full, and defragment, so that writes
   * fail only if the current keys fill it. Default: `false`.
   */
  readonly autoReclaim?: boolean | undefined;
  /**
   * Defragment online when this share of the database file is free, such as 0.5 (0 disables it).
   * Default: `0`.
   */
  readonly autoDefragRatio?: number | undefined;
  /** Minimum number of free bytes for an automatic defragmentation. Default: `67108864`. */
  readonly autoDefragMinBytes?: number | undefined;
  /**
   * Verify each database page that is read against a checksum, and stop on damage. false also turns
   * the scrub off. Default: `true`.
   */
  readonly pageChecksums?: boolean | undefined;
  /**
   * Pause between two background checks of the database and the WAL. 0 disables them. Default:
   * `6h`.
   */
  readonly scrubIntervalMs?: number | undefined;
  /**
   * Move a damaged database or WAL aside and recover from the other members, if they are a healthy
   * quorum. Default: `false`.
   */
  readonly autoRepair?: boolean | undefined;
  /**
   * Cache size for values that clients read repeatedly (0 means 1/8 of the memory limit, at most 1
   * GiB; negative disables it). Default: `0`.
   */
  readonly valueCacheBytes?: number | undefined;
  /**
   * Maximum time before committing the backend transaction. With 0, that is 100ms, or up to 1s
   * while small writes keep arriving. Default: `0s`.
   */
  readonly backendBatchIntervalMs?: number | undefined;
  /** Maximum operations before committing the backend transaction. Default: `10000`. */
  readonly backendBatchLimit?: number | undefined;
  /** Maximum number of operations permitted in a transaction. Default: `128`. */
  readonly maxTxnOps?: number | undefined;
  /** Maximum client request size in bytes the server will accept. Default: `1572864`. */
  readonly maxRequestBytes?: number | undefined;
  /** Maximum concurrent streams that each client can open at a time. Default: `4294967295`. */
  readonly maxConcurrentStreams?: number | undefined;
  /** Minimum interval a client should wait before pinging the server. Default: `5s`. */
  readonly grpcKeepaliveMinTimeMs?: number | undefined;
  /** Frequency of server-to-client pings to check if a connection is alive. Default: `2h0m0s`. */
  readonly grpcKeepaliveIntervalMs?: number | undefined;
  /** Additional wait before closing a non-responsive connection. Default: `20s`. */
  readonly grpcKeepaliveTimeoutMs?: number | undefined;
  /**
   * Set socket option SO_REUSEPORT on listeners; ignored before Node 22.12, on macOS and on
   * Windows. Default: `false`.
   */
  readonly socketReusePort?: boolean | undefined;
  /** Enable GRPC gateway. Default: `true`. */
  readonly enableGrpcGateway?: boolean | undefined;
  /** Serve the v2 key API on top of v3 keys. Default: `false`. */
  readonly enableV2?: boolean | undefined;
  /**
   * Switch from etcd 3.5 although its v2 keys have no current copy, and lose them. Default:
   * `false`.
   */
  readonly discardV2Keys?: boolean | undefined;
  /** Read timeout set on each peer connection, at least 5s. Default: `5s`. */
  readonly raftReadTimeoutMs?: number | undefined;
  /** Write timeout set on each peer connection, at least 5s. Default: `5s`. */
  readonly raftWriteTimeoutMs?: number | undefined;
  /** A set of key=value pairs for alpha and beta features. */
  readonly featureGates?: Readonly<Partial<Record<FeatureGate, boolean | undefined>>> | undefined;
  /**
   * List of this member's peer URLs to advertise to the rest of the cluster. Default:
   * `http://localhost:2380`.
   */
  readonly initialAdvertisePeerUrls?: string | readonly string[] | undefined;
  /** Initial cluster configuration for bootstrapping. Default: `default=http://localhost:2380`. */
  readonly initialCluster?: string | undefined;
  /** Initial cluster state ('new' or 'existing'). Default: `new`. */
  readonly initialClusterState?: 'new' | 'existing' | undefined;
  /** Initial cluster token for the etcd cluster during bootstrap. Default: `etcd-cluster`. */
  readonly initialClusterToken?: string | undefined;
  /**
   * List of this member's client URLs to advertise to the public. Default: `http://localhost:2379`.
   */
  readonly advertiseClientUrls?: string | readonly string[] | undefined;
  /** V3 discovery: endpoints of the discovery service. */
  readonly discoveryEndpoints?: string | readonly string[] | undefined;
  /** V3 discovery: discovery token for the etcd cluster to be bootstrapped. */
  readonly discoveryToken?: string | undefined;
  /** V3 discovery: dial timeout. Default: `2s`. */
  readonly discoveryDialTimeoutMs?: number | undefined;
  /** V3 discovery: request timeout. Default: `5s`. */
  readonly discoveryRequestTimeoutMs?: number | undefined;
  /** V3 discovery: keepalive time. Default: `2s`. */
  readonly discoveryKeepaliveTimeMs?: number | undefined;
  /** V3 discovery: keepalive timeout. Default: `6s`. */
  readonly discoveryKeepaliveTimeoutMs?: number | undefined;
  /** V3 discovery: disable transport security. Default: `true`. */
  readonly discoveryInsecureTransport?: boolean | undefined;
  /** V3 discovery: skip server certificate verification. Default: `false`. */
  readonly discoveryInsecureSkipTlsVerify?: boolean | undefined;
  /** V3 discovery: client certificate file. */
  readonly discoveryCert?: string | undefined;
  /** V3 discovery: client key file. */
  readonly discoveryKey?: string | undefined;
  /** V3 discovery: CA bundle to verify servers. */
  readonly discoveryCacert?: string | undefined;
  /** V3 discovery: user name for authentication. */
  readonly discoveryUser?: string | undefined;
  /** V3 discovery: password for authentication. */
  readonly discoveryPassword?: string | undefined;
  /** DNS srv domain used to bootstrap the cluster. */
  readonly discoverySrv?: string | undefined;
  /** Suffix to the dns srv name queried when bootstrapping. */
  readonly discoverySrvName?: string | undefined;
  /** V2 discovery: URL of the directory in which the initial members register. */
  readonly discovery?: string | undefined;
  /** Reject reconfiguration requests that would cause quorum loss. Default: `true`. */
  readonly strictReconfigCheck?: boolean | undefined;
  /** Enable the raft Pre-Vote algorithm. Default: `true`. */
  readonly preVote?: boolean | undefined;
  /**
   * Hide a failed process, disk or link from clients: elect at once when the leader exits, repeat
   * lost proposals, do not wait for a slow local WAL, and move a badly connected leader. Default:
   * `true`.
   */
  readonly fastFailover?: boolean | undefined;
  /**
   * Move clients to the other members while this member's disk hangs. Set it only if every client
   * has several endpoints. It needs --fast-failover. Default: `false`.
   */
  readonly turnClientsAway?: boolean | undefined;
  /**
   * Vote, but lead only while no healthy voter without this flag can, or after etcdctl move-leader.
   * Set it on a far or small member. It needs --fast-failover. Default: `false`.
   */
  readonly avoidLeadership?: boolean | undefined;
  /**
   * Compare the history, and the data after a restore, with each peer, and exchange no Raft
   * messages with one that differs. A member that was recovered, or restored alone, refuses its
   * first start beside a quorum of old members. A recovered member then stops those that dial it.
   * One that was restored alone stops if they form a quorum within an hour. Default: `true`.
   */
  readonly restoreCheck?: boolean | undefined;
  /** Auto compaction retention length. 0 means disable auto compaction. Default: `0`. */
  readonly autoCompactionRetention?: string | undefined;
  /** Interpret 'auto-compaction-retention' one of: periodic|revision. Default: `periodic`. */
  readonly autoCompactionMode?: string | undefined;
  /**
   * Bootstrap only after all other initial members confirm that this member has never run. Set it
   * to false for a first start with a member missing. Default: `true`.
   */
  readonly initialClusterWait?: boolean | undefined;
  /** Comma-separated client URLs of a running cluster that this member adds itself to. */
  readonly join?: string | undefined;
  /**
   * If this member has no data, first remove the dead member that has its name or peer URL.
   * Default: `false`.
   */
  readonly joinReplace?: boolean | undefined;
  /** Time to keep trying to add this member (0 means no limit). Default: `10m`. */
  readonly joinTimeoutMs?: number | undefined;
  /** User with the root role for --join, as name or name:password. */
  readonly joinUser?: string | undefined;
  /** Password of --join-user. */
  readonly joinPassword?: string | undefined;
  /** A client's directory from 'etcdutl certs' for --join, instead of this member's --certs-dir. */
  readonly joinCertsDir?: string | undefined;
  /** CA bundle that verifies the --join endpoints. */
  readonly joinCacert?: string | undefined;
  /** Client certificate file for --join. */
  readonly joinCert?: string | undefined;
  /** Client key file for --join. */
  readonly joinKey?: string | undefined;
  /** Stay a learner, and serve all client requests. Default: `false`. */
  readonly readReplica?: boolean | undefined;
  /** Lag at which a read replica stops serving (0 means five election timeouts). Default: `0s`. */
  readonly readReplicaMaxLagMs?: number | undefined;
  /**
   * Time between the ReadIndex requests of a busy read replica (0 disables the delay). Default:
   * `20ms`.
   */
  readonly readReplicaBatchIntervalMs?: number | undefined;
  /** This member's directory from 'etcdutl certs'. Turns on mutual TLS for clients and peers. */
  readonly certsDir?: string | undefined;
  /**
   * With --certs-dir: host[:client port] that sets the listen and advertise URLs. Peers use the
   * next port.
   */
  readonly advertiseAddress?: string | undefined;
  /** Path to the client server TLS cert file. */
  readonly certFile?: string | undefined;
  /** Path to the client server TLS key file. */
  readonly keyFile?: string | undefined;
  /** Path to the cert file used for outgoing client TLS connections. */
  readonly clientCertFile?: string | undefined;
  /** Path to the key file used for outgoing client TLS connections. */
  readonly clientKeyFile?: string | undefined;
  /** Path to the client server TLS trusted CA cert file. */
  readonly trustedCaFile?: string | undefined;
  /** Enable client cert authentication. Default: `false`. */
  readonly clientCertAuth?: boolean | undefined;
  /** Path to the client certificate revocation list file. */
  readonly clientCrlFile?: string | undefined;
  /** Comma-separated list of SAN hostnames for client cert authentication. */
  readonly clientCertAllowedHostname?: string | readonly string[] | undefined;
  /** Client TLS using generated certificates. Default: `false`. */
  readonly autoTls?: boolean | undefined;
  /** Path to the peer server TLS cert file. */
  readonly peerCertFile?: string | undefined;
  /** Path to the peer server TLS key file. */
  readonly peerKeyFile?: string | undefined;
  /** Path to the cert file used for outgoing peer TLS connections. */
  readonly peerClientCertFile?: string | undefined;
  /** Path to the key file used for outgoing peer TLS connections. */
  readonly peerClientKeyFile?: string | undefined;
  /** Path to the peer server TLS trusted CA file. */
  readonly peerTrustedCaFile?: string | undefined;
  /** Enable peer client cert authentication. Default: `false`. */
  readonly peerClientCertAuth?: boolean | undefined;
  /** Peer TLS using self-generated certificates. Default: `false`. */
  readonly peerAutoTls?: boolean | undefined;
  /** The validity period of self-signed certificates, in years. Default: `1`. */
  readonly selfSignedCertValidity?: number | undefined;
  /** Path to the peer certificate revocation list file. */
  readonly peerCrlFile?: string | undefined;
  /** Comma-separated list of allowed CNs for inter-peer TLS. */
  readonly peerCertAllowedCn?: string | readonly string[] | undefined;
  /** Comma-separated list of allowed SAN hostnames for inter-peer TLS. */
  readonly peerCertAllowedHostname?: string | readonly string[] | undefined;
  /** Comma-separated list of supported TLS cipher suites. */
  readonly cipherSuites?: string | readonly string[] | undefined;
  /** Minimum TLS version supported by etcd. Default: `TLS1.2`. */
  readonly tlsMinVersion?: string | undefined;
  /** Maximum TLS version supported by etcd. */
  readonly tlsMaxVersion?: string | undefined;
  /**
   * Comma-separated whitelist of origins for CORS (empty: localhost and the loopback addresses).
   */
  readonly cors?: string | readonly string[] | undefined;
  /**
   * Acceptable hostnames from HTTP client requests (empty: any, but a browser without TLS or a
   * login needs localhost, an address or an advertised name).
   */
  readonly hostWhitelist?: string | readonly string[] | undefined;
  /** Specify a v3 authentication token type and its options. Default: `simple`. */
  readonly authToken?: string | undefined;
  /** Cost of the bcrypt algorithm for hashing auth passwords. Default: `10`. */
  readonly bcryptCost?: number | undefined;
  /** Time (in seconds) of the auth-token-ttl. Default: `300`. */
  readonly authTokenTtlSeconds?: number | undefined;
  /**
   * Accept SASL SCRAM-SHA-256 logins, and store a verifier with each new password. Default:
   * `false`.
   */
  readonly authScram?: boolean | undefined;
  /** URL of the OpenID Connect provider whose ID tokens are accepted. */
  readonly oidcIssuer?: string | undefined;
  /** Client ID that an ID token must be issued for. */
  readonly oidcAudience?: string | undefined;
  /** File with the provider's public keys (JWKS or PEM), used instead of discovery. */
  readonly oidcKeysFile?: string | undefined;
  /** File with a bearer token for the provider's discovery. */
  readonly oidcTokenFile?: string | undefined;
  /** Claim that names the etcd user. Default: `sub`. */
  readonly oidcUsernameClaim?: string | undefined;
  /** Prefix added to the claim to form the user name. */
  readonly oidcUsernamePrefix?: string | undefined;
  /** Comma-separated signature algorithms accepted for ID tokens. Default: `RS256`. */
  readonly oidcSigningAlgs?: string | readonly string[] | undefined;
  /** Let ID tokens map to users with the root role. Default: `false`. */
  readonly oidcAllowRoot?: boolean | undefined;
  /**
   * End open calls and reject JWTs when their user, password or permission is removed. Default:
   * `true`.
   */
  readonly authStrictRevocation?: boolean | undefined;
  /** Back up continuously to file:///dir, s3://bucket/prefix or azblob://container/prefix. */
  readonly backupUrl?: string | undefined;
  /** File with one 256-bit key per line. The first key encrypts the backup. */
  readonly backupKeyFile?: string | undefined;
  /** Compress the backup. Default: `false`. */
  readonly backupCompress?: boolean | undefined;
  /** Time between base snapshots in the backup. Default: `6h0m0s`. */
  readonly backupSnapshotIntervalMs?: number | undefined;
  /** How far back the backup can be restored (0 keeps everything). Default: `72h0m0s`. */
  readonly backupRetentionMs?: number | undefined;
  /**
   * Set level of detail for exported metrics, specify 'extensive' to include server side grpc
   * histogram metrics. Default: `basic`.
   */
  readonly metrics?: string | undefined;
  /** List of URLs to listen on for the /metrics and /health endpoints. */
  readonly listenMetricsUrls?: string | readonly string[] | undefined;
  /**
   * Set time duration after which a warning is logged if a unary request takes more than this
   * duration. Default: `300ms`.
   */
  readonly warningUnaryRequestDurationMs?: number | undefined;
  /**
   * Count the requests of the last five minutes by client, method and key, for etcdctl top and the
   * console. Default: `true`.
   */
  readonly trafficAccounting?: boolean | undefined;
  /** Duration of time between cluster corruption check passes. Default: `0s`. */
  readonly corruptCheckTimeMs?: number | undefined;
  /** Duration of time between leader checks followers compaction hashes. Default: `1m0s`. */
  readonly compactHashCheckTimeMs?: number | undefined;
  /** Sets the maximum revisions deleted in each compaction batch. Default: `1000`. */
  readonly compactionBatchLimit?: number | undefined;
  /**
   * Skip verification of SAN field in client certificate for peer connections. Default: `false`.
   */
  readonly peerSkipClientSanVerification?: boolean | undefined;
  /** Duration of periodic watch progress notifications. Default: `10m0s`. */
  readonly watchProgressNotifyIntervalMs?: number | undefined;
  /** Warning is generated if requests take more than this duration. Default: `100ms`. */
  readonly warningApplyDurationMs?: number | undefined;
  /**
   * Enable the defrag during etcd server bootstrap on condition that it will free at least the
   * provided threshold of disk space. Default: `0`.
   */
  readonly bootstrapDefragThresholdMegabytes?: number | undefined;
  /** Set the max number of learner members allowed in the cluster membership. Default: `1`. */
  readonly maxLearners?: number | undefined;
  /** Sets the sleep interval between each compaction batch. Default: `10ms`. */
  readonly compactionSleepIntervalMs?: number | undefined;
  /** Duration of time between two downgrade status checks. Default: `5s`. */
  readonly downgradeCheckTimeMs?: number | undefined;
  /**
   * Number of entries for a slow follower to catch up after compacting the raft log. Default:
   * `5000`.
   */
  readonly snapshotCatchupEntries?: number | undefined;
  /** Force to create a new one member cluster. Default: `false`. */
  readonly forceNewCluster?: boolean | undefined;
  /** Disables fsync, unsafe, will cause data loss. Default: `false`. */
  readonly unsafeNoFsync?: boolean | undefined;
  /** Start even if file locking is unavailable for the database file. Default: `false`. */
  readonly unsafeNoLock?: boolean | undefined;
}
