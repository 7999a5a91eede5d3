// What clients asked of one member and what they were told, and what the member published
// meanwhile: the facts that linearizable.ts judges. Requests and answers are etcd's own messages.
//
// Order is kept by stamps, not by time: each call, answer, publication and boot gets the next
// number, so that "before" is never a question of equal microseconds.

import { assert } from '../../base/assert.js';
import { bytesEqual } from '../../base/bytes.js';
import type { StatusCode } from '../../base/errors.js';
import {
  type CompactionRequest,
  type CompactionResponse,
  type DeleteRangeRequest,
  type DeleteRangeResponse,
  decodeCompactionResponse,
  decodeDeleteRangeResponse,
  decodeHashKVResponse,
  decodePutResponse,
  decodeRangeResponse,
  decodeTxnResponse,
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
  encodeHashKVRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  type HashKVRequest,
  type HashKVResponse,
  type PutRequest,
  type PutResponse,
  type RangeRequest,
  type RangeResponse,
  type TxnRequest,
  type TxnResponse,
} from '../../wire/gen/etcdserverpb.js';

import { violation } from '../violation.js';

export type Request =
  | { readonly kind: 'range'; readonly message: RangeRequest }
  | { readonly kind: 'put'; readonly message: PutRequest }
  | { readonly kind: 'delete-range'; readonly message: DeleteRangeRequest }
  | { readonly kind: 'txn'; readonly message: TxnRequest }
  | { readonly kind: 'compaction'; readonly message: CompactionRequest }
  | { readonly kind: 'hash-kv'; readonly message: HashKVRequest };

export type Response =
  | { readonly kind: 'range'; readonly message: RangeResponse }
  | { readonly kind: 'put'; readonly message: PutResponse }
  | { readonly kind: 'delete-range'; readonly message: DeleteRangeResponse }
  | { readonly kind: 'txn'; readonly message: TxnResponse }
  | { readonly kind: 'compaction'; readonly message: CompactionResponse }
  | { readonly kind: 'hash-kv'; readonly message: HashKVResponse };

export type Outcome =
  | { readonly kind: 'answer'; readonly response: Response }
  /** The member said no: the request had no effect and never will. */
  | { readonly kind: 'refused'; readonly code: StatusCode; readonly message: string }
  /** Nobody knows: it may have taken effect, may take effect until the next boot, or never. */
  | { readonly kind: 'unknown'; readonly reason: string };

export interface Operation {
  readonly client: string;
  readonly request: Request;
  readonly calledAt: number;
  /** Boot of the member at the time of the call. */
  readonly boot: number;
  /** Infinity while nothing was told. */
  answeredAt: number;
  /** Boot when the outcome was told: once a later one serves, it takes effect no more. */
  endBoot: number;
  outcome: Outcome;
}

/** One change of a published revision. */
export interface PublishedChange {
  readonly key: string;
  readonly tombstone: boolean;
  readonly bytes: Uint8Array;
}

export interface PublishedRevision {
  readonly changes: readonly PublishedChange[];
  /** Of the first time. */
  readonly at: number;
  readonly boot: number;
}

const STILL_OPEN: Outcome = { kind: 'unknown', reason: 'not answered' };

export class History {
  readonly operations: Operation[] = [];
  readonly published = new Map<number, PublishedRevision>();
  /** When each boot began to serve, by its number; not every boot comes so far. */
  readonly servedAt = new Map<number, number>();
  /**
   * Of several members: each may lag behind the others, and an open request may take effect in any
   * life of any of them.
   */
  readonly isReplicated: boolean;
  /** Who may do what is judged by access-rules.ts; otherwise everybody may do everything. */
  readonly areRightsJudged: boolean;
  private stamps = 0;

  constructor(
    options: { readonly isReplicated?: boolean; readonly areRightsJudged?: boolean } = {},
  ) {
    this.isReplicated = options.isReplicated === true;
    this.areRightsJudged = options.areRightsJudged === true;
  }

  /** The next moment. */
  stamp(): number {
    return ++this.stamps;
  }

