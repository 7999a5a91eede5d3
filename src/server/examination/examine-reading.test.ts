// The steps of an examination: which database it opens, and how it treats failures of the disk.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { confStateOf } from '../../../test/doubles/older-log.js';
import { databaseOf, ENTRIES, RepairWorld } from '../../../test/doubles/repair-world.js';
import { PATHS, segmentOf, segmentPath } from '../../../test/doubles/salvage-world.js';
import { loggerTo } from '../../base/log.js';
import { DiskError } from '../../host/host.js';
import { snapDbName, snapFileName } from '../../storage/datadir.js';
import { examine } from './examine.js';

const twoVoters = (backend) => backend.put('members', 'b', Buffer.from('{"id":11}'));
const CURRENT = await databaseOf(ENTRIES, twoVoters);
const EARLY = await databaseOf(ENTRIES.slice(0, 3), twoVoters);
const REMOVED = await databaseOf(ENTRIES, (backend) =>
  backend.put('members_removed', 'a', Buffer.from('removed')),
);
const unstamped = (database) =>
  Buffer.from(database)
    .fill(0, 80, 4096)
    .fill(0, 4096 + 80, 8192);
const UNSTAMPED = unstamped(CURRENT);
const ONLY_VOTER = await databaseOf(ENTRIES);
const LEARNER = await databaseOf(ENTRIES, (backend) => {
  twoVoters(backend);
  backend.put('members', 'a', Buffer.from('{"id":10,"isLearner":true}'));
});
const GARBAGE = Buffer.alloc(16_384, 1);

const DB = PATHS.dbPath;
const WAL = segmentPath();
const RECEIVED = `${PATHS.snapDir}/${snapDbName(5)}`;
const SNAP = `${PATHS.snapDir}/${snapFileName({ term: 1, index: 5 })}`;
const VERDICT = `${PATHS.memberDir}/start-refused`;
const walOf = (...records) => segmentOf([{ snapshot: 0, term: 0 }, ...records, { commit: 5 }]);
const BEHIND = segmentOf([{ snapshot: 0, term: 0 }, ...ENTRIES.slice(0, 4)]);
const SNAPSHOTTED = {
  [WAL]: walOf(...ENTRIES, { snapshot: 5, confState: confStateOf('a') }),
  [SNAP]: '',
};
const DATABASE_VERDICT = { [VERDICT]: 'damaged database: page 4' };

const textOf = ({ kind, part }) => (part ? `${kind} ${part}` : kind);

class Stage extends RepairWorld {
  results = [];
  fatal = [];

  constructor(files = {}) {
    super();
    for (const [path, bytes] of Object.entries({
      [DB]: CURRENT,
      [WAL]: walOf(...ENTRIES),
      ...files,
    }))
      if (bytes !== undefined) this.write(path, bytes);
  }

  begin({ depth = 'checkpoint', entriesBytesMax, ...options } = {}) {
    const onFatal = (error) => this.fatal.push(error);
    const database = { logger: this.log, cacheBytes: 65_536, onFatal, ...options };
    return examine({ ...this.ports, database, entriesBytesMax }, depth, (one) =>
      this.results.push(one),
    );
  }

  run(options) {
    this.begin(options);
    this.drain();
    assert.deepEqual([this.results.length, this.fatal], [1, []]);
    return this.results[0];
  }

  /** The findings, and `restartable` if that is set. */
  summary(options) {
    const examination = this.run(options);
    const { findings, restartable } = examination;
    examination.close();
    this.drain();
    const changes = this.changes.filter((change) => !change.startsWith('sync'));
    assert.deepEqual([[...this.openFiles].map(({ path }) => path), changes], [[], []]);
    const texts = findings.map(textOf);
    return [...texts, ...(restartable ? ['restartable'] : [])].join(', ');
  }
}

const unapplied = { type: 0, term: 1, index: 6, data: Uint8Array.of(0xff) };

