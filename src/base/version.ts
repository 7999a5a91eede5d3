// Semantic versions as etcd uses them: what this program is, what the cluster agreed on, what the
// storage holds. Only major and minor decide compatibility; texts always carry a patch. They lie
// this low because storage, cluster and server compare the same three.
// Source: etcd api/version, server/etcdserver/version.

export interface SemanticVersion {
  readonly major: number;
  readonly minor: number;
  readonly patch: number;
}

/** The etcd version that this program is compatible with, and tells clients. */
export const SERVER_VERSION: SemanticVersion = { major: 3, minor: 7, patch: 5 };
/** Older members panic on the log entries of this version. */
export const MIN_PEER_VERSION: SemanticVersion = { major: 3, minor: 5, patch: 0 };

/** The release of etcd-ts. A test keeps it equal to the version in package.json. */
export const RELEASE = '2.0.0';

/** undefined: not `X.Y.Z` (a pre-release suffix is dropped). */
export function parseVersion(text: string): SemanticVersion | undefined {
  const match = /^(\d{1,9})\.(\d{1,9})\.(\d{1,9})(?:[-+].*)?$/.exec(text);
  if (match === null) return undefined;
  return { major: Number(match[1]), minor: Number(match[2]), patch: Number(match[3]) };
}

/** `X.Y` or `X.Y.Z` as `X.Y.0`: what a cluster may be asked to go to. */
export function parseTarget(text: string): SemanticVersion | undefined {
  const version = parseVersion(text) ?? parseVersion(`${text}.0`);
  return version === undefined ? undefined : minorOnly(version);
}

export function versionText(version: SemanticVersion): string {
  return `${version.major}.${version.minor}.${version.patch}`;
}

export function minorText({ major, minor }: SemanticVersion): string {
  return `${major}.${minor}`;
}

/** `X.Y.0`: the form of cluster and storage versions. */
export function minorOnly(version: SemanticVersion): SemanticVersion {
  return { major: version.major, minor: version.minor, patch: 0 };
}

/** Negative: `a` is older than `b`. */
export function compareVersions(a: SemanticVersion, b: SemanticVersion): number {
  return a.major - b.major || a.minor - b.minor || a.patch - b.patch;
}
