// Reads and walks of a file in which any byte may be wrong, and what its checksums prove.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  bucketOf,
  checksumsOf,
  fileOf,
  nodeOf,
  recordAt,
  revisionKey,
  sourceOf,
} from '../../../test/doubles/bolt-pages.js';
import { flipBit, PAGE } from '../../../test/doubles/salvage-world.js';
import { u64BigEndian } from '../../base/bytes.js';
import { DiskError } from '../../host/host.js';
import { BUCKETS } from '../../storage/backend/backend.js';
import { newFileImage } from '../../storage/bolt/page.js';
import { LISTED_MAX } from './damage.js';
import { elementsOf } from './page-source.js';
import { RootSurvey } from './root-survey.js';
import { reaches, walkTree } from './tree-walk.js';

const failingAt = (badByte) => (at, length) => {
  if (at <= badByte && badByte < at + length) throw new DiskError('EIO', 'read', '/db');
};

test('the page size comes from either meta page', () => {
  const sizeOf = (bytes) => sourceOf(bytes).pageSizeBytes;
  for (const size of [1024, 2048, 4096, 8192, 16_384, 32_768, 65_536]) {
    const image = () => Buffer.from(newFileImage(size));
    assert.deepEqual([image().fill(0, 0, size), image().fill(0, size)].map(sizeOf), [size, size]);
  }
  assert.equal(
    sourceOf(Buffer.from(newFileImage(131_072))).metas.some((meta) => typeof meta !== 'string'),
    false,
  );
  assert.deepEqual(
    [sizeOf(Buffer.alloc(0)), sourceOf(Buffer.alloc(PAGE + 1)).pagesCount],
    [PAGE, 2],
  );
});

test('a node has its overflow pages, unless the file ends or the header belongs elsewhere', () => {
  const bytes = fileOf({ 14: [['a', '.'.repeat(PAGE)]] });
  const summary = (source, page) => [
    source.node(page).bytes.length / PAGE,
    source.node(page).problem,
  ];
  assert.deepEqual(summary(sourceOf(bytes), 14), [2, undefined]);
  assert.deepEqual(summary(sourceOf(bytes.subarray(0, 15 * PAGE)), 14), [
    1,
    'page 14: extends past the end of the file',
  ]);
  assert.deepEqual(summary(sourceOf(bytes.subarray(PAGE)), 13), [
    1,
    'page 13: identifies itself as 14',
  ]);
  assert.deepEqual(summary(sourceOf(bytes, failingAt(15 * PAGE)), 14), [
    2,
    'page 14: cannot be read (EIO)',
  ]);
  bytes.writeUInt32LE(65_536, 14 * PAGE + 12);
  assert.deepEqual(summary(Object.assign(sourceOf(bytes), { pagesCount: 100_000 }), 14), [
    1,
    'page 14: is too large',
  ]);
});

test('sequential pages are read ahead, except beside a bad sector', () => {
  const bytes = fileOf(
    Object.fromEntries(Array.from({ length: 40 }, (_, page) => [page, [[`${page}`, '']]])),
    40,
  );
  const reads = [];
  const source = sourceOf(
    bytes,
    (at, length) => length >= PAGE && reads.push(`${at / PAGE}+${length / PAGE}`),
  );
  const pages = [30, 5, 6, 7, 21, 22, 6, 7, 2, 3, 4, 18, 30];
  assert.deepEqual(
    pages.map((page) => Number(source.node(page).elements[0].key)),
    pages,
  );
  assert.equal(reads.join(), '30+1,5+1,6+16,22+16,6+1,7+16,2+1,3+16,30+1');
  const failing = sourceOf(bytes, failingAt(8 * PAGE));
  assert.deepEqual(
    [6, 7, 8, 9].map((page) => failing.node(page).problem),
    [undefined, undefined, 'page 8: cannot be read (EIO)', undefined],
  );
});

