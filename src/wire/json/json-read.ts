// A request in protobuf's JSON, as the bytes of its message. `json-scanner.ts` has said that it is
// JSON; here it is held against the description of the message.
//
// Taken is what Go's protojson takes with unknown fields allowed: both names of a field, numbers as
// strings, bytes in any base64, enums by name or number, `null` for absence. Complaints are its
// words, with line and column.
//
// Only fields that the message has are followed, as deep as the protobuf decoder would go; all else
// is passed over without recursion.
// Source: the JSON mapping of proto3; protobuf-go encoding/protojson.

import { decodeAnyBase64 } from '../../base/base64.js';
import { fromLatin1, fromUtf8, latin1 } from '../../base/bytes.js';
import { QUOTED_CHARACTERS_MAX, PROTOBUF_DEPTH_MAX } from '../../base/limits.js';
import { COUNTER_END } from '../../base/units.js';
import type { FieldDescription, MessageDescription } from '../description.js';
import { quoteGo } from '../grpc.js';
import { utf8Kind } from '../utf8.js';

/** Ends the reading; caught in `parseJson`, never leaves this file. */
class Complaint extends Error {}

/** The encoded message, or what is wrong with the text. */
export function parseJson(description: MessageDescription, json: Uint8Array): Uint8Array | string {
  try {
    const message = new JsonReader(json).message(description, PROTOBUF_DEPTH_MAX);
    return description.encode(message);
  } catch (error) {
    if (error instanceof Complaint) return `proto: ${error.message}`;
    throw error;
  }
}

const LINE_END = 10;
/** An escape of half a character beyond U+FFFF. */
const HALF = /\\u[dD][89a-fA-F]/;

interface Token {
  readonly at: number;
  /** As it stands there, as latin1; of an object or a list the bracket. */
  readonly raw: string;
  /** What a string says; undefined: it is none. */
  readonly text: string | undefined;
}

/** Values of fields by name: what a description knows of a message object. */
type Values = Record<string, unknown>;

