// Stored records: the KeyValue message in bucket `key`, written once and copied from then on.
//
//   1 key   2 create_revision   3 mod_revision   4 version   5 value   6 lease
//
// proto3: fields in ascending order, zero and empty ones left out, so the bytes are the same as a
// Go member writes. A tombstone's record holds the key alone. The bytes go to clients, watch events
// and hashes as they are; where single fields are wanted, `parseKeyValue` finds their positions
// without making an object.

import type { Arena } from '../base/arena.js';
import { EMPTY_BYTES, latin1, writeLatin1 } from '../base/bytes.js';
import type { LeaseId } from '../base/units.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';
import {
  int64Of,
  sizeBlock,
  sizeIdentity,
  sizeVarint,
  writeIdentity,
  writeVarint,
} from '../wire/varint.js';
import { DamagedRecord } from './damaged-record.js';

export const TAG_KEY = 0x0a;
const TAG_CREATE_REVISION = 0x10;
const TAG_MOD_REVISION = 0x18;
const TAG_VERSION = 0x20;
const TAG_VALUE = 0x2a;
export const TAG_LEASE = 0x30;

const TWO_32 = 4_294_967_296;

/** A put's record, cut from `arena`. HOT: mvcc.put */
export function encodeKeyValue(
  key: string,
  numbers: { readonly created: number; readonly main: number; readonly version: number },
  value: Uint8Array,
  lease: LeaseId,
  arena: Arena,
): Uint8Array {
  const keyBytes = key.length;
  const valueBytes = value.length;
  let size = 1 + sizeBlock(keyBytes);
  if (numbers.created !== 0) size += 1 + sizeVarint(numbers.created);
  size += 1 + sizeVarint(numbers.main) + 1 + sizeVarint(numbers.version);
  if (valueBytes > 0) size += 1 + sizeBlock(valueBytes);
  if (lease !== 0n) size += 1 + sizeIdentity(lease);
  const bytes = arena.take(size);
  bytes[0] = TAG_KEY;
  let at = writeLatin1(key, bytes, writeVarint(bytes, 1, keyBytes));
  at = writeNumbers(bytes, at, numbers.created, numbers.main, numbers.version);
  if (valueBytes > 0) {
    bytes[at] = TAG_VALUE;
    at = writeVarint(bytes, at + 1, valueBytes);
    bytes.set(value, at);
    at += valueBytes;
  }
  if (lease !== 0n) {
    bytes[at] = TAG_LEASE;
    writeIdentity(bytes, at + 1, lease);
  }
  return bytes;
}

/** A delete's record. */
export function encodeTombstone(key: string, arena: Arena): Uint8Array {
  const bytes = arena.take(1 + sizeBlock(key.length));
  bytes[0] = TAG_KEY;
  writeLatin1(key, bytes, writeVarint(bytes, 1, key.length));
  return bytes;
}

/** Fields 2 to 4; returns the position behind them. */
export function writeNumbers(
  target: Uint8Array,
  at: number,
  created: number,
  main: number,
  version: number,
): number {
  let to = at;
  if (created !== 0) {
    target[to] = TAG_CREATE_REVISION;
    to = writeVarint(target, to + 1, created);
  }
  if (main !== 0) {
    target[to] = TAG_MOD_REVISION;
    to = writeVarint(target, to + 1, main);
  }
  if (version !== 0) {
    target[to] = TAG_VERSION;
    to = writeVarint(target, to + 1, version);
  }
  return to;
}

/** Where the fields of a record lie. One object is used again and again. */
export class KeyValueFields {
  keyAt = 0;
  keyLength = 0;
  created = 0;
  main = 0;
  version = 0;
  valueAt = 0;
  valueLength = 0;
  lease: LeaseId = 0n;
  /**
   * Bytes [valueFieldAt, valueFieldEnd) are the value with tag and length; equal if there is none.
   */
  valueFieldAt = 0;
  valueFieldEnd = 0;
  /** Known fields only, in ascending order, each once: as every etcd writes them. */
  isCanonical = true;

  // The reader's position, where it ends, and the low and high part of the last varint.
  private at = 0;
  private end = 0;
  private low = 0;
  private high = 0;

