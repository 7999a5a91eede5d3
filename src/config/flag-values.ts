// Values of flags: Go's syntax for booleans, numbers and durations, and etcd's for URLs.
// Source: Go strconv and time.ParseDuration.

/** strconv.ParseBool; nothing else is a boolean. */
const BOOLEANS: Readonly<Record<string, boolean>> = {
  '1': true,
  t: true,
  T: true,
  true: true,
  TRUE: true,
  True: true,
  '0': false,
  f: false,
  F: false,
  false: false,
  FALSE: false,
  False: false,
};

export function isBoolean(text: string): boolean {
  return Object.hasOwn(BOOLEANS, text);
}

export function parseBoolean(text: string): boolean {
  return isBoolean(text) && BOOLEANS[text] === true;
}

/** Go's base 0: 0x, 0o, 0b, a leading 0 for octal, `_` between digits. */
export function parseInteger(text: string): bigint | undefined {
  const match = /^([+-]?)(0[xX]|0[oO]|0[bB]|0(?=[0-7_]))?([0-9a-fA-F_]+)$/.exec(text);
  if (match === null) return undefined;
  const prefix = (match[2] ?? '').toLowerCase();
  const grouped = match[3] ?? '';
  // Between digits, or behind a prefix.
  if (/__|_$/.test(grouped) || (prefix === '' && grouped.startsWith('_'))) return undefined;
  const digits = grouped.replaceAll('_', '');
  const pattern = { '0x': /^[0-9a-fA-F]+$/, '0b': /^[01]+$/, '0o': /^[0-7]+$/, '0': /^[0-7]+$/ };
  const allowed = pattern[prefix as keyof typeof pattern] ?? /^[0-9]+$/;
  if (!allowed.test(digits) || (prefix === '' && /^0\d/.test(digits))) return undefined;
  const value = BigInt((prefix === '0' ? '0o' : prefix) + digits);
  return match[1] === '-' ? -value : value;
}

/** Both signs for micro: U+00B5 and U+03BC look alike. */
const UNIT_MS: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  μs: 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
};

/** Go counts nanoseconds in 63 bits: 292 years. */
const DURATION_MS_MAX = 2 ** 63 / 1e6;

/** Go's duration syntax (`1h30m`, `1.5s`, `0`); undefined: not a duration. */
export function parseDurationMs(text: string): number | undefined {
  const sign = text.startsWith('-') ? -1 : 1;
  const body = text.replace(/^[+-]/, '');
  // The only number without a unit.
  if (body === '0') return 0;
  if (!/^((\d+\.?\d*|\.\d+)(ns|us|µs|μs|ms|s|m|h))+$/.test(body)) return undefined;
  let totalMs = 0;
  for (const part of body.matchAll(/(\d+\.?\d*|\.\d+)(ns|us|µs|μs|ms|s|m|h)/g)) {
    totalMs += Number(part[1]) * (UNIT_MS[part[2] ?? ''] ?? 0);
  }
  return totalMs > DURATION_MS_MAX ? undefined : sign * totalMs;
}

/** Comma-separated URLs: trimmed, sorted, without duplicates. */
export function splitUrls(text: string): string[] {
  return [...new Set(text.split(',').map((url) => url.trim()))].sort();
}
