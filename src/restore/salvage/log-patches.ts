// Rebuilds lost or suspect revisions from a WAL that does not reach back to the cluster's creation.
//
// The entries between two anchors are applied to a database in memory, which has the keys that they touch
// as of the first anchor. Leases and permissions of that time are unknown. So the result counts only if it
// ends at the second anchor's revision, and equals every surviving record byte for byte.

import { bytesEqual, u64BigEndian } from '../../base/bytes.js';
import type { Host } from '../../host/host.js';
import { MemoryDisk } from '../../host/memory/memory-disk.js';
import { recordKey } from '../../lease/lessor.js';
import { encodeLease } from '../../wire/gen/leasepb.js';
import type { Entry } from '../../wire/gen/raftpb.js';
import type { KeyHistory } from './key-history.js';
import type { Anchor } from './log-alignment.js';
import { changesAccess, operationsOf, requestOf } from './logged-requests.js';
import { applyEntries, type Content, createDatabase, recordsFrom } from './new-database.js';
import type { RootSurvey } from './root-survey.js';
import { fieldsOf, keyOf, type Position, type StoredRecord } from './stored-records.js';
import type { Span, SurvivingLog } from './surviving-log.js';

const WINDOWS_MAX = 256;
/** For the entries of all windows, and again for the records that they touch. */
const KEPT_BYTES_MAX = 64 * 1_048_576;
const ITEM_OVERHEAD_BYTES = 256;

/** All records of these revisions. If `to` is infinite, no later record has confirmed them. */
export interface Patch extends Span {
  readonly records: readonly StoredRecord[];
}

export interface PatchSources {
  readonly host: Host;
  readonly history: KeyHistory;
  readonly log: SurvivingLog;
  readonly anchors: readonly Anchor[];
  /** Stored records that may be wrong. */
  readonly suspects: readonly Position[];
}

interface Window extends Span {
  readonly indexes: Span;
  readonly entries: Entry[];
}

export async function findPatches(sources: PatchSources): Promise<Patch[]> {
  const touched = new TouchedKeys();
  const windows = windowsOf(sources).filter((window) => touched.load(window, sources.log));
  const patches: Patch[] = [];
  const records = sources.history.records('rebuilding revisions from the WAL');
  let next = windows.length > 0 ? records.next().value : undefined;
  for (const window of windows) {
    for (; next?.main < window.from; next = records.next().value) touched.update(next);
    const survivors: StoredRecord[] = [];
    for (; next?.main <= window.to; next = records.next().value) survivors.push(next);
    if (touched.recordsBytes > KEPT_BYTES_MAX) break;
    const rebuilt = await rebuild(sources, window, { before: touched.records(), survivors });
    if (rebuilt !== undefined) patches.push({ from: window.from, to: window.to, records: rebuilt });
    for (const record of rebuilt ?? survivors) touched.update(record);
  }
  return patches;
}

export function* patched(
  records: Iterable<StoredRecord>,
  patches: readonly Patch[],
): Generator<StoredRecord> {
  let at = 0;
  for (const record of records) {
    while (at < patches.length && patches[at].to < record.main) yield* patches[at++].records;
    if (at === patches.length || record.main < patches[at].from) yield record;
  }
  for (const patch of patches.slice(at)) yield* patch.records;
}

function windowsOf({ history, anchors, suspects, log }: PatchSources): Window[] {
  const { gaps, survey, lastRevision } = history;
  const { compactRevision, index = 0 } = survey;
  const usable = anchors.filter(({ revision }) => revision > compactRevision);
  const end = { revision: Math.max(lastRevision, gaps.at(-1)?.to ?? 0), index };
  const wanted = [...gaps, ...suspects.map(({ main }) => ({ from: main, to: main }))];
  const windows: Window[] = [];
  for (const { from, to } of wanted.sort((a, b) => a.from - b.from).slice(-WINDOWS_MAX)) {
    const first = usable.findLast(({ revision }) => revision <= from);
    const last = usable.find(({ revision }) => revision > to) ?? end;
    if (first === undefined) continue;
    const merged = (windows.at(-1)?.to ?? 0) >= first.revision ? windows.pop() : undefined;
    const indexes = { from: merged?.indexes.from ?? first.index, to: last.index };
    windows.push({ from: merged?.from ?? first.revision, to: last.revision, indexes, entries: [] });
  }
  // An entry adds at most one revision.
  const isPossible = ({ from, to, indexes }: Window): boolean =>
    Math.min(to, lastRevision) - from <= indexes.to - indexes.from;
  return windows.filter((each) => isPossible(each) && log.missing(each.indexes).length === 0);
}

/** The newest record of each key that the entries of the windows read or write. */
class TouchedKeys {
  recordsBytes = 0;
  private entriesBytes = 0;
  private readonly keys = new Set<string>();
  private readonly ranges: { readonly key: string; readonly rangeEnd: string }[] = [];
  private readonly leases = new Set<bigint>();
  private readonly newest = new Map<string, StoredRecord>();

