// PEM (RFC 7468): how certificates, keys and revocation lists lie in files. What stands between the
// blocks is for people and skipped; so is a block that is no Base64, as an encrypted key is none.

import { decodeBase64, encodeBase64 } from './base64.js';

export interface PemBlock {
  /** `CERTIFICATE`, `PRIVATE KEY`, … */
  readonly label: string;
  readonly bytes: Uint8Array;
}

/** A block whose first line is commented out with `#` is skipped. */
const BLOCK = /-----BEGIN (?<!#.{0,80})([^\r\n-]+)-----([^-]*)-----END \1-----/g;
const ENCRYPTED_KEY = /BEGIN ENCRYPTED PRIVATE KEY-----|PRIVATE KEY-----\s*Proc-Type: *4,ENCRYPTED/;
const LINE_CHARACTERS = 64;

export function decodePem(text: string): PemBlock[] {
  const blocks: PemBlock[] = [];
  // PEM is ASCII, so dropping zero bytes decodes the UTF-16 that Windows PowerShell writes.
  for (const [, label = '', body = ''] of text.replaceAll('\0', '').matchAll(BLOCK)) {
    const bytes = decodeBase64(body.replace(/\s+/g, ''), 'standard');
    if (bytes !== undefined) blocks.push({ label, bytes });
  }
  return blocks;
}

/** In DER. */
export function certificatesIn(text: string | undefined): Uint8Array[] {
  // JavaScript callers of the client also pass Buffers.
  const blocks = decodePem(String(text ?? ''));
  return blocks.filter(({ label }) => label === 'CERTIFICATE').map(({ bytes }) => bytes);
}

/** Whether `decodePem` skips a block that is not commented out. */
export function hasDamagedPemBlock(text: string): boolean {
  const starts = text.replaceAll('\0', '').match(/-----BEGIN (?<!#.{0,80})/g) ?? [];
  return starts.length > decodePem(text).length;
}

/** Whether the text ends within a BEGIN line. */
export function isCutPem(text: string): boolean {
  return /\n-{1,5}(B|BE|BEG|BEGI|BEGIN( [A-Z0-9 ]*)?)?$/.test(text.replaceAll('\0', ''));
}

export function encodePem({ label, bytes }: PemBlock): string {
  const digits = encodeBase64(bytes, 'standard');
  const lines: string[] = [];
  for (let at = 0; at < digits.length; at += LINE_CHARACTERS) {
    lines.push(digits.slice(at, at + LINE_CHARACTERS));
  }
  return `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n`;
}

/** The error for a key that needs a passphrase, in PKCS #8 or the traditional form. */
export function encryptedKeyError(text: string, source: string): string | undefined {
  if (!ENCRYPTED_KEY.test(text.replaceAll('\0', ''))) return undefined;
  if (decodePem(text).some(({ label }) => /^(RSA |EC )?PRIVATE KEY$/.test(label))) return undefined;
  return `the private key in ${source} is encrypted; decrypt it with "openssl pkey"`;
}

/** Rewrites PEM for OpenSSL, which silently stops at blank lines, indentation or CR line ends. */
export function normalizePem(text: string): string {
  return decodePem(text).map(encodePem).join('') || text;
}
