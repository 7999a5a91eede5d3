// The procedures of CLUSTER.md and MEMBERSHIP.md.

import type { Prng } from '../../../src/host/prng.js';
import { type Commands, etcdctl, moveAside, pick, restart, stop } from '../operator/actions.js';
import { add, idOf, join, remove, replace } from '../operator/recipes.js';
import type { World } from '../operator/world.js';
import { SIZE_MAX } from '../setting.js';

export function addMember(world: World, random: Prng): Commands {
  const host = world.spareHost();
  if (host === undefined || world.roster.length >= SIZE_MAX) return undefined;
  return add(world, host, random.chance(1, 2));
}

export function joinMember(world: World, random: Prng): Commands {
  const host = world.spareHost();
  if (host === undefined || world.roster.length >= SIZE_MAX) return undefined;
  const isReplica = random.chance(1, 4) && !world.roster.some((one) => one.isReplica);
  return [join(world, host, { extra: isReplica ? { 'read-replica': true } : {} })];
}

/** The others must be a quorum. */
export function replaceMember(world: World, random: Prng): Commands {
  if (world.voters.length < 3) return undefined;
  const host = pick(random, world.voters);
  if (host.release !== 'go' && random.chance(1, 3))
    return [stop(host), moveAside(host), join(world, host, { once: { 'join-replace': true } })];
  return replace(world, host, host.release === 'go' || random.chance(1, 3));
}

export function removeMember(world: World, random: Prng): Commands {
  if (world.voters.length < 2) return undefined;
  const host = pick(random, world.roster);
  return [remove(world, host), stop(host)];
}

export function changeAddress(world: World, random: Prng): Commands {
  const host = pick(random, world.roster);
  const other = 1 - host.addressIndex;
  const client = host.url('client', new URL(host.clientUrl).protocol.slice(0, -1), other);
  const peer = host.url('peer', new URL(world.peerUrlOf(host)).protocol.slice(0, -1), other);
  const edit = {
    'listen-client-urls': client,
    'advertise-client-urls': client,
    'listen-peer-urls': peer,
    'initial-advertise-peer-urls': peer,
  };
  return [
    etcdctl(host, ['member', 'update', idOf(world, host), '--peer-urls', peer]),
    ...restart(host, { edit, isRollout: true }),
  ];
}
