// Which objects an anchor lets expire, in which order they are deleted, and how old a base provably is.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ArchiveLayout } from '../../../test/doubles/archive-layout.js';
import { BackupError } from '../../host/object-store.js';
import { basesOf, ownHistory, planExpiry, provenAges, runDeletions } from './retention.js';

/** The member writes timeline `own`. The anchor is the last base at `index`, in any timeline. */
function expire(archive, own, index, meanwhile = () => {}) {
  const extents = archive.extents();
  const anchor = basesOf(extents).findLast(({ base }) => base.index === index);
  const plan = planExpiry(extents, extents[own - 1], anchor);
  const results = [];
  meanwhile();
  runDeletions(archive, plan, (error) => results.push(error));
  return { removed: archive.removed.join(' '), results };
}

const single = () =>
  new ArchiveLayout()
    .timeline(1, { bases: [10, 20, 30], segments: [5, 10, 15, 19, 20, 25, 35] })
    .marker(1, 19, 'clock')
    .marker(1, 20, 'clock');

test('what precedes the anchor is deleted, bases first, and the segment that ends at it stays', () => {
  assert.deepEqual(expire(single(), 1, 20), {
    removed: '1:base@10 1:segment@5 1:segment@10 1:segment@15 1:segment@19 1:clock@19 1:verdict@10',
    results: [undefined],
  });
});

test('of the bases of an idle cluster, only those taken before the anchor are deleted', () => {
  const bases = [1, 2, 3].map((timeMs) => ({ index: 10, timeMs }));
  const archive = new ArchiveLayout().timeline(1, { bases: [...bases, { index: 11, timeMs: 1 }] });
  const [own] = archive.extents();
  const plan = planExpiry([own], own, { timeline: own.timeline, base: own.timeline.bases[1] });
  runDeletions(archive, plan, assert.ifError);
  assert.deepEqual(archive.removed, ['1:base@10/1', '1:verdict@10/1']);
});

for (const [operation, name, removed] of [
  ['remove', '1:base@10', ''],
  ['list', 'changes/', '1:base@10'],
  ['remove', '1:segment@15', '1:base@10 1:segment@5 1:segment@10'],
]) {
  test(`a failure to ${operation} ${name} ends the run`, () => {
    const [archive, error] = [single(), new BackupError('failed')];
    const result = expire(archive, 1, 20, () => {
      archive.onRequest = (...it) =>
        it.join(' ').startsWith(`${operation} ${name}`) ? error : undefined;
    });
    assert.deepEqual(result, { removed, results: [error] });
  });
}

test('a run sends no empty deletion, and stops listing at the first segment that stays', () => {
  const [archive, requests] = [single(), []];
  expire(archive, 1, 10, () => {
    archive.onRequest = (operation) => void requests.push(operation);
  });
  assert.deepEqual(requests, ['list', 'remove']);
});

/** Timeline 1 ends at index 15. The member writes timeline 2, whose base at index 20 is the anchor. */
const pair = () =>
  new ArchiveLayout()
    .timeline(1, { bases: [10], segments: [15] })
    .timeline(2, { start: 16, bases: [20, 30] });

for (const [name, archive, isDeleted] of [
  ['without a marker', pair(), false],
  ['that is superseded', pair().marker(1, 15, 'superseded', { by: 2 }), true],
  ['that has passed its marker', pair().marker(1, 14, 'superseded', { by: 2 }), false],
  ['that a restored cluster has replaced', pair().marker(1, 15, 'replaced', { by: 2 }), false],
  ['that was released before the anchor', pair().marker(1, 15, 'released', { timeMs: 19 }), true],
  ['that was released with it', pair().marker(1, 15, 'released', { timeMs: 20 }), false],
  ['that has passed its release', pair().marker(1, 14, 'released'), false],
  [
    'whose history continues elsewhere',
    pair()
      .timeline(3, { bases: [17] })
      .marker(1, 15, 'superseded', { by: 3 })
      .marker(1, 15, 'released'),
    false,
  ],
]) {
  const layout = [...archive.labels];
  test(`a timeline ${name} ${isDeleted ? 'is deleted' : 'stays'}`, () => {
    const copy = Object.assign(new ArchiveLayout(), { labels: new Map(layout) });
    const all = layout.map(([, label]) => label).filter((label) => label.startsWith('1:'));
    expire(copy, 2, 20);
    assert.deepEqual(copy.removed.sort(), isDeleted ? all.sort() : []);
  });
}

