// `export`: keys and values as JSON Lines.

import { createWriteStream, realpathSync, renameSync, rmSync, statSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { EtcdError } from '../../../../client/client.js';
import { badArguments, ExitCode, Failure } from '../../../command/failure.js';
import { keyCountText } from '../../../command/key-count.js';
import { bytesOf, quote, systemWords } from '../../../command/go-text.js';
import { Progress } from '../../../command/progress.js';
import { explain } from '../../explain.js';
import type { Invocation } from '../../invocation.js';
import { prefixRange } from '../../../keys/key-range.js';
import { type ExportRecord, exportLines } from '../../transfer/export-format.js';
import { scanKeys } from '../../../../transfer/key-scan.js';
import { TransferError } from '../../../../transfer/transfer-error.js';
import { remoteOf } from '../remotes.js';

export const STANDARD_STREAM = '-';
/** Keys and values are written together once they have this size. */
const WRITE_BYTES = 65_536;

export async function exportKeys(call: Invocation): Promise<void> {
  const path = pathOf(call);
  const remote = remoteOf(call, 'export', await call.connect(undefined));
  const range = {
    ...prefixRange(bytesOf(call.flags.text('prefix'))),
    revision: call.flags.integer('rev'),
  };
  const { header, count } = await remote.client.rpc.kv.range(
    { ...range, countOnly: true },
    call.limit,
  );
  range.revision ||= header?.revision ?? 0;
  const progress = new Progress('exporting');
  async function* records(): AsyncGenerator<ExportRecord[]> {
    const ttls = new Map<bigint, number>();
    let page: ExportRecord[] = [];
    let pageBytes = 0;
    let done = 0;
    for await (const { key, value, lease: id } of scanKeys(remote.range, range)) {
      if (id !== 0n && !ttls.has(id)) {
        const { ttl } = await remote.retry((limit) =>
          remote.client.rpc.lease.leaseTimeToLive({ id }, limit),
        );
        ttls.set(id, Math.max(1, ttl));
      }
      const ttl = ttls.get(id);
      page.push(
        ttl === undefined ? { key, value } : { key, value, lease: { id: id.toString(16), ttl } },
      );
      pageBytes += key.length + value.length;
      if (pageBytes < WRITE_BYTES) continue;
      done += page.length;
      progress.tell(`${done} of ${count} keys`);
      yield page;
      page = [];
      pageBytes = 0;
    }
    yield page;
  }
  const hint = path.endsWith('/') ? '; the argument is a file, and --prefix chooses the keys' : '';
  try {
    await writeLines(path, exportLines(range.revision, records()));
  } catch (error) {
    throw failureOf(error, path, `the export did not complete${hint}`);
  } finally {
    progress.end();
  }
  const prefix = call.flags.text('prefix');
  const place = path === STANDARD_STREAM ? 'standard output' : `the file ${quote(path)}`;
  const scope =
    prefix === ''
      ? 'these are all keys; to choose some, add --prefix PREFIX'
      : `these are the keys with the prefix ${quote(prefix)}`;
  call.warn(`exported ${keyCountText(count)} at revision ${range.revision} to ${place} (${scope})`);
}

/** Replaces a regular file only once the new one is complete and durable. */
async function writeLines(path: string, lines: AsyncIterable<string>): Promise<void> {
  if (path === STANDARD_STREAM) return pipeline(lines, process.stdout, { end: false });
  const existing = statSync(path, { throwIfNoEntry: false });
  if (existing?.isFile() === false) return pipeline(lines, createWriteStream(path));
  const target = existing === undefined ? path : realpathSync(path);
  const partial = `${target}.${process.pid}.part`;
  try {
    await pipeline(lines, createWriteStream(partial, { flags: 'wx', mode: 0o600, flush: true }));
    renameSync(partial, target);
  } finally {
    rmSync(partial, { force: true });
  }
}

export function pathOf({ operands, command }: Invocation): string {
  if (operands.length > 1)
    throw badArguments(`${command.name} takes at most one argument, a file name`);
  return operands[0] ?? STANDARD_STREAM;
}

export function failureOf(error: unknown, path: string, outcome: string): unknown {
  if (error instanceof TransferError)
    return new Failure(ExitCode.error, `${error.message} (${outcome})`);
  if (error instanceof Failure) return new Failure(error.exitCode, `${error.message} (${outcome})`);
  if (error instanceof EtcdError)
    return new Failure(ExitCode.error, `${explain(error, { isExtension: true })} (${outcome})`);
  const { code, message, syscall } = error as NodeJS.ErrnoException;
  return syscall === undefined
    ? error
    : new Failure(
        ExitCode.error,
        `${syscall} file ${path}: ${systemWords(code, message)} (${outcome})`,
      );
}
