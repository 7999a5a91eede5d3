// A database file seen from outside: its meta pages read by hand, everything else through the real
// bbolt tool. Only for files that no process holds.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { closeSync, openSync, readSync } from 'node:fs';
import { outputOf } from '../../../harness/program-output.js';

export interface BoltMeta {
  readonly txid: bigint;
  /** First page that was never used. */
  readonly highWater: number;
  readonly pageBytes: number;
}

/** How many pages of each kind there are, and how many pages their overflow takes. */
export interface BoltPages {
  readonly leaf: number;
  readonly branch: number;
  readonly free: number;
  readonly overflow: number;
}

const META_BYTES = 64;
const PAGE_HEADER_BYTES = 16;
const MAGIC = 0xed0cdaed;
const FNV_OFFSET = 0xcbf29ce484222325n;
const FNV_PRIME = 0x100000001b3n;

/** The valid meta page with the higher transaction, as bbolt chooses it. */
export function boltMeta(path: string): BoltMeta {
  const file = openSync(path, 'r');
  try {
    const pageBytes = 4096;
    const metas = [0, 1]
      .map((page) => readMeta(file, page * pageBytes))
      .filter((meta) => meta !== undefined)
      .sort((a, b) => (a.txid < b.txid ? 1 : -1));
    assert.ok(metas[0] !== undefined, `${path}: no valid meta page`);
    return metas[0];
  } finally {
    closeSync(file);
  }
}

function readMeta(file: number, offset: number): BoltMeta | undefined {
  const bytes = Buffer.alloc(META_BYTES);
  readSync(file, bytes, 0, META_BYTES, offset + PAGE_HEADER_BYTES);
  if (bytes.readUInt32LE(0) !== MAGIC) return undefined;
  if (bytes.readBigUInt64LE(56) !== fnv64(bytes.subarray(0, 56))) return undefined;
  return {
    pageBytes: bytes.readUInt32LE(8),
    highWater: Number(bytes.readBigUInt64LE(40)),
    txid: bytes.readBigUInt64LE(48),
  };
}

function fnv64(bytes: Uint8Array): bigint {
  let hash = FNV_OFFSET;
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * FNV_PRIME);
  return hash;
}

/** `bbolt check` must say OK. */
export function assertBoltClean(bbolt: string, path: string): void {
  assert.match(outputOf(bbolt, ['check', path]), /^OK$/m);
}

/**
 * Counts `bbolt pages`, and checks that pages reached and pages free together are exactly
 * 2 … high-water, each once.
 */
export function boltPages(bbolt: string, path: string): BoltPages {
  const output = outputOf(bbolt, ['pages', path]);
  const counts = { leaf: 0, branch: 0, free: 0, freelist: 0, meta: 0, overflow: 0 };
  let next = 0;
  for (const line of output.split('\n')) {
    const [, id, kind, overflow = '0'] = /^(\d+)\s+(\w+)\s*\d*\s*(\d*)\s*$/.exec(line) ?? [];
    if (id === undefined || kind === undefined) continue;
    assert.equal(Number(id), next, `${path}: page ${next} is in no list`);
    assert.ok(kind in counts, `${path}: page ${id} is a ${kind}`);
    counts[kind as keyof typeof counts] += 1;
    counts.overflow += Number(overflow);
    next += 1 + Number(overflow);
  }
  assert.equal(next, boltMeta(path).highWater, `${path}: pages end before the high-water mark`);
  return counts;
}

/** A value as hex; undefined where the key is missing. */
function boltValue(
  bbolt: string,
  path: string,
  where: { readonly bucket: string; readonly key: string },
): string | undefined {
  const args = ['get', path, where.bucket, where.key, '--format', 'hex'];
  const result = spawnSync(bbolt, args, { encoding: 'utf8' });
  if (result.status === 0) return result.stdout.trim();
  assert.match(result.stderr, /not found/, `bbolt ${args.join(' ')}`);
  return undefined;
}

/** Whether a compaction was accepted and had not finished when the process ended. */
export function hasInterruptedCompaction(bbolt: string, path: string): boolean {
  const scheduled = boltValue(bbolt, path, { bucket: 'meta', key: 'scheduledCompactRev' });
  const finished = boltValue(bbolt, path, { bucket: 'meta', key: 'finishedCompactRev' });
  return scheduled !== undefined && scheduled !== finished;
}
