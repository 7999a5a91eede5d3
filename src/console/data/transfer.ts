// Export and import in the file format of `etcdctl export`, and snapshots.

import { batches, exceedsLimit, writeInHalves } from '../../client/admin/batches.js';
import { type ExportRecord, exportLines } from '../../client/admin/export-lines.js';
import { ExportParser } from '../../client/admin/export-parser.js';
import { newPutRequest, newRequestOp } from '../../wire/gen/etcdserverpb.js';
import { kvMethods } from '../../wire/gen/methods.js';
import { latin1Of } from '../../format/byte-text.js';
import { fromBase64 } from '../format/bytes.js';
import { countText, sizeText } from '../format/quantities.js';
import { hexOf } from './cluster.js';
import { explain, type Gateway } from './gateway.js';
import { grantLease, readLease, secondsLeft } from './leases.js';
import { rangeOfPrefix, type Store } from './store.js';

/** Long work that reports its progress and can be canceled. */
export interface Task {
  readonly signal: AbortSignal;
  readonly report: (progress: string) => void;
}

export interface PlannedChange {
  readonly action: 'create' | 'update' | 'delete';
  readonly key: string;
  readonly before?: Uint8Array;
  readonly after?: Uint8Array;
}

const BATCH = { keys: 100, bytes: 524_288 };
const BLOB_BYTES = 4_194_304;

export async function exportKeys(
  store: Store,
  prefix: string,
  at: number | undefined,
  { signal, report }: Task,
): Promise<{ file: Blob; count: number; revision: number }> {
  const range = { ...rangeOfPrefix(prefix), signal };
  const { count, revision: current } = await store.range({
    ...range,
    at,
    limit: 1,
    keysOnly: true,
  });
  const revision = at ?? current;
  async function* records(): AsyncGenerator<ExportRecord[]> {
    const leases = new Map<string | undefined, ExportRecord['lease']>();
    for await (const page of store.scan({ ...range, at: revision })) {
      report(`Exported ${countText(count - page.count)} of ${countText(count)} keys`);
      for (const { key, value, lease: id } of page.keyValues) {
        if (id !== undefined && !leases.has(id)) {
          if (store.isStale)
            throw new Error(
              'Keys with a lease cannot be exported without a leader. Download a snapshot on the Cluster page instead.',
            );
          const lease = await readLease(store.gateway, id, signal);
          leases.set(id, { id: hexOf(id), ttl: Math.max(1, lease ? secondsLeft(lease) : 0) });
        }
        yield [{ key, value, lease: leases.get(id) }];
      }
    }
  }
  return { file: await collect(exportLines(revision, records())), count, revision };
}

export async function readSnapshot(gateway: Gateway, { signal, report }: Task): Promise<Blob> {
  async function* chunks(): AsyncGenerator<Uint8Array<ArrayBuffer>> {
    let received = 0;
    const stream = gateway.client.stream<Record<string, string>>(
      'maintenance/snapshot',
      {},
      { signal },
    );
    for await (const message of stream) {
      const bytes = fromBase64(message.blob);
      received += bytes.length;
      report(
        `Received ${sizeText(received)} of ${sizeText(received + Number(message.remaining_bytes ?? 0))}`,
      );
      yield bytes;
    }
  }
  const file = await collect(chunks());
  // Whole pages, then a SHA-256 digest.
  if (file.size % 512 !== 32) throw new Error('The snapshot is truncated. Download it again.');
  return file;
}

/** Builds the file from small blobs, which the browser can move to disk. */
async function collect(parts: AsyncIterable<string | Uint8Array<ArrayBuffer>>): Promise<Blob> {
  const blobs: Blob[] = [];
  const pending: BlobPart[] = [];
  let pendingBytes = 0;
  for await (const part of parts) {
    pending.push(part);
    pendingBytes += part.length;
    if (pendingBytes < BLOB_BYTES) continue;
    blobs.push(new Blob(pending.splice(0)));
    pendingBytes = 0;
  }
  return new Blob([...blobs, ...pending], { type: 'application/octet-stream' });
}