test('the search for leaves skips meta pages, branches, malformed and unwanted pages', () => {
  const bytes = fileOf({ 1: [], 2: [], 3: [['a', 2]], 4: [], 5: [['a', 'b']], 15: [] }).fill(
    0xff,
    5 * PAGE + 20,
    5 * PAGE + 24,
  );
  assert.deepEqual(
    [...sourceOf(bytes).leaves((page) => page !== 4)].map(({ page }) => page),
    [2, 15],
  );
});

test('the first and the last bit of a page are corrected in later reads, and two bits are not', () => {
  const good = Buffer.concat([newFileImage(1024), Buffer.alloc(2048)]);
  nodeOf(4, [['a', '.'.repeat(1100)]])
    .fill(1, 12, 13)
    .copy(good, 4096);
  const checksums = sourceOf(good).checksumsOf(sourceOf(good).node(4));
  for (const [page, at, mask, expected] of [
    [4, 4096, 1, true],
    [5, 6143, 0x80, true],
    [5, 5120, 3, false],
  ]) {
    const source = sourceOf(Buffer.from(good).fill(good[at] ^ mask, at, at + 1));
    assert.equal(source.correctBit(page, checksums[page - 4]), expected);
    assert.deepEqual(Buffer.from(source.node(3).bytes), good.subarray(3072, 4096));
    assert.equal(good.subarray(4096).equals(source.node(4).bytes), expected);
  }
});

test('elements outside their page, or with too long a key, are left out', () => {
  const keysOf = (bytes) =>
    elementsOf(bytes)
      .map(({ key, value }) => `${key.length}+${value.length}`)
      .join();
  const leaf = nodeOf(2, [
    ['a', 'x'],
    ['bb', 'yy'],
  ]);
  assert.deepEqual(
    [leaf, leaf.subarray(0, -1), leaf.subarray(0, 40), nodeOf(2, [['', '']])].map(keysOf),
    ['1+1,2+2', '1+1', '', '0+0'],
  );
  assert.equal(
    keysOf(
      nodeOf(2, [
        ['k'.repeat(32_768), ''],
        ['k'.repeat(32_769), ''],
      ]),
    ),
    '32768+0',
  );
  const [branch] = elementsOf(nodeOf(2, [['', 7]]).fill(1, 16, 17));
  assert.deepEqual([branch.isBucket, branch.child, elementsOf(leaf)[0].child], [false, 7, 0]);
});

const TREE = {
  2: [
    ['a', 3],
    ['b', 4],
  ],
  3: [bucketOf('a', [['x', '']])],
  4: [bucketOf('b', 5), bucketOf('c', 10)],
  5: [
    ['d', 6],
    ['m', 7],
  ],
  6: [
    ['d', 8],
    ['g', 9],
  ],
  7: [['m', '']],
  8: [
    ['d', ''],
    ['e', ''],
  ],
  9: [['g', '']],
  10: [['a', '']],
};

for (const [title, pages, expected] of [
  ['a sound tree', {}, '2,3,a3,4,c10,b5,b6,b8,b9,b7'],
  [
    'a key below its branch',
    { 9: [['f', '']] },
    '2,3,a3,4,c10,b5,b6,b8,page 9: key 0 is out of order,b7',
  ],
  [
    'a key of the next branch',
    { 9: [['m', '']] },
    '2,3,a3,4,c10,b5,b6,b8,page 9: key 0 is out of order,b7',
  ],
  [
    'equal keys',
    {
      8: [
        ['d', ''],
        ['d', ''],
      ],
    },
    '2,3,a3,4,c10,b5,b6,page 8: key 1 is out of order,b9,b7',
  ],
  [
    'a cycle',
    {
      6: [
        ['d', 5],
        ['g', 9],
      ],
    },
    '2,3,a3,4,c10,b5,b6,page 5: multiple references,b9,b7',
  ],
  [
    'an inline bucket out of order',
    {
      3: [
        bucketOf('a', [
          ['y', ''],
          ['x', ''],
        ]),
      ],
    },
    '2,3,page 3: key 1 is out of order,4,c10,b5,b6,b8,b9,b7',
  ],
]) {
  test(`walk: ${title}`, () => {
    const visits = [...walkTree(sourceOf(fileOf({ ...TREE, ...pages })), 2, '')];
    assert.equal(
      visits.map(({ place, problem }) => problem ?? `${place.bucket}${place.page}`).join(),
      expected,
    );
  });
}

