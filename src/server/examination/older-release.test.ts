// The guards for a data directory of etcd 3.6 or older. The snapshot is at index 10.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changeOf, confStateOf, snapshotFileOf } from '../../../test/doubles/older-log.js';
import { membersOf, RepairWorld } from '../../../test/doubles/repair-world.js';
import { PATHS } from '../../../test/doubles/salvage-world.js';
import { memberJson } from '../../cluster/member-record.js';
import { snapFileName } from '../../storage/datadir.js';
import { checkEtcd35, checkEtcd36 } from './older-release.js';

const SNAPSHOT = { index: 10, term: 1 };

/** `file` has the options of the snapshot file, or its content. `changes` follow the snapshot. */
function directoryOf({
  file = {},
  changes = [],
  stored = '',
  applied = 10 + changes.length,
  term = 1,
  confState,
}) {
  const world = new RepairWorld();
  const opened = world.openDatabase();
  opened.backend.setConsistentIndex(applied, term);
  for (const member of membersOf(stored))
    opened.backend.put('members', member.name, Buffer.from(memberJson(member)));
  const content =
    typeof file === 'string' ? file : snapshotFileOf({ index: 10, members: 'abc', ...file });
  if (content !== '') world.write(`${PATHS.snapDir}/${snapFileName(SNAPSHOT)}`, content);
  const entries = changes.map((change, i) =>
    typeof change === 'string' ? changeOf(11 + i, change) : { ...change, index: 11 + i },
  );
  const replay = {
    nodeId: 0xan,
    snapshot: { ...SNAPSHOT, confState },
    lastIndex: 10 + changes.length,
  };
  return { context: world.ports, opened, replay, entries };
}

function outcome35(state) {
  const { context, opened, replay, entries } = directoryOf(state);
  const store = checkEtcd35(context, state.isLost ? undefined : opened, replay, entries);
  if (typeof store === 'string') return store;
  return `${store.membership
    .members()
    .map(({ name }) => name)
    .join('')} at ${store.appliedIndex}`;
}

test('etcd 3.5: the v2 store is returned at the position of the database', () => {
  for (const [state, expected] of [
    [{}, /^abc at 10$/],
    [{ changes: ['+d', '-b'] }, /^acd at 12$/],
    [{ changes: ['+d', '-b'], applied: 11 }, /^abcd at 11$/],
    [{ changes: ['+d'], isLost: true }, /^abc at 0$/],
    [{ applied: 11 }, /known only up to index 10; run Go etcd/],
    [{ file: '' }, /cannot verify .*: the file is missing;/],
    [{ file: 'damaged' }, /cannot verify .*\.snap: (?!the file is missing|it is missing)/],
    [{ file: { voters: [0xan] } }, /member b is a voter in the v2 store/],
  ])
    assert.match(outcome35(state), expected);
});

test('etcd 3.5: a cluster that may have a member of 3.4 is refused', () => {
  for (const [file, term, expected] of [
    [{ version: '3.4.0' }, 1, /^the cluster version is 3.4/],
    [{ version: '3.4.0', isByGo: false }, 1, /^the cluster version is 3.4/],
    [{ version: '3.4.0', members: 'a' }, 0, /^a at 10$/],
    [{ version: '3.3.0', members: 'a' }, 0, /^the cluster version is 3.3/],
    [{ version: '3.0.0' }, 0, /^the cluster version is not decided/],
    [{ version: '3.0.0' }, 1, /^abc at 10$/],
    [{ version: '3.0.0', members: 'a' }, 0, /^a at 10$/],
    [{ version: '3.0.0', isByGo: false }, 0, /^abc at 10$/],
    [{ version: '3.0.0', isByGo: false, keys: { k: 'v' } }, 0, /^abc at 10$/],
    [{ version: '' }, 0, /^abc at 10$/],
    [{ version: '3.5.0' }, 0, /^abc at 10$/],
  ])
    assert.match(outcome35({ file, term }), expected, JSON.stringify(file));
});

test('etcd 3.5: v2 keys without a copy refuse only the first start after Go etcd', () => {
  const keys = { k: 'v' };
  assert.match(outcome35({ file: { keys } }), /v2 keys that were not copied/);
  assert.match(outcome35({ file: { keys }, isLost: true }), /v2 keys that were not copied/);
  assert.equal(outcome35({ file: { keys, isByGo: false } }), 'abc at 10');
});

test('etcd 3.6: the database must have the roles that the log has recorded', () => {
  const same = /^same$/;
  const notAChange = { ...changeOf(0, '-b'), type: 0 };
  for (const [start, changes, stored, expected, more] of [
    ['abC', [], 'abC', same],
    ['ab', ['+c', '+D'], 'abcD', same],
    ['abC', ['^c'], 'abc', same],
    ['abC', ['-b', '-c'], 'a', same],
    ['ab', ['+c'], 'ab', same],
    ['abC', ['+B', '+c'], 'abC', same],
    ['ab', ['^c', '^b'], 'ab', same],
    ['ab', [notAChange, { type: 1 }], 'ab', same],
    ['ab', ['+c', '-b'], 'abc', same, { applied: 11 }],
    ['abC', ['^c'], 'abC', /^member c is a learner in the database but a voter .*member promote`$/],
    ['abc', ['-c'], 'abc', /^member c is a voter in the database but absent/],
    ['ab', [], 'abc', /until the member has caught up$/, { applied: 11 }],
    [undefined, [], 'abc', same],
    [undefined, [], 'ab', /^member c is absent in the database.*`etcdutl snapshot restore`$/],
    [undefined, ['-c'], 'abc', /member promote`$/],
    ['abc', [], 'ab', /member promote`$/],
    [undefined, [], 'abc', /the file is missing/, { file: '' }],
  ]) {
    const confState = start && confStateOf(start);
    const { context, opened, replay, entries } = directoryOf({
      confState,
      changes,
      stored,
      ...more,
    });
    assert.match(checkEtcd36(context, opened.backend, replay, entries) ?? 'same', expected);
  }
});