export async function parseExportFile(
  file: Blob,
  { signal, report }: Task,
): Promise<ExportRecord[]> {
  const read = async (start: number, length: number): Promise<Uint8Array> =>
    new Uint8Array(await file.slice(start, start + length).arrayBuffer());
  const encoding = { '\xff\xfe': 'utf-16le', '\xfe\xff': 'utf-16be' }[latin1Of(await read(0, 2))];
  const decoder = encoding === undefined ? undefined : new TextDecoder(encoding, { fatal: true });
  const parser = new ExportParser((message) => new Error(`Invalid file: ${message}`));
  parser.isUtf16 = decoder !== undefined;
  for (let start = 0; start < file.size; start += BATCH.bytes) {
    signal.throwIfAborted();
    report(`Read ${sizeText(start)} of ${sizeText(file.size)}`);
    const bytes = await read(start, BATCH.bytes);
    parser.write(decoder?.decode(bytes, { stream: true }) ?? latin1Of(bytes));
  }
  parser.write(`${decoder?.decode() ?? ''}\n`);
  return parser.end();
}

/** Leaves out the keys that already have the imported value and involve no lease. */
export async function planImport(
  store: Store,
  records: readonly ExportRecord[],
  { signal, report }: Task,
): Promise<(PlannedChange & ExportRecord)[]> {
  const changes: (PlannedChange & ExportRecord)[] = [];
  let done = 0;
  for (const batch of batches(records, BATCH, sizeOf)) {
    report(`Compared ${countText(done)} of ${countText(records.length)} keys`);
    const found = await store.ranges(
      batch.map(({ key }) => ({ from: key })),
      { at: undefined, signal },
    );
    for (const [i, record] of batch.entries()) {
      const current = found[i].keyValues.at(0);
      const isEqual = current && latin1Of(current.value) === latin1Of(record.value);
      if (isEqual && !current.lease && !record.lease) continue;
      changes.push({
        ...record,
        action: current ? 'update' : 'create',
        before: current?.value,
        after: record.value,
      });
    }
    done += batch.length;
  }
  return changes;
}

export async function importKeys(
  gateway: Gateway,
  records: readonly ExportRecord[],
  { signal, report }: Task,
): Promise<void> {
  const byLease = new Map<string | undefined, ExportRecord[]>([[undefined, []]]);
  for (const record of records) {
    const group = byLease.get(record.lease?.id) ?? [];
    group.push(record);
    byLease.set(record.lease?.id, group);
  }
  let done = 0;
  const progress = (): string => `${countText(done)} of ${countText(records.length)} keys`;
  const tryWrite = async (batch: readonly ExportRecord[], lease?: string): Promise<boolean> => {
    report(`Imported ${progress()}`);
    const success = batch.map(({ key, value }) =>
      newRequestOp({ requestPut: newPutRequest({ key, value, lease: BigInt(lease ?? 0) }) }),
    );
    try {
      await gateway.client.once(kvMethods.txn, { success }, signal);
      done += batch.length;
      return true;
    } catch (error) {
      if (batch.length === 1 || !exceedsLimit(error)) throw error;
      return false;
    }
  };
  try {
    // A lease is granted just before its keys are written, so that it does not expire first.
    for (const group of byLease.values()) {
      const ttl = group[0]?.lease?.ttl;
      const lease = ttl === undefined ? undefined : await grantLease(gateway, ttl);
      for (const batch of batches(group, BATCH, sizeOf))
        await writeInHalves(batch, (part) => tryWrite(part, lease));
    }
  } catch (error) {
    throw new Error(
      `Stopped after at least ${progress()}; it is safe to repeat the import. ${explain(error)}`,
    );
  }
}

function sizeOf({ key, value }: ExportRecord): number {
  return key.length + value.length;
}
