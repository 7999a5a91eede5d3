// What the store answers: results of operations, before they become messages.
//
// Records in results are encoded fields, copied from the store once (fields-writer.ts); response.ts
// puts them behind a header without looking into them, and makes message objects where somebody
// wants to read them. The bytes of a result stay valid, but may be shared: do not modify them.

import type { CostAccount } from '../base/cost.js';
import type { KeySpace } from '../base/key-space.js';
import type { Revision } from '../base/units.js';
import type { Pages, Tail, TailOptions, TailPart } from './tail.js';

/** How the client that waits for a response wants it built. */
export interface ResponseOptions extends TailOptions {
  /** Only for writes: deleted records past this size are left to a tail, and so are ranges that `allows` rejects. */
  readonly headBytes?: number | undefined;
  /** Only for RangeStream: a message ends with the record that reaches this size. */
  readonly messageBytesMax?: () => number;
  readonly space?: KeySpace | undefined;
  /** Is charged for a read as it proceeds, so also for one that is canceled. */
  readonly account?: CostAccount | undefined;
  /** Whether its records may grow to this size, of which its largest operation has so much. */
  readonly allows?: (totalBytes: number, largestBytes: number) => boolean;
}

/** Answer of a Range. */
export interface RangeResult {
  readonly kind: 'range';
  /** For header.revision: the newest one, not the one that was read. */
  readonly revision: Revision;
  /** Live keys in the range, before filters and limit. */
  readonly count: number;
  readonly more: boolean;
  readonly kvsCount: number;
  /** Encoded `kvs` fields (number 2). A field may span chunks. */
  readonly kvs: readonly Uint8Array[];
  readonly kvsBytes: number;
  /** Further `kvs`, in a transaction that writes. */
  readonly rest?: Pages;
}

export interface PutResult {
  readonly kind: 'put';
  readonly revision: Revision;
  /** The stored record before this put, if asked for and there was one. */
  readonly prevKv: Uint8Array | undefined;
}

interface WriteResult {
  /** Set if an operation in it has a `rest`. Call it in the event that delivers the result. */
  readonly openTail?: (parts: readonly TailPart[], options: TailOptions) => Tail;
}

export interface DeleteResult extends WriteResult {
  readonly kind: 'delete-range';
  readonly revision: Revision;
  readonly deleted: number;
  /** Encoded `prev_kvs` fields (number 3), if asked for. */
  readonly prevKvs: readonly Uint8Array[];
  readonly prevKvsBytes: number;
  /** Further `prev_kvs`, at the revision before the write. */
  readonly rest?: Pages;
}

export interface TxnResult extends WriteResult {
  readonly kind: 'txn';
  /** Of the outermost transaction; a nested one's header is empty. */
  readonly revision: Revision;
  readonly succeeded: boolean;
  readonly responses: readonly OpResult[];
  /** `allows` rejected the response, so `responses` is incomplete. All writes took effect. */
  readonly isDiscarded?: true;
}

/** Answer of an operation without content. */
export interface EmptyResult {
  readonly kind: 'empty';
}

export type OpResult = RangeResult | PutResult | DeleteResult | TxnResult | EmptyResult;

/** One change of a published revision. */
export interface Change {
  readonly key: string;
  readonly tombstone: boolean;
  /** Of the key after a put; of the ended generation for a tombstone. */
  readonly createRevision: Revision;
  /** Of the key after a put (1: created by it); 0 for a tombstone. */
  readonly version: number;
  /** The stored record (a tombstone's holds the key alone). Never changes; may be kept. */
  readonly bytes: Uint8Array;
}

/** All changes of one revision, in sub order; they become visible together. */
export interface Publication {
  readonly revision: Revision;
  /** Cut off at CHANGES_ON_HEAP_MAX. Watchers read a revision that large from the backend. */
  readonly changes: readonly Change[];
}
