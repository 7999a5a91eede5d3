// Predicts how far each step of a plan raises the auth revision. Any other change shows that another
// client has changed users or roles.
//
// An Auth request raises it by one. A Tenant request is a sequence of them (api/tenants/administration.ts).

import { LIMITS, limitRecords } from '../../../auth/tenants.js';
import type { ClusterAccess, ClusterTenant, Limits, Step } from './model.js';

type MemberStep = Extract<Step, { action: 'tenant add-user' }>;

/** `cluster` is the state before the first step. */
export function revisionCounts(cluster: ClusterAccess, steps: readonly Step[]): number[] {
  const withReaderRole = new Set(
    [...cluster.tenants].filter(([, one]) => one.hasReaderRole).map(([name]) => name),
  );
  const membershipsOf = ({ tenant, user }: Pick<MemberStep, 'tenant' | 'user'>) =>
    (cluster.users.get(user)?.memberships ?? []).filter((one) => one.tenant === tenant);

  const countAddUser = (step: MemberStep): number => {
    const held = membershipsOf(step);
    const revocations = held.filter(({ readOnly }) => readOnly !== step.readOnly).length;
    const grants = held.length > revocations ? 0 : 1;
    if (!step.readOnly) return grants + revocations;
    // The readers' role is created once, and gets its permission each time.
    const definition = withReaderRole.has(step.tenant) ? 1 : 2;
    withReaderRole.add(step.tenant);
    return definition + grants + revocations;
  };

  return steps.map((step) => {
    switch (step.action) {
      case 'tenant add':
        // The role, the limits, and the permission on the data.
        return (
          (step.resumes ? 0 : 1) + countLimits(step.limits, cluster.tenants.get(step.tenant)) + 1
        );
      case 'tenant update':
        return countLimits(step.limits, cluster.tenants.get(step.tenant));
      case 'tenant add-user':
        return countAddUser(step);
      case 'tenant remove-user':
        return membershipsOf(step).length;
      default:
        return 1;
    }
  });
}

/** Each changed limit loses its old records, and gets a new one unless it is removed. */
function countLimits(limits: Partial<Limits>, stored: ClusterTenant | undefined): number {
  let count = 0;
  for (const limit of LIMITS.filter((one) => one in limits)) {
    if (limits[limit] !== 0) count++;
    if (stored !== undefined) count += limitRecords(stored, limit).length;
  }
  return count;
}
