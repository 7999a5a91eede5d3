// The guards on the place of a data directory, on its database and on its log.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changeOf, confStateOf, snapshotFileOf } from '../../../test/doubles/older-log.js';
import { RepairWorld } from '../../../test/doubles/repair-world.js';
import {
  entriesOf,
  numbered,
  PATHS,
  segmentOf,
  segmentPath,
} from '../../../test/doubles/salvage-world.js';
import { inspectDataDir, snapFileName } from '../../storage/datadir.js';
import { replayWal } from '../../storage/wal/wal-replay.js';
import {
  checkDatabase,
  checkLog,
  checkPlace,
  checkWithoutWal,
  shortLogText,
} from './directory-checks.js';

function openedWith(world, index, ...records) {
  const opened = world.openDatabase();
  if (index > 0) opened.backend.setConsistentIndex(index, 1);
  for (const [bucket, key, value] of records) opened.backend.put(bucket, key, Buffer.from(value));
  return opened;
}

const VOTER = ['members', 'a', '{"id":10}'];

test('a place with foreign or unfinished files is refused', () => {
  for (const [files, expected] of [
    [[], /^usable$/],
    [['/data/notes'], /^usable$/],
    [['/data'], /is not a directory/],
    [['/data/proxy/x'], /^v2 http proxy/],
    [['/data/proxy/x', segmentPath()], /both member and proxy/],
    [['/data/member.tmp/x'], /unfinished restore/],
    [['/data/member.tmp/x', segmentPath()], /^usable$/],
    [[`${PATHS.walDir}/notes`], /contains no WAL/],
  ]) {
    const world = new RepairWorld();
    for (const path of files) world.write(path, '');
    const facts = files[0] === '/data' ? {} : inspectDataDir(world.disk, PATHS);
    assert.match(checkPlace(world.disk, PATHS, facts) ?? 'usable', expected);
  }
});

test('only a database without entries and voters may get a new WAL', () => {
  for (const [expected, ...state] of [
    [/^unused$/, 0],
    [/WAL is missing/, 1],
    [/WAL is missing/, 0, VOTER],
  ]) {
    const { backend } = openedWith(new RepairWorld(), ...state);
    assert.match(checkWithoutWal(backend, PATHS) ?? 'unused', expected);
  }
});

test('bad records are damage, and an intact database may be incompatible', () => {
  for (const [expected, newestMissing, ...records] of [
    [[undefined, undefined], 0, VOTER],
    [['damaged', 'database'], 3],
    [['damaged', 'database'], 0, ['lease', 'x', [0xff]]],
    [['incompatible', undefined], 0, ['members_removed', 'a', 'removed']],
  ]) {
    const { backend } = openedWith(new RepairWorld(), 1, ...records);
    const finding = checkDatabase('db', { backend, records: { newestMissing } }, 0xan);
    assert.deepEqual([finding?.kind, finding?.part], expected);
  }
});

test('the text for a short log names its witness', () => {
  for (const [witness, expected] of [
    ['wal', /^wal: commit 9 is out of range \[lastIndex\(4\)\]/],
    ['database', /ends at index 4, below the consistent index 9/],
    ['checksum file', /ends at index 4 although it had reached 9, as \/data\/member\/checksums/],
  ])
    assert.match(shortLogText(PATHS, 4, { witness, index: 9 }), expected);
});

/** Entry 1 adds the member, 2 sets the version, 3 is a put, and 4 is `last`. */
function logOutcome({
  version,
  applied = 3,
  last = changeOf(4, '+b'),
  afterReplay = () => undefined,
}) {
  const world = new RepairWorld();
  const entries = [changeOf(1, '+a'), ...entriesOf([numbered(2)], '3.5.0').slice(1), last];
  world.write(segmentPath(), segmentOf([{ snapshot: 0, term: 0 }, ...entries, { commit: 4 }]));
  const opened =
    version && openedWith(world, applied, VOTER, ['cluster', 'clusterVersion', version]);
  const replay = replayWal(world.disk, {
    directory: PATHS.walDir,
    logger: world.log,
    entriesBytesMax: 0,
  });
  afterReplay(world);
  const result = checkLog(world.ports, opened, replay);
  if (typeof result === 'string') return result;
  return `entries ${result.entries.map(({ index }) => index)}; v2 store at ${result.v2Store?.appliedIndex}`;
}

test('the cluster version selects the guards on the log', () => {
  const invalid = { type: 0, term: 1, index: 4, data: Uint8Array.of(0xff) };
  const v2Request = { ...invalid, data: Buffer.from('\x08\x01\x12\x04SYNC', 'latin1') };
  for (const [state, expected] of [
    [{ version: '3.7.0' }, /^entries ; v2 store at undefined$/],
    [{ version: '3.7.0', applied: 4 }, /^entries ; v2 store at undefined$/],
    [{ version: '3.6.0' }, /^entries 1,2,4; v2 store at undefined$/],
    [
      { version: '3.6.0', applied: 4, last: changeOf(4, '-a') },
      /member a is a voter in the database/,
    ],
    [{ version: '3.7.0', applied: 4, last: changeOf(4, '-a') }, /^entries ;/],
    [{ version: '3.5.0' }, /^entries 1,2,4; v2 store at 3$/],
    [{ version: '3.5.0', applied: 4, last: invalid }, /^entries 1,2; v2 store at 4$/],
    [{ version: '3.5.0', applied: 5, last: v2Request }, /known only up to index 4/],
    [{}, /^entries 1,2,4; v2 store at 0$/],
    [{ version: '3.7.0', last: invalid }, /^log entry 4: invalid request/],
    [{ last: invalid }, /^log entry 4: invalid request/],
    [{ afterReplay: (world) => world.write(segmentPath(), Buffer.alloc(999, 1)) }, /\.wal/],
  ])
    assert.match(logOutcome(state), expected);
});

test('at version 3.7, only an unused restore by etcdctl 3.4 has its members compared', () => {
  for (const [{ members = 'b', term = 1, applied = 1, confState }, isRefused] of [
    [{}, true],
    [{ members: 'a' }, false],
    [{ term: 2 }, false],
    [{ applied: 2 }, false],
    [{ confState: confStateOf('b') }, false],
  ]) {
    const world = new RepairWorld();
    const snapshot = { index: 1, term, confState };
    world.write(
      `${PATHS.snapDir}/${snapFileName(snapshot)}`,
      snapshotFileOf({ index: 1, members }),
    );
    world.write(
      segmentPath(),
      segmentOf([{ snapshot: 0, term: 0 }, changeOf(1, '+b'), { commit: 1 }]),
    );
    const opened = openedWith(world, applied, VOTER, ['cluster', 'clusterVersion', '3.7.0']);
    const replay = replayWal(world.disk, { directory: PATHS.walDir, logger: world.log });
    const result = checkLog(world.ports, opened, { ...replay, snapshot });
    if (isRefused) assert.match(result, /etcdutl snapshot restore/);
    else assert.deepEqual(result.entries, []);
  }
});