for (const [title, files, expected] of [
  ['an intact member', {}, 'restartable'],
  ['a new member', { [DB]: undefined, [WAL]: undefined }, ''],
  ['an empty database file', { [DB]: '' }, 'restartable'],
  ['a proxy directory', { '/data/proxy/x': '' }, 'unusable'],
  ['a database without its WAL', { [WAL]: undefined }, 'unusable'],
  ['a verdict of another kind', { [VERDICT]: 'another history', [DB]: GARBAGE }, 'stopped'],
  ['a removed member', { [DB]: REMOVED }, 'incompatible'],
  ['an entry that cannot be applied', { [WAL]: walOf(...ENTRIES, unapplied) }, 'incompatible'],
  ['a damaged database', { [DB]: GARBAGE }, 'damaged database'],
  ['a damaged WAL', { [WAL]: GARBAGE }, 'damaged log'],
  ['damage to both', { [DB]: GARBAGE, [WAL]: GARBAGE }, 'damaged database, damaged log'],
  [
    'a commit past the last entry',
    { [DB]: EARLY, [WAL]: walOf(...ENTRIES.slice(0, 4)) },
    'short-log log',
  ],
  [
    'a database ahead of the WAL, with other voters',
    { [DB]: UNSTAMPED, [WAL]: BEHIND },
    'restartable',
  ],
  [
    'a database ahead of the WAL, on the learner of a single voter',
    { [DB]: unstamped(LEARNER), [WAL]: BEHIND },
    'restartable',
  ],
  [
    'a database ahead of the WAL, on the only voter',
    { [DB]: unstamped(ONLY_VOTER), [WAL]: BEHIND },
    'short-log log',
  ],
  ['a database at the snapshot', { ...SNAPSHOTTED, [RECEIVED]: GARBAGE }, 'restartable'],
  [
    'a received database',
    { ...SNAPSHOTTED, [DB]: EARLY, [RECEIVED]: CURRENT },
    'received-database, restartable',
  ],
  [
    'a received database alone',
    { ...SNAPSHOTTED, [DB]: undefined, [RECEIVED]: CURRENT },
    'received-database, restartable',
  ],
  [
    'a received database that is too old',
    { ...SNAPSHOTTED, [DB]: EARLY, [RECEIVED]: EARLY },
    'received-database, damaged database',
  ],
  [
    'a damaged received database',
    { ...SNAPSHOTTED, [DB]: EARLY, [RECEIVED]: GARBAGE },
    'received-database, damaged database',
  ],
  [
    'a damaged database beside a received one',
    { ...SNAPSHOTTED, [DB]: GARBAGE, [RECEIVED]: CURRENT },
    'damaged database',
  ],
  ['an outdated database', { ...SNAPSHOTTED, [DB]: EARLY }, 'outdated-database, restartable'],
  [
    'an outdated database without the entries',
    { [WAL]: walOf({ snapshot: 5 }), [SNAP]: '', [DB]: EARLY },
    'damaged database',
  ],
  ['no database after a snapshot', { ...SNAPSHOTTED, [DB]: undefined }, 'damaged database'],
  [
    'no snap directory after a snapshot',
    { ...SNAPSHOTTED, [DB]: undefined, [SNAP]: undefined },
    'unusable',
  ],
  ['a verdict that the checksums contradict', DATABASE_VERDICT, 'stale-verdict, restartable'],
  [
    'a verdict without checksums',
    { ...DATABASE_VERDICT, [DB]: UNSTAMPED },
    'verdict database, restartable',
  ],
])
  test(`an examination of ${title}`, () => {
    for (const depth of ['checkpoint', 'read-only'])
      assert.equal(new Stage(files).summary({ depth }), expected, depth);
  });

test('a verdict stays if checksums are not verified', () => {
  const summary = new Stage(DATABASE_VERDICT).summary({ checksums: 'rebuild' });
  assert.equal(summary, 'verdict database, restartable');
});

test('the member starts on the received database, or on the earlier replay', () => {
  const stage = new Stage({ ...SNAPSHOTTED, [DB]: EARLY, [RECEIVED]: CURRENT });
  const examination = stage.run();
  examination.close(examination.opened);
  stage.drain();
  assert.deepEqual(
    [...stage.openFiles].map(({ path }) => path),
    [RECEIVED],
  );
  assert.equal(new Stage({ ...SNAPSHOTTED, [DB]: EARLY }).run().replay.snapshot.index, 0);
});

test('the replay keeps only as many entries as it is allowed', () => {
  assert.equal(new Stage().run().replay.entries.length, 5);
  assert.ok(new Stage().run({ entriesBytesMax: 1 }).replay.entries.length < 5);
});

test('only a read-only examination leaves the lock to its caller', () => {
  for (const [depth, expected] of [
    ['full', 'busy'],
    ['read-only', 'locked'],
  ]) {
    const stage = new Stage();
    stage.run({ depth });
    assert.equal(stage.disk.lockNow(stage.disk.open(DB, { mode: 'read' })), expected);
  }
});

test('only a first reading without a verdict may use the index checkpoint', () => {
  for (const [depth, files, expected] of [
    ['checkpoint', {}, 'checkpoint'],
    ['checkpoint', { [DB]: REMOVED }, 'checkpoint'],
    ['checkpoint', { [WAL]: GARBAGE }, 'checkpoint,full'],
    ['checkpoint', { ...DATABASE_VERDICT, [DB]: UNSTAMPED }, 'full'],
    ['full', {}, 'full'],
    ['read-only', { ...DATABASE_VERDICT, [WAL]: GARBAGE }, 'read-only,read-only'],
  ]) {
    const stage = new Stage(files);
    const stat = stage.disk.stat.bind(stage.disk);
    const readings = [];
    let isIndexUsed = false;
    stage.disk.stat = (path) => {
      isIndexUsed ||= path.startsWith(PATHS.indexDir);
      return stat(path);
    };
    stage.log = loggerTo((_, message) => {
      if (message !== 'opened backend db') return;
      const isWritable = stage.changes.splice(0).length > 0;
      readings.push(isWritable ? (isIndexUsed ? 'checkpoint' : 'full') : 'read-only');
      isIndexUsed = false;
    });
    stage.run({ depth });
    assert.equal(readings.join(), expected);
  }
});

