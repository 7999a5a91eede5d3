// What to do about wrong flags, or an error of the discovery service. The errors themselves are Go etcd's, byte for byte.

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
    /discovery: cluster is full/,
    'to add a member to that cluster, use --join instead of the discovery flags; a new cluster needs a new token or URL',
  ],
];

/** The start of an error, before its advice. Go etcd logs every failed start as `discovery failed`. */
export function causeOf(error: string): string {
  return error.split(/[.;] |\n/, 1)[0];
}

/** Log fields for `error`. */
export function withHint(error: string, remedy?: string): { hint?: string; error: string } {
  const hint = remedy ?? HINTS.find(([pattern]) => pattern.test(error))?.[1];
  return { ...(hint && { hint }), error };
}
