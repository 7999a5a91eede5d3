// DER, the bytes of certificates: values of a tag, a length and contents, which may be values
// again.
// Source: ITU-T X.690.

import { concatBytes, latin1 } from './bytes.js';

export const DerTag = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  objectId: 0x06,
  printableString: 0x13,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
} as const;

export interface DerValue {
  readonly tag: number;
  readonly contents: Uint8Array;
}

/** Bytes of a length behind its first; four are 4 GiB. */
const LENGTH_BYTES_MAX = 4;

/** The values that stand side by side in `bytes`; undefined: they are none. */
export function parseDer(bytes: Uint8Array): readonly DerValue[] | undefined {
  const values: DerValue[] = [];
  let at = 0;
  while (at < bytes.length) {
    const tag = bytes[at] ?? 0;
    let sizeBytes = bytes[at + 1] ?? 0;
    at += 2;
    if (sizeBytes >= 0x80) {
      const lengthBytes = sizeBytes - 0x80;
      if (lengthBytes === 0 || lengthBytes > LENGTH_BYTES_MAX) return undefined;
      sizeBytes = 0;
      for (let i = 0; i < lengthBytes; i++) sizeBytes = sizeBytes * 256 + (bytes[at + i] ?? 0);
      at += lengthBytes;
    }
    const end = at + sizeBytes;
    if (end > bytes.length) return undefined;
    values.push({ tag, contents: bytes.subarray(at, end) });
    at = end;
  }
  return at === bytes.length ? values : undefined;
}

/** Seconds since 1970 of a UTCTime (1950 to 2049) or GeneralizedTime; undefined if it is invalid. */
export function parseDerTime(time: DerValue | undefined): number | undefined {
  if (time?.tag !== DerTag.utcTime && time?.tag !== DerTag.generalizedTime) return undefined;
  const text = latin1(time.contents);
  const isShort = time.tag === DerTag.utcTime;
  const whole = isShort ? `${text < '5' ? '20' : '19'}${text}` : text;
  const match = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(Z|[+-](?!0000)\d{4})$/.exec(whole);
  if (match === null) return undefined;
  const [, year, month, day, hour, minute, second, zone] = match;
  const ms = Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}${zone}`);
  // Date.parse rolls February 30 over into March, and 24:00 into the next day.
  const [y, m] = [Number(year), Number(month)];
  const isReal =
    !Number.isNaN(ms) && Date.UTC(y, m - 1, Number(day)) < Date.UTC(y, m, 1) && hour !== '24';
  return isReal ? ms / 1000 : undefined;
}

export function encodeDer(tag: number, ...parts: readonly Uint8Array[]): Uint8Array {
  let sizeBytes = 0;
  for (const part of parts) sizeBytes += part.length;
  const length: number[] = [];
  if (sizeBytes < 0x80) length.push(sizeBytes);
  else {
    for (let rest = sizeBytes; rest > 0; rest = Math.floor(rest / 256)) length.unshift(rest % 256);
    length.unshift(0x80 + length.length);
  }
  return concatBytes([Uint8Array.of(tag, ...length), ...parts]);
}

/** Of a number without sign, the highest byte first. */
export function encodeDerInteger(bytes: Uint8Array): Uint8Array {
  const digits = withoutZeros(bytes);
  const isNegative = digits.length === 0 || (digits[0] ?? 0) >= 0x80;
  return encodeDer(DerTag.integer, ...(isNegative ? [Uint8Array.of(0)] : []), digits);
}

/** Inverse of `encodeDerInteger`, without zeros in front. */
export function withoutZeros(bytes: Uint8Array): Uint8Array {
  let at = 0;
  while (bytes[at] === 0) at += 1;
  return bytes.subarray(at);
}

/** From `1.2.840.10045`. */
export function encodeObjectId(dotted: string): Uint8Array {
  const [first = 0, second = 0, ...rest] = dotted.split('.').map(Number);
  const bytes = [first * 40 + second];
  for (const part of rest) {
    const digits = [part % 128];
    for (let left = Math.floor(part / 128); left > 0; left = Math.floor(left / 128)) {
      digits.unshift(0x80 + (left % 128));
    }
    bytes.push(...digits);
  }
  return encodeDer(DerTag.objectId, Uint8Array.from(bytes));
}
