// Names the temporary roles, and decides which file's run may take one away.
//
// An interrupted run leaves them behind, and their users depend on them until that file is applied
// again. A role's name therefore shows what it replaces:
//
//   __auth-apply/GRANTS        the roles of a user that the file names
//   __auth-apply/GRANTS/ROLE   one of the file's roles, for a user that the file does not name
//
// Both parts are digests, so users share a role, and a later run continues with it.

import { createHash } from 'node:crypto';
import type { Grant } from './grants.js';
import { type AccessFile, type ClusterAccess, TEMPORARY_PREFIX } from './model.js';

const DIGEST_DIGITS = 16;

export function temporaryRoleName(grants: readonly Grant[], replacedRole?: string): string {
  const name = TEMPORARY_PREFIX + digestOf(JSON.stringify(grants));
  return replacedRole === undefined ? name : `${name}/${digestOf(replacedRole)}`;
}

/** The temporary roles of other files' runs, each with its users that this file does not name. */
export function foreignTemporaryRoles(
  cluster: ClusterAccess,
  file: AccessFile,
): Map<string, string[]> {
  const ownRoles = new Set([...file.roles.keys()].map(digestOf));
  const holders = new Map<string, string[]>();
  for (const [user, { roles }] of cluster.users) {
    if (file.users.has(user)) continue;
    for (const role of roles.filter((one) => one.startsWith(TEMPORARY_PREFIX))) {
      const [, replaced] = role.slice(TEMPORARY_PREFIX.length).split('/');
      if (!ownRoles.has(replaced)) holders.set(role, [...(holders.get(role) ?? []), user]);
    }
  }
  return holders;
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, DIGEST_DIGITS);
}
