// Flags about one member: its name, directories, addresses and limits.
// Rows of the table in options.ts, where the rules for them stand; in the order of `etcd --help`.

import { durationText } from '../base/quantities.js';
import { MEMBER_DEFAULTS } from './member-options.js';
import { optionRows } from './option-row.js';

export const MEMBER_OPTIONS = optionRows([
  {
    name: 'name',
    type: 'string',
    standard: 'default',
    help: 'Human-readable name for this member.',
  },
  {
    name: 'data-dir',
    type: 'string',
    standard: '',
    help: 'Path to the data directory; defaults to <name>.etcd.',
  },
  {
    name: 'wal-dir',
    type: 'string',
    standard: '',
    help: 'Path to the dedicated WAL directory.',
  },
  {
    name: 'snapshot-count',
    type: 'uint64',
    standard: String(MEMBER_DEFAULTS.snapshotCount),
    help: 'Number of committed transactions to trigger a snapshot to disk.',
  },
  {
    name: 'heartbeat-interval',
    type: 'uint',
    standard: String(MEMBER_DEFAULTS.heartbeatIntervalMs),
    help: 'Time (in milliseconds) of a heartbeat interval.',
  },
  {
    name: 'election-timeout',
    type: 'uint',
    standard: String(MEMBER_DEFAULTS.electionTimeoutMs),
    help: 'Time (in milliseconds) for an election to timeout.',
  },
  {
    name: 'initial-election-tick-advance',
    type: 'bool',
    standard: String(MEMBER_DEFAULTS.initialElectionTickAdvance),
    help: 'Whether to fast-forward initial election ticks on boot.',
  },
  {
    name: 'listen-peer-urls',
    type: 'urls',
    standard: 'http://localhost:2380',
    help: 'List of URLs to listen on for peer traffic.',
  },
  {
    name: 'listen-client-urls',
    type: 'urls',
    standard: 'http://localhost:2379',
    help: 'List of URLs to listen on for client grpc traffic and http.',
  },
  {
    name: 'listen-client-http-urls',
    type: 'urls',
    standard: '',
    help: 'List of URLs to listen on for http only client traffic.',
  },
  {
    name: 'max-snapshots',
    type: 'uint',
    standard: String(MEMBER_DEFAULTS.snapshotsMax),
    help: 'Maximum number of snapshot files to retain (0 is unlimited).',
  },
  {
    name: 'max-wals',
    type: 'uint',
    standard: String(MEMBER_DEFAULTS.walsMax),
    help: 'Maximum number of wal files to retain (0 is unlimited).',
  },
  {
    name: 'memory-mlock',
    type: 'bool',
    standard: 'false',
    isUnsupported: true,
    help: 'Enable to enforce etcd pages to stay in RAM.',
  },
  {
    name: 'quota-backend-bytes',
    type: 'int64',
    standard: String(MEMBER_DEFAULTS.quotaBackendBytes),
    help: 'Raise alarms when backend size exceeds the given quota (0 means 2 GiB).',
  },
  {
    name: 'auto-defrag-ratio',
    isExtension: true,
    type: 'ratio',
    standard: String(MEMBER_DEFAULTS.autoDefragRatio),
    help: 'Defragment online when this share of the database file is free, such as 0.5 (0 disables it).',
  },
  {
    name: 'auto-defrag-min-bytes',
    isExtension: true,
    type: 'uint64',
    standard: String(MEMBER_DEFAULTS.autoDefragMinBytes),
    help: 'Minimum number of free bytes for an automatic defragmentation.',
  },
  {
    name: 'value-cache-bytes',
    isExtension: true,
    type: 'int64',
    standard: '0',
    help: 'Cache size for large values (0 means 1/8 of the memory limit, at most 1 GiB; negative disables it).',
  },
  {
    name: 'backend-bbolt-freelist-type',
    type: 'string',
    standard: 'map',
    help: 'Freelist type of bbolt in Go etcd; ignored by etcd-ts.',
  },
  {
    name: 'backend-batch-interval',
    type: 'duration',
    standard: durationText(MEMBER_DEFAULTS.backendBatchIntervalMs * 1000),
    help: 'Maximum time before committing the backend transaction.',
  },
  {
    name: 'backend-batch-limit',
    type: 'int',
    standard: String(MEMBER_DEFAULTS.backendBatchOperationsMax),
    help: 'Maximum operations before committing the backend transaction.',
  },
  {
    name: 'max-txn-ops',
    type: 'uint',
    standard: String(MEMBER_DEFAULTS.txnOpsMax),
    help: 'Maximum number of operations permitted in a transaction.',
  },
  {
    name: 'max-request-bytes',
    type: 'uint',
    standard: String(MEMBER_DEFAULTS.requestBytesMax),
    help: 'Maximum client request size in bytes the server will accept.',
  },
  {
    name: 'max-concurrent-streams',
    type: 'uint32',
    standard: '4294967295',
    help: 'Maximum concurrent streams that each client can open at a time.',
  },
  {
    name: 'grpc-keepalive-min-time',
    type: 'duration',
    standard: '5s',
    help: 'Minimum interval a client should wait before pinging the server.',
  },
  {
    name: 'grpc-keepalive-interval',
    type: 'duration',
    standard: '2h0m0s',
    help: 'Frequency of server-to-client pings to check if a connection is alive.',
  },
  {
    name: 'grpc-keepalive-timeout',
    type: 'duration',
    standard: '20s',
    help: 'Additional wait before closing a non-responsive connection.',
  },
  {
    name: 'socket-reuse-port',
    type: 'bool',
    standard: 'false',
    inFile: 'socket-options.reuse-port',
    help: 'Set socket option SO_REUSEPORT on listeners; ignored before Node 22.12, on macOS and on Windows.',
  },
  {
    name: 'socket-reuse-address',
    type: 'bool',
    standard: 'false',
    inFile: 'socket-options.reuse-address',
    help: 'Set socket option SO_REUSEADDR on listeners; Node always sets it.',
  },
  {
    name: 'enable-grpc-gateway',
    type: 'bool',
    standard: 'true',
    help: 'Enable GRPC gateway.',
  },
  {
    name: 'raft-read-timeout',
    type: 'duration',
    standard: durationText(MEMBER_DEFAULTS.peerReadTimeoutMs * 1000),
    inFile: '',
    help: 'Read timeout set on each peer connection, at least 5s.',
  },
  {
    name: 'raft-write-timeout',
    type: 'duration',
    standard: durationText(MEMBER_DEFAULTS.peerWriteTimeoutMs * 1000),
    inFile: '',
    help: 'Write timeout set on each peer connection, at least 5s.',
  },
  {
    name: 'feature-gates',
    type: 'gates',
    standard: '',
    help: 'A set of key=value pairs for alpha and beta features.',
  },
]);
