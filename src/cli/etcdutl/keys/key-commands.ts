// `get`, `ls` and `du` on a file. They parse and print with the code of etcdctl's commands.

import { once } from 'node:events';
import { isEtcdError } from '../../../base/errors.js';
import type { DatabaseReader } from '../../../restore/database-reader.js';
import {
  newRangeRequest,
  newRangeResponse,
  type RangeRequest,
  type RangeResponse,
} from '../../../wire/gen/etcdserverpb.js';
import type { KeyValue } from '../../../wire/gen/mvccpb.js';
import { badArguments, ExitCode, Failure } from '../../command/failure.js';
import { argumentBytes } from '../../keys/argument-bytes.js';
import type { KeyCall } from '../../keys/key-call.js';
import { requireFormat } from '../../keys/key-text.js';
import { listedPrefixOf, printListing } from '../../keys/listing.js';
import { checkGetFormat, rangeRequestOf } from '../../keys/range-request.js';
import { printUsage, usageQueryOf } from '../../keys/usage-report.js';
import { loadPrinter } from '../../printers/formats.js';
import type { Call } from '../call.js';
import { withReader } from './key-source.js';

/** These print each key by itself. The others need the whole response in memory. */
const PAGED_FORMATS = ['simple', 'yaml'];

interface FileCall extends Call, KeyCall {
  /** The operands after the file, one character per byte. */
  readonly keys: readonly string[];
}

export async function get(given: Call): Promise<void> {
  const call = fileCallOf(given);
  const { flags, out, errors } = call;
  if (call.keys.length === 0)
    throw badArguments('get needs a snapshot or a data directory, and then a key');
  if (call.keys.length > 2)
    throw badArguments('get takes one key, or the start and the end of one range');
  const request = rangeRequestOf(call.keys, flags);
  if (request.key === '') throw badArguments('the key is empty; to get all keys, add --prefix');
  const printer = await loadPrinter(flags.text('write-out'), 'get');
  checkGetFormat(flags);
  const shown = { valuesOnly: flags.boolean('print-value-only'), keysOnly: request.keysOnly };
  const print = async (response: RangeResponse): Promise<void> => {
    printer.get?.({ response, ...shown }, { out, errors, hex: flags.boolean('hex') });
    out.flush();
    await outputDrained();
  };
  await withReader(call, async (reader) => {
    const response = PAGED_FORMATS.includes(flags.text('write-out'))
      ? await readPages(reader, request, (kvs) => print(newRangeResponse({ kvs })))
      : await readWhole(reader, request);
    await print(response);
    if (response.count === 0 && request.rangeEnd === '') call.warn(absenceText(reader, request));
  });
}

export async function ls(given: Call): Promise<void> {
  const call = fileCallOf(given);
  const prefix = listedPrefixOf(call.keys);
  requireFormat(call.flags, ['simple', 'json']);
  await withReader(call, (reader) =>
    printListing(
      call,
      (request) => outputDrained().then(() => readWhole(reader, newRangeRequest(request))),
      prefix,
    ),
  );
}

export async function du(given: Call): Promise<void> {
  const call = fileCallOf(given);
  const query = usageQueryOf(call.keys, call.flags);
  requireFormat(call.flags, ['simple', 'json']);
  await withReader(call, async (reader) =>
    printUsage(call, { ...(await reader.usage(query)), hasHistory: true }),
  );
}

function fileCallOf(call: Call): FileCall {
  const source = call.flags.isGiven('data-dir') ? [call.flags.text('data-dir')] : [];
  const operands = [...source, ...call.operands];
  if (source.length > 0 && source[0] === call.operands[0])
    throw badArguments('give the data directory as the first argument or as --data-dir, not both');
  if (!operands[0])
    throw badArguments(
      `${call.command.name} needs a snapshot or a data directory as its first argument`,
    );
  const warn = (line: string): void => {
    call.errors.line(line);
    call.errors.flush();
  };
  return { ...call, operands, warn, keys: argumentBytes(call.operands).slice(1 - source.length) };
}

/** Node.js queues without a limit what a pipe does not accept. */
async function outputDrained(): Promise<void> {
  if (process.stdout.writableNeedDrain) await once(process.stdout, 'drain');
}

async function readPages(
  reader: DatabaseReader,
  request: RangeRequest,
  onPage: (kvs: KeyValue[]) => Promise<void> | void,
): Promise<RangeResponse> {
  const response = await reader.range(request, onPage);
  if (!isEtcdError(response)) return response;
  const { first, last } = reader.revisions;
  const problem = response.message.replace('etcdserver: ', '');
  throw new Failure(ExitCode.error, `${problem}; the file has revisions ${first} to ${last}`);
}

async function readWhole(reader: DatabaseReader, request: RangeRequest): Promise<RangeResponse> {
  const pages: KeyValue[][] = [];
  const response = await readPages(reader, request, (kvs) => void pages.push(kvs));
  return { ...response, kvs: pages.flat() };
}

function absenceText(reader: DatabaseReader, request: RangeRequest): string {
  const { first, last } = reader.revisions;
  const revision = request.revision || last;
  const deletion = reader.deletionOf(request.key, revision);
  if (deletion === undefined)
    return `the key does not exist at revision ${revision}; etcdutl ls lists the keys`;
  const advice =
    deletion > first
      ? `to get its last value, use --rev ${deletion - 1}`
      : 'its values have been compacted, so use an older snapshot';
  return `the key was deleted at revision ${deletion}; ${advice}`;
}
