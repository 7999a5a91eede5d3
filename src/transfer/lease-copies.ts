// The leases of one pass of `migrate --once`. Each source lease gets one lease at the destination,
// with the TTL that remains when the pass first meets it.
//
// Nothing is stored. A later pass finds the earlier lease on the copies, and keeps it if its TTL still
// matches. Otherwise it moves the copies to a new lease, and the old one expires without keys.

import { bytesEqual } from '../base/bytes.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';
import type { Change } from './batch-writer.js';
import type { Pair } from './comparison.js';
import type { MirrorOptions } from './mirror.js';
import type { Remote } from './remote.js';

export interface LeasedPair extends Pair {
  readonly original: KeyValue;
}

/** Both clusters round a TTL down to seconds, and they are read at different times. */
const TTL_TOLERANCE_SECONDS = 2;

export function isLeased(pair: Pair): pair is LeasedPair {
  return (pair.original?.lease ?? 0n) !== 0n;
}

export class LeaseCopies {
  private readonly source: Remote;
  private readonly destination: Remote;
  /** By source lease. */
  private readonly leases = new Map<bigint, Promise<bigint>>();
  /** The leases of earlier passes that this one has assigned to a source lease. */
  private readonly kept = new Set<bigint>();
  private readonly expired = new Set<bigint>();

  constructor({ source, destination }: Pick<MirrorOptions, 'source' | 'destination'>) {
    this.source = source;
    this.destination = destination;
  }

  /** Returns undefined if the copy already has the value and the lease. */
  async changeOf(pair: LeasedPair): Promise<Change | undefined> {
    const { key, original } = pair;
    const lease = await this.leaseOf(pair);
    return matches(pair, lease) ? undefined : { key, value: original.value, lease };
  }

  async stateOf(pair: LeasedPair): Promise<'equal' | 'expired' | 'different'> {
    const lease = await this.leaseOf(pair);
    if (pair.copy !== undefined) return matches(pair, lease) ? 'equal' : 'different';
    return (await this.hasExpired(lease)) ? 'expired' : 'different';
  }

  /** Replaces each put whose lease has expired with a deletion. Returns undefined if there is none. */
  async withoutExpired(changes: readonly Change[]): Promise<Change[] | undefined> {
    const expired = await Promise.all(
      changes.map(({ lease }) => lease !== undefined && this.hasExpired(lease)),
    );
    if (!expired.includes(true)) return undefined;
    return changes.map((change, index) =>
      expired[index] ? { ...change, value: undefined, lease: undefined } : change,
    );
  }

  private leaseOf(pair: LeasedPair): Promise<bigint> {
    const lease = this.leases.get(pair.original.lease) ?? this.choose(pair);
    this.leases.set(pair.original.lease, lease);
    return lease;
  }

  private async choose({ original, copy, isIntact }: LeasedPair): Promise<bigint> {
    const { destination } = this;
    const ttl = await secondsLeft(this.source, original.lease);
    const earlier = isIntact ? (copy?.lease ?? 0n) : 0n;
    const earlierTtl = earlier === 0n ? 0 : await secondsLeft(destination, earlier);
    const isClose = earlierTtl > 0 && Math.abs(earlierTtl - ttl) <= TTL_TOLERANCE_SECONDS;
    if (isClose && !this.kept.has(earlier)) {
      this.kept.add(earlier);
      return earlier;
    }
    // A source lease that has ended since the copied revision gets the shortest TTL.
    const request = { ttl: Math.max(1, ttl) };
    const { lease } = destination.client.rpc;
    return (await destination.retry((limit) => lease.leaseGrant(request, limit))).id;
  }

  private async hasExpired(lease: bigint): Promise<boolean> {
    if (!this.expired.has(lease) && (await secondsLeft(this.destination, lease)) === 0)
      this.expired.add(lease);
    return this.expired.has(lease);
  }
}

function matches({ original, copy, isIntact }: LeasedPair, lease: bigint): boolean {
  return isIntact && copy?.lease === lease && bytesEqual(copy.value, original.value);
}

/** Rounded up, so that a copy does not expire before its original. 0 if the lease has ended. */
async function secondsLeft(remote: Remote, id: bigint): Promise<number> {
  const { ttl, grantedTtl } = await remote.retry((limit) =>
    remote.client.rpc.lease.leaseTimeToLive({ id }, limit),
  );
  return ttl < 0 ? 0 : Math.min(ttl + 1, Number(grantedTtl));
}
