// The CRC-32 of zip files, for Node.js 21, 22.0 and 22.1, whose zlib module does not export it.
// Source: RFC 1952 §8.

const POLYNOMIAL = 0xedb88320;

/** Continues the checksum `previous` over `bytes`, like `zlib.crc32`. */
export function portableCrc32(bytes: Uint8Array, previous: number): number {
  let crc = ~previous;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (POLYNOMIAL & -(crc & 1));
  }
  return ~crc >>> 0;
}
