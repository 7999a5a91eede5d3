// Which entries are left in a damaged WAL, and what is reported.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  garble,
  MEMBER_ID,
  PATHS,
  SalvageWorld,
  segmentOf,
  segmentPath,
} from '../../../test/doubles/salvage-world.js';
import { fromLatin1 } from '../../base/bytes.js';
import { DiskError } from '../../host/host.js';
import { DamagedFile } from '../../storage/bolt/page.js';
import { EntryType } from '../../wire/gen/raftpb.js';
import { readTolerantly } from './damage.js';
import { SurvivingLog } from './surviving-log.js';

const entry = (index, term = 1, data = fromLatin1(`<${index}.${term}>`)) => ({
  type: EntryType.normal,
  index,
  term,
  data,
});
const run = (from, to, term = 1) =>
  Array.from({ length: to - from + 1 }, (_, i) => entry(from + i, term));
const addition = (index) => ({ ...entry(index), type: EntryType.confChange });
const ALL = { from: 1, to: Number.POSITIVE_INFINITY };

/** Where the frame of a small entry starts. */
const frameOf = (bytes, text) => bytes.lastIndexOf('\x08\x02\x10', bytes.indexOf(text)) - 8;
const lost = (bytes, ...texts) =>
  texts.reduce((_, text) => garble(bytes, bytes.indexOf(text)), bytes);
const inFrame = (bytes, text, offset, change) => {
  const at = frameOf(bytes, text) + offset;
  return bytes.fill(change(bytes[at]), at, at + 1);
};
const framesOf = (records) => segmentOf(records, 0).subarray(segmentOf([], 0).length);
const spliced = (before, inserted, after) => {
  const [whole, at] = [segmentOf([...before, ...after]), segmentOf(before, 0).length];
  return Buffer.concat([whole.subarray(0, at), framesOf(inserted), whole.subarray(at)]);
};

function logOf(segments, wrap = (disk) => disk) {
  const world = new SalvageWorld();
  for (const [sequence, index, bytes] of segments) world.write(segmentPath(sequence, index), bytes);
  return { world, log: new SurvivingLog(wrap(world.disk), PATHS.walDir, () => undefined) };
}

function summaryOf(log) {
  const entries = [...log.entries(ALL)].map(({ index, term }) =>
    term === 1 ? index : `${index}.${term}`,
  );
  const flags = [
    log.startsEmpty && 'from empty',
    log.commit > 0 && `commit ${log.commit}`,
    log.openEnd,
  ];
  const problems = log.damage.map(({ problem }) => problem);
  return [`${entries.join()} up to ${log.lastIndex}`, ...flags.filter(Boolean), ...problems].join(
    '; ',
  );
}

const one = (bytes) => [[0, 0, bytes]];
const long = (index) => entry(index, 1, Buffer.alloc(2000, 'x'));

