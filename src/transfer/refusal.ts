// Why a migration stops before it writes, and which deletions need the operator's consent.

import type { Plan } from './comparison.js';
import { TransferError } from './transfer-error.js';

/**
 * - `history`: the source may have lost data that the destination holds.
 * - `setup`: the endpoints or prefixes may be wrong.
 * - `swapped`: the source is a copy of the destination.
 * - `conflict`: other clients have written to the copy, as after a failover.
 * - `deletions`: the flags allow the synchronization, but not its number of deletions.
 */
export type RefusalKind = 'history' | 'setup' | 'swapped' | 'conflict' | 'deletions';

const DELETIONS_WITHOUT_CONSENT_MAX = 999;

export class Refusal extends TransferError {
  readonly kind: RefusalKind;
  /** What making the destination match the source would do. */
  readonly plan: Plan;

  constructor(kind: RefusalKind, reason: string, plan: Plan) {
    super(reason);
    this.kind = kind;
    this.plan = plan;
  }
}

/** Whether `deleted` keys are a large share of the destination prefix. */
export function isMassDeletion(deleted: number, { sourceKeys, destinationKeys }: Plan): boolean {
  if (sourceKeys === 0) return deleted > 0;
  const share = deleted / destinationKeys;
  return (deleted >= 3 && share > 0.5) || (deleted >= 10 && share > 0.1);
}

export function needsConsent(deleted: number, plan: Plan): boolean {
  return deleted > DELETIONS_WITHOUT_CONSENT_MAX || isMassDeletion(deleted, plan);
}
