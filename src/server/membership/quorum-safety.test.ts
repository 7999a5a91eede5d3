// When a change of the membership is refused, as a table. A cluster is written as its voters: `s`
// has started and answers, `y` answers only since a moment ago, `d` is down, `n` has not started;
// the first is the member that is asked. `l` is a learner.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type EtcdError, Errors } from '../../base/errors.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import {
  additionRefusal,
  type ClusterHealth,
  promotionRefusal,
  removalRefusal,
} from './quorum-safety.js';

function healthOf(text: string): ClusterHealth {
  const members: MemberRecord[] = [...text].map((letter, i) => ({
    id: BigInt(i),
    peerUrls: [],
    isLearner: letter === 'l',
    name: letter === 'n' ? '' : letter,
    clientUrls: [],
  }));
  const letterOf = (id: bigint): string => text[Number(id)] ?? '';
  return {
    members,
    isConnected: (id) => id === 0n || letterOf(id) === 's',
    isActive: (id) => id === 0n || /[sy]/.test(letterOf(id)),
  };
}

const { memberNotEnoughStarted: STARTED, unhealthy: HEALTHY } = Errors;

test('a member may be added if a quorum is there without it', () => {
  const rows: readonly (readonly [string, EtcdError | undefined, EtcdError | undefined])[] = [
    // Cluster, as a voter, as a learner.
    ['s', undefined, undefined],
    ['n', STARTED, undefined],
    ['sn', STARTED, HEALTHY],
    ['ss', undefined, undefined],
    ['sd', HEALTHY, HEALTHY],
    ['sss', undefined, undefined],
    ['ssy', HEALTHY, undefined],
    ['ssd', HEALTHY, undefined],
    ['sdd', HEALTHY, HEALTHY],
    ['syd', HEALTHY, HEALTHY],
    ['sssdd', HEALTHY, undefined],
    ['ssn', STARTED, undefined],
    ['ssss', undefined, undefined],
    ['sssd', undefined, undefined],
    ['sssn', undefined, undefined],
    ['ssnn', STARTED, HEALTHY],
    ['sl', undefined, undefined],
  ];
  for (const [cluster, asVoter, asLearner] of rows) {
    assert.equal(additionRefusal(healthOf(cluster), false), asVoter, `${cluster}, voter`);
    assert.equal(additionRefusal(healthOf(cluster), true), asLearner, `${cluster}, learner`);
  }
});

test('a member may be removed if the others are a quorum, or it is no part of one', () => {
  const rows: readonly (readonly [string, number, EtcdError | undefined])[] = [
    // Cluster, who goes.
    ['s', 0, STARTED],
    ['ss', 1, undefined],
    ['sd', 1, undefined],
    ['sn', 1, undefined],
    ['sn', 0, STARTED],
    ['sss', 0, undefined],
    ['sss', 2, undefined],
    ['ssy', 2, HEALTHY],
    ['ssy', 1, HEALTHY],
    ['ssd', 2, undefined],
    ['ssd', 1, HEALTHY],
    ['snn', 0, STARTED],
    ['sssd', 1, undefined],
    ['ssdd', 1, HEALTHY],
    ['sssss', 1, undefined],
    ['ssssd', 1, undefined],
    ['sl', 1, undefined],
    ['sss', 9, undefined],
  ];
  for (const [cluster, who, refusal] of rows) {
    assert.equal(removalRefusal(healthOf(cluster), BigInt(who)), refusal, `${cluster} ${who}`);
  }
});

test('a learner may be promoted if it makes a quorum with those that have started', () => {
  const rows: readonly (readonly [string, EtcdError | undefined])[] = [
    ['sl', undefined],
    ['nl', STARTED],
    ['snl', undefined],
    ['snnl', STARTED],
  ];
  for (const [cluster, refusal] of rows) {
    assert.equal(promotionRefusal(healthOf(cluster)), refusal, cluster);
  }
});
