// The log in memory: reading, replacing, compacting, and what happens beyond the memory bound.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RAFT_ENTRY_OVERHEAD_BYTES, RAFT_LOG_WINDOWS_MAX } from '../base/limits.js';
import { createPrng } from '../host/prng.js';
import {
  type Entry,
  newConfState,
  newSnapshot,
  newSnapshotMetadata,
  type Snapshot,
  sizeEntry,
} from '../wire/gen/raftpb.js';
import { LogRefusals, type LogSlice, MemoryStableLog } from './stable-log.js';

const DATA_BYTES = 40;
const HELD_BYTES = DATA_BYTES + RAFT_ENTRY_OVERHEAD_BYTES;

function entryAt(index: number, term = 1): Entry {
  return { type: undefined, term, index, data: new Uint8Array(DATA_BYTES).fill(index) };
}

function entriesAt(from: number, end: number, term = 1): Entry[] {
  return Array.from({ length: end - from }, (_, at) => entryAt(from + at, term));
}

function snapshotAt(index: number, term = 1): Snapshot {
  const confState = newConfState({ voters: [1n] });
  return newSnapshot({ metadata: newSnapshotMetadata({ index, term, confState }) });
}

function places(slice: LogSlice): string {
  return typeof slice === 'string' ? slice : slice.map((e) => `${e.term}/${e.index}`).join(' ');
}

/** A log that keeps `residents` entries in memory, with reads that answer when told. */
function boundedLog(residents: number) {
  const reads: { from: number; end: number; answer: (entries: readonly Entry[]) => void }[] = [];
  let loads = 0;
  const log = new MemoryStableLog({
    entriesBytesMax: residents * HELD_BYTES,
    readOlder: (from, end, answer) => {
      reads.push({ from, end, answer });
    },
    onLoaded: () => {
      loads += 1;
    },
  });
  return { log, reads, loads: () => loads };
}

test('a fresh log is empty at index 0', () => {
  const log = new MemoryStableLog({});
  assert.deepEqual(
    [log.firstIndex(), log.lastIndex(), log.term(0), log.term(1)],
    [1, 0, 0, undefined],
  );
  assert.equal(log.entries(0, 1, Infinity), 'compacted');
});

test('evicted entries keep their terms and are read back', () => {
  const { log, reads } = boundedLog(10);
  log.append([...entriesAt(1, 3), ...entriesAt(3, 9, 2)]);
  log.evict(3, 0);
  assert.equal(log.residentFirstIndex(), 4, 'nothing after the index');
  log.evict(8, 3 * HELD_BYTES);
  assert.equal(log.residentFirstIndex(), 6, 'no more than necessary');
  log.evict(8, 0);
  assert.equal(log.residentFirstIndex(), 8, 'never the newest entry');
  assert.deepEqual([log.firstIndex(), log.term(2), log.term(3), log.term(7)], [1, 1, 2, 2]);
  assert.equal(log.entries(3, 9, Infinity), 'not-now');
  reads[0].answer(entriesAt(3, 8, 2));
  assert.equal(places(log.entries(3, 5, Infinity)), '2/3 2/4');
});

test('entries that were read back stay until all of them are evicted', () => {
  const { log, reads } = boundedLog(2);
  log.append(entriesAt(1, 9));
  log.entries(1, 9, Infinity);
  reads[0].answer(entriesAt(1, 4));
  log.append(entriesAt(9, 12));
  log.evict(2, 0);
  assert.equal(places(log.entries(3, 4, Infinity)), '1/3');
  log.evict(3, 0);
  assert.equal(log.entries(3, 4, Infinity), 'not-now');
});

test('a log without readOlder evicts nothing', () => {
  const log = new MemoryStableLog({});
  log.append(entriesAt(1, 4));
  log.evict(3, 0);
  assert.equal(places(log.entries(1, 4, Infinity)), '1/1 1/2 1/3');
});

test('appends extend, replace from the first new index, and ignore what is compacted', () => {
  const log = new MemoryStableLog({});
  log.append(entriesAt(1, 6));
  log.append(entriesAt(4, 6, 2));
  assert.equal(places(log.entries(1, 6, Infinity)), '1/1 1/2 1/3 2/4 2/5');
  assert.equal(log.compact(3), undefined);
  log.append(entriesAt(2, 4, 3));
  assert.equal(places(log.entries(4, 6, Infinity)), '2/4 2/5');
  log.append(entriesAt(3, 5, 4));
  assert.equal(places(log.entries(4, 5, Infinity)), '4/4');
  assert.equal(log.lastIndex(), 4);
  assert.throws(() => log.append([entryAt(6)]), /missing log entry \[last: 4, append at: 6\]/);
});

