// Encodes the JSON of the v2 API in pieces, because escapes can make it six times as long as its values.

import { bytesEqual, concatBytes, fromLatin1, fromUtf8, latin1, utf8 } from '../../base/bytes.js';
import { escapedForPages } from '../../wire/json/json-write.js';

const SLICE_BYTES = 16_384;
const RECENT_SLICES_MAX = 8;
/** Printable ASCII that needs no escape. */
const PLAIN = /^[ !#-%'-;=?-[\]-~]*$/;
export const SHORT_TEXT_BYTES_MAX = 2048;

/** A JSON string. A long one stays UTF-8, outside the heap, until it is sent. */
export type JsonText = string | Uint8Array;

export function textOf(bytes: string): string {
  return /[\x80-\xff]/.test(bytes) ? fromUtf8(fromLatin1(bytes)) : bytes;
}

export function jsonText(bytes: string): JsonText {
  return bytes.length > SHORT_TEXT_BYTES_MAX ? fromLatin1(bytes) : textOf(bytes);
}

/** The waiters of one event advance together, so each slice of it is escaped once. */
export class RecentSlices {
  private readonly entries: { slice: Uint8Array; escaped: Uint8Array }[] = [];

  escape(slice: Uint8Array): Uint8Array {
    const known = this.entries.find((entry) => isSame(entry.slice, slice));
    if (known !== undefined) return known.escaped;
    // A socket is charged for the bytes that it buffers, but a view would keep the whole value alive.
    const escaped = PLAIN.test(latin1(slice))
      ? new Uint8Array(slice)
      : utf8(escapedForPages(JSON.stringify(fromUtf8(slice)))).subarray(1, -1);
    if (this.entries.unshift({ slice, escaped }) > RECENT_SLICES_MAX) this.entries.pop();
    return escaped;
  }
}

function isSame(a: Uint8Array, b: Uint8Array): boolean {
  const isSameView = a.buffer === b.buffer && a.byteOffset === b.byteOffset;
  return a.length === b.length && (isSameView || bytesEqual(a, b));
}

/** One message and a newline. Its arrays must contain only objects. */
export class JsonLine {
  private readonly recent: RecentSlices;
  /** What remains, last first: JSON text, the rest of a long string, objects, and reversed arrays. */
  private readonly stack: (JsonText | object | object[])[];

  constructor(message: object, recent: RecentSlices) {
    this.recent = recent;
    this.stack = ['\n', message];
  }

  get isDone(): boolean {
    return this.stack.length === 0;
  }

  next(): Uint8Array {
    let text = '';
    while (text.length < SLICE_BYTES) {
      const item = this.stack.pop();
      if (item === undefined) break;
      if (item instanceof Uint8Array) {
        const escaped = this.takeSlice(item);
        return text === '' ? escaped : concatBytes([utf8(escapedForPages(text)), escaped]);
      }
      if (typeof item === 'string') text += item;
      else if (Array.isArray(item)) this.takeElement(item);
      else this.expand(item);
    }
    return utf8(escapedForPages(text));
  }

  private takeSlice(bytes: Uint8Array): Uint8Array {
    let end = SLICE_BYTES;
    // A character has at most three continuation bytes.
    while (end < SLICE_BYTES + 3 && (bytes[end] & 0xc0) === 0x80) end++;
    if (end < bytes.length) this.stack.push(bytes.subarray(end));
    return this.recent.escape(bytes.subarray(0, end));
  }

  private takeElement(reversed: object[]): void {
    const element = reversed.pop();
    if (reversed.length > 0) this.stack.push(reversed, ',');
    if (element !== undefined) this.stack.push(element);
  }

  private expand(object: object): void {
    const { stack } = this;
    if (Object.values(object).every((value) => typeof value !== 'object')) {
      stack.push(JSON.stringify(object));
      return;
    }
    stack.push('}');
    for (const [name, value] of Object.entries(object).reverse()) {
      if (value === undefined) continue;
      if (value instanceof Uint8Array) stack.push('"', value, '"');
      else if (Array.isArray(value)) stack.push(']', value.slice().reverse(), '[');
      else stack.push(typeof value === 'object' ? value : JSON.stringify(value));
      stack.push(`"${name}":`, ',');
    }
    stack[stack.length - 1] = '{';
  }
}
