// test/drill/stories/in-place-sweep.test.ts has the power losses, with the real commands.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diskError, recordDiskCalls, ScriptedPeers } from '../../../test/doubles/scripted-peers.js';
import { checkSwap } from '../../server/examination/directory-checks.js';
import { readSwap } from '../../server/examination/swap-record.js';
import { dataDirPaths, inspectDataDir } from '../../storage/datadir.js';
import { DirectorySwap } from './directory-swap.js';

const SEGMENT = '0000000000000000-0000000000000000.wal';
const PATHS = dataDirPaths({ dataDir: '/v/data', walDir: '/v/wal' });
const OTHER_WAL = { ...PATHS, walDir: '/v/other' };
const filesOf = ({ dbPath, memberDir, walDir }) => [
  dbPath,
  `${memberDir}/backup-origin`,
  `${walDir}/${SEGMENT}`,
];

function machine(hasData = true) {
  const world = new ScriptedPeers();
  const { disk } = world;
  const clock = { wallUs: () => 1_500_000 };
  const write = (paths, text) => filesOf(paths).map((path) => world.write(path, text));
  const swapOf = (paths = PATHS) => new DirectorySwap({ disk, clock }, paths);
  const tree = (path = '/v') => [
    path,
    ...(disk.stat(path).kind === 'file'
      ? []
      : disk.list(path).flatMap((name) => tree(`${path}/${name}`))),
  ];
  disk.makeDirectory('/v');
  if (hasData) write(PATHS, 'old');
  return {
    ...{ world, disk, swapOf, tree },
    read: (paths = PATHS) =>
      filesOf(paths)
        .map((path) => world.read(path))
        .join(),
    refusal: (paths = PATHS) =>
      checkSwap(disk, paths, inspectDataDir(disk, paths), readSwap(disk, paths)),
    staged(text = 'new') {
      const swap = swapOf();
      swap.prepare(['http://a:1', 'http://b:1']);
      write(swap.staged, text);
      return swap;
    },
  };
}

test('each swap keeps the old files under a name of its own', () => {
  const { staged, read, refusal, tree, disk } = machine();
  for (const [second, [old, text]] of [
    ['old', 'new'],
    ['new', 'newer'],
  ].entries()) {
    const swap = staged(text);
    const calls = recordDiskCalls(disk);
    let whenUnlocked = [];
    const record = swap.commit({}, () => {
      whenUnlocked = [swap.record().phase, read()];
    });
    const dataDir = `/v/data/member/replaced-19700101T00000${second + 1}Z`;
    assert.deepEqual(whenUnlocked, ['moving', `${old},${old},${old}`]);
    assert.deepEqual(swap.keptDirectories(record), [dataDir]);
    assert.equal(read(dataDirPaths({ dataDir, walDir: '' })), `${old},${old},${old}`);
    assert.equal(read(), `${text},${text},${text}`);
    assert.equal(calls.at(-3), 'syncDirectoryNow /v/wal');
    assert.equal(refusal(), undefined);
    assert.doesNotMatch(tree().join(), /staged|unfinished/);
  }
  assert.match(refusal(OTHER_WAL), /wrote the WAL to \/v\/wal, but it is not in \/v\/other/);
});

test('an abandoned swap leaves what it found, and an empty directory is guarded meanwhile', () => {
  for (const hasData of [true, false]) {
    const { staged, tree, refusal } = machine(hasData);
    const before = tree();
    const swap = staged();
    assert.equal(tree().includes('/v/wal/unfinished.wal'), !hasData);
    assert.equal(/or delete \/v\/wal\/unfinished.wal/.test(refusal()), !hasData);
    swap.abandon();
    assert.deepEqual(tree(), before);
  }
});

test('abandoning removes no directory that was there, and none that has got a file', () => {
  const { staged, tree, disk, world } = machine(false);
  disk.makeDirectory(PATHS.walDir);
  const swap = staged();
  world.write('/v/data/other', 'text');
  swap.abandon();
  assert.deepEqual(tree(), ['/v', '/v/data', '/v/data/other', '/v/wal']);
});

test('a second attempt drops the staged files of the first, and keeps its guard', () => {
  const { staged, swapOf, read, refusal } = machine(false);
  const swap = swapOf();
  staged();
  swap.abandon();
  assert.equal(read(swap.staged), 'new,new,new');
  assert.deepEqual(swap.preparedPeerUrls(), ['http://a:1', 'http://b:1']);
  swap.prepare(['http://c:1']);
  assert.deepEqual(swap.preparedPeerUrls(), ['http://c:1']);
  assert.equal(read(swap.staged), ',,');
  swap.abandon();
  assert.match(refusal(), /has not finished/);
});

test('after a failed rename, the swap continues with the same WAL directory', () => {
  for (let nth = 2; nth <= 9; nth++) {
    const { staged, swapOf, disk, read, refusal } = machine();
    const swap = staged();
    const rename = disk.renameNow.bind(disk);
    let count = 0;
    disk.renameNow = (...paths) => {
      if (++count === nth) throw diskError();
      rename(...paths);
    };
    assert.throws(() => swap.commit({}, () => undefined), /EIO/);
    swap.abandon();
    assert.match(refusal(), /has not finished/);
    assert.ok(disk.list(PATHS.walDir).some((name) => name.endsWith('.wal')));
    if (nth > 2) assert.equal(swapOf(OTHER_WAL).resume(swap.record()), false);
    assert.equal(swapOf().resume(swap.record()), true);
    assert.equal(read(), nth === 2 ? 'old,old,old' : 'new,new,new');
    assert.equal(refusal(), undefined);
  }
});

test('a damaged record refuses the start, and does not hold up another swap', () => {
  const { world, swapOf, refusal } = machine();
  world.write('/v/data/member/swap', '{}\n1\n');
  assert.match(refusal(), /run it again/);
  assert.equal(swapOf().record(), undefined);
});
