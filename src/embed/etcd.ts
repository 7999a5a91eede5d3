// The door of the embedded server: `import { startEtcd } from 'etcd-ts/embed'`.
//
//   const etcd = await startEtcd();                         // in memory, on a free port
//   const etcd = await startEtcd({ dataDir: './data' });    // durable, on etcd's own files
//
// It is the member that the program `etcd` runs, inside of a program that goes on with its own work:
// it prints nothing, takes no signals, and never ends the process.

import { EmbeddedMember } from './embedded-member.js';
import { EmbeddedCluster } from './embedded-cluster.js';
import type { ClusterOptions, EtcdOptions } from './etcd-options.js';
import type { Etcd, EtcdCluster } from './running-etcd.js';

export type { ClusterOptions, EtcdOptions, LogEntry } from './etcd-options.js';
export type { Etcd, EtcdCluster } from './running-etcd.js';

/** Resolves when it serves; rejects with one line that says why it does not. */
export async function startEtcd(options: EtcdOptions = {}): Promise<Etcd> {
  checkKinds(options);
  const { signal, ...told } = options;
  const member = new EmbeddedMember(told);
  await member.start(signal);
  return member;
}

/** Members of one cluster, in memory, to see what happens when one fails. */
export async function startCluster(options: ClusterOptions = {}): Promise<EtcdCluster> {
  checkKinds(options);
  return EmbeddedCluster.start(options);
}

/** For who has no types: what would only be noticed when it is used. */
function checkKinds(options: EtcdOptions & ClusterOptions): void {
  if (typeof options !== 'object' || options === null) throw new Error('options must be an object');
  const { log, signal, members = 1 } = options;
  if (log !== undefined && typeof log !== 'function') throw new Error('log must be a function');
  if (signal !== undefined && typeof signal.throwIfAborted !== 'function') {
    throw new Error('signal must be an AbortSignal');
  }
  if (!Number.isSafeInteger(members) || members < 1) {
    throw new Error(`members must be a positive integer, got ${members}`);
  }
}