for (const [title, segments, expected] of [
  ['a head that continues a checksum', one(segmentOf(run(5, 6), 1024, 77)), '5,6 up to 6'],
  [
    'a damaged head checksum',
    one(segmentOf(run(5, 6), 1024, 77).fill(78, 11, 12)),
    '5,6 up to 6; no valid record in bytes 16 to 39, after entry 0',
  ],
  [
    'a damaged length and value',
    one(inFrame(lost(segmentOf(run(1, 4)), '2.1>'), '<###', 0, () => 1)),
    '1,3,4 up to 4; from empty; no valid record in bytes 72 to 103, after entry 1',
  ],
  [
    'a tag in damaged bytes',
    one(segmentOf(run(1, 5)).fill(8, 72, 104)),
    '1,4,5 up to 5; from empty; no valid record in bytes 72 to 135, after entry 1',
  ],
  [
    'a record that ends with the file',
    one(segmentOf([entry(1, 1, Buffer.alloc(6, 1))], 0)),
    '1 up to 1; from empty; the WAL does not end in preallocated space',
  ],
  ['zeros after the last word', one(segmentOf(run(1, 2), 1026)), '1,2 up to 2; from empty'],
  [
    'states around the entries after damage',
    one(
      lost(
        segmentOf([
          ...run(1, 2),
          { commit: 1 },
          entry(3),
          { commit: 2 },
          ...run(4, 5),
          { commit: 3 },
        ]),
        '<2.1>',
        '<4.1>',
      ),
    ),
    '1,3,5 up to 5; from empty; commit 3; no valid record in bytes 72 to 103, after entry 1; no valid record in bytes 184 to 215, after entry 3',
  ],
  [
    'only states after the second damage',
    one(lost(segmentOf([...run(1, 4), { commit: 1 }, { commit: 2 }]), '<2.1>', '<4.1>')),
    '1,3 up to 3; from empty; commit 2; the end of the WAL is torn or damaged; no valid record in bytes 72 to 103, after entry 1; no valid record in bytes 136 to 167, after entry 3',
  ],
  [
    'a misplaced write that passes the last entry',
    one(spliced(run(1, 4), run(3, 6), run(5, 6))),
    '1,2,3,4,6 up to 6; from empty; no valid record in bytes 168 to 327, after entry 4',
  ],
  [
    'a misplaced write that reaches the next run',
    one(spliced(run(1, 2), run(3, 5), run(4, 8))),
    '1,2,5,6,7,8 up to 8; from empty; no valid record in bytes 104 to 231, after entry 2',
  ],
  [
    'a run before a longer one',
    one(lost(segmentOf(run(1, 8)), '<2.1>', '<4.1>')),
    '1,3,5,6,7,8 up to 8; from empty; no valid record in bytes 72 to 103, after entry 1; no valid record in bytes 136 to 167, after entry 3',
  ],
  [
    'a skipped entry after the bootstrap',
    one(segmentOf([addition(1), entry(2), entry(4)])),
    '1,2,4 up to 4; from empty',
  ],
  [
    'a snapshot beyond the largest index',
    one(segmentOf([entry(1), { snapshot: 2 ** 53 + 2 }, entry(2)])),
    '1,2 up to 2; from empty; the record at byte 90 has the wrong type',
  ],
  [
    'a torn first sector',
    one(segmentOf([long(1)]).fill(0, 0, 512)),
    ' up to 0; the end of the WAL is torn or damaged; no valid record in bytes 0 to 2067, after entry 0',
  ],
  [
    'zeros before later entries',
    one(
      segmentOf([
        entry(1),
        { commit: 1 },
        long(2),
        { commit: 2 },
        ...run(3, 4),
        { commit: 4 },
      ]).fill(0, 512, 1024),
    ),
    '1,3,4 up to 4; from empty; commit 4; no valid record in bytes 96 to 2127, after entry 1',
  ],
  ['no segment', [], ' up to 0; the WAL is missing'],
  [
    'a bootstrap',
    one(
      segmentOf([
        { snapshot: 0 },
        addition(1),
        addition(2),
        entry(3),
        { commit: 3 },
        { commit: 2 },
      ]),
    ),
    '1,2,3 up to 3; from empty; commit 3',
  ],
  ['only additions', one(segmentOf([addition(1)])), '1 up to 1'],
  ['a restored snapshot', one(segmentOf([addition(1), { snapshot: 1 }, entry(2)])), '1,2 up to 2'],
  [
    'a later snapshot',
    one(segmentOf([...run(1, 3), { snapshot: 2 }, { snapshot: 1 }])),
    '1,2,3 up to 3; from empty',
  ],
  [
    'damage in the bootstrap',
    one(
      lost(
        segmentOf([addition(1), { ...entry(1), index: 1, data: fromLatin1('lost') }, ...run(2, 4)]),
        'lost',
      ),
    ),
    '1,2,3,4 up to 4; no valid record in bytes 72 to 103, after entry 1',
  ],
  ['a purged start', [[3, 5, segmentOf(run(5, 6))]], '5,6 up to 6'],
  [
    'no preallocated space',
    one(segmentOf(run(1, 2), 0)),
    '1,2 up to 2; from empty; the WAL does not end in preallocated space',
  ],
  ['an overridden end', one(segmentOf([...run(1, 4), entry(3, 2)])), '1,2,3.2 up to 3; from empty'],
  [
    'an overridden last entry',
    one(segmentOf([...run(1, 3), entry(3, 2)])),
    '1,2,3.2 up to 3; from empty',
  ],
  [
    'a new term without damage',
    one(segmentOf([...run(1, 2), entry(3, 2)])),
    '1,2,3.2 up to 3; from empty',
  ],
  [
    'a received snapshot',
    one(segmentOf([...run(1, 3), { commit: 2 }, { snapshot: 9, term: 2 }, { snapshot: 1 }])),
    '1,2 up to 9; from empty; commit 2',
  ],
  [
    'a received snapshot of another term',
    one(segmentOf([...run(1, 3), { commit: 1 }, { snapshot: 3, term: 2 }])),
    '1 up to 3; from empty; commit 1',
  ],
  [
    'an interrupted snapshot, and entries that stay below it',
    one(segmentOf([...run(1, 3), { commit: 1 }, { snapshot: 9, term: 2 }, ...run(4, 5)])),
    '1,2,3,4,5 up to 5; from empty; commit 1',
  ],
  [
    'an interrupted snapshot, and entries from its index on',
    one(segmentOf([...run(1, 3), { commit: 1 }, { snapshot: 4 }, ...run(4, 5), { commit: 5 }])),
    '1,2,3,4,5 up to 5; from empty; commit 5',
  ],
  [
    'an interrupted snapshot, and a later commit of the entries before it',
    one(segmentOf([...run(1, 3), { commit: 1 }, { snapshot: 9, term: 2 }, { commit: 2 }])),
    '1,2 up to 9; from empty; commit 2',
  ],
  [
    'an installed snapshot, and an interrupted one',
    one(
      segmentOf([
        ...run(1, 3),
        { commit: 1 },
        { snapshot: 5, term: 2 },
        { commit: 5 },
        { snapshot: 9, term: 3 },
        entry(6, 2),
      ]),
    ),
    '1,6.2 up to 6; from empty; commit 5',
  ],
  [
    'a snapshot before the first entry',
    one(segmentOf([...run(5, 6), { snapshot: 4, term: 2 }])),
    '5,6 up to 6',
  ],
  [
    'a lost entry',
    one(lost(segmentOf(run(1, 5)), '<3.1>')),
    '1,2,4,5 up to 5; from empty; no valid record in bytes 104 to 135, after entry 2',
  ],
  [
    'two lost entries',
    one(lost(segmentOf(run(1, 7)), '<3.1>', '<6.1>')),
    '1,2,4,5,7 up to 7; from empty; no valid record in bytes 104 to 135, after entry 2; no valid record in bytes 200 to 231, after entry 5',
  ],
  [
    'a new term after damage',
    one(lost(segmentOf([...run(1, 3), { commit: 2 }, entry(4), ...run(5, 6, 2)]), '<4.1>')),
    '1,2,5.2,6.2 up to 6; from empty; commit 2; no valid record in bytes 160 to 191, after entry 3',
  ],
  [
    'an overriding term after damage',
    one(lost(segmentOf([...run(1, 3), { commit: 2 }, entry(4), ...run(3, 4, 2)]), '<4.1>')),
    '1,2,3.2,4.2 up to 4; from empty; commit 2; no valid record in bytes 160 to 191, after entry 3',
  ],
  [
    'a new term long after damage',
    one(lost(segmentOf([...run(1, 4), entry(5, 2)]), '<2.1>')),
    '1,3,4,5.2 up to 5; from empty; no valid record in bytes 72 to 103, after entry 1',
  ],
  [
    'only a state after damage',
    one(lost(segmentOf([...run(1, 2), { commit: 2 }]), '<2.1>')),
    '1 up to 1; from empty; commit 2; the end of the WAL is torn or damaged; no valid record in bytes 72 to 103, after entry 1',
  ],
  [
    'a damaged last entry',
    one(lost(segmentOf(run(1, 3)), '<3.1>')),
    '1,2 up to 2; from empty; the end of the WAL is torn or damaged; no valid record in bytes 104 to 135, after entry 2',
  ],
  [
    'a torn write',
    one(segmentOf([entry(1), long(2)]).fill(0, 1024)),
    '1 up to 1; from empty; the end of the WAL is torn or damaged',
  ],
  [
    'a torn write in an older segment',
    [
      [0, 0, segmentOf([entry(1), long(2)]).fill(0, 1024)],
      [1, 3, segmentOf([entry(3)])],
    ],
    '1,3 up to 3; from empty; no valid record in bytes 72 to 1023, after entry 1',
  ],
  [
    'a cut record',
    one(segmentOf([entry(1), long(2)]).subarray(0, 1001)),
    '1 up to 1; from empty; the end of the WAL is torn or damaged',
  ],
  [
    'a stray last byte',
    one(Buffer.concat([segmentOf(run(1, 2)), Buffer.of(0, 1)])),
    '1,2 up to 2; from empty; the end of the WAL is torn or damaged',
  ],
  [
    'a damaged length',
    one(inFrame(segmentOf(run(1, 3)), '<2.1>', 0, (byte) => byte ^ 16)),
    '1,2,3 up to 3; from empty; the record at byte 72 has a damaged header',
  ],
  [
    'a damaged padding',
    one(inFrame(segmentOf(run(1, 3)), '<2.1>', 7, () => 0x40)),
    '1,2,3 up to 3; from empty; the record at byte 72 has a damaged header',
  ],
  [
    'a damaged checksum',
    one(inFrame(segmentOf(run(1, 3)), '<2.1>', 11, (byte) => byte ^ 1)),
    '1,2,3 up to 3; from empty; the record at byte 72 has a damaged header',
  ],
  [
    'a damaged first tag',
    one(inFrame(segmentOf(run(1, 5)), '<2.1>', 8, () => 0)),
    '1,4,5 up to 5; from empty; no valid record in bytes 72 to 135, after entry 1',
  ],
  [
    'an entry typed as metadata',
    one(inFrame(segmentOf(run(1, 3)), '<2.1>', 9, () => 1)),
    '1,3 up to 3; from empty; the record at byte 90 has the wrong type',
  ],
  [
    'an entry typed as a state',
    one(inFrame(segmentOf(run(1, 3)), '<2.1>', 9, () => 3)),
    '1,3 up to 3; from empty; the record at byte 90 has the wrong type',
  ],
  [
    'an entry typed as a checksum',
    one(inFrame(segmentOf(run(1, 3)), '<2.1>', 9, () => 4)),
    '1,3 up to 3; from empty; the record at byte 90 has the wrong type',
  ],
  [
    'an entry typed as a snapshot',
    one(inFrame(segmentOf(run(1, 3)), '<2.1>', 9, () => 5)),
    '1,3 up to 3; from empty; the record at byte 90 has the wrong type',
  ],
  [
    'a state typed as an entry',
    one(segmentOf([entry(1), { type: 7, term: 1, index: 1, data: undefined }, entry(2)])),
    '1,2 up to 2; from empty; the record at byte 90 has the wrong type',
  ],
  [
    'a damaged head',
    one(segmentOf(run(1, 3)).fill(0xff, 0, 16)),
    '1,2,3 up to 3; no valid record in bytes 0 to 15, after entry 0',
  ],
  [
    'a value that looks like records',
    one(
      lost(
        segmentOf([
          entry(1),
          entry(2, 1, Buffer.concat([Buffer.from('lost'.padEnd(6)), framesOf(run(7, 9))])),
          ...run(3, 4),
        ]),
        'lost',
      ),
    ),
    '1,3,4 up to 4; from empty; no valid record in bytes 72 to 199, after entry 1',
  ],
  [
    'a misplaced old write',
    one(spliced(run(1, 4), run(3, 4), run(5, 7))),
    '1,2,3,4,6,7 up to 7; from empty; no valid record in bytes 168 to 263, after entry 4',
  ],
  [
    'a misplaced later write',
    one(spliced(run(1, 2), run(7, 9), run(3, 5))),
    '1,2,4,5 up to 5; from empty; no valid record in bytes 104 to 231, after entry 2',
  ],
  [
    'a misplaced write of the next entry',
    one(spliced(run(1, 2), run(3, 4), run(3, 5))),
    '1,2,4,5 up to 5; from empty; no valid record in bytes 104 to 199, after entry 2',
  ],
  [
    'a longer run than the one that overrides it',
    one(spliced(run(1, 2), run(3, 7), run(3, 5))),
    '1,2,4,5,6,7 up to 7; from empty; the end of the WAL is torn or damaged; no valid record in bytes 104 to 135, after entry 2; no valid record in bytes 264 to 359, after entry 7',
  ],
  [
    'a run that a later term overrides',
    one(spliced(run(1, 2), run(3, 5), run(3, 6, 2))),
    '4.2,5.2,6.2 up to 6; from empty; no valid record in bytes 104 to 135, after entry 2; no valid record in bytes 200 to 231, after entry 5',
  ],
  [
    'a run before a misplaced old write',
    one(spliced(run(1, 4), run(5, 6), run(3, 4))),
    '1,2,3,4,6 up to 6; from empty; the end of the WAL is torn or damaged; no valid record in bytes 168 to 199, after entry 4; no valid record in bytes 232 to 295, after entry 6',
  ],
  [
    'two segments',
    [
      [0, 0, segmentOf(run(1, 2))],
      [1, 3, segmentOf(run(3, 4), 2048)],
    ],
    '1,2,3,4 up to 4; from empty',
  ],
  [
    'a missing segment',
    [
      [0, 0, segmentOf(run(1, 2))],
      [2, 5, segmentOf(run(5, 6))],
    ],
    '1,2,5,6 up to 6; from empty; segment 0000000000000001 is missing',
  ],
  [
    'a short segment',
    [
      [0, 0, segmentOf(run(1, 2))],
      [1, 4, segmentOf(run(4, 5))],
    ],
    '1,2,4,5 up to 5; from empty; the segment ends at entry 2, not 3',
  ],
  [
    'an empty segment',
    [
      [0, 0, segmentOf(run(1, 2))],
      [1, 3, Buffer.alloc(512)],
    ],
    '1,2 up to 2; from empty; the end of the WAL is torn or damaged; the segment has no records',
  ],
]) {
  test(title, () => {
    assert.equal(summaryOf(logOf(segments).log), expected);
  });
}

