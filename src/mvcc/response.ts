// Results as response messages: encoded, without looking into the records, or as objects.
//
// The caller gives the encoded ResponseHeader (it depends on the revision alone and may be cached);
// headers inside a transaction hold the revision only, a nested transaction's is empty.
// An encoded answer is a list of chunks: one when it is small, else the result's own chunks with a
// little in front and behind. What is copied together is cut from the caller's arena, if it has
// one.
//
// Recursion follows nested transactions, as deep as the decoder let the request be.

import type { Arena } from '../base/arena.js';
import type {
  DeleteRangeResponse,
  PutResponse,
  RangeResponse,
  ResponseHeader,
  ResponseOp,
  TxnResponse,
} from '../wire/gen/etcdserverpb.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';
import { sizeBlock, sizeVarint, writeVarint } from '../wire/varint.js';
import type { DeleteResult, OpResult, PutResult, RangeResult, TxnResult } from './answers.js';
import { KeyValueFields, keyValueOf } from './key-value.js';
import type { Pages, TailPart } from './tail.js';
import { concatBytes } from '../base/bytes.js';

/** Answers up to this size are one chunk. */
const CONTIGUOUS_BYTES_MAX = 65_536;
/** Chunks up to this size are copied together, larger ones are passed on as they are. */
const COPIED_BYTES_MAX = 4096;

const TAG_HEADER = 0x0a;
const TAG_RANGE_MORE = 0x18;
const TAG_RANGE_COUNT = 0x20;
const TAG_PUT_PREV_KV = 0x12;
const TAG_DELETED = 0x10;
const TAG_SUCCEEDED = 0x10;
const TAG_RESPONSES = 0x1a;
const TAG_HEADER_REVISION = 0x18;
const TAG_STREAM_RANGE = 0x0a;

/** Field of ResponseOp by kind of result; 0: the operation had no content. */
const OP_TAGS: Readonly<Record<OpResult['kind'], number>> = {
  range: 0x0a,
  put: 0x12,
  'delete-range': 0x1a,
  txn: 0x22,
  empty: 0,
};

export function encodeRangeResponse(
  result: RangeResult,
  header: Uint8Array,
  arena?: Arena,
): Uint8Array[] {
  const output = new Output(rangeSize(result, header), arena);
  writeRange(result, header, output);
  return output.finish();
}

export function encodePutResponse(
  result: PutResult,
  header: Uint8Array,
  arena?: Arena,
): Uint8Array[] {
  const output = new Output(putSize(result, header), arena);
  writePut(result, header, output);
  return output.finish();
}

export function encodeDeleteRangeResponse(
  result: DeleteResult,
  header: Uint8Array,
  arena?: Arena,
): Uint8Array[] {
  const output = new Output(deleteSize(result, header), arena);
  writeDelete(result, header, output);
  return output.finish();
}

export function encodeTxnResponse(
  result: TxnResult,
  header: Uint8Array,
  arena?: Arena,
): Uint8Array[] {
  const output = new Output(txnSize(result, header), arena);
  writeTxn(result, header, output);
  return output.finish();
}

/** The response to a write whose operations have a `rest`. */
export function encodeWithTail(
  result: DeleteResult | TxnResult,
  header: Uint8Array,
): { readonly head: readonly Uint8Array[]; readonly parts: readonly TailPart[] } {
  const output = new Output(0, undefined);
  const head = output.chunks;
  if (result.kind === 'txn') writeTxn(result, header, output);
  else writeDelete(result, header, output);
  output.close();
  return { head, parts: output.parts ?? [] };
}

/** One message of a range stream; `header` only in the last one. */
export function encodeRangeStreamResponse(
  result: RangeResult,
  header: Uint8Array | undefined,
  arena?: Arena,
): Uint8Array[] {
  const size = rangeSize(result, header);
  const output = new Output(1 + sizeBlock(size), arena);
  output.tagAndLength(TAG_STREAM_RANGE, size);
  writeRange(result, header, output);
  return output.finish();
}

// ---------------------------------------------------------------------------------------- sizes

/** An encoded ResponseHeader or, inside a transaction, the revision that is its only field. */
type Header = Uint8Array | number;

/** The size that Go etcd logs for a response, whose header then has only the revision. */
export function resultSize(result: Exclude<OpResult, { kind: 'empty' }>): number {
  return result.kind === 'txn' ? txnSize(result, result.revision) : innerSize(result);
}

