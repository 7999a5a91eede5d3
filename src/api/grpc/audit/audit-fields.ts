// What the audit log records of a request. Only the fields that the method's record lists are
// copied, so values, passwords and tokens stay out.

import { fromLatin1, fromUtf8, latin1, utf8 } from '../../../base/bytes.js';
import { printableJson } from '../../../base/unprintable.js';
import type { FieldDescription } from '../../../wire/description.js';
import { isUtf8, ProtobufError, Reader } from '../../../wire/protobuf.js';
import type { AuditBuffer } from './audit-buffer.js';

/** Fields that would collide with those of the line itself. */
const RENAMED: Readonly<Record<string, string>> = {
  user: 'target_user',
  revision: 'request_revision',
};
const TEXT_LENGTH_MAX = 1024;
const URLS_MAX = 8;
const URL_LENGTH_MAX = 300;
const NEEDS_ESCAPING = /[^ !#-[\]-~]/;
/** A final NUL is usual in the bounds of a range of text keys. */
const BINARY = /\0./s;
const KEY = utf8(',"key":"');
const KEY_BASE64 = utf8(',"key_base64":"');
const QUOTE = utf8('"');
const FIELD_1 = 10;
const LEASE_OR_REVISION = 24;

/** The functions here return JSON members, each with a leading comma. */
export function textField(name: string, text: string, lengthMax = TEXT_LENGTH_MAX): string {
  const mark =
    text.length > lengthMax ? `,"${name}_truncated":true,"${name}_length":${text.length}` : '';
  return `,"${name}":${printableJson(text.slice(0, lengthMax))}${mark}`;
}

function keyField(name: string, key: string): string {
  if (key.length <= TEXT_LENGTH_MAX && !NEEDS_ESCAPING.test(key)) return `,"${name}":"${key}"`;
  const bytes = BINARY.test(key) ? undefined : fromLatin1(key);
  if (bytes !== undefined && isUtf8(bytes, 0, bytes.length))
    return textField(name, fromUtf8(bytes));
  const base64 = btoa(key);
  return base64.length > TEXT_LENGTH_MAX
    ? textField(`${name}_base64`, base64)
    : `,"${name}_base64":"${base64}"`;
}

function scalarField(name: string, value: unknown, isKey: boolean): string {
  if (value instanceof Uint8Array) return keyField(name, latin1(value));
  if (typeof value === 'string') return isKey ? keyField(name, value) : textField(name, value);
  return typeof value === 'bigint' ? `,"${name}":"${value.toString(16)}"` : `,"${name}":${value}`;
}

/** A rejected URL may contain a password. */
function urlsField(name: string, urls: readonly string[]): string {
  const kept = urls.slice(0, URLS_MAX).map((url) => url.replace(/^(\w+:\/\/)?.*@/s, '$1'));
  const isCut = urls.length > URLS_MAX || kept.some((url) => url.length > URL_LENGTH_MAX);
  const mark = isCut ? `,"${name}_truncated":true,"${name}_length":${urls.length}` : '';
  return `,"${name}":[${kept.map((url) => printableJson(url.slice(0, URL_LENGTH_MAX)))}]${mark}`;
}

export function recordedField({ name, kind }: FieldDescription, value: unknown): string {
  // Peer URLs are the only list of scalars that a record names.
  if (Array.isArray(value)) return urlsField(name, value);
  return scalarField(RENAMED[name] ?? name, value, kind === 'key');
}

/** HOT: bench/wide grpc/put-audit. The same as `RequestFields` of a PutRequest, without decoding its value. */
export function addPutFields(buffer: AuditBuffer, request: Uint8Array): void {
  const reader = new Reader(request);
  let key: Uint8Array | undefined;
  let lease = 0n;
  try {
    while (reader.at < reader.end) {
      const tag = reader.tag();
      if (tag === FIELD_1) key = reader.view();
      else if (tag === LEASE_OR_REVISION) lease = reader.int64();
      else reader.skip(tag);
    }
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
  }
  if (key !== undefined) addKey(buffer, key);
  if (lease !== 0n) buffer.add(utf8(scalarField('lease', lease, false)));
}

function addKey(buffer: AuditBuffer, key: Uint8Array): void {
  let isPlain = true;
  let isBinary = false;
  for (let i = 0; i < key.length && !isBinary; i++) {
    const byte = key[i];
    isPlain &&= byte >= 0x20 && byte < 0x7f && byte !== 0x22 && byte !== 0x5c;
    isBinary = byte === 0 && i < key.length - 1;
  }
  if (key.length > TEXT_LENGTH_MAX / 2 || !(isPlain || isBinary)) {
    buffer.add(utf8(keyField('key', latin1(key))));
    return;
  }
  buffer.add(isPlain ? KEY : KEY_BASE64);
  if (isPlain) buffer.add(key);
  else buffer.addBase64(key);
  buffer.add(QUOTE);
}

/** The revision in the ResponseHeader at the start of a response, or 0. */
export function revisionOf(start: Uint8Array): number {
  if (start[0] !== FIELD_1) return 0;
  try {
    const reader = new Reader(start, 1);
    reader.open();
    while (reader.at < reader.end) {
      const tag = reader.tag();
      if (tag === LEASE_OR_REVISION) return reader.counter();
      reader.skip(tag);
    }
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
  }
  return 0;
}