test('the WAL is not read while another process has locked the database', () => {
  const stage = new Stage({ ...DATABASE_VERDICT, [WAL]: GARBAGE });
  stage.disk.lockNow(stage.disk.open(DB, { mode: 'read' }));
  const { findings } = stage.run({ lockWaitMs: 0 });
  assert.deepEqual(findings.map(textOf), ['verdict database', 'unusable']);
});

test('a database that was never used needs no WAL', () => {
  const stage = new Stage({ [DB]: undefined, [WAL]: undefined });
  stage.openDatabase().backend.abandon();
  stage.drain();
  assert.equal(stage.summary(), '');
});

test("a failure of the database after the examination is the caller's", () => {
  const stage = new Stage();
  const { opened, findings } = stage.run();
  const error = new DiskError('EIO', 'write', DB);
  for (const file of stage.openFiles)
    file.writeAt = (_bytes, _position, done) => stage.time.after(0, () => done(error));
  twoVoters(opened.backend);
  opened.backend.commit(assert.fail);
  stage.drain();
  assert.deepEqual([stage.fatal, findings], [[error], []]);
});

test('an unreadable sector is damage, and any other failure makes the directory unusable', () => {
  for (const [prepare, expected] of [
    [(stage) => stage.failReads(/db$/), 'damaged database'],
    [(stage) => stage.failReads(/\.wal$/), 'damaged log'],
    [(stage) => stage.failReads(/\.wal$/, 'EACCES'), 'unusable'],
    [(stage) => stage.failReads(/db$/, 'EACCES'), 'unusable'],
    [(stage) => stage.failOn('open', /db$/, 'EACCES'), 'unusable'],
  ]) {
    const stage = new Stage();
    prepare(stage);
    assert.equal(stage.summary(), expected);
  }
  const stage = new Stage();
  stage.failOn('stat', /data/, new TypeError('bug'));
  assert.throws(() => stage.run(), TypeError);
});

test('an unreadable checksum file matters only if a meta page is lost too', () => {
  for (const [files, expected, state] of [
    [{}, 'restartable', 'complete'],
    [{ [DB]: undefined }, 'unusable', 'unknown'],
    [{ [DB]: GARBAGE }, 'damaged database', 'unknown'],
    // The way out that the refusal names.
    [{ [DB]: undefined, [PATHS.checksumsPath]: undefined }, 'restartable', 'complete'],
  ]) {
    const stage = new Stage({ [PATHS.checksumsPath]: GARBAGE, ...files });
    stage.failReads(/checksums$/);
    assert.deepEqual([stage.summary(), stage.results[0].reach.state], [expected, state]);
  }
});

test('a page that fails on the device confirms a verdict, although the cache has a good copy', () => {
  const stage = new Stage(DATABASE_VERDICT);
  stage.onOpen = (file) => {
    file.read = (target, _position, done) =>
      stage.time.after(0, () => done(new DiskError('EIO', 'read', file.path), target));
  };
  assert.match(stage.summary(), /^verdict database, damaged database/);
});

test('damage counts only if a second reading finds it too', () => {
  const warning = 'a read failed and then succeeded; check the disk';
  for (const isLasting of [false, true]) {
    const stage = new Stage({ [WAL]: GARBAGE });
    let readings = 0;
    stage.onOpen = ({ path }) => {
      if (
        path === PATHS.dbPath &&
        stage.lines.includes('opened backend db') &&
        !isLasting &&
        readings++ === 0
      )
        stage.write(WAL, walOf(...ENTRIES));
    };
    assert.equal(stage.summary(), isLasting ? 'damaged log' : 'restartable');
    assert.equal(stage.lines.includes(warning), !isLasting);
  }
});

test('an examination that is canceled at any step closes its files and reports nothing', () => {
  for (const files of [{}, { [WAL]: GARBAGE }, DATABASE_VERDICT]) {
    let hasEnded = false;
    for (let step = 1; !hasEnded; step++) {
      const stage = new Stage(files);
      const after = stage.time.after.bind(stage.time);
      stage.time.after = (delayMs, run) => after(delayMs + 1, run);
      const examination = stage.begin();
      stage.time.advance(step - 1);
      hasEnded = stage.results.length > 0;
      examination.cancel();
      stage.drain();
      assert.deepEqual(
        [stage.results.length, stage.openFiles.size],
        [Number(hasEnded), 0],
        `step ${step}`,
      );
    }
  }
});
