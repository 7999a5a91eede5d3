// The commands that doctor prints also repair clusters with Go etcd members.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { findInteropProgram, findOracles, skipWithout } from '../../../harness/oracles.js';
import { restart } from '../../operator/actions.js';
import { realSite } from '../../sites/real/real-site.js';
import { runOn } from '../cluster.js';

const skip = skipWithout(findOracles());
const GO_35 = findInteropProgram('etcd-3.5');
const site = (goServer?: string) => realSite(['current', 'go'], goServer);

describe('advice with Go etcd', { concurrency: 3, skip }, () => {
  test('a damaged Go leader blames a healthy member; doctor replaces the leader', async () => {
    await runOn(await site(), { voters: ['go', 'go', 'current'] }, async (cluster) => {
      const [a] = cluster.hosts;
      const id = await cluster.idOf(a);
      await cluster.damage(a);
      await cluster.run(...restart(a, { once: { 'corrupt-check-time': '1s' } }));
      await cluster.makeLeader(a);
      const alarm = await cluster.finds(/critical alarms: .* CORRUPT/);
      assert.notEqual(alarm.member, id);
      await cluster.follow(await cluster.finds(/critical consistency: Member m1 .* differs/));
      await cluster.assertRecovered();
    });
  });

  test('a Go member that bootstrapped again is reported and replaced', async () => {
    const flags = { 'strict-reconfig-check=false': true } as const;
    await runOn(await site(), { voters: ['go'], flags }, async (cluster) => {
      const [first] = cluster.hosts;
      const peers = [await cluster.join(), await cluster.join()];
      await cluster.put('before', 'the loss');
      for (const { run } of peers) run.process.kill('SIGSTOP');
      await cluster.loseDisk(first);
      for (let count = 0; count < 30; count++) await cluster.client.kv.put('written', 'alone');
      for (const { run } of peers) run.process.kill('SIGCONT');
      for (const peer of peers) await cluster.world.clientOf(peer).kv.get('before');
      const all = ['--endpoints', [first, ...peers].map(({ clientUrl }) => clientUrl).join()];
      await cluster.follow(
        await cluster.finds(/critical consistency: Member m1 .* differs/, ...all),
      );
      await cluster.assertRecovered();
    });
  });

  test('history fills a Go member', async () => {
    const flags = { 'quota-backend-bytes': '4000000' };
    await runOn(await site(), { voters: ['go'], flags }, async (cluster) => {
      const write = () => cluster.client.kv.put('large', 'x'.repeat(100_000)).then(() => false);
      await assert.rejects(cluster.until(write), { reason: 'noSpace' });
      await cluster.follow(await cluster.finds(/critical alarms: .* NOSPACE/));
      await cluster.assertRecovered();
    });
  });

  test('one member runs an older version', { skip: skipWithout(GO_35) }, async () => {
    await runOn(await site(GO_35), { voters: ['go', 'go', 'go'] }, async (cluster) => {
      const [a, b, c] = cluster.hosts;
      for (const host of [b, c]) await cluster.run(...restart(host, { release: 'current' }));
      const { findings, ...finding } = await cluster.finds(/warning versions/);
      assert.equal(findings.find(({ check }) => check === 'consistency').severity, 'ok');
      assert.match(await cluster.follow(finding), new RegExp(`${a.clientUrl} .* 3\\.5\\.`));
      await cluster.run(...restart(a, { release: 'current' }));
      await cluster.assertRecovered();
    });
  });
});
