// The share of the request budget that logins and ID tokens may take while they wait for their check.
// Any client can send them, so they must leave memory for other calls.
//
// As with a flow, a host may hold a multiple of what is free, and so may one user of a host. A flood
// therefore never takes all, and a host's first call always passes.

import { CALL_OVERHEAD_BYTES } from '../base/limits.js';

const BUDGET_PART = 3 / 4;
const HOST_FACTOR = 8;
const USER_FACTOR = 4;

export class CredentialBudget {
  private freeBytes: number;
  private readonly heldBytes = new Map<string, number>();

  constructor(heldRequestsBytes: number) {
    this.freeBytes = heldRequestsBytes * BUDGET_PART;
  }

  /** Returns the release, of which only the first call counts; undefined if the request does not fit. */
  charge(
    { host, user }: Record<'host' | 'user', string>,
    requestBytes: number,
  ): (() => void) | undefined {
    let sizeBytes = CALL_OVERHEAD_BYTES + requestBytes;
    const keys = [host, `${host} ${user}`];
    const [hostBytes, userBytes] = keys.map((key) => this.heldBytes.get(key) ?? 0);
    const neededBytes = Math.max(hostBytes / HOST_FACTOR, userBytes / USER_FACTOR) + sizeBytes;
    if (hostBytes > 0 && neededBytes > this.freeBytes) return undefined;
    this.add(keys, sizeBytes);
    return () => {
      this.add(keys, -sizeBytes);
      sizeBytes = 0;
    };
  }

  private add(keys: readonly string[], sizeBytes: number): void {
    this.freeBytes -= sizeBytes;
    for (const key of keys) {
      const heldBytes = (this.heldBytes.get(key) ?? 0) + sizeBytes;
      if (heldBytes === 0) this.heldBytes.delete(key);
      else this.heldBytes.set(key, heldBytes);
    }
  }
}
