// The procedures of BACKUP.md, and "Recover from quorum loss" of DISASTER_RECOVERY.md.

import type { Prng } from '../../../src/host/prng.js';
import { read } from '../checks/traffic.js';
import {
  type Action,
  type Commands,
  etcdctl,
  etcdutl,
  moveAside,
  pick,
  shuffled,
  start,
  stop,
} from '../operator/actions.js';
import { actionsOf, runDoctor } from '../operator/doctor.js';
import { type Data, type Flags, type Host, USUAL_FLAGS } from '../operator/host.js';
import { perform } from '../operator/operator.js';
import {
  backupFlag,
  continueFrom,
  identityFlags,
  movedSource,
  recovery,
  regrow,
  renewBackupUrl,
  restoration,
} from '../operator/recipes.js';
import type { World } from '../operator/world.js';

const BUMPS = [['--bump-revision', '1000000000', '--mark-compacted'], ['--bump-revision=0']];

interface Source {
  readonly prepare: (host: Host) => Action[];
  readonly command: readonly string[];
  readonly data: (host: Host) => Data;
  readonly onNewToken?: () => void;
}

export async function saveSnapshot(world: World, random: Prng): Promise<Commands> {
  const host = pick(random, world.voters);
  const view = await read(world, host);
  if (view === undefined) return undefined;
  const path = `snapshot${world.next()}.db`;
  const onSuccess = (): void => void world.snapshots.push({ path, data: view.data });
  return [etcdctl(host, ['snapshot', 'save', path, '--endpoints', host.clientUrl], { onSuccess })];
}

export async function restoreSnapshot(world: World, random: Prng): Promise<Commands> {
  if (random.chance(1, 2)) await perform(world, (await saveSnapshot(world, random)) ?? []);
  const file = world.snapshots.at(-1);
  if (file === undefined) return undefined;
  return restore(world, random, {
    prepare: (host) => [{ kind: 'upload', host, file, to: 'backup.db' }],
    command: ['snapshot', 'restore', 'backup.db'],
    data: (host) => host.snapshotData,
    onNewToken: () => renewBackupUrl(world),
  });
}

export async function restoreBackup(world: World, random: Prng): Promise<Commands> {
  const url = world.sharedFlags['backup-url'];
  const [host] = world.serving;
  const view = host && (await read(world, host));
  if (typeof url !== 'string' || view === undefined) return undefined;
  // The changes are uploaded every second.
  await world.site.sleep(2500);
  let listing = '';
  const onSuccess = (stdout: string): void => {
    listing = stdout;
  };
  await perform(world, [etcdutl(host, ['backup', 'list', url], { onSuccess, accepts: [1] })]);
  const newest = listing.trim().split('\n').at(-1) ?? '';
  const [, timeline, clusterId, last] =
    /^timeline (\d+) of cluster (\w+):.* to revision (\d+)/.exec(newest) ?? [];
  if (clusterId !== view.clusterId || Number(last) < view.revision) return undefined;
  return restore(world, random, {
    prepare: () => [],
    command: ['backup', 'restore', url, '--timeline', timeline, '--revision', `${view.revision}`],
    data: () => view.data,
  });
}

/** Restores all voters, or one to which the others are added again. */
function restore(world: World, random: Prng, source: Source): Action[] {
  const voters = shuffled(random, world.voters);
  const hosts = random.chance(1, 2) ? voters : voters.slice(0, 1);
  const token = random.chance(1, 2) ? `restored-${world.next()}` : undefined;
  const bump = random.chance(1, 2) ? [] : BUMPS[world.next() % BUMPS.length];
  const recipes = new Map<Host, readonly Action[]>();
  const restoreCommand = restoration(world, recipes);
  let isRenewed = false;
  const editOf = (host: Host) => (): Flags => {
    if (!isRenewed) source.onNewToken?.();
    isRenewed = true;
    return { ...USUAL_FLAGS, ...backupFlag(world, host) };
  };
  const parts = hosts.map((host) => {
    const identity = identityFlags(world, host, { hosts, token });
    const args = [...source.command, ...host.place, ...identity, ...bump];
    const command = restoreCommand(host, args, () => source.data(host));
    const files = [...source.prepare(host), moveAside(host), command];
    const launch = start(host, { edit: editOf(host), isBackground: hosts.length > 1 });
    recipes.set(host, [stop(host), ...files, launch]);
    return { files, launch };
  });
  return [
    ...world.roster.map(stop),
    ...parts.flatMap(({ files }) => files),
    ...parts.map(({ launch }) => launch),
    ...regrow(
      world,
      world.roster.filter((host) => !hosts.includes(host)),
    ),
  ];
}

export function forceNewCluster(world: World, random: Prng): Commands {
  const host = shuffled(random, world.voters).find(({ isOff }) => !isOff);
  return continueFrom(world, host);
}

/** As the manual describes it, or as doctor prints it after a majority is lost. */
export async function recover(world: World, random: Prng): Promise<Commands> {
  const available = shuffled(random, world.voters).filter(({ isOff }) => !isOff);
  const [host] = available;
  if (world.voters.length > 1 && random.chance(1, 3)) {
    const lost = available.slice(Math.floor(world.voters.length / 2));
    await perform(
      world,
      lost.map((one) => ({ kind: 'power-off', host: one, steps: Infinity })),
    );
    await world.site.sleep(4000);
    const finding = (await runDoctor(world)).findings.find(({ check }) => check === 'recovery');
    if (finding?.commands) return actionsOf(world, finding);
  }
  const identity = ['--name', host.name, '--initial-advertise-peer-urls', world.peerUrlOf(host)];
  const others = world.roster.filter((one) => one !== host);
  const steps = random.chance(2, 3)
    ? [
        recovery(world, host, () => ['recover', '--in-place', host.dataDir, ...host.place]),
        start(host),
      ]
    : [
        moveAside(host),
        recovery(world, host, () => ['recover', movedSource(host), ...host.place, ...identity]),
        start(host, { edit: () => ({ ...USUAL_FLAGS, ...backupFlag(world, host) }) }),
      ];
  return [...world.roster.map(stop), ...steps, ...regrow(world, others)];
}
