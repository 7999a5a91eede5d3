// The states of one pass of a migration, and what each may write to the destination.
//
//   connecting   loads the position                        nothing
//   comparing    reads both clusters, and may refuse       nothing
//   claiming     has an authorized plan                    the position
//   copying      applies the plan                          keys
//   verifying    compares again, for --once                nothing
//   following    applies the source's watch events         keys
//
// Any state can return to `connecting`, which starts the next pass.

import { assert } from '../base/assert.js';
import type { DestinationWatch } from './destination-watch.js';
import type { Supervisor } from './supervisor.js';

export type MigrationState =
  | { readonly kind: 'connecting' | 'comparing' | 'claiming' | 'copying' | 'verifying' }
  | {
      readonly kind: 'following';
      readonly supervisor: Supervisor;
      readonly watch: DestinationWatch;
    };

export type Phase = MigrationState['kind'];

const NEXT: Readonly<Record<Phase, readonly Phase[]>> = {
  connecting: ['comparing'],
  comparing: ['claiming'],
  claiming: ['copying', 'following'],
  copying: ['verifying', 'following'],
  verifying: [],
  following: [],
};

export function assertTransition(from: MigrationState, to: MigrationState): void {
  const isAllowed = to.kind === 'connecting' || NEXT[from.kind].includes(to.kind);
  assert(isAllowed, `a migration cannot go from ${from.kind} to ${to.kind}`);
}

export function assertMayWriteKeys({ kind }: MigrationState): void {
  assert(kind === 'copying' || kind === 'following', 'keys are written only after a comparison');
}
