// Validates and normalizes the arguments of the public API, before anything is sent.
//
// An argument with one evident meaning is converted, such as the '30' of an environment variable.
// Anything else is a TypeError. An unknown option only warns, because programs share option objects,
// unless it is a misnamed one without which the call would have another result.

import { utf8 } from '../../base/bytes.js';
import { warnOnce } from '../../host/warnings.js';
import { SASL_MECHANISMS } from '../../wire/sasl.js';

/** Returns the normalized value, or throws a TypeError that mentions `name`. */
export type Check<Value = unknown> = (value: unknown, name: string) => Value;
export type Checks = Readonly<Record<string, Check>>;

/** Reports only the type of a string, which may be a secret. */
export function rejectArgument(name: string, accepted: string, value: unknown): never {
  const type = Object.prototype.toString.call(value).slice(8, -1);
  const isShown = /^(Number|BigInt|Boolean|Null|Undefined)$/.test(type);
  const received = isShown ? String(value) : `a value of type ${type}`;
  throw new TypeError(`etcdclient: ${name} must be ${accepted}; received ${received}`);
}

export const asIs: Check = (value) => value;

export const asString: Check<string> = (value, name) =>
  typeof value === 'string' ? value : rejectArgument(name, 'a string', value);

export const asName: Check<string> = (value, name) =>
  asString(value, name) || rejectArgument(name, 'a non-empty string', value);

export const asFunction: Check = (value, name) =>
  typeof value === 'function' ? value : rejectArgument(name, 'a function', value);

export const asBoolean: Check<boolean> = (value, name) => {
  if (value === true || value === 1 || value === 'true' || value === '1') return true;
  if (value === false || value === 0 || value === 'false' || value === '') return false;
  return rejectArgument(name, 'true or false', value);
};

export function numberWhere(accepted: string, isValid: (value: number) => boolean): Check<number> {
  return (value, name) => {
    const isNumeral =
      typeof value === 'bigint' || (typeof value === 'string' && value.trim() !== '');
    const number = isNumeral ? Number(value) : value;
    return typeof number === 'number' && isValid(number)
      ? number
      : rejectArgument(name, accepted, value);
  };
}

const fitsInt64 = (value: number): boolean => Math.abs(value) <= 2 ** 63;

export const asNumber = numberWhere('a number', (value) => !Number.isNaN(value));
export const asCount = numberWhere('a positive integer', (n) => Number.isSafeInteger(n) && n > 0);
const asInt64 = numberWhere('an integer', (value) => Number.isInteger(value) && fitsInt64(value));
const asFinite = numberWhere('a number of seconds', fitsInt64);

/** Saturates at 2^53, as the counters of the codecs do. */
export const asInteger: Check<number> = (value, name) =>
  Math.max(-(2 ** 53), Math.min(asInt64(value, name), 2 ** 53));

export const asSeconds: Check<number> = (value, name) =>
  asInteger(Math.trunc(asFinite(value, name)), name);

/** A number above 2^53 has lost digits, and would name another lease or member. */
export const asId: Check<bigint> = (value, name) => {
  const isNumeral = typeof value === 'string' && /^\s*(-?\d+|0x[\da-f]+)\s*$/i.test(value);
  const id = isNumeral || Number.isSafeInteger(value) ? BigInt(value as string) : value;
  if (typeof id === 'bigint' && id >= -(2n ** 63n) && id < 2n ** 64n) return id;
  return rejectArgument(name, 'a 64-bit ID (a bigint or a decimal string)', value);
};

/** An ID, or an object that has one. */
export const asReference: Check<bigint> = (value, name) =>
  asId(isRecord(value) ? (value.id ?? value) : value, name);

/** Does not rely on `instanceof`, which fails for the arrays of another realm, as under Jest. */
export const asBytes: Check<Uint8Array> = (value, name) => {
  if (typeof value === 'string') return utf8(value);
  if (value instanceof Uint8Array) return value.length > 0 ? value : asEmpty(value, name);
  if (ArrayBuffer.isView(value) && ((value as Uint8Array).BYTES_PER_ELEMENT ?? 1) === 1) {
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  }
  if (value instanceof ArrayBuffer) return new Uint8Array(value);
  if (Array.isArray(value) && value.every(isByte)) return Uint8Array.from(value);
  return rejectArgument(name, 'a string or a Uint8Array', value);
};

/** A transferred array looks empty, and would overwrite a value with nothing. */
function asEmpty(value: Uint8Array, name: string): Uint8Array {
  try {
    return new Uint8Array(value);
  } catch {
    return rejectArgument(name, 'a Uint8Array whose buffer has not been transferred', value);
  }
}

function isByte(value: unknown): boolean {
  return typeof value === 'number' && (value & 0xff) === value;
}

/** Excludes arrays, maps and promises, whose contents would be ignored. */
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) return false;
  return !(Symbol.iterator in value || value instanceof Promise || value instanceof Date);
}

