// Arbitrary keys and values, with the mixtures of text and other bytes that quoting must tell apart.

import fc from 'fast-check';

/** Text that some output format escapes, or reads as something other than a string. */
const SPECIAL = [
  ...'"\\\'\n\t\0\x7f :#-/{[é€😀\u0085\u00a0\u200b\u202e\u2028\ufeff\ufffd\uffff\u{f0000}',
  ...['true', 'null', '0x1f', '1e3', '2026-01-31', '{"a":[1]}', 'k8s:enc:', '---'],
];
/** The ends of the byte ranges in table 3-7 of Unicode, and their neighbours. */
const UTF8_LIMITS = [
  0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0, 0xc1, 0xc2, 0xdf, 0xe0, 0xe1, 0xec, 0xed, 0xee,
  0xef, 0xf0, 0xf1, 0xf3, 0xf4, 0xf5,
];

const text = fc.oneof(fc.string(), fc.constantFrom(...SPECIAL)).map((part) => Buffer.from(part));
const piece = fc.oneof(
  text,
  fc.uint8Array(),
  fc.array(fc.constantFrom(...UTF8_LIMITS)).map((bytes) => Buffer.from(bytes)),
);

export const byteStrings: fc.Arbitrary<Buffer> = fc
  .oneof(fc.array(text, { maxLength: 3 }), fc.array(piece))
  .map((pieces) => Buffer.concat(pieces));
