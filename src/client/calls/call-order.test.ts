// The order of one client's conflicting operations.

import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { CallOrder } from './call-order.js';

test('operations of one subject run in order, past failures and aborted waits', async () => {
  const order = new CallOrder(new VirtualTime());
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

test('a slow request starts the next operation, and its end starts no further one', async () => {
  const time = new VirtualTime();
  const order = new CallOrder(time);
  const runs = [];
  const enter = () =>
    order.run('a', undefined, (timed) => new Promise((end) => runs.push({ end, timed })));
  const startedAfter = async (delayMs) => {
    time.advance(delayMs);
    await setImmediate();
    return runs.length;
  };
  enter();
  enter();
  assert.equal(await startedAfter(0), 1);
  assert.equal(await runs[0].timed(Promise.resolve('quick')), 'quick');
  assert.equal(await startedAfter(1000), 1);
  runs[0].timed(new Promise(() => {}));
  assert.deepEqual([await startedAfter(249), await startedAfter(2)], [1, 2]);
  runs[1].end();
  await startedAfter(0);
  enter();
  enter();
  runs[0].end();
  assert.deepEqual([await startedAfter(0), order.isBusy('a')], [3, true]);
});
