// The drill with members of the previous release, which is built from the git history.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { previousRelease } from '../harness/release-checkout.js';
import { requireTool } from '../harness/required-tools.js';
import type { Plan } from './plan.js';
import { runPlan } from './run.js';
import { virtualSite } from './sites/virtual/virtual-site.js';
import {
  bootOldMembersAtEveryStep,
  lostCluster,
  recoverLine,
  rejoin,
} from './stories/recoveries.js';
import { play } from './stories/stage.js';
import { openShop, refusal, VIEWER } from './stories/tenants.js';

test('an upgrade from the previous release and a rollback keep the rules', {
  skip: requireTool('the git history', previousRelease() !== undefined),
}, async () => {
  const plan: Plan = {
    seed: 1,
    size: 3,
    options: ['previous-members'],
    steps: [
      { procedure: 'upgrade', seed: 1 },
      { procedure: 'roll-back', seed: 1 },
    ],
  };
  const { violation, transcript, counts } = await runPlan(await virtualSite(plan.seed), plan);
  assert.equal(violation, undefined, transcript.join('\n'));
  assert.equal(counts.get('procedure: upgrade'), 1);
  assert.equal(counts.get('procedure: roll-back'), 1);
});

test('the replay with the previous release makes the same mistake', {
  skip: requireTool('the git history', previousRelease() !== undefined),
}, async () => {
  const steps = [{ procedure: 'salvage', mistake: 'twice', seed: 1 }] as const;
  const plan: Plan = { seed: 1, size: 3, options: [], steps };
  const joinsOf = async (options) => {
    const { transcript } = await runPlan(await virtualSite(plan.seed), plan, options);
    return transcript.flatMap((line) => /^\w+\$ etcdctl member join|--join/.exec(line) ?? []);
  };
  const ours = await joinsOf({});
  assert.ok(ours.length >= 2);
  assert.deepEqual(await joinsOf({ reference: 'previous' }), ours);
});

test('a replica stays with a voter of the previous release beside a copy of that voter', {
  skip: requireTool('the git history', previousRelease() !== undefined),
}, async () => {
  await play(await virtualSite(1), async (stage) => {
    const [voter, replica, copy] = stage.hosts('abc');
    for (const host of [voter, copy]) host.how = { release: 'previous' };
    await stage.bootstrap([voter]);
    await stage.join(replica, voter, '--read-replica');
    await stage.site.sleep(300);
    voter.machine.copy('data', 'data', copy.machine);
    await stage.start([copy]);
    await stage.site.sleep(3000);
    await replica.run('etcdctl put key acknowledged');
    assert.equal(await voter.get('key'), 'acknowledged');
  });
});

test('old members of the previous release boot at every step of a recovery', {
  skip: requireTool('the git history', previousRelease() !== undefined),
}, async () => {
  await play(await virtualSite(1), (stage) => bootOldMembersAtEveryStep(stage, 'previous'));
});

test('each release starts on what the other has recovered, and the cluster grows', {
  skip: requireTool('the git history', previousRelease() !== undefined),
}, async () => {
  for (const [writer, release] of [
    ['previous', 'current'],
    ['current', 'previous'],
  ] as const) {
    await play(await virtualSite(1), async (stage) => {
      const [a, b] = await lostCluster(stage);
      a.machine.move('data', 'old');
      await a.run(recoverLine(a, 'old'), { release: writer });
      a.how = { release };
      await stage.start([a]);
      await rejoin(b, a);
      assert.equal(await b.get('late'), 'on-two');
    });
  }
});

test("a tenant's read-only user can only read on a member of the previous release", {
  skip: requireTool('the git history', previousRelease() !== undefined),
}, async () => {
  await play(await virtualSite(1), async (stage) => {
    const [current, old] = stage.hosts('ab');
    old.how = { release: 'previous' };
    current.flags = '--bcrypt-cost=4';
    await stage.bootstrap([current, old]);
    await openShop(current);
    for (const line of ['put a v', 'del a', 'incr n'])
      await refusal(old, `${VIEWER} ${line}`, /permission denied/);
    assert.equal(await old.run(`${VIEWER} get a`), 'a\na');
  });
});