function headerSize(header: Header | undefined): number {
  if (header === undefined) return 0;
  return 1 + sizeBlock(typeof header === 'number' ? 1 + sizeVarint(header) : header.length);
}

function rangeSize(result: RangeResult, header: Header | undefined): number {
  const more = result.more ? 2 : 0;
  const count = result.count === 0 ? 0 : 1 + sizeVarint(result.count);
  return headerSize(header) + result.kvsBytes + (result.rest?.tailBytes ?? 0) + more + count;
}

function putSize(result: PutResult, header: Header): number {
  const { prevKv } = result;
  const size = headerSize(header);
  return prevKv === undefined ? size : size + 1 + sizeBlock(prevKv.length);
}

function deleteSize(result: DeleteResult, header: Header): number {
  const deleted = result.deleted === 0 ? 0 : 1 + sizeVarint(result.deleted);
  return headerSize(header) + deleted + result.prevKvsBytes + (result.rest?.tailBytes ?? 0);
}

function txnSize(result: TxnResult, header: Header): number {
  let size = headerSize(header) + (result.succeeded ? 2 : 0);
  for (const response of result.responses) {
    const op = opSize(response);
    size += 1 + sizeBlock(op);
  }
  return size;
}

/** Size of a ResponseOp message. */
function opSize(result: OpResult): number {
  if (result.kind === 'empty') return 0;
  const size = innerSize(result);
  return 1 + sizeBlock(size);
}

function innerSize(result: Exclude<OpResult, { kind: 'empty' }>): number {
  const header = innerHeader(result);
  if (result.kind === 'range') return rangeSize(result, header);
  if (result.kind === 'put') return putSize(result, header);
  if (result.kind === 'delete-range') return deleteSize(result, header);
  return txnSize(result, header);
}

/** A header inside a transaction. */
function innerHeader(result: Exclude<OpResult, { kind: 'empty' }>): Header {
  return result.kind === 'txn' ? NO_HEADER : result.revision;
}

const NO_HEADER = new Uint8Array(0);

// ---------------------------------------------------------------------------------------- writing

function writeRange(result: RangeResult, header: Header | undefined, output: Output): void {
  output.header(header);
  for (const chunk of result.kvs) output.bytes(chunk);
  if (result.rest !== undefined) output.defer(result.rest);
  if (result.more) output.tagAndLength(TAG_RANGE_MORE, 1);
  if (result.count !== 0) output.tagAndLength(TAG_RANGE_COUNT, result.count);
}

function writePut(result: PutResult, header: Header, output: Output): void {
  output.header(header);
  if (result.prevKv === undefined) return;
  output.tagAndLength(TAG_PUT_PREV_KV, result.prevKv.length);
  output.bytes(result.prevKv);
}

function writeDelete(result: DeleteResult, header: Header, output: Output): void {
  output.header(header);
  if (result.deleted !== 0) output.tagAndLength(TAG_DELETED, result.deleted);
  for (const chunk of result.prevKvs) output.bytes(chunk);
  if (result.rest !== undefined) output.defer(result.rest);
}

function writeTxn(result: TxnResult, header: Header, output: Output): void {
  output.header(header);
  if (result.succeeded) output.tagAndLength(TAG_SUCCEEDED, 1);
  for (const response of result.responses) {
    output.tagAndLength(TAG_RESPONSES, opSize(response));
    if (response.kind === 'empty') continue;
    output.tagAndLength(OP_TAGS[response.kind], innerSize(response));
    writeInner(response, output);
  }
}

function writeInner(result: Exclude<OpResult, { kind: 'empty' }>, output: Output): void {
  const header = innerHeader(result);
  if (result.kind === 'range') writeRange(result, header, output);
  else if (result.kind === 'put') writePut(result, header, output);
  else if (result.kind === 'delete-range') writeDelete(result, header, output);
  else writeTxn(result, header, output);
}

/** Gathers an answer of known size into as few chunks as is cheap. */
class Output {
  /** Since the start, or since the last part. */
  chunks: Uint8Array[] = [];
  parts: TailPart[] | undefined = undefined;
  private chunk: Uint8Array;
  private used = 0;
  private readonly arena: Arena | undefined;

  constructor(sizeBytes: number, arena: Arena | undefined) {
    this.arena = arena;
    this.chunk = this.take(sizeBytes <= CONTIGUOUS_BYTES_MAX ? sizeBytes : COPIED_BYTES_MAX);
  }

