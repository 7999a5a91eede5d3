// What etcd keeps in bucket `meta` besides indexes, and which databases we may touch.
//
//   storageVersion   text `3.7.0` (3.6 and later; the patch is always 0)
//   confState        JSON {"voters":[…],"auto_leave":false}; informational, never read
//   scheduledCompactRev, finishedCompactRev   the last compaction that was begun, and ended
//
// A database without storageVersion is of 3.5 or older, or empty: all the same to us. The way from
// one 3.x to another is to set the key, one minor version after the other; a newer database or one
// of another major version is refused at start, unchanged.
// Source: etcd server/storage/schema/{schema,migration,membership}.go.

import { fromLatin1, latin1, readU64BigEndian } from '../base/bytes.js';
import type { Revision } from '../base/units.js';
import {
  parseVersion,
  SERVER_VERSION,
  type SemanticVersion,
  versionText,
} from '../base/version.js';
import type { Backend } from './backend/backend.js';
import { DamagedFile } from './bolt/page.js';
import { isRevision } from './revision-key.js';

/** What a database without the key is taken for: 3.6 introduced it. */
const WITHOUT_VERSION: SemanticVersion = { major: 3, minor: 5, patch: 0 };
const VERSION_KEY = 'storageVersion';

export function storageVersion(backend: Pick<Backend, 'get'>): SemanticVersion {
  const stored = backend.get('meta', VERSION_KEY);
  const version = stored === undefined ? undefined : parseVersion(latin1(stored));
  return version ?? WITHOUT_VERSION;
}

/** undefined: there was none. Throws DamagedFile, which a member's boot has ruled out. */
export function compactionRevision(
  backend: Pick<Backend, 'get'>,
  key: 'finishedCompactRev' | 'scheduledCompactRev',
): Revision | undefined {
  const value = backend.get('meta', key);
  if (value === undefined) return undefined;
  if (isRevision(value, 0, value.length)) return readU64BigEndian(value, 0);
  throw new DamagedFile(`${key} in bucket meta is not a valid revision`);
}

/** Why this database is not ours to touch, in one line; undefined if it is. */
export function schemaRefusal(backend: Pick<Backend, 'get'>): string | undefined {
  return migrationRefusal(storageVersion(backend), SERVER_VERSION);
}

/** Why there is no way from one version of the schema to another; undefined: there is. */
export function migrationRefusal(from: SemanticVersion, to: SemanticVersion): string | undefined {
  if (from.major !== to.major) return 'changing major storage version is not supported';
  if (Math.max(from.minor, to.minor) <= SERVER_VERSION.minor) return undefined;
  // The first one on the way that we do not know.
  const minor = Math.max(from.minor, SERVER_VERSION.minor + 1);
  return `version "${versionText({ major: from.major, minor, patch: 0 })}" is not supported`;
}

/**
 * Brings the database to `wanted`; `written` is told of each step. Below 3.6 there is nothing to
 * write down, and 3.5 is the oldest that can be told.
 */
export function migrateStorage(
  backend: Pick<Backend, 'get' | 'put' | 'delete'>,
  wanted: SemanticVersion,
  written: (version: SemanticVersion) => void,
): void {
  const { major, minor: from } = storageVersion(backend);
  const to = Math.max(wanted.minor, WITHOUT_VERSION.minor);
  const step = to < from ? -1 : 1;
  for (let minor = from; minor !== to; ) {
    minor += step;
    const version = { major, minor, patch: 0 };
    if (minor === WITHOUT_VERSION.minor) backend.delete('meta', VERSION_KEY);
    else backend.put('meta', VERSION_KEY, fromLatin1(versionText(version)));
    written(version);
  }
}

export interface StoredConfState {
  readonly voters: readonly bigint[];
  readonly learners: readonly bigint[];
  readonly votersOutgoing: readonly bigint[];
  readonly learnersNext: readonly bigint[];
  readonly autoLeave: boolean;
}

/** Go's JSON of raftpb.ConfState: empty lists are left out, auto_leave never. */
export function encodeConfState(state: StoredConfState): Uint8Array {
  const parts: string[] = [];
  const add = (name: string, ids: readonly bigint[]): void => {
    if (ids.length > 0) parts.push(`"${name}":[${ids.join(',')}]`);
  };
  add('voters', state.voters);
  add('learners', state.learners);
  add('voters_outgoing', state.votersOutgoing);
  add('learners_next', state.learnersNext);
  parts.push(`"auto_leave":${state.autoLeave}`);
  return fromLatin1(`{${parts.join(',')}}`);
}
