// A condition of a transaction as people write it: `mod("key") > "0"`.
//
// Target, key in brackets, operator, value, blanks around the operator; only punctuation, an `and`
// or a comment may follow.
// Key and value are quoted as in Go. The complaint says how far the line was understood.

import { fromLatin1 } from '../../../../base/bytes.js';
import {
  type Compare,
  CompareResult,
  CompareTarget,
  newCompare,
} from '../../../../wire/gen/etcdserverpb.js';
import { ExitCode, Failure } from '../../../command/failure.js';
import { bytesOf, parseInteger, quoteBytes, unquote } from '../../../command/go-text.js';

const OPERATORS: Readonly<Record<string, number>> = {
  '=': CompareResult.equal,
  '!=': CompareResult.notEqual,
  '>': CompareResult.greater,
  '<': CompareResult.less,
};

/** What is compared, from the value's text; a text that is no such value is none. */
const TARGETS: Readonly<Record<string, (value: string) => Partial<Compare> | undefined>> = {
  version: (value) => counter('version', value),
  create: (value) => counter('createRevision', value),
  mod: (value) => counter('modRevision', value),
  value: (value) => ({ target: CompareTarget.value, value: fromLatin1(value) }),
  lease: (value) => leaseTarget(value),
};

const SHORT_TARGETS: Readonly<Record<string, string>> = {
  ver: 'version',
  c: 'create',
  m: 'mod',
  val: 'value',
};

const COMMENT = /(#|\/\/).*/;
const MORE_THAN_PUNCTUATION = /[^\s,;)]/;
const TRAILING_AND = /(&&|\band)\s*$/i;
/** Text that touches the closing quote, and leads to another quote. */
const REST_OF_VALUE = /^[^\s&|,;]*"/;
const ESCAPE_QUOTES = 'remove the extra quote, or write a quote inside the value as \\"';
const CONJUNCTION = /&&|\|\||\s(and|or)\s/i;
const ONE_PER_LINE = 'write one comparison per line; the transaction succeeds if all of them hold';

const COUNTER_TARGETS = {
  version: CompareTarget.version,
  createRevision: CompareTarget.create,
  modRevision: CompareTarget.mod,
} as const;

function counter(name: keyof typeof COUNTER_TARGETS, text: string): Partial<Compare> | undefined {
  const value = parseInteger(text, { base: 10 });
  if (typeof value === 'string') return undefined;
  return { target: COUNTER_TARGETS[name], [name]: Number(value) };
}

/** In hexadecimal, as leases are shown everywhere. */
function leaseTarget(text: string): Partial<Compare> | undefined {
  const lease = parseInteger(text, { base: 16 });
  return typeof lease === 'string' ? undefined : { target: CompareTarget.lease, lease };
}

/** `key = "value"`. An unquoted value is refused with < and >, where it would look numeric. */
function shortComparison(line: string): Compare | undefined {
  const bare = /^[^\s"'`(=!<>]+/.exec(line)?.[0];
  const key =
    bare === undefined ? quoted(line) : { latin1: bytesOf(bare), rest: line.slice(bare.length) };
  const [, operator, text] = /^\s*(!=|==?|<|>)\s*(.+)$/.exec(key?.rest ?? '') ?? [];
  if (key === undefined || text === undefined) return undefined;
  const isWord = operator.endsWith('=') && /^[^\s"'`=<>“”‘’]+$/.test(text);
  const value = isWord ? { latin1: bytesOf(text), rest: '' } : quoted(text);
  if (value?.rest !== '') return undefined;
  const result = OPERATORS[operator] ?? CompareResult.equal;
  return newCompare({ key: key.latin1, result, ...TARGETS.value(value.latin1) });
}

function quoted(text: string): ReturnType<typeof unquote> {
  const single = /^'([^']*)'(.*)$/.exec(text);
  return single === null ? unquote(text) : { latin1: bytesOf(single[1]), rest: single[2] };
}

export function parseComparison(line: string): Compare {
  const short = shortComparison(line);
  if (short !== undefined) return short;
  const bracket = line.indexOf('(');
  if (bracket < 0 && CONJUNCTION.test(line))
    throw malformed(`malformed comparison: ${line} (${ONE_PER_LINE})`);
  if (bracket < 0) throw malformed(`malformed comparison: ${line}`);
  const name = line.slice(0, bracket);
  const { key, operator, value, rest = '' } = scan(line.slice(bracket + 1));
  if (value === undefined) {
    const seen = `${name}(${quoteLatin1(key)}) ${operator} ""`;
    throw malformed(`malformed comparison: ${line}; got ${seen}`);
  }
  const ignored = rest.replace(COMMENT, '').replace(TRAILING_AND, '');
  if (MORE_THAN_PUNCTUATION.test(ignored)) {
    const advice = REST_OF_VALUE.test(ignored) ? ESCAPE_QUOTES : ONE_PER_LINE;
    throw malformed(`malformed comparison: ${line} (${advice})`);
  }
  const long = SHORT_TARGETS[name] ?? name;
  const target = Object.hasOwn(TARGETS, long) ? TARGETS[long] : undefined;
  if (target === undefined) {
    throw malformed(`malformed comparison: ${line} (unknown target ${name})`);
  }
  const compared = target(value);
  if (compared === undefined) throw malformed(`invalid txn compare request: ${line}`);
  const result = Object.hasOwn(OPERATORS, operator) ? OPERATORS[operator] : undefined;
  if (result === undefined) {
    throw malformed(`malformed comparison: ${line} (unknown operator ${operator})`);
  }
  return newCompare({ key, result, ...compared });
}

interface Scanned {
  readonly key: string;
  readonly operator: string;
  /** undefined: the line was not understood up to here. */
  readonly value: string | undefined;
  readonly rest?: string | undefined;
}

function scan(text: string): Scanned {
  const key = unquote(text.trimStart());
  if (key === undefined) return { key: '', operator: '', value: undefined };
  const match = /^\)[ \t]+(\S+)[ \t]*/.exec(key.rest);
  const operator = match?.[1] ?? '';
  const rest = key.rest.slice(match?.[0].length ?? 0);
  const value = match === null ? undefined : unquote(rest);
  return { key: key.latin1, operator, value: value?.latin1, rest: value?.rest };
}

function quoteLatin1(text: string): string {
  return quoteBytes(fromLatin1(text));
}

function malformed(message: string): Failure {
  return new Failure(ExitCode.invalidInput, message);
}