test('a root reaches a page only on the path to its first key', () => {
  const isReached = (bucket, page, lower) =>
    reaches(sourceOf(fileOf(TREE)), 2, { bucket, page, lower });
  assert.deepEqual(
    [
      ['b', 9, 'g'],
      ['b', 7, 'm'],
      ['c', 10],
      ['', 4],
    ].map((place) => isReached(...place)),
    [true, true, true, true],
  );
  assert.deepEqual(
    [
      ['b', 8, 'g'],
      ['b', 7, 'g'],
      ['b', 10, 'g'],
      ['b', 9],
    ].map((place) => isReached(...place)),
    [false, false, false, false],
  );
});

const META = [
  ['consistent_index', u64BigEndian(7)],
  ['finishedCompactRev', revisionKey(3)],
  ['scheduledCompactRev', revisionKey(2)],
];
const SOUND = {
  2: [bucketOf('key', 3), bucketOf('meta', META)],
  3: [
    [revisionKey(2), 4],
    [revisionKey(4), 5],
  ],
  4: [recordAt(2), recordAt(3, 'third')],
  5: [recordAt(4)],
};
const INLINE = { 2: [bucketOf('key', [recordAt(2, 'third')]), bucketOf('meta', META)] };
const flipped = (bytes) => flipBit(bytes, bytes.indexOf('third'));
const lost = (page) => (bytes) => bytes.fill(0, page * PAGE, (page + 1) * PAGE);
const stale = (page) => (_bytes, root) => root.checksums.fill(1, page, page + 1);
const without = (field) => (_bytes, root) => Object.assign(root, { [field]: undefined });

