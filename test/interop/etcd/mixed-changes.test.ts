// Real members and ours in one cluster: each kind leads once, and the other kind asks it to promote
// a learner, or follows it to another version and back.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { threeMembersIn, etcdctlAt } from '../../harness/cluster-processes.js';
import { temporaryFolder } from '../../harness/folders.js';
import { findOracles, OUR_ETCD, skipWithout } from '../../harness/oracles.js';
import { eventually } from '../../harness/eventually.js';

const oracles = findOracles();
const skip = skipWithout(oracles);

for (const [leader, asked] of [
  ['a', 'b'],
  ['b', 'a'],
] as const) {
  const kind = leader === 'a' ? 'a real member' : 'one of ours';
  test(`${kind} leads, and the other kind asks and follows`, { skip }, async (t) => {
    // a and c are real, b and the learner d ours.
    const binaries = [oracles?.etcd ?? '', OUR_ETCD];
    const cluster = await threeMembersIn(temporaryFolder(t, 'mixed-changes'), binaries);
    t.after(() => cluster.kill9());
    await cluster.start();
    await cluster.lead(leader);
    const endpoint = cluster.members.find((member) => member.name === asked)?.clientUrl ?? '';
    const etcdctl = (...args: readonly string[]) => etcdctlAt(endpoint, ...args);

    const joining = await cluster.joining('d');
    const urls = `--peer-urls=${joining.peerUrl}`;
    await eventually(() => etcdctl('member', 'add', 'd', urls, '--learner'));
    // The learner may fetch the member list from any voter, so all must have applied the addition.
    for (const voter of cluster.members.slice(0, 3)) await voter.untilServing();
    joining.spawn();
    const id = await eventually(async () => {
      const found = await cluster.idOf('d');
      return found === 'none' ? assert.fail('d has not started') : found;
    });
    await eventually(() => etcdctl('member', 'promote', id));
    assert.match(await etcdctl('member', 'list'), /started, d, .*, false/);

    for (const [args, version] of [
      [['enable', '3.6'], '3.6.0'],
      [['cancel'], '3.7.0'],
    ] as const) {
      await etcdctl('downgrade', ...args);
      await eventually(async () => {
        const status = await etcdctlAt(cluster.endpoints, 'endpoint', 'status', '-w', 'json');
        const versions = [...status.matchAll(/"storageVersion":"([^"]*)"/g)].map((one) => one[1]);
        assert.deepEqual(versions, Array(4).fill(version));
      });
    }
  });
}