class JsonReader {
  private readonly bytes: Uint8Array;
  /** The same as latin1, in which native searches are fast. */
  private readonly all: string;
  private readonly kind: 'ascii' | 'utf8' | 'invalid';
  private readonly hasHalves: boolean;
  private at = 0;
  /** The next backslash from `at` on. */
  private nextEscape = -1;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
    this.all = latin1(bytes);
    this.kind = utf8Kind(bytes, 0, bytes.length);
    this.hasHalves = HALF.test(this.all);
  }

  // -------------------------------------------------------------------------------------- values

  message(description: MessageDescription, depthLeft: number): object {
    if (depthLeft === 0) throw new Complaint('exceeded max recursion depth');
    this.expect('{');
    const message = description.create();
    // Numbers of fields, and names of their oneofs.
    const seen = new Set<number | string>();
    while (!this.takes('}')) {
      const name = this.token();
      this.takes(':');
      const field = fieldOf(description, name.text ?? '');
      if (field === undefined) this.skipValue();
      else {
        if (seen.has(field.number)) this.fail(name.at, `duplicate field ${shown(name)}`);
        seen.add(field.number);
        if (!this.takesNull()) {
          this.claimOneof(description, field, name, seen);
          // A message is a plain object whose properties the description names.
          this.field(message as Values, field, depthLeft);
        }
      }
      this.takes(',');
    }
    return message;
  }

  private claimOneof(
    description: MessageDescription,
    field: FieldDescription,
    name: Token,
    seen: Set<number | string>,
  ): void {
    const { oneof } = field;
    if (oneof === undefined) return;
    const fullName = `${description.name}.${oneof}`;
    if (seen.has(oneof)) {
      this.fail(name.at, `error parsing ${shown(name)}, oneof ${fullName} is already set`);
    }
    seen.add(oneof);
  }

  private field(message: Values, field: FieldDescription, depthLeft: number): void {
    if (!field.repeated) {
      const value = this.value(field, depthLeft);
      if (value !== undefined) message[field.property] = value;
      return;
    }
    const values: unknown[] = [];
    this.expect('[');
    while (!this.takes(']')) {
      const value = this.value(field, depthLeft);
      if (value !== undefined) values.push(value);
      this.takes(',');
    }
    message[field.property] = values;
  }

  /** undefined: an enum's name that this version does not know. */
  private value(field: FieldDescription, depthLeft: number): unknown {
    const description = field.message?.();
    if (description !== undefined) return this.message(description, depthLeft - 1);
    const token = this.token();
    const value = scalarOf(field, token);
    if (value !== REFUSED) return value;
    const words = `invalid value for ${field.type} field ${field.jsonName}: ${shown(token)}`;
    return this.fail(token.at, words);
  }

  /** Strings have to be text also where nobody reads them. */
  private skipValue(): void {
    let open = 0;
    do {
      const { raw } = this.token();
      if (raw === '{' || raw === '[') open++;
      else if (raw === '}' || raw === ']') open--;
      while (open > 0 && (this.takes(':') || this.takes(',')));
    } while (open > 0);
  }

  // -------------------------------------------------------------------------------------- tokens

  private skipBlanks(): void {
    const { all } = this;
    let { at } = this;
    while (all.charCodeAt(at) <= 0x20) at++;
    this.at = at;
  }

  private takes(character: string): boolean {
    this.skipBlanks();
    if (this.all[this.at] !== character) return false;
    this.at++;
    return true;
  }

  private takesNull(): boolean {
    this.skipBlanks();
    if (!this.all.startsWith('null', this.at)) return false;
    this.at += 4;
    return true;
  }

  private expect(bracket: '{' | '['): void {
    const token = this.token();
    if (token.raw !== bracket) this.failSyntax(token.at, `unexpected token ${shown(token)}`);
  }

  private token(): Token {
    this.skipBlanks();
    const { at, all } = this;
    const first = all[at] as string;
    if (first === '"') return this.stringToken();
    let end = at + 1;
    if (!'{}[]'.includes(first)) while (isWordCode(all.charCodeAt(end))) end++;
    this.at = end;
    return { at, raw: all.slice(at, end), text: undefined };
  }

  private stringToken(): Token {
    const { all, at } = this;
    let end = all.indexOf('"', at + 1);
    let hasEscapes = false;
    for (let escape = this.escapeFrom(at + 1); escape < end; escape = this.escapeFrom(escape + 2)) {
      hasEscapes = true;
      // It may be the quote that is escaped.
      if (escape === end - 1) end = all.indexOf('"', end + 1);
    }
    this.at = end + 1;
    const raw = all.slice(at, end + 1);
    return { at, raw, text: this.textOf(raw, at, hasEscapes) };
  }

  /** Each stretch without a backslash is searched once, however many strings lie in it. */
  private escapeFrom(position: number): number {
    if (this.nextEscape < position) {
      const found = this.all.indexOf('\\', position);
      this.nextEscape = found < 0 ? Number.POSITIVE_INFINITY : found;
    }
    return this.nextEscape;
  }

  private textOf(raw: string, at: number, hasEscapes: boolean): string {
    const { bytes } = this;
    const end = at + raw.length;
    if (this.kind === 'invalid' && utf8Kind(bytes, at, end) === 'invalid') {
      this.failSyntax(at, 'invalid UTF-8 in string');
    }
    const text = this.kind === 'ascii' ? raw : fromUtf8(bytes.subarray(at, end));
    if (!hasEscapes) return text.slice(1, -1);
    if (this.hasHalves) this.checkPairs(at, end);
    // It is JSON: the scanner has seen it.
    return JSON.parse(text) as string;
  }

  /** Halves of characters beyond U+FFFF come in pairs. */
  private checkPairs(start: number, end: number): void {
    const { all } = this;
    for (let at = this.escapeBehind(start); at < end; at = this.escapeBehind(at + 2)) {
      const unit = unitAt(all, at);
      if (unit < 0xd800 || unit > 0xdfff) continue;
      const next = all.slice(at + 6, at + 12);
      if (next.length < 6) throw new Complaint('unexpected EOF');
      const low = unitAt(next, 0);
      if (unit > 0xdbff || low < 0xdc00 || low > 0xdfff) {
        this.failSyntax(start, `invalid escape code ${quoteGo(next)} in string`);
      }
      at += 6;
    }
  }

  private escapeBehind(position: number): number {
    const found = this.all.indexOf('\\', position);
    return found < 0 ? Number.POSITIVE_INFINITY : found;
  }

  // ---------------------------------------------------------------------------------- complaints

  private fail(at: number, words: string): never {
    throw new Complaint(`${this.placeOf(at)}: ${words}`);
  }

  private failSyntax(at: number, words: string): never {
    throw new Complaint(`syntax error ${this.placeOf(at)}: ${words}`);
  }

  /** Columns count characters, not bytes. */
  private placeOf(end: number): string {
    let line = 1;
    let column = 1;
    for (let at = 0; at < end; at++) {
      const byte = this.bytes[at] as number;
      if (byte === LINE_END) {
        line++;
        column = 1;
      } else if ((byte & 0xc0) !== 0x80) column++;
    }
    return `(line ${line}:${column})`;
  }
}

