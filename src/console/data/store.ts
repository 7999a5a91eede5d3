// Keys and their values as the page reads and writes them, at any revision.

import { endOfPrefix, fromBase64, toBase64 } from '../format/bytes.js';
import type { Gateway } from './gateway.js';
import { KeySet } from './key-set.js';

/** The default of --max-txn-ops. */
const TXN_OPS_MAX = 128;
const SCAN_KEYS_FIRST = 32;
const SCAN_KEYS_MAX = 8192;
const SCAN_PAGE_BYTES = 2_097_152;

export interface KeyValue {
  readonly key: string;
  readonly value: Uint8Array;
  readonly createRevision: number;
  readonly modRevision: number;
  /** How often it was put since it was created. */
  readonly version: number;
  /** In decimal; undefined: none. */
  readonly lease: string | undefined;
}

/** As the gateway writes one: what is 0 or empty is missing. */
export interface KeyValueMessage {
  readonly key?: string;
  readonly value?: string;
  readonly create_revision?: string;
  readonly mod_revision?: string;
  readonly version?: string;
  readonly lease?: string;
}

export interface Header {
  readonly header: { readonly revision?: string; readonly member_id?: string };
}

interface RangeMessage extends Header {
  readonly kvs?: readonly KeyValueMessage[];
  readonly count?: string;
}

export interface RangeOptions {
  readonly from: string;
  /** Behind the last key; undefined: one key. */
  readonly end?: string;
  readonly limit?: number;
  readonly keysOnly?: boolean;
}

export interface ReadOptions extends RangeOptions {
  readonly at?: number | undefined;
  readonly signal?: AbortSignal;
}

export interface RangeAnswer {
  readonly keyValues: readonly KeyValue[];
  /** Of all keys in the range, whatever the limit. */
  readonly count: number;
  /** That the store has now. */
  readonly revision: number;
}

export interface Write {
  readonly key: string;
  /** undefined: the key is deleted. */
  readonly value: Uint8Array | undefined;
  /** What was seen last; undefined: there was no such key. */
  readonly seen: KeyValue | undefined;
  /** Replaces the key's lease. */
  readonly lease?: string;
}

/** 'conflict': somebody was faster, and nothing was written; what is there now. */
export type WriteResult =
  | { readonly kind: 'written' }
  | { readonly kind: 'conflict'; readonly current: KeyValue | undefined };

interface TxnMessage extends Header {
  readonly succeeded?: boolean;
  readonly responses?: readonly { readonly response_range?: Omit<RangeMessage, 'header'> }[];
}

/** Where keys are listed from. */
export interface KeySource {
  /** Several at once, all at one revision. */
  ranges(
    ranges: readonly RangeOptions[],
    view: { readonly at: number | undefined; readonly signal: AbortSignal },
  ): Promise<readonly RangeAnswer[]>;
}

export function parseKeyValue(message: KeyValueMessage): KeyValue {
  return {
    key: atob(message.key ?? ''),
    value: fromBase64(message.value),
    createRevision: Number(message.create_revision ?? 0),
    modRevision: Number(message.mod_revision ?? 0),
    version: Number(message.version ?? 0),
    lease: message.lease,
  };
}

/** Zero bytes begin every range; '' would be no key at all. */
export function rangeOfPrefix(prefix: string): { readonly from: string; readonly end: string } {
  return { from: prefix === '' ? '\0' : prefix, end: endOfPrefix(prefix) };
}

function rangeRequest(
  { from, end, limit, keysOnly }: RangeOptions,
  at: number | undefined,
  serializable: boolean,
): object {
  return {
    serializable,
    key: btoa(from),
    range_end: btoa(end ?? ''),
    limit: limit ?? 0,
    revision: at ?? 0,
    keys_only: keysOnly === true,
  };
}

function parseRange({ kvs = [], count, header }: RangeMessage): RangeAnswer {
  return {
    keyValues: kvs.map(parseKeyValue),
    count: Number(count ?? 0),
    revision: Number(header.revision ?? 0),
  };
}

