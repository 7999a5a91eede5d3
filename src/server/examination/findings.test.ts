// What follows from each combination of findings.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decide } from './findings.js';

/** A finding is its kind and part, which is also its evidence. */
function decisionOf(texts, state, autoRepair) {
  const findings = texts.map((evidence) => {
    const [kind, part] = evidence.split(' ');
    return { kind, part, evidence };
  });
  return decide({ findings, reach: state && { state } }, { autoRepair });
}

test('without damage, the first refusal wins over everything that can heal', () => {
  for (const [findings, kind, reason] of [
    [[], 'start'],
    [['stale-verdict'], 'heal'],
    [['received-database'], 'heal'],
    [['outdated-database'], 'heal'],
    [['outdated-database', 'incompatible', 'unusable'], 'refuse', 'incompatible'],
    [['unusable'], 'refuse', 'unusable'],
    [['stopped'], 'refuse', 'stopped'],
    [['outdated-database', 'mismatched'], 'refuse', 'mismatched'],
  ]) {
    const decision = decisionOf(findings, 'complete', true);
    const actual = decision.heals?.length > 0 ? 'heal' : decision.kind;
    assert.deepEqual([actual, decision.reason], [kind, reason]);
  }
});

test('damage is not repaired in a directory that is unusable or stopped', () => {
  for (const reason of ['unusable', 'stopped'])
    for (const others of [['damaged log'], ['incompatible', 'short-log log']])
      assert.deepEqual(decisionOf([...others, reason], 'short', true), {
        kind: 'refuse',
        cause: reason,
        reason,
        remedy: undefined,
      });
});

test('only the database is replaced if the WAL is known to be complete', () => {
  for (const [findings, state, replaced, part, detail = findings[0]] of [
    [['damaged database'], 'complete', 'database', 'database'],
    [['damaged database'], 'unknown', 'log', 'database'],
    [['damaged database'], undefined, 'log', 'database'],
    [['damaged database', 'incompatible', 'received-database'], 'complete', 'database', 'database'],
    [['verdict database', 'damaged database'], 'complete', 'database', 'database'],
    [['short-log log'], 'short', 'log', 'log'],
    [
      ['verdict log', 'damaged database'],
      'complete',
      'log',
      'log',
      'verdict log; damaged database',
    ],
  ]) {
    const damage = { part, detail };
    assert.deepEqual(decisionOf(findings, state, true), { kind: 'repair', part: replaced, damage });
    assert.deepEqual(decisionOf(findings, state, false), {
      kind: 'refuse',
      cause: 'damaged',
      reason: detail,
      damage,
    });
  }
});

test('a plan is resumed before anything else, until its files have moved', () => {
  const kindOf = (plan, isReplacing) => {
    const findings = [
      { kind: 'replacing', plan },
      { kind: 'damaged', part: 'log' },
    ];
    return decide({ findings }, { autoRepair: true, isReplacing }).kind;
  };
  const kinds = [kindOf({}, false), kindOf({ movesTo: 'damaged-1' }, true), kindOf({}, true)];
  assert.deepEqual(kinds, ['replace', 'replace', 'repair']);
});
