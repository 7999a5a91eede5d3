// Names the commit, the peer, the date and the machine of a measurement.

import { execFileSync } from 'node:child_process';
import { availableParallelism, totalmem } from 'node:os';
import { ROOT } from '../../test/harness/oracles.js';

/** Without a `peerName`, the peer is Go etcd. */
export function describeRun(peer: string, peerName?: string): string {
  const changes = output('git', 'status', '--porcelain', 'src', 'bin', 'bench/*.ts');
  const commit = output('git', 'rev-parse', '--short', 'HEAD') + (changes ? ' (modified)' : '');
  const version = /Version: (\S+)/.exec(output(peer, '--version'))?.[1];
  return [
    `commit ${commit} and ${peerName ?? `Go etcd ${version}`} on ${new Date().toISOString().slice(0, 10)}`,
    `Node.js ${process.versions.node}`,
    `${availableParallelism()} cores`,
    `${Math.round(totalmem() / 2 ** 30)} GiB of memory`,
  ].join(', ');
}

function output(program: string, ...args: string[]): string {
  return execFileSync(program, args, { cwd: ROOT, encoding: 'utf8' }).trim();
}
