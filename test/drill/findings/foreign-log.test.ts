// The first member of a cluster that grew with --join loses its disk. With its usual flags it
// bootstraps again, under the same member ID and cluster ID.

import assert from 'node:assert/strict';
import { start, stop } from '../operator/actions.js';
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

    await assertRefuses(/belongs to another history.*member join/);
    await cluster.finds(/Member m1 .* is unreachable/);
    // The second refusal needs no leader.
    signalPeers('SIGSTOP');
    await startMember(cluster.world, start(first));
    await assertRefuses(/in an earlier run: .* another history.*member join/);
    signalPeers('SIGCONT');

    await cluster.follow({
      commands: [
        `etcdctl member join --endpoints ${peers[0].clientUrl} --data-dir DATA_DIR  # on member m1`,
        'systemctl start etcd  # on member m1',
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

function findsSplit(cluster, hosts = cluster.hosts.slice(0, 3)) {
  const endpoints = hosts.map(({ clientUrl }) => clientUrl);
  return cluster.finds(/critical .* different histories/, '--endpoints', endpoints.join());
}

/** Restores `hosts` from a snapshot of the first one. The default token gives them the IDs that they had. */
async function restore(cluster, hosts, whileSaved = async () => undefined, token = 'etcd-cluster') {
  await cluster.etcdctl(`--endpoints ${hosts[0].clientUrl} snapshot save saved.db`);
  await whileSaved();
  await cluster.kill(...hosts);
  for (const host of hosts) {
    const { name, flags, dataDir } = host;
    const identity = `--name ${name} --initial-cluster ${flags['initial-cluster']} --initial-advertise-peer-urls PEER_URL`;
    await cluster.run(
      { kind: 'delete', host, path: dataDir },
      { kind: 'upload', host, file: { path: 'saved.db' }, to: 'saved.db' },
    );
    const command = `etcdutl snapshot restore saved.db --data-dir DATA_DIR ${identity} --initial-cluster-token ${token}`;
    await cluster.follow({ commands: [`${command}  # on member ${name}`] });
  }
}

scenario(
  'beside empty members that have elected a leader, doctor offers to keep a restored one',
  { voters: 3 },
  async (cluster) => {
    const [first, ...others] = cluster.hosts.slice(0, 3);
    await restore(cluster, [first]);
    await cluster.kill(...others);
    for (const host of others) await cluster.run({ kind: 'delete', host, path: host.dataDir });
    await cluster.start(others, () => ({ 'initial-cluster-wait=false': true }));
    await cluster.run(start(first, { isBackground: true }));
    const { fix } = await findsSplit(cluster);
    assert.match(fix, /To keep the data of m1, stop all members, and restore them all/);
  },
);

scenario(
  'a member that was paused during a restore turns its clients away',
  { voters: 3 },
  async (cluster) => {
    const [paused, ...others] = cluster.hosts.slice(0, 3).reverse();
    const { kv } = cluster.world.clientOf(paused);
    await restore(cluster, others, async () => {
      for (let i = 0; i < 10; i++) await kv.put('abandoned', 'write');
      paused.run.process.kill('SIGSTOP');
    });
    await cluster.start(others);
    paused.run.process.kill('SIGCONT');
    const read = () => kv.get('other', { serializable: true, timeoutMs: 1000 }).catch((e) => e);
    await cluster.until(async () => /another history/.test((await read()).message));
    const { findings } = await findsSplit(cluster);
    assert.doesNotMatch(JSON.stringify(findings), /is behind/);
    await cluster.follow(
      findings.find(({ message }) => /To keep the history of m[12]/.test(message)),
    );
    await cluster.assertRecovered();
  },
);

scenario(
  'doctor does not advise forcing an old member for which a restore with a new token waits',
  { voters: 3 },
  async (cluster) => {
    const [old, ...restored] = cluster.hosts.slice(0, 3).reverse();
    await restore(cluster, restored, undefined, 'new');
    await cluster.run(...restored.map((host) => start(host, { isBackground: true })));
    const endpoints = [old, ...restored].map(({ clientUrl }) => clientUrl).join();
    await cluster.finds(/endpoints: .* (do not list|another cluster)/, '--endpoints', endpoints);
    const { fix, commands } = await cluster.finds(/recovery: /, '--endpoints', endpoints);
    assert.match(fix, /If you restored it on purpose, stop m3/);
    assert.equal(commands, undefined);
    await cluster.kill(old);
    await cluster.untilReady(restored);
  },
);

scenario(
  'restores that have served together with --restore-check=false stay together without it',
  { voters: 2 },
  async (cluster) => {
    const hosts = cluster.hosts.slice(0, 2);
    await restore(cluster, [hosts[0]], () => cluster.client.rpc.lease.leaseGrant({ ttl: 600 }));
    await restore(cluster, [hosts[1]]);
    await cluster.run(...hosts.map((host) => start(host, { isBackground: true })));
    await findsSplit(cluster, hosts);
    for (const flag of [true, false]) {
      await cluster.run(...hosts.map((host) => stop(host)));
      await cluster.start(hosts, () => ({ 'restore-check=false': flag || undefined }));
    }
    await cluster.put('without', 'the flag');
    await cluster.until(() => cluster.hasAllKeys(hosts[1]));
  },
);

scenario(
  'after a start with --restore-check=false, a member that was not restored is still kept apart',
  { voters: 3 },
  async (cluster) => {
    const [old, ...restored] = cluster.hosts.slice(0, 3).reverse();
    await restore(cluster, restored, () => cluster.kill(old));
    for (const flag of [false, true, false]) {
      await cluster.run(...restored.filter(({ isRunning }) => isRunning).map((host) => stop(host)));
      await cluster.start(restored, () => ({ 'restore-check=false': flag || undefined }));
    }
    await cluster.run(start(old, { isBackground: true }));
    await cluster.until(() => /only one of them was restored/.test(old.run.process.stderr));
  },
);
