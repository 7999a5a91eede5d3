// jetcd, the Java client, on three members whose leader crashes and stays down.

import { join } from 'node:path';
import { test } from 'node:test';
import { startCluster } from '../../harness/cluster-processes.js';
import { OUR_ETCD, ROOT } from '../../harness/oracles.js';
import { runBeside } from './foreign-program.js';
import { findJavaPackages } from './java-packages.js';

const classPath = findJavaPackages('jetcd');
const skip = !classPath && 'needs a JDK and Maven';
/** The optimizing compiler costs a short program more than it saves. */
const JAVA_FLAGS = ['-XX:TieredStopAtLevel=1'];

test("jetcd's keys, watch, leases, lock and logins survive the leader", { skip }, async (t) => {
  const binaries = Array(3).fill(OUR_ETCD);
  const cluster = await startCluster(t, { binaries, flags: ['--bcrypt-cost=4'] });
  const leader = await cluster.leader();
  const endpoints = [...new Set([leader, ...cluster.members])].map(({ clientUrl }) => clientUrl);
  const source = join(ROOT, 'interop/jetcd/Failover.java');
  const args = [...JAVA_FLAGS, '--class-path', classPath, source, ...endpoints];
  const crashing = { kill9: () => leader.kill9(), start: async () => undefined };
  await runBeside(crashing, { name: 'jetcd', command: 'java', args, steps: 15 });
});
