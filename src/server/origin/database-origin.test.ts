// Which origin a database gets at boot, and when that is written.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { membersOf, ScriptedPeers, standingOf } from '../../../test/doubles/scripted-peers.js';
import { utf8 } from '../../base/bytes.js';
import { memberJson } from '../../cluster/member-record.js';
import { findOrigin, storeOrigin } from './database-origin.js';

const OLD_FILE = '/data/member/origin';

/** By default, a single member that was just restored at revision 9. */
function databaseWith({ stamp = '', term = 1, revision = 9 }) {
  let { history } = standingOf(stamp);
  const backend = {
    history: () => history,
    beginHistory(origin, rest) {
      history = { ...rest, origin };
    },
    consistentIndex: () => 1,
    consistentTerm: () => term,
    get: () => undefined,
    scan: (bucket, _from, _to, visit) =>
      bucket === 'members' && visit('1', utf8(memberJson(membersOf('1')[0]))),
    commitStamp: (done) => done('committed'),
  };
  return { backend, records: { newestMain: revision } };
}

test('only a database without a stamp gets an origin', () => {
  for (const [name, fields, revision] of [
    ['restored', {}, 9],
    ['stamped', { stamp: 'origin:4' }, 4],
    ['stamped without an origin', { stamp: '2@5', term: 2 }, undefined],
    ['restored by 0.5.0', { term: 2 }, 7],
    ['bootstrapped', { revision: 1 }, 0],
    ['empty', { revision: 1, term: 0 }, undefined],
  ]) {
    const world = new ScriptedPeers();
    world.write(OLD_FILE, '{"revision":7,"digest":"a-b"}');
    const opened = databaseWith(fields);
    if (findOrigin(world.ports, opened, world.done)) world.result();
    assert.equal(opened.backend.history().origin?.revision, revision, name);
  }
});

test('--restore-check=false finds no origin, and clears the digest of a known one', () => {
  const { ports } = new ScriptedPeers({}, { checksRestore: false });
  for (const [stamp, expected] of [
    ['', ''],
    ['origin:4#8 2@5', 'origin:4#0 2@5'],
  ]) {
    const opened = databaseWith({ stamp });
    assert.equal(findOrigin(ports, opened, assert.fail), undefined);
    assert.deepEqual(opened.backend.history(), standingOf(expected).history);
  }
});

test('the origin of a restore is committed at once, and replaces the file of 0.5.0', () => {
  const world = new ScriptedPeers();
  world.write(OLD_FILE, 'old');
  assert.equal(storeOrigin(world.ports, databaseWith({ term: 2 }), assert.fail), undefined);
  assert.equal(world.read(OLD_FILE), 'old');
  for (let i = 0; i < 2; i++) storeOrigin(world.ports, databaseWith({}), world.done);
  assert.deepEqual([world.results, world.read(OLD_FILE)], [['committed', 'committed'], undefined]);
});
