// A member's data directory in memory, made by a whole member, for bits of it to be flipped: what
// each file says as it is, and a quick answer to what it says with a flipped bit.
//
// The database is caught as a crash would leave it: behind the log, and with the pages of a commit
// written whose meta page was not. The log has several segments. Judged is what a start would have
// before its first write (server/boot.ts does the same steps in this order).

import assert from 'node:assert/strict';
import { silentLogger } from '../../src/base/log.js';
import type { Disk, DiskFile } from '../../src/host/host.js';
import { createJobs } from '../../src/host/jobs.js';
import { MemoryDisk } from '../../src/host/memory/memory-disk.js';
import { VirtualTime } from '../doubles/virtual-time.js';
import { DamagedRecord } from '../../src/mvcc/damaged-record.js';
import { Restore } from '../../src/mvcc/restore.js';
import {
  checkBackend,
  checkEntries,
  checkRevisions,
} from '../../src/server/examination/boot-checks.js';
import { type Backend, BUCKETS } from '../../src/storage/backend/backend.js';
import { openBackend } from '../../src/storage/backend/backend-open.js';
import { decodeSnapshotFile } from '../../src/storage/snapshot-file.js';
import { logEndOf, logReach } from '../../src/storage/log-reach.js';
import { replayWal, type WalReplay } from '../../src/storage/wal/wal-replay.js';
import { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';

const MEMBER_OPTIONS = {
  walSegmentBytes: 16_384,
  snapshotCount: 200,
  snapshotCatchupEntries: 10,
  pageCacheBytes: 262_144,
} as const;

/** Why a start refuses, or all that it would serve, as one text. */
export type Verdict = { readonly refusal: string } | { readonly content: string };

export interface RotFile {
  readonly path: string;
  readonly kind: 'log' | 'snapshot' | 'database';
  /** Without the zeros at its end. */
  readonly bytes: Uint8Array;
  readonly sizeBytes: number;
}

interface Opened {
  readonly backend: Backend;
  readonly newestMissing: number;
}

const LOG_DIR = '/data/member/wal';
const SNAP_DIR = '/data/member/snap';
const DATABASE = `${SNAP_DIR}/db`;
const META_PAGES_BYTES = 8192;
const COMMIT_MS = 500;

/** Everything that matters in the directory, as a crash in the middle of a commit leaves it. */
export function makeRotFiles(): RotFile[] {
  const member = new MemberOnVirtualTime(MEMBER_OPTIONS);
  member.start();
  for (let i = 0; i < 260; i++) {
    member.put(`key-${i % 90}`, `value ${i} `.repeat(1 + ((i * 7) % 12)));
    if (i === 150) member.compact(100);
  }
  member.time.advance(COMMIT_MS);
  const metas = contentOf(member.disk, DATABASE).slice(0, META_PAGES_BYTES);
  for (let i = 0; i < 12; i++) member.put(`late-${i}`, 'late'.repeat(i));
  member.time.advance(COMMIT_MS);
  member.abandon();
  const files = [
    ...filesIn(member.disk, LOG_DIR, /\.wal$/, 'log'),
    ...filesIn(member.disk, SNAP_DIR, /\.snap$/, 'snapshot'),
    ...filesIn(member.disk, SNAP_DIR, /^db$/, 'database'),
  ];
  files.at(-1)?.bytes.set(metas);
  return files;
}

function filesIn(disk: Disk, directory: string, names: RegExp, kind: RotFile['kind']): RotFile[] {
  return disk
    .list(directory)
    .filter((name) => names.test(name))
    .map((name) => {
      const path = `${directory}/${name}`;
      const bytes = contentOf(disk, path);
      let end = bytes.length;
      while (end > 0 && bytes[end - 1] === 0) end--;
      return { path, kind, bytes: bytes.slice(0, end), sizeBytes: bytes.length };
    });
}

function contentOf(disk: Disk, path: string): Uint8Array {
  const file = disk.open(path, { mode: 'read' });
  const bytes = new Uint8Array(file.sizeBytes());
  file.readAt(bytes, 0);
  file.close();
  return bytes;
}

/** The files on a disk, where one bit after the other is flipped and put back. */
export class RotWorld {
  private readonly time = new VirtualTime();
  private readonly disk = new MemoryDisk(this.time);
  private readonly open = new Map<string, DiskFile>();
  private readonly byte = new Uint8Array(1);
  private readonly replay: WalReplay;
  private readonly consistentIndex: number;

  constructor(files: readonly RotFile[]) {
    for (const directory of [LOG_DIR, SNAP_DIR]) this.disk.makeDirectory(directory);
    for (const { path, bytes, sizeBytes } of files) {
      const file = this.disk.open(path, { mode: 'create' });
      file.writeNow(bytes, 0);
      file.truncateNow(sizeBytes);
      this.open.set(path, file);
    }
    const replay = this.readLog();
    assert.ok(replay.kind === 'wal-replay');
    this.replay = replay;
    this.consistentIndex = 0;
    const opened = this.openDatabase();
    assert.ok('backend' in opened);
    this.consistentIndex = opened.backend.consistentIndex();
    opened.backend.abandon();
  }

  flip(file: RotFile, at: number, mask: number): void {
    this.byte[0] = (file.bytes[at] ?? 0) ^ mask;
    this.open.get(file.path)?.writeNow(this.byte, at);
  }

  judge(file: RotFile): Verdict {
    if (file.kind === 'log') return this.judgeLog();
    return file.kind === 'database' ? this.judgeDatabase() : this.judgeSnapshot(file);
  }

  private judgeSnapshot(file: RotFile): Verdict {
    const bytes = new Uint8Array(file.sizeBytes);
    this.open.get(file.path)?.readAt(bytes, 0);
    const snapshot = decodeSnapshotFile(bytes);
    if ('kind' in snapshot) return { refusal: snapshot.message };
    return { content: JSON.stringify(snapshot, texts) };
  }

  private readLog(): ReturnType<typeof replayWal> {
    return replayWal(this.disk, { directory: LOG_DIR, logger: silentLogger });
  }

  private judgeLog(): Verdict {
    const replay = this.readLog();
    if (replay.kind === 'wal-error') return { refusal: replay.message };
    const { consistentIndex } = this;
    const applied = { consistentIndex, isOnlyVoter: true };
    const reach = logReach(logEndOf(replay), { stamps: [], savedIndex: 0 }, applied);
    const refusal =
      reach.state === 'short'
        ? 'wal: the log has lost its end'
        : checkEntries(replay, consistentIndex);
    if (refusal !== undefined) return { refusal };
    const { metadata, snapshot, hardState, entries, lastIndex, lastTerm } = replay;
    const head = { metadata, snapshot, hardState, lastIndex, lastTerm };
    const parts = [JSON.stringify(head, texts)];
    for (const { type, term, index, data } of entries) {
      parts.push(`${type} ${term} ${index} ${data === undefined ? '' : latin1Of(data)}`);
    }
    return { content: parts.join('\n') };
  }

  private judgeDatabase(): Verdict {
    const opened = this.openDatabase();
    if ('refusal' in opened) return opened;
    const { backend } = opened;
    const refusal =
      checkBackend(backend, this.replay.nodeId) ?? checkRevisions(backend, opened.newestMissing);
    const parts: string[] = [];
    for (const bucket of refusal === undefined ? BUCKETS : []) {
      parts.push(bucket);
      if (bucket === 'key') continue;
      backend.scan(bucket, '', undefined, (key, value) => {
        parts.push(key, latin1Of(value));
        return true;
      });
    }
    // Where a change stands within its revision is seen by nobody.
    backend.scanRevisions({ main: 0, sub: 0 }, undefined, (main, _sub, isTombstone, record) => {
      parts.push(`${main} ${isTombstone}`, latin1Of(record));
      return true;
    });
    backend.abandon();
    return refusal === undefined ? { content: parts.join('\n') } : { refusal };
  }

  private openDatabase(): { readonly refusal: string } | Opened {
    const { time, disk } = this;
    const host = { clock: time, timers: time, jobs: createJobs(time, time), disk };
    const records = new Restore(1);
    let damage: string | undefined;
    const key: Restore['addElement'] = (...element) => {
      if (damage !== undefined) return;
      try {
        records.addElement(...element);
      } catch (error) {
        if (!(error instanceof DamagedRecord)) throw error;
        damage = error.message;
      }
    };
    let opened: { readonly refusal: string } | Opened | undefined;
    const options = {
      path: DATABASE,
      logger: silentLogger,
      cacheBytes: MEMBER_OPTIONS.pageCacheBytes,
      onFatal: (error: Error) => {
        throw error;
      },
    };
    openBackend(host, options, { key }, (refusal, backend) => {
      opened =
        backend === undefined
          ? { refusal: refusal?.message ?? '' }
          : { backend, newestMissing: records.newestMissing };
    });
    for (let turns = 0; opened === undefined && turns < 100; turns++) time.advance(1);
    assert.ok(opened !== undefined, 'the database neither opened nor was refused');
    if (damage === undefined || 'refusal' in opened) return opened;
    opened.backend.abandon();
    return { refusal: damage };
  }
}

function latin1Of(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
}

function texts(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return value.toString(16);
  return value instanceof Uint8Array ? latin1Of(value) : value;
}
