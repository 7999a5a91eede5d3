// Recognizes the writes that only keep something alive, which the Changes page can hide.

import { latin1Of } from '../../format/byte-text.js';
import { readKubernetes } from '../../format/kubernetes-text.js';
import type { Change } from './watch-socket.js';

/** kube-apiserver rewrites its address here, each time with a new generation and a new lease. */
const API_SERVER_KEY = /\/(master|peerserver)leases\//;
const RENEW_TIME = /^ {2}renewTime: .*/m;

/** A key that is created or deleted, and a Lease that changes its holder, are never renewals. */
export function isRenewal({ key, current, previous }: Change): boolean {
  if (current === undefined || previous === undefined) return false;
  if (current.omittedBytes !== undefined || previous.omittedBytes !== undefined) return false;
  if (current.lease !== undefined && previous.lease !== undefined)
    return API_SERVER_KEY.test(key) || latin1Of(current.value) === latin1Of(previous.value);
  if (!key.includes('/leases/')) return false;
  const before = leaseWithoutTime(previous.value);
  return before !== undefined && before === leaseWithoutTime(current.value);
}

function leaseWithoutTime(value: Uint8Array): string | undefined {
  const object = readKubernetes(value);
  return object?.kind === 'Lease' ? object.text.replace(RENEW_TIME, '') : undefined;
}