test('an interrupted snapshot gives the log no position', () => {
  const positionOf = (...records) => {
    const { log } = logOf(one(segmentOf([...run(1, 3), { snapshot: 2, term: 1 }, ...records])));
    return [log.snapshotIndex, log.termAt(9)];
  };
  assert.deepEqual(positionOf({ snapshot: 9, term: 2 }, entry(10, 2)), [9, 2]);
  assert.deepEqual(positionOf({ snapshot: 9, term: 2 }, entry(4)), [2, undefined]);
});

test('spans of entries, and those that are missing', () => {
  const { log } = logOf(one(segmentOf([...run(3, 4), ...run(7, 8)])));
  const missing = (from, to) =>
    log
      .missing({ from, to })
      .map((span) => `${span.from}-${span.to}`)
      .join();
  assert.deepEqual(
    [missing(1, 9), missing(3, 4), missing(4, 7), missing(5, 5), missing(9, 8)],
    ['1-2,5-6,9-9', '', '5-6', '5-5', ''],
  );
  assert.deepEqual([...log.entries({ from: 4, to: 7 })], [entry(4), entry(7)]);
  assert.equal(log.memberId, MEMBER_ID);
});

test('an entry that changes between two reads is an error', () => {
  const { world, log } = logOf(one(segmentOf(run(1, 2))));
  world.damage('<2.1>', garble, segmentPath());
  assert.throws(() => [...log.entries(ALL)], DamagedFile);
});

