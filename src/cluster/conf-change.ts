// The membership change that a Raft configuration change stands for.

import { fromUtf8 } from '../base/bytes.js';
import { type ConfChange, ConfChangeType } from '../wire/gen/raftpb.js';
import { parseMemberChange } from './member-record.js';
import type { MembershipChange } from './membership.js';

/** undefined: its context is not a member, so it cannot have an effect. */
export function membershipChangeOf(change: ConfChange): MembershipChange | undefined {
  if (change.type === ConfChangeType.removeNode) return { kind: 'remove', id: change.nodeId };
  const context = change.context;
  const parsed = context === undefined ? undefined : parseMemberChange(fromUtf8(context));
  if (parsed === undefined) return undefined;
  if (parsed.isPromote) return { kind: 'promote', id: parsed.member.id };
  const kind = change.type === ConfChangeType.updateNode ? 'update' : 'add';
  return { kind, member: parsed.member };
}
