// Which of the two commits and the received snapshots is salvaged, and how far the WAL had reached.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  bucketOf,
  checksumsOf,
  fileOf,
  recordAt,
  revisionKey,
  sourceOf,
} from '../../../test/doubles/bolt-pages.js';
import {
  lazySpecimen,
  MEMBER_ID,
  PAGE,
  PATHS,
  putOf,
  SalvageWorld,
} from '../../../test/doubles/salvage-world.js';
import { u64BigEndian } from '../../base/bytes.js';
import { DiskError } from '../../host/host.js';
import { ChecksumFile } from '../../storage/backend/checksum-file.js';
import { PageChecksums } from '../../storage/bolt/page-checksums.js';
import { chooseRoot } from './root-choice.js';
import { RootSurvey } from './root-survey.js';

const rootOf = (index, branch) => [
  bucketOf('key', branch),
  bucketOf('meta', [['consistent_index', u64BigEndian(index)]]),
];
const branchOf = (leaf) => [
  [revisionKey(2), 6],
  [revisionKey(3), leaf],
];
/** The newest commit is at entry 9, and the older one at entry 7. They share leaf 6. */
const PAGES = {
  2: rootOf(9, 4),
  3: rootOf(7, 5),
  4: branchOf(7),
  5: branchOf(8),
  6: [recordAt(2)],
  7: [recordAt(3)],
  8: [recordAt(3)],
};
const [NEWEST, OLDER] = [
  [2, 4, 6, 7],
  [3, 5, 6, 8],
];

function choiceOf({
  lost = [],
  missing = [],
  unstamped = [],
  wrongDigest = [],
  hasOlder = true,
  pages = {},
  wal = {},
}) {
  const bytes = fileOf({ ...PAGES, ...pages });
  const checksums = checksumsOf(bytes);
  for (const page of lost) bytes.fill(0, page * PAGE, (page + 1) * PAGE);
  const source = sourceOf(bytes);
  const [root, older] = [NEWEST, OLDER].map((own) => {
    const [page] = own;
    const digest = own.reduce(
      (sum, each) => (sum + checksums[each]) >>> 0,
      Number(wrongDigest.includes(page)),
    );
    return unstamped.includes(page) ? { source, page } : { source, page, digest, checksums };
  });
  const log = {
    ...wal,
    missing: ({ from, to }) => missing.filter((span) => span.from >= from && span.to <= to),
  };
  const directory = {
    newest: new RootSurvey(root),
    older: hasOlder ? older : undefined,
    log,
    lastIndex: 8,
    hasLogWitness: wal.isWitnessed,
  };
  const { name, survey, lastIndex } = chooseRoot(directory, []);
  return `${name}, page ${survey.root.page}, up to ${lastIndex}`;
}

for (const [title, options, expected] of [
  ['an intact newest commit', {}, 'the database, page 2, up to 9'],
  [
    'damage of the newest commit',
    { lost: [7] },
    'the previous commit of the database, page 3, up to 9',
  ],
  ['damage of the only commit', { lost: [7], hasOlder: false }, 'the database, page 2, up to 9'],
  ['damage that the commits share', { lost: [6] }, 'the database, page 2, up to 9'],
  [
    'shared damage, and more in the newest',
    { lost: [6, 7] },
    'the previous commit of the database, page 3, up to 9',
  ],
  ['as much damage in both', { lost: [7, 8] }, 'the database, page 2, up to 9'],
  [
    'an entry between the commits is lost',
    { lost: [7], missing: [{ from: 8, to: 8 }] },
    'the database, page 2, up to 9',
  ],
  [
    'the entry of the older commit is lost',
    { lost: [7], missing: [{ from: 7, to: 7 }] },
    'the previous commit of the database, page 3, up to 9',
  ],
  [
    'a lost newest root, and lost entries',
    { lost: [2], missing: [{ from: 8, to: 8 }] },
    'the previous commit of the database, page 3, up to 8',
  ],
  [
    'unlocated against located damage',
    { wrongDigest: [2], lost: [8] },
    'the previous commit of the database, page 3, up to 9',
  ],
  [
    'located against unlocated damage',
    { wrongDigest: [3], lost: [7] },
    'the database, page 2, up to 9',
  ],
  [
    'only the older commit has checksums',
    { unstamped: [2] },
    'the previous commit of the database, page 3, up to 9',
  ],
  ['neither has checksums', { unstamped: [2, 3] }, 'the database, page 2, up to 9'],
  [
    'damage without checksums',
    { unstamped: [2, 3], lost: [7] },
    'the previous commit of the database, page 3, up to 9',
  ],
  [
    'the root with the highest index is found',
    {
      lost: [2, 3],
      pages: {
        9: rootOf(4, 5),
        10: rootOf(5, 5),
        11: rootOf(5, 5),
        12: [['meta', rootOf(6, 5)[1][1]]],
        13: [bucketOf('meta', 5)],
        14: [bucketOf('meta', [['consistent_index', '\x01'.repeat(9)]])],
        15: [bucketOf('metb', [['consistent_index', u64BigEndian(6)]])],
      },
    },
    'an unreferenced root of the database, page 10, up to 8',
  ],
  ...[
    ['a root from before a restore is passed over', {}, 8, 'page 10'],
    ['without a lower root, one beyond the WAL counts', {}, 0, 'page 9'],
    ['a root may be beyond a WAL that has lost its end', { openEnd: 'torn' }, 8, 'page 9'],
    ['the checksum file bounds a torn WAL', { openEnd: 'torn', isWitnessed: true }, 8, 'page 10'],
    ['a root may be beyond a WAL without a restore', { startsEmpty: true }, 8, 'page 9'],
  ].map(([title, wal, index, page]) => [
    title,
    { wal, lost: [2, 3], pages: { 9: rootOf(9, 5), 10: rootOf(index, 5) } },
    `an unreferenced root of the database, ${page}, up to 8`,
  ]),
  [
    'no root is left',
    { lost: [2, 3], pages: { 9: rootOf(0, 5) } },
    'the database, page 2, up to 8',
  ],
]) {
  test(title, () => assert.equal(choiceOf(options), expected));
}