  /** Reads the entries into `window`. Returns false if it cannot be replayed. */
  load(window: Window, log: SurvivingLog): boolean {
    for (const entry of log.entries(window.indexes)) {
      this.entriesBytes += (entry.data?.length ?? 0) + ITEM_OVERHEAD_BYTES;
      const request = requestOf(entry);
      if (this.entriesBytes > KEPT_BYTES_MAX) return false;
      if (changesAccess(request) && !Number.isFinite(window.to)) return false;
      const { put, deleteRange, txn, leaseGrant, leaseRevoke } = request;
      if (put || deleteRange || txn || leaseGrant || leaseRevoke) window.entries.push(entry);
      if (leaseRevoke?.id) this.leases.add(leaseRevoke.id);
      const { puts, deletes, compares } = operationsOf(request);
      for (const { key } of puts) this.keys.add(key);
      for (const { key, rangeEnd } of [...deletes, ...compares]) {
        if (rangeEnd) this.ranges.push({ key, rangeEnd });
        else this.keys.add(key);
      }
    }
    return true;
  }

  update(record: StoredRecord): void {
    if (this.recordsBytes > KEPT_BYTES_MAX || record.bytes.length === 0) return;
    const fields = fieldsOf(record.bytes);
    const key = keyOf(record.bytes, fields);
    const previous = this.newest.get(key);
    if (previous) this.recordsBytes -= previous.bytes.length + ITEM_OVERHEAD_BYTES;
    this.newest.delete(key);
    if (record.isTombstone || !(this.leases.has(fields.lease) || this.has(key))) return;
    this.newest.set(key, { ...record, bytes: record.bytes.slice() });
    this.recordsBytes += record.bytes.length + ITEM_OVERHEAD_BYTES;
  }

  /** In revision order. */
  records(): StoredRecord[] {
    return [...this.newest.values()];
  }

  private has(name: string): boolean {
    if (this.keys.has(name)) return true;
    return this.ranges.some(
      ({ key, rangeEnd }) => name >= key && (rangeEnd === '\0' || name < rangeEnd),
    );
  }
}

async function rebuild(
  { host, history, suspects }: PatchSources,
  window: Window,
  { before, survivors }: Record<'before' | 'survivors', readonly StoredRecord[]>,
): Promise<StoredRecord[] | undefined> {
  const nameOf = ({ main, sub }: Position): string => `${main}.${sub}`;
  const excused = new Set(suspects.map(nameOf));
  const isClosed = Number.isFinite(window.to);
  for (const buckets of [accessOf(history.survey), ...(isClosed ? [new Map()] : [])]) {
    const records = await replay(host, window, { buckets, records: before }, history.survey);
    const byName = new Map(records.map((record) => [nameOf(record), record.bytes]));
    const isReproduced = (record: StoredRecord): boolean => {
      const bytes = byName.get(nameOf(record));
      if (bytes === undefined) return false;
      if (excused.has(nameOf(record))) return bytes.length === record.bytes.length;
      return bytesEqual(bytes, record.bytes);
    };
    const lastRevision = records.at(-1)?.main ?? 0;
    const endsRight = isClosed
      ? lastRevision === window.to
      : lastRevision >= (history.gaps.at(-1)?.from ?? 0);
    if (endsRight && survivors.every(isReproduced)) return records;
  }
  return undefined;
}

/** The last permissions and alarms, at an auth revision that no entry is older than. */
function accessOf({ buckets }: RootSurvey): Content['buckets'] {
  const access = new Map([...buckets].filter(([name]) => /^(auth|alarm)/.test(name)));
  return access.set('auth', new Map(access.get('auth')).set('authRevision', u64BigEndian(1)));
}

/** Returns nothing if an older etcd may have written more, and no later record could show it. */
async function replay(
  host: Host,
  window: Window,
  content: Content,
  survey: RootSurvey,
): Promise<StoredRecord[]> {
  const disk = new MemoryDisk(host.timers);
  const database = await createDatabase(host, () => disk.open('/db', { mode: 'create' }), {
    records: content.records,
    buckets: new Map(content.buckets).set('lease', leasesBefore(window, survey)),
    compaction: { key: 'finishedCompactRev', revision: window.from - 1 },
  });
  try {
    let isCertain = true;
    await applyEntries(database, window.entries, () => {
      isCertain = Number.isFinite(window.to);
    });
    return isCertain ? [...recordsFrom(database.state.backend, window.from)] : [];
  } finally {
    database.abandon();
  }
}

/** Assumes that a lease existed if the window uses it without granting it first. */
function leasesBefore({ entries, to }: Window, { buckets }: RootSurvey): Map<string, Uint8Array> {
  const leases = new Map<string, Uint8Array>();
  const granted = new Set([0n]);
  const assume = (id: bigint): void => {
    if (!granted.has(id)) leases.set(recordKey(id), encodeLease({ id, ttl: 1, remainingTtl: 0 }));
  };
  for (const request of entries.map(requestOf)) {
    if (request.leaseGrant) granted.add(request.leaseGrant.id);
    if (request.leaseRevoke) assume(request.leaseRevoke.id);
    // An open window ends where the stored leases are current.
    for (const { lease } of operationsOf(request).puts)
      if (Number.isFinite(to) || buckets.get('lease')?.has(recordKey(lease))) assume(lease);
  }
  return leases;
}
