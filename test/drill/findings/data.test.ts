// Damaged data: the commands that doctor prints repair the cluster, and spare the healthy members.

import assert from 'node:assert/strict';
import { stop } from '../operator/actions.js';
import { enableAuth } from '../procedures/configuration.js';
import { MANY_LEARNERS, scenario } from './cluster.js';

const DESTRUCTIVE = /member remove|force-new|compaction --|member join|alarm disarm/;
const commandsOf = (findings) => findings.flatMap(({ commands = [] }) => commands).join('\n');

scenario(
  'a damaged leader is named by the alarm and by doctor, with authentication',
  { voters: 3, flags: { 'corrupt-check-time': '1s' } },
  async (cluster) => {
    const [a] = cluster.hosts;
    const id = await cluster.idOf(a);
    await cluster.run(...enableAuth(cluster.world));
    await cluster.damage(a);
    await cluster.makeLeader(a);
    await cluster.until(() => a.run.process.stderr.includes('found hash mismatch'));
    assert.match(a.run.process.stderr, new RegExp(`found hash mismatch","member-id":"${id}"`));
    await cluster.finds(/critical alarms/);
    const finding = await cluster.finds(
      /critical consistency: Member m1 .* differs from the majority/,
    );
    assert.equal(finding.findings.find(({ check }) => check === 'alarms').member, id);
    assert.deepEqual(commandsOf(finding.findings).match(/member remove \w+/g), [
      `member remove ${id}`,
    ]);
    await cluster.follow(finding);
    await cluster.assertRecovered();
  },
);

scenario(
  'a damaged learner and replica are found without an alarm, after a compaction',
  { voters: 3, flags: MANY_LEARNERS },
  async (cluster) => {
    const learners = [await cluster.addLearner(), await cluster.join({ 'read-replica': true })];
    await cluster.etcdctl(`compaction --physical ${cluster.secretRevision + 1}`);
    await cluster.damage(learners[0]);
    await cluster.damage(learners[1], 'One');
    await cluster.follow(await cluster.finds(/critical consistency: .* and .* differ from the/));
    await cluster.assertRecovered();
    for (const learner of learners) assert.equal((await cluster.statusOf(learner)).isLearner, true);
  },
);

scenario(
  'with a member down nothing is removed; with it back, the majority decides',
  { voters: 3 },
  async (cluster) => {
    const [a, b, c] = cluster.hosts;
    const healthy = (await cluster.statusOf(a)).header.memberId;
    await cluster.damage(b);
    await cluster.client.rpc.maintenance.alarm({ action: 1, alarm: 2, memberId: healthy });
    await cluster.run(stop(c));
    const undecided = await cluster.finds(/critical consistency: .* no majority/);
    assert.doesNotMatch(commandsOf(undecided.findings), DESTRUCTIVE);
    await cluster.follow(undecided);
    const finding = await cluster.finds(/critical consistency: Member m2 .* differs/);
    assert.match(finding.findings.find(({ check }) => check === 'alarms').fix, /does not name/);
    await cluster.follow(finding);
    await cluster.assertRecovered();
  },
);

scenario(
  'two members that differ: both copies are saved, and either can be restored',
  { voters: 2 },
  async (cluster) => {
    const [good, bad] = cluster.hosts;
    const path = `${await cluster.idOf(good)}.db`;
    await cluster.damage(bad);
    const finding = await cluster.finds(/critical consistency: .* no majority/);
    assert.doesNotMatch(commandsOf(finding.findings), DESTRUCTIVE);
    await cluster.follow(finding);
    // The choice is the operator's.
    await cluster.kill(good, bad);
    await cluster.run({ kind: 'upload', host: good, file: { path }, to: path });
    const identity =
      '--name m1 --initial-cluster m1=PEER_URL --initial-advertise-peer-urls PEER_URL';
    await cluster.follow({
      commands: [
        'mv DATA_DIR DATA_DIR.old  # on member m1',
        `etcdutl snapshot restore ${path} --data-dir DATA_DIR ${identity}  # on member m1`,
        'etcd FLAGS  # on member m1',
      ],
    });
    await cluster.assertRecovered([good]);
  },
);

scenario(
  'a CORRUPT alarm is disarmed only when every member has been compared',
  { voters: 3 },
  async (cluster) => {
    await cluster.client.rpc.maintenance.alarm({ action: 1, alarm: 2, memberId: 0n });
    await cluster.run(stop(cluster.hosts[2]));
    const unknown = await cluster.finds(/critical alarms: The cluster has a CORRUPT alarm/);
    assert.match(unknown.fix, /unknown .* m3 \(unreachable\)/);
    assert.doesNotMatch(commandsOf(unknown.findings), DESTRUCTIVE);
    await cluster.follow(unknown);
    const { findings } = await cluster.finds(/ok consistency/);
    await cluster.follow(findings.find(({ check }) => check === 'alarms'));
    await cluster.assertRecovered();
  },
);
