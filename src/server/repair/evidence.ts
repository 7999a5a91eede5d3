// What a damaged data directory still says about its member: who it is, where its peers are, and what it
// knows to be committed. Nothing here writes.

import { EMPTY_BYTES, fromUtf8 } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import { silentLogger } from '../../base/log.js';
import { type MemberRecord, parseMember } from '../../cluster/member-record.js';
import { type Disk, DiskError, type DiskFile, type Host } from '../../host/host.js';
import type { History } from '../../storage/bolt/history-stamp.js';
import { DamagedFile } from '../../storage/bolt/page.js';
import { unreadablePart } from '../../storage/data-damage.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import { readStamps, readStoredHistory } from '../../storage/log-reach.js';
import { readSnapshotFile } from '../../storage/snapshot-file.js';
import { SegmentReader } from '../../storage/wal/wal-reader.js';
import { parseEntry, parseMetadata, parseState, RecordType } from '../../storage/wal/wal-record.js';
import { listSegments } from '../../storage/wal/wal-segments.js';
import type { Metadata } from '../../wire/gen/etcdserverpb.js';
import { decodeConfChange, type Entry, EntryType } from '../../wire/gen/raftpb.js';
import { ProtobufError } from '../../wire/protobuf.js';
import { type Opened, openDatabase } from '../state/open-database.js';
import { v2StoreOf } from '../v2-store/membership-repair.js';
import type { EntryMark, RecordMark } from './protocol.js';

/** Several, because two histories can have an equal entry, such as the empty one of a new leader. */
const ENTRY_MARKS_MAX = 8;
const CACHE_BYTES = 262_144;

export class Evidence {
  identity: Metadata | undefined;
  /** Including former members. */
  readonly members: MemberRecord[] = [];
  readonly records: RecordMark[] = [];
  entries: EntryMark[] = [];
  /** The low 32 bits of the member's ID, from the stamps of the database. */
  readonly logOwners: readonly number[];
  readonly history: History | undefined;
  private readonly host: Host;
  private readonly paths: DataDirPaths;

  /** Throws DiskError, except for unreadable sectors. */
  constructor(host: Host, paths: DataDirPaths) {
    const { disk } = host;
    this.host = host;
    this.paths = paths;
    for (const { name } of listSegments(disk, paths.walDir, silentLogger))
      this.tolerate(() =>
        withFile(disk, `${paths.walDir}/${name}`, (file) => this.readSegment(file)),
      );
    for (const name of disk.stat(paths.snapDir) ? disk.list(paths.snapDir) : [])
      if (/\w\.snap$/.test(name)) this.tolerate(() => this.readSnapshot(name));
    this.logOwners = readStamps(disk, paths).flatMap((stamp) => stamp?.logOwner || []);
    this.history = readStoredHistory(disk, paths);
  }

  /** Adds what the database says, unless it is damaged too. Throws DiskError. */
  readDatabase(done: () => void): { cancel(): void } {
    const { host } = this;
    const path = this.paths.dbPath;
    if (host.disk.stat(path) === undefined) return host.timers.after(0, done);
    const file = host.disk.open(path, { mode: 'read' });
    const options = { path, file, logger: silentLogger, cacheBytes: CACHE_BYTES };
    const rest = { hashSeed: host.random.u32(), onFatal: (): void => undefined };
    return openDatabase(host, { ...options, ...rest }, (_, opened) => {
      if (opened !== undefined) this.tolerate(() => this.readState(opened));
      opened?.backend.abandon();
      done();
    });
  }

  private readState({ backend, records }: Opened): void {
    if (backend.consistentTerm() > 0)
      this.entries.push([backend.consistentIndex(), backend.consistentTerm(), -1]);
    backend.scan('members', '', undefined, (_, value) => {
      this.addMember(value);
      return true;
    });
    const newest = { main: records.newestMain, sub: 0 };
    backend.scanRevisions(newest, undefined, (main, sub, _, value) => {
      this.records.push([main, sub, crc32c(0, value)]);
      return false;
    });
  }

  /** Up to its first bad record. An entry counts once a HardState in the same segment commits it. */
  private readSegment(file: DiskFile): void {
    const reader = new SegmentReader(file, { name: '', crc: 0, isLast: true, keepsViews: false });
    let pending: EntryMark[] = [];
    while (reader.next() === 'record') {
      const { type } = reader.record;
      const data = reader.data();
      const entry = type === RecordType.entry ? parseEntry(data, 0, data.length) : undefined;
      if (entry !== undefined) this.addEntry(pending, entry);
      else if (type === RecordType.metadata) this.identity ??= parseMetadata(data);
      // A received snapshot overrides the entries before it.
      else if (type === RecordType.snapshot) pending = [];
      else if (type === RecordType.state) {
        const commit = parseState(data)?.commit ?? 0;
        const count = Math.max(0, commit - (pending[0]?.[0] ?? 0) + 1);
        this.entries = this.entries.concat(pending.splice(0, count)).slice(-ENTRY_MARKS_MAX);
      }
    }
  }

  private addEntry(pending: EntryMark[], { index, term, type, data }: Entry): void {
    while ((pending.at(-1)?.[0] ?? -1) >= index) pending.pop();
    pending.push([index, term, crc32c(0, data ?? EMPTY_BYTES)]);
    if (type === EntryType.confChange && data) this.addMember(decodeConfChange(data).context);
  }

  private readSnapshot(name: string): void {
    const snapshot = readSnapshotFile(this.host.disk, `${this.paths.snapDir}/${name}`);
    if ('kind' in snapshot || snapshot.metadata === undefined) return;
    const { index, term } = snapshot.metadata;
    this.entries = [...this.entries, [index, term, -1] as const]
      .sort((a, b) => a[0] - b[0])
      .slice(-ENTRY_MARKS_MAX);
    const store = v2StoreOf(snapshot, 0n);
    if (typeof store !== 'string') this.members.push(...store.membership.members());
  }

  private addMember(json: Uint8Array | undefined): void {
    const member = json && parseMember(fromUtf8(json));
    if (member !== undefined) this.members.push(member);
  }

  private tolerate(read: () => void): void {
    try {
      read();
    } catch (error) {
      const isDamage = error instanceof DamagedFile || error instanceof ProtobufError;
      if (!isDamage && !(error instanceof DiskError && unreadablePart(error, this.paths)))
        throw error;
    }
  }
}

function withFile(disk: Disk, path: string, read: (file: DiskFile) => void): void {
  const file = disk.open(path, { mode: 'read' });
  try {
    read(file);
  } finally {
    file.close();
  }
}
