// Checks and decrypts one archive object while it is downloaded. Problems throw BackupError.

import { bytesEqual, concatBytes, EMPTY_BYTES } from '../../base/bytes.js';
import type { Crypto, IncrementalHash } from '../../host/host.js';
import type { Cipher } from '../../host/object-store.js';
import { damaged, Envelope, HEADER_BYTES, keyFor, notEncrypted } from './envelope.js';

const SHA256_BYTES = 32;

export interface Keyring {
  readonly crypto: Crypto;
  readonly cipher: Cipher;
  readonly keys: readonly Uint8Array[];
}

/** Passes on the payload, for a base without its checksum. It is valid only once `end` returns. */
export class ObjectDecoder {
  /** Known after the first `push`; undefined for a plain object. */
  key: Uint8Array | undefined;
  private readonly keyring: Keyring;
  private readonly name: string;
  private readonly take: (part: Uint8Array) => void;
  private readonly isSealed: boolean;
  /** Of a base's database. */
  private readonly sum: IncrementalHash | undefined;
  private envelope: Envelope | undefined;
  /** Stored bytes that may be the last frame. */
  private rest: Uint8Array = EMPTY_BYTES;
  /** Payload bytes that may be the checksum. */
  private tail: Uint8Array = EMPTY_BYTES;

  constructor(keyring: Keyring, name: string, take: (part: Uint8Array) => void) {
    this.keyring = keyring;
    this.name = name;
    this.take = take;
    this.isSealed = !name.endsWith('.db');
    this.sum = /\.db(\.enc)?$/.test(name) ? keyring.crypto.sha256() : undefined;
  }

  push(bytes: Uint8Array): void {
    if (bytes.length === 0) throw damaged(this.name);
    if (this.isSealed) this.unseal(bytes);
    else if (this.keyring.keys.length > 0) throw notEncrypted(this.name);
    else this.emit(bytes);
  }

  end(): void {
    if (this.envelope !== undefined) this.emit(this.envelope.open(this.rest, true));
    else if (this.isSealed) throw damaged(this.name);
    if (this.sum !== undefined && !bytesEqual(this.sum.digest(), this.tail))
      throw damaged(this.name);
  }

  private unseal(bytes: Uint8Array): void {
    if (this.envelope === undefined) {
      const { crypto, cipher, keys } = this.keyring;
      const header = bytes.slice(0, HEADER_BYTES);
      this.key = keyFor(crypto, keys, this.name, header);
      this.envelope = new Envelope({ crypto, cipher, key: this.key }, this.name, header);
      this.rest = bytes.subarray(HEADER_BYTES);
    } else this.rest = concatBytes([this.rest, bytes]);
    const { frameBytes } = this.envelope;
    for (; this.rest.length > frameBytes; this.rest = this.rest.subarray(frameBytes)) {
      this.emit(this.envelope.open(this.rest.subarray(0, frameBytes), false));
    }
  }

  private emit(part: Uint8Array): void {
    if (this.sum === undefined) this.take(part);
    else {
      const bytes = concatBytes([this.tail, part]);
      const body = bytes.subarray(0, -SHA256_BYTES);
      this.tail = bytes.subarray(-SHA256_BYTES);
      this.sum.update(body);
      this.take(body);
    }
  }
}
