// `snapshot save`: one member's database as a file, whole or not at all.
//
// It arrives beside its name, is checked against the SHA-256 that the server sends behind it,
// synced, and only then renamed. Without --command-timeout it may take as long as it takes, and the
// next save under the same name may begin meanwhile. That one then has the temporary name for
// itself, and the slower one gives up: in one file they would write over each other.

import { createHash } from 'node:crypto';
import { type FileHandle, open, rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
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
import { type Invocation, UNLIMITED } from '../../invocation.js';

const CHECKSUM_BYTES = 32;
/** The database ends at a page; what is left behind whole sectors is the checksum. */
const SECTOR_BYTES = 512;
const PRIVATE_FILE = 0o600;

export async function save(call: Invocation): Promise<void> {
  const path = onlyOperand(call, 'snapshot save expects one argument <filename>');
  const client = await call.connect(undefined);
  const endpoints = await call.endpoints();
  if (endpoints.length !== 1) {
    const words = `not multiple [${endpoints.join(' ')}]`;
    throw interrupted(`snapshot must be requested to one selected node, ${words}`);
  }
  const partPath = `${path}.part`;
  const file = await create(partPath).catch((error: NodeJS.ErrnoException) => {
    throw interrupted(`could not open ${partPath} (open ${partPath}: ${reasonOf(error)})`);
  });
  const log = zapLogger(
    'info',
    () => nodeClock.wallUs(),
    (line) => call.warn(line.trimEnd()),
  );
  const startedMs = performance.now();
  let version: string;
  try {
    log.info('created temporary db file', { path: partPath });
    log.info('fetching snapshot', { endpoint: endpoints[0] });
    const fetched = await fetchInto(file, client, limitOf(call));
    version = fetched.version;
    log.info('fetched snapshot', {
      endpoint: endpoints[0],
      size: sizeText(fetched.sizeBytes),
      took: durationText((performance.now() - startedMs) * 1000),
      'etcd-version': version,
    });
    if (!(await hasName(file, partPath))) {
      throw interrupted(`another snapshot save to ${path} started during this one`);
    }
    await publish(partPath, path);
    log.info('saved', { path });
  } finally {
    if (await hasName(file, partPath)) await rm(partPath, { force: true });
    await file.close();
  }
  call.say(`Snapshot saved at ${path}`);
  if (version !== '') call.say(`Server version ${version}`);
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

function limitOf(call: Invocation): { readonly timeoutMs: number } {
  return call.flags.isGiven('command-timeout') ? call.limit : UNLIMITED;
}

interface Fetched {
  readonly sizeBytes: number;
  /** Of the storage; servers before 3.6 do not tell. */
  readonly version: string;
}

async function fetchInto(
  file: FileHandle,
  client: Client,
  limit: { readonly timeoutMs: number },
): Promise<Fetched> {
  const hash = createHash('sha256');
  let sizeBytes = 0;
  let version = '';
  /** What may be the checksum, and so is no part of what it was made of. */
  let tail = Buffer.alloc(0);
  const progress = new Progress('fetching snapshot');
  try {
    for await (const part of client.rpc.maintenance.snapshot({}, limit)) {
      version ||= part.version;
      sizeBytes += part.blob.length;
      await file.writeFile(part.blob);
      const seen = Buffer.concat([tail, part.blob]);
      const end = Math.max(0, seen.length - CHECKSUM_BYTES);
      hash.update(seen.subarray(0, end));
      tail = Buffer.from(seen.subarray(end));
      progress.report(sizeBytes, sizeBytes + part.remainingBytes);
    }
    await file.sync();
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