  /**
   * Reads the stored record at [start, end) of `bytes`; anything else than a KeyValue message is
   * damage of the file.
   */
  parse(bytes: Uint8Array, start = 0, end = bytes.length): void {
    this.keyLength = 0;
    this.created = 0;
    this.main = 0;
    this.version = 0;
    this.valueLength = 0;
    this.valueFieldAt = 0;
    this.valueFieldEnd = 0;
    this.lease = 0n;
    this.at = start;
    this.end = end;
    this.isCanonical = true;
    let previousTag = 0;
    while (this.at < end) {
      const fieldAt = this.at;
      this.readVarint(bytes);
      const tag = this.low;
      if (tag <= previousTag) this.isCanonical = false;
      previousTag = tag;
      this.readField(bytes, tag, fieldAt);
    }
    if (this.at !== end) throw new DamagedRecord('failed to unmarshal mvccpb.KeyValue');
  }

  private readField(bytes: Uint8Array, tag: number, fieldAt: number): void {
    if (tag === TAG_KEY) {
      this.keyLength = this.readLength(bytes);
      this.keyAt = this.at;
      this.at += this.keyLength;
    } else if (tag === TAG_VALUE) {
      this.valueLength = this.readLength(bytes);
      this.valueAt = this.at;
      this.at += this.valueLength;
      this.valueFieldAt = fieldAt;
      this.valueFieldEnd = this.at;
    } else if (tag === TAG_CREATE_REVISION) {
      this.created = this.readNumber(bytes);
    } else if (tag === TAG_MOD_REVISION) {
      this.main = this.readNumber(bytes);
    } else if (tag === TAG_VERSION) {
      this.version = this.readNumber(bytes);
    } else if (tag === TAG_LEASE) {
      this.readVarint(bytes);
      this.lease = int64Of(this.high, this.low);
    } else {
      this.isCanonical = false;
      this.skip(bytes, tag & 7);
    }
  }

  /** A field that this version does not know. */
  private skip(bytes: Uint8Array, wireType: number): void {
    if (wireType === 0) this.readVarint(bytes);
    else if (wireType === 1) this.at += 8;
    else if (wireType === 2) this.at = this.readLength(bytes) + this.at;
    else if (wireType === 5) this.at += 4;
    else throw new DamagedRecord('failed to unmarshal mvccpb.KeyValue');
  }

  private readNumber(bytes: Uint8Array): number {
    this.readVarint(bytes);
    return this.high * TWO_32 + this.low;
  }

  private readLength(bytes: Uint8Array): number {
    const length = this.readNumber(bytes);
    if (length > this.end - this.at) throw new DamagedRecord('failed to unmarshal mvccpb.KeyValue');
    return length;
  }

  /** 64 bits as two halves. */
  private readVarint(bytes: Uint8Array): void {
    let low = 0;
    let high = 0;
    for (let i = 0; i < 10; i++) {
      if (this.at >= this.end) throw new DamagedRecord('failed to unmarshal mvccpb.KeyValue');
      const byte = bytes[this.at++];
      const bits = byte & 127;
      if (i < 4) low |= bits << (7 * i);
      else if (i === 4) {
        low |= bits << 28;
        high = bits >>> 4;
      } else high |= bits << (7 * i - 32);
      if (byte < 128) {
        this.low = low >>> 0;
        this.high = high >>> 0;
        return;
      }
    }
    throw new DamagedRecord('failed to unmarshal mvccpb.KeyValue');
  }
}

/** A record as the message object; the value is a view into `bytes`. */
export function keyValueOf(bytes: Uint8Array, fields: KeyValueFields): KeyValue {
  fields.parse(bytes);
  const valueEnd = fields.valueAt + fields.valueLength;
  return {
    key: latin1(bytes, fields.keyAt, fields.keyAt + fields.keyLength),
    createRevision: fields.created,
    modRevision: fields.main,
    version: fields.version,
    value: fields.valueLength === 0 ? EMPTY_BYTES : bytes.subarray(fields.valueAt, valueEnd),
    lease: fields.lease,
  };
}
