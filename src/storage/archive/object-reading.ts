// Downloads and checks one object, in pieces that are small enough not to delay a member's requests.

import { concatBytes } from '../../base/bytes.js';
import {
  BackupError,
  type ObjectStore,
  type StoreDone,
  type StoredObject,
} from '../../host/object-store.js';
import { FRAME_BYTES, HEADER_BYTES, keyFor, type Sealing } from './envelope.js';
import { type Keyring, ObjectDecoder } from './object-decoder.js';

export interface ObjectSource {
  readonly store: ObjectStore;
  readonly keyring: Keyring;
}

/** Whether the object itself is unusable, as opposed to the connection or the permissions. */
export function isDamage({ kind }: BackupError): boolean {
  return kind === 'missing' || kind === 'damaged' || kind === 'key';
}

/** Whether the target withholds the object. It may be intact, and other objects may be readable. */
export function isWithheld({ kind }: BackupError): boolean {
  return kind === 'denied' || kind === 'offline';
}

export function checkObject(source: ObjectSource, object: StoredObject, done: StoreDone): void {
  readObject(
    source,
    object,
    (_bytes, next) => next(undefined),
    (result) => done(result instanceof BackupError ? result : undefined),
  );
}

/** Reads only the header of an encrypted object, which names its key. */
export function checkKey(
  { store, keyring }: ObjectSource,
  { name }: StoredObject,
  done: StoreDone,
): void {
  store.read(name, 0, HEADER_BYTES, (header) => {
    if (header instanceof BackupError) done(header);
    else done(errorOf(() => keyFor(keyring.crypto, keyring.keys, name, header)));
  });
}

/** The payload that `take` receives is valid only if `done` gets no error. */
export function readObject(
  { store, keyring }: ObjectSource,
  { name, sizeBytes }: StoredObject,
  take: (bytes: Uint8Array, next: StoreDone) => void,
  done: StoreDone<Sealing>,
): void {
  const { crypto, cipher } = keyring;
  const parts: Uint8Array[] = [];
  const decoder = new ObjectDecoder(keyring, name, (part) => parts.push(part));
  const decode = (step: () => void, next: () => void): void => {
    const error = errorOf(step);
    const decoded = parts.splice(0);
    const bytes = decoded.length === 1 ? decoded[0] : concatBytes(decoded);
    if (error !== undefined) done(error);
    else if (bytes.length === 0) next();
    else take(bytes, (failure) => (failure === undefined ? next() : done(failure)));
  };
  const finish = (): void => done({ crypto, cipher, key: decoder.key });
  const readFrom = (offset: number): void => {
    if (offset >= sizeBytes) decode(() => decoder.end(), finish);
    else {
      store.read(name, offset, Math.min(FRAME_BYTES, sizeBytes - offset), (bytes) => {
        if (bytes instanceof BackupError) return done(bytes);
        const next = (): void => readFrom(offset + bytes.length);
        decode(() => decoder.push(bytes), next);
      });
    }
  };
  readFrom(0);
}

function errorOf(decode: () => void): BackupError | undefined {
  try {
    decode();
    return undefined;
  } catch (error) {
    if (error instanceof BackupError) return error;
    throw error;
  }
}
