// The border of a host: the first exception is reported, and then silence.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createBorder } from './border.js';

test('the first exception is reported, and nothing runs after it', () => {
  const reported: unknown[] = [];
  const border = createBorder((error) => reported.push(error));
  const ran: unknown[] = [];
  const first = new Error('first');
  border.run(() => ran.push('run'));
  border.run1((a) => ran.push(a), 'one');
  border.run2((a, b) => ran.push(a + b), 'two', 2);
  border.run2(
    () => {
      throw first;
    },
    0,
    0,
  );
  assert.ok(!border.isOpen());
  border.run(() => ran.push('never'));
  border.run1((a) => ran.push(a), 'never');
  border.fatal(new Error('second'));
  assert.deepEqual(ran, ['run', 'one', 'two2']);
  assert.deepEqual(reported, [first]);
});

test('a closed border is silent', () => {
  const border = createBorder(() => assert.fail('nothing to report'));
  border.close();
  border.run(() => assert.fail('not run'));
  border.fatal(new Error('late'));
});
