// The values that an `stm` retry starts from, and what it can pass on to the next one.

import { type KeyValue as Message, newKeyValue } from '../../wire/gen/mvccpb.js';
import type { KeyValue } from '../calls/key-value.js';

/** Another client can commit only while this one reads, so a longer series would starve it. */
const COMMITS_PER_READ = 4;

/** Values as of one revision, by full key. The application receives only copies of them. */
export interface Known {
  readonly revision: number;
  readonly found: ReadonlyMap<string, Message | undefined>;
  /** The number of commits since they were read from the server. */
  readonly commits: number;
}

interface Commit {
  readonly revision: number;
  /** The keys that the transaction has proved unchanged. */
  readonly compared: Iterable<string>;
  /** A delete has no message. */
  readonly writes: ReadonlyMap<string, { readonly message: Message | undefined }>;
}

export function messageOf(key: string, kv: KeyValue | undefined): Message | undefined {
  if (kv === undefined) return undefined;
  const { value, createRevision, modRevision, version, lease } = kv;
  return newKeyValue({ key, value, createRevision, modRevision, version, lease });
}

/** Values from before the retry's own conflict could predate its call, which breaks linearizability. */
export function isUsable(
  known: Known | undefined,
  keys: readonly string[],
  failedAt: number,
): boolean {
  if (known === undefined || known.revision < failedAt) return false;
  return known.commits < COMMITS_PER_READ && keys.every((key) => known.found.has(key));
}

/** The compared keys as the server has stored them. Any other key may have changed. */
export function afterCommit(known: Known, { revision, compared, writes }: Commit): Known {
  const found = new Map<string, Message | undefined>();
  for (const key of compared) {
    if (!known.found.has(key)) continue;
    const before = known.found.get(key);
    const write = writes.get(key);
    found.set(key, write === undefined ? before : stored(write.message, before, revision));
  }
  return { revision, found, commits: known.commits + 1 };
}

function stored(
  written: Message | undefined,
  before: Message | undefined,
  revision: number,
): Message | undefined {
  if (written === undefined) return undefined;
  const createRevision = before?.createRevision ?? revision;
  const version = (before?.version ?? 0) + 1;
  return newKeyValue({ ...written, createRevision, modRevision: revision, version });
}
