// Why a text is not a value of an option, in the words of Go and etcd. The same words come from the
// command line and from the environment.
// Source: Go strconv; etcd pkg/flags, client/pkg/types/urls.go.

import { quote } from '../base/quote.js';
import { urlsComplaint } from '../cluster/peer-urls.js';
import type { OptionRow } from './option-row.js';
import { isBoolean, parseDurationMs, parseInteger } from './flag-values.js';
import { parseGates } from './gate-values.js';

/** Of a browser extension or a desktop application, as in `tauri://localhost`. `ws` and a mistyped `https` are not. */
export const APPLICATION_SCHEME = /^(?!htt|[htps]+:|wss?:|unixs?:)[a-z][a-z\d+.-]*:\/\//;
/** Go etcd's message for this blames the missing port. */
const PATH_WITHOUT_PORT = /^https?:\/\/[^:/]+\//;
const INT64_END = 2n ** 63n;
const UINT64_END = 2n ** 64n;
const UINT32_END = 2n ** 32n;

type ValueRow = Pick<OptionRow, 'type'> & Partial<OptionRow>;

export function valueComplaint(row: ValueRow, text: string): string | undefined {
  const error = typeError(row, text);
  return error === 'parse error' ? (expectedSyntax(row) ?? error) : error;
}

/** What to type for a flag that Go etcd lacks. */
export function expectedSyntax({ isExtension, name = '', type }: ValueRow): string | undefined {
  if (!isExtension) return undefined;
  if (type === 'bool') return 'expected true or false';
  if (type === 'duration')
    return 'expected a duration in ms, s, m or h, such as 30s, or 168h for 7 days';
  if (name.endsWith('-bytes'))
    return 'expected a number of bytes without a unit, such as 1073741824 for 1 GiB';
  if (name.endsWith('-size')) return 'expected a number of MiB without a unit, such as 100';
  return type === 'uint' ? 'expected a non-negative integer' : undefined;
}

function typeError(row: Pick<OptionRow, 'type' | 'choices'>, text: string): string | undefined {
  switch (row.type) {
    case 'bool':
      return isBoolean(text) ? undefined : 'parse error';
    case 'int':
    case 'int64':
      return integerComplaint(text, -INT64_END, INT64_END);
    case 'uint':
    case 'uint64':
      return isSigned(text) ? 'parse error' : integerComplaint(text, 0n, UINT64_END);
    case 'uint32':
      return uint32Complaint(text);
    case 'ratio':
      return /^(0|0?\.\d+)$/.test(text) ? undefined : 'must be at least 0 and below 1, such as 0.5';
    case 'duration':
      return parseDurationMs(text) === undefined ? 'parse error' : undefined;
    case 'urls':
      return text === '' ? undefined : urlsComplaint(text.split(','));
    case 'origins':
      return text === '*' ? undefined : originsComplaint(text);
    case 'choice':
      return row.choices?.includes(text) === false ? 'invalid value' : undefined;
    case 'choices':
      return choicesComplaint(row.choices ?? [], text);
    case 'gates': {
      const gates = parseGates(text);
      return typeof gates === 'string' ? gates : undefined;
    }
    default:
      return undefined;
  }
}

function integerComplaint(text: string, least: bigint, end: bigint): string | undefined {
  const value = parseInteger(text);
  if (value === undefined) return 'parse error';
  return value < least || value >= end ? 'value out of range' : undefined;
}

/** Go's ParseUint takes no sign, not even of zero. */
function isSigned(text: string): boolean {
  return text.startsWith('-') || text.startsWith('+');
}

/** A Value of etcd's own (flags.NewUint32Value): it says more than Go's flags. */
function uint32Complaint(text: string): string | undefined {
  const value = isSigned(text) ? undefined : parseInteger(text);
  if (value !== undefined && value < UINT32_END) return undefined;
  const words = value === undefined ? 'invalid syntax' : 'value out of range';
  return `strconv.ParseUint: parsing ${quote(text)}: ${words}`;
}

/** etcd wants a port in each; browsers leave the usual ones out of what they send. */
function originsComplaint(text: string): string | undefined {
  const all = text.split(',').map((url) => url.trim().replace(/:\*$/, ':80'));
  const invalid = all.find((url) =>
    APPLICATION_SCHEME.test(url) ? !/:\/\/[^/]+$/.test(url) : PATH_WITHOUT_PORT.test(url),
  );
  if (invalid !== undefined) return `URL must have a host and no path: ${invalid}`;
  const urls = all.filter((url) => !APPLICATION_SCHEME.test(url));
  return urlsComplaint(urls.map((url) => (/^https?:\/\/[^:/]+$/.test(url) ? `${url}:80` : url)));
}

function choicesComplaint(choices: readonly string[], text: string): string | undefined {
  const wrong = text.split(',').find((choice) => !choices.includes(choice));
  return wrong === undefined ? undefined : `invalid value ${quote(wrong)}`;
}
