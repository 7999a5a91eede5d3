// Keys and their values as the page reads and writes them, at any revision.

import {
  CompareTarget,
  newCompare,
  newDeleteRangeRequest,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  type RangeRequest,
  type RangeResponse,
  SortOrder,
  SortTarget,
} from '../../wire/gen/etcdserverpb.js';
import { kvMethods } from '../../wire/gen/methods.js';
import type { KeyValue as KeyValueMessage } from '../../wire/gen/mvccpb.js';
import { endOfPrefix } from '../format/bytes.js';
import type { Gateway } from './gateway.js';
import { KeySet } from './key-set.js';

/** The default of --max-txn-ops. */
const TXN_OPS_MAX = 128;
const SCAN_KEYS_FIRST = 32;
const SCAN_KEYS_MAX = 8192;
const SCAN_PAGE_BYTES = 2_097_152;

export interface KeyValue extends Readonly<Omit<KeyValueMessage, 'lease'>> {
  /** In decimal; undefined: none. */
  readonly lease: string | undefined;
}

export interface RangeOptions {
  readonly from: string;
  /** Behind the last key; undefined: one key. */
  readonly end?: string;
  readonly limit?: number;
  readonly keysOnly?: boolean;
  /** Older keys are counted, but not returned. */
  readonly minModRevision?: number;
  /** Sorts by create revision. The whole range must be readable. */
  readonly isOldestFirst?: boolean;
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

/** Where keys are listed from. */
export interface KeySource {
  /** Several at once, all at one revision. */
  ranges(
    ranges: readonly RangeOptions[],
    view: { readonly at: number | undefined; readonly signal: AbortSignal },
  ): Promise<readonly RangeAnswer[]>;
}

export function keyValueOf(message: KeyValueMessage): KeyValue {
  return { ...message, lease: message.lease === 0n ? undefined : String(message.lease) };
}

/** Zero bytes begin every range; '' would be no key at all. */
export function rangeOfPrefix(prefix: string): { readonly from: string; readonly end: string } {
  return { from: prefix === '' ? '\0' : prefix, end: endOfPrefix(prefix) };
}

function rangeRequest(
  { from, end, limit, keysOnly, minModRevision, isOldestFirst }: RangeOptions,
  revision: number | undefined,
  serializable: boolean,
): RangeRequest {
  const order = isOldestFirst && { sortTarget: SortTarget.create, sortOrder: SortOrder.ascend };
  return newRangeRequest({
    key: from,
    rangeEnd: end,
    limit,
    keysOnly,
    minModRevision,
    revision,
    serializable,
    ...order,
  });
}

function answerOf({ kvs = [], count = 0, header }: Partial<RangeResponse>): RangeAnswer {
  return { keyValues: kvs.map(keyValueOf), count, revision: header?.revision ?? 0 };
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
    return answerOf(await this.gateway.client.once(kvMethods.range, request, signal));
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
      const success = pending.splice(0, TXN_OPS_MAX).map((part) =>
        newRequestOp({
          requestRange: rangeRequest(part, at ?? found[0]?.revision, this.isStale),
        }),
      );
      const { responses, header } = await this.gateway.client.once(
        kvMethods.txn,
        { success },
        signal,
      );
      // Only the transaction itself says where the store stands.
      found.push(...responses.map((one) => answerOf({ ...one.responseRange, header })));
    }
    const revision = found[0]?.revision ?? 0;
    return ranges.map(({ limit }, i) => {
      const own = found.splice(0, parts[i].length);
      const keyValues = own.flatMap((part) => part.keyValues).slice(0, limit);
      return { keyValues, count: own.reduce((sum, { count }) => sum + count, 0), revision };
    });
  }

  /** Reads a range at one revision, in pages. A page's count includes all later pages. */
  async *scan(options: ReadOptions, firstKeys = SCAN_KEYS_FIRST): AsyncGenerator<RangeAnswer> {
    const next = { ...options, limit: firstKeys };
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
    const ignoreLease = seen !== undefined && lease === undefined;
    const change =
      value === undefined
        ? { requestDeleteRange: newDeleteRangeRequest({ key }) }
        : { requestPut: newPutRequest({ key, value, lease: BigInt(lease ?? 0), ignoreLease }) };
    const { succeeded, responses } = await this.gateway.client.once(kvMethods.txn, {
      compare: [
        newCompare({ key, target: CompareTarget.mod, modRevision: seen?.modRevision ?? 0 }),
      ],
      success: [newRequestOp(change)],
      failure: [newRequestOp({ requestRange: newRangeRequest({ key }) })],
    });
    if (succeeded) return { kind: 'written' };
    const found = responses[0]?.responseRange?.kvs[0];
    return { kind: 'conflict', current: found && keyValueOf(found) };
  }

  /** undefined: there is no such key (then). */
  async get(key: string, at?: number, signal?: AbortSignal): Promise<KeyValue | undefined> {
    const options = { from: key, at, ...(signal && { signal }) };
    return (await this.range(options)).keyValues[0];
  }
}
