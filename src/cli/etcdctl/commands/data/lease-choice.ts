// The user's choice for keys on live leases, which `client/admin/lease-rule.ts` requires.

import { badArguments } from '../../../command/failure.js';
import type { Invocation } from '../../invocation.js';

export type LeaseChoice = 'include' | 'skip' | undefined;

export function leaseChoiceOf({ flags }: Invocation): LeaseChoice {
  const [includes, skips] = [flags.boolean('include-leased'), flags.boolean('skip-leased')];
  if (includes && skips)
    throw badArguments('--include-leased and --skip-leased cannot be set at the same time');
  if (includes) return 'include';
  return skips ? 'skip' : undefined;
}

export function leaseObjection(count: number): string {
  return (
    `${count} of the keys ${count === 1 ? 'is on a live lease' : 'are on live leases'}, and changing the key of a lock or an election ` +
    'can admit a second holder; add --skip-leased to leave such keys, or --include-leased to change them'
  );
}
