// While a running cluster moves to TLS, a member without certificates cannot dial a leader that has
// them. Raft continues over the connections that the leader dials, but lease renewals would not. So a
// peer port with only TLS accepts lease requests in plaintext, and nothing else, while it has such a
// peer. That opens nothing new: any caller can already write through that peer's plaintext port.

import { latin1 } from '../../base/bytes.js';

const PATHS = ['/leases', '/leases/internal'];

export function isLeasePath(path: string): boolean {
  return PATHS.includes(path);
}

/** Whether a connection's first bytes, however few, are those of a lease request. */
export function startsLeaseRequest(bytes: Uint8Array): boolean {
  return PATHS.map((path) => `POST ${path} `).some((start) =>
    start.startsWith(latin1(bytes.subarray(0, start.length))),
  );
}
