// Writes salvaged records to a new database, and applies entries to it with the server's apply loop.

import { EMPTY_BYTES } from '../../base/bytes.js';
import { NEW_PAGE_BYTES } from '../../base/limits.js';
import { silentLogger as logger } from '../../base/log.js';
import { MEMBER_DEFAULTS } from '../../config/member-options.js';
import type { DiskFile, Host } from '../../host/host.js';
import { BackupError } from '../../host/object-store.js';
import { DatabaseCopy } from '../../backup/database-copy.js';
import type { ChangeRecord } from '../../storage/archive/records.js';
import { type Backend, BUCKETS } from '../../storage/backend/backend.js';
import { openBackend } from '../../storage/backend/backend-open.js';
import { newFileImage } from '../../storage/bolt/page.js';
import { encodeRevision } from '../../storage/revision-key.js';
import { compactionRevision } from '../../storage/schema.js';
import type { Entry } from '../../wire/gen/raftpb.js';
import { OfflineState } from '../offline-state.js';
import type { OnProgress } from './damage.js';
import { requestOf } from './logged-requests.js';
import type { StoredRecord } from './stored-records.js';
import { mayDependOnVersion, mayHaveSucceeded } from './version-differences.js';

const BATCH_BYTES = 4 * 1_048_576;
const CACHE_BYTES = 1_048_576;
const ENTRY_OVERHEAD_BYTES = 256;
const PAGE_RECORDS = 32;

/** A restore replaces the membership. */
export const SALVAGED_BUCKETS = BUCKETS.filter((name) => !/^(key|members)/.test(name));

export interface Content {
  readonly buckets: ReadonlyMap<string, ReadonlyMap<string, Uint8Array>>;
  readonly records: Iterable<StoredRecord>;
  /** Marks the history as compacted, without which a database with missing revisions is refused. */
  readonly compaction?: {
    readonly key: 'scheduledCompactRev' | 'finishedCompactRev';
    readonly revision: number;
  };
}

/** `open` opens the same file each time, whose content is replaced. Nothing is synced. */
export async function createDatabase(
  host: Host,
  open: () => DiskFile,
  content: Content,
  progress?: OnProgress,
): Promise<OfflineState> {
  const revision = await write(host, open(), content);
  progress?.('indexing');
  const file = open();
  const point = { index: 0, mark: '', revision, timeMs: 0 };
  const base = { name: 'the salvaged data', sizeBytes: CACHE_BYTES, ...point };
  const { heartbeatIntervalMs, electionTimeoutMs } = MEMBER_DEFAULTS;
  const settings = { heartbeatIntervalMs, electionTimeoutMs };
  const database = new OfflineState(new DatabaseCopy(host, file, base, settings));
  try {
    await database.open();
    return database;
  } catch (error) {
    database.abandon();
    throw error;
  }
}

/** `onRejected` receives each entry that has no effect here, but may have had one in an older etcd. */
export async function applyEntries(
  database: OfflineState,
  entries: Iterable<Entry>,
  onRejected: (entry: Entry) => void,
): Promise<void> {
  const { state } = database;
  const changesCount = (): number => database.revision + state.auth.revision;
  let batch: ChangeRecord[] = [];
  let sizeBytes = 0;
  const flush = async (): Promise<void> => {
    if (batch.length > 0) await database.apply(batch);
    batch = [];
    sizeBytes = 0;
  };
  for (const entry of entries) {
    const { type, term, data = EMPTY_BYTES } = entry;
    const request = requestOf(entry);
    const isObserved = mayDependOnVersion(request);
    if (isObserved || sizeBytes >= BATCH_BYTES) await flush();
    // A restore replaces the membership, so no limit on learners matters either.
    batch.push({ term, data: type ? EMPTY_BYTES : data, revision: 0, timeMs: 0 });
    sizeBytes += data.length + ENTRY_OVERHEAD_BYTES;
    if (!isObserved) continue;
    const earlierCount = changesCount();
    await flush();
    if (changesCount() === earlierCount && mayHaveSucceeded(state, request)) onRejected(entry);
  }
  await flush();
}

/** Copies the records from a revision on, a few at a time. */
export function* recordsFrom(backend: Backend, revision: number): Generator<StoredRecord> {
  for (let from = { main: revision, sub: 0 }; ; ) {
    const records: StoredRecord[] = [];
    backend.scanRevisions(
      from,
      undefined,
      (main, sub, isTombstone, value) =>
        records.push({ main, sub, isTombstone, bytes: new Uint8Array(value) }) < PAGE_RECORDS,
    );
    const last = records.at(-1);
    if (last === undefined) return;
    yield* records;
    from = { main: last.main, sub: last.sub + 1 };
  }
}

/** Returns the revision of the database. */
function write(host: Host, file: DiskFile, content: Content): Promise<number> {
  file.truncateNow(0);
  file.writeNow(newFileImage(NEW_PAGE_BYTES), 0);
  const options = { path: file.path, file, logger, cacheBytes: CACHE_BYTES, unsafeNoSync: true };
  return new Promise((resolve, onFatal) =>
    openBackend(host, { ...options, onFatal }, {}, (refusal, backend) => {
      if (backend === undefined) onFatal(new BackupError(refusal?.message ?? ''));
      else fill(backend, content).then(resolve, onFatal);
    }),
  );
}

async function fill(backend: Backend, { buckets, records, compaction }: Content): Promise<number> {
  for (const bucket of SALVAGED_BUCKETS)
    for (const [key, value] of buckets.get(bucket) ?? []) backend.put(bucket, key, value);
  let revision = 1;
  for (const { main, sub, isTombstone, bytes } of records) {
    backend.putRevision(main, sub, isTombstone, bytes);
    revision = main;
    if (backend.openBatchBytes() >= BATCH_BYTES)
      await new Promise<void>((done) => backend.commit(done));
  }
  for (const key of ['scheduledCompactRev', 'finishedCompactRev'] as const) {
    if (compaction?.key === key && compaction.revision > (compactionRevision(backend, key) ?? 0))
      backend.put('meta', key, encodeRevision(compaction.revision));
    revision = Math.max(revision, compactionRevision(backend, key) ?? 0);
  }
  await new Promise<void>((done) => backend.close(done));
  return revision;
}
