// `import`: checks an export file against the cluster, and then writes its keys.

import { createReadStream } from 'node:fs';
import {
  type ImportTarget,
  leaseVerdict,
  rehearseImport,
  writeImport,
} from '../../../../client/admin/import.js';
import { hasReason } from '../../../../client/calls/etcd-error.js';
import { tooLargeError } from '../../../../transfer/batch-writer.js';
import type { Remote } from '../../../../transfer/remote.js';
import { quoteKey, TransferError } from '../../../../transfer/transfer-error.js';
import { ExitCode, Failure } from '../../../command/failure.js';
import { keyCountText } from '../../../command/key-count.js';
import { Progress } from '../../../command/progress.js';
import type { Invocation } from '../../invocation.js';
import { type ExportRecord, parseExport } from '../../transfer/export-format.js';
import { remoteOf } from '../remotes.js';
import { orphanObjection } from '../tenant-keys.js';
import { failureOf, pathOf, STANDARD_STREAM } from './export.js';
import { type LeaseChoice, leaseChoiceOf, leaseObjection } from './lease-choice.js';

/** With Node's 64 KiB, the trips to the thread pool are a large part of an import. */
const READ_BYTES = 1_048_576;

export async function importKeys(call: Invocation): Promise<void> {
  const path = pathOf(call);
  const choice = leaseChoiceOf(call);
  const remote = remoteOf(call, 'import', await call.connect(undefined));
  const progress = new Progress('importing');
  let outcome = 'nothing was imported';
  try {
    const input =
      path === STANDARD_STREAM
        ? call.surroundings.input.chunks()
        : createReadStream(path, { highWaterMark: READ_BYTES });
    const all = await parseExport(withProgress(input, progress));
    const objection = await orphanObjection(call, remote.client, all);
    if (objection !== undefined) throw new Failure(ExitCode.error, objection);
    const checking = importTarget(remote, (done) =>
      progress.tell(`checked ${done} of ${all.length} keys`),
    );
    const records = await selectRecords(checking, all, choice);
    const kept = all.length - records.length;
    const rest = kept > 0 ? `, and skipped ${keyCountText(kept)} with leases` : '';
    if (call.flags.boolean('dry-run'))
      outcome = `checked ${keyCountText(all.length)}${rest}; ${outcome}`;
    else {
      const writing = importTarget(remote, (done) => {
        progress.tell(`${done} of ${records.length} keys`);
        outcome = `at least ${done} of ${records.length} keys were imported, and it is safe to repeat the import`;
      });
      await writeImport(writing, records, { includesLeased: choice === 'include' });
      outcome = `imported ${keyCountText(records.length)}${rest}`;
    }
  } catch (error) {
    throw failureOf(error, path, outcome);
  } finally {
    progress.end();
  }
  call.say(outcome);
}

export function importTarget(remote: Remote, onProgress: (keys: number) => void): ImportTarget {
  const { lease } = remote.client.rpc;
  return {
    txn: (request) => remote.txn(request),
    grantLease: async (ttl) => (await remote.retry((limit) => lease.leaseGrant({ ttl }, limit))).id,
    onProgress,
    tooLarge: tooLargeError,
    newlyLeased: ({ key }) =>
      new TransferError(`key ${quoteKey(key)} got a lease during the import`),
  };
}

/** Rehearses the import, and returns the records to write. */
async function selectRecords(
  target: ImportTarget,
  records: readonly ExportRecord[],
  choice: LeaseChoice,
): Promise<readonly ExportRecord[]> {
  if (choice === 'include') return rehearseImport(target, records).then(() => records);
  const free: ExportRecord[] = [];
  const leased: ExportRecord[] = [];
  await rehearseImport(target, records, (record, current) => {
    const verdict = leaseVerdict(record, current);
    // Without its owner, a lock that is created again would block its waiters for a TTL.
    const isSkipped = choice === 'skip' && record.lease !== undefined;
    if (verdict === 'free' && !isSkipped) free.push(record);
    if (verdict === 'leased') leased.push(record);
  }).catch(async (error) => {
    if (!hasReason(error, 'permissionDenied')) throw error;
    // This fails too unless only the reads were denied.
    await rehearseImport(target, records);
    throw new TransferError(
      'permission denied to read the keys, which shows whether they are on live leases; add --include-leased to overwrite them regardless',
    );
  });
  if (leased.length === 0 || choice === 'skip') return free;
  const example = `the first is ${quoteKey(leased[0].key)}`;
  throw new TransferError(`${leaseObjection(leased.length)}; ${example}`);
}

async function* withProgress(
  chunks: AsyncIterable<Uint8Array>,
  progress: Progress,
): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    progress.tell(`read ${bytes} bytes`);
    yield chunk;
  }
}
