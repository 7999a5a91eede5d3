// member/origin records the state that a restored member began with, and which peers began with the same.
//
// Raft cannot detect a difference, because every restore writes the same log. The file is written at the
// first start, whichever program made the restore. Go etcd and earlier releases ignore it.

import type { Logger } from '../../base/log.js';
import type { Revision } from '../../base/units.js';
import { type Disk, DiskError } from '../../host/host.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import { readSmallFile, replaceSmallFile } from '../../storage/small-file.js';

export interface Fingerprint {
  readonly revision: Revision;
  /** Of the current keys, leases, users, roles and alarms. */
  readonly digest: string;
  /** HashKV, for peers that report nothing else. Undefined without keys, where it is not reliable. */
  readonly hash?: number | undefined;
  readonly compactRevision: Revision;
}

/** Not compared yet, or found different. No message is exchanged with it. */
export const BLOCKED = 'blocked';
/** Its revision may be the result of later writes, which shows once this member has applied them. */
export const PROVISIONAL = 'provisional';
/** An accepted peer that has an origin is recorded with its `nonce` instead. */
export const ACCEPTED = 'accepted';
const STATES: readonly string[] = [BLOCKED, PROVISIONAL, ACCEPTED];

export interface Origin extends Fingerprint {
  /** Distinguishes two restores of one snapshot. */
  readonly nonce: string;
  /** By hexadecimal member ID. */
  readonly peers: Record<string, string>;
  /** The nonces that accepted peers had recorded when they already had a leader, by member ID. */
  inherited?: Record<string, string>;
}

/** Which restore of each other member this one has met, directly or through a peer. */
export function noncesOf({
  peers,
  inherited,
}: Pick<Origin, 'peers' | 'inherited'>): Record<string, string> {
  const met = Object.entries(peers).filter(([, state]) => !STATES.includes(state));
  return { ...inherited, ...Object.fromEntries(met) };
}

/** It has exchanged no Raft message, so no peer can know of it. */
export function isUnused({ peers }: Origin): boolean {
  return Object.values(peers).every((state) => state === BLOCKED);
}

export function hasProvisional({ peers }: Origin): boolean {
  return Object.values(peers).includes(PROVISIONAL);
}

/** After two failed reads the file counts as none, and does not prevent the start. */
export function readOrigin(disk: Disk, log: Logger, paths: DataDirPaths): Origin | undefined {
  const path = originPath(paths);
  let error = 'it cannot be parsed';
  for (let attempt = 0; attempt < 2; attempt++) {
    try {
      if (disk.stat(path) === undefined) return undefined;
      const origin = asOrigin(parseJson(readSmallFile(disk, path)));
      if (origin !== undefined) return origin;
    } catch (thrown) {
      if (!(thrown instanceof DiskError)) throw thrown;
      error = thrown.message;
    }
  }
  log.warn('ignored the record of the last restore', { path, error });
  return undefined;
}

/** Names the restored data in the header of Raft requests. */
export function tagOf({ revision, digest }: Fingerprint): string {
  return `${revision}-${digest}`;
}

/** The tag of a member that does not compare its data. Undefined if it may have been restored. */
export function unrestoredTag(disk: Disk, paths: DataDirPaths): string | undefined {
  try {
    return disk.stat(originPath(paths)) === undefined ? 'none' : undefined;
  } catch (error) {
    if (error instanceof DiskError) return undefined;
    throw error;
  }
}

/** Throws DiskError. */
export function writeOrigin(disk: Disk, paths: DataDirPaths, origin: Origin): void {
  replaceSmallFile(disk, originPath(paths), `${JSON.stringify(origin)}\n`);
}

/** An empty object for anything that is not the JSON of one. */
export function parseJson(text: string): Record<string, unknown> {
  try {
    return { ...JSON.parse(text) };
  } catch {
    return {};
  }
}

export function asOrigin(value: unknown): Origin | undefined {
  const fields: Record<string, unknown> = Object(value);
  const { revision, compactRevision, hash = 0, digest, nonce, peers, inherited = {} } = fields;
  const isValid =
    [revision, compactRevision, hash].every(Number.isSafeInteger) &&
    typeof digest === 'string' &&
    typeof nonce === 'string' &&
    [peers, inherited].every(isTextById);
  return isValid ? (value as Origin) : undefined;
}

function isTextById(value: unknown): boolean {
  return (
    typeof value === 'object' &&
    value !== null &&
    Object.entries(value).every(
      ([id, text]) => /^[0-9a-f]{1,16}$/.test(id) && typeof text === 'string',
    )
  );
}

function originPath({ memberDir }: DataDirPaths): string {
  return `${memberDir}/origin`;
}