function failingAt(file, badByte, code = 'EIO') {
  const readAt = (target, at) => {
    if (at <= badByte && badByte < at + target.length) throw new DiskError(code, 'read', file.path);
    return file.readAt(target, at);
  };
  return { path: file.path, sizeBytes: () => file.sizeBytes(), close: () => file.close(), readAt };
}

test('a sector that cannot be read is damage, and every file is closed', () => {
  let openCount = 0;
  const segments = [
    [0, 0, segmentOf([entry(1)])],
    [1, 2, segmentOf([entry(2), long(3)])],
  ];
  const { log } = logOf(segments, (disk) => ({
    stat: (path) => disk.stat(path),
    list: (path) => disk.list(path),
    open(path, options) {
      openCount++;
      return { ...failingAt(disk.open(path, options), 1500), close: () => openCount-- };
    },
  }));
  assert.match(summaryOf(log), /^1,2 up to 2; .*damaged; .*some sectors cannot be read \(EIO\)$/);
  assert.equal(openCount, 0);
});

test('a tolerant read has zeros for a bad sector and after the end, and hides no other error', () => {
  const file = {
    path: '',
    readAt: (target, at) => target.subarray(0, Math.max(0, 2100 - at)).fill(1).length,
  };
  const target = Buffer.alloc(2200, 9);
  assert.equal(readTolerantly(failingAt(file, 1100), target, 0), false);
  assert.deepEqual(target, Buffer.alloc(2200, 1).fill(0, 1024, 1536).fill(0, 2100));
  assert.throws(() => readTolerantly(failingAt(file, 0, 'EACCES'), target, 0), { code: 'EACCES' });
  const readAt = () => {
    throw Object.assign(new TypeError('a bug'), { code: 'EIO' });
  };
  assert.throws(() => readTolerantly({ readAt }, target, 0), TypeError);
});
