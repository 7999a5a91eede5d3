// Service registration and discovery in the format of Go's `naming/endpoints`: the key `NAME/ID`
// holds `{"Op":0,"Addr":…,"Metadata":…}`.

import { Code } from '../../base/errors.js';
import { CLIENT_REOPEN_PAUSE_MS_MAX } from '../../base/limits.js';
import { outlastingAccessLoss } from '../calls/access-loss.js';
import {
  asCount,
  asFunction,
  asIs,
  asName,
  checkOptions,
  REQUEST_CHECKS,
  rejectArgument,
} from '../calls/arguments.js';
import { Cache } from '../keyspace/cache.js';
import type { RequestOptions } from '../calls/calls.js';
import { clientError, hasReason } from '../calls/etcd-error.js';
import type { KeyValue } from '../calls/key-value.js';
import { Recipe } from './recipe.js';
import { openSession, type Session } from '../keyspace/session.js';
import { persistently, sleep, withDeadline } from '../calls/waits.js';
import { newLifetime, whileLinked } from '../calls/signals.js';

/** Metadata without a type argument is unchecked, like the result of `JSON.parse`. */
// biome-ignore lint/suspicious/noExplicitAny: No other type both accepts every value and lets a program read its fields.
export type UntypedMetadata = any;

export interface ServiceEndpoint<Metadata = UntypedMetadata> {
  readonly key: string;
  readonly address: string;
  readonly metadata: Metadata | undefined;
}

export interface RegisterOptions<Metadata = UntypedMetadata> extends RequestOptions {
  /** The last part of the key; the address by default. */
  readonly id?: string | undefined;
  /** Stored as JSON. */
  readonly metadata?: Metadata | undefined;
  /** How long the entry outlives this process; 60 by default. */
  readonly ttlSeconds?: number | undefined;
}

export interface Registration {
  readonly key: string;
  /** Aborts on `close()`, and when registering again fails permanently. */
  readonly signal: AbortSignal;
  /** Removes the entry. */
  close(options?: RequestOptions): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

const REGISTER_CHECKS = { id: asName, metadata: asIs, ttlSeconds: asCount, ...REQUEST_CHECKS };

interface Entry {
  readonly key: string;
  readonly value: string;
  readonly ttlSeconds: number | undefined;
  session?: Session;
}

export class Service<Metadata = UntypedMetadata> extends Recipe {
  private readonly entries = { prefix: `${this.name}/` };

  /** Adds an entry, and adds it again whenever its lease is lost or its key is deleted. */
  async register(address: string, given?: RegisterOptions<Metadata>): Promise<Registration> {
    const { caller } = this;
    const { id = address, metadata, ttlSeconds, ...options } = checkOptions(given, REGISTER_CHECKS);
    const value = entryValue(asName(address, 'address'), metadata);
    const entry: Entry = { key: `${this.name}/${id}`, value, ttlSeconds };
    this.space.key(entry.key, 'options.id');
    const ended = newLifetime();
    const fail = (error: unknown): void => {
      ended.abort(error);
      entry.session?.close().catch(() => undefined);
    };
    try {
      await withDeadline(caller, caller.withTimeout(options), undefined, (limits) =>
        this.publish(entry, limits),
      );
    } catch (error) {
      fail(error);
      throw error;
    }
    const { signal } = ended;
    const subject = `the registration ${JSON.stringify(entry.key)}`;
    outlastingAccessLoss(caller, subject, { signal }, () => this.maintain(entry, signal)).catch(
      fail,
    );
    const close = async (closeOptions?: RequestOptions): Promise<void> => {
      const limits = checkOptions(closeOptions);
      ended.abort(clientError(Code.canceled, 'closed', 'the registration was closed'));
      // The registration's own signal has just aborted, and must not cancel the removal.
      await entry.session?.close(
        limits.signal === ended.signal ? { ...limits, signal: undefined } : limits,
      );
    };
    return { key: entry.key, signal: ended.signal, close, [Symbol.asyncDispose]: close };
  }

