// Reads that take more than one call: monotonic serializable reads, pages, and the compact revision.

import type { RangeRequest, RangeResponse, ResponseHeader } from '../../wire/gen/etcdserverpb.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { EtcdError, hasReason } from '../calls/etcd-error.js';
import { kvMethods } from '../../wire/gen/methods.js';
import { nextEvent } from '../streams/next-event.js';
import { remaining } from '../calls/waits.js';

/** How long a read that failed with `compacted` waits to learn the compact revision. */
const CLIENT_COMPACT_LOOKUP_MS = 5000;
/** Keys per Range call when a cache loads, and when `scan` cannot stream. */
const CLIENT_PAGE_KEYS = 1000;

export function read(
  caller: Caller,
  request: RangeRequest,
  options: RequestOptions,
): Promise<RangeResponse> {
  if (request.revision <= 0 && !request.serializable)
    return caller.unary(kvMethods.range, request, options);
  return sendReads(caller, [request], options, (rest) =>
    caller.unary(kvMethods.range, request, rest),
  );
}

/** Sends a request that consists of `ranges` only, and is therefore safe to repeat. */
export async function sendReads<Response extends { header: ResponseHeader | undefined }>(
  caller: Caller,
  ranges: readonly RangeRequest[],
  options: RequestOptions,
  send: (options: RequestOptions) => Promise<Response>,
): Promise<Response> {
  const { seenRevision, connection } = caller;
  try {
    if (seenRevision === undefined) return await send(options);
    const startUs = connection.host.clock.monotonicUs();
    const limits = caller.withTimeout(options);
    for (let left = connection.endpointCount ?? 1; left > 0; left--) {
      const response = await send(remaining(caller, limits, startUs));
      if ((response.header?.revision ?? 0) >= seenRevision) return response;
    }
    for (const range of ranges) range.serializable = false;
    const response = await send(remaining(caller, limits, startUs));
    // A linearizable read goes back only after a restore, which starts a new history.
    const revision = response.header?.revision ?? 0;
    if (revision < seenRevision) caller.seenRevision = revision;
    return response;
  } catch (error) {
    throw await withCompactRevision(caller, ranges[0].key, error);
  }
}

/** etcd reports the compact revision only to watches, so a failed read looks it up with one. */
export async function withCompactRevision(
  caller: Caller,
  key: string,
  error: unknown,
): Promise<unknown> {
  if (!hasReason(error, 'compacted')) return error;
  const lookup = nextEvent(
    caller,
    { key, startRevision: 1 },
    { timeoutMs: CLIENT_COMPACT_LOOKUP_MS },
  );
  const compactRevision = await lookup.catch(() => undefined);
  return new EtcdError({ code: error.code, message: error.message, compactRevision });
}

/** All pages are read at the revision of the first. */
export async function* readPages(
  caller: Caller,
  first: RangeRequest,
  options: RequestOptions,
): AsyncGenerator<RangeResponse> {
  const request = { ...first };
  for (
    let left = first.limit > 0 ? first.limit : Number.POSITIVE_INFINITY;
    left > 0;
    left -= request.limit
  ) {
    request.limit = Math.min(left, CLIENT_PAGE_KEYS);
    const page = await read(caller, request, options);
    yield page;
    if (!page.more) return;
    request.revision ||= page.header?.revision ?? 0;
    request.key = `${page.kvs.at(-1)?.key}\0`;
  }
}
