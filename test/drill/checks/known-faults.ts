// Faults of the product that wait for a fix. A run that meets one ends there, and is counted in the
// report instead of failing. Delete a row with its fix; `--strict` ignores the table.

import type { Signature } from './exceptions.js';

export const KNOWN_FAULTS: readonly Signature[] = [
  {
    name: "doctor does not name a certificate of another member's host",
    violation: /^rule 3, stuck/,
    facts: [/^enable-tls \(wrong-file\)$/],
    reason:
      'With the individual TLS flags such a member starts, as in Go etcd. Its peers log why they reject it, but doctor reports only that it is behind or unreachable.',
  },
];
