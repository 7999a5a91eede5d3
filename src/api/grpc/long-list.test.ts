// Long lists of leases wait for each other.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { world } from '../../../test/doubles/mvcc-requests.js';
import { LongList, LongLists } from './long-list.js';

test('long lists are built one at a time, and a canceled call frees its place', () => {
  const { jobs, time } = world();
  const lists = new LongLists({ jobs });
  const items = new Uint8Array(200_000);
  const events = [];
  const [a, b] = [...'abcd'].map((name) => {
    const call = {
      reserve: () => true,
      onCancel: (cancel) => Object.assign(call, { cancel }),
      respondChunks: () => events.push(`sent ${name}`),
    };
    const make = () => {
      events.push(`began ${name}`);
      return new LongList(items, () => Uint8Array.of(1), undefined);
    };
    const request = () => lists.answer(call, { head: [], itemsCount: items.length, make }, request);
    request();
    return call;
  });
  a.cancel();
  b.cancel();
  time.advance(1);
  assert.deepEqual(events, ['began a', 'began c', 'sent c', 'began d', 'sent d']);
});
