// A cache of validated values: `client.cache(keys, { parse })`. Each version of a key is parsed once.

import { latin1 } from '../../base/bytes.js';
import { inCurrentContext } from '../../host/async-context.js';
import { warnOnce } from '../../host/warnings.js';
import { asFunction, oneOf, REQUEST_CHECKS, rejectArgument } from '../calls/arguments.js';
import type { RequestOptions } from '../calls/calls.js';
import type { KeyValue } from '../calls/key-value.js';
import type { Key } from '../calls/keys.js';
import { Listeners } from '../calls/listeners.js';
import { Printable } from '../calls/printable.js';
import { onAbort } from '../calls/signals.js';
import type { Unchecked } from '../calls/unchecked.js';
import { Cache, type CacheEvent } from './cache.js';

/** The options of `client.cache()` for validated values. */
export interface ParseOptions<Parsed = unknown> extends RequestOptions {
  /** Returns the typed value, or throws. It must be synchronous. `key` is a string. */
  readonly parse: (value: Unchecked, key: Unchecked) => Parsed;
  /** What `parse` receives: the result of `JSON.parse` (the default), a string or a `Uint8Array`. */
  readonly format?: 'json' | 'text' | 'bytes' | undefined;
  /** Called for each rejected value, also during the first load. The default is a process warning. */
  readonly onInvalid?: ((invalid: InvalidValue) => void) | undefined;
}

/** A stored value that is not valid JSON, or that `parse` has rejected. */
export interface InvalidValue {
  readonly key: string;
  readonly kv: KeyValue;
  readonly error: unknown;
}

/** A key with its last valid value. */
export interface ParsedEntry<Parsed> {
  readonly key: string;
  readonly value: Parsed;
  /** The revision that wrote this value. */
  readonly modRevision: number;
}

/** A change of a `ParsedCache`. An invalid value causes none. */
export type ParsedEvent<Parsed> =
  | {
      readonly type: 'put';
      readonly key: string;
      readonly value: Parsed;
      readonly previous: Parsed | undefined;
    }
  | {
      readonly type: 'delete';
      readonly key: string;
      readonly value: undefined;
      readonly previous: Parsed;
    };

export const PARSE_CHECKS = {
  parse: asFunction,
  format: oneOf(['json', 'text', 'bytes']),
  onInvalid: asFunction,
  ...REQUEST_CHECKS,
};

/** A cache that keeps the last valid value of each key. All readers share the parsed objects. */
export class ParsedCache<Parsed> extends Printable implements Iterable<ParsedEntry<Parsed>> {
  private readonly cache: Cache;
  private readonly options: ParseOptions<Parsed>;
  private readonly entries = new Map<string, ParsedEntry<Parsed>>();
  private readonly rejected = new Map<string, InvalidValue>();
  private readonly listeners = new Listeners<ParsedEvent<Parsed>>();
  private readonly reporters = new Listeners<InvalidValue>();
  /** Aborts when the cache is closed or fails permanently. Reads then throw its reason. */
  readonly signal: AbortSignal;

  constructor(cache: Cache, options: ParseOptions<Parsed>) {
    super();
    this.cache = cache;
    this.options = options.format === 'bytes' ? forDecoder(options) : options;
    this.signal = cache.signal;
    this.reporters.add(options.onInvalid ?? warnOfInvalid);
    this.apply(cache.list().map((kv) => ({ type: 'put', kv, previous: undefined })));
    Cache.setView(
      cache,
      inCurrentContext((events) => this.apply(events)),
    );
    onAbort(cache.signal, () => this.listeners.clear());
  }

  /** The store revision that the copy reflects. */
  get revision(): number {
    return this.cache.revision;
  }

  /** The number of keys that have a valid value. */
  get size(): number {
    this.signal.throwIfAborted();
    return this.entries.size;
  }

  /** The keys whose stored value is invalid now. */
  get invalid(): InvalidValue[] {
    this.signal.throwIfAborted();
    return [...this.rejected.values()];
  }

