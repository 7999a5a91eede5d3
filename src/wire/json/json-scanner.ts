// Where a JSON value ends, in bytes that come in pieces, and whether it is one.
//
// A state machine that looks at each byte once and keeps one bit for each open bracket: it needs no
// more stack for deep values than for flat ones. It also counts them, since whoever reads the whole
// value afterwards does that in one go. What is inside of strings and numbers is checked as far as
// the grammar goes; their meaning is the reader's business (json-read.ts).
// Complaints are those of Go's encoding/json, since clients of the gateway see them.
// Source: RFC 8259; the order of checks as seen on etcd 3.7.

import { JSON_DEPTH_MAX, JSON_VALUES_MAX } from '../../base/limits.js';
import { quoteGo } from '../grpc.js';

/** What may come next. */
const State = {
  value: 0,
  /** Behind `[`. */
  valueOrEnd: 1,
  /** Behind `{`. */
  keyOrEnd: 2,
  key: 3,
  colon: 4,
  commaOrEnd: 5,
  string: 6,
  escape: 7,
  hex: 8,
  literal: 9,
  sign: 10,
  zero: 11,
  integer: 12,
  point: 13,
  fraction: 14,
  exponent: 15,
  exponentSign: 16,
  exponentDigits: 17,
} as const;

type StateNumber = (typeof State)[keyof typeof State];

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const ESCAPES = new Set(Array.from('bfnrt\\/"', codeOf));
const EXPONENT_MARKS = new Set(Array.from('eE', codeOf));
const LITERALS = new Map(['true', 'false', 'null'].map((word) => [codeOf(word), word]));

/** States in which a number may not end, and what is wrong if it does. */
const NUMBER_WORDS = new Map<StateNumber, string>([
  [State.sign, 'in numeric literal'],
  [State.point, 'after decimal point in numeric literal'],
  [State.exponent, 'in exponent of numeric literal'],
  [State.exponentSign, 'in exponent of numeric literal'],
]);

export class JsonScanner {
  /** What is wrong with the value; '' as long as nothing is. */
  complaint = '';
  private state: StateNumber = State.value;
  /** For each open bracket whether it is that of an object. */
  private readonly open: boolean[] = [];
  /** Whether the string that is read is a key. */
  private isKey = false;
  private valuesLeft = JSON_VALUES_MAX;
  private hexLeft = 0;
  private word = '';
  private wordAt = 0;

  /**
   * Looks at the bytes from `start` on; returns the position behind the value, or -1: it goes on,
   * or there is a complaint.
   */
  scan(bytes: Uint8Array, start: number): number {
    for (let at = start; at < bytes.length; at++) {
      if (this.state === State.string) {
        at = stringPartEnd(bytes, at);
        if (at === bytes.length) return -1;
      }
      const byte = bytes[at] as number;
      if (this.isNumber() && this.goesOn(byte)) continue;
      if (this.complaint !== '') return -1;
      // A number at the top ends before this byte, all else with it.
      if (this.state === State.commaOrEnd && this.open.length === 0) return at;
      this.step(byte);
      if (this.complaint !== '') return -1;
      if (this.state === State.commaOrEnd && this.open.length === 0) return at + 1;
    }
    return -1;
  }

  /** No more bytes come. 'value': a number at the top has only now ended. */
  end(): 'nothing' | 'value' | 'cut' {
    if (this.open.length > 0) return 'cut';
    if (this.state === State.value) return 'nothing';
    return this.isNumber() && !NUMBER_WORDS.has(this.state) ? 'value' : 'cut';
  }

  private step(byte: number): void {
    switch (this.state) {
      case State.string:
        if (byte === QUOTE) this.state = this.isKey ? State.colon : State.commaOrEnd;
        else if (byte === BACKSLASH) this.state = State.escape;
        else this.complain(byte, 'in string literal');
        return;
      case State.escape:
        this.hexLeft = 4;
        if (byte === 0x75) this.state = State.hex;
        else if (ESCAPES.has(byte)) this.state = State.string;
        else this.complain(byte, 'in string escape code');
        return;
      case State.hex:
        if (!isHexDigit(byte)) this.complain(byte, 'in \\u hexadecimal character escape');
        else if (--this.hexLeft === 0) this.state = State.string;
        return;
      case State.literal:
        this.stepLiteral(byte);
        return;
      default:
        if (!isBlank(byte)) this.stepStructure(byte);
    }
  }

  private stepLiteral(byte: number): void {
    const { word } = this;
    if (byte !== word.charCodeAt(this.wordAt)) {
      this.complain(byte, `in literal ${word} (expecting '${word[this.wordAt]}')`);
    } else if (++this.wordAt === word.length) this.state = State.commaOrEnd;
  }

