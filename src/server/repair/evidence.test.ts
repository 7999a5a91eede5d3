// What counts as committed, and who counts as a member, in a damaged data directory.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { databaseOf, ENTRIES, memberOf, RepairWorld } from '../../../test/doubles/repair-world.js';
import { flipBit, PATHS, segmentOf, segmentPath } from '../../../test/doubles/salvage-world.js';
import { snapshotFileOf } from '../../../test/doubles/older-log.js';
import { crc32c } from '../../base/crc32c.js';
import { memberJson } from '../../cluster/member-record.js';
import { encodeKeyValue } from '../../wire/gen/mvccpb.js';
import { EntryType, encodeConfChange, newConfChange } from '../../wire/gen/raftpb.js';
import { Evidence } from './evidence.js';

const DATABASE = await databaseOf(ENTRIES, (backend) =>
  backend.put('members', 'b', Buffer.from('{"id":11}')),
);
const WITHOUT_TERM = await databaseOf(ENTRIES, (backend) => backend.delete('meta', 'term'));
const entry = (index, term = 1) => ({ type: 0, index, term, data: Buffer.from(`entry ${index}`) });
const entries = (count) => Array.from({ length: count }, (_, i) => entry(i + 1));
const positions = (evidence) => evidence.entries.map(([index, term]) => `${index}.${term}`).join();

function worldWith(...segments) {
  const world = new RepairWorld();
  world.disk.makeDirectory(PATHS.walDir);
  for (const [i, records] of segments.entries())
    world.write(segmentPath(i, i), Array.isArray(records) ? segmentOf(records) : records);
  return world;
}

function evidenceOf(world) {
  const evidence = new Evidence(world.host, PATHS);
  let calls = 0;
  evidence.readDatabase(() => calls++);
  world.drain();
  assert.deepEqual([calls, world.openFiles.size, world.changes], [1, 0, []]);
  return evidence;
}

test('the newest eight entries count that a HardState in their segment commits', () => {
  const damaged = segmentOf([entry(1), { commit: 1 }, entry(2), { commit: 2 }]);
  flipBit(damaged, damaged.indexOf('entry 2'));
  for (const [expected, ...segments] of [
    ['', entries(2)],
    ['', [...entries(2), { commit: 0 }]],
    ['1.1,2.1', [...entries(3), { commit: 2 }]],
    ['1.1,2.1', [...entries(2), { commit: 1 }, { commit: 1 }, { commit: 5 }]],
    ['', [entry(5), entry(6), { commit: 2 }]],
    ['1.1,2.2', [...entries(3), entry(2, 2), { commit: 3 }]],
    ['6.2', [...entries(3), { snapshot: 5 }, entry(6, 2), { commit: 6 }]],
    ['3.1', entries(2), [entry(3), { commit: 3 }]],
    ['3.1,4.1,5.1,6.1,7.1,8.1,9.1,10.1', [...entries(10), { commit: 10 }]],
    ['1.1,3.1', damaged, [entry(3), { commit: 3 }]],
  ])
    assert.equal(positions(evidenceOf(worldWith(...segments))), expected);
});

test('the WAL has the identity, the checksums of entries, and members', () => {
  const context = Buffer.from(memberJson(memberOf('b')));
  const change = (index, fields, type = EntryType.confChange) => ({
    ...{ index, type, term: 1 },
    data: fields && encodeConfChange(newConfChange(fields)),
  });
  const changes = [change(3, {}), change(4, { context }), change(5, { context }, EntryType.normal)];
  const evidence = evidenceOf(worldWith([entry(1), change(2), { commit: 2 }, ...changes]));
  assert.deepEqual([evidence.identity.nodeId, evidence.identity.clusterId], [0xan, 1n]);
  assert.deepEqual(evidence.entries, [
    [1, 1, crc32c(0, entry(1).data)],
    [2, 1, 0],
  ]);
  assert.deepEqual(evidence.members, [memberOf('b')]);
});

test('intact snapshot files add their positions and members', () => {
  const world = worldWith([...entries(10).slice(2), { commit: 10 }]);
  for (const [name, bytes] of Object.entries({
    '1.snap': snapshotFileOf({ index: 1, members: 'b' }),
    '2.snap': snapshotFileOf({ index: 11, members: 'c', voters: [] }),
    '3.snap': 'damaged',
    '4.snap.broken': snapshotFileOf({ index: 12, members: 'd' }),
  }))
    world.write(`${PATHS.snapDir}/${name}`, bytes);
  const evidence = evidenceOf(world);
  assert.deepEqual(
    evidence.entries.map(([index]) => index),
    [4, 5, 6, 7, 8, 9, 10, 11],
  );
  assert.deepEqual(evidence.entries.at(-1), [11, 1, -1]);
  assert.deepEqual(
    evidence.members.map(({ name }) => name),
    ['b'],
  );
});

test('an intact database adds its position, its members and its newest record', () => {
  const world = worldWith();
  world.write(PATHS.dbPath, DATABASE);
  const evidence = evidenceOf(world);
  const value = Buffer.from('<4>'.padEnd(1200, '.'));
  const record = { key: 'k4', createRevision: 4, modRevision: 4, version: 1, value, lease: 0n };
  assert.deepEqual(evidence.entries, [[ENTRIES.length, 1, -1]]);
  assert.deepEqual(evidence.records, [[4, 0, crc32c(0, encodeKeyValue(record))]]);
  assert.deepEqual(
    evidence.members.map(({ id }) => id),
    [0xan, 0xbn],
  );
  assert.ok(evidence.logOwners.includes(0xa));
  for (const database of [WITHOUT_TERM, Buffer.alloc(16_384, 1)]) {
    world.write(PATHS.dbPath, database);
    assert.deepEqual(evidenceOf(world).entries, []);
  }
});

test('damage in one segment does not hide the others, but other failures are thrown', () => {
  const invalid = { ...entry(1), type: EntryType.confChange, data: Uint8Array.of(0xff) };
  assert.equal(positions(evidenceOf(worldWith([invalid], [entry(2), { commit: 2 }]))), '2.1');
  const world = worldWith([entry(1), { commit: 1 }], [entry(2), { commit: 2 }]);
  world.failReads(/0\.wal$/);
  assert.equal(positions(evidenceOf(world)), '2.1');
  world.failReads(/0\.wal$/, 'EACCES');
  assert.throws(() => evidenceOf(world), { code: 'EACCES' });
});
