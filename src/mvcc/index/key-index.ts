// The key index: for every key, its revisions; the part of the store that lives in memory.
//
// One key's life, as etcd has it (server/storage/mvcc/key_index.go), on the record of
// key-record.ts:
//
//   put at 2        main 2, created 2, version 1                      one generation, one change
//   put at 3        main 3, created 2, version 2    older: 2
//   delete at 5     main 5t, version 3              older: 2 3        the generation ends
//   put at 7        main 7, created 7, version 1    older: 2 3 5t     a new one begins
//   compact at 4                                    older: 3 5t       2 is not readable any more
//   compact at 5                                    older: 5t         a tombstone stays at its own
//   compact at 6                                    older: nothing    and goes at a later one
//   delete at 8, compact at 9: the key leaves the index
//
// A read at r takes the newest change with main <= r; if that is a tombstone, or there is none, the
// key does not exist at r. Changes are only added at the end, in ascending (main, sub); compaction
// only takes away at the start. So a reader at r is undisturbed by writers, and by compactions at
// revisions <= r.
//
// Cost: 56 bytes for the record, 8 and up for the key, 10 to 14 for the tree, 4 to 8 for the hash,
// 4 for the size of the newest stored record.

import { assert } from '../../base/assert.js';
import { Column } from '../../base/column.js';
import { KeyBytes } from './key-bytes.js';
import { KeyHash } from './key-hash.js';
import { KeyHistory } from './key-history.js';
import {
  KEY_CREATED,
  KEY_ENTRIES,
  KEY_HASH,
  KEY_HISTORY,
  KEY_LENGTH,
  KEY_MAIN,
  KEY_PLACE,
  KEY_RECORD_BYTES,
  KEY_SUB,
  KEY_VERSION,
} from './key-record.js';
import { KeyTree, TreeCursor } from './key-tree.js';
import { Slab } from './slab.js';
import type { TreeBuild } from './tree-build.js';
import { LeasedKeys } from './leased-keys.js';

/** Number of a key's record; 0 is no key. Good until the key leaves the index. */
export type KeyId = number;

/** A key's first change in the index, with what is known of its generation. */
export interface FirstChange {
  readonly main: number;
  readonly sub: number;
  readonly isTombstone: boolean;
  readonly created: number;
  readonly version: number;
}

/** Of keys with very long histories there are few in any stretch of records. */
const NAMED_SLOTS = 64;

export class KeyIndex {
  // What the last `get` found: the change and what it made of the key.
  foundMain = 0;
  foundSub = 0;
  foundCreated = 0;
  foundVersion = 0;

  /** Keys that are live now. */
  liveCount = 0;
  /** Newest main revision that any change had. */
  newestMain = 0;

  readonly tree: KeyTree;
  readonly leased: LeasedKeys;
  private readonly records = new Slab(KEY_RECORD_BYTES);
  private readonly bytes: KeyBytes;
  private readonly hash: KeyHash;
  readonly history = new KeyHistory();
  private readonly storedSizes = new Column();
  /** What `names` found last, by record number. */
  private readonly named: { id: KeyId; revision: number; main: number; sub: number }[] = [];
  /** Where an empty record stands: see `raise`. */
  readonly raises: number[] = [];
  /** During a restore the tree is left alone; it is built in one go at the end. */
  private isTreeBuilt = true;
  /** The records below this one were restored in key order. */
  private sortedEnd = 1;
  private build: TreeBuild | undefined;

  constructor(seed: number) {
    this.leased = new LeasedKeys(seed, (id) => this.key(id));
    this.bytes = new KeyBytes(seed);
    this.hash = new KeyHash(this.records, this.bytes);
    this.tree = new KeyTree(this.records, this.bytes);
  }

  // ------------------------------------------------------------------------------------ finding

  /** The record of a key, live or not; 0 if the index does not know it. */
  find(key: string): KeyId {
    this.bytes.setProbe(key);
    return this.findProbe(this.bytes.hashProbe());
  }

  /** The same for a key that lies in `bytes`. */
  findBytes(bytes: Uint8Array, at: number, length: number): KeyId {
    this.bytes.setProbeBytes(bytes, at, length);
    return this.findProbe(this.bytes.hashProbe());
  }

  /** To the first key >= `key`; false: there is none. */
  seek(cursor: TreeCursor, key: string): boolean {
    this.bytes.setProbe(key);
    return this.tree.seek(cursor);
  }

  key(id: KeyId): string {
    return this.bytes.text(this.records.word(id, KEY_PLACE), this.records.word(id, KEY_LENGTH));
  }