test('slices keep to the limit but bring at least one entry', () => {
  const log = new MemoryStableLog({});
  log.append(entriesAt(1, 5));
  const size = sizeEntry(entryAt(1));
  const table: [number, string][] = [
    [0, '1/1'],
    [size, '1/1'],
    [2 * size - 1, '1/1'],
    [2 * size, '1/1 1/2'],
    [Infinity, '1/1 1/2 1/3 1/4'],
  ];
  for (const [limit, expected] of table) {
    assert.equal(places(log.entries(1, 5, limit)), expected, `limit ${limit}`);
  }
  assert.throws(() => log.entries(1, 6, 0), /entries' hi\(6\) is out of bound lastindex\(4\)/);
});

test('compaction keeps the term of the last forgotten entry', () => {
  const log = new MemoryStableLog({});
  log.append([...entriesAt(1, 4), ...entriesAt(4, 7, 2)]);
  assert.equal(log.compact(4), undefined);
  assert.deepEqual([log.firstIndex(), log.term(4), log.term(3)], [5, 2, undefined]);
  assert.equal(log.entries(4, 6, Infinity), 'compacted');
  assert.equal(log.compact(4), LogRefusals.compacted);
  assert.throws(() => log.compact(7), /compact 7 is out of bound lastindex\(6\)/);
});

test('snapshots: our own at an index, a received one instead of everything', () => {
  const log = new MemoryStableLog({});
  log.append(entriesAt(1, 5));
  const confState = newConfState({ voters: [1n, 2n] });
  assert.equal(log.createSnapshot({ index: 3, confState, data: undefined }), undefined);
  assert.deepEqual(log.initialState().confState.voters, [1n, 2n]);
  const again = { index: 3, confState: undefined, data: undefined };
  assert.equal(log.createSnapshot(again), LogRefusals.snapshotOutOfDate);
  assert.throws(() => log.createSnapshot({ ...again, index: 9 }), /snapshot 9 is out of bound/);
  assert.equal(log.applySnapshot(snapshotAt(3)), LogRefusals.snapshotOutOfDate);
  assert.equal(log.applySnapshot(snapshotAt(10, 4)), undefined);
  assert.deepEqual([log.firstIndex(), log.lastIndex(), log.term(10)], [11, 10, 4]);
});

test('beyond the bound the oldest entries leave, their terms stay', () => {
  const { log, reads } = boundedLog(4);
  log.append([...entriesAt(1, 4, 1), ...entriesAt(4, 7, 2), ...entriesAt(7, 11, 3)]);
  assert.equal(log.residentFirstIndex(), 7);
  const terms = Array.from({ length: 11 }, (_, index) => log.term(index));
  assert.deepEqual(terms, [0, 1, 1, 1, 2, 2, 2, 3, 3, 3, 3]);
  assert.equal(places(log.entries(7, 11, Infinity)), '3/7 3/8 3/9 3/10');
  assert.equal(reads.length, 0);
  // One entry stays even if it alone is over the bound.
  const tiny = boundedLog(0);
  tiny.log.append(entriesAt(1, 3));
  assert.equal(places(tiny.log.entries(2, 3, Infinity)), '1/2');
});

test('a dropped entry is read back once, and then served', () => {
  const { log, reads, loads } = boundedLog(2);
  log.append(entriesAt(1, 9));
  assert.equal(log.entries(3, 9, Infinity), 'not-now');
  assert.equal(log.entries(3, 9, Infinity), 'not-now');
  assert.deepEqual(
    reads.map(({ from, end }) => [from, end]),
    [[3, 7]],
  );
  reads[0]?.answer(entriesAt(3, 6));
  assert.equal(loads(), 1);
  assert.equal(places(log.entries(3, 9, Infinity)), '1/3 1/4 1/5');
  assert.equal(places(log.entries(4, 5, Infinity)), '1/4');
  assert.equal(places(log.entries(4, 9, sizeEntry(entryAt(4)))), '1/4');
  assert.equal(log.entries(6, 9, Infinity), 'not-now');
  assert.equal(reads.length, 2);
});

test('reads in flight and windows are bounded', () => {
  const { log, reads } = boundedLog(1);
  const count = RAFT_LOG_WINDOWS_MAX + 4;
  log.append(entriesAt(1, count + 2));
  for (let from = 1; from <= count; from++) log.entries(from, from + 1, Infinity);
  assert.equal(reads.length, RAFT_LOG_WINDOWS_MAX);
  for (const { from, answer } of reads.splice(0)) answer([entryAt(from)]);
  // The first one was used last, so the newcomer pushes out the second.
  assert.equal(places(log.entries(1, 2, Infinity)), '1/1');
  assert.equal(log.entries(count, count + 1, Infinity), 'not-now');
  reads[0]?.answer([entryAt(count)]);
  assert.equal(places(log.entries(1, 2, Infinity)), '1/1');
  assert.equal(log.entries(2, 3, Infinity), 'not-now');
});

test('what is read back from a history that was rewritten meanwhile is dropped', () => {
  const { log, reads, loads } = boundedLog(2);
  log.append(entriesAt(1, 9));
  assert.equal(log.entries(2, 9, Infinity), 'not-now');
  log.append(entriesAt(4, 6, 2));
  assert.deepEqual([log.lastIndex(), log.term(3), log.term(4)], [5, 1, 2]);
  reads[0]?.answer(entriesAt(2, 7));
  assert.equal(loads(), 1);
  assert.equal(log.entries(2, 6, Infinity), 'not-now');
  reads[1]?.answer(entriesAt(2, 4));
  assert.equal(places(log.entries(2, 6, Infinity)), '1/2 1/3');
  log.compact(3);
  assert.equal(log.entries(3, 6, Infinity), 'compacted');
});

test('a log with a bound answers like one without', () => {
  const prng = createPrng(7);
  for (let round = 0; round < 60; round++) {
    const naive = new MemoryStableLog({});
    const { log: bounded, reads } = boundedLog(prng.between(0, 6));
    const { compare, history } = twinOf(naive, bounded);
    for (let step = 0; step < 80; step++) {
      const first = naive.firstIndex();
      const last = naive.lastIndex();
      if (prng.chance(1, 2)) {
        const from = prng.chance(1, 4) ? prng.between(first, last + 1) : last + 1;
        const added = entriesAt(from, from + prng.between(1, 4), 1 + Math.floor(step / 9));
        naive.append(added);
        bounded.append(added);
        history.length = from;
        for (const one of added) history[one.index] = one;
      } else if (last > first && prng.chance(1, 5)) {
        const index = prng.between(first, Math.min(last, first + 3));
        assert.equal(bounded.compact(index), naive.compact(index));
      }
      compare(prng.between(naive.firstIndex(), Math.max(naive.firstIndex(), naive.lastIndex())));
      if (prng.chance(1, 2)) {
        for (const { from, end, answer } of reads.splice(0)) {
          const held = history.slice(from, Math.min(end, from + prng.between(1, 3)));
          answer(held.length > 0 ? held : [entryAt(from)]);
        }
      }
    }
  }
});

function twinOf(naive: MemoryStableLog, bounded: MemoryStableLog) {
  const history: Entry[] = [];
  const compare = (from: number) => {
    const end = naive.lastIndex() + 1;
    assert.deepEqual(
      [bounded.firstIndex(), bounded.lastIndex()],
      [naive.firstIndex(), naive.lastIndex()],
    );
    for (let index = naive.firstIndex() - 2; index <= end; index++) {
      if (index >= 0) assert.equal(bounded.term(index), naive.term(index), `term of ${index}`);
    }
    if (from >= end) return;
    const ours = bounded.entries(from, end, Infinity);
    if (typeof ours === 'string') {
      assert.equal(ours, 'not-now');
      return;
    }
    const theirs = naive.entries(from, from + ours.length, Infinity);
    assert.equal(places(ours), places(theirs));
  };
  return { compare, history };
}

test('a boot that kept only the newest entries restores the terms of the others', () => {
  const asked: (readonly [number, number])[] = [];
  const log = new MemoryStableLog({
    readOlder: (from, end, done) => {
      asked.push([from, end]);
      done([entryAt(from, from < 13 ? 2 : 3)]);
    },
  });
  const metadata = newSnapshotMetadata({ confState: newConfState(), index: 10, term: 1 });
  log.restore({
    snapshot: newSnapshot({ metadata }),
    older: {
      terms: [
        { from: 11, term: 2 },
        { from: 13, term: 3 },
      ],
      end: 15,
    },
  });
  log.append([entryAt(15, 4), entryAt(16, 4)]);
  const terms = [9, 10, 11, 12, 13, 14, 15, 16, 17].map((index) => log.term(index));
  assert.deepEqual(terms, [undefined, 1, 2, 2, 3, 3, 4, 4, undefined]);
  assert.equal(log.firstIndex(), 11);
  assert.equal(log.entries(12, 17, 1000), 'not-now');
  assert.deepEqual(asked, [[12, 15]]);
  const read = log.entries(12, 17, 1000);
  assert.ok(Array.isArray(read) && read[0]?.index === 12);
});

test('entries that go while they are read are not missed', () => {
  const { log, reads, loads } = boundedLog(2);
  log.append(entriesAt(1, 9));
  assert.equal(log.entries(2, 9, Infinity), 'not-now');
  // The log on disk has begun anew behind a snapshot that this one is told of later.
  reads[0]?.answer([]);
  assert.equal(loads(), 1);
  assert.equal(log.applySnapshot(snapshotAt(20)), undefined);
  assert.deepEqual([log.firstIndex(), log.entries(2, 9, Infinity)], [21, 'compacted']);
});
