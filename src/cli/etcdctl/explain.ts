// What the client's errors are called on the terminal: those that Go's client knows by their words
// alone, others with their gRPC code, a time limit as Go says it.

import { Code } from '../../base/errors.js';
import type { EtcdError } from '../../client/client.js';

/** A command that Go etcd lacks prints no gRPC code. */
export function explain(error: EtcdError, { isExtension } = { isExtension: false }): string {
  const isKnown = error.reason !== undefined && error.message.startsWith('etcdserver: ');
  if (isKnown || error.message.startsWith('etcdclient: ')) return error.message;
  if (error.code === Code.deadlineExceeded) return 'context deadline exceeded';
  if (isExtension) return error.message;
  return `rpc error: code = ${error.codeName} desc = ${error.message}`;
}