  call(client: string, request: Request, boot: number): Operation {
    const operation: Operation = {
      client,
      request,
      boot,
      calledAt: this.stamp(),
      answeredAt: Number.POSITIVE_INFINITY,
      endBoot: Number.POSITIVE_INFINITY,
      outcome: STILL_OPEN,
    };
    this.operations.push(operation);
    return operation;
  }

  answer(operation: Operation, outcome: Outcome, boot: number): void {
    assert(operation.outcome === STILL_OPEN, 'an operation has one outcome');
    operation.outcome = outcome;
    operation.endBoot = boot;
    if (outcome.kind !== 'unknown') operation.answeredAt = this.stamp();
  }

  /** A revision became visible; by a later boot, it must be the same again. */
  publish(revision: number, changes: readonly PublishedChange[], boot: number): void {
    const known = this.published.get(revision);
    if (known === undefined) {
      const expected = this.published.size + 2;
      if (revision !== expected) violation(`revision ${revision} is published behind ${expected}`);
      this.published.set(revision, { changes, at: this.stamp(), boot });
    } else if (!sameAgain(known.changes, changes)) {
      violation(`revision ${revision} is published again, with other changes`);
    }
  }
}

/** The same revision, published again by a later boot. */
function sameAgain(a: readonly PublishedChange[], b: readonly PublishedChange[]): boolean {
  if (a.length !== b.length) return false;
  return a.every((one, i) => {
    const other = b[i];
    return (
      one.key === other?.key &&
      one.tombstone === other.tombstone &&
      bytesEqual(one.bytes, other.bytes)
    );
  });
}

const METHODS: Readonly<Record<Request['kind'], string>> = {
  range: '/etcdserverpb.KV/Range',
  put: '/etcdserverpb.KV/Put',
  'delete-range': '/etcdserverpb.KV/DeleteRange',
  txn: '/etcdserverpb.KV/Txn',
  compaction: '/etcdserverpb.KV/Compact',
  'hash-kv': '/etcdserverpb.Maintenance/HashKV',
};

export function methodOf(request: Request): string {
  return METHODS[request.kind];
}

export function encodeRequest(request: Request): Uint8Array {
  switch (request.kind) {
    case 'range':
      return encodeRangeRequest(request.message);
    case 'put':
      return encodePutRequest(request.message);
    case 'delete-range':
      return encodeDeleteRangeRequest(request.message);
    case 'txn':
      return encodeTxnRequest(request.message);
    case 'compaction':
      return encodeCompactionRequest(request.message);
    case 'hash-kv':
      return encodeHashKVRequest(request.message);
  }
}

export function decodeResponse(kind: Request['kind'], bytes: Uint8Array): Response {
  switch (kind) {
    case 'range':
      return { kind, message: decodeRangeResponse(bytes) };
    case 'put':
      return { kind, message: decodePutResponse(bytes) };
    case 'delete-range':
      return { kind, message: decodeDeleteRangeResponse(bytes) };
    case 'txn':
      return { kind, message: decodeTxnResponse(bytes) };
    case 'compaction':
      return { kind, message: decodeCompactionResponse(bytes) };
    case 'hash-kv':
      return { kind, message: decodeHashKVResponse(bytes) };
  }
}

/** One line of a request, for traces and failures. */
export function describeRequest(request: Request): string {
  return `${request.kind} ${JSON.stringify(request.message, shortened)}`;
}

export function describeOutcome(outcome: Outcome): string {
  if (outcome.kind === 'answer') return JSON.stringify(outcome.response.message, shortened);
  if (outcome.kind === 'unknown') return `unknown (${outcome.reason})`;
  return `refused (${outcome.message})`;
}

/** Fields with their default say nothing; values are shown by their first bytes. */
function shortened(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return value === 0n ? undefined : value.toString(16);
  if (value instanceof Uint8Array) return textOf(value);
  if (value === 0 || value === '' || value === false) return undefined;
  return Array.isArray(value) && value.length === 0 ? undefined : value;
}

const SHOWN_BYTES = 16;

function textOf(bytes: Uint8Array): string {
  const head = String.fromCharCode(...bytes.subarray(0, SHOWN_BYTES));
  return bytes.length > SHOWN_BYTES ? `${head}… (${bytes.length} bytes)` : head;
}
