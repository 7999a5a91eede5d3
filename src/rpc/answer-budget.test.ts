// The budget for unread responses under a low memory limit.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AnswerBudget } from './answer-budget.js';
import { AnswerGate } from './answer-gate.js';

test('one large reader has an allowance that many small ones lack', () => {
  for (const [readers, hasRoom] of [
    [[[127]], true],
    [[[128]], false],
    [[[33], [33], [33]], true],
    [[[32], [32]], false],
    [[[90, -58], [32]], false],
  ]) {
    const budget = new AnswerBudget({ bytesMax: 64, largestReaderBytes: 64 });
    for (const changes of readers) {
      const gate = new AnswerGate({ budget });
      for (const bytes of changes) gate.count(bytes);
    }
    assert.equal(budget.hasRoom(), hasRoom, JSON.stringify(readers));
  }
});
