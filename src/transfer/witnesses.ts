// The source's metadata of the most recently written keys, which their copies do not have.
//
// Within one history a key keeps its create revision until it is deleted, and each later revision
// raises its version by at most one. Keys are stored as hashes, so that the position stays small.

import { crc32c } from '../base/crc32c.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';

export type Witness = readonly [
  keyHash: number,
  createRevision: number,
  modRevision: number,
  version: number,
  valueCrc: number,
];

const WITNESSES_MAX = 4;

/** 53 bits, so that a scan of millions of keys does not mistake one of them for a witness. */
export function hashKey(key: string): number {
  let [low, high] = [0x811c9dc5, 0x9e3779b9];
  for (let i = 0; i < key.length; i++) {
    low = Math.imul(low ^ key.charCodeAt(i), 0x01000193);
    high = Math.imul(high ^ (high >>> 15) ^ key.charCodeAt(i), 0x85ebca6b);
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
}

/** The newest keys, newest first, after `key` was written as `kv`. Version 0 is a deletion. */
export function withChange(newest: readonly Witness[], key: string, kv: KeyValue): Witness[] {
  const keyHash = hashKey(key);
  const others = newest.filter(([hash]) => hash !== keyHash);
  if (kv.version === 0) return others;
  const witness: Witness = [
    keyHash,
    kv.createRevision,
    kv.modRevision,
    kv.version,
    crc32c(0, kv.value),
  ];
  return [witness, ...others].sort((a, b) => b[2] - a[2]).slice(0, WITNESSES_MAX);
}

/** Whether a key of a scan belongs to the newest ones so far. */
export function isAmongNewest(newest: readonly Witness[], kv: KeyValue): boolean {
  return kv.modRevision > (newest[WITNESSES_MAX - 1]?.[2] ?? 0);
}

/** Whether a key that was `witness` at `revision` can be `kv` in the same history. */
export function canBecome(witness: Witness, revision: number, kv: KeyValue): boolean {
  const [, createRevision, modRevision, version, valueCrc] = witness;
  if (kv.createRevision > revision) return true;
  if (kv.createRevision !== createRevision) return false;
  const puts = kv.version - version;
  if (kv.modRevision > revision) return puts > 0 && puts <= kv.modRevision - revision;
  return kv.modRevision === modRevision && puts === 0 && crc32c(0, kv.value) === valueCrc;
}

/** Whether the metadata of `kv` shows a put in this revision. */
export function wasWrittenAt(
  { createRevision, modRevision, version }: KeyValue,
  revision: number,
): boolean {
  if (revision === createRevision || revision === modRevision) return true;
  const isWrittenInEach = version - 1 === modRevision - createRevision;
  return isWrittenInEach && createRevision < revision && revision < modRevision;
}

export function areWitnesses(list: readonly Witness[]): boolean {
  return list.every((witness) => witness.length === 5 && witness.every(Number.isSafeInteger));
}
