// Patroni with two PostgreSQL nodes on three members, with mutual TLS and a login. No operation on
// etcd may demote the primary or fail an insert, and no change of the primary may lose a row.

import { test } from 'node:test';
import { enterLoopbackNetwork } from '../../../harness/own-namespaces.js';
import { requireTool } from '../../../harness/required-tools.js';
import { PATRONI_PACKAGES, POSTGRESQL_BIN } from './database-node.js';
import { Site } from './site.js';

const skip =
  requireTool('pip', PATRONI_PACKAGES !== undefined) ||
  requireTool("Debian's PostgreSQL", POSTGRESQL_BIN !== undefined) ||
  enterLoopbackNetwork();

test('Patroni with PostgreSQL', { skip }, async (t) => {
  const site = new Site(t);
  const { etcd } = site;
  await site.step('the bootstrap', () => site.start(t.signal));
  await site.keepsPrimary("a kill of etcd's leader", async () => {
    const leader = await etcd.leader();
    await leader.kill9();
    await site.untilNodesUseEtcd();
    await etcd.startMembers([leader]);
  });
  await site.keepsPrimary('a rolling restart', () => etcd.restartOneAtATime());
  await site.keepsPrimary('a CA rotation', () => etcd.rotateCas(() => site.untilNodesUseEtcd()));
  await site.keepsPrimary('a password rotation', () => site.rotatePassword());
  await site.step('a switchover', () => site.switchOver());
  await site.keepsPrimary('etcdutl recover', () => etcd.killAndRecover());
  await site.step('a failover', () => site.failOver());
});