  header(header: Header | undefined): void {
    if (typeof header === 'number') {
      this.tagAndLength(TAG_HEADER, 1 + sizeVarint(header));
      this.tagAndLength(TAG_HEADER_REVISION, header);
    } else if (header !== undefined) {
      this.tagAndLength(TAG_HEADER, header.length);
      this.bytes(header);
    }
  }

  /** A tag and a varint: the length of what follows, or a whole field. */
  tagAndLength(tag: number, length: number): void {
    this.reserve(1 + sizeVarint(length));
    this.chunk[this.used] = tag;
    this.used = writeVarint(this.chunk, this.used + 1, length);
  }

  bytes(bytes: Uint8Array): void {
    if (bytes.length > this.chunk.length - this.used && bytes.length > COPIED_BYTES_MAX) {
      this.close();
      this.chunks.push(bytes);
      return;
    }
    this.reserve(bytes.length);
    this.chunk.set(bytes, this.used);
    this.used += bytes.length;
  }

  defer(pages: Pages): void {
    this.close();
    this.chunks = [];
    this.parts ??= [];
    this.parts.push({ pages, suffix: this.chunks });
  }

  finish(): Uint8Array[] {
    // A small response fills its only chunk exactly, and needs no further view of it.
    if (this.chunks.length === 0 && this.used > 0 && this.used === this.chunk.length)
      return [this.chunk];
    this.close();
    return this.chunks;
  }

  private reserve(count: number): void {
    if (this.chunk.length - this.used >= count) return;
    this.close();
    this.chunk = this.take(COPIED_BYTES_MAX);
  }

  private take(sizeBytes: number): Uint8Array {
    return this.arena === undefined ? new Uint8Array(sizeBytes) : this.arena.take(sizeBytes);
  }

  /** What is in the open chunk becomes a chunk of the answer; its rest stays open. */
  close(): void {
    if (this.used > 0) this.chunks.push(this.chunk.subarray(0, this.used));
    this.chunk = this.chunk.subarray(this.used);
    this.used = 0;
  }
}

// ---------------------------------------------------------------------------------------- objects

/** The records of an answer as objects. */
export function keyValuesOf(result: RangeResult): KeyValue[] {
  return readFields(result.kvs);
}

export function prevKeyValuesOf(result: DeleteResult): KeyValue[] {
  return readFields(result.prevKvs);
}

export function toRangeResponse(
  result: RangeResult,
  header: ResponseHeader | undefined,
): RangeResponse {
  return { header, kvs: keyValuesOf(result), more: result.more, count: result.count };
}

export function toPutResponse(result: PutResult, header: ResponseHeader | undefined): PutResponse {
  const prevKv =
    result.prevKv === undefined ? undefined : keyValueOf(result.prevKv, new KeyValueFields());
  return { header, prevKv };
}

export function toDeleteRangeResponse(
  result: DeleteResult,
  header: ResponseHeader | undefined,
): DeleteRangeResponse {
  return { header, deleted: result.deleted, prevKvs: prevKeyValuesOf(result) };
}

export function toTxnResponse(result: TxnResult, header: ResponseHeader | undefined): TxnResponse {
  return { header, succeeded: result.succeeded, responses: result.responses.map(toResponseOp) };
}

function toResponseOp(result: OpResult): ResponseOp {
  const header = headerObject(result);
  return {
    responseRange: result.kind === 'range' ? toRangeResponse(result, header) : undefined,
    responsePut: result.kind === 'put' ? toPutResponse(result, header) : undefined,
    responseDeleteRange:
      result.kind === 'delete-range' ? toDeleteRangeResponse(result, header) : undefined,
    responseTxn: result.kind === 'txn' ? toTxnResponse(result, header) : undefined,
  };
}

function headerObject(result: OpResult): ResponseHeader {
  const revision = result.kind === 'txn' || result.kind === 'empty' ? 0 : result.revision;
  return { clusterId: 0n, memberId: 0n, revision, raftTerm: 0 };
}

/** Reads chunks of `tag, length, KeyValue`. */
function readFields(chunks: readonly Uint8Array[]): KeyValue[] {
  const fields = new KeyValueFields();
  const messages: KeyValue[] = [];
  const chunk = concatBytes(chunks);
  let at = 0;
  while (at < chunk.length) {
    let length = 0;
    let scale = 1;
    at++;
    for (; chunk[at] >= 128; at++) {
      length += (chunk[at] & 127) * scale;
      scale *= 128;
    }
    length += chunk[at++] * scale;
    messages.push(keyValueOf(chunk.subarray(at, at + length), fields));
    at += length;
  }
  return messages;
}
