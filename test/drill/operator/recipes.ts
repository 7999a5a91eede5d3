// Sequences of the manual that several procedures and pieces of advice share.

import {
  type Action,
  type Command,
  etcdctl,
  etcdutl,
  moveAside,
  now,
  restart,
  sleep,
  start,
  type Start,
  stop,
} from './actions.js';
import {
  argumentsOf,
  type Data,
  type Flags,
  type Host,
  NO_JOIN_FLAGS,
  USUAL_FLAGS,
} from './host.js';
import { ROOT_ACCOUNT, type World } from './world.js';
import { joinedOrigin } from './supervisor.js';

export function joinCredentials(world: World, endpoints: string): Flags {
  const account = { 'join-user': ROOT_ACCOUNT.user, 'join-password': ROOT_ACCOUNT.password };
  return {
    ...(world.hasRoot && account),
    ...(endpoints.startsWith('https') && { 'join-certs-dir': 'root-certs' }),
  };
}

/** CLUSTER.md, "Grow a cluster". */
export function join(
  world: World,
  host: Host,
  how: Partial<Start> & { extra?: Flags } = {},
): Start {
  const edit = (): Flags => {
    const endpoints = world.endpoints(host);
    return {
      ...USUAL_FLAGS,
      ...backupFlag(world, host),
      join: endpoints,
      ...joinCredentials(world, endpoints),
      ...(host.isReplica && { 'read-replica': true }),
      ...how.extra,
    };
  };
  return start(host, { ...how, edit });
}

/** MEMBERSHIP.md, "Add a member". */
export function add(world: World, host: Host, isLearner: boolean): Action[] {
  const onSuccess = (stdout: string): void => {
    host.printedCluster = /ETCD_INITIAL_CLUSTER="(.*)"/.exec(stdout)?.[1];
  };
  host.printedCluster = undefined;
  const flags = argumentsOf({
    'peer-urls': world.peerUrlOf(host),
    learner: isLearner || undefined,
  });
  return [
    sleep(host, 5),
    etcdctl(host, ['member', 'add', host.name, ...flags], { onSuccess }),
    startAdded(world, host),
    ...(isLearner ? [promote(world, host)] : []),
  ];
}

export function startAdded(world: World, host: Host): Action {
  const edit = (): Flags => ({
    ...USUAL_FLAGS,
    ...backupFlag(world, host),
    'initial-cluster':
      host.printedCluster ?? world.initialCluster([...new Set([...world.roster, host])]),
    'initial-cluster-state': 'existing',
  });
  return start(host, { edit });
}

export function promote(world: World, host: Host): Action {
  return etcdctl(host, () => ['member', 'promote', idOf(world, host)]);
}

export function remove(world: World, host: Host): Action {
  const id = idOf(world, host);
  return etcdctl(host, () => ['member', 'remove', id, '--endpoints', world.endpoints(host)]);
}

/** An ID that no member has, if the host has none. */
export function idOf(world: World, host: Host): string {
  return world.memberOf(host)?.id ?? 'ffff';
}

/** `etcdctl member join`, by default with the arguments of the manual. */
export function joinCommand(world: World, host: Host, printed?: readonly string[]): Command {
  const flags = (): Flags => ({
    endpoints: world.endpoints(host),
    name: host.name,
    'peer-urls': world.peerUrlOf(host),
  });
  const args = printed ?? (() => ['member', 'join', ...host.place, ...argumentsOf(flags())]);
  const onSuccess = (): void => {
    host.directory = { origin: joinedOrigin(world), data: new Map() };
    host.edit(backupFlag(world, host));
  };
  return { kind: 'join', host, args, onSuccess };
}

/** A replay takes the same steps where it can, because a mistake picks its step by position. */
export function rejoin(world: World, host: Host, how: Partial<Start> = {}): Action[] {
  if (host.release === 'current' && world.options.reference !== 'go')
    return [joinCommand(world, host), start(host, how)];
  return [
    moveAside(host),
    join(world, host, { extra: now(how.edit ?? {}), once: { 'join-replace': true } }),
  ];
}

/** DISASTER_RECOVERY.md, "Replace a member". */
export function replace(world: World, host: Host, isManual = host.release === 'go'): Action[] {
  if (!isManual) return [stop(host), ...rejoin(world, host)];
  return [stop(host), moveAside(host), remove(world, host), ...add(world, host, false)];
}

/** Adds the former members again, without their data. */
export function regrow(world: World, hosts: readonly Host[]): Action[] {
  return hosts.flatMap((host) =>
    host.release === 'go' ? [moveAside(host), ...add(world, host, false)] : rejoin(world, host),
  );
}

/** RESTORE.md, "Forcing a new cluster". */
export function continueFrom(world: World, host: Host): Action[] {
  const others = world.roster.filter((one) => one !== host);
  return [
    ...world.roster.map(stop),
    { kind: 'copy-aside', host },
    { kind: 'delete', host, path: `${host.dataDir}/member/forced` },
    start(host, { edit: NO_JOIN_FLAGS, once: { 'force-new-cluster': true } }),
    ...regrow(world, others),
  ];
}

