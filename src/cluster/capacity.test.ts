// The limits that a new member must fit.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { databaseSizeOf, learnerLimitOf, quotaError } from './capacity.js';

test('a quota is refused only if it would make the cluster worse', () => {
  for (const [own, dbSizeQuota, errors, advice] of [
    [101, 200, [], undefined],
    [100, 200, [], '--quota-backend-bytes=200 '],
    [100, -1, [], '--quota-backend-bytes=-1 '],
    [100, 0, ['alarm:CORRUPT'], '--quota-backend-bytes '],
    [100, 0, ['alarm:CORRUPT', 'alarm:NOSPACE'], undefined],
    [1, 1, [], undefined],
    [89, 90, ['alarm:NOSPACE'], '--quota-backend-bytes=90 '],
  ]) {
    const error = quotaError(databaseSizeOf({ dbSize: 100, dbSizeQuota, errors }), own);
    assert.equal(error?.match(/--\S+ /)[0], advice, `${own} of ${dbSizeQuota}`);
  }
});

test('the lowest reported learner limit counts', () => {
  const reporting = (limit) =>
    `# TYPE etcd_server_max_learners gauge\netcd_server_max_learners ${limit}\n`;
  assert.equal(learnerLimitOf([reporting(12), 'Error: refused', reporting(3)]), 3);
  assert.equal(learnerLimitOf([reporting(0)]), 0);
  assert.equal(learnerLimitOf(['etcd_server_is_learner 1\n']), undefined);
});
