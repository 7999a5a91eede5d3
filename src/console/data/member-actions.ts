// Sends the actions that a particular member must perform.

import type { Cluster, Member } from './cluster.js';
import { type Gateway, isUnsupported, needsLogin } from './gateway.js';

/** Goes through the serving member, or through the gateway of a recipient that it cannot relay to. */
export async function actOnMember(
  gateway: Gateway,
  cluster: Cluster,
  action: 'defragment' | 'move-leader' | 'promote',
  member: Member,
  signal: AbortSignal,
): Promise<void> {
  try {
    await gateway.fetch(`${action}?member=${member.id}`, signal, 'POST');
  } catch (error) {
    if (!isUnsupported(error)) throw error;
    const callAt = (recipient: Member | undefined, route: string, request: object) =>
      callDirectly(gateway, recipient === cluster.local ? undefined : recipient, {
        route,
        request,
        signal,
      });
    if (action === 'defragment') await callAt(member, 'maintenance/defragment', {});
    else if (action === 'move-leader')
      await callAt(cluster.leader, 'maintenance/transfer-leadership', { targetID: member.id });
    // Every member forwards a promotion.
    else await callAt(cluster.local, 'cluster/member/promote', { ID: member.id });
  }
}

/** The default recipient is the serving member. */
async function callDirectly(
  gateway: Gateway,
  recipient: Member | undefined,
  { route, request, signal }: { route: string; request: object; signal: AbortSignal },
): Promise<void> {
  if (recipient && recipient.directUrl === undefined) {
    throw new Error(
      `${recipient.label} has no console, and this browser cannot reach it. Use etcdctl.`,
    );
  }
  await gateway.callAt(recipient?.directUrl, route, request, signal).catch((error) => {
    // Go etcd forgets simple tokens when it restarts.
    if (recipient && needsLogin(error))
      throw new Error(`${recipient.label} does not know this login. Log out and log in again.`);
    throw error;
  });
}