  /** Compares two keys in byte order. Replaces the key of the last `find`. */
  compare(first: KeyId, second: KeyId): number {
    const { records, bytes } = this;
    bytes.setProbeStored(records.word(first, KEY_PLACE), records.word(first, KEY_LENGTH));
    return bytes.compareProbe(records.word(second, KEY_PLACE), records.word(second, KEY_LENGTH));
  }

  /** Whether the key in `bytes` is that of `id`. Keeps the key of the last `find`. */
  hasKey(id: KeyId, bytes: Uint8Array, at: number, length: number): boolean {
    if (length !== this.keyLength(id)) return false;
    return this.bytes.equals(this.records.word(id, KEY_PLACE), length, bytes, at);
  }

  keyLength(id: KeyId): number {
    return this.records.word(id, KEY_LENGTH);
  }

  /** Copies the key into `target` at `at`; returns the position behind it. */
  copyKey(id: KeyId, target: Uint8Array, at: number): number {
    const place = this.records.word(id, KEY_PLACE);
    return this.bytes.copyTo(place, this.records.word(id, KEY_LENGTH), target, at);
  }

  /** Whether the key exists now, after all changes so far. */
  isLive(id: KeyId): boolean {
    return (this.records.word(id, KEY_SUB) & 1) === 0;
  }

  /**
   * Finds the newest change with main <= revision. True: the key exists then, and all found fields
   * are set. False: it does not; if there is such a change (a tombstone), foundMain and foundSub
   * name it, else foundMain is 0.
   */
  get(id: KeyId, revision: number): boolean {
    const records = this.records;
    const chunk = id >>> records.shift;
    const doubles = records.f64[chunk];
    const at = (id & records.mask) * records.doubles;
    const main = doubles[at + KEY_MAIN];
    if (main <= revision) {
      const sub = records.word(id, KEY_SUB);
      this.foundMain = main;
      this.foundSub = sub >>> 1;
      this.foundCreated = doubles[at + KEY_CREATED];
      this.foundVersion = doubles[at + KEY_VERSION];
      return (sub & 1) === 0;
    }
    const history = this.history;
    const newest = records.word(id, KEY_HISTORY);
    const created = doubles[at + KEY_CREATED];
    const isFound = history.find(newest, revision, created, doubles[at + KEY_VERSION]);
    this.foundMain = history.foundMain;
    this.foundSub = history.foundSub;
    this.foundCreated = history.foundCreated;
    this.foundVersion = history.foundVersion;
    return isFound;
  }

  isUnchangedSince(id: KeyId, revision: number): boolean {
    return this.records.double(id, KEY_MAIN) <= revision;
  }

  /** The size of the stored record of a key that is live at `revision`; 0 if it has changed since. */
  storedBytes(id: KeyId, revision: number): number {
    return this.records.double(id, KEY_MAIN) <= revision ? this.storedSizes.get(id) : 0;
  }

  /**
   * Whether the change that a read at `revision` comes to, tombstones included, is this one.
   * Compaction and hashes ask it of every record: with a million revisions of one key a walk each
   * time took 16 s for half of them, so the last answers are remembered. `revision` was published,
   * so no later change moves them; only a compaction does.
   */
  names(id: KeyId, revision: number, main: number, sub: number): boolean {
    const slot = id % NAMED_SLOTS;
    const named = this.named[slot] ?? { id: 0, revision: 0, main: 0, sub: 0 };
    if (named.id !== id || named.revision !== revision) {
      this.get(id, revision);
      this.named[slot] = named;
      named.id = id;
      named.revision = revision;
      named.main = this.foundMain;
      named.sub = this.foundSub;
    }
    return named.main === main && named.sub === sub;
  }

  // ------------------------------------------------------------------------------------ changing

  /**
   * A put at (main, sub) of the key of the last `find`, which found `id`. Afterwards foundCreated
   * and foundVersion are those of this change. HOT: mvcc.put
   */
  put(id: KeyId, main: number, sub: number): KeyId {
    if (id !== 0) {
      this.putKnown(id, main, sub);
      return id;
    }
    this.foundCreated = main;
    this.foundVersion = 1;
    const change = { main, sub, isTombstone: false, created: main, version: 1 };
    return this.addKey(this.bytes.hashProbe(), change);
  }

  /** Must follow each `put` and `restore`. */
  setStoredBytes(id: KeyId, sizeBytes: number): void {
    this.storedSizes.set(id, sizeBytes);
  }

