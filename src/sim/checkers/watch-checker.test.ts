// The judge of watches finds what it is there for: each fault is told to a checker that has seen
// revision 2, of a history with three more.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newResponseHeader, newWatchResponse } from '../../wire/gen/etcdserverpb.js';
import { newEvent, newKeyValue } from '../../wire/gen/mvccpb.js';
import { History } from './history.js';
import { Violation } from '../violation.js';
import { WatchChecker } from './watch-checker.js';

function checker(): WatchChecker {
  const history = new History();
  const publish = (revision: number, ...keys: readonly string[]): void =>
    history.publish(
      revision,
      keys.map((key) => ({ key, tombstone: false, bytes: new Uint8Array(0) })),
      1,
    );
  publish(2, 'a');
  publish(3, 'a', 'b');
  publish(4, 'z');
  publish(5, 'a');
  const made = new WatchChecker('watcher', { from: 'a', end: 'm' }, history);
  made.take(newWatchResponse({ created: true, header: newResponseHeader({ revision: 2 }) }));
  return made;
}

function message(revision: number, ...events: readonly (readonly [number, string])[]) {
  return newWatchResponse({
    header: newResponseHeader({ revision }),
    events: events.map(([modRevision, key]) => newEvent({ kv: newKeyValue({ modRevision, key }) })),
  });
}

test('watch checker: what is promised passes', () => {
  const made = checker();
  made.take(message(3, [3, 'a'], [3, 'b']));
  made.take(message(4));
  made.take(message(5, [5, 'a']));
  assert.equal(made.covered, 5);
  assert.equal(made.events, 3);
});

test('watch checker: who begins later gets nothing from before', () => {
  const late = (): WatchChecker => {
    const made = checker();
    made.skip(2);
    return made;
  };
  late().take(message(5, [5, 'a']));
  assert.throws(() => late().take(message(3, [3, 'a'], [3, 'b'])), Violation);
});

const FAULTS = [
  ['a revision left out', message(5, [5, 'a'])],
  ['a revision split', message(3, [3, 'a'])],
  ['events out of order', message(3, [3, 'b'], [3, 'a'])],
  ['an event again', message(3, [2, 'a'], [3, 'a'], [3, 'b'])],
  ['an event that never was', message(9, [9, 'a'])],
  ['progress before its events', message(4)],
  ['a header behind its events', message(2, [3, 'a'], [3, 'b'])],
  [
    'ended by a compaction that took nothing',
    newWatchResponse({ canceled: true, compactRevision: 3 }),
  ],
] as const;

for (const [name, response] of FAULTS) {
  test(`watch checker: finds ${name}`, () => {
    assert.throws(() => checker().take(response), Violation);
  });
}
