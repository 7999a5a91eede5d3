// What to do about wrong flags, a full disk or an error of the discovery service. Most of the errors are Go etcd's, byte for byte.

import { FREE_DISK_SPACE } from '../../base/reclaim-obstacles.js';
import { retentionAdvice } from '../../config/value-advice.js';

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
  [
    /\bENOSPC\b/,
    `no space left on device: ${FREE_DISK_SPACE}, and start the member again; see "The disk is full" in docs/operating/DISASTER_RECOVERY.md`,
  ],
];

const NOT_UTF8 = 'string field contains invalid UTF-8';
const NAME_HINT =
  'Go etcd 3.5 and 3.6 accept a user or role name that is not UTF-8, which etcd-ts and Go etcd 3.7 cannot read. ' +
  'If the cluster has such a member, run its version on this data directory, delete that user or role, and switch again: ' +
  'see "Faults of 3.5 and 3.6" in docs/start/SWITCH_FROM_GO.md.';

/** The start of an error, before its advice. Go etcd logs every failed start as `discovery failed`. */
export function causeOf(error: string): string {
  return error.split(/[.;] |\n/, 1)[0];
}

/** Log fields for `error`. */
export function withHint(error: string, remedy?: string): { hint?: string; error: string } {
  const advice = remedy ?? hintOf(error);
  const hint = error.includes(NOT_UTF8) ? `${NAME_HINT} ${advice ?? ''}`.trim() : advice;
  return { ...(hint && { hint }), error };
}

function hintOf(error: string): string | undefined {
  const retention = /^error parsing CompactionRetention: .*? duration "(.*?)"/.exec(error)?.[1];
  if (retention !== undefined) return retentionAdvice(retention);
  return HINTS.find(([pattern]) => pattern.test(error))?.[1];
}