  private putKnown(id: KeyId, main: number, sub: number): void {
    const records = this.records;
    const wasLive = this.isLive(id);
    const created = wasLive ? records.double(id, KEY_CREATED) : main;
    const version = wasLive ? records.double(id, KEY_VERSION) + 1 : 1;
    this.pushNewest(id, main, sub);
    records.setDouble(id, KEY_MAIN, main);
    records.setDouble(id, KEY_CREATED, created);
    records.setDouble(id, KEY_VERSION, version);
    records.setWord(id, KEY_SUB, sub * 2);
    this.foundCreated = created;
    this.foundVersion = version;
    this.note(id, main, wasLive ? 0 : 1);
  }

  /** A delete at (main, sub) of a key that is live. */
  tombstone(id: KeyId, main: number, sub: number): void {
    const records = this.records;
    assert(this.isLive(id), 'only a live key is deleted');
    this.pushNewest(id, main, sub);
    records.setDouble(id, KEY_MAIN, main);
    records.setDouble(id, KEY_VERSION, records.double(id, KEY_VERSION) + 1);
    records.setWord(id, KEY_SUB, sub * 2 + 1);
    this.note(id, main, -1);
  }

  /**
   * Compaction of one key at `revision`: what no read at or after it can come to goes; of the
   * changes up to it at most one stays, and a tombstone only at exactly `revision`. True: one
   * stays.
   */
  compactKey(id: KeyId, revision: number): boolean {
    const records = this.records;
    this.named.length = 0;
    const history = records.word(id, KEY_HISTORY);
    const main = records.double(id, KEY_MAIN);
    if (main > revision) {
      if (history === 0) return false;
      const isLeft = this.history.cut(history, records.word(id, KEY_ENTRIES), revision);
      records.setWord(id, KEY_HISTORY, this.history.cutChunk);
      records.setWord(id, KEY_ENTRIES, this.history.cutEntries);
      return isLeft;
    }
    this.history.drop(history);
    records.setWord(id, KEY_HISTORY, 0);
    records.setWord(id, KEY_ENTRIES, 0);
    if (this.isLive(id) || main === revision) return true;
    this.removeKey(id);
    return false;
  }

  // ------------------------------------------------------------------------------------ all
  // records

  /** Record numbers are in [1, recordsEnd); those that are not in use have `isKey` false. */
  recordsEnd(): number {
    return this.records.end;
  }

  isKey(id: KeyId): boolean {
    return this.records.word(id, KEY_LENGTH) !== 0;
  }

  /** Keys known, live or not. */
  keysCount(): number {
    return this.records.usedCount;
  }

  /** Memory of all parts, for metrics and benches. */
  sizeBytes(): number {
    return (
      this.records.sizeBytes() +
      this.records.end * Uint32Array.BYTES_PER_ELEMENT +
      this.bytes.sizeBytes() +
      this.hash.sizeBytes() +
      this.tree.sizeBytes() +
      this.history.sizeBytes()
    );
  }

  // ------------------------------------------------------------------------------------ restoring

  /** Before the first `restore…` of an empty index. */
  beginRestore(): void {
    assert(this.records.usedCount === 0, 'only an empty index is restored');
    this.isTreeBuilt = false;
  }

  /**
   * The next record of the bucket, in ascending (main, sub); the key lies in `bytes`. Of a key's
   * first record, `created` and `version` say what was before it; a tombstone's are unknown.
   */
  restore(bytes: Uint8Array, keyAt: number, keyLength: number, change: FirstChange): KeyId {
    this.bytes.setProbeBytes(bytes, keyAt, keyLength);
    const hash = this.bytes.hashProbe();
    const known = this.findProbe(hash);
    if (known === 0) return this.addKey(hash, change);
    // A checkpoint may already have changes from after its revision.
    const newest = this.records.double(known, KEY_MAIN);
    if (change.main < newest) return known;
    if (change.main === newest && change.sub <= this.records.word(known, KEY_SUB) >>> 1)
      return known;
    if (!change.isTombstone) this.putKnown(known, change.main, change.sub);
    else if (this.isLive(known)) this.tombstone(known, change.main, change.sub);
    return known;
  }

  /** After the last `restoreNew`: its keys can be found from now on. */
  endSorted(): void {
    this.sortedEnd = this.records.end;
    this.hash.addAll(this.sortedEnd);
    if (this.hash.outsideCount > 0) this.finishRestore(() => false);
  }

  /** The next key of an index that is restored in key order, with its newest change. */
  restoreNew(key: Uint8Array, keyLength: number, change: FirstChange): KeyId {
    this.bytes.setProbeBytes(key, 0, keyLength);
    return this.addRecord(this.bytes.hashProbe(), change);
  }

  /** The next entry of that key's history, oldest first (key-history.ts). */
  restoreEntry(id: KeyId, a: number, b: number): void {
    const { records } = this;
    const entries = records.word(id, KEY_ENTRIES);
    records.setWord(
      id,
      KEY_HISTORY,
      this.history.push(records.word(id, KEY_HISTORY), entries, a, b),
    );
    records.setWord(id, KEY_ENTRIES, entries + 1);
  }

