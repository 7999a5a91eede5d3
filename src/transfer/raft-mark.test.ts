// The Raft relations that hold within one history, and how they are sampled from a busy cluster.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorOf, ScriptedCluster } from '../../test/doubles/scripted-cluster.js';
import {
  BOOTSTRAP_MARK,
  continuesMark,
  discontinuityOf,
  isRaftMark,
  sampleRaft,
} from './raft-mark.js';

const MARK = { term: 2, index: 200, revision: 100, voters: ['1', '2', '3'] };
const sampleOf = (fields) => ({ mark: { ...MARK, ...fields }, reached: { ...MARK, ...fields } });

for (const [fields, continues, reason] of [
  [{}, true],
  [{ term: 3, index: 205, revision: 105 }, true],
  [{ term: 1 }, false, 'its Raft term went back from 2 to 1'],
  [{ index: 199, revision: 90 }, false, 'its Raft index went back from 200 to 199'],
  [{ index: 205, revision: 106 }, false, 'its revision grew by 6 in 5 Raft entries'],
  [{ voters: ['1', '3'] }, true],
  [{ voters: ['1', '4', '5'] }, false],
]) {
  test(`a cluster with ${JSON.stringify(fields)} ${continues ? 'continues' : 'breaks'} the mark`, () => {
    const sample = sampleOf(fields);
    assert.deepEqual(
      [continuesMark(MARK, sample), discontinuityOf(MARK, sample)],
      [continues, reason],
    );
  });
}

test('only a cluster of several members can have been forced, and a lost status is suspect', () => {
  const continues = (voters) => continuesMark({ ...MARK, voters }, sampleOf({ voters: ['1'] }));
  assert.deepEqual([continues(['1']), continues(['1', '2'])], [true, false]);
  assert.deepEqual(
    [continuesMark(undefined, undefined), continuesMark(MARK, undefined)],
    [true, false],
  );
});

test('a cluster that was never restored has at most one revision per entry after the first', () => {
  const continues = (revision) =>
    continuesMark(BOOTSTRAP_MARK, sampleOf({ term: 0, index: 4, revision }));
  assert.deepEqual([5, 6].map(continues), [true, false]);
});

test('a stored mark has integers and a list of voters', () => {
  const marks = [MARK, { ...MARK, index: '1' }, { ...MARK, voters: 3 }];
  assert.deepEqual(marks.map(isRaftMark), [true, false, false]);
});

test('a sample of a busy cluster errs on the safe side in both directions', async () => {
  const cluster = new ScriptedCluster();
  cluster.status.raftIndex = 203;
  cluster.members[1].isLearner = true;
  cluster.onRequest = (method, request) => {
    if (method !== 'memberList') return;
    assert.equal(request.linearizable, true);
    Object.assign(cluster.header, { revision: 104, raftTerm: 3 });
  };
  assert.deepEqual(await sampleRaft(cluster.remote, ''), {
    mark: { term: 2, index: 200, revision: 104, voters: ['1', '3'] },
    reached: { term: 3, index: 203, revision: 100 },
  });
});

test('the status of a member that has served no read is ignored, up to eight times', async () => {
  const isSampled = async (laggingCount) => {
    const cluster = new ScriptedCluster();
    const lagging = Array(laggingCount).fill({ ...cluster.status, header: { memberId: 2n } });
    cluster.onRequest = (method) => (method === 'status' ? lagging.pop() : undefined);
    return (await sampleRaft(cluster.remote, '')) !== undefined;
  };
  assert.deepEqual([await isSampled(7), await isSampled(8)], [true, false]);
});

test('a denied or incomplete status is no sample, and other errors are passed on', async () => {
  const cluster = new ScriptedCluster();
  for (const fields of [{ raftAppliedIndex: 0 }, { header: undefined }]) {
    cluster.onRequest = (method) =>
      method === 'status' ? { ...cluster.status, ...fields } : undefined;
    assert.equal(await sampleRaft(cluster.remote, ''), undefined);
  }
  cluster.fail('status', errorOf('permissionDenied'));
  assert.equal(await sampleRaft(cluster.remote, ''), undefined);
  for (const error of [errorOf('noLeader'), new TypeError('a bug')]) {
    cluster.fail('status', error);
    await assert.rejects(sampleRaft(cluster.remote, ''), error);
  }
});
