// What continuous backup needs from the host: a store of immutable objects, a cipher and a compressor.

/** A problem with a backup target, archive or key. The message is written for the operator. */
export class BackupError extends Error {
  /**
   * `denied`: the caller lacks a permission. `missing`: the object to read does not exist.
   * `damaged`: it fails its checksum. `key`: its header names none of the caller's keys.
   * `unsound`: it is stored as it was uploaded, but the database in it is damaged.
   * `offline`: the target cannot return this object, as from an archive storage class or a bad sector.
   */
  readonly kind: 'denied' | 'missing' | 'damaged' | 'key' | 'unsound' | 'offline' | 'other';

  constructor(message: string | undefined, kind: BackupError['kind'] = 'other') {
    super(message);
    this.kind = kind;
  }
}

export interface StoredObject {
  readonly name: string;
  readonly sizeBytes: number;
}

export interface ObjectPage {
  readonly objects: readonly StoredObject[];
  readonly hasMore: boolean;
}

export type StoreDone<Result = undefined> = (result: Result | BackupError) => void;

/** The object appears, complete and durable, with the last write. A failed write ends the upload. */
export interface Upload {
  /** One write at a time. The chunks must not change until `done`. */
  write(chunks: readonly Uint8Array[], isLast: boolean, done: StoreDone): void;
  abort(): void;
}

/** Wall-clock times. The start is 0 if it is unknown. */
export interface Validity {
  readonly startMs: number;
  readonly endMs: number;
}

export interface ObjectStore {
  /** Of a SAS token, which only the operator can renew. */
  readonly tokenValidity?: Validity | undefined;
  /** The next objects in name order. `prefix` ends with a slash. */
  list(prefix: string, after: string, done: StoreDone<ObjectPage>): void;
  read(name: string, offset: number, length: number, done: StoreDone<Uint8Array>): void;
  create(name: string, expectedBytes: number): Upload;
  /** Missing objects are ignored. */
  remove(names: readonly string[], done: StoreDone): void;
  close(): void;
}

/** AES-256-GCM. The 16-byte tag follows the ciphertext. */
export interface Cipher {
  encrypt(key: Uint8Array, nonce: Uint8Array, plain: Uint8Array): Uint8Array[];
  /** Returns undefined if authentication fails. */
  decrypt(key: Uint8Array, nonce: Uint8Array, sealed: Uint8Array): Uint8Array | undefined;
}

/** Brotli. The input must not change until `done`. An error is never about the input. */
export interface Compressor {
  compress(plain: Uint8Array, done: StoreDone<Uint8Array>): void;
  /** Yields undefined if the input is invalid, or would expand beyond `bytesMax`. */
  decompress(packed: Uint8Array, bytesMax: number, done: StoreDone<Uint8Array | undefined>): void;
}

/** Both methods throw BackupError. */
export interface Backups {
  readonly cipher: Cipher;
  readonly compressor: Compressor;
  /** Validates the URL without contacting the target. */
  openStore(url: string): ObjectStore;
  readKeys(path: string): Uint8Array[];
}
