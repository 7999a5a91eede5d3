// Keeps a salvaged snapshot from dropping authentication, or locking the operator out, unnoticed.

import { BackupError } from '../../host/object-store.js';
import type { State } from '../../server/state/state.js';
import { requestOf } from './logged-requests.js';
import type { SalvagePlan } from './salvage-plan.js';
import type { SurvivingLog } from './surviving-log.js';

export type Authentication = 'enabled' | 'disabled' | 'turned-off';

interface Evidence {
  readonly plan: SalvagePlan;
  readonly log: SurvivingLog;
  /** Whether entries after the database's position are lost, or may be. */
  readonly mayLackEntries: boolean;
}

/** Throws BackupError if the setting is in doubt and the operator has not allowed turning it off. */
export function settleAuthentication(
  state: State,
  evidence: Evidence,
  allowsOff: boolean,
): Authentication {
  const problem = problemOf(state, evidence);
  if (problem === undefined) return state.auth.isEnabled ? 'enabled' : 'disabled';
  if (!allowsOff) throw refusal(problem);
  state.auth.disable();
  return 'turned-off';
}

function refusal(problem: string): BackupError {
  return new BackupError(
    `${problem}; nothing was written. Pass --allow-auth-off to continue with authentication disabled`,
  );
}

function problemOf({ auth }: State, { plan, log, mayLackEntries }: Evidence): string | undefined {
  const hasRoot = auth.hasRole('root', 'root');
  if (auth.isEnabled)
    return hasRoot ? undefined : 'authentication is enabled, but the root user is lost';
  if (plan.incompleteBuckets.includes('auth')) return 'the authentication setting is lost';
  const isDamaged = mayLackEntries || plan.hasUnlocatedDamage;
  if (!isDamaged && plan.doubts.length === 0) return undefined;
  const mayHaveRoot = hasRoot || plan.incompleteBuckets.includes('authUsers');
  if (isDamaged && mayHaveRoot)
    return 'there is a root user, and lost data may have enabled authentication';
  if ((isDamaged || mayHaveRoot) && showsUsers(log))
    return 'the WAL has authenticated requests, but the salvaged data has authentication disabled';
  return undefined;
}

/** Whether a user appears after the last request to disable authentication. */
function showsUsers(log: SurvivingLog): boolean {
  let isShown = false;
  for (const entry of log.entries({ from: 1, to: log.lastIndex })) {
    const { authDisable, authEnable, authenticate, header } = requestOf(entry);
    if (authDisable) isShown = false;
    else if (authEnable || authenticate || header?.username) isShown = true;
  }
  return isShown;
}
