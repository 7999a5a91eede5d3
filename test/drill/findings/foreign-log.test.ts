// The first member of a cluster that grew with --join loses its disk. With its usual flags it
// bootstraps again, under the same member ID and cluster ID.

import assert from 'node:assert/strict';
import { start } from '../operator/actions.js';
import { startMember } from '../operator/supervisor.js';
import { MANY_LEARNERS, scenario } from './cluster.js';

scenario(
  'a member that bootstrapped again stops when the leader reaches it',
  { voters: 1, flags: MANY_LEARNERS },
  async (cluster) => {
    const [first] = cluster.hosts;
    const peers = [await cluster.join(), await cluster.join()];
    const signalPeers = (signal: 'SIGSTOP' | 'SIGCONT'): void => {
      for (const { run } of peers) run.process.kill(signal);
    };
    const assertRefuses = async (cause: RegExp): Promise<void> => {
      await cluster.until(() => !first.isRunning);
      assert.equal(first.run.process.exitCode, 1);
      assert.match(first.run.process.stderr, cause);
    };
    await cluster.put('before', 'the loss');
    signalPeers('SIGSTOP');
    await cluster.loseDisk(first);
    await cluster.client.kv.put('written', 'alone');
    signalPeers('SIGCONT');

    await assertRefuses(/belongs to another history.*--join-replace/);
    await cluster.finds(/Member m1 .* is unreachable/);
    // The second refusal needs no leader.
    signalPeers('SIGSTOP');
    await startMember(cluster.world, start(first));
    await assertRefuses(/in an earlier run: .* another history.*--join-replace/);
    signalPeers('SIGCONT');

    await cluster.follow({
      commands: [
        'mv DATA_DIR DATA_DIR.old  # on member m1',
        `etcd FLAGS --join ${peers[0].clientUrl} --join-replace  # on member m1`,
      ],
    });
    await cluster.assertRecovered();
  },
);

scenario(
  'if its only peer cannot lead, it continues, and doctor reports that peer',
  { voters: 1 },
  async (cluster) => {
    const [first] = cluster.hosts;
    const second = await cluster.join();
    const { revision } = (await cluster.statusOf(second)).header;
    await cluster.loseDisk(first);
    await cluster.finds(/critical consistency: .* another history/, '--endpoints', first.clientUrl);
    const both = await cluster.finds(
      /critical consistency: .* different histories/,
      ...['--endpoints', `${first.clientUrl},${second.clientUrl}`],
    );
    assert.equal(both.commands, undefined);
    assert.match(JSON.stringify(both.findings), /That includes newer data: m2 at revision/);

    await cluster.kill(first);
    await cluster.follow(
      await cluster.finds(new RegExp(`recovery: Member m2 has revision ${revision} `)),
    );
    await cluster.assertRecovered([second]);
  },
);
