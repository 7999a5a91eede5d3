// The first start on a directory that `etcdctl member join` has written. That command has added the learner,
// but knew neither the member's flags nor its peer certificate. So the checks of --join run now.

import { assert } from '../../base/assert.js';
import { parseMembers } from '../../cluster/member-record.js';
import { movedUrls, type PeerFlags } from '../../cluster/own-peer-urls.js';
import type { PreparedJoin } from '../examination/swap-record.js';
import type { BootstrapPorts } from './join.js';
import type { MembershipCalls } from './membership-calls.js';
import { joinOptionsOf } from './self-join.js';

/** The ports for a bootstrap that continues the join, whatever the bootstrap flags are. */
export function continuingJoin(ports: BootstrapPorts, join: PreparedJoin): BootstrapPorts {
  const { timers } = ports.host;
  const clusterId = BigInt(`0x${join.clusterId}`);
  const members = parseMembers(join.members) ?? [];
  const unused = (): void => assert(false, 'the learner is already added');
  const membershipCalls: MembershipCalls = {
    list: (_, { succeeded }) => timers.endOfTurn(() => succeeded({ clusterId, members })),
    databaseSize: ({ succeeded }) => timers.endOfTurn(() => succeeded(join.database)),
    addLearner: unused,
    remove: unused,
    close: () => undefined,
  };
  return { ...ports, membershipCalls, member: { ...ports.member, join: joinOptionsOf([], 0) } };
}

/** The command may have taken the peer URL from a directory that has moved. No snapshot would arrive. */
export function joinAddressError(flags: PeerFlags, join: PreparedJoin): string | undefined {
  const own = parseMembers(join.members)?.find(({ id }) => id === BigInt(`0x${join.memberId}`));
  const configured = own && movedUrls(flags, own.peerUrls);
  if (own === undefined || configured === undefined) return undefined;
  return `this member was added with another peer URL, ${own.peerUrls.join()}. Run "etcdctl member remove ${join.memberId}", and repeat "etcdctl member join" with --peer-urls ${configured.join()}. For other cases, see "Join" in docs/internals/MEMBERSHIP.md`;
}
