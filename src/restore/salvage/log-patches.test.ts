// Which revisions are rebuilt from the WAL, and the limits on the memory for that.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  deleteOf,
  entriesOf,
  grantOf,
  putOf,
  SalvageWorld,
} from '../../../test/doubles/salvage-world.js';
import { fromLatin1 } from '../../base/bytes.js';
import { encodeKeyValue } from '../../wire/gen/mvccpb.js';
import { EntryType } from '../../wire/gen/raftpb.js';
import { findPatches } from './log-patches.js';

const OPEN = Number.POSITIVE_INFINITY;
/** What one entry or record may have: 64 MiB, less the overhead of an item. */
const ITEM_BYTES_MAX = 64 * 1_048_576 - 256;

const stored = (main, key = `k${main}`, more = {}) => {
  const fields = { createRevision: main, modRevision: main, version: 1, lease: 0n };
  const bytes = encodeKeyValue({ key, value: fromLatin1(''), ...fields, ...more });
  return { main, sub: 0, isTombstone: false, bytes };
};
const tombstone = (main, key) => ({ ...stored(main, key), isTombstone: true });

/** A record of a one-letter key. Its value is never written, so it takes no time to build. */
function large(main, key, sizeBytes) {
  const bytes = new Uint8Array(sizeBytes);
  const length = [0, 7, 14, 21].map((shift) => (((sizeBytes - 8) >> shift) & 0x7f) | 0x80);
  length[3] &= 0x7f;
  bytes.set([0x0a, 1, key.charCodeAt(0), 0x2a, ...length]);
  return { main, sub: 0, isTombstone: false, bytes };
}

/**
 * Revisions 2 to 9 are puts, and each is an anchor. `inserted` entries precede the put of revision 7,
 * and `replaced` records take the place of those with their revision.
 */
async function patchesOf({ lost = [], suspects = [], inserted = [], replaced = [], ...options }) {
  const revisions = [2, 3, 4, 5, 6, 7, 8, 9];
  const { anchored = revisions, compactRevision = 0 } = options;
  const all = entriesOf(revisions.map((main) => putOf(`k${main}`)));
  all.splice(7, 0, ...inserted);
  const indexOf = (revision) => revision + 1 + (revision < 7 ? 0 : inserted.length);
  const records = revisions
    .filter((main) => !lost.some(([from, to]) => from <= main && main <= to))
    .map((main) => replaced.find((record) => record.main === main) ?? stored(main));
  const patches = await findPatches({
    host: new SalvageWorld().host,
    history: {
      gaps: lost.map(([from, to]) => ({ from, to })),
      lastRevision: records.at(-1).main,
      survey: { compactRevision, index: all.length, buckets: new Map() },
      records: () => records.values(),
    },
    log: { missing: () => [], entries: ({ from, to }) => all.slice(from - 1, to) },
    anchors: anchored.map((revision) => ({ revision, index: indexOf(revision) })),
    suspects: suspects.map((main) => ({ main, sub: 0 })),
  });
  return patches.map(({ from, to }) => `${from}-${to}`).join();
}

const inserting = (...requests) => ({ inserted: entriesOf(requests).slice(2) });
const SIXTH = { lost: [[6, 6]] };
const END = { lost: [[6, OPEN]] };
const LAST_FOUR = { lost: [[6, 9]], anchored: [5] };
const ACCESS = inserting({ authRoleAdd: { name: 'reader' } });
/** It deletes nothing unless a key from b to d exists. */
const RANGE = { ...SIXTH, ...inserting(deleteOf('b', 'd')) };
const putsBytes = 2 * (entriesOf([putOf('k6')])[2].data.length + 256);
const padded = (moreBytes) => ({
  ...SIXTH,
  inserted: [
    {
      type: EntryType.confChange,
      term: 1,
      data: new Uint8Array(ITEM_BYTES_MAX - putsBytes + moreBytes),
    },
  ],
});

