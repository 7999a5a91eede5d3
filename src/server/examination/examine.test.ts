// What follows from each state of the WAL, the meta pages, the checksum file and the verdict.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemberOnVirtualTime } from '../../../test/harness/virtual/member-on-virtual-time.js';
import { silentLogger as log } from '../../base/log.js';
import { dataDirPaths } from '../../storage/datadir.js';
import { examine } from './examine.js';
import { decide } from './findings.js';

const PAGE = 4096;
const OPTIONS = { dataDir: '/data', walSegmentBytes: 32_768 };
const paths = dataDirPaths({ dataDir: OPTIONS.dataDir, walDir: '' });
const WAL = `${paths.walDir}/0000000000000000-0000000000000000.wal`;
const VERDICT = `${paths.memberDir}/start-refused`;

function read(disk, path) {
  const file = disk.open(path, { mode: 'read' });
  const bytes = Buffer.alloc(file.sizeBytes());
  file.readAt(bytes, 0);
  file.close();
  return bytes;
}

/** The files of a single member, early in its life and at its end. */
const [EARLY, LATE] = (() => {
  const member = new MemberOnVirtualTime(OPTIONS);
  member.start();
  return ['early', 'late'].map((value) => {
    for (const key of 'abc') {
      member.put(key, value.repeat(100));
      member.time.advance(200);
    }
    const [wal, db, sums] = [WAL, paths.dbPath, paths.checksumsPath].map((path) =>
      read(member.disk, path),
    );
    return { wal, db, sums };
  });
})();

function edited(bytes, edit) {
  const copy = Buffer.from(bytes);
  edit(copy);
  return copy;
}

const flipped = (bytes, at) => edited(bytes, (copy) => copy.writeUInt8(copy[at] ^ 1, at));
const olderMeta = (db) => (db.readBigUInt64LE(64) < db.readBigUInt64LE(PAGE + 64) ? 0 : PAGE);
const unstamped = (db) =>
  edited(db, (copy) => copy.fill(0, 192, 216).fill(0, PAGE + 192, PAGE + 216));
const recordsEnd = (wal) => (wal.findLastIndex(Boolean) + 8) & ~7;

const WALS = {
  whole: LATE.wal,
  short: EARLY.wal,
  torn: edited(LATE.wal, (wal) => wal.writeUInt8(64, (recordsEnd(wal) + 1023) & ~511)),
  damaged: flipped(LATE.wal, LATE.wal.indexOf('early')),
};
const DATABASES = {
  whole: LATE.db,
  early: EARLY.db,
  'early, older meta bad': flipped(EARLY.db, olderMeta(EARLY.db) + 32),
  'early, from Go': unstamped(EARLY.db),
  'from Go': unstamped(LATE.db),
  'older meta bad': flipped(LATE.db, olderMeta(LATE.db) + 32),
  'newer meta bad': flipped(LATE.db, PAGE - olderMeta(LATE.db) + 32),
  'bad value': edited(LATE.db, (db) =>
    db.write(db.latin1Slice().replaceAll('earlye', 'earlyE'), 'latin1'),
  ),
  missing: undefined,
};
const SUMS = {
  current: LATE.sums,
  early: EARLY.sums,
  bad: flipped(LATE.sums, 1),
  missing: undefined,
};
const VERDICTS = {
  none: undefined,
  database: 'damaged database: page 4: checksum mismatch',
  'log, readable': `damaged log: ${WAL} is corrupt at position 64: a record fails its checksum`,
  'log, at its end': `damaged log: ${WAL} is corrupt at position ${recordsEnd(LATE.wal)}: records are missing`,
  'log, other file': `damaged log: ${WAL.replace('0-', '1-')} is missing`,
  history: 'the log belongs to another history',
};