for (const [title, pages, damages, expected] of [
  ['an intact tree', SOUND, [], 'intact at 7, compacted 3, differing , incomplete 0; 3 in meta'],
  [
    'an intact tree and a stale checksum file',
    SOUND,
    [stale(4)],
    'intact at 7, compacted 3, differing 4, incomplete 0; 3 in meta',
  ],
  [
    'no digest',
    SOUND,
    [flipped, without('digest')],
    'no-checksums at 7, compacted 3, differing 4, incomplete 0; 3 in meta',
  ],
  [
    'a wrong page',
    SOUND,
    [flipped],
    'located at 7, compacted 3, differing 4, incomplete 1; 3 in meta; page 4: wrong checksum (bucket "key", revisions 2 to 4) k2,k3',
  ],
  [
    'a wrong page and no checksum file',
    SOUND,
    [flipped, without('checksums')],
    'unlocated at 7, compacted 3, differing , incomplete 0; 3 in meta',
  ],
  [
    'a wrong page and a stale checksum file',
    SOUND,
    [flipped, stale(5)],
    'unlocated at 7, compacted 3, differing 4,5, incomplete 0; 3 in meta',
  ],
  [
    'a wrong digest',
    SOUND,
    [(_bytes, root) => Object.assign(root, { digest: 1 })],
    'unlocated at 7, compacted 3, differing , incomplete 0; 3 in meta',
  ],
  [
    'a lost branch',
    SOUND,
    [lost(3)],
    'located at 7, compacted 3, differing 3, incomplete 1; 3 in meta; page 3: identifies itself as 0 (bucket "key")',
  ],
  [
    'a lost branch and no checksum file',
    SOUND,
    [lost(3), without('checksums')],
    'unlocated at 7, compacted 3, differing , incomplete 1; 3 in meta; page 3: identifies itself as 0 (bucket "key")',
  ],
  [
    'a lost branch and a stale checksum file',
    SOUND,
    [lost(3), stale(2)],
    'unlocated at 7, compacted 3, differing 2,3, incomplete 1; 3 in meta; page 3: identifies itself as 0 (bucket "key")',
  ],
  [
    'a wrong page of inline buckets',
    INLINE,
    [flipped],
    'located at undefined, compacted Infinity, differing 2, incomplete 10; page 2: wrong checksum (the list of buckets, and the small ones) k2',
  ],
  [
    'keys outside the range of their leaf',
    { ...SOUND, 4: [recordAt(1), recordAt(2), recordAt(4)] },
    [],
    'intact at 7, compacted 3, differing , incomplete 1; 3 in meta; page 4: key 0 is out of order (bucket "key", revisions 2 to 4) k2',
  ],
  [
    'an invalid user, whose name is no key',
    { 2: [bucketOf('authUsers', [['u', '\x0a\x01u\x12']])] },
    [],
    'intact at 0, compacted 0, differing , incomplete 1; page 2: 1 of its records cannot be decoded (bucket "authUsers")',
  ],
  ['a new file', { 2: [] }, [], 'intact at 0, compacted 0, differing , incomplete 0'],
  [
    'a foreign bucket beside all others',
    { 2: [...BUCKETS, 'other'].map((name) => bucketOf(name, [])) },
    [],
    'intact at 0, compacted 0, differing , incomplete 0',
  ],
  [
    'a renamed bucket',
    { 2: [...BUCKETS.slice(0, -1), 'metb'].map((name) => bucketOf(name, [])) },
    [],
    'intact at undefined, compacted Infinity, differing , incomplete 1; bucket meta is missing',
  ],
  [
    'a lease in a leaf below a branch',
    {
      2: [bucketOf('lease', 3)],
      3: [
        ['1', 4],
        ['2', 5],
      ],
      4: [['12345678', '\x08\x01']],
      5: [
        ['2', ''],
        ['22345678', '\x08\x02'],
      ],
    },
    [],
    'intact at 0, compacted 0, differing , incomplete 1; 2 in lease; page 5: 1 of its records cannot be decoded (bucket "lease")',
  ],
]) {
  test(`survey: ${title}`, () => {
    const bytes = fileOf(pages);
    const checksums = checksumsOf(bytes);
    const root = {
      page: 2,
      checksums,
      digest: Object.keys(pages).reduce((sum, page) => (sum + checksums[page]) >>> 0, 0),
    };
    for (const damage of damages) damage(bytes, root);
    const survey = new RootSurvey({ ...root, source: sourceOf(bytes) });
    const { verification, index, compactRevision, differing, incompleteBuckets, buckets, damage } =
      survey;
    const filled = [...buckets]
      .filter(([, { size }]) => size > 0)
      .map(([name, { size }]) => `${size} in ${name}`);
    const problems = damage.map(({ problem, keys }) => `${problem} ${keys}`.trim());
    const state = `${verification} at ${index}, compacted ${compactRevision}, differing ${differing}, incomplete ${incompleteBuckets.size}`;
    assert.equal([state, ...filled, ...problems].join('; '), expected);
  });
}

test('survey: keys are listed for a limited number of pages', () => {
  const children = Array.from({ length: LISTED_MAX + 2 }, (_, i) => [revisionKey(i + 2), 13 + i]);
  const leaves = children.map(([key, page]) => [page, [[key, '\x0a\x01k']]]);
  const bytes = fileOf(
    { 2: [bucketOf('key', 3)], 3: children, ...Object.fromEntries(leaves) },
    LISTED_MAX + 15,
  );
  const { damage } = new RootSurvey({ source: sourceOf(bytes), page: 2 });
  assert.deepEqual(
    damage.slice(-2).map(({ keys }) => keys),
    [['k'], []],
  );
});
