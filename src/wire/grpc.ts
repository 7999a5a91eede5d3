// gRPC's words in HTTP/2 headers: statuses, their percent-encoded messages, deadlines, response
// heads.
//
// A status travels in trailers; if nothing was sent before, headers and trailers are one ("trailers
// only"). Which of both, and the HTTP status of protocol faults, is grpc-go's on etcd's plain port.
// Source: gRPC over HTTP/2 (PROTOCOL-HTTP2.md); grpc-go internal/transport for the exact words.

import { utf8 } from '../base/bytes.js';
import type { RejectionReason, StatusCode } from '../base/errors.js';
import { QUOTED_CHARACTERS_MAX } from '../base/limits.js';
import { quotedByte } from '../base/quote.js';
import type { GunzipFailure } from '../host/host.js';
import type { OutgoingHeaders } from './headers.js';

export interface GrpcStatus {
  readonly code: StatusCode;
  /** Text, not percent-encoded. */
  readonly message: string;
  /** Client side: the server has surely done nothing for this call, so it may be made again. */
  readonly isUnseen?: boolean;
  /** Only from a rate limit: the time after which a request is admitted again. */
  readonly retryAfterMs?: number | undefined;
  /** Known only inside the member; it is not sent. */
  readonly rejectedFor?: RejectionReason;
}

/** The trailer with `retryAfterMs`. Source: gRPC proposal A6, "Pushback". */
export const RETRY_PUSHBACK = 'grpc-retry-pushback-ms';

const CONTENT_TYPE = 'application/grpc';
/** First byte of a message: as it is, or compressed. */
export const MessageFlag = { plain: 0, compressed: 1 } as const;

const HEX = '0123456789ABCDEF';

/** What follows `application/grpc` and its separator; undefined: not gRPC. */
export function contentSubtype(contentType: string): string | undefined {
  if (contentType === CONTENT_TYPE) return '';
  if (!contentType.startsWith(CONTENT_TYPE)) return undefined;
  const separator = contentType[CONTENT_TYPE.length];
  return separator === '+' || separator === ';'
    ? contentType.slice(CONTENT_TYPE.length + 1)
    : undefined;
}

/** Headers of an answer that has messages. */
export function responseHeaders(
  subtype: string,
  encoding: string,
  isShared: boolean,
): OutgoingHeaders {
  const fields = [':status', '200', 'content-type', contentTypeOf(subtype)];
  if (encoding !== '') fields.push('grpc-encoding', encoding);
  return { fields, isShared };
}

/** Trailers after messages. */
export function statusTrailers(status: GrpcStatus, isShared: boolean): OutgoingHeaders {
  return { fields: statusFields(status), isShared };
}

/** An answer without messages: headers and trailers in one. */
export function trailersOnly(
  httpStatus: number,
  subtype: string,
  status: GrpcStatus,
  isShared = false,
): OutgoingHeaders {
  const fields = [':status', String(httpStatus), 'content-type', contentTypeOf(subtype)];
  return { fields: fields.concat(statusFields(status)), isShared };
}

function contentTypeOf(subtype: string): string {
  return subtype === '' ? CONTENT_TYPE : `${CONTENT_TYPE}+${subtype}`;
}

function statusFields({ code, message, retryAfterMs }: GrpcStatus): string[] {
  const fields = ['grpc-status', String(code), 'grpc-message', encodeMessageText(message)];
  if (retryAfterMs !== undefined) fields.push(RETRY_PUSHBACK, String(retryAfterMs));
  return fields;
}

/** Percent-encodes the UTF-8 bytes outside of ' ' to '~', and '%'. */
export function encodeMessageText(text: string): string {
  if (!needsEncoding(text)) return text;
  const bytes = utf8(text);
  let encoded = '';
  for (let i = 0; i < bytes.length; i++) {
    const byte = bytes[i] as number;
    if (isPlain(byte)) encoded += String.fromCharCode(byte);
    else encoded += `%${HEX[byte >> 4]}${HEX[byte & 15]}`;
  }
  return encoded;
}

function needsEncoding(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (!isPlain(text.charCodeAt(i))) return true;
  return false;
}

/** Space to tilde, without the percent sign. */
function isPlain(code: number): boolean {
  return code >= 0x20 && code <= 0x7e && code !== 0x25;
}

