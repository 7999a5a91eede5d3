// The procedures of OPERATIONS.md, AUTH.md, UPGRADING.md and SWITCH_FROM_GO.md.

import type { Prng } from '../../../src/host/prng.js';
import {
  type Action,
  type Commands,
  etcdctl,
  etcdutl,
  pick,
  restart,
  shuffled,
  start,
  stop,
} from '../operator/actions.js';
import { type Flags, NO_JOIN_FLAGS, without } from '../operator/host.js';
import { ROOT_ACCOUNT, type World } from '../operator/world.js';

/** All releases have these. */
const FLAG_CHANGES: readonly Flags[] = [
  { 'quota-backend-bytes': '100000000' },
  { 'snapshot-count': '5', 'snapshot-catchup-entries': '2' },
  { 'auto-compaction-mode': 'revision', 'auto-compaction-retention': '10' },
  { 'auto-compaction-mode': 'periodic', 'auto-compaction-retention': '20s' },
  { 'max-learners': '4' },
  { 'feature-gates': 'InitialCorruptCheck=true' },
  { 'corrupt-check-time': '5s' },
  { 'initial-cluster-token': 'renamed' },
];

const NO_RECLAIM = without('auto-reclaim', 'quota-backend-bytes');

export function restartMembers(world: World, random: Prng): Commands {
  const hosts = shuffled(random, world.roster);
  const signal = random.chance(1, 3) ? 'SIGKILL' : undefined;
  const stops = hosts.map((host): Action => ({ kind: 'stop', host, signal }));
  if (random.chance(1, 2)) return hosts.flatMap((host, at) => [stops[at], start(host)]);
  return [...stops, ...hosts.map((host) => start(host, { isBackground: true }))];
}

export function changeFlag(world: World, random: Prng): Commands {
  const edit = pick(random, FLAG_CHANGES);
  return shuffled(random, world.roster).flatMap((host) => restart(host, { edit, isRollout: true }));
}

/** Clients then write more than the quota. */
export function enableReclaim(world: World, random: Prng): Commands {
  const { roster, voters } = world;
  if (roster.some(({ release }) => release === 'go')) return undefined;
  const edit = { 'auto-reclaim': true, 'quota-backend-bytes': '1000000' } as const;
  const put = ['put', 'large', 'x'.repeat(40_000)];
  return [
    ...shuffled(random, roster).flatMap((host) => restart(host, { edit, isRollout: true })),
    ...Array.from({ length: 40 }, () => etcdctl(pick(random, voters), put)),
  ];
}

export function defragment(world: World, random: Prng): Commands {
  if (random.chance(1, 2))
    return world.voters.map((host) => etcdctl(host, ['defrag', '--endpoints', host.clientUrl]));
  return shuffled(random, world.roster).flatMap((host) => [
    stop(host),
    etcdutl(host, ['defrag', '--data-dir', host.dataDir]),
    start(host),
  ]);
}

export function enableAuth(world: World): Commands {
  const [host] = world.roster;
  // Clients may present credentials before the cluster requires them.
  world.hasRoot = true;
  return [
    etcdctl(host, ['user', 'add', `${ROOT_ACCOUNT.user}:${ROOT_ACCOUNT.password}`]),
    etcdctl(host, ['auth', 'enable']),
  ];
}

export function upgrade(world: World, random: Prng): Commands {
  const older = shuffled(random, world.roster).filter(({ release }) => release !== 'current');
  if (older.length === 0) return undefined;
  return older.flatMap((host) => restart(host, { release: 'current', isRollout: true }));
}

export function rollBack(world: World, random: Prng): Commands {
  const newer = shuffled(random, world.roster).filter(({ release }) => release === 'current');
  if (newer.length === 0) return undefined;
  return newer.flatMap((host) => restart(host, { release: 'previous', isRollout: true }));
}

export function switchToGo(world: World, random: Prng): Commands {
  const edit = { ...NO_JOIN_FLAGS, ...NO_RECLAIM, ...without('backup-url', 'auto-repair') };
  return shuffled(random, world.voters).flatMap((host) => [
    stop(host),
    { kind: 'delete', host, path: `${host.dataDir}/member/index` },
    start(host, { release: 'go', edit, isRollout: true }),
  ]);
}
