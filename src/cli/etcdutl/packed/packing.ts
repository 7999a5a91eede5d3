// Recognizes compressed, archived and encrypted files by their first bytes. A database starts with
// the page ID 0, so it matches none of them.

import type { DiskFile } from '../../../host/host.js';

const ARCHIVE_OBJECT = 'the backup format';

/** A name, a signature in latin1, and its offset. */
const SIGNATURES: readonly (readonly [string, string, number?])[] = [
  ['gzip', '\x1f\x8b\x08'],
  ['zip', 'PK\x03\x04'],
  ['zip', 'PK\x05\x06'],
  ['zstd', '\x28\xb5\x2f\xfd'],
  ['xz', '\xfd7zXZ\x00'],
  ['bzip2', 'BZh'],
  ['lz4', '\x04\x22\x4d\x18'],
  ['7-Zip', '7z\xbc\xaf\x27\x1c'],
  ['RAR', 'Rar!\x1a\x07'],
  ['zlib', '\x78\x9c'],
  ['tar', 'ustar', 257],
  ['age', 'age-encryption.org/'],
  ['openssl enc', 'Salted__'],
  ['PGP', '-----BEGIN PGP MESSAGE'],
  [ARCHIVE_OBJECT, 'ETCDBAK'],
  // The page ID and the flags of a meta page.
  ['base64', 'AAAAAAAAAAAE'],
];
const HEAD_BYTES = 512;

export function packingOf(file: DiskFile): string | undefined {
  const bytes = Buffer.alloc(HEAD_BYTES);
  const head = bytes.toString('latin1', 0, file.readAt(bytes, 0));
  return SIGNATURES.find(([, signature, offset]) => head.startsWith(signature, offset))?.[0];
}

export function unpackAdvice(packing: string): string {
  if (packing === ARCHIVE_OBJECT)
    return 'it is one object of a backup archive, so run "etcdutl backup restore" with the URL of that archive';
  return `it is packed with ${packing}, so unpack it first`;
}