  async list(options?: RequestOptions): Promise<ServiceEndpoint<Metadata>[]> {
    return (await this.kv.list(this.entries, options)).kvs.flatMap(endpointOf<Metadata>);
  }

  /** A live list of the entries. */
  async discover(options?: RequestOptions): Promise<Discovery<Metadata>> {
    return new Discovery(
      await Cache.open(this.caller, this.space, this.entries, checkOptions(options)),
    );
  }

  private publish(entry: Entry, limits: RequestOptions): Promise<void> {
    return persistently(this.caller, limits, async () => {
      if (entry.session?.signal.aborted !== false) {
        entry.session = await openSession(this.caller, { ttlSeconds: entry.ttlSeconds, ...limits });
      }
      await this.kv.put(entry.key, entry.value, { lease: entry.session, ...limits });
    });
  }

  /** Leaves a key that another process has overwritten, so that the two do not compete forever. */
  private async maintain(entry: Entry, signal: AbortSignal): Promise<never> {
    for (;;) {
      try {
        if (entry.session?.signal.aborted === false) {
          await whileLinked(new AbortController(), [signal, entry.session.signal], (either) =>
            this.readUntil(entry.key, { signal: either }, ({ count }) => count === 0),
          );
        }
        await this.publish(entry, { signal });
      } catch (error) {
        if (hasReason(error, 'leaseNotFound', 'restored')) entry.session?.leave();
        else if (hasReason(error, 'noSpace'))
          await sleep(this.caller, CLIENT_REOPEN_PAUSE_MS_MAX, signal);
        else throw error;
      }
    }
  }
}

export class Discovery<Metadata = UntypedMetadata> {
  private readonly cache: Cache;
  private parsed: readonly ServiceEndpoint<Metadata>[] | undefined;
  private readonly known = new WeakMap<KeyValue, ServiceEndpoint<Metadata>[]>();
  /** Aborts when the list is closed or fails permanently. */
  readonly signal: AbortSignal;

  constructor(cache: Cache) {
    this.cache = cache;
    this.signal = cache.signal;
    Cache.setView(cache, () => {
      this.parsed = undefined;
    });
  }

  /** In key order. All readers share the array until the next change. */
  get endpoints(): readonly ServiceEndpoint<Metadata>[] {
    this.signal.throwIfAborted();
    this.parsed ??= this.cache.list().flatMap((kv) => this.known.get(kv) ?? this.parse(kv));
    return this.parsed;
  }

  /** Returns an unsubscriber. */
  onChange(listener: (endpoints: readonly ServiceEndpoint<Metadata>[]) => void): () => void {
    asFunction(listener, 'listener');
    return this.cache.onChange(() => listener(this.endpoints));
  }

  /** Resolves once the list reflects every change that was acknowledged before this call. */
  sync(options?: RequestOptions): Promise<void> {
    return this.cache.sync(options);
  }

  close(): void {
    this.cache.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }

  private parse(kv: KeyValue): ServiceEndpoint<Metadata>[] {
    const found = endpointOf<Metadata>(kv);
    this.known.set(kv, found);
    return found;
  }
}

function entryValue(address: string, metadata: unknown): string {
  return JSON.stringify({ Op: 0, Addr: address, Metadata: metadata ?? null }, (_name, value) => {
    const isLossy =
      ['bigint', 'function', 'symbol'].includes(typeof value) ||
      value instanceof Map ||
      value instanceof Set;
    return isLossy ? rejectArgument('options.metadata', 'JSON data', value) : value;
  });
}

/** Like Go, ignores the case of field names and skips values in another format. */
function endpointOf<Metadata>(kv: KeyValue): ServiceEndpoint<Metadata>[] {
  try {
    const fields = Object.entries(kv.json<object>()).map(([name, value]) => [
      name.toLowerCase(),
      value,
    ]);
    const { addr: address, metadata } = Object.fromEntries(fields);
    return typeof address === 'string'
      ? [{ key: kv.key, address, metadata: metadata ?? undefined }]
      : [];
  } catch {
    return [];
  }
}
