// What a fleet goes through. Each step ends when all members serve again.

import type { MemberProcess } from '../member-process.js';
import type { Fleet, FleetOptions } from './fleet.js';

export interface FleetStep {
  readonly label: string;
  readonly tokens: FleetOptions['tokens'];
  run(fleet: Fleet): Promise<void>;
}

export const FLEET_STEPS: Readonly<Record<string, FleetStep>> = {
  rolling: { label: 'Rolling restart', tokens: 'simple', run: restartEach },
  'leader-kill': { label: '`kill -9` of the leader', tokens: 'simple', run: killLeader },
  graceful: { label: 'Graceful restart of all', tokens: 'simple', run: restartAll },
  crash: { label: '`kill -9` of all', tokens: 'simple', run: crashAll },
  roles: { label: 'Change of a role under JWT', tokens: 'jwt', run: (fleet) => fleet.changeRole() },
};

async function restartEach(fleet: Fleet): Promise<void> {
  for (const member of fleet.cluster.members) {
    await member.stop();
    await startAgain(member);
    await fleet.publish();
  }
}

async function killLeader(fleet: Fleet): Promise<void> {
  const leader = await fleet.leader();
  await leader.kill9();
  await startAgain(leader);
}

async function restartAll({ cluster }: Fleet): Promise<void> {
  await Promise.all(cluster.members.map((member) => member.stop()));
  await cluster.start();
}

async function crashAll({ cluster }: Fleet): Promise<void> {
  await cluster.kill9();
  await cluster.start();
}

function startAgain(member: MemberProcess): Promise<void> {
  member.spawn();
  return member.untilServing();
}
