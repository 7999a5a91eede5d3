// Which part of a disk call counts as waiting, on a scripted event loop.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LoopWait } from './loop-wait.js';

const BUSY = 'begin work work end |';
const QUIET = 'begin idle work end |';

/** `work` and `idle` take 1 ms each, and `|` ends an iteration. */
function run(script: string, before = BUSY) {
  const times = { idle: 50, active: 70 };
  const callbacks = [];
  const wait = new LoopWait({
    times: () => ({ ...times }),
    afterPoll: (run) => callbacks.push(run),
  });
  for (const word of `${before} reset ${script}`.split(' ')) {
    if (word === 'reset') wait.totalUs = 0;
    else if (word === 'work') times.active++;
    else if (word === 'idle') times.idle++;
    else if (word === '|') for (const callback of callbacks.splice(0)) callback();
    else wait[word]();
  }
  return { waitedUs: wait.totalUs, callbacks: callbacks.length };
}

const CASES = [
  ['an idle loop', 'begin | idle idle end', 0],
  ['a fast disk and a busy loop', 'work begin work | work end', 2],
  ['a call that ends in its own iteration', 'work begin work end', 1],
  ['a slow disk and a busy loop', `begin ${'work | '.repeat(100)}work end`, 2],
  ['work before a poll that blocked', 'begin work work | idle work end', 1],
  ['concurrent calls', 'begin work begin | work end end', 2],
  ['a call that outlasts another', 'begin begin | work end work | work end', 3],
  ['work between two calls', 'begin work work | end work | work | begin work | work | work end', 4],
];

for (const [name, script, waitedMs] of CASES) {
  test(`the wait for the event loop: ${name}`, () => {
    assert.equal(run(script).waitedUs, waitedMs * 1000);
  });
}

test('the event loop is watched once, and only while a call is in flight', () => {
  assert.equal(run('begin end begin | work work end begin').callbacks, 1);
  assert.equal(run('begin | end |').callbacks, 0);
});

test('after a quiet call, the loop is not watched, and only a long stretch of work counts', () => {
  assert.equal(run('begin', QUIET).callbacks, 0);
  assert.equal(run('begin work | idle end', QUIET).waitedUs, 0);
  assert.equal(run(`begin idle ${'work '.repeat(50)}| end`, QUIET).waitedUs, 50_000);
  assert.equal(run(`begin ${'work idle | '.repeat(10)}end`, QUIET).waitedUs, 0);
  assert.equal(run('begin work work end begin', QUIET).callbacks, 1);
});
