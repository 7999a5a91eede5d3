// Replays a WAL that reaches back to the cluster's creation, and lists where the database differs.
//
// Neither side is trusted here. Checksums may have been taken after the damage, and the member that wrote
// the database may have applied an entry differently.

import { bytesEqual, latin1 } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import type { DiskFile, Host } from '../../host/host.js';
import type { Backend } from '../../storage/backend/backend.js';
import { decodeUser, encodeUser } from '../../wire/gen/authpb.js';
import { decodeLease } from '../../wire/gen/leasepb.js';
import { blockingFile } from './blocking-file.js';
import { keyText } from './damage.js';
import type { DirectorySurvey } from './directory-survey.js';
import type { KeyHistory } from './key-history.js';
import type { KeyAt } from './log-alignment.js';
import { applyEntries, createDatabase, recordsFrom } from './new-database.js';
import type { RootSurvey } from './root-survey.js';
import { comparePositions, keyOf, type StoredRecord } from './stored-records.js';

/** Differences in which neither side is proven right. */
export interface Disagreement {
  /** Whether the replay had the database's revision, as far as that is known. */
  readonly hasSameRevision: boolean;
  /** Records that differ, or that one side lacks although it has not lost that revision. */
  readonly disputed: readonly KeyAt[];
  /** Names leases, users, roles, alarms and settings. */
  readonly settings: readonly string[];
}

export interface Trial extends Disagreement {
  /** The keys were compared after this entry. */
  readonly index: number;
  /** Whether the replay rejected an entry that an older etcd may have applied. */
  readonly hasRejections: boolean;
  /** Stored records with a key and value that no entry has, so that no version has written them. */
  readonly wrong: readonly KeyAt[];
  /** The replayed records whose stored counterparts have another key. */
  readonly renamed: readonly KeyAt[];
}

/** `history` has made a pass. `open` opens a scratch file. */
export async function tryReplay(
  { host, log, progress }: DirectorySurvey,
  history: KeyHistory,
  unlogged: readonly KeyAt[],
  open: () => DiskFile,
): Promise<Trial> {
  const { survey, gaps, lastRevision } = history;
  const passwords = new PlainPasswords(host);
  const scratch = (): DiskFile => blockingFile(open(), host.timers);
  const database = await createDatabase(passwords.host, scratch, {
    buckets: new Map(),
    records: [],
  });
  let [applied, hasRejections] = [0, false];
  const applyUpTo = async (to: number): Promise<void> => {
    progress('comparing with a replay of the WAL', applied, log.lastIndex);
    await applyEntries(database, log.entries({ from: applied + 1, to }), () => {
      hasRejections = true;
    });
    applied = Math.max(applied, Math.min(to, log.lastIndex));
  };
  try {
    const { backend, store } = database.state;
    const end = Math.max(lastRevision, survey.compactRevision, gaps.at(-1)?.to ?? 0);
    const isEndKnown = Number.isFinite(end);
    const revision = isEndKnown ? end : lastRevision;
    if (isEndKnown) await applyUpTo(survey.index ?? 0);
    // The stored index may be wrong. An entry adds at most one revision.
    while (database.revision < revision && applied < log.lastIndex)
      await applyUpTo(applied + revision - database.revision);
    const [index, hasSameRevision] = [applied, database.revision === revision];
    const compacted = Math.max(survey.compactRevision, store.compactRevision);
    const { changed, unmatched, renamed } = compareRecords(
      history,
      recordsFrom(backend, 0),
      compacted,
    );
    const positions = new Set(unlogged.map(positionText));
    const isWrong = (record: KeyAt): boolean => positions.has(positionText(record));
    const disputed = [...changed.filter((record) => !isWrong(record)), ...unmatched];
    await applyUpTo(survey.index ?? 0);
    const before = await differingSettings(survey, backend, passwords);
    // etcd 3.4 does not store the index of an entry that changes only leases or alarms.
    await applyUpTo(log.lastIndex);
    const after = await differingSettings(survey, backend, passwords);
    const settings = before.filter((name) => after.includes(name));
    return {
      index,
      hasSameRevision,
      hasRejections,
      wrong: changed.filter(isWrong),
      renamed,
      disputed,
      settings,
    };
  } finally {
    database.abandon();
  }
}

/** Damage to a record's key affects two keys: the stored one, and the one that the WAL has there. */
export function keysOfRecords(records: readonly KeyAt[], trial: Trial | undefined): string[] {
  const positions = new Set(records.map(positionText));
  const logged = trial?.renamed.filter((record) => positions.has(positionText(record))) ?? [];
  return [...records, ...logged].map(({ key }) => key);
}

interface Version extends KeyAt {
  readonly crc: number;
}