export class Store implements KeySource {
  readonly gateway: Gateway;
  /** Without a leader, reads come from the serving member's own copy. */
  isStale = false;
  /** Ranges are narrowed to these keys, so that a limited user can list any prefix. */
  readable = new KeySet([rangeOfPrefix('')]);

  constructor(gateway: Gateway) {
    this.gateway = gateway;
  }

  async range({ at, signal, ...range }: ReadOptions): Promise<RangeAnswer> {
    if (range.end !== undefined && !this.readable.covers(range)) {
      return (await this.ranges([range], { at, signal }))[0];
    }
    const request = rangeRequest(range, at, this.isStale);
    return parseRange(await this.gateway.call<RangeMessage>('kv/range', request, signal));
  }

  async ranges(
    ranges: readonly RangeOptions[],
    { at, signal }: { readonly at: number | undefined; readonly signal?: AbortSignal },
  ): Promise<readonly RangeAnswer[]> {
    const parts = ranges.map((range) =>
      this.readable.clip(range).map(({ from, end }) => ({ ...range, from, end })),
    );
    const pending = parts.flat();
    const found: RangeAnswer[] = [];
    while (pending.length > 0) {
      const success = pending.splice(0, TXN_OPS_MAX).map((part) => ({
        request_range: rangeRequest(part, at ?? found[0]?.revision, this.isStale),
      }));
      const { responses = [], header } = await this.gateway.call<TxnMessage>(
        'kv/txn',
        { success },
        signal,
      );
      // Only the transaction itself says where the store stands.
      found.push(...responses.map((one) => parseRange({ ...one.response_range, header })));
    }
    const revision = found[0]?.revision ?? 0;
    return ranges.map(({ limit }, i) => {
      const own = found.splice(0, parts[i].length);
      const keyValues = own.flatMap((part) => part.keyValues).slice(0, limit);
      return { keyValues, count: own.reduce((sum, { count }) => sum + count, 0), revision };
    });
  }

  /** Reads a range at one revision, in pages. A page's count includes all later pages. */
  async *scan(options: ReadOptions): AsyncGenerator<RangeAnswer> {
    const next = { ...options, limit: SCAN_KEYS_FIRST };
    for (;;) {
      const page = await this.range(next);
      const { keyValues, count, revision } = page;
      yield page;
      if (keyValues.length >= count) return;
      const bytes = keyValues.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
      next.from = `${keyValues.at(-1)?.key}\0`;
      next.at ??= revision;
      next.limit = Math.min(
        SCAN_KEYS_MAX,
        2 * next.limit,
        Math.ceil((next.limit * SCAN_PAGE_BYTES) / bytes),
      );
    }
  }

  /** Only if nobody has changed the key since it was seen. Its lease stays. */
  async write({ key, value, seen, lease }: Write): Promise<WriteResult> {
    const at = { key: btoa(key) };
    const put = {
      ...at,
      value: toBase64(value ?? new Uint8Array()),
      lease,
      ignore_lease: seen !== undefined && lease === undefined,
    };
    const request = {
      compare: [{ ...at, target: 'MOD', mod_revision: seen?.modRevision ?? 0 }],
      success: [value === undefined ? { request_delete_range: at } : { request_put: put }],
      failure: [{ request_range: at }],
    };
    const answer = await this.gateway.call<TxnMessage>('kv/txn', request);
    if (answer.succeeded === true) return { kind: 'written' };
    const found = answer.responses?.[0]?.response_range?.kvs?.[0];
    return { kind: 'conflict', current: found && parseKeyValue(found) };
  }

  /** undefined: there is no such key (then). */
  async get(key: string, at?: number, signal?: AbortSignal): Promise<KeyValue | undefined> {
    const options = { from: key, at, ...(signal && { signal }) };
    return (await this.range(options)).keyValues[0];
  }
}