/** An object that has the method `method`. */
export function objectWith(method: string, accepted: string): Check {
  return (value, name) =>
    isRecord(value) && typeof value[method] === 'function'
      ? value
      : rejectArgument(name, accepted, value);
}

export function arrayOf<Item>(check: Check<Item>): Check<Item[]> {
  return (value, name) =>
    Array.isArray(value)
      ? Array.from(value, (item, index) => check(item, `${name}[${index}]`))
      : rejectArgument(name, 'an array', value);
}

/** Ignores case and underscores. */
export function oneOf<Choice extends string>(choices: readonly Choice[]): Check<Choice> {
  return (value, name) => {
    if (choices.includes(value as Choice)) return value as Choice;
    const found = choices.find(
      (choice) => typeof value === 'string' && fold(choice) === fold(value),
    );
    return found ?? rejectArgument(name, `one of '${choices.join("', '")}'`, value);
  };
}

function fold(name: string): string {
  return name.toLowerCase().replaceAll('_', '');
}

export const REQUEST_CHECKS: Checks = {
  timeoutMs: asNumber,
  signal: objectWith('addEventListener', 'an AbortSignal'),
  requireLeader: asBoolean,
};

/** A normalized copy of the known options. `null` and `undefined` select the default. */
export function checkOptions<Options>(
  options: Options | undefined,
  checks: Checks = REQUEST_CHECKS,
  name = 'options',
): Options {
  const checked: Record<string, unknown> = {};
  if (options === undefined || options === null || options === false) return checked as Options;
  if (!isRecord(options) || 'aborted' in options) {
    rejectArgument(name, `an object with any of ${Object.keys(checks).join(', ')}`, options);
  }
  for (const key in checks) {
    const value = options[key];
    if (value !== undefined && value !== null) checked[key] = checks[key](value, `${name}.${key}`);
  }
  for (const key in options) {
    if (!Object.hasOwn(checks, key) && options[key] !== undefined) {
      warnUnknown(name, key, Object.keys(checks), options[key] ? checked : undefined);
    }
  }
  return checked as Options;
}

/** The names that other etcd clients and Node's `tls` use for our options. */
const SYNONYMS: Readonly<Record<string, RegExp>> = {
  endpoints: /^(host|url|addr|servers?$)/,
  account: /^(auth$|sasl|user|password|token)/,
  tls: /^(credentials|ssl)/,
  connectTimeoutMs: /^dial/,
  timeoutMs: /^deadline/,
  ttlSeconds: /^ex(pir|$)/,
  isLearner: /learner/,
  previous: /^prev/,
  fromRevision: /^(start|rev)/,
  descending: /order|reverse/,
  caPem: /^root/,
  certificatePem: /^cert/,
  keyPem: /^private/,
};

/** Without these, a key never expires, a call reaches another cluster or revision, or it lacks TLS. */
const ESSENTIAL = /^(ttlSeconds|lease|endpoints|tls|caPem|isLearner|revision|fromRevision)$/;

/** With `accepted`, the known options that were given, it throws if `key` stands for an essential one. */
export function warnUnknown(
  name: string,
  key: string,
  known: readonly string[],
  accepted?: object,
): void {
  const given = fold(key);
  const meant =
    known.find((each) => SYNONYMS[each]?.test(given)) ??
    known.find((each) => fold(each).startsWith(given) || given.startsWith(fold(each)));
  const advice = meant === undefined ? `the known ones are: ${known.join(', ')}` : `use "${meant}"`;
  if (accepted && meant && ESSENTIAL.test(meant) && !(meant in accepted))
    throw new TypeError(
      `etcdclient: ${name} has the unknown property ${JSON.stringify(key)}; ${advice}`,
    );
  warnOnce(
    `etcdclient: ignoring the unknown property ${JSON.stringify(key)} of ${name}; ${advice}`,
  );
}

export const asAccount: Check = (value, name) => {
  const checks = {
    user: asString,
    password: asString,
    token: asString,
    saslMechanism: oneOf(SASL_MECHANISMS),
  };
  const account = checkOptions(value as object, checks, name);
  if ('saslMechanism' in account) {
    const needed = account.saslMechanism === 'OAUTHBEARER' ? ['token'] : ['user', 'password'];
    if (needed.every((field) => field in account)) return account;
    return rejectArgument(name, `{ ${needed.join(', ')} } for ${account.saslMechanism}`, value);
  }
  // `{ user: process.env.USER }` without the variable works while authentication is disabled.
  if ('user' in account || 'token' in account || !('password' in account)) return account;
  return rejectArgument(name, '{ user, password } or { token }', value);
};

export const asEndpoints: Check<string[]> = (value, name) => {
  if (typeof value === 'string') return value.split(',');
  if (Array.isArray(value)) return arrayOf(asString)(value, name);
  return rejectArgument(name, 'a string or an array of strings', value);
};