  /** See `KeyHistory.list`. */
  listHistory(id: KeyId, chunks: number[]): number {
    return this.history.list(this.records.word(id, KEY_HISTORY), chunks);
  }

  /**
   * After the last one: the tree is built from all records at once. False: past the budget, to be
   * called again.
   */
  finishRestore(pastBudget: () => boolean): boolean {
    if (this.isTreeBuilt) return true;
    this.build ??= this.tree.beginBuild(this.records.end, this.sortedEnd);
    if (!this.build.run(pastBudget)) return false;
    this.tree.adopt(this.build);
    this.build = undefined;
    this.isTreeBuilt = true;
    return true;
  }

  /**
   * An empty record stands at `main`: a restored snapshot's revision was raised to there. Nobody can
   * read it, but etcd counts it as a change of a key without a name: a compaction keeps the newest,
   * and hashes know of it. Ascending, as all records.
   */
  raise(main: number): void {
    this.raises.push(main);
  }

  /** The newest of them up to `revision`; 0: there is none. */
  raisedAt(revision: number): number {
    return this.raises.findLast((main) => main <= revision) ?? 0;
  }

  // ------------------------------------------------------------------------------------ machinery

  private findProbe(hash: number): KeyId {
    const id = this.hash.find(hash);
    if (id !== 0 || this.hash.outsideCount === 0) return id;
    return this.findInTree();
  }

  /** For the few records that no chain holds. */
  private findInTree(): KeyId {
    assert(this.isTreeBuilt, 'keys outside the hash need the tree');
    const cursor = new TreeCursor();
    if (!this.tree.seek(cursor)) return 0;
    const id = this.tree.current(cursor);
    const place = this.records.word(id, KEY_PLACE);
    return this.bytes.compareProbe(place, this.records.word(id, KEY_LENGTH)) === 0 ? id : 0;
  }

  /** A record for the probe, which no record has. */
  private addKey(hash: number, change: FirstChange): KeyId {
    const id = this.addRecord(hash, change);
    const isLinked = this.hash.add(id, !this.isTreeBuilt);
    // Restoring keys that collide on purpose: from here on the tree is kept as always.
    if (this.isTreeBuilt) this.tree.insert(id);
    else if (!isLinked) this.finishRestore(() => false);
    return id;
  }

  private addRecord(hash: number, change: FirstChange): KeyId {
    const records = this.records;
    const id = records.take();
    records.setDouble(id, KEY_MAIN, change.main);
    records.setDouble(id, KEY_CREATED, change.created);
    records.setDouble(id, KEY_VERSION, change.version);
    records.setWord(id, KEY_SUB, change.sub * 2 + (change.isTombstone ? 1 : 0));
    records.setWord(id, KEY_HASH, hash);
    records.setWord(id, KEY_PLACE, this.bytes.storeProbe());
    records.setWord(id, KEY_LENGTH, this.bytes.probeBytes);
    if (!change.isTombstone) this.liveCount++;
    if (change.main > this.newestMain) this.newestMain = change.main;
    return id;
  }

  private removeKey(id: KeyId): void {
    const records = this.records;
    this.hash.remove(id);
    this.tree.remove(id);
    this.bytes.free(records.word(id, KEY_PLACE), records.word(id, KEY_LENGTH));
    records.setWord(id, KEY_LENGTH, 0);
    records.free(id);
  }

  /** The newest change, about to be replaced by (main, sub), becomes the last of the older ones. */
  private pushNewest(id: KeyId, main: number, sub: number): void {
    const records = this.records;
    const oldMain = records.double(id, KEY_MAIN);
    const oldSub = records.word(id, KEY_SUB);
    assert(
      main > oldMain || (main === oldMain && sub > oldSub >>> 1),
      'changes of a key come in ascending revisions',
    );
    let entries = records.word(id, KEY_ENTRIES);
    let newest = this.history.push(records.word(id, KEY_HISTORY), entries, oldMain, oldSub);
    entries++;
    if ((oldSub & 1) === 1) {
      const created = records.double(id, KEY_CREATED);
      newest = this.history.push(newest, entries, -1 - created, records.double(id, KEY_VERSION));
      entries++;
    }
    records.setWord(id, KEY_HISTORY, newest);
    records.setWord(id, KEY_ENTRIES, entries);
  }

  private note(id: KeyId, main: number, liveDelta: number): void {
    this.liveCount += liveDelta;
    if (main > this.newestMain) this.newestMain = main;
    if (this.isTreeBuilt) this.tree.touch(id, main, liveDelta);
  }
}
