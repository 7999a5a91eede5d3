// What is applied together shares the time that it took; what took too long is told of.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { metricValues } from '../../../test/doubles/metric-values.js';
import { loggerTo } from '../../base/log.js';
import { Registry } from '../../base/metrics.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { newDeleteRangeRequest, newTxnRequest } from '../../wire/gen/etcdserverpb.js';
import { ApplyTimes } from './apply-times.js';
import { serverMetrics } from './metrics.js';

test('equal shares, and a warning for the slow', () => {
  const registry = new Registry();
  const lines: string[] = [];
  const log = loggerTo((level, message) => lines.push(`${level} ${message}`));
  const times = new ApplyTimes({ log, metrics: serverMetrics(registry), slowMs: 100 });
  const valueOf = (series: string): number | undefined =>
    metricValues(registry.page()).get(`etcd_server_${series}`);
  times.begin(0);
  for (let i = 0; i < 3; i++) times.add(RequestKind.put, true);
  times.add(RequestKind.txn, false);
  times.settle(4000);
  const putOf = (what: string): string =>
    `apply_duration_seconds_${what}{op="Put",success="true",version="v3"}`;
  assert.equal(valueOf(putOf('count')), 3);
  assert.equal(valueOf(putOf('sum')), 0.003);
  assert.equal(valueOf('apply_duration_seconds_count{op="Txn",success="false",version="v3"}'), 1);
  assert.equal(valueOf('slow_apply_total'), 0);
  times.add(RequestKind.put, true);
  times.settle(104_001);
  assert.equal(valueOf('slow_apply_total'), 1);
  assert.deepEqual(lines, ['warn apply request took too long']);
});

test('the warning names the key and the user of the last request', () => {
  const lines = [];
  const log = loggerTo((_level, _message, fields) =>
    lines.push([fields['last-key'], fields['last-user']]),
  );
  const times = new ApplyTimes({ log, metrics: serverMetrics(new Registry()), slowMs: 100 });
  const requestDeleteRange = newDeleteRangeRequest({ key: '/jobs/' });
  const txn = newTxnRequest({ success: [{ requestDeleteRange }] });
  times.add(RequestKind.txn, true, { header: { username: 'web' }, txn });
  times.settle(200_000);
  assert.deepEqual(lines, [['/jobs/', 'web']]);
});
