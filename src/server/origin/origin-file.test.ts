// Which contents of member/origin count, and what happens to the others.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diskError, originOf, PATHS, ScriptedPeers } from '../../../test/doubles/scripted-peers.js';
import { readOrigin, writeOrigin } from './origin-file.js';

const PATH = '/data/member/origin';

test('a written origin is read back, and a missing file is no error', () => {
  const { disk, ports, lines } = new ScriptedPeers();
  assert.equal(readOrigin(disk, ports.log, PATHS), undefined);
  disk.makeDirectory(PATHS.memberDir);
  const { hash, ...withoutHash } = originOf();
  for (const origin of [originOf({ ['f'.repeat(16)]: 'blocked', 2: 'nonce' }), withoutHash]) {
    writeOrigin(disk, PATHS, origin);
    assert.deepEqual(readOrigin(disk, ports.log, PATHS), origin);
  }
  assert.deepEqual(lines, []);
});

test('an invalid file is ignored with a warning', () => {
  const invalid = [
    ...[{ revision: '1' }, { compactRevision: 0.5 }, { hash: null }, { digest: 1 }, { nonce: 1 }],
    ...[null, 1, { 2: 'a', x: 'a' }, { 2: 1 }, { ['f'.repeat(17)]: 'a' }].map((peers) => ({
      peers,
    })),
  ];
  for (const text of [
    '',
    '{',
    'null',
    ...invalid.map((fields) => JSON.stringify(originOf({}, fields))),
  ]) {
    const world = new ScriptedPeers();
    world.write(PATH, text);
    assert.equal(readOrigin(world.disk, world.ports.log, PATHS), undefined, text);
    assert.equal(world.lines.length, 1);
  }
});

test('a disk error is logged, and a bug is thrown', () => {
  const errors = [];
  const log = { warn: (_message, { error }) => errors.push(error) };
  const read = (error) => readOrigin({ stat: () => assert.fail(error) }, log, PATHS);
  assert.equal(read(diskError()), undefined);
  assert.deepEqual(errors, [diskError().message]);
  assert.throws(() => read(new TypeError('bug')), TypeError);
});

test('one failed read does not lose the origin', () => {
  const { disk, ports } = new ScriptedPeers();
  disk.makeDirectory(PATHS.memberDir);
  writeOrigin(disk, PATHS, originOf());
  const { open } = disk;
  disk.open = () => {
    disk.open = open;
    throw diskError();
  };
  assert.deepEqual(readOrigin(disk, ports.log, PATHS), originOf());
});
