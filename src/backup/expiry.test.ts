// Which base becomes the anchor of retention, and what must be confirmed before anything is deleted.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ArchiveLayout, idOf } from '../../test/doubles/archive-layout.js';
import { createNodeCrypto } from '../host/node/node-crypto.js';
import { BackupError } from '../host/object-store.js';
import { Expiry } from './expiry.js';
import { OtherTimelines } from './other-timelines.js';

const RETENTION_MS = 1000;
const PLAIN = { crypto: createNodeCrypto(), keys: [] };

/** The member has listed the archive at monotonic time 500, and a retention period has passed. */
function start(archive, { own = 1, retentionMs = RETENTION_MS } = {}) {
  // An empty database, followed by its checksum.
  for (const name of archive.labels.keys())
    archive.contents.set(name, PLAIN.crypto.sha256().digest());
  const state = { monotonicMs: 500, wallMs: 1e6, verdict: { kind: 'verified' }, compared: [] };
  const clock = { monotonicMs: () => state.monotonicMs, wallMs: () => state.wallMs };
  const target = { store: archive, keyring: PLAIN, clock, options: { retentionMs } };
  const verify = (base, references, done) => {
    state.compared.push([base.index, references.map((it) => it.base.index)]);
    done(state.verdict);
  };
  const expiry = new Expiry(target, new OtherTimelines(undefined, target), { verify });
  const observe = () => expiry.observe(archive.extents().map(({ timeline }) => timeline));
  observe();
  state.monotonicMs += RETENTION_MS;
  /** Returns the deleted bases, and the message of an error. */
  const run = () => {
    const results = [];
    expiry.run(idOf(own), (error) => results.push(error));
    assert.equal(results.length, 1);
    const bases = archive.removed.filter((label) => label.includes('base'));
    return [...bases, ...(results[0] ? [results[0].message] : [])].join(' ');
  };
  return { archive, state, expiry, observe, run };
}

const withBases = (...bases) => new ArchiveLayout().timeline(1, { bases });

for (const [name, last, clocks, deleted] of [
  ['the newest base that is old by both clocks', 30, { wallMs: 1030 }, '1:base@10 1:base@20'],
  ['not a base with a recent timestamp', 30, { wallMs: 1029 }, '1:base@10'],
  ['none that was known for less than the period', 30, { monotonicMs: 1499 }, ''],
  ['not an unverified base', { index: 30, verdict: 'none' }, {}, '1:base@10'],
  ['not a rejected base', { index: 30, verdict: 'rejected' }, {}, '1:base@10'],
]) {
  test(`the anchor is ${name}`, () => {
    const { state, run } = start(withBases(10, 20, last));
    Object.assign(state, clocks);
    assert.equal(run(), deleted);
  });
}

test('a later base proves the age of its predecessor across a restart', () => {
  const deleted = [999, 1000].map((ageMs) => {
    const predecessor = { nonce: 'aaaaaaaa', ageMs };
    const tag = 'f'.repeat(16);
    const { state, run } = start(
      withBases(10, { index: 20, nonce: 'aaaaaaaa' }, { index: 30, tag, predecessor }),
    );
    state.monotonicMs = 500;
    return run();
  });
  assert.deepEqual(deleted, ['', '1:base@10']);
});

test('with a retention of 0 the archive is not even listed', () => {
  const { archive, run } = start(withBases(10, 20), { retentionMs: 0 });
  archive.onRequest = assert.fail;
  assert.equal(run(), '');
});

test("nothing is deleted if the member's timeline is gone", () => {
  assert.equal(start(withBases(10, 20), { own: 2 }).run(), '');
});

test('the anchor is downloaded only if there is something to delete', () => {
  const reads = [
    withBases(20),
    withBases(20).marker(1, 5, 'clock'),
    withBases({ index: 5, verdict: 'none' }, 20),
  ].map((layout) => {
    const { archive, run } = start(layout);
    const names = [];
    archive.onRequest = (operation, name) => void (operation === 'read' && names.push(name));
    run();
    return names;
  });
  assert.deepEqual(reads, [[], ['1:base@20'], ['1:base@20']]);
});

