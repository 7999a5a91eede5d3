// Which writes wait, and for how long.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../base/errors.js';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { ABANDONED } from '../requests/write-admission.js';
import { WritePacer } from './write-pacer.js';

function fixture(allowance) {
  const f = {
    time: new VirtualTime(),
    proposed: '',
    answers: [],
    outcomes: [],
    delays: 0,
    polls: 0,
  };
  f.time.advance(9000);
  f.pacer = new WritePacer({
    host: { clock: f.time, timers: f.time },
    onPoll: () => f.polls++,
    allowanceBytes: () => allowance,
    onDelayed: () => f.delays++,
    propose: ({ bytes }, answer) => {
      f.proposed += Buffer.from(bytes);
      f.answers.push(answer);
    },
  });
  f.submit = (kind, name, more = {}) => {
    const bytes = Buffer.from(name);
    f.pacer.submit(
      { kind: RequestKind[kind], bytes, ...more },
      (one) => f.outcomes.push(one),
      more,
    );
    bytes.fill(0);
  };
  f.after = (ms) => {
    f.time.advance(ms);
    return f.proposed;
  };
  return f;
}

test('writes of keys wait in order for those in flight, and other requests pass', () => {
  const f = fixture(1);
  for (const [i, kind] of ['put', 'deleteRange', 'txn', 'deleteRange', 'compaction'].entries())
    f.submit(kind, `${i}`);
  assert.equal(f.after(10), '014');
  for (const answer of f.answers) answer('done');
  f.submit('put', '5');
  assert.deepEqual([f.after(10), f.delays, f.outcomes.length], ['0142', 3, 3]);
  assert.equal(f.after(2000), '014235');
  const { polls } = f;
  f.after(1000);
  assert.deepEqual([f.pacer.isDelaying, f.polls, polls > 0], [false, polls, true]);
});

test('a delay ends after two seconds or a third of the timeout, and an abandoned write is dropped', () => {
  const f = fixture(0);
  f.submit('put', 'a');
  f.submit('put', 'b', { deadlineUs: f.time.monotonicUs() + 900_000 });
  f.submit('put', 'c', { isAbandoned: () => true });
  assert.deepEqual([299, 1, 1699, 1].map(f.after), ['', 'b', 'b', 'ba']);
  f.submit('put', 'd');
  f.pacer.stop();
  assert.deepEqual([f.after(5000), f.outcomes], ['ba', [ABANDONED, Errors.stopped]]);
});