/** A token in a complaint: as long a one as anybody reads. */
function shown({ raw }: Token): string {
  const text = fromUtf8(fromLatin1(raw.slice(0, QUOTED_CHARACTERS_MAX)));
  return raw.length > QUOTED_CHARACTERS_MAX ? `${text}…` : text;
}

function fieldOf(description: MessageDescription, name: string): FieldDescription | undefined {
  return description.fields.find((field) => field.jsonName === name || field.name === name);
}

// ----------------------------------------------------------------------------------------- scalars

const REFUSED = Symbol('refused');

const INTEGER_RANGES: Readonly<Record<string, readonly [min: bigint, max: bigint]>> = {
  int32: [-(2n ** 31n), 2n ** 31n - 1n],
  uint32: [0n, 2n ** 32n - 1n],
  int64: [-(2n ** 63n), 2n ** 63n - 1n],
  uint64: [0n, 2n ** 64n - 1n],
};

/** The value as the message object holds it. */
function scalarOf(field: FieldDescription, token: Token): unknown {
  const { raw, text } = token;
  if (field.type === 'string') return text ?? REFUSED;
  if (field.type === 'bytes') {
    const bytes = text === undefined ? undefined : decodeAnyBase64(text);
    if (bytes === undefined) return REFUSED;
    return field.kind === 'key' ? latin1(bytes) : bytes;
  }
  if (field.type === 'bool') return raw === 'true' || (raw === 'false' ? false : REFUSED);
  if (field.enumeration !== undefined) {
    if (text === undefined) return integerOf('int32', 'plain', raw);
    return field.enumeration.values.find((value) => value.name === text)?.number;
  }
  return integerOf(field.type, field.kind, text ?? raw);
}

const NUMBER = /^(-?)(0|[1-9]\d*)(?:\.(\d+))?(?:[eE]([-+]?\d+))?$/;
/** More digits than any number of 64 bits has. */
const DIGITS_MAX = 20;

/** Whole numbers in any spelling: `1e2` and `1.0`, too. */
function integerOf(type: string, kind: string, text: string): bigint | number | symbol {
  const range = INTEGER_RANGES[type];
  const [, sign, whole = '', fraction = '', exponent = '0'] = NUMBER.exec(text) ?? [];
  if (sign === undefined || range === undefined) return REFUSED;
  const shift = Number(exponent);
  const cut = withoutLastZeros(fraction);
  let digits = `${whole}${cut}`.replace(/^0+/, '');
  const zeros = shift - cut.length;
  if (digits !== '') {
    if (digits.length + zeros > DIGITS_MAX) return REFUSED;
    // What would stand behind the point must be nothing.
    if (zeros < 0 && !/^0*$/.test(digits.slice(zeros))) return REFUSED;
    digits = zeros < 0 ? digits.slice(0, zeros) : digits + '0'.repeat(zeros);
  }
  const value = BigInt(`${sign}${digits === '' ? '0' : digits}`);
  if (value < range[0] || value > range[1]) return REFUSED;
  if (kind === 'identity') return value;
  return Math.max(-COUNTER_END, Math.min(COUNTER_END, Number(value)));
}

/** No pattern: it would begin anew at each of a million zeros, and run to the end from there. */
function withoutLastZeros(digits: string): string {
  let end = digits.length;
  while (end > 0 && digits[end - 1] === '0') end--;
  return digits.slice(0, end);
}

/** What numbers and `true` are made of: letters, digits, signs, a point. */
function isWordCode(code: number): boolean {
  const lower = code | 0x20;
  const isLetter = lower >= 0x61 && lower <= 0x7a;
  return isLetter || (code >= 0x2b && code <= 0x39 && code !== 0x2c);
}

/** The number behind `\u`; -1: something else stands there. */
function unitAt(text: string, at: number): number {
  const found = /^\\u([0-9a-fA-F]{4})/.exec(text.slice(at, at + 6));
  return found === null ? -1 : Number.parseInt(found[1] as string, 16);
}
