// A cache of validated values: `client.cache(keys, { parse })`. Each version of a key is parsed once.
//
// A transaction takes effect as a whole: while one of its values is invalid, all its keys keep their
// last valid values.

import { latin1 } from '../../base/bytes.js';
import { inCurrentContext } from '../../host/async-context.js';
import { warnOnce } from '../../host/warnings.js';
import { rejectArgument } from '../calls/arguments.js';
import type { RequestOptions } from '../calls/calls.js';
import type { KeyValue } from '../calls/key-value.js';
import type { Key } from '../calls/keys.js';
import { Listeners } from '../calls/listeners.js';
import { Printable } from '../calls/printable.js';
import { onAbort } from '../calls/signals.js';
import type { Unchecked } from '../calls/unchecked.js';
import { Cache, type CacheEvent } from './cache.js';
import { encodeSnapshot } from './cache-snapshot.js';
import { HeldChanges, transactionsOf } from './held-changes.js';

/** The options of `client.cache()` for validated values. */
export interface ParseOptions<Parsed = unknown> extends RequestOptions {
  /** Returns the typed value, or throws. It must be synchronous. `key` is a string. */
  readonly parse: (value: Unchecked, key: Unchecked) => Parsed;
  /** What `parse` receives: the result of `JSON.parse` (the default), a string or a `Uint8Array`. */
  readonly format?: 'json' | 'text' | 'bytes' | undefined;
  /** Called for each rejected value, also during the first load. The default is a process warning. */
  readonly onInvalid?: ((invalid: InvalidValue) => void) | undefined;
  /** Waits until the cluster responds and no value is invalid, without a deadline by default. A usable `fallback` takes precedence. */
  readonly waitForValid?: boolean | undefined;
  /** An earlier `snapshot()`. It supplies the last valid values, and all values if the load takes longer than `timeoutMs`, here 3 s by default. */
  readonly fallback?: string | undefined;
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

/** A change of a `ParsedCache`. A transaction causes none while one of its values is invalid. */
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

interface Version<Parsed> {
  readonly kv: KeyValue;
  readonly value: Parsed;
}

type Outcome<Parsed> =
  | (Version<Parsed> & { readonly type: 'put'; readonly isValid: true })
  | { readonly type: 'delete'; readonly isValid: true }
  | { readonly type: 'invalid'; readonly isValid: false };

/** A cache that keeps the last valid value of each key. All readers share the parsed objects. */
export class ParsedCache<Parsed> extends Printable implements Iterable<ParsedEntry<Parsed>> {
  private readonly cache: Cache;
  private readonly options: ParseOptions<Parsed>;
  private readonly entries = new Map<string, Version<Parsed>>();
  private readonly held = new HeldChanges<Outcome<Parsed>>();
  private readonly rejected = new Map<string, InvalidValue>();
  private readonly listeners = new Listeners<ParsedEvent<Parsed>>();
  private readonly reporters = new Listeners<InvalidValue>();
  /** Aborts when the cache is closed or fails permanently. Reads then throw its reason. */
  readonly signal: AbortSignal;

  /** `cache` is not loaded yet. */
  constructor(cache: Cache, options: ParseOptions<Parsed>) {
    super();
    this.cache = cache;
    this.options = options.format === 'bytes' ? forDecoder(options) : options;
    this.signal = cache.signal;
    this.reporters.add(options.onInvalid ?? warnOfInvalid);
    Cache.setView(
      cache,
      inCurrentContext((events, isReload) => this.apply(events, isReload)),
    );
    onAbort(cache.signal, () => this.listeners.clear());
  }

  /** Takes all of the keys as the last valid values, or none. Returns the first that `parse` rejects. */
  static preload<Parsed>(
    parsed: ParsedCache<Parsed>,
    kvs: readonly KeyValue[],
  ): KeyValue | undefined {
    for (const kv of kvs) {
      try {
        parsed.entries.set(latin1(kv.keyBytes), { kv, value: parseValue(kv, parsed.options) });
      } catch {
        parsed.entries.clear();
        return kv;
      }
    }
    return undefined;
  }

  /** The store revision that the cache has read up to; 0 while it has only its `fallback`. */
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

  /** Undefined if the key does not exist, or if this cache has not applied a value of it yet. */
  get(key: Key): Parsed | undefined {
    return this.entries.get(Cache.keyOf(this.cache, key))?.value;
  }

  has(key: Key): boolean {
    return this.entries.has(Cache.keyOf(this.cache, key));
  }

  /** In key order. */
  list(): ParsedEntry<Parsed>[] {
    return this.versions().map(entryOf);
  }

  /** The stored form of the values that `list()` returns, to save for the option `fallback`. */
  snapshot(): string {
    return encodeSnapshot(this.versions().map(({ kv }) => kv));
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
    return { revision: this.revision, entries: [...this.entries.values()].map(entryOf) };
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

  private versions(): Version<Parsed>[] {
    this.signal.throwIfAborted();
    return [...this.entries].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, version]) => version);
  }

  private apply(events: readonly CacheEvent[], isReload: boolean): void {
    const notices: (ParsedEvent<Parsed> | InvalidValue)[] = [];
    for (const transaction of transactionsOf(events, isReload)) {
      const outcomes = new Map<string, Outcome<Parsed>>();
      for (const event of transaction) {
        const byteKey = latin1(event.kv.keyBytes);
        outcomes.set(byteKey, this.validate(byteKey, event));
        const invalid = this.rejected.get(byteKey);
        if (invalid !== undefined) notices.push(invalid);
      }
      for (const [byteKey, outcome] of this.held.add(outcomes)) {
        const change = this.store(byteKey, outcome);
        if (change !== undefined) notices.push(change);
      }
    }
    for (const notice of notices) {
      if ('error' in notice) this.reporters.emit(() => notice);
      else this.listeners.emit(() => ({ ...notice }));
    }
  }

  private validate(byteKey: string, { type, kv }: CacheEvent): Outcome<Parsed> {
    this.rejected.delete(byteKey);
    if (type === 'delete') return { type, isValid: true };
    try {
      return { type, isValid: true, kv, value: parseValue(kv, this.options) };
    } catch (error) {
      this.rejected.set(byteKey, { key: kv.key, kv, error });
      return { type: 'invalid', isValid: false };
    }
  }

  private store(byteKey: string, outcome: Outcome<Parsed>): ParsedEvent<Parsed> | undefined {
    const before = this.entries.get(byteKey);
    if (outcome.type === 'put') {
      this.entries.set(byteKey, outcome);
      return { type: 'put', key: outcome.kv.key, value: outcome.value, previous: before?.value };
    }
    this.entries.delete(byteKey);
    return (
      before && { type: 'delete', key: before.kv.key, value: undefined, previous: before.value }
    );
  }
}

function entryOf<Parsed>({
  kv: { key, modRevision },
  value,
}: Version<Parsed>): ParsedEntry<Parsed> {
  return { key, value, modRevision };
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
    `etcdclient: ignoring the invalid value of the key ${JSON.stringify(key)}, and holding back the rest of its transaction; options.onInvalid receives the cause`,
  );
}
