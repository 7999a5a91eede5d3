// What to do about a failed start. The errors themselves are Go etcd's, byte for byte.

const HINTS: readonly (readonly [RegExp, string])[] = [
  [
    /^TLS key\/cert/,
    'add --cert-file and --key-file, or --auto-tls; or use http:// in the client URLs',
  ],
  [
    /^cannot listen on TLS/,
    'add --peer-cert-file and --peer-key-file, or --peer-auto-tls; or use http:// in the peer URLs',
  ],
  [
    /discovery: size key (not found|is bad)/,
    'store the number of members first: "etcdctl put /_etcd/registry/TOKEN/_config/size 3", or for a discovery URL "curl -X PUT URL/_config/size -d value=3"',
  ],
  [
    /has already been bootstrapped/,
    'the cluster knows this member, but its data is missing; check --data-dir and --wal-dir, or replace the member with --join and --join-replace, without discovery flags; if the cluster has lost its quorum, run "etcdctl doctor" first',
  ],
  [
    /failed to find database snapshot file/,
    'the WAL is there, but the database is not; check --data-dir and its mount. If the database is lost and the other members have a quorum, move the data and WAL directories aside, and start with --join and --join-replace',
  ],
  [
    /has been registered with discovery service/,
    'this member may have lost its data; check --data-dir, or restore a backup. A new, empty cluster needs a new discovery URL',
  ],
  [
    /has been permanently removed/,
    'this data directory cannot be used again; to add the member again, move the directory and any --wal-dir aside, and start with --join',
  ],
  [
    /discovery: cluster is full/,
    'to add a member to that cluster, use --join instead of the discovery flags; a new cluster needs a new token or URL',
  ],
];

/** The start of an error, before its advice. Go etcd logs every failed start as `discovery failed`. */
export function causeOf(error: string): string {
  return error.split(/[.;] |\n/, 1)[0];
}

/** Log fields for `error`. */
export function withHint(error: string): { hint?: string; error: string } {
  const hint = HINTS.find(([pattern]) => pattern.test(error))?.[1];
  return { ...(hint && { hint }), error };
}
