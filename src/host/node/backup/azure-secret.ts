// Reads the account key or the SAS token from the environment, in the forms in which Azure's tools
// print them. No error quotes a value.

import type { Validity } from '../../object-store.js';

export type AzureSecret =
  | { readonly kind: 'key'; readonly key: string }
  | { readonly kind: 'sas'; readonly query: string; readonly validity: Validity | undefined }
  | { readonly kind: 'invalid'; readonly message: string };

/** HMAC-SHA256, in Base64. */
const SIGNATURE = /^[A-Za-z\d+/]{43}=$/;

export function readAzureSecret(env: NodeJS.ProcessEnv): AzureSecret | undefined {
  const key = unwrapped(env.AZURE_STORAGE_KEY);
  if (key !== '') return parseKey(key);
  const token = unwrapped(env.AZURE_STORAGE_SAS_TOKEN);
  return token === '' ? undefined : parseToken(token);
}

/** A file adds a newline, an editor wraps lines, and the Azure CLI prints quotes. */
function unwrapped(text = ''): string {
  return text.replace(/[\s"']/g, '');
}

function parseKey(key: string): AzureSecret {
  if (/^[\w+/-]+=*$/.test(key)) return { kind: 'key', key };
  return invalid(
    'AZURE_STORAGE_KEY is not an account key; give only the AccountKey of a connection string, and put a SAS token in AZURE_STORAGE_SAS_TOKEN',
  );
}

function parseToken(text: string): AzureSecret {
  const fields = fieldsOf(text);
  if (!fields.has('sig')) {
    return invalid(
      'AZURE_STORAGE_SAS_TOKEN has no signature (sig=); quote the token, because a shell ends it at &, and put an account key in AZURE_STORAGE_KEY',
    );
  }
  if (!fields.has('sv') || !SIGNATURE.test(fields.get('sig') ?? '')) {
    return invalid(
      'AZURE_STORAGE_SAS_TOKEN lacks its version (sv=) or has a malformed signature (sig=); copy the whole token again',
    );
  }
  return { kind: 'sas', query: fields.toString(), validity: validityOf(fields) };
}

/** The token can be part of a URL or a connection string, and escaped for HTML, JSON or a URL. */
function fieldsOf(text: string): URLSearchParams {
  const query = text
    .replace(/&amp;|\\u0026/g, '&')
    .replace(/^.*(\?|SharedAccessSignature=)/, '')
    .replace(/;.*/, '');
  // No field has a space, so a plus sign is from a token that was decoded already.
  const parse = (encoded: string) => new URLSearchParams(encoded.replaceAll('+', '%2B'));
  const isEncodedTwice = /sig%3D|sig=[^&]*%25/i.test(query);
  return parse(isEncodedTwice ? query.replace(/%[\da-f]{2}/gi, decodeByte) : query);
}

function decodeByte(escaped: string): string {
  return String.fromCharCode(Number.parseInt(escaped.slice(1), 16));
}

/** A user delegation SAS also ends with its key. A stored access policy can hide both times. */
function validityOf(fields: URLSearchParams): Validity | undefined {
  const timesOf = (...names: string[]): number[] =>
    names.map((name) => Date.parse(fields.get(name) ?? '')).filter(Number.isFinite);
  const ends = timesOf('se', 'ske');
  if (ends.length === 0) return undefined;
  return { startMs: Math.max(0, ...timesOf('st', 'skt')), endMs: Math.min(...ends) };
}

function invalid(message: string): AzureSecret {
  return { kind: 'invalid', message };
}
