// Detects endpoints that name one cluster twice, or a source and its copy in the wrong order.
// Neither check writes a key.

import { bytesEqual, fromUtf8 } from '../base/bytes.js';
import { hex } from '../base/units.js';
import { prefixRange } from '../client/calls/keys.js';
import type { RangeResponse } from '../wire/gen/etcdserverpb.js';
import { STATE_PREFIX } from './checkpoint.js';
import type { MirrorOptions } from './mirror.js';
import { hasReason } from '../client/calls/etcd-error.js';
import type { Remote } from './remote.js';

/** Unusual, so that an unrelated lease with the same ID is not mistaken for the probe. */
const PROBE_TTL_SECONDS = 127;

/** Whether the migration would read its own writes. Separate clusters can share an ID. */
export async function isLoop(options: MirrorOptions): Promise<boolean> {
  const { source, destination, prefix, destinationPrefix } = options;
  if (!overlap(prefix, destinationPrefix)) return false;
  const shared = prefix.length > destinationPrefix.length ? prefix : destinationPrefix;
  const read = (remote: Remote): Promise<RangeResponse> =>
    remote.range({ ...prefixRange(shared), limit: 1 });
  const [before, between, after] = [
    await read(source),
    await read(destination),
    await read(source),
  ];
  if (before.header?.clusterId !== between.header?.clusterId) return false;
  const [first, second, third] = [before, between, after].map(
    ({ header }) => header?.revision ?? 0,
  );
  if (first > second || second > third) return false;
  // A namespace or a tenant gives one cluster several key spaces.
  if (isSameResponse(before, after) && !isSameResponse(before, between)) return false;
  for (;;) {
    const isShared = await shareLeases(options);
    if (isShared !== undefined) return isShared;
  }
}

/** `swapped`: the source holds the position of a migration from the destination. */
export async function directionOf(
  options: MirrorOptions,
  stateKey: string,
): Promise<'forward' | 'swapped' | 'unknown'> {
  const { source, destination, prefix, destinationPrefix } = options;
  const { header } = await destination.range({ key: stateKey, countOnly: true });
  let isDenied = false;
  for (const key of [stateKey, defaultStateKey(destinationPrefix, prefix)]) {
    try {
      const [kv] = (await source.range({ key })).kvs;
      const stored = JSON.parse(kv === undefined ? 'null' : fromUtf8(kv.value));
      const isReverse = stored?.prefix === destinationPrefix && stored.destinationPrefix === prefix;
      if (isReverse && stored.source === hex(header.clusterId)) return 'swapped';
    } catch (error) {
      if (hasReason(error, 'permissionDenied')) isDenied = true;
      else if (!(error instanceof SyntaxError)) throw error;
    }
  }
  return isDenied ? 'unknown' : 'forward';
}

export function defaultStateKey(...prefixes: [source: string, destination: string]): string {
  return STATE_PREFIX + prefixes.map(encodeURIComponent).join(':');
}

function overlap(a: string, b: string): boolean {
  return a.startsWith(b) || b.startsWith(a);
}

function isSameResponse(a: RangeResponse, b: RangeResponse): boolean {
  const [[first], [second]] = [a.kvs, b.kvs];
  if (a.count !== b.count || first?.key !== second?.key) return false;
  return (
    first === undefined ||
    (first.modRevision === second.modRevision && bytesEqual(first.value, second.value))
  );
}

/**
 * A lease without keys changes no revision, and expires if this process is killed.
 * Returns undefined if it may have expired before the source responded.
 */
async function shareLeases({ source, destination }: MirrorOptions): Promise<boolean | undefined> {
  const { lease } = destination.client.rpc;
  const { id } = await destination.retry((limit) =>
    lease.leaseGrant({ ttl: PROBE_TTL_SECONDS }, limit),
  );
  try {
    const found = await source.retry((limit) =>
      source.client.rpc.lease.leaseTimeToLive({ id }, limit),
    );
    if (Number(found.grantedTtl) === PROBE_TTL_SECONDS) return true;
    const own = await destination.retry((limit) => lease.leaseTimeToLive({ id }, limit));
    return own.ttl > 0 ? false : undefined;
  } finally {
    await destination
      .retry((limit) => lease.leaseRevoke({ id }, limit))
      .catch((error: unknown) => {
        if (!hasReason(error, 'leaseNotFound')) throw error;
      });
  }
}