function outcomeOf(wal, database, sums, verdict) {
  const member = new MemberOnVirtualTime(OPTIONS);
  const { disk } = member;
  for (const directory of [paths.walDir, paths.snapDir]) disk.makeDirectory(directory);
  const files = [
    [WAL, WALS[wal]],
    [paths.dbPath, DATABASES[database]],
    [paths.checksumsPath, SUMS[sums]],
    [VERDICT, VERDICTS[verdict] && Buffer.from(VERDICTS[verdict])],
  ].filter(([, bytes]) => bytes);
  for (const [path, bytes] of files) {
    const file = disk.open(path, { mode: 'create' });
    file.writeNow(bytes, 0);
    file.close();
  }
  const ports = { host: member.host(), log, paths, member: OPTIONS };
  const options = {
    logger: log,
    checksumsPath: paths.checksumsPath,
    cacheBytes: 65_536,
    onFatal: assert.fail,
  };
  const results = [];
  examine({ ...ports, database: options }, 'checkpoint', (found) => results.push(found));
  member.runUntil(() => results.length > 0);
  const [examination] = results;
  examination.close();
  for (const [path, bytes] of files)
    assert.ok(read(disk, path).equals(bytes), `${path} has changed`);
  const [manual, automatic] = [false, true].map((autoRepair) =>
    decide(examination, { autoRepair }),
  );
  assert.equal(manual.kind, automatic.kind === 'repair' ? 'refuse' : automatic.kind);
  if (automatic.kind === 'start' && automatic.heals.length > 0) return 'heal';
  return automatic.kind === 'repair' ? `repair ${automatic.part}` : automatic.kind;
}

test('the WAL, the database, the checksum file and the verdict decide together', () => {
  for (const [expected, ...state] of [
    ['start', 'whole', 'whole', 'current', 'none'],
    ['start', 'whole', 'whole', 'missing', 'none'],
    ['start', 'whole', 'early', 'current', 'none'],
    ['start', 'whole', 'older meta bad', 'bad', 'none'],
    ['start', 'whole', 'missing', 'current', 'none'],
    ['start', 'torn', 'whole', 'current', 'none'],
    ['start', 'torn', 'older meta bad', 'current', 'none'],
    // Nothing shows that there was more.
    ['start', 'short', 'early', 'early', 'none'],
    ['start', 'short', 'early', 'bad', 'none'],
    ['start', 'short', 'missing', 'missing', 'none'],
    // The file may be from an earlier member with this ID.
    ['start', 'short', 'early, from Go', 'current', 'none'],
    ['repair log', 'short', 'whole', 'missing', 'none'],
    ['repair log', 'short', 'from Go', 'missing', 'none'],
    ['repair log', 'short', 'early', 'current', 'none'],
    ['repair log', 'short', 'early, older meta bad', 'current', 'none'],
    ['repair log', 'short', 'missing', 'current', 'none'],
    ['repair log', 'short', 'bad value', 'missing', 'none'],
    ['repair log', 'short', 'newer meta bad', 'missing', 'none'],
    ['repair log', 'damaged', 'whole', 'current', 'none'],
    ['repair log', 'damaged', 'bad value', 'current', 'none'],
    // The lost meta page may have vouched for the torn end.
    ['repair log', 'torn', 'newer meta bad', 'current', 'none'],
    ['repair database', 'whole', 'newer meta bad', 'current', 'none'],
    ['repair database', 'whole', 'bad value', 'current', 'none'],
    ['repair database', 'whole', 'bad value', 'missing', 'none'],
    ['repair database', 'torn', 'bad value', 'current', 'none'],
    ['heal', 'whole', 'whole', 'current', 'database'],
    ['heal', 'whole', 'whole', 'missing', 'database'],
    ['heal', 'whole', 'missing', 'current', 'database'],
    ['repair database', 'whole', 'bad value', 'current', 'database'],
    ['repair database', 'whole', 'from Go', 'current', 'database'],
    ['repair log', 'short', 'whole', 'current', 'database'],
    ['heal', 'whole', 'whole', 'current', 'log, readable'],
    ['repair log', 'whole', 'bad value', 'current', 'log, readable'],
    ['repair log', 'damaged', 'whole', 'current', 'log, readable'],
    ['repair log', 'whole', 'whole', 'current', 'log, at its end'],
    ['repair log', 'whole', 'whole', 'current', 'log, other file'],
    ['refuse', 'whole', 'whole', 'current', 'history'],
    ['refuse', 'damaged', 'bad value', 'current', 'history'],
  ])
    assert.equal(outcomeOf(...state), expected, state.join(' | '));
});