/** Inverse of encodeMessageText; what is no percent code stays as it is. Takes and gives latin1. */
export function decodeMessageText(encoded: string): string {
  let text = '';
  for (let i = 0; i < encoded.length; i++) {
    const code = encoded[i] === '%' ? hexByte(encoded, i + 1) : -1;
    if (code < 0) {
      text += encoded[i];
      continue;
    }
    text += String.fromCharCode(code);
    i += 2;
  }
  return text;
}

function hexByte(text: string, at: number): number {
  if (at + 2 > text.length) return -1;
  const high = HEX.indexOf((text[at] as string).toUpperCase());
  const low = HEX.indexOf((text[at + 1] as string).toUpperCase());
  return high < 0 || low < 0 ? -1 : high * 16 + low;
}

/** By the last character of a grpc-timeout. */
const UNIT_US: Readonly<Record<string, number>> = {
  H: 3_600_000_000,
  M: 60_000_000,
  S: 1_000_000,
  m: 1000,
  u: 1,
  n: 0.001,
};

/** Microseconds of a `grpc-timeout`, or grpc-go's complaint. */
export function parseTimeout(text: string): number | string {
  if (text.length < 2) return `transport: timeout string is too short: ${quoteGo(text)}`;
  if (text.length > 9) return `transport: timeout string is too long: ${quoteGo(text)}`;
  const unitUs = UNIT_US[text[text.length - 1] as string];
  if (unitUs === undefined) return `transport: timeout unit is not recognized: ${quoteGo(text)}`;
  const digits = text.slice(0, -1);
  let value = 0;
  for (let i = 0; i < digits.length; i++) {
    const digit = digits.charCodeAt(i) - 0x30;
    if (digit < 0 || digit > 9) {
      return `strconv.ParseUint: parsing ${quoteGo(digits)}: invalid syntax`;
    }
    value = value * 10 + digit;
  }
  return value * unitUs;
}

/** The largest unit that says it within the eight digits that are allowed. */
export function formatTimeout(timeoutUs: number): string {
  if (timeoutUs <= 0) return '0n';
  for (const [unit, us] of [
    ['u', 1],
    ['m', 1000],
    ['S', 1_000_000],
    ['M', 60_000_000],
  ] as const) {
    const value = Math.ceil(timeoutUs / us);
    if (value < 100_000_000) return `${value}${unit}`;
  }
  return `${Math.min(99_999_999, Math.ceil(timeoutUs / 3_600_000_000))}H`;
}

const GUNZIP_WORDS: Readonly<Record<Exclude<GunzipFailure, 'too-large'>, string>> = {
  'cut-off': 'unexpected EOF',
  'bad-header': 'gzip: invalid header',
  'bad-checksum': 'gzip: invalid checksum',
  // Go says at which byte; zlib does not tell.
  corrupt: 'flate: corrupt input',
};
/** Without extra fields, which is what Go's reader asks for first. */
const GZIP_HEADER_BYTES = 10;

/** Why a message cannot be unpacked, in the words of grpc-go and Go's gzip. */
export function gunzipComplaint(
  message: Uint8Array,
  failure: Exclude<GunzipFailure, 'too-large'>,
): string {
  const isGzip = message[0] === 0x1f && message[1] === 0x8b && message[2] === 8;
  let words = GUNZIP_WORDS[failure];
  // The first header is read apart from the rest, and as a whole before it is looked at.
  if (message.length < GZIP_HEADER_BYTES) words = message.length === 0 ? 'EOF' : 'unexpected EOF';
  else if (isGzip) return `grpc: failed to read decompressed data: ${words}`;
  return `grpc: failed to decompress the message: ${words}`;
}

/** As much of a text as anybody reads in a complaint; etcd repeats all of it. */
export function excerptOf(text: string): string {
  const isLong = text.length > QUOTED_CHARACTERS_MAX;
  return isLong ? `${text.slice(0, QUOTED_CHARACTERS_MAX)}…` : text;
}

/** A latin1 string (bytes of the wire) in Go's quotes; bytes outside of ASCII as hex. */
export function quoteGo(text: string): string {
  const end = Math.min(text.length, QUOTED_CHARACTERS_MAX);
  let quoted = '"';
  for (let i = 0; i < end; i++) {
    const code = text.charCodeAt(i);
    quoted += quotedByte(code);
  }
  return end < text.length ? `${quoted}…"` : `${quoted}"`;
}
