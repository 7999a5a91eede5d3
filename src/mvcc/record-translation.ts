// Translates a stored record into a key space without decoding it. The key is the first field of a
// record and the lease is the last, so the bytes between them are copied or referenced unchanged.

import type { KeySpace } from '../base/key-space.js';
import type { LeaseId } from '../base/units.js';
import { sizeBlock, sizeIdentity, writeIdentity, writeVarint } from '../wire/varint.js';
import { KeyValueFields, TAG_KEY, TAG_LEASE } from './key-value.js';

/** How many bytes shorter the translation of a record is. It can be negative. */
export function savedBytes(space: KeySpace, keyLength: number, lease: LeaseId): number {
  const ofKey = sizeBlock(keyLength) - sizeBlock(keyLength - space.prefix.length);
  return lease === 0n ? ofKey : ofKey + sizeLease(lease) - sizeLease(space.lease(lease));
}

export function translateRecord(space: KeySpace, record: Uint8Array): Uint8Array {
  const fields = new KeyValueFields();
  fields.parse(record);
  const target = new Uint8Array(record.length - savedBytes(space, fields.keyLength, fields.lease));
  const kept = record.subarray(keptStart(space, fields), record.length - sizeLease(fields.lease));
  const at = writeKeyHead(target, 0, fields.keyLength - space.prefix.length);
  target.set(kept, at);
  writeLease(target, at + kept.length, space.lease(fields.lease));
  return target;
}

/** The position after the prefix of the key. */
export function keptStart(space: KeySpace, fields: KeyValueFields): number {
  return fields.keyAt + space.prefix.length;
}

/** The tag and length of the key field. Returns the position after them. */
export function writeKeyHead(target: Uint8Array, at: number, keyLength: number): number {
  target[at] = TAG_KEY;
  return writeVarint(target, at + 1, keyLength);
}

export function sizeLease(lease: LeaseId): number {
  return lease === 0n ? 0 : 1 + sizeIdentity(lease);
}

/** The lease field, if there is a lease. Returns the position after it. */
export function writeLease(target: Uint8Array, at: number, lease: LeaseId): number {
  if (lease === 0n) return at;
  target[at] = TAG_LEASE;
  return writeIdentity(target, at + 1, lease);
}
