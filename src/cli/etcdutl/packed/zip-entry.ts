// Locates the only file of a zip archive. k3s writes one deflated file with Go's archive/zip, which leaves
// the sizes out of the local header, and uses ZIP64 from 4 GiB.
// Source: k3s pkg/etcd/snapshot.go.

import type { DiskFile } from '../../../host/host.js';
import { BackupError } from '../../../host/object-store.js';

export interface ZipEntry {
  readonly startBytes: number;
  readonly endBytes: number;
  readonly isDeflated: boolean;
  /** Of the unpacked bytes. */
  readonly crc: number;
}

interface ZipRecord {
  readonly signature: string;
  /** Without the fields of variable length. */
  readonly sizeBytes: number;
}

const LOCAL_HEADER: ZipRecord = { signature: 'PK\x03\x04', sizeBytes: 30 };
const CENTRAL_HEADER: ZipRecord = { signature: 'PK\x01\x02', sizeBytes: 46 };
const END: ZipRecord = { signature: 'PK\x05\x06', sizeBytes: 22 };
const END_64: ZipRecord = { signature: 'PK\x06\x06', sizeBytes: 56 };
const END_64_LOCATOR: ZipRecord = { signature: 'PK\x06\x07', sizeBytes: 20 };
const COMMENT_BYTES_MAX = 0xffff;
/** The value of a 32-bit field that ZIP64 replaces. */
const IN_ZIP64 = 0xffff_ffff;
const ZIP64_EXTRA_ID = 1;
const ENCRYPTED_FLAG = 1;
const Method = { stored: 0, deflated: 8 };
/** Directories, and the metadata that macOS adds. */
const IGNORED_NAME = /\/$|^__MACOSX\/|(^|\/)\.DS_Store$/;

/** Throws BackupError. */
export function onlyZipEntry(file: DiskFile): ZipEntry {
  const [first, second] = centralHeaders(file);
  if (first === undefined) throw new BackupError('the zip archive is empty');
  if (second !== undefined) throw unsupported('has several files');
  const { header, extra } = first;
  if (header.readUInt16LE(8) & ENCRYPTED_FLAG) throw unsupported('is encrypted');
  const method = header.readUInt16LE(10);
  if (method !== Method.stored && method !== Method.deflated)
    throw unsupported(`uses compression method ${method}`);
  const wide = zip64Values(extra);
  // ZIP64 has the unpacked size first.
  const [, packedBytes, localAt] = [24, 20, 42]
    .map((offset) => header.readUInt32LE(offset))
    .map((value) => (value === IN_ZIP64 ? (wide.shift() ?? value) : value));
  const local = readRecord(file, LOCAL_HEADER, localAt);
  const startBytes = localAt + local.length + local.readUInt16LE(26) + local.readUInt16LE(28);
  return {
    startBytes,
    endBytes: startBytes + packedBytes,
    isDeflated: method === Method.deflated,
    crc: header.readUInt32LE(16),
  };
}

function* centralHeaders(file: DiskFile): Generator<{ header: Buffer; extra: Buffer }> {
  let { at, count } = centralDirectory(file);
  for (; count > 0; count--) {
    const header = readRecord(file, CENTRAL_HEADER, at);
    const name = read(file, at + header.length, header.readUInt16LE(28));
    const extra = read(file, at + header.length + name.length, header.readUInt16LE(30));
    if (!IGNORED_NAME.test(name.toString('latin1'))) yield { header, extra };
    at += header.length + name.length + extra.length + header.readUInt16LE(32);
  }
}

function centralDirectory(file: DiskFile): { at: number; count: number } {
  const tailAt = Math.max(0, file.sizeBytes() - END.sizeBytes - COMMENT_BYTES_MAX);
  const endAt = tailAt + read(file, tailAt, file.sizeBytes() - tailAt).lastIndexOf(END.signature);
  const end = readRecord(file, END, endAt);
  const at = end.readUInt32LE(16);
  if (at !== IN_ZIP64) return { at, count: end.readUInt16LE(10) };
  const locator = readRecord(file, END_64_LOCATOR, endAt - END_64_LOCATOR.sizeBytes);
  const end64 = readRecord(file, END_64, readU64(locator, 8));
  return { at: readU64(end64, 48), count: readU64(end64, 32) };
}

/** `extra` is a sequence of a 16-bit ID, a 16-bit length and data. */
function zip64Values(extra: Buffer): number[] {
  for (let at = 0; at + 4 <= extra.length; ) {
    const data = extra.subarray(at + 4, at + 4 + extra.readUInt16LE(at + 2));
    if (extra.readUInt16LE(at) === ZIP64_EXTRA_ID)
      return Array.from({ length: data.length >> 3 }, (_, index) => readU64(data, 8 * index));
    at += 4 + data.length;
  }
  return [];
}

function readRecord(file: DiskFile, { signature, sizeBytes }: ZipRecord, at: number): Buffer {
  const bytes = read(file, at, sizeBytes);
  if (bytes.indexOf(signature) !== 0) throw damaged();
  return bytes;
}

function read(file: DiskFile, at: number, sizeBytes: number): Buffer {
  if (at < 0 || at + sizeBytes > file.sizeBytes()) throw damaged();
  const bytes = Buffer.alloc(sizeBytes);
  file.readAt(bytes, at);
  return bytes;
}

function readU64(bytes: Buffer, offset: number): number {
  return Number(bytes.readBigUInt64LE(offset));
}

function damaged(): BackupError {
  return new BackupError('the zip archive is truncated or damaged');
}

function unsupported(reason: string): BackupError {
  return new BackupError(`the zip archive ${reason}, so unpack the snapshot first`);
}
