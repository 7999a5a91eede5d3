// The text form of a message as Go prints it on one line: `memberID:77  alarm:NOSPACE`.
//
// etcd shows it to users (alarm lists, Status errors) and writes it to its log. Go's library puts
// one or two blanks between fields, chosen per build; the 3.7.3 release has two, and so have we.
// Fields at their default are left out, enums print their names and unknown values the number,
// strings and bytes are quoted with Go's escapes.
//
// Source: protobuf-go encoding/prototext/encode.go, internal/encoding/text/encode.go.

import { fromLatin1, latin1, utf8 as toUtf8 } from '../base/bytes.js';
import { characterBytes, hexEscape } from '../base/quote.js';
import type { FieldDescription, MessageDescription } from './description.js';

const SEPARATOR = '  ';

/** `message` in text form; `description` is the MDescription of its generated module. */
export function textOf<M extends object>(description: MessageDescription<M>, message: M): string {
  const parts: string[] = [];
  // A message is a plain object whose properties the description names.
  const values = message as Readonly<Record<string, unknown>>;
  for (const field of description.fields) {
    const value = values[field.property];
    if (Array.isArray(value)) for (const each of value) parts.push(textOfField(field, each));
    else if (value instanceof Map) textOfMap(field, value, parts);
    else if (isPresent(field, value, values)) parts.push(textOfField(field, value));
  }
  return parts.join(SEPARATOR);
}

function isPresent(
  field: FieldDescription,
  value: unknown,
  values: Readonly<Record<string, unknown>>,
): boolean {
  if (value === undefined) return false;
  if (field.type === 'message' || field.presence === 'always') return true;
  if (field.presence === 'optional' || field.presence === 'oneof') return true;
  if (field.presenceBit !== 0 && (Number(values.presence) & field.presenceBit) !== 0) return true;
  if (value instanceof Uint8Array || typeof value === 'string') return value.length > 0;
  return Boolean(value);
}

function textOfField(field: FieldDescription, value: unknown): string {
  return `${field.name}:${textOfValue(field, value)}`;
}

/** Entries of a map in ascending order of their keys, as Go prints them. */
function textOfMap(
  field: FieldDescription,
  map: ReadonlyMap<unknown, unknown>,
  parts: string[],
): void {
  // Go sorts by UTF-8 bytes, which differs from JavaScript's order above U+FFFF.
  const keys = [...map.keys()]
    .map(String)
    .sort((a, b) => (latin1(toUtf8(a)) < latin1(toUtf8(b)) ? -1 : 1));
  for (const key of keys) {
    const value = textOfValue(field, map.get(key));
    parts.push(`${field.name}:{key:${quotedText(key)}${SEPARATOR}value:${value}}`);
  }
}

function textOfValue(field: FieldDescription, value: unknown): string {
  const message = field.message?.();
  // The description says that such a field holds messages.
  if (message !== undefined) return `{${textOf(message, value as object)}}`;
  if (field.enumeration !== undefined) {
    return field.enumeration.values.find((each) => each.number === value)?.name ?? String(value);
  }
  if (field.type === 'string') return quotedText(String(value));
  if (field.kind === 'key') return quotedBytes(fromLatin1(String(value)));
  return value instanceof Uint8Array ? quotedBytes(value) : String(value);
}

const NAMED_ESCAPES: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
};

function quotedText(text: string): string {
  let quoted = '"';
  for (const character of text) quoted += escaped(character);
  return `${quoted}"`;
}

function escaped(character: string): string {
  const named = NAMED_ESCAPES[character];
  if (named !== undefined) return named;
  const code = character.codePointAt(0) ?? 0;
  if (code < 0x20 || code === 0x7f) return hexEscape(code);
  return code >= 0x80 && code <= 0x9f ? `\\u${code.toString(16).padStart(4, '0')}` : character;
}

/** Bytes are printed as the UTF-8 text that they are; each byte that is none becomes `\xNN`. */
function quotedBytes(bytes: Uint8Array): string {
  let quoted = '"';
  for (let at = 0; at < bytes.length; ) {
    const sizeBytes = characterBytes(bytes, at);
    if (sizeBytes === 0) {
      // At: at < length.
      quoted += hexEscape(bytes[at] as number);
      at++;
      continue;
    }
    quoted += escaped(utf8.decode(bytes.subarray(at, at + sizeBytes)));
    at += sizeBytes;
  }
  return `${quoted}"`;
}

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });
