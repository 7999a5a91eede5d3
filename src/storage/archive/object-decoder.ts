// Decrypts, decompresses and checks one archive object while it is downloaded.

import { bytesEqual, concatBytes, EMPTY_BYTES } from '../../base/bytes.js';
import type { Crypto, IncrementalHash } from '../../host/host.js';
import {
  BackupError,
  type Cipher,
  type Compressor,
  type StoreDone,
} from '../../host/object-store.js';
import { BlockReader, COMPRESSED_SEGMENT_BYTES_MAX, type TakePart } from './blocks.js';
import { damaged, Envelope, HEADER_BYTES, keyFor, notEncrypted } from './envelope.js';
import { expandedBytesOf } from './names.js';

const SHA256_BYTES = 32;

export interface Keyring {
  readonly crypto: Crypto;
  readonly cipher: Cipher;
  readonly compressor: Compressor;
  readonly keys: readonly Uint8Array[];
}

/**
 * Passes on the payload, for a base without its checksum. It is valid only once `end` succeeds.
 * A method's `done` can run in the call.
 */
export class ObjectDecoder {
  /** Known after the first `push`; undefined for a plain object. */
  key: Uint8Array | undefined;
  private readonly keyring: Keyring;
  private readonly name: string;
  private readonly take: TakePart | undefined;
  private readonly isSealed: boolean;
  private readonly isOversized: boolean = false;
  private readonly blocks: BlockReader | undefined;
  /** Of a base's database. */
  private readonly sum: IncrementalHash | undefined;
  private envelope: Envelope | undefined;
  /** Stored bytes that may be the last frame. */
  private rest: Uint8Array = EMPTY_BYTES;
  /** Payload bytes that may be the checksum. */
  private tail: Uint8Array = EMPTY_BYTES;

  /** Without `take`, a segment stays compressed: its only checksums are those of the envelope. */
  constructor(keyring: Keyring, name: string, take: TakePart | undefined) {
    const isBase = /\.db(\.br)?(\.enc)?$/.test(name);
    const expandedBytes = expandedBytesOf(name);
    this.keyring = keyring;
    this.name = name;
    this.take = take;
    this.isSealed = !name.endsWith('.db');
    this.sum = isBase ? keyring.crypto.sha256() : undefined;
    if (expandedBytes === undefined || (!isBase && take === undefined)) return;
    this.isOversized = !isBase && expandedBytes > COMPRESSED_SEGMENT_BYTES_MAX;
    this.blocks = new BlockReader(keyring.compressor, name, expandedBytes, (part, next) =>
      this.emit(part, next),
    );
  }

  push(bytes: Uint8Array, done: StoreDone): void {
    if (bytes.length === 0 || this.isOversized) done(damaged(this.name));
    else if (this.isSealed) {
      const frames = orProblem(() => this.unseal(bytes));
      this.passOn(frames, done);
    } else if (this.keyring.keys.length > 0) done(notEncrypted(this.name));
    else this.emit(bytes, done);
  }

  end(done: StoreDone): void {
    const { envelope } = this;
    const frames = envelope ? orProblem(() => [envelope.open(this.rest, true)]) : [];
    this.passOn(frames, (error) =>
      done(error ?? (this.isWhole() ? undefined : damaged(this.name))),
    );
  }

  private isWhole(): boolean {
    if (this.isSealed && this.envelope === undefined) return false;
    if (this.blocks !== undefined && !this.blocks.isComplete) return false;
    return this.sum === undefined || bytesEqual(this.sum.digest(), this.tail);
  }

  /** Throws BackupError. */
  private unseal(bytes: Uint8Array): Uint8Array[] {
    if (this.envelope === undefined) {
      const { crypto, cipher, keys } = this.keyring;
      const header = bytes.slice(0, HEADER_BYTES);
      this.key = keyFor(crypto, keys, this.name, header);
      this.envelope = new Envelope({ crypto, cipher, key: this.key }, this.name, header);
      this.rest = bytes.subarray(HEADER_BYTES);
    } else this.rest = concatBytes([this.rest, bytes]);
    const { frameBytes } = this.envelope;
    const frames: Uint8Array[] = [];
    for (; this.rest.length > frameBytes; this.rest = this.rest.subarray(frameBytes)) {
      frames.push(this.envelope.open(this.rest.subarray(0, frameBytes), false));
    }
    return frames;
  }

  private passOn(frames: readonly Uint8Array[] | BackupError, done: StoreDone): void {
    if (frames instanceof BackupError) done(frames);
    else if (frames.length === 0) done(undefined);
    else {
      const next: StoreDone = (error) => this.passOn(error ?? frames.slice(1), done);
      if (this.blocks === undefined) this.emit(frames[0], next);
      else this.blocks.push(frames[0], next);
    }
  }

  private emit(part: Uint8Array, next: StoreDone): void {
    let body = part;
    if (this.sum !== undefined) {
      const bytes = concatBytes([this.tail, part]);
      body = bytes.subarray(0, -SHA256_BYTES);
      this.tail = bytes.subarray(-SHA256_BYTES);
      this.sum.update(body);
    }
    if (body.length === 0 || this.take === undefined) next(undefined);
    else this.take(body, next);
  }
}

/** Returns a BackupError that `decode` throws. */
export function orProblem<Result>(decode: () => Result): Result | BackupError {
  try {
    return decode();
  } catch (error) {
    if (error instanceof BackupError) return error;
    throw error;
  }
}
