// Which changes `undo` takes from a sequence of events.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EventType, newKeyValue } from '../../../../wire/gen/mvccpb.js';
import { UndoSelection } from './undo-selection.js';

/** Each event is `TYPE KEY REVISION`, and the revision of the previous value if there was one. */
function select(first: number, last: number, ...events: string[]): UndoSelection {
  const selection = new UndoSelection({ first, last, isRange: first < last });
  for (const [type, key, revision, previous] of events.map((event) => event.split(' '))) {
    const at = (text: string) => newKeyValue({ key, modRevision: Number(text) });
    selection.add({ type: EventType[type], kv: at(revision), prevKv: previous && at(previous) });
  }
  return selection;
}

function changesOf(selection: UndoSelection): string[] {
  return selection
    .list()
    .map(
      ({ before, after }) =>
        `${(before ?? after).key} ${before?.modRevision ?? '-'} ${after?.modRevision ?? '-'}`,
    );
}

test('a revision gives its puts and deletes, in key order', () => {
  const selection = select(5, 5, 'delete c 5 2', 'put a 5', 'delete b 5 3', 'put d 5 4', 'put e 6');
  assert.deepEqual(changesOf(selection), ['a - 5', 'b 3 -', 'c 2 -', 'd 4 5']);
  assert.deepEqual(selection.deletedRange(), { key: 'b', rangeEnd: 'c\0' });
  assert.equal(select(5, 5, 'put a 5').deletedRange(), undefined);
});

test('a range gives the last delete of each key', () => {
  const selection = select(5, 8, 'delete a 5 2', 'put a 6', 'put b 7', 'delete a 8 6');
  assert.deepEqual(changesOf(selection), ['a 6 -']);
  assert.equal(selection.revisionOf({ keyBytes: Buffer.from('a') }), 8);
});

test('two changes of a key in one revision count as one', () => {
  assert.deepEqual(changesOf(select(5, 5, 'delete a 5 2', 'put a 5')), ['a 2 5']);
  assert.deepEqual(changesOf(select(5, 5, 'put a 5', 'delete a 5')), []);
});

test('a later delete takes its key out of the plan', () => {
  const selection = select(5, 5, 'delete a 5 2', 'delete b 5 2', 'put b 6', 'delete a 7');
  const [a, b, c] = [...'abc'].map((key) => ({ keyBytes: Buffer.from(key) }));
  assert.deepEqual(selection.withoutDeletedLater({ changes: [a, b], superseded: [c] }), {
    changes: [b],
    superseded: [a, c],
  });
});