  private stepStructure(byte: number): void {
    const character = String.fromCharCode(byte);
    const { state } = this;
    if (state === State.commaOrEnd) this.stepBehindValue(byte, character);
    else if (state === State.colon) {
      if (character === ':') this.state = State.value;
      else this.complain(byte, 'after object key');
    } else if (state === State.key || state === State.keyOrEnd) {
      if (character === '}' && state === State.keyOrEnd) this.close();
      else if (character === '"') this.beginString(true);
      else this.complain(byte, 'looking for beginning of object key string');
    } else if (character === ']' && state === State.valueOrEnd) this.close();
    else this.beginValue(byte, character);
  }

  private stepBehindValue(byte: number, character: string): void {
    const isObject = this.open[this.open.length - 1];
    if (character === ',') this.state = isObject ? State.key : State.value;
    else if (character === (isObject ? '}' : ']')) this.close();
    else this.complain(byte, isObject ? 'after object key:value pair' : 'after array element');
  }

  private beginValue(byte: number, character: string): void {
    const word = LITERALS.get(byte);
    if (this.valuesLeft-- === 0) this.complaint = 'too many values in a request';
    else if (character === '{' || character === '[') this.openBracket(byte, character === '{');
    else if (character === '"') this.beginString(false);
    else if (character === '-') this.state = State.sign;
    else if (character === '0') this.state = State.zero;
    else if (isDigit(byte)) this.state = State.integer;
    else if (word !== undefined) {
      this.word = word;
      this.wordAt = 1;
      this.state = State.literal;
    } else this.complain(byte, 'looking for beginning of value');
  }

  private openBracket(byte: number, isObject: boolean): void {
    this.open.push(isObject);
    this.state = isObject ? State.keyOrEnd : State.valueOrEnd;
    if (this.open.length > JSON_DEPTH_MAX) this.complain(byte, 'exceeded max depth');
  }

  private close(): void {
    this.open.pop();
    this.state = State.commaOrEnd;
  }

  private beginString(isKey: boolean): void {
    this.isKey = isKey;
    this.state = State.string;
  }

  private isNumber(): boolean {
    return this.state >= State.sign;
  }

  /** Whether the byte belongs to the number; if not, the number is over, or broken. */
  private goesOn(byte: number): boolean {
    const next = numberStateAfter(this.state, byte);
    if (next !== undefined) {
      this.state = next;
      return true;
    }
    const words = NUMBER_WORDS.get(this.state);
    if (words !== undefined) this.complain(byte, words);
    this.state = State.commaOrEnd;
    return false;
  }

  private complain(byte: number, words: string): void {
    this.complaint = `invalid character ${quoted(byte)} ${words}`;
  }
}

function numberStateAfter(state: StateNumber, byte: number): StateNumber | undefined {
  if (isDigit(byte)) {
    if (state === State.sign) return byte === 0x30 ? State.zero : State.integer;
    if (state === State.zero) return undefined;
    if (state === State.point) return State.fraction;
    if (state === State.exponent || state === State.exponentSign) return State.exponentDigits;
    return state;
  }
  const isWhole = state === State.zero || state === State.integer;
  if (byte === 0x2e && isWhole) return State.point;
  if (EXPONENT_MARKS.has(byte) && (isWhole || state === State.fraction)) return State.exponent;
  const isSign = byte === 0x2b || byte === 0x2d;
  return isSign && state === State.exponent ? State.exponentSign : undefined;
}

/** Position of the next byte of a string that is more than itself. */
function stringPartEnd(bytes: Uint8Array, start: number): number {
  let at = start;
  for (; at < bytes.length; at++) {
    const byte = bytes[at] as number;
    if (byte === QUOTE || byte === BACKSLASH || byte < 0x20) break;
  }
  return at;
}

export function isBlank(byte: number): boolean {
  return byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09;
}

function isDigit(byte: number): boolean {
  return byte >= 0x30 && byte <= 0x39;
}

function isHexDigit(byte: number): boolean {
  const lower = byte | 0x20;
  return isDigit(byte) || (lower >= 0x61 && lower <= 0x66);
}

function codeOf(text: string): number {
  return text.charCodeAt(0);
}

/** A byte as Go shows it, which takes it for the character of that number. */
function quoted(byte: number): string {
  if (byte === 0x27) return "'\\''";
  if (byte === QUOTE) return "'\"'";
  if (byte < 0x80) return `'${quoteGo(String.fromCharCode(byte)).slice(1, -1)}'`;
  const isVisible = byte > 0xa0 && byte !== 0xad;
  return isVisible ? `'${String.fromCharCode(byte)}'` : `'\\u00${byte.toString(16)}'`;
}
