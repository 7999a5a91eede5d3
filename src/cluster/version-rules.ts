// Which version the cluster speaks, from what its members run: the lowest minor version among them,
// but never by itself a lower one than before. Only a downgrade that was asked for takes it back,
// by one minor version. Source: etcd server/etcdserver/version/{monitor,downgrade}.go.

import {
  compareVersions,
  MIN_PEER_VERSION,
  minorOnly,
  type SemanticVersion,
} from '../base/version.js';

/** What a cluster speaks while some member has not said what it runs. */
export const CLUSTER_UNDECIDED: SemanticVersion = { major: 3, minor: 0, patch: 0 };

export interface VersionSituation {
  /** undefined: not set yet. */
  readonly cluster: SemanticVersion | undefined;
  /** Of every member; undefined: it did not answer. */
  readonly servers: readonly (SemanticVersion | undefined)[];
  /** Set while a downgrade is under way. */
  readonly target: SemanticVersion | undefined;
}

/** `refused`: a downgrade that cannot go on, as etcd logs it. undefined: all is as it should be. */
export function nextClusterVersion(
  situation: VersionSituation,
): SemanticVersion | 'refused' | undefined {
  const { cluster, target } = situation;
  const lowest = lowestOf(situation.servers);
  if (cluster === undefined) return lowest ?? CLUSTER_UNDECIDED;
  if (lowest === undefined) return undefined;
  if (target !== undefined) {
    if (compareVersions(target, cluster) === 0) return undefined;
    return isDowngrade(cluster, target) && isDowngrade(lowest, target) ? target : 'refused';
  }
  return lowest.major === cluster.major && lowest.minor > cluster.minor ? lowest : undefined;
}

/** Whether `to` is the minor version before `from`. */
export function isDowngrade(from: SemanticVersion, to: SemanticVersion): boolean {
  return to.major === from.major && to.minor === from.minor - 1;
}

/** Whether every member runs the target: the downgrade is over. */
export function isReached(
  target: SemanticVersion,
  servers: readonly (SemanticVersion | undefined)[],
): boolean {
  return servers.every((server) => server?.major === target.major && server.minor === target.minor);
}

/** undefined: somebody did not answer. */
function lowestOf(servers: readonly (SemanticVersion | undefined)[]): SemanticVersion | undefined {
  let lowest: SemanticVersion | undefined;
  for (const server of servers) {
    if (server === undefined) return undefined;
    if (lowest === undefined || compareVersions(server, lowest) < 0) lowest = server;
  }
  return lowest === undefined ? undefined : minorOnly(lowest);
}

/** Whether no member of a cluster at this version can be running etcd 3.5 or older. */
export function isAtLeast36(cluster: SemanticVersion | undefined): boolean {
  return cluster !== undefined && compareVersions(cluster, { major: 3, minor: 6, patch: 0 }) >= 0;
}

export function isDecided(cluster: SemanticVersion | undefined): boolean {
  return cluster !== undefined && compareVersions(cluster, CLUSTER_UNDECIDED) !== 0;
}

/** Whether a cluster at this version can have members that etcd-ts would crash. */
export function isTooOld(cluster: SemanticVersion): boolean {
  return isDecided(cluster) && compareVersions(cluster, MIN_PEER_VERSION) < 0;
}

export const UPGRADE_PATH =
  'members older than etcd 3.5 crash on the log entries of etcd-ts; first upgrade every member to Go etcd 3.5, ' +
  'one minor version at a time, and wait until /version reports the cluster version 3.5';
