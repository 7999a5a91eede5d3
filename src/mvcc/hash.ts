// HashKV: a checksum over the history up to a revision, equal on members that hold the same.
//
// CRC-32C over "key" (the bucket's name) and then key and value of each record, in order, without
//   1. records after the revision
//   2. records up to the compact revision that are not the newest of their key at the revision, or
//      are deleted there. Where no key lives at the revision all count that the compaction keeps
//   3. a tombstone at exactly the compact revision: releases before 3.5.16 drop it
// So it never depends on how far the passes of a compaction are; etcd's does in that last case.
// Source: etcd server/storage/mvcc/hash.go.
//
// The sum over a big store is work in slices. It pins the compact revision it began with: later
// compactions may move on, their passes wait until the records here have been read.

import { fail } from '../base/assert.js';
import type { Revision } from '../base/units.js';
import { GatheredCrc } from '../storage/gathered-crc.js';
import { TOMBSTONE_BYTES, writeRevision } from '../storage/revision-key.js';
import type { RecordSource } from './record-source.js';
import type { Progress, Slice, Work } from './work.js';

const BUCKET_NAME = new Uint8Array([0x6b, 0x65, 0x79]);
/** A record costs about as much as looking at this many keys of the index. */
const VISITS_PER_RECORD = 4;

/** What of the store a hash needs. */
type HashSource = Pick<RecordSource, 'backend' | 'index' | 'fields'>;

/** What a HashKV answers. */
export interface HashKvResult {
  readonly hash: number;
  /** The compact revision that the hash was made with; -1: never compacted. */
  readonly compactRevision: Revision;
  readonly hashRevision: Revision;
  /** For header.revision. */
  readonly currentRevision: Revision;
}

/** The hash that a finished compaction left: of all records it saw. */
export interface CompactionHash {
  readonly hash: number;
  readonly revision: Revision;
  /** The compact revision before that compaction. */
  readonly compactRevision: Revision;
  /** Some key lives at the revision. */
  readonly isAnyLive: boolean;
}

/** The checksum itself, fed with records in ascending order. */
export class RecordHash {
  private readonly crc = new GatheredCrc();
  private readonly key = new Uint8Array(TOMBSTONE_BYTES);
  private readonly compacted: Revision;

  constructor(compacted: Revision) {
    this.compacted = compacted;
    this.crc.add(BUCKET_NAME);
  }

  /** `isKept`: for records up to the compact revision, whether compaction leaves them. */
  add(
    main: Revision,
    sub: number,
    isTombstone: boolean,
    record: Uint8Array,
    isKept: boolean,
  ): void {
    if (main <= this.compacted && !isKept) return;
    if (main === this.compacted && isTombstone) return;
    this.crc.add(this.key, 0, writeRevision(this.key, 0, main, sub, isTombstone));
    this.crc.add(record);
  }

  digest(): number {
    return this.crc.digest();
  }
}

/** Whether the index, read at `revision`, comes to this change of the key in `record`. */
export function isNamed(
  source: HashSource,
  record: Uint8Array,
  revision: Revision,
  change: { readonly main: Revision; readonly sub: number },
): boolean {
  const { index, fields } = source;
  fields.parse(record);
  if (fields.keyLength === 0) return index.raisedAt(revision) === change.main;
  const id = index.findBytes(record, fields.keyAt, fields.keyLength);
  return id !== 0 && index.names(id, revision, change.main, change.sub);
}

type Phase = 'look' | 'scan' | 'end';

/** HashKV at a revision, computed from the records. */
export class HashWork implements Work {
  private phase: Phase;
  private readonly source: HashSource;
  private readonly compacted: Revision;
  private readonly revision: Revision;
  private readonly sum: RecordHash;
  private isAnyLive: boolean;
  private lookAt = 1;
  private from = { main: 0, sub: 0 };

  constructor(source: HashSource, compacted: Revision, revision: Revision) {
    this.source = source;
    this.compacted = compacted;
    this.revision = revision;
    this.sum = new RecordHash(compacted);
    this.isAnyLive = source.index.raisedAt(revision) > 0;
    this.phase = compacted > 0 && !this.isAnyLive ? 'look' : 'scan';
  }

  run(slice: Slice): Progress {
    if (this.phase === 'look') {
      if (!this.look(slice)) return 'again';
      this.phase = 'scan';
    }
    if (this.phase === 'scan') {
      if (!this.scan(slice)) return 'again';
      this.phase = 'end';
    }
    return 'done';
  }

  fetch(): void {
    fail('a hash reads in order and fetches nothing');
  }

  digest(): number {
    return this.sum.digest();
  }

  /** Is any key live at the revision? Mostly the first one looked at is. */
  private look(slice: Slice): boolean {
    const index = this.source.index;
    for (; this.lookAt < index.recordsEnd(); this.lookAt++) {
      if (index.isKey(this.lookAt) && index.get(this.lookAt, this.revision)) {
        this.isAnyLive = true;
        return true;
      }
      if (slice.isOver(1)) return false;
    }
    return true;
  }

  private scan(slice: Slice): boolean {
    const end = { main: this.revision + 1, sub: 0 };
    let isOver = false;
    this.source.backend.scanRevisions(
      this.from,
      end,
      (main, sub, isTombstone, record) => {
        this.from = { main, sub: sub + 1 };
        this.sum.add(main, sub, isTombstone, record, this.isKept(main, sub, isTombstone, record));
        isOver = slice.isOverWith(VISITS_PER_RECORD, record.length);
        return !isOver;
      },
      true,
    );
    return !isOver;
  }

  private isKept(main: Revision, sub: number, isTombstone: boolean, record: Uint8Array): boolean {
    if (main > this.compacted) return true;
    const revision = this.isAnyLive ? this.revision : this.compacted;
    return !isTombstone && isNamed(this.source, record, revision, { main, sub });
  }
}
