// How `client.cache()` starts: with one load, from a stored snapshot, or once all values are valid.

import { warnOnce } from '../../host/warnings.js';
import {
  asBoolean,
  asFunction,
  asString,
  checkOptions,
  oneOf,
  REQUEST_CHECKS,
} from '../calls/arguments.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { EtcdError, hasReason, withHint } from '../calls/etcd-error.js';
import { type Keys, type KeySpace, keyText } from '../calls/keys.js';
import { isTransient } from '../calls/transient.js';
import { bounded, remaining, withDeadline } from '../calls/waits.js';
import { Cache, isInRange } from './cache.js';
import { newEntry } from './cache-entry.js';
import { parseSnapshot } from './cache-snapshot.js';
import { ParsedCache, type ParseOptions } from './parsed-cache.js';

/** Outlasts an election, so that a healthy cluster's values are preferred to the snapshot's. */
const FALLBACK_AFTER_MS = 3000;

const CACHE_CHECKS = {
  parse: asFunction,
  format: oneOf(['json', 'text', 'bytes']),
  onInvalid: asFunction,
  waitForValid: asBoolean,
  fallback: asString,
  ...REQUEST_CHECKS,
};

interface Start {
  readonly caller: Caller;
  readonly space: KeySpace;
  readonly keys: Keys;
  readonly cache: Cache;
  readonly parsed: ParsedCache<unknown>;
}

export async function openCache(
  caller: Caller,
  space: KeySpace,
  keys: Keys,
  given: Partial<ParseOptions> | undefined,
): Promise<Cache | ParsedCache<unknown>> {
  const checked = checkOptions(given, CACHE_CHECKS);
  const { parse, format, onInvalid, waitForValid, fallback, ...options } = checked;
  if (format || onInvalid || waitForValid || fallback) asFunction(parse, 'options.parse');
  if (parse === undefined) return Cache.open(caller, space, keys, options);
  const cache = new Cache(caller, space, keys);
  const parsed = new ParsedCache(cache, { parse, format, onInvalid });
  const start = { caller, space, keys, cache, parsed };
  try {
    if (fallback && preload(start, fallback)) await loadOrFallBack(start, options);
    else if (waitForValid) await loadUntilValid(start, options);
    else await Cache.start(cache, options);
  } catch (error) {
    cache.close();
    throw error;
  }
  return parsed;
}

/** A damaged or outdated snapshot must not keep a program from starting on a healthy cluster. */
function preload({ space, keys, cache, parsed }: Start, fallback: string): boolean {
  const kvs = parseSnapshot(fallback, space);
  if (kvs === undefined) return ignoreFallback('it is not a result of snapshot()');
  const range = space.range(keys);
  const outside = kvs.find(({ key }) => !isInRange(key, range));
  if (outside !== undefined) {
    const key = JSON.stringify(keyText(outside.key.slice(space.prefix.length)));
    return ignoreFallback(`its key ${key} is outside the cached range`);
  }
  const entries = kvs.map((kv) => newEntry(kv, space.prefix));
  const invalid = ParsedCache.preload(parsed, entries);
  if (invalid !== undefined)
    return ignoreFallback(`its value of ${JSON.stringify(invalid.key)} is invalid`);
  Cache.preload(cache, kvs);
  return true;
}

function ignoreFallback(cause: string): false {
  warnOnce(`etcdclient: ignoring options.fallback, because ${cause}`);
  return false;
}

async function loadOrFallBack({ caller, cache }: Start, options: RequestOptions): Promise<void> {
  try {
    await Cache.start(cache, { timeoutMs: FALLBACK_AFTER_MS, ...options });
  } catch (error) {
    const isOutage = error instanceof EtcdError && isTransient(caller.connection, error);
    if (!isOutage || options.signal?.aborted) throw error;
    warnOnce(
      `etcdclient: a cache serves options.fallback until the cluster responds: ${error.hint ?? error.message}`,
    );
    Cache.startInBackground(cache);
  }
}

async function loadUntilValid(
  { caller, cache, parsed }: Start,
  options: RequestOptions,
): Promise<void> {
  const startUs = caller.connection.host.clock.monotonicUs();
  await Cache.start(cache, options, true);
  try {
    await withDeadline(
      caller,
      remaining(caller, options, startUs),
      cache.signal,
      async (limits) => {
        while (parsed.invalid.length > 0) await bounded(caller, nextChange(cache), limits);
      },
    );
  } catch (error) {
    if (error === options.signal?.reason || !hasReason(error, 'deadlineExceeded')) throw error;
    const keys = parsed.invalid.map(({ key }) => JSON.stringify(key)).join(', ');
    throw withHint(error, `correct or delete the keys with invalid values: ${keys}`);
  }
}

function nextChange(cache: Cache): Promise<void> {
  return new Promise((resolve) => {
    const unsubscribe = cache.onChange(() => {
      unsubscribe();
      resolve();
    });
  });
}
