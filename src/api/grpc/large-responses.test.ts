// How the reads in progress share memory, and take turns beyond it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code } from '../../base/errors.js';
import { memoryBudgets } from '../../config/memory-budgets.js';
import { LargeReads, responseOfWrite, unsendableError } from './large-responses.js';

const MIB = 1_048_576;

function start(unreadResponsesBytes = 64 * MIB, memoryLimitBytes = Infinity) {
  const due = [];
  const events = [];
  const host = { timers: { after: (_, run) => due.push(run) } };
  const reads = new LargeReads({
    host,
    options: { unreadResponsesBytes, memoryLimitBytes },
    isRunning: () => true,
  });
  const open = (name = '') => {
    const call = {
      acceptsTail: true,
      isOver: () => false,
      reserve: () => true,
      release: () => events.push(`${name} leaves its place`),
      fail: ({ message }) => events.push(message),
      onCancel: (cancel) => Object.assign(call, { cancel }),
      holds: (mib) => call.attempt.allows(mib * MIB, mib * MIB),
    };
    const begin = () => {
      call.attempt = reads.begin(call, begin);
      const work = { cancel: () => events.push(`${name} is canceled`) };
      if (call.attempt) reads.goOnIfRoom(call, work, assert.fail);
    };
    begin();
    return call;
  };
  const settle = () => {
    while (due.length > 0) due.shift()();
  };
  return { reads, open, settle, events };
}

test('reads share an eighth of the budget, and one may exceed it', () => {
  const { reads, open } = start();
  const [a, b, c, d] = [...'abcd'].map(open);
  assert.ok(a.holds(4) && b.holds(4) && c.holds(1) && c.holds(500) && d.holds(0.25));
  assert.equal(d.holds(1), false);
  reads.release(a);
  assert.ok(d.holds(3));
});

test('only one read holds more than 16 MiB, and no transaction more than 256 MiB', () => {
  const { open, events } = start(1024 * MIB);
  const [a, b] = [...'ab'].map(open);
  assert.deepEqual([a.holds(17), b.holds(16), b.holds(17)], [true, true, false]);
  assert.deepEqual(
    [257, 258].map((mib) => a.attempt.allows(mib * MIB, MIB)),
    [true, false],
  );
  a.attempt.retryOrFail();
  assert.match(events.join(), /exceeds 256 MiB/);
});

test('once the budget is spent, only the holder completes a large response', () => {
  const { reads, open } = start();
  const [a, b] = [...'ab'].map(open);
  assert.ok(reads.allowsTail(a));
  a.backlogBytes = () => Infinity;
  assert.deepEqual([a.holds(9), reads.allowsTail(a), b.holds(9)], [false, false, true]);
  b.backlogBytes = a.backlogBytes;
  assert.ok(b.holds(10) && reads.allowsTail(b));
});

test('discarded reads wait in order, without their places and their work', () => {
  const { reads, open, settle, events } = start();
  const [a, b, c] = [...'abc'].map(open);
  a.holds(9);
  for (const call of [b, c]) {
    reads.release(call);
    call.attempt.retryOrFail();
  }
  settle();
  assert.ok(!b.attempt && !c.attempt);
  a.cancel();
  settle();
  assert.ok(b.attempt && !c.attempt);
  c.cancel();
  assert.deepEqual(events, ['b leaves its place', 'c leaves its place', 'a is canceled']);
});

test('heads are small for tenants, and beside eight other reads', () => {
  const { reads, open } = start();
  assert.equal(reads.headBytes({}), undefined);
  assert.equal(reads.headBytes({ acceptsTail: true, space: {} }), MIB / 4);
  const heads = Array.from({ length: 8 }, () => reads.headBytes(open()) / MIB);
  assert.deepEqual(heads, [1, 1, 1, 1, 1, 1, 1, 0.25]);
});

test('the turn passes over calls that have ended, and is free after the last one', () => {
  const { reads, open, settle } = start();
  const [a, b, c, d, late] = [...'abcde'].map(open);
  a.holds(9);
  for (const call of [b, c, d]) call.attempt.retryOrFail();
  settle();
  b.isOver = () => true;
  reads.release(a);
  assert.equal(late.holds(9), false);
  c.isOver = () => true;
  settle();
  assert.ok(!b.attempt && !c.attempt && d.attempt);
  reads.release(d);
  assert.ok(late.holds(9));
});

test("a write's response shares its limit with the unread ones, but gets 4 MiB", () => {
  const allows = (mib, backlogMib, isOver = false) =>
    responseOfWrite(
      { isOver: () => isOver, backlogBytes: () => backlogMib * MIB },
      memoryBudgets(Infinity),
    ).allows(mib * MIB, MIB);
  assert.ok(allows(4, Infinity) && allows(57, 200));
  assert.ok(!allows(58, 200) && !allows(5, 0, true));
});

test('under a memory limit, a transaction is refused well within it', () => {
  const budgets = memoryBudgets(256 * MIB);
  const { open, events } = start(budgets.unreadResponsesBytes, budgets.memoryLimitBytes);
  const read = open().attempt;
  const write = responseOfWrite({ isOver: () => false }, budgets);
  for (const [totalMib, largestMib, isAllowed] of [
    [65, 1, true],
    [140, 139, true],
    [141, 141, false],
    [128, 100, true],
    [129, 100, false],
    [66, 1, false],
  ])
    for (const { allows } of [write, read])
      assert.equal(allows(totalMib * MIB, largestMib * MIB), isAllowed, `${totalMib}`);
  read.retryOrFail();
  assert.match(events.join(), /exceeds 64 MiB/);
});

test('a single operation that cannot fit in memory is refused with its own cause', () => {
  const { open, events } = start(64 * MIB, 256 * MIB);
  const { attempt } = open();
  assert.equal(attempt.allows(200 * MIB, 200 * MIB), false);
  attempt.retryOrFail();
  assert.match(events.join(), /memory limit of 256 MiB; read the keys in pages/);
});

test("a delete whose response exceeds gRPC's limit reports that it was applied", () => {
  const result = { kind: 'delete-range', revision: 5, deleted: 9 };
  assert.equal(unsendableError(result, 2 ** 31 - 1), undefined);
  const { code, message } = unsendableError(result, 2 ** 31);
  assert.equal(code, Code.failedPrecondition);
  assert.match(message, /the delete was applied \(revision 5, deleted 9\)/);
});
