// Leases, with a remaining time that counts down between two reads.

import { leaseMethods } from '../../wire/gen/methods.js';
import { durationText } from '../format/quantities.js';
import type { Gateway } from './gateway.js';

export interface Lease {
  readonly id: string;
  /** On the clock of `performance.now`. */
  readonly expiresMs: number;
  readonly grantedSeconds: number;
  readonly keys: readonly string[];
}

/** Undefined if the lease has expired or was revoked. */
export async function readLease(
  gateway: Gateway,
  id: string,
  signal: AbortSignal,
  keys = false,
): Promise<Lease | undefined> {
  const lease = await gateway.client.once(
    leaseMethods.leaseTimeToLive,
    { id: BigInt(id), keys },
    signal,
  );
  if (lease.ttl < 0) return undefined;
  const expiresMs = performance.now() + lease.ttl * 1000;
  return { id, expiresMs, grantedSeconds: lease.grantedTtl, keys: lease.keys.sort() };
}

export async function grantLease(gateway: Gateway, ttl: number): Promise<string> {
  return String((await gateway.client.once(leaseMethods.leaseGrant, { ttl })).id);
}

export function secondsLeft({ expiresMs }: Lease): number {
  return Math.max(0, Math.round((expiresMs - performance.now()) / 1000));
}

/** `42 s left of 60 s` */
export function leaseText(lease: Lease): string {
  return `${durationText(secondsLeft(lease) * 1000)} left of ${durationText(lease.grantedSeconds * 1000)}`;
}