/** Undoes half a change of address or scheme: each member listens where the others expect it. */
export function matchPeerUrls(world: World): Action[] {
  // That change follows doctor's advice, and must work as it is.
  if (world.facts.has('--certs-dir changed the peer scheme')) return [];
  return world.members.flatMap(({ host, peerUrl }) => {
    const urls = String(host.flags['listen-peer-urls']).split(',');
    if (!host.isRunning || urls.includes(peerUrl)) return [];
    const edit = { 'listen-peer-urls': peerUrl, 'initial-advertise-peer-urls': peerUrl };
    return restart(host, { edit, isBackground: true });
  });
}

export function identityFlags(
  world: World,
  host: Host,
  cluster: { readonly hosts: readonly Host[]; readonly token: string | undefined },
): string[] {
  return argumentsOf({
    name: host.name,
    'initial-cluster': world.initialCluster(cluster.hosts),
    'initial-advertise-peer-urls': world.peerUrlOf(host),
    'initial-cluster-token': cluster.token,
  });
}

/** Makes the commands of one restore. After each, its member must serve `data`. */
export function restoration(world: World, recipes?: ReadonlyMap<Host, readonly Action[]>) {
  let origin = world.newOrigin('restore');
  return (host: Host, args: readonly string[], data: () => Data): Command => {
    const onSuccess = (): void => {
      // The same commands begin another history once the previous one has run and been stopped.
      const isRunning = world.hosts.some((one) => one.isRunning && one.directory.origin === origin);
      if (world.origin === origin && !isRunning) origin = world.newOrigin('restore');
      if (recipes) world.recipes.set(origin, recipes);
      const restored = data();
      const shared = [...(origin.keeps ?? restored)].filter(([k, v]) => restored.get(k) === v);
      origin.keeps = new Map(shared);
      host.directory = { origin, data: restored };
    };
    return etcdutl(host, args, { onSuccess });
  };
}

/** The directories that `host` moved aside last, as a source of `etcdutl recover`. */
export function movedSource({ directories, aside }: Host): string {
  return directories.map((path) => `${path}${aside?.suffix ?? ''}`).join();
}

/** The new cluster must serve what the member had before it was moved aside. */
export function recovery(world: World, host: Host, args: () => string[]): Action {
  const { data } = host.directory;
  const command = restoration(world)(host, [], () => data);
  const onSuccess = (stdout: string, exitCode: number): void => {
    if (!/The backup continues|they add a timeline|already recovered/.test(stdout))
      renewBackupUrl(world);
    command.onSuccess(stdout, exitCode);
  };
  return { ...command, args, onSuccess };
}

/** Repeats the current restore on all members, without its mistakes. */
export function restoreAgain(world: World): Action[] | undefined {
  const steps = [...(world.recipes.get(world.origin)?.values() ?? [])].flat();
  if (steps.length === 0) return undefined;
  const isStart = ({ kind }: Action): boolean => kind === 'start';
  return [
    ...world.roster.map(stop),
    ...steps.filter((step) => !isStart(step)),
    ...steps.filter(isStart),
  ];
}

/** A cluster with new IDs needs a new archive after `snapshot restore`. */
export function renewBackupUrl(world: World): void {
  if (world.sharedFlags['backup-url'] === undefined) return;
  const url = `${world.site.backupUrl}/cluster${world.next()}`;
  world.sharedFlags = { ...world.sharedFlags, 'backup-url': url };
}

export function backupFlag(world: World, { release }: Host): Flags {
  return { 'backup-url': release === 'go' ? undefined : world.sharedFlags['backup-url'] };
}

/** DISK_DAMAGE.md, "Salvage a snapshot". `command` ends with the name of the snapshot. */
export function salvage(world: World, host: Host, command: readonly string[]): Action[] {
  const file = `salvaged${world.next()}.db`;
  // Only a report of a loss is consent to one.
  const onSuccess = (_: string, exitCode: number): void => {
    // No client wrote a damaged value, and salvage may find the right one in the WAL.
    const written = [...host.directory.data].filter(
      ([, value]) => !world.acceptedValues.has(value),
    );
    host.snapshotData = new Map(exitCode === 0 ? written : []);
  };
  const identity = identityFlags(world, host, { hosts: [host], token: `salvaged-${world.next()}` });
  const restore = ['snapshot', 'restore', file, ...host.place, ...identity];
  const edit = (): Flags => {
    renewBackupUrl(world);
    return { ...USUAL_FLAGS, ...backupFlag(world, host) };
  };
  return [
    etcdutl(host, [...command.slice(0, -1), file], { accepts: [2, 3], onSuccess }),
    ...world.roster.map(stop),
    moveAside(host),
    restoration(world)(host, restore, () => host.snapshotData),
    start(host, { edit }),
  ];
}
