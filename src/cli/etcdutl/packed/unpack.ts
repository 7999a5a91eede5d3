// Unpacks a gzip or zip file as a stream, and verifies its CRC-32.

import { pipeline, Readable, type Transform } from 'node:stream';
import { crc32, createGunzip, createInflateRaw, type ZlibOptions } from 'node:zlib';
import type { DiskFile } from '../../../host/host.js';
import { BackupError } from '../../../host/object-store.js';
import { packingOf, unpackAdvice } from './packing.js';
import { portableCrc32 } from './portable-crc32.js';
import { onlyZipEntry } from './zip-entry.js';

const CHUNK_BYTES = 262_144;

export interface Unpacking {
  readonly from: DiskFile;
  /** Empty. */
  readonly to: DiskFile;
  readonly packing: string;
  readonly onRead: (bytes: number, ofBytes: number) => void;
}

type Chunks = Iterable<Buffer> | AsyncIterable<Buffer>;

/** Throws BackupError, also for any other packing, or DiskError. */
export async function unpack(job: Unpacking): Promise<void> {
  try {
    if (job.packing === 'gzip') await gunzip(job);
    else if (job.packing === 'zip') await unzip(job);
    else throw new BackupError(unpackAdvice(job.packing));
  } catch (error) {
    const isOfZlib = error instanceof Error && 'code' in error && /^Z_/.test(String(error.code));
    throw isOfZlib ? damaged(job, error.message) : error;
  }
  if (job.to.sizeBytes() === 0) throw new BackupError(`the ${job.packing} file has no data`);
  const inner = packingOf(job.to);
  if (inner !== undefined) throw new BackupError(unpackAdvice(`${inner} and ${job.packing}`));
}

async function gunzip(job: Unpacking): Promise<void> {
  const packed = read(job, { startBytes: 0, endBytes: job.from.sizeBytes() });
  await write(job, inflate(packed, createGunzip));
}

async function unzip(job: Unpacking): Promise<void> {
  const entry = onlyZipEntry(job.from);
  const packed = read(job, entry);
  const crc = await write(job, entry.isDeflated ? inflate(packed, createInflateRaw) : packed);
  if (crc !== entry.crc) throw damaged(job, 'incorrect data check');
}

function inflate(packed: Chunks, create: (options: ZlibOptions) => Transform): Chunks {
  // The reader of the result receives the errors. The callback also reports padding after the data.
  const input = Readable.from(packed, { objectMode: false });
  return pipeline(input, create({ chunkSize: CHUNK_BYTES }), () => undefined);
}

function* read(
  { from, onRead }: Unpacking,
  range: { readonly startBytes: number; readonly endBytes: number },
): Generator<Buffer> {
  const endBytes = Math.min(range.endBytes, from.sizeBytes());
  for (let at = range.startBytes; at < endBytes; at += CHUNK_BYTES) {
    const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, endBytes - at));
    yield chunk.subarray(0, from.readAt(chunk, at));
    onRead(at + chunk.length, endBytes);
  }
}

/** Returns the CRC-32. */
async function write({ to }: Unpacking, chunks: Chunks): Promise<number> {
  let sizeBytes = 0;
  let crc = 0;
  for await (const chunk of chunks) {
    to.writeNow(chunk, sizeBytes);
    sizeBytes += chunk.length;
    crc = (crc32 ?? portableCrc32)(chunk, crc);
  }
  return crc;
}

function damaged({ packing }: Unpacking, reason: string): BackupError {
  return new BackupError(`the ${packing} file is truncated or damaged: ${reason}`);
}
