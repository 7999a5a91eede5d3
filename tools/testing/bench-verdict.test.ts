// The failure rule of the control-plane benchmark.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorKind, loggedErrors, regressions } from '../../bench/control-plane/verdict.js';

const fails = ([build, release, go]) => regressions(build, { release, go }).length > 0;
const withSymptom = (symptom: string) => (steps: number) => ({
  steps: Array(steps).fill([symptom, symptom, symptom]),
  alerts: new Map(),
});

test('a symptom fails the build if Go etcd lacks it, or if it repeats beyond chance', () => {
  const rows = [
    [1, 5, 0, true],
    [4, 5, 1, true],
    [3, 5, 1, false],
    [3, 0, 9, true],
    [2, 0, 9, false],
    [0, 5, 5, false],
  ];
  for (const row of rows)
    assert.equal(fails(row.slice(0, 3).map(withSymptom('relists'))), row[3], String(row));
});

test('only a kill excuses a lost connection', () => {
  const text = 'rpc error: code = Unavailable desc = error reading from server: EOF';
  for (const isKill of [true, false])
    assert.equal(fails([1, 0, 0].map(withSymptom(errorKind(text, isKill)))), !isKill);
});

test('an alert fails the build unless it fired, or nearly, on both others', () => {
  const withAlert = (heldSeconds: number) => ({
    steps: [],
    alerts: new Map(heldSeconds ? [['slow', { heldSeconds, hasFired: heldSeconds > 20 }]] : []),
  });
  const rows = [
    [30, 30, 0, true],
    [30, 10, 30, true],
    [30, 15, 15, false],
    [60, 21, 21, false],
    [20, 0, 0, false],
  ];
  for (const row of rows) assert.equal(fails(row.slice(0, 3).map(withAlert)), row[3], String(row));
});

test("kube-apiserver's log is reduced to kinds of errors", () => {
  const log = [
    'W0101 10:00:00.1 7 watcher.go:1] watch chan error: etcdserver: no leader',
    '{"attempt":0,"error":"rpc error: code = Canceled desc = context canceled"}',
    '{"attempt":0,"error":"rpc error: code = Internal desc = stream 17 ended"}',
    'I0101 10:00:00.2 7 controller.go:1] quota admission added evaluator',
  ];
  const kinds = loggedErrors(log.join('\n')).map((line) => errorKind(line, true));
  assert.deepEqual(kinds, ['etcdserver: no leader', 'stream N ended']);
});