for (const [title, input, expected] of [
  ['no loss', () => ({}), ''],
  ['a suspect before a gap', () => ({ ...SIXTH, suspects: [2] }), '2-3,6-7'],
  ['a suspect beside a gap', () => ({ ...SIXTH, suspects: [5] }), '5-7'],
  ['a suspect last record', () => ({ suspects: [9] }), '9-9'],
  ['distant anchors', () => ({ ...SIXTH, anchored: [2, 4, 8, 9] }), '4-8'],
  ['no earlier anchor', () => ({ ...SIXTH, anchored: [7] }), ''],
  ['a compacted anchor', () => ({ ...SIXTH, compactRevision: 6 }), ''],
  ['a lost end', () => END, '6-Infinity'],
  ['a change of access that a record confirms', () => ({ ...SIXTH, ...ACCESS }), '6-7'],
  ['a change of access that no record confirms', () => ({ ...END, ...ACCESS }), ''],
  [
    'a lease that is granted and revoked',
    () => ({ ...SIXTH, ...inserting(grantOf(1n), { leaseRevoke: { id: 1n } }) }),
    '6-7',
  ],
  ['a surviving record that the WAL lacks', () => ({ ...SIXTH, replaced: [stored(7, 'x')] }), ''],
  ['a suspect of another length', () => ({ suspects: [6], replaced: [stored(6, 'longer')] }), ''],
  ['a delete that adds a revision', () => ({ ...RANGE, replaced: [stored(2, 'b')] }), ''],
  [
    'a delete of a deleted key',
    () => ({ ...RANGE, replaced: [stored(2, 'b'), tombstone(3, 'b')] }),
    '6-7',
  ],
  [
    'a delete of a key from an earlier patch',
    () => ({ lost: [[2, 2], ...SIXTH.lost], ...inserting(deleteOf('k2')) }),
    '2-3',
  ],
  [
    'a delete of a key from revisions that stay as they are',
    () => ({ ...RANGE, suspects: [2], replaced: [stored(2, 'b')] }),
    '',
  ],
  [
    'a surviving change that the WAL lacks',
    () => ({ ...SIXTH, replaced: [{ ...stored(7), sub: 1 }] }),
    '',
  ],
  [
    'a put of an existing key',
    () => ({
      ...SIXTH,
      replaced: [stored(2, 'k7'), stored(7, 'k7', { createRevision: 2, version: 2 })],
    }),
    '6-7',
  ],
  [
    'a put with a lease whose grant failed',
    () => ({
      ...SIXTH,
      ...inserting({ leaseGrant: { id: 1n, ttl: 1e10 } }, putOf('x', '', { lease: 1n })),
    }),
    '6-7',
  ],
  ['a replay that ends at the last revision', () => LAST_FOUR, '5-9'],
  [
    'a replay that ends after the last revision',
    () => ({ ...LAST_FOUR, ...inserting(putOf('x')) }),
    '',
  ],
  [
    'a replay that ends before the lost end',
    () => ({
      lost: [
        [2, 2],
        [10, OPEN],
      ],
    }),
    '2-3',
  ],
  ['a lost end above the size limit', () => ({ ...padded(1024), ...END }), ''],
  ['entries at the size limit', () => padded(0), '6-7'],
  ['entries above the size limit', () => padded(1), ''],
  [
    'touched records at the size limit',
    () => ({
      ...RANGE,
      replaced: [stored(2, 'b'), large(3, 'b', ITEM_BYTES_MAX), tombstone(4, 'b')],
    }),
    '6-7',
  ],
  [
    'touched records above the size limit',
    () => ({ ...RANGE, replaced: [large(2, 'b', ITEM_BYTES_MAX + 1), tombstone(3, 'b')] }),
    '',
  ],
  [
    'large records on both sides of a range',
    () => ({
      ...RANGE,
      replaced: [large(2, 'a', ITEM_BYTES_MAX + 1), large(3, 'd', ITEM_BYTES_MAX + 1)],
    }),
    '6-7',
  ],
]) {
  test(`findPatches: ${title}`, async () => assert.equal(await patchesOf(input()), expected));
}

test('findPatches reads nothing for a window with fewer entries than revisions', async () => {
  const records = () => ({ next: assert.fail });
  const survey = { compactRevision: 0, index: 12 };
  const patches = await findPatches({
    history: { gaps: [{ from: 6, to: 7 }], lastRevision: 8, survey, records },
    log: { missing: () => [], entries: assert.fail },
    anchors: [
      { revision: 5, index: 10 },
      { revision: 8, index: 12 },
    ],
    suspects: [],
  });
  assert.deepEqual(patches, []);
});