for (const [request, kind, outcome] of [
  ['read 1:base@30', 'damaged', '1:base@10'],
  ['read 1:base@30', 'missing', '1:base@10'],
  ['read 1:base@30', 'key', '1:base@10'],
  ['read 1:base@30', 'denied', 'failed'],
  ['read 1:base@30', 'other', 'failed'],
  ['read', 'damaged', ''],
  ['list timelines/', 'other', 'failed'],
  ['list changes/', 'other', 'failed'],
]) {
  test(`if "${request}" fails as ${kind}, the outcome is "${outcome}"`, () => {
    const { archive, run } = start(withBases(10, 20, 30));
    archive.onRequest = (...it) =>
      it.join(' ').startsWith(request) ? new BackupError('failed', kind) : undefined;
    assert.equal(run(), outcome);
  });
}

for (const [name, change, deleted] of [
  ['a newer base appears', (it) => it.base(1, { index: 40 }), '1:base@10'],
  [
    'another member rejects it',
    (it) => it.base(1, { index: 20, nonce: 'aaaaaaaa', verdict: 'rejected' }),
    '',
  ],
  ['another timeline joins the history', (it) => it.marker(2, 5, 'superseded', { by: 1 }), ''],
]) {
  test(`if ${name} while the anchor is read back, "${deleted}" is deleted`, () => {
    const layout = withBases(10, { index: 20, nonce: 'aaaaaaaa' }).timeline(2, { bases: [5] });
    const { archive, run } = start(layout);
    archive.onRequest = (operation) => void (operation === 'read' && change(archive));
    assert.equal(run(), deleted);
  });
}

for (const [verdict, outcome] of [
  [{ kind: 'verified' }, '1:base@3 1:base@4 1:base@5 2:base@10'],
  [{ kind: 'rejected', problem: 'differs' }, 'differs'],
  [new BackupError('failed'), 'failed'],
]) {
  test(`a comparison with the timeline that would be deleted ends with "${outcome}"`, () => {
    const layout = withBases(3, { index: 4, verdict: 'rejected' }, { index: 5, verdict: 'none' })
      .timeline(2, { bases: [10, 20] })
      .timeline(3, { bases: [{ index: 30, verdict: 'none' }] })
      .marker(1, 5, 'superseded', { by: 2 })
      .marker(2, 20, 'superseded', { by: 3 });
    const { state, run } = start(layout, { own: 3 });
    state.verdict = verdict;
    assert.equal(run(), outcome);
    assert.deepEqual(state.compared, [[20, [3, 5]]]);
  });
}

test('the predecessor of a new base is the one that appeared last, preferably in its timeline', () => {
  const { archive, state, expiry, observe } = start(new ArchiveLayout().timeline(1, {}));
  assert.equal(expiry.predecessorIn(idOf(1)), undefined);
  archive.timeline(2, {}).timeline(3, {});
  for (const [number, index, digit] of [
    [2, 20, 'a'],
    [2, 10, 'b'],
    [1, 5, 'c'],
  ]) {
    archive.base(number, { index, nonce: digit.repeat(8) });
    observe();
    state.monotonicMs += 100;
  }
  assert.deepEqual(expiry.predecessorIn(idOf(2)), { nonce: 'bbbbbbbb', ageMs: 200 });
  assert.deepEqual(expiry.predecessorIn(idOf(3)), { nonce: 'cccccccc', ageMs: 100 });
});

test('a run starts the observation of the bases that it lists', () => {
  const { archive, state, expiry, run } = start(withBases(10));
  archive.timeline(2, { bases: [{ index: 20, nonce: 'aaaaaaaa' }] });
  run();
  state.monotonicMs += 7;
  assert.deepEqual(expiry.predecessorIn(idOf(2)), { nonce: 'aaaaaaaa', ageMs: 7 });
  assert.equal(expiry.predecessorIn(idOf(1)).ageMs, RETENTION_MS + 7);
});

test("a released timeline is deleted even if nothing of the member's own has expired", () => {
  const layout = withBases(20)
    .timeline(2, { bases: [5] })
    .marker(2, 5, 'released');
  assert.equal(start(layout).run(), '2:base@5');
});

test('saved ages continue in the next process, for the same bases only', () => {
  const before = start(withBases({ index: 10, nonce: '0000000a' }));
  before.archive.base(1, { index: 20, nonce: 'bbbbbbbb' });
  before.observe();
  before.state.monotonicMs += 30;
  const { archive, state, expiry, observe } = start(before.archive);
  expiry.resume(before.expiry.ages());
  archive.base(1, { index: 30, nonce: 'cccccccc' });
  observe();
  state.monotonicMs += 4;
  assert.deepEqual(expiry.ages(), [
    { id: 0xcccccccc, ageMs: 4 },
    { id: 0xbbbbbbbb, ageMs: 34 },
    { id: 0xa, ageMs: RETENTION_MS + 34 },
  ]);
});
