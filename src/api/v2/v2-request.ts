// Parses a request to /v2/keys. The checks have etcd's order, because the first error is reported.
// Source: etcd 3.5 server/etcdserver/api/v2http/client.go; Go's net/url for forms.

import { cleanPath } from '../../wire/http-target.js';
import { V2Error } from './v2-errors.js';

/** Each level is a comparison of a transaction, which has at most 128 by default. */
const V2_PATH_DEPTH_MAX = 100;
const V2_TTL_SECONDS_MAX = 1_000_000_000;

export interface V2Request {
  readonly method: string;
  /** Without a trailing slash, so the root's is empty. */
  readonly path: string;
  readonly value: string;
  readonly prevValue: string;
  readonly prevIndex: number;
  readonly waitIndex: number;
  readonly ttl: number | undefined;
  readonly prevExist: boolean | undefined;
  readonly flags: ReadonlySet<Flag>;
}

const FLAGS = ['recursive', 'sorted', 'wait', 'dir', 'quorum', 'stream'] as const;
type Flag = (typeof FLAGS)[number] | 'noValueOnSuccess' | 'refresh';
const NAMES = new Set([
  ...[...FLAGS, 'noValueOnSuccess', 'refresh'],
  ...['value', 'prevValue', 'prevIndex', 'waitIndex', 'ttl', 'prevExist'],
]);
const FIELDS_MAX = 1000;
const ALL_FLAGS: readonly Flag[] = [...FLAGS, 'noValueOnSuccess', 'refresh'];
const TRUE = new Set<string | undefined>(['1', 't', 'T', 'true', 'TRUE', 'True']);
const BOOLEANS = new Set([...TRUE, undefined, '0', 'f', 'F', 'false', 'FALSE', 'False']);

/** `forms` are the body and the query. The first occurrence of a field counts. */
export function parseForm(forms: readonly string[]): Map<string, string> | V2Error {
  const fields = new Map<string, string>();
  for (const form of forms) {
    if (form === '') continue;
    const pairs = form.split('&', FIELDS_MAX + 1);
    if (pairs.length > FIELDS_MAX)
      return new V2Error('invalidForm', `more than ${FIELDS_MAX} fields`);
    for (const pair of pairs) {
      if (pair.includes(';'))
        return new V2Error('invalidForm', 'invalid semicolon separator in query');
      const equals = pair.includes('=') ? pair.indexOf('=') : pair.length;
      const parts = [pair.slice(0, equals), pair.slice(equals + 1)];
      const wrong = parts.map((part) => /%(?![\da-f]{2}).{0,2}/is.exec(part)).find(Boolean);
      if (wrong)
        return new V2Error('invalidForm', `invalid URL escape ${JSON.stringify(wrong[0])}`);
      // `unescape` gives one character for each %XX, which is what a latin1 string needs.
      const [name, value] = parts.map((part) => unescape(part.replaceAll('+', ' ')));
      if (NAMES.has(name) && !fields.has(name)) fields.set(name, value);
    }
  }
  return fields;
}

export function parseRequest(
  method: string,
  path: string,
  fields: ReadonlyMap<string, string>,
): V2Request | V2Error {
  const invalid = (name: string): string => `invalid value for "${name}"`;
  const isNumber = (name: string): boolean =>
    !fields.has(name) || /^\d{1,19}$/.test(fields.get(name) ?? '');
  const isTrue = (name: string): boolean => TRUE.has(fields.get(name));
  const isBoolean = (name: string): boolean => BOOLEANS.has(fields.get(name));
  const numberOf = (name: string): number => Math.min(Number(fields.get(name) ?? 0), 2 ** 53 - 1);

  const wrongIndex = ['prevIndex', 'waitIndex'].find((name) => !isNumber(name));
  if (wrongIndex) return new V2Error('indexNaN', invalid(wrongIndex));
  const wrongFlag = FLAGS.find((name) => !isBoolean(name));
  if (wrongFlag) return new V2Error('invalidField', invalid(wrongFlag));
  if (isTrue('wait') && method !== 'GET')
    return new V2Error('invalidField', '"wait" can only be used with GET requests');
  if (fields.get('prevValue') === '')
    return new V2Error('prevValueRequired', '"prevValue" cannot be empty');
  if (!isBoolean('noValueOnSuccess'))
    return new V2Error('invalidField', invalid('noValueOnSuccess'));
  const hasTtl = Boolean(fields.get('ttl'));
  if (hasTtl && !(isNumber('ttl') && numberOf('ttl') <= V2_TTL_SECONDS_MAX))
    return new V2Error('ttlNaN', invalid('ttl'));
  const wrongOption = ['prevExist', 'refresh'].find((name) => !isBoolean(name));
  if (wrongOption) return new V2Error('invalidField', `invalid value for ${wrongOption}`);
  const value = fields.get('value') ?? '';
  if (isTrue('refresh') && value !== '')
    return new V2Error('refreshValue', 'A value was provided on a refresh');
  if (isTrue('refresh') && !hasTtl) return new V2Error('refreshTtlRequired', 'No TTL value set');
  const clean = cleanPath(`/${path}`);
  if (clean.split('/', V2_PATH_DEPTH_MAX + 2).length > V2_PATH_DEPTH_MAX + 1)
    return new V2Error('invalidForm', `the key has more than ${V2_PATH_DEPTH_MAX} levels`);
  if (clean.length > 4096) return new V2Error('invalidForm', 'the key is longer than 4096 bytes');
  return {
    method,
    path: clean === '/' ? '' : clean,
    value,
    prevValue: fields.get('prevValue') ?? '',
    prevIndex: numberOf('prevIndex'),
    waitIndex: numberOf('waitIndex'),
    ttl: hasTtl ? numberOf('ttl') : undefined,
    prevExist: fields.has('prevExist') ? isTrue('prevExist') : undefined,
    flags: new Set(ALL_FLAGS.filter(isTrue)),
  };
}
