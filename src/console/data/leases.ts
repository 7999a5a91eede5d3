// Leases, with a remaining time that counts down between two reads.

import { durationText } from '../format/quantities.js';
import type { Gateway } from './gateway.js';

export interface Lease {
  readonly id: string;
  /** On the clock of `performance.now`. */
  readonly expiresMs: number;
  readonly grantedSeconds: number;
  readonly keys: readonly string[];
}

interface LeaseMessage {
  readonly TTL?: string;
  readonly grantedTTL?: string;
  readonly keys?: readonly string[];
}

/** Undefined if the lease has expired or was revoked. */
export async function readLease(
  gateway: Gateway,
  id: string,
  signal: AbortSignal,
  keys = false,
): Promise<Lease | undefined> {
  const message = await gateway.call<LeaseMessage>('lease/timetolive', { ID: id, keys }, signal);
  const seconds = Number(message.TTL ?? 0);
  if (seconds < 0) return undefined;
  return {
    id,
    expiresMs: performance.now() + seconds * 1000,
    grantedSeconds: Number(message.grantedTTL ?? 0),
    keys: (message.keys ?? []).map((key) => atob(key)).sort(),
  };
}

export async function grantLease(gateway: Gateway, seconds: number): Promise<string> {
  return (await gateway.call<{ ID: string }>('lease/grant', { TTL: seconds })).ID;
}

export function secondsLeft({ expiresMs }: Lease): number {
  return Math.max(0, Math.round((expiresMs - performance.now()) / 1000));
}

/** `42 s left of 60 s` */
export function leaseText(lease: Lease): string {
  return `${durationText(secondsLeft(lease) * 1000)} left of ${durationText(lease.grantedSeconds * 1000)}`;
}
