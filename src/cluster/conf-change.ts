// The membership change that a Raft configuration change stands for.

import { fromUtf8 } from '../base/bytes.js';
import { type ConfChange, ConfChangeType } from '../wire/gen/raftpb.js';
import { parseMemberChange } from './member-record.js';
import type { MembershipChange } from './membership.js';

/** The context of a removal that a damaged member has requested. Go etcd ignores it. */
export const REPAIR_CONTEXT = 'repair';

/** undefined: its context is not a member, so it cannot have an effect. */
export function membershipChangeOf(change: ConfChange): MembershipChange | undefined {
  const context = change.context && fromUtf8(change.context);
  if (change.type === ConfChangeType.removeNode)
    return { kind: 'remove', id: change.nodeId, isRepair: context === REPAIR_CONTEXT };
  const parsed = context === undefined ? undefined : parseMemberChange(context);
  if (parsed === undefined) return undefined;
  if (parsed.isPromote) return { kind: 'promote', id: parsed.member.id };
  const kind = change.type === ConfChangeType.updateNode ? 'update' : 'add';
  return { kind, member: parsed.member };
}
