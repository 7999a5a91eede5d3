// Damaged data: the commands that doctor prints repair the cluster, and spare the healthy members.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ClusterProcesses, statusOf } from '../harness/cluster-processes.js';
import { World } from '../harness/advice-world.js';
import { until } from '../harness/eventually.js';

const DESTRUCTIVE = /member remove|force-new|compaction --|mv DATA_DIR|alarm disarm/;
const commandsOf = (findings) => findings.flatMap(({ commands = [] }) => commands).join('\n');

describe('advice on damaged data', { concurrency: 3 }, () => {
  test('a damaged leader is named by the alarm and by doctor, with authentication', async (t) => {
    const world = await World.start(t, 3, ['--corrupt-check-time=1s']);
    const { operator, members } = world;
    const id = await world.idOf(members[0]);
    await world.enableAuth();
    await world.damage(members[0]);
    await until(() => operator.run(`etcdctl move-leader ${id}`).then(Boolean, () => false));
    await members[0].untilLogged(/found hash mismatch/, 30_000);
    assert.match(members[0].logText, new RegExp(`found hash mismatch","member-id":"${id}"`));
    await operator.finds(/critical alarms/);
    const finding = await operator.finds(
      /critical consistency: Member a .* differs from the majority/,
    );
    assert.equal(finding.findings.find(({ check }) => check === 'alarms').member, id);
    assert.deepEqual(commandsOf(finding.findings).match(/member remove \w+/g), [
      `member remove ${id}`,
    ]);
    await operator.follow(finding);
    await world.assertRecovered();
  });

  test('a damaged learner and replica are found without an alarm, after a compaction', async (t) => {
    const world = await World.start(t, 3, ['--strict-reconfig-check=false', '--max-learners=3']);
    const learners = [await world.addLearner('l'), await world.join('r', ['--read-replica'])];
    await world.operator.run('etcdctl compaction --physical 3');
    await world.damage(learners[0]);
    await world.damage(learners[1], 'One');
    const finding = await world.operator.finds(/critical consistency: .* and .* differ from the/);
    await world.operator.follow(finding);
    await world.assertRecovered();
    for (const learner of learners) assert.equal((await statusOf(learner)).isLearner, true);
  });

  test('with a member down nothing is removed; with it back, the majority decides', async (t) => {
    const world = await World.start(t, 3);
    const { operator, members } = world;
    const healthy = (await statusOf(members[0])).header.memberId;
    await world.damage(members[1]);
    await world.clientOf().rpc.maintenance.alarm({ action: 1, alarm: 2, memberId: healthy });
    await members[2].stop();
    const undecided = await operator.finds(/critical consistency: .* no majority/);
    assert.doesNotMatch(commandsOf(undecided.findings), DESTRUCTIVE);
    await operator.follow(undecided);
    const finding = await operator.finds(/critical consistency: Member b .* differs/);
    assert.match(finding.findings.find(({ check }) => check === 'alarms').fix, /does not name/);
    await operator.follow(finding);
    await world.assertRecovered();
  });

  test('two members that differ: both copies are saved, and either can be restored', async (t) => {
    const world = await World.start(t, 2);
    const { operator, members } = world;
    const [good, bad] = members;
    const id = await world.idOf(good);
    await world.damage(bad);
    const finding = await operator.finds(/critical consistency: .* no majority/);
    assert.doesNotMatch(commandsOf(finding.findings), DESTRUCTIVE);
    await operator.follow(finding);
    // The choice is the operator's.
    await new ClusterProcesses(members).kill9();
    const cluster = `--initial-cluster a=${good.peerUrl} --initial-advertise-peer-urls ${good.peerUrl}`;
    await operator.follow({
      commands: [
        'mv DATA_DIR DATA_DIR.old  # on member a',
        `etcdutl snapshot restore ${id}.db --data-dir DATA_DIR --name a ${cluster}  # on member a`,
        'etcd FLAGS  # on member a',
      ],
    });
    await world.assertRecovered([good]);
  });

  test('a CORRUPT alarm is disarmed only when every member has been compared', async (t) => {
    const world = await World.start(t, 3);
    const { operator, members } = world;
    await world.clientOf().rpc.maintenance.alarm({ action: 1, alarm: 2, memberId: 0n });
    await members[2].stop();
    const unknown = await operator.finds(/critical alarms: The cluster has a CORRUPT alarm/);
    assert.match(unknown.fix, /unknown .* c \(unreachable\)/);
    assert.doesNotMatch(commandsOf(unknown.findings), DESTRUCTIVE);
    await operator.follow(unknown);
    const { findings } = await operator.finds(/ok consistency/);
    await operator.follow(findings.find(({ check }) => check === 'alarms'));
    await world.assertRecovered();
  });
});