  /** Undefined if the key does not exist, or if this cache has never seen a valid value of it. */
  get(key: Key): Parsed | undefined {
    return this.entryOf(this.cache.get(key))?.value;
  }

  has(key: Key): boolean {
    return this.entryOf(this.cache.get(key)) !== undefined;
  }

  /** In key order. */
  list(): ParsedEntry<Parsed>[] {
    const entries = this.cache.list().flatMap((kv) => this.entryOf(kv) ?? []);
    return entries.map((entry) => ({ ...entry }));
  }

  /** Calls `listener` for each change, after its whole revision is applied. Returns an unsubscriber. */
  onChange(listener: (event: ParsedEvent<Parsed>) => void): () => void {
    return this.listeners.add(listener);
  }

  /** Resolves once the copy reflects every write that was acknowledged before this call. */
  sync(options?: RequestOptions): Promise<void> {
    return this.cache.sync(options);
  }

  close(): void {
    this.cache.close();
  }

  toJSON(): object {
    return { revision: this.revision, entries: [...this.entries.values()] };
  }

  [Symbol.iterator](): Iterator<ParsedEntry<Parsed>> {
    return this.list().values();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }

  private entryOf(kv: KeyValue | undefined): ParsedEntry<Parsed> | undefined {
    return kv && this.entries.get(latin1(kv.keyBytes));
  }

  private apply(events: readonly CacheEvent[]): void {
    for (const outcome of events.flatMap((event) => this.store(event) ?? [])) {
      if ('error' in outcome) this.reporters.emit(() => outcome);
      else this.listeners.emit(() => ({ ...outcome }));
    }
  }

  private store({ type, kv }: CacheEvent): ParsedEvent<Parsed> | InvalidValue | undefined {
    const { key, modRevision } = kv;
    const byteKey = latin1(kv.keyBytes);
    const before = this.entries.get(byteKey);
    this.rejected.delete(byteKey);
    if (type === 'delete') {
      this.entries.delete(byteKey);
      return before && { type, key, value: undefined, previous: before.value };
    }
    try {
      const value = parseValue(kv, this.options);
      this.entries.set(byteKey, { key, value, modRevision });
      return { type, key, value, previous: before?.value };
    } catch (error) {
      this.rejected.set(byteKey, { key, kv, error });
      return { key, kv, error };
    }
  }
}

/**
 * The second parameter of a generated protobuf decoder is a length, and with the key it returns an empty
 * message. Only its source tells it from a function that needs the key: it adds that parameter to `pos`.
 */
function forDecoder<Parsed>(options: ParseOptions<Parsed>): ParseOptions<Parsed> {
  const { parse } = options;
  if (/^[^(]*\(\w+,\s*(\w+)[,)].*\.pos\s*\+\s*\1\b/s.test(String(parse)))
    return { ...options, parse: (bytes) => parse(bytes, undefined) };
  if (parse.length > 1 && parse.name.includes('decode')) {
    warnOnce(
      'etcdclient: options.parse receives the key as its second argument; pass a protobuf decoder as (bytes) => Message.decode(bytes)',
    );
  }
  return options;
}

function parseValue<Parsed>(
  kv: KeyValue,
  { parse, format = 'json' }: ParseOptions<Parsed>,
): Parsed {
  const stored = format === 'bytes' ? kv.value : kv.text;
  const parsed = parse(format === 'json' ? JSON.parse(stored as string) : stored, kv.key);
  if (!(parsed instanceof Promise)) return parsed;
  parsed.catch(() => undefined);
  warnOnce('etcdclient: options.parse must be synchronous');
  return rejectArgument('options.parse', 'synchronous', parsed);
}

/** Omits the error, which may quote a secret. */
function warnOfInvalid({ key }: InvalidValue): void {
  warnOnce(
    `etcdclient: ignoring the invalid value of the key ${JSON.stringify(key)}; options.onInvalid receives the cause`,
  );
}
