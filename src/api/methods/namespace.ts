// Clients see the keys behind a prefix as if there were no others: for the proxy's `--namespace`, and
// for tenants, whose lease IDs are translated too.
//
// Requests get the prefix and answers lose it, wherever keys stand in them; all other messages pass
// unread, and all of them without a namespace. Locks, elections and rights are not within: the
// server makes and judges their keys. Source: etcd client/v3/namespace.

import { prefixEnd } from '../../client/calls/keys.js';
import type { PutRequest, RangeResponse, WatchCreateRequest } from '../../wire/gen/etcdserverpb.js';
import type { KeyValue } from '../../wire/gen/mvccpb.js';

type WatchedKeys = Pick<WatchCreateRequest, 'key' | 'rangeEnd' | 'prevKv' | 'filters'>;

export interface Keyed {
  readonly key: string;
  readonly rangeEnd: string;
}

/** As the end of a range: none. */
const NO_END = '\0';

export class Namespace {
  /** One character a byte. */
  readonly prefix: string;
  /** Translates a lease ID in either direction. */
  readonly lease: (id: bigint) => bigint;

  constructor(prefix: string, lease = (id: bigint): bigint => id) {
    this.lease = lease;
    this.prefix = prefix;
  }

  watchedOf({ key, rangeEnd, prevKv, filters }: WatchCreateRequest): WatchedKeys {
    return { ...this.within({ key, rangeEnd }), prevKv, filters };
  }

  within<Request extends Keyed>(request: Request): Request {
    const { prefix } = this;
    if (prefix === '') return request;
    const { key, rangeEnd } = request;
    const end = rangeEnd === NO_END ? prefixEnd(prefix) : rangeEnd && prefix + rangeEnd;
    return { ...request, key: prefix + key, rangeEnd: end };
  }

  put(request: PutRequest): PutRequest {
    return { ...request, key: this.prefix + request.key, lease: this.lease(request.lease) };
  }

  without<One extends KeyValue | undefined>(kv: One): One {
    return kv && { ...kv, key: kv.key.slice(this.prefix.length), lease: this.lease(kv.lease) };
  }

  range(answer: RangeResponse): RangeResponse {
    return { ...answer, kvs: answer.kvs.map((kv) => this.without(kv)) };
  }

  /** Leases may have keys from outside as well. */
  ownOf(keys: readonly string[]): string[] {
    const { prefix } = this;
    return keys.filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length));
  }
}
