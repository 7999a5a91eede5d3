// What a snapshot says beside the database: its position, who the members are, and the membership
// as JSON for members up to 3.6. Taken in the moment whose state the database has.

import type { Index, Term } from '../../base/units.js';
import { versionText } from '../../base/version.js';
import {
  type ConfState,
  newConfState,
  newSnapshot,
  newSnapshotMetadata,
  type Snapshot,
} from '../../wire/gen/raftpb.js';
import type { State } from '../state/state.js';
import { v2MembershipJson } from './v2-membership.js';

export function snapshotCut(
  state: Pick<State, 'membership'> & { readonly v2?: Pick<State['v2'], 'store'> },
  { index, term }: { readonly index: Index; readonly term: Term },
): Snapshot {
  const { membership } = state;
  const version = membership.clusterVersion();
  const data = v2MembershipJson({
    members: membership.members(),
    removedIds: membership.removedIds(),
    version: version === undefined ? undefined : versionText(version),
    carried: state.v2?.store?.tree,
  });
  const metadata = newSnapshotMetadata({ confState: confStateOf(state), index, term });
  return newSnapshot({ data, metadata });
}

/** The configuration that raft has when everything that the state holds is applied. */
export function confStateOf({ membership }: Pick<State, 'membership'>): ConfState {
  const { voters, learners } = membership.configuration();
  // etcd writes auto_leave even when it is false.
  return newConfState({ voters, learners, autoLeave: false, presence: 1 });
}
