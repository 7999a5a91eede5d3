// The live list of a service's instances: `service.discover`.

import { asFunction } from '../calls/arguments.js';
import type { RequestOptions } from '../calls/calls.js';
import type { KeyValue } from '../calls/key-value.js';
import { Cache } from '../keyspace/cache.js';
import { endpointOf, type ServiceEndpoint, type UntypedMetadata } from './service-format.js';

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