function compareRecords(
  history: KeyHistory,
  replayedRecords: Iterable<StoredRecord>,
  compacted: number,
): Record<'changed' | 'unmatched' | 'renamed', KeyAt[]> {
  const stored = readableVersions(history.records('comparing with the replay'), compacted);
  const replayed = readableVersions(replayedRecords, compacted);
  const changed: KeyAt[] = [];
  const unmatched: KeyAt[] = [];
  const storedKeys = new Map([...stored.values()].map((own) => [positionText(own), own.key]));
  const renamed = [...replayed.values()].filter(
    (other) => (storedKeys.get(positionText(other)) ?? other.key) !== other.key,
  );
  // A compacted record may be hidden, or was removed, by one in any later gap up to the compaction.
  const isExplained = ({ main }: KeyAt): boolean =>
    history.gaps.some(({ from, to }) => main <= to && from <= Math.max(main, compacted));
  for (const [name, own] of stored) {
    const other = replayed.get(name);
    if (other !== undefined && comparePositions(own, other) === 0) {
      replayed.delete(name);
      if (own.crc !== other.crc) changed.push(own);
    } else if (own.main > compacted || !isExplained(own)) unmatched.push(own);
  }
  // Damage to the key of a compacted record gives its two versions different names.
  const spare = new Map([...replayed.values()].map((each) => [positionText(each), each]));
  const isRenamed = (own: KeyAt): boolean => spare.delete(positionText(own));
  const absent = unmatched.filter((own) => !(isRenamed(own) && changed.push(own)));
  const missing = [...spare.values()].filter((version) => !isExplained(version));
  return { changed, renamed, unmatched: [...absent, ...missing] };
}

/** What a client can read: versions differ in the compacted records that they have yet to remove. */
function readableVersions(
  records: Iterable<StoredRecord>,
  compacted: number,
): Map<string, Version> {
  const versions = new Map<string, Version>();
  for (const { main, sub, isTombstone, bytes } of records) {
    const version = { main, sub, key: keyOf(bytes), crc: crc32c(0, bytes) | 0 };
    if (main > compacted) versions.set(positionText(version), version);
    else if (isTombstone) versions.delete(`/${version.key}`);
    else versions.set(`/${version.key}`, version);
  }
  return versions;
}

function positionText({ main, sub }: KeyAt): string {
  return `${main}.${sub}`;
}

const COMPARED_BUCKETS = ['lease', 'alarm', 'auth', 'authUsers', 'authRoles'] as const;

async function differingSettings(
  { buckets, incompleteBuckets }: RootSurvey,
  backend: Backend,
  passwords: PlainPasswords,
): Promise<string[]> {
  const names: string[] = [];
  for (const bucket of COMPARED_BUCKETS) {
    const replayed = new Map<string, Uint8Array>();
    backend.scan(bucket, '', undefined, (key, value) => !!replayed.set(key, new Uint8Array(value)));
    const stored = buckets.get(bucket) ?? new Map<string, Uint8Array>();
    const keys = new Set([
      ...stored.keys(),
      ...(incompleteBuckets.has(bucket) ? [] : replayed.keys()),
    ]);
    // Versions count it differently, and it only invalidates tokens.
    if (bucket === 'auth') keys.delete('authRevision');
    for (const key of keys) {
      const [own, other] = [stored.get(key), replayed.get(key)];
      if (!(own && other && (await isSameSetting(bucket, { own, other }, passwords))))
        names.push(`${keyText(key)} in bucket ${bucket}`);
    }
  }
  return names;
}

async function isSameSetting(
  bucket: string,
  { own, other }: Record<'own' | 'other', Uint8Array>,
  passwords: PlainPasswords,
): Promise<boolean> {
  if (bucket === 'lease') {
    // Whether a member stores the remaining TTL depends on its version and flags.
    const [a, b] = [decodeLease(own), decodeLease(other)];
    return a.id === b.id && a.ttl === b.ttl;
  }
  if (bucket !== 'authUsers') return bytesEqual(own, other);
  const [a, b] = [decodeUser(own), decodeUser(other)];
  const isSameUser = bytesEqual(encodeUser({ ...a, password: b.password }), other);
  return isSameUser && passwords.matches(latin1(a.password), latin1(b.password));
}

/** etcd 3.4 logs plaintext passwords, and each member salts them itself. The trial stores placeholders. */
class PlainPasswords {
  readonly host: Host;
  private readonly byPlaceholder = new Map<string, string>();

  constructor(host: Host) {
    const hash: Host['passwords']['hash'] = (password, _cost, done) => {
      const placeholder = `#${this.byPlaceholder.size}`;
      this.byPlaceholder.set(placeholder, password);
      host.timers.after(0, () => done(placeholder));
    };
    this.host = { ...host, passwords: { ...host.passwords, hash } };
  }

  matches(storedHash: string, replayedHash: string): boolean | Promise<boolean> {
    const password = this.byPlaceholder.get(replayedHash);
    if (password === undefined) return storedHash === replayedHash;
    return new Promise((resolve) =>
      this.host.passwords.compare(password, storedHash, (isRight) => resolve(isRight === true)),
    );
  }
}