test('a superseded timeline stays while it ends after the anchor', () => {
  const isDeleted = (tip) => {
    const archive = new ArchiveLayout()
      .timeline(1, { bases: [10], segments: [tip] })
      .timeline(2, { start: 16, bases: [20, 30] })
      .marker(1, tip, 'superseded', { by: 2 });
    return expire(archive, 2, 20).removed.includes('1:');
  };
  assert.deepEqual([19, 20, 21].map(isDeleted), [true, true, false]);
});

test('an anchor in an earlier timeline keeps that timeline and the later ones', () => {
  const archive = new ArchiveLayout()
    .timeline(1, { bases: [10, 20], segments: [25] })
    .timeline(2, { start: 26, bases: [30] })
    .marker(1, 25, 'superseded', { by: 2 });
  assert.equal(expire(archive, 2, 20).removed, '1:base@10 1:verdict@10');
});

test("the member's timeline stays even if it ends before the anchor", () => {
  assert.equal(expire(pair().marker(1, 15, 'superseded', { by: 2 }), 1, 20).removed, '');
});

test('a released history is deleted oldest first, except for segments that were added meanwhile', () => {
  const archive = new ArchiveLayout()
    .timeline(1, { bases: [{ index: 8, verdict: 'none' }] })
    .timeline(2, { bases: [{ index: 4, verdict: 'none' }], segments: [5] })
    .timeline(3, { bases: [20] })
    .marker(2, 5, 'superseded', { by: 1 })
    .marker(1, 8, 'released');
  assert.equal(
    expire(archive, 3, 20, () => archive.segment(2, 6)).removed,
    '2:base@4 2:segment@5 2:start 2:superseded@5 1:base@8 1:start 1:released@8',
  );
});

test("a history is ordered by its ends with the member's timeline last, and its bases by index", () => {
  const extents = new ArchiveLayout()
    .timeline(1, { bases: [9] })
    .timeline(2, { bases: [5] })
    .timeline(3, { bases: [7] })
    .timeline(4, { bases: [6] })
    .marker(2, 5, 'superseded', { by: 1 })
    .marker(3, 7, 'superseded', { by: 1 })
    .extents();
  const history = ownHistory(extents, extents[2]);
  assert.deepEqual(history, [extents[1], extents[0], extents[2]]);
  assert.deepEqual(
    basesOf(history).map(({ base }) => base.index),
    [5, 7, 9],
  );
});

test('a base that is unverified or of another history is no anchor', () => {
  const unverified = new ArchiveLayout().timeline(1, { bases: [{ index: 5, verdict: 'none' }] });
  assert.throws(() => expire(unverified, 1, 5), /only a verified base/);
  assert.throws(() => expire(pair(), 2, 10), /a base of the member's history/);
});

/** Each base is its nonce, the time for which it was observed, and its predecessor with its age. */
for (const [name, bases, ages] of [
  [
    'is the observed time, up to the limit',
    [
      ['a', 101],
      ['b', 40],
    ],
    [100, 40],
  ],
  [
    'adds up along predecessors',
    [
      ['a', 5],
      ['b', 5, 'a', 20],
      ['c', 5, 'b', 30],
    ],
    [55, 35, 5],
  ],
  [
    'adds up in any order',
    [
      ['c', 5, 'b', 30],
      ['b', 5, 'a', 20],
      ['a', 5],
    ],
    [5, 35, 55],
  ],
  [
    'is limited along them',
    [
      ['a', 0],
      ['b', 60, 'a', 60],
    ],
    [100, 60],
  ],
  [
    'is the better of two proofs',
    [
      ['a', 50],
      ['b', 5, 'a', 20],
    ],
    [50, 5],
  ],
  ['ignores a deleted predecessor', [['b', 5, 'a', 20]], [5]],
  [
    'is found despite a cycle',
    [
      ['a', 5, 'b', 0],
      ['b', 5, 'a', 0],
    ],
    [5, 5],
  ],
]) {
  test(`the proven age of a base ${name}`, () => {
    const list = bases.map(([nonce, observedMs, earlier, ageMs]) => ({
      nonce,
      observedMs,
      predecessor: earlier && { nonce: earlier, ageMs },
    }));
    assert.deepEqual([...provenAges(list, (base) => base.observedMs, 100).values()], ages);
  });
}

test('a timeline whose start object is missing is deleted too', () => {
  const archive = new ArchiveLayout().timeline(2, { bases: [20] }).marker(1, 5, 'released');
  archive.base(1, { index: 5 });
  assert.equal(expire(archive, 2, 20).removed, '1:base@5 1:released@5 1:verdict@5');
});
