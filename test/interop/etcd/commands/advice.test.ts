// The commands that doctor prints also repair clusters with Go etcd members.

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { describe, test } from 'node:test';
import { World } from '../../../harness/advice-world.js';
import {
  findInteropProgram,
  findOracles,
  OUR_ETCD,
  skipWithout,
} from '../../../harness/oracles.js';
import { until } from '../../../harness/eventually.js';

const oracles = findOracles();
const skip = skipWithout(oracles);
const GO_35 = findInteropProgram('etcd-3.5');

describe('advice with Go etcd', { concurrency: 3 }, () => {
  test('a damaged Go leader blames a healthy member; doctor replaces the leader', {
    skip,
  }, async (t) => {
    const world = await World.start(t, [oracles.etcd, oracles.etcd, OUR_ETCD]);
    const { operator, members } = world;
    const id = await world.idOf(members[0]);
    await world.damage(members[0]);
    await members[0].stop();
    await members[0].start(['--corrupt-check-time=1s']);
    await until(() => operator.run(`etcdctl move-leader ${id}`).then(Boolean, () => false));
    const alarm = await operator.finds(/critical alarms: .* CORRUPT/);
    assert.notEqual(alarm.member, id);
    const finding = await operator.finds(/critical consistency: Member a .* differs/);
    await operator.follow(finding);
    await world.assertRecovered();
  });

  test('a Go member that bootstrapped again is reported and replaced', { skip }, async (t) => {
    const world = await World.start(t, [oracles.etcd], ['--strict-reconfig-check=false']);
    const [first] = world.members;
    const peers = [await world.join('b'), await world.join('c')];
    await world.put('before', 'the loss');
    await first.kill9();
    for (const { pid } of peers) process.kill(pid, 'SIGSTOP');
    rmSync(first.dataDir, { recursive: true });
    await first.start();
    for (let count = 0; count < 30; count++) await world.clientOf(first).kv.put('written', 'alone');
    for (const { pid } of peers) process.kill(pid, 'SIGCONT');
    await Promise.all(peers.map((peer) => peer.untilServing()));
    await world.operator.follow(
      await world.operator.finds(/critical consistency: Member a .* differs/),
    );
    await world.assertRecovered();
  });

  test('history fills a Go member', { skip }, async (t) => {
    const world = await World.start(t, [oracles.etcd], ['--quota-backend-bytes=4000000']);
    const client = world.clientOf();
    const write = () => client.kv.put('large', 'x'.repeat(100_000)).then(() => false);
    await assert.rejects(until(write), { reason: 'noSpace' });
    const finding = await world.operator.finds(/critical alarms: .* NOSPACE/);
    await world.operator.follow(finding);
    await world.assertRecovered();
  });

  test('one member runs an older version', { skip: skipWithout(GO_35) }, async (t) => {
    const world = await World.start(t, [GO_35, GO_35, GO_35]);
    const { operator, members } = world;
    const upgrade = async (member) => {
      await member.stop();
      member.useBinary(OUR_ETCD);
      await member.start();
    };
    for (const member of members.slice(1)) await upgrade(member);
    const { findings, ...finding } = await operator.finds(/warning versions/);
    assert.equal(findings.find(({ check }) => check === 'consistency').severity, 'ok');
    assert.match(await operator.follow(finding), new RegExp(`${members[0].clientUrl} .* 3\\.5\\.`));
    await upgrade(members[0]);
    await world.assertRecovered();
  });
});
