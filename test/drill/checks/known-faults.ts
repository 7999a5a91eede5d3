// Faults of the product that wait for a fix. A run that meets one ends there, and is counted in the
// report instead of failing. Delete a row with its fix; `--strict` ignores the table.

import type { Signature } from './exceptions.js';

export const KNOWN_FAULTS: readonly Signature[] = [
  {
    name: 'a directory from before a restore serves in the restored cluster',
    violation: /^rule 1, diverged/,
    facts: [/^members of different histories$/, /^a member whose origin is restore$/],
    reason:
      'A restore without a new token keeps all IDs, and the two logs can have the same terms.',
  },
  {
    name: 'doctor uses member IDs as names in --initial-cluster',
    violation: /^rule 3, no advice: .*couldn't find local name/,
    facts: [/^doctor had no member list$/],
    reason:
      'Without a quorum it may not know the names, and then prints a start command that is refused.',
  },
  {
    name: 'etcdutl salvage does not say that the WAL is missing',
    violation: /^rule 3, no advice: .*no key can be salvaged/,
    facts: [/^(salvage|accept-damage) \(wal-dir-forgotten\)$/],
    reason: 'With --wal-dir everything could be salvaged, but the message does not mention it.',
  },
  {
    name: 'a restart with --force-new-cluster left in place splits the cluster',
    violation: /^rule (1, split|2, lost)/,
    facts: [/^release current restarted with --force-new-cluster$/],
    reason:
      'Every start with the flag removes the other members, which keep serving as the same cluster.',
  },
  {
    name: '--certs-dir on a plaintext cluster ends the quorum',
    violation: /^rule 3, stuck/,
    facts: [/^--certs-dir changed the peer scheme$/],
    reason:
      'Members start on https although the membership has http URLs, and neither they nor doctor say so.',
  },
  {
    name: 'a new member replays the values that accept-damage has changed',
    violation: /^rule 1, (hashes|diverged)/,
    facts: [/^accepted damage$/],
    reason:
      'accept-damage keeps the WAL, so a member that is added later builds the original values from the log.',
  },
  {
    name: 'members restored from different snapshots serve as one cluster',
    violation: /^rule 1, (hashes|diverged)/,
    facts: [/^snapshot-restore \(wrong-file\)$/, /^a member whose origin is restore$/],
    reason: 'The cluster ID does not depend on the snapshot, and no start compares the data.',
  },
  {
    name: 'etcdutl defrag does not say that the member is running',
    violation: /^rule 3, no advice: .*defrag: .*failed to open database .*: timeout/,
    reason: 'The message names neither the lock nor the remedy.',
  },
];
