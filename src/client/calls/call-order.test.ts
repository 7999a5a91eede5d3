// The order of one client's conflicting operations.

import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { CallOrder } from './call-order.js';

test('operations of one subject run in order, past failures and aborted waits', async () => {
  const order = new CallOrder();
  const [kept, aborted] = [new AbortController(), new AbortController()];
  const started = [];
  let fail: (error: Error) => void;
  const start = (subject, name, signal) =>
    order.run(subject, signal, async () => started.push(name));
  const first = order.run(
    'a',
    aborted.signal,
    () =>
      new Promise((_, reject) => {
        fail = reject;
      }),
  );
  const dropped = start('a', 'dropped', aborted.signal);
  const later = [start('a', 'second', kept.signal), start('a', 'third')];
  await start('b', 'unrelated');
  aborted.abort();
  await assert.rejects(dropped, { name: 'AbortError' });
  await assert.rejects(start('b', 'late', aborted.signal), { name: 'AbortError' });
  fail(new Error('its own outcome'));
  await assert.rejects(first, /its own outcome/);
  await Promise.all(later);
  assert.deepEqual(started, ['unrelated', 'second', 'third']);
  assert.deepEqual([order.isBusy('a'), getEventListeners(kept.signal, 'abort')], [false, []]);
});

test('a released operation runs beside the current one, and starts no other', async () => {
  const order = new CallOrder();
  const runs = [];
  for (let i = 0; i < 4; i++)
    order.run('a', undefined, (release) => new Promise((end) => runs.push({ end, release })));
  const startedAfter = async (action) => {
    action();
    await setImmediate();
    return runs.length;
  };
  assert.equal(await startedAfter(runs[0].release), 2);
  assert.equal(await startedAfter(runs[1].end), 2);
  assert.equal(await startedAfter(runs[0].end), 3);
  assert.equal(order.isBusy('a'), true);
});

test("a subject's operations share an object until the last one ends", async () => {
  const order = new CallOrder();
  const sharedOf = (subject) => order.run(subject, undefined, async (_, shared) => shared);
  const [first, second, other] = await Promise.all(['a', 'a', 'b'].map(sharedOf));
  assert.deepEqual(first, {});
  assert.equal(second, first);
  assert.notEqual(other, first);
  assert.notEqual(await sharedOf('a'), first);
});
