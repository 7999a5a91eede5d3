// `snapshot save`: one member's database as a file, whole or not at all.
//
// It arrives beside its name, is checked against the SHA-256 that the server sends behind it,
// synced, and only then renamed. Without --command-timeout it may take as long as it takes, and the
// next save under the same name may begin meanwhile. That one then has the temporary name for
// itself, and the slower one gives up: in one file they would write over each other.
// A pipe or a device gets the bytes as they arrive, and the exit code says whether they are complete.

import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { constants, type FileHandle, open, rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Logger } from '../../../../base/log.js';
import type { Client } from '../../../../client/client.js';
import { EtcdError } from '../../../../client/client.js';
import { syncDirectoryNow } from '../../../../host/node/directory-sync.js';
import { nodeClock } from '../../../../host/node/node-clock.js';
import { zapLogger } from '../../../log/zap-log.js';
import { explain } from '../../explain.js';
import { ExitCode, Failure, onlyOperand } from '../../../command/failure.js';
import { durationText, sizeText } from '../../../../base/quantities.js';
import { systemWords } from '../../../command/go-text.js';
import { Progress } from '../../../command/progress.js';
import type { Invocation } from '../../invocation.js';
import { chooseSource } from './snapshot-source.js';
import { targetOf } from './snapshot-target.js';

const CHECKSUM_BYTES = 32;
/** The database ends at a page; what is left behind whole sectors is the checksum. */
const SECTOR_BYTES = 512;
const PRIVATE_FILE = 0o600;

type Write = (bytes: Uint8Array) => Promise<void> | void;
/** Returns the storage version. */
type Fetch = (write: Write) => Promise<string>;

export async function save(call: Invocation): Promise<void> {
  const operand = onlyOperand(call, 'snapshot save expects one argument <filename>');
  const target = await targetOf(operand);
  const { client, endpoint } = await chooseSource(call);
  const log = zapLogger(
    'info',
    () => nodeClock.wallUs(),
    (line) => call.warn(line.trimEnd()),
  );
  const fetch: Fetch = async (write) => {
    const startedMs = performance.now();
    log.info('fetching snapshot', { endpoint });
    const { sizeBytes, version } = await fetchInto(write, client, call.givenLimit);
    log.info('fetched snapshot', {
      endpoint,
      size: sizeText(sizeBytes),
      took: durationText((performance.now() - startedMs) * 1000),
      'etcd-version': version,
    });
    return version;
  };
  if (target.kind === 'stdout') return void (await fetch(writeToStdout));
  const version = await (target.kind === 'file'
    ? saveFile(target.path, fetch, log)
    : saveStream(target.path, fetch));
  log.info('saved', { path: target.path });
  call.say(`Snapshot saved at ${operand}`);
  if (version !== '') call.say(`Server version ${version}`);
}

/** The handler of the stream's `error` event reports a failure. */
function writeToStdout(bytes: Uint8Array): Promise<void> {
  return new Promise((resolve) => process.stdout.write(bytes, (error) => error || resolve()));
}

async function saveStream(path: string, fetch: Fetch): Promise<string> {
  const file = await open(path, constants.O_WRONLY).catch(cannotOpen(path));
  try {
    const version = await fetch((bytes) => file.writeFile(bytes));
    if ((await file.stat()).isBlockDevice()) await file.sync().catch(cannotWrite);
    return version;
  } finally {
    await file.close();
  }
}

async function saveFile(path: string, fetch: Fetch, log: Logger): Promise<string> {
  const partPath = `${path}.part`;
  const file = await create(partPath).catch(cannotOpen(partPath));
  try {
    log.info('created temporary db file', { path: partPath });
    // A trip to the thread pool for each part would cost more than its write.
    const version = await fetch((bytes) => writeFileSync(file.fd, bytes));
    await file.sync().catch(cannotWrite);
    if (!(await hasName(file, partPath))) {
      throw interrupted(`another snapshot save to ${path} started during this one`);
    }
    await publish(partPath, path);
    return version;
  } finally {
    if (await hasName(file, partPath)) await rm(partPath, { force: true });
    await file.close();
  }
}

function cannotOpen(path: string): (error: NodeJS.ErrnoException) => never {
  return (error) => {
    throw interrupted(`could not open ${path} (open ${path}: ${reasonOf(error)})`);
  };
}

function cannotWrite(error: unknown): never {
  throw interrupted(writeComplaint(error));
}

/** What a save before has left under the name, or writes still, is another file. */
async function create(path: string): Promise<FileHandle> {
  await rm(path, { force: true });
  return open(path, 'wx', PRIVATE_FILE);
}

async function hasName(file: FileHandle, path: string): Promise<boolean> {
  // File IDs on Windows need all 64 bits.
  const own = await file.stat({ bigint: true });
  const there = await stat(path, { bigint: true }).catch(() => undefined);
  return there?.ino === own.ino;
}

/** Also the name is durable: a backup that is told of must outlive a power failure. */
async function publish(partPath: string, path: string): Promise<void> {
  try {
    await rename(partPath, path);
    syncDirectoryNow(dirname(path));
  } catch (error) {
    const reason = reasonOf(error as NodeJS.ErrnoException);
    throw interrupted(`could not rename ${partPath} to ${path} (${reason})`);
  }
}

interface Fetched {
  readonly sizeBytes: number;
  /** Of the storage; servers before 3.6 do not tell. */
  readonly version: string;
}

async function fetchInto(
  write: Write,
  client: Client,
  limit: { readonly timeoutMs: number },
): Promise<Fetched> {
  const hash = createHash('sha256');
  let sizeBytes = 0;
  let version = '';
  /** What may be the checksum, and so is no part of what it was made of. */
  let tail: Uint8Array = Buffer.alloc(0);
  const progress = new Progress('fetching snapshot');
  try {
    for await (const part of client.rpc.maintenance.snapshot({}, limit)) {
      version ||= part.version;
      sizeBytes += part.blob.length;
      await write(part.blob);
      const isLong = part.blob.length >= CHECKSUM_BYTES;
      if (isLong) hash.update(tail);
      const seen = isLong ? part.blob : Buffer.concat([tail, part.blob]);
      hash.update(seen.subarray(0, -CHECKSUM_BYTES));
      tail = seen.subarray(-CHECKSUM_BYTES);
      progress.report(sizeBytes, sizeBytes + part.remainingBytes);
    }
  } catch (error) {
    throw interrupted(error instanceof EtcdError ? explain(error) : writeComplaint(error));
  } finally {
    progress.end();
  }
  if (sizeBytes % SECTOR_BYTES !== CHECKSUM_BYTES) {
    throw interrupted(`sha256 checksum not found [bytes: ${sizeBytes}]`);
  }
  if (!hash.digest().equals(tail)) {
    throw interrupted(`the snapshot does not match its sha256 checksum [bytes: ${sizeBytes}]`);
  }
  return { sizeBytes, version };
}

function writeComplaint(error: unknown): string {
  return `could not write snapshot: ${error instanceof Error ? error.message : String(error)}`;
}

function reasonOf(error: NodeJS.ErrnoException): string {
  return systemWords(error.code, error.message);
}

function interrupted(message: string): Failure {
  return new Failure(ExitCode.interrupted, message);
}