/** Returns the pages that were searched, and those that stay corrected. Only `flipped` can be corrected. */
function searchOf({ flipped = [], garbled = [], stale = [], unknown = [], pageSizeBytes = PAGE }) {
  const chain = {
    2: rootOf(9, 3),
    3: [['a', 4]],
    4: [['a', 5]],
    5: [['a', 6]],
    6: [['a', 7]],
    7: [
      ['a', 8],
      ['b', 9],
    ],
    8: [],
    9: [],
  };
  const good = fileOf(chain);
  const checksums = checksumsOf(good);
  const digest = checksums.subarray(2, 10).reduce((sum, each) => sum + each) >>> 0;
  const bytes = Buffer.from(good);
  for (const page of [...flipped, ...garbled, ...unknown]) bytes[page * PAGE] ^= 16;
  for (const page of stale) checksums[page]++;
  for (const page of unknown) checksums[page] = 0;
  const source = sourceOf(bytes);
  const searched = [];
  source.correctBit = (page) => {
    searched.push(page);
    if (flipped.includes(page))
      source.corrected.set(page, good.subarray(page * PAGE, (page + 1) * PAGE));
  };
  const newest = new RootSurvey({ source, page: 2, digest, checksums });
  Object.assign(source, { pageSizeBytes });
  const { survey } = chooseRoot({ newest, log: { missing: () => [] }, lastIndex: 9 }, []);
  return `searched ${searched}; corrected ${[...source.corrected.keys()]}; ${survey.verification}`;
}

for (const [title, options, expected] of [
  ['an intact tree is not searched', { stale: [8] }, 'searched ; corrected ; intact'],
  [
    'a corrected branch leads to further damage',
    { flipped: [6, 8], garbled: [9] },
    'searched 6,8,9; corrected 6,8; located',
  ],
  ['a page is searched once', { flipped: [8], garbled: [9] }, 'searched 8,9; corrected 8; located'],
  [
    'four levels are corrected',
    { flipped: [3, 4, 5, 6, 7] },
    'searched 3,4,5,6; corrected 3,4,5,6; located',
  ],
  ['a page without a checksum is not searched', { unknown: [8] }, 'searched ; corrected ; located'],
  [
    'a stale checksum file corrects nothing',
    { flipped: [8], garbled: [9], stale: [3] },
    'searched 3,8,9; corrected ; unlocated',
  ],
  [
    'the search is limited by the bytes to hash',
    { garbled: [8, 9], pageSizeBytes: 65_536 },
    'searched 8; corrected ; located',
  ],
]) {
  test(title, () => assert.equal(searchOf(options), expected));
}

const specimen = lazySpecimen([putOf('a')]);

async function withSavedIndex(loggedIndex, prepare) {
  const world = new SalvageWorld((await specimen()).files);
  const file = new ChecksumFile(
    world.disk,
    undefined,
    PATHS.checksumsPath,
    new PageChecksums(PAGE, new Uint32Array(2)),
    true,
  );
  file.onCommit([], { loggedIndex, logOwner: Number(MEMBER_ID) });
  await new Promise((done) => file.flush(done));
  prepare(world);
  const { lastIndex, hasLogWitness } = world.survey();
  return [lastIndex, hasLogWitness];
}

test('the checksum file shows how far the WAL had reached, with or without meta pages', async () => {
  const withoutPages = (count) => (world) =>
    world.edit(PATHS.dbPath, (bytes) => bytes.fill(0, 0, count * PAGE));
  assert.deepEqual(await withSavedIndex(9, withoutPages(0)), [9, true]);
  assert.deepEqual(await withSavedIndex(9, withoutPages(1)), [9, true]);
  assert.deepEqual(await withSavedIndex(1, withoutPages(2)), [3, true]);
  assert.deepEqual(await withSavedIndex(0, withoutPages(2)), [3, false]);
});

test('a survey reports unreadable files, and needs no directory', () => {
  const world = new SalvageWorld([
    [`${PATHS.snapDir}/a.snap`, Buffer.of(1)],
    [`${PATHS.snapDir}/0000000000000001.snap.db`, Buffer.alloc(0)],
    [`${PATHS.snapDir}/other.snap.db`, Buffer.alloc(0)],
  ]);
  const problems = () => world.survey().damage.map(({ problem }) => problem);
  const open = world.disk.open.bind(world.disk);
  world.disk.open = (path, options) => {
    if (path.endsWith('.snap')) throw new DiskError('EIO', 'open', path);
    return open(path, options);
  };
  assert.deepEqual(problems(), [
    'the file is missing or empty',
    'the file is missing or empty',
    'cannot be read (EIO)',
  ]);
  world.disk.removeTreeNow(PATHS.memberDir);
  assert.deepEqual(problems(), ['the file is missing or empty']);
});
