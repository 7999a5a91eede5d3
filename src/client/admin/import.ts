// Checks and writes the records of an export file. etcdctl and the console share it.
//
// An import gives a key a new lease or none, so `lease-rule.ts` applies to each key that has one.

import { bytesEqual, EMPTY_BYTES } from '../../base/bytes.js';
import {
  type Compare,
  CompareTarget,
  newCompare,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  type RequestOp,
  type TxnRequest,
  type TxnResponse,
} from '../../wire/gen/etcdserverpb.js';
import type { KeyValue } from '../../wire/gen/mvccpb.js';
import { hasReason } from '../calls/etcd-error.js';
import { batches, exceedsLimit, isTooLarge, writeInHalves } from './batches.js';
import type { ExportRecord } from './export-lines.js';
import { isLeased } from './lease-rule.js';
import { isLockKey } from './lock-keys.js';

export interface ImportTarget {
  txn(request: Partial<TxnRequest>): Promise<TxnResponse>;
  grantLease(ttl: number): Promise<bigint>;
  /** Receives the number of keys that are done. */
  onProgress(keys: number): void;
  /** The error for a record that exceeds the server's request size. */
  tooLarge(record: ExportRecord): Error;
  /** The error for a key that has got a lease since it was read. */
  newlyLeased(record: ExportRecord): Error;
}

export type CurrentVisitor = (record: ExportRecord, current: KeyValue | undefined) => void;

/** `keys` is the default of --max-txn-ops. */
const BATCH = { keys: 128, bytes: 524_288 };
/** As an export has it. A file of the user's own may name a lease `1`, for the key `servers/1`. */
const GENERATED_LEASE_ID = /^(-?)([\da-f]{12,16})$/;
const BARRIER_KEY = /\/waiters\/\d{18,}$/;

/** `kept`: the key stays as it is, for its lease. `leased`: the user must choose. */
export function leaseVerdict(
  record: ExportRecord,
  current: KeyValue | undefined,
): 'free' | 'kept' | 'leased' {
  if (current === undefined) return blocksWaiters(record) ? 'kept' : 'free';
  if (!isLeased({ current, target: undefined })) return 'free';
  return record.lease && bytesEqual(current.value, record.value) ? 'kept' : 'leased';
}

/** Under a new lease, the key of a lock or of a barrier's member would have no owner. */
function blocksWaiters({ key, lease }: ExportRecord): boolean {
  const [, sign, digits] = GENERATED_LEASE_ID.exec(lease?.id ?? '') ?? [];
  if (digits === undefined) return false;
  const magnitude = BigInt(`0x${digits}`);
  return BARRIER_KEY.test(key) || isLockKey(key, sign === '-' ? -magnitude : magnitude);
}

/**
 * Writes nothing. etcd checks the permissions and size of both branches, so the branch not taken tests
 * the writes. With `visit`, which needs read permission, the other branch reads the keys.
 */
export async function rehearseImport(
  target: ImportTarget,
  records: readonly ExportRecord[],
  visit?: CurrentVisitor,
): Promise<void> {
  if (records.length === 0) return;
  const largest = records.reduce((a, b) => (sizeOf(b) > sizeOf(a) ? b : a));
  await new Batcher(target).run(records, async (part) => {
    const failure = part.map((one) =>
      putOf(one.key, one === largest ? one.value : EMPTY_BYTES, 0n),
    );
    const { responses } = await target.txn({ success: visit ? part.map(getOf) : [], failure });
    for (const [i, { responseRange }] of responses.entries())
      visit?.(part[i], responseRange?.kvs[0]);
  });
}

/** Unless `includesLeased`, it stops at a key that has a lease. After a failure it is safe to repeat. */
export async function writeImport(
  target: ImportTarget,
  records: readonly ExportRecord[],
  { includesLeased }: { readonly includesLeased: boolean },
): Promise<void> {
  const batcher = new Batcher(target);
  for (const group of groupByLease(records)) {
    // A lease is granted just before its keys are written, so that it does not expire first.
    const ttl = group[0]?.lease?.ttl;
    const lease = ttl === undefined ? 0n : await target.grantLease(ttl);
    const write = async (part: readonly ExportRecord[]): Promise<void> => {
      const { succeeded } = await target.txn({
        compare: includesLeased ? [] : part.map(hasNoLease),
        success: part.map(({ key, value }) => putOf(key, value, lease)),
      });
      if (succeeded) return;
      const { responses } = await target.txn({ success: part.map(getOf) });
      const leases = responses.map(({ responseRange }) => responseRange?.kvs[0]?.lease ?? 0n);
      // The same transaction was applied before, and its response was lost.
      if (lease !== 0n && leases.includes(lease)) return;
      throw target.newlyLeased(part[leases.findIndex((id) => id !== 0n)] ?? part[0]);
    };
    await batcher.run(group, write);
  }
}

function groupByLease(records: readonly ExportRecord[]): Iterable<ExportRecord[]> {
  const groups = new Map<string | undefined, ExportRecord[]>([[undefined, []]]);
  for (const record of records) {
    const group = groups.get(record.lease?.id) ?? [];
    group.push(record);
    groups.set(record.lease?.id, group);
  }
  return groups.values();
}

/** Sends records in transactions that fit the server's limits, which it learns from rejections. */
class Batcher {
  private readonly target: ImportTarget;
  private keysMax = BATCH.keys;
  private done = 0;

  constructor(target: ImportTarget) {
    this.target = target;
  }

  async run(
    records: readonly ExportRecord[],
    send: (part: readonly ExportRecord[]) => Promise<void>,
  ): Promise<void> {
    const trySend = async (part: readonly ExportRecord[]): Promise<boolean> => {
      if (part.length > this.keysMax) return false;
      this.target.onProgress(this.done);
      try {
        await send(part);
      } catch (error) {
        if (part.length === 1 && isTooLarge(error)) throw this.target.tooLarge(part[0]);
        if (part.length === 1 || !exceedsLimit(error)) throw error;
        if (hasReason(error, 'tooManyOps')) this.keysMax = Math.ceil(part.length / 2);
        return false;
      }
      this.done += part.length;
      return true;
    };
    for (const batch of batches(records, BATCH, sizeOf)) await writeInHalves(batch, trySend);
  }
}

function sizeOf({ key, value }: ExportRecord): number {
  return key.length + value.length;
}

function putOf(key: string, value: Uint8Array, lease: bigint): RequestOp {
  return newRequestOp({ requestPut: newPutRequest({ key, value, lease }) });
}

function getOf({ key }: ExportRecord): RequestOp {
  return newRequestOp({ requestRange: newRangeRequest({ key }) });
}

function hasNoLease({ key }: ExportRecord): Compare {
  return newCompare({ key, target: CompareTarget.lease, lease: 0n });
}
