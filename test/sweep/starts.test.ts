// A member starts from whatever a crash alone leaves. test/interop/etcd/files/starts.test.ts compares a
// sample with Go etcd.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EPISODES, LearnerSweep } from '../harness/crashes/learner-sweep.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const ONE_IN = countFrom('STARTS_ONE_IN', 7, { deep: 1 });

for (const episode of EPISODES)
  test(`a learner starts after one in ${ONE_IN} crashes during ${episode}`, () => {
    const isStop = (way: number): boolean => (way + SEED) % ONE_IN === 0;
    const sweep = new LearnerSweep({ episode, seed: SEED, isStop });
    const remains = sweep.run();
    for (const one of remains.toReversed()) sweep.judge(one);
    console.log(`${episode}: ${remains.length} crashes`);
    assert.ok(remains.length > 10);
    const downgraded = remains.filter(({ isDowngraded }) => isDowngraded).length;
    if (episode === 'a downgrade') assert.ok(downgraded > 0 && downgraded < remains.length);
  });
