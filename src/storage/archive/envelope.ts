// Checksums or encrypts an archive object, in frames so that large objects can be streamed.
//
//   "ETCDBAK" | version | key ID (8) | salt (16) | frames of 1 MiB, each with a CRC or a GCM tag
//
// A frame is bound to the object's name, its position and whether it is the last. So a renamed,
// reordered or truncated object fails like an altered one. Each object has its own derived key.

import {
  bytesEqual,
  concatBytes,
  EMPTY_BYTES,
  u64BigEndian,
  utf8,
  writeU64BigEndian,
} from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import type { Crypto } from '../../host/host.js';
import {
  BackupError,
  type Cipher,
  type ObjectStore,
  type StoreDone,
} from '../../host/object-store.js';
import { unwrapInternalRaftRequest } from '../../wire/internal-raft-request.js';
import type { ChangeRecord } from './records.js';

export const HEADER_BYTES = 32;
export const FRAME_BYTES = 1_048_576;

const MAGIC = utf8('ETCDBAK\x01');
const NO_KEY_ID = new Uint8Array(8);
const CRC_BYTES = 4;
const TAG_BYTES = 16;

export interface Sealing {
  readonly crypto: Crypto;
  readonly cipher: Cipher;
  /** undefined: checksums only. */
  readonly key: Uint8Array | undefined;
}

function hexOf(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

export function damaged(name: string): BackupError {
  return new BackupError(`${name} is truncated or altered`, 'damaged');
}

export function notEncrypted(name: string): BackupError {
  return new BackupError(`${name} is not encrypted; omit --backup-key-file to accept it`, 'key');
}

/** Keyed, so that the names in an encrypted archive do not help to guess values. */
export function markOf({ crypto, key }: Sealing, { term, data }: ChangeRecord): string {
  const input = concatBytes([utf8('mark'), u64BigEndian(term), data]);
  return hexOf(crypto.hmacSha256(key ?? EMPTY_BYTES, input).subarray(0, 8));
}

/** Like the mark, but from the request ID alone. So it needs no key and reveals no value. */
export function tagOf(crypto: Crypto, { term, data }: ChangeRecord): string {
  const { idHigh, idLow } = unwrapInternalRaftRequest(data);
  const input = concatBytes([utf8('tag'), ...[term, idHigh, idLow].map(u64BigEndian)]);
  return hexOf(crypto.hmacSha256(EMPTY_BYTES, input).subarray(0, 8));
}

/** Part of every name, so that no upload replaces an object. */
export function newNonce(crypto: Crypto): string {
  const bytes = new Uint8Array(4);
  crypto.secureRandom(bytes);
  return hexOf(bytes);
}

export function putObject(
  { store, sealing }: { readonly store: ObjectStore; readonly sealing: Sealing },
  name: string,
  payload: Uint8Array,
  done: StoreDone,
): void {
  const chunks = new Envelope(sealing, name).seal(payload, true);
  store.create(name, payload.length).write(chunks, true, done);
}

function keyId(crypto: Crypto, key: Uint8Array | undefined): Uint8Array {
  return key === undefined ? NO_KEY_ID : crypto.hmacSha256(key, utf8('key id')).subarray(0, 8);
}

/** Selects an object's key. With keys, a plain object is rejected: it could be a forgery. */
export function keyFor(
  crypto: Crypto,
  keys: readonly Uint8Array[],
  name: string,
  header: Uint8Array,
): Uint8Array | undefined {
  if (header.length < HEADER_BYTES || !bytesEqual(header.subarray(0, 8), MAGIC))
    throw damaged(name);
  const id = header.subarray(8, 16);
  if (bytesEqual(id, NO_KEY_ID)) {
    if (keys.length === 0) return undefined;
    throw notEncrypted(name);
  }
  const key = keys.find((each) => bytesEqual(keyId(crypto, each), id));
  if (key !== undefined) return key;
  const advice =
    keys.length === 0 ? 'pass --backup-key-file' : 'the key file does not have that key';
  throw new BackupError(`${name} is encrypted with key ${hexOf(id)}; ${advice}`, 'key');
}

/** Writes or reads the frames of one object, in order. */
export class Envelope {
  /** The stored size of every frame except the last. */
  readonly frameBytes: number;
  private readonly name: string;
  private readonly header: Uint8Array;
  private readonly cipher: Cipher;
  private readonly key: Uint8Array | undefined;
  private readonly seed: number;
  private frames = 0;

  constructor(sealing: Sealing, name: string, header: Uint8Array = newHeader(sealing)) {
    const context = concatBytes([header, utf8(name)]);
    this.name = name;
    this.header = header;
    this.cipher = sealing.cipher;
    this.key = sealing.key && sealing.crypto.hmacSha256(sealing.key, context);
    this.seed = crc32c(0, context);
    this.frameBytes = FRAME_BYTES + (this.key === undefined ? CRC_BYTES : TAG_BYTES);
  }

  /** `payload` is not empty, and is a multiple of FRAME_BYTES unless it is the last. */
  seal(payload: Uint8Array, isLast: boolean): Uint8Array[] {
    const chunks = this.frames === 0 ? [this.header] : [];
    for (let at = 0; at < payload.length; at += FRAME_BYTES) {
      const plain = payload.subarray(at, at + FRAME_BYTES);
      const nonce = this.nextNonce(isLast && at + FRAME_BYTES >= payload.length);
      if (this.key === undefined) chunks.push(plain, this.checksum(nonce, plain));
      else chunks.push(...this.cipher.encrypt(this.key, nonce, plain));
    }
    return chunks;
  }

  /** Throws BackupError. */
  open(frame: Uint8Array, isLast: boolean): Uint8Array {
    const nonce = this.nextNonce(isLast);
    if (this.key === undefined) {
      const plain = frame.subarray(0, -CRC_BYTES);
      if (bytesEqual(this.checksum(nonce, plain), frame.subarray(-CRC_BYTES))) return plain;
    } else {
      const plain = this.cipher.decrypt(this.key, nonce, frame);
      if (plain !== undefined) return plain;
    }
    throw damaged(this.name);
  }

  private nextNonce(isLast: boolean): Uint8Array {
    const nonce = new Uint8Array(12);
    writeU64BigEndian(nonce, 0, this.frames++);
    nonce[11] = isLast ? 1 : 0;
    return nonce;
  }

  private checksum(nonce: Uint8Array, plain: Uint8Array): Uint8Array {
    return u64BigEndian(crc32c(crc32c(this.seed, nonce), plain)).subarray(-CRC_BYTES);
  }
}

function newHeader({ crypto, key }: Sealing): Uint8Array {
  const salt = new Uint8Array(16);
  crypto.secureRandom(salt);
  return concatBytes([MAGIC, keyId(crypto, key), salt]);
}
