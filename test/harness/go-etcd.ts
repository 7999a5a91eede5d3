// The programs of Go etcd for a test file that needs them. Importing this file builds them.
// Without Go the paths are empty, and `skip` gives the reason.

import { findOracles, skipWithout } from './oracles.js';
import { outputOf } from './program-output.js';

const oracles = findOracles();

export const skip = skipWithout(oracles);
export const GO_ETCD = oracles?.etcd ?? '';
export const GO_ETCDCTL = oracles?.etcdctl ?? '';
export const GO_ETCDUTL = oracles?.etcdutl ?? '';
export const GO_BBOLT = oracles?.bbolt ?? '';

/** Runs Go's etcdctl against one member. The command must succeed. */
export function goEtcdctl({ clientUrl }: { clientUrl: string }, ...args: string[]): string {
  return outputOf(GO_ETCDCTL, ['--endpoints', clientUrl, ...args]);
}
