// The judge: asks both servers the same, compares the answers and keeps the account.
//
// Requests go out strictly one after the other (to both servers at once), since only equal
// histories have equal revisions. Each server has its own names and identities, so `$lease` in a
// request means the id which that very server gave.

import { type Accepted, type Question } from './accepted.js';
import { Channel, type RawAnswer } from './channel.js';
import { compared, type Difference } from './compare.js';
import type { Coverage } from './coverage.js';
import {
  decode,
  encode,
  isCanonical,
  type Literal,
  type Names,
  type Plain,
  resolved,
  withNames,
} from './literal.js';
import { Identities, normalized, normalizedError } from './normalize.js';
import { ordered } from './ordering.js';
import { CODES, type RowOptions } from './rows.js';
import type { Method, Schema } from './schema.js';

/** One of the two servers. */
export interface Side {
  readonly url: string;
  readonly channel: Channel;
  readonly names: Names;
  readonly identities: Identities;
}

export interface Finding {
  readonly question: Question;
  readonly difference: Difference;
  /** Id of the row that accepts it, if one does. */
  readonly acceptedBy: string | undefined;
}

/** What the real server said, for tables that expect and generators that follow. */
export interface Verdict {
  readonly code: number;
  readonly message: string;
  readonly messages: readonly Plain[];
  readonly equal: boolean;
}

export interface JudgeOptions {
  readonly theirsUrl: string;
  readonly oursUrl: string;
  readonly schema: Schema;
  readonly accepted: Accepted;
  readonly coverage: Coverage;
}

export class Judge {
  readonly theirs: Side;
  readonly ours: Side;
  readonly schema: Schema;
  readonly coverage: Coverage;
  readonly findings: Finding[] = [];
  requests = 0;
  successes = 0;
  /** While it is there, all that the real server answers is added to it. */
  listener: Plain[] | undefined;
  private readonly accepted: Accepted;

  constructor(options: JudgeOptions) {
    this.theirs = sideOf(options.theirsUrl);
    this.ours = sideOf(options.oursUrl);
    this.schema = options.schema;
    this.accepted = options.accepted;
    this.coverage = options.coverage;
  }

  get unaccepted(): Finding[] {
    return this.findings.filter((finding) => finding.acceptedBy === undefined);
  }

  close(): void {
    this.theirs.channel.close();
    this.ours.channel.close();
  }

  method(name: string): Method {
    const method = this.schema.get(name);
    if (method === undefined) throw new Error(`no method ${name} in schema.txt`);
    return method;
  }

  /** Asks a unary or server-streaming method on both sides. */
  async call(
    row: string,
    methodName: string,
    request: Literal,
    options: RowOptions = {},
  ): Promise<Verdict> {
    const method = this.method(methodName);
    const [theirs, ours] = await Promise.all([
      ask(this.theirs, method, request, options),
      ask(this.ours, method, request, options),
    ]);
    const plainRequest = theirs.code < 0 ? {} : resolved(method.input, request, this.theirs.names);
    this.coverage.asked(method.input, plainRequest);
    this.coverage.answered(methodName, theirs.code, normalizedError(theirs.message));
    const question = { row, method: methodName, request: plainRequest };
    const theirAnswer = answerOf(this.theirs, method, theirs, question);
    const ourAnswer = answerOf(this.ours, method, ours, question);
    learn(this.theirs, method, theirs, options);
    learn(this.ours, method, ours, options);
    const equal = this.compare(
      question,
      options.statusOnly === true ? { status: theirAnswer.status ?? '' } : theirAnswer,
      options.statusOnly === true ? { status: ourAnswer.status ?? '' } : ourAnswer,
    );
    this.count(theirs.code === 0);
    return {
      code: theirs.code,
      message: theirs.message,
      messages: theirs.messages.map((bytes) => decode(method.output, bytes)),
      equal,
    };
  }

  /** Compares two answers and records what differs; true if nothing unaccepted did. */
  compare(question: Question, theirs: Plain, ours: Plain): boolean {
    let equal = true;
    this.listener?.push(theirs);
    const differences = compared(theirs, ours);
    // Where another status is wanted, the rest of the answer differs as a matter of course.
    const status = differences.find((difference) => difference.path === 'status');
    const whole = status && this.accepted.rowFor(question, status)?.id;
    for (const difference of differences) {
      const acceptedBy = whole ?? this.accepted.rowFor(question, difference)?.id;
      this.findings.push({ question, difference, acceptedBy });
      if (acceptedBy === undefined) equal = false;
    }
    return equal;
  }

  count(success: boolean): void {
    this.requests += 1;
    if (success) this.successes += 1;
  }
}

function sideOf(url: string): Side {
  return { url, channel: new Channel(url), names: new Map(), identities: new Identities() };
}

function ask(
  side: Side,
  method: Method,
  request: Literal,
  options: RowOptions,
): Promise<RawAnswer> {
  const bytes = encodedOr(method, request, side.names);
  // A name that an earlier, differing answer did not give: the difference goes on.
  if (typeof bytes === 'string') return Promise.resolve(notAsked(bytes));
  const metadata = metadataOf(options, side.names);
  if (typeof metadata === 'string') return Promise.resolve(notAsked(metadata));
  const callOptions = {
    metadata,
    ...(options.deadlineMs === undefined ? {} : { deadlineMs: options.deadlineMs }),
  };
  return method.serverStream
    ? side.channel.serverStream(method.path, bytes, callOptions)
    : side.channel.unary(method.path, bytes, callOptions);
}

function encodedOr(method: Method, request: Literal, names: Names): Uint8Array | string {
  try {
    return encode(method.input, request, names);
  } catch (error) {
    return (error as Error).message;
  }
}

export function metadataOf(options: RowOptions, names: Names): Record<string, string> | string {
  try {
    const lines = Object.entries(options.metadata ?? {});
    return Object.fromEntries(lines.map(([name, value]) => [name, withNames(value, names)]));
  } catch (error) {
    return (error as Error).message;
  }
}

function notAsked(message: string): RawAnswer {
  return { code: -1, message, messages: [], leading: [], trailing: [] };
}

/** Everything of an answer that must be equal, as one plain value. */
function answerOf(side: Side, method: Method, raw: RawAnswer, question: Question): Plain {
  const decoded = raw.messages.map((bytes) => decode(method.output, bytes));
  const plains = decoded.map((plain, index) =>
    normalized(
      method.output,
      plain,
      side.identities,
      method.serverStream ? `${question.row}[${index}]` : question.row,
    ),
  );
  const messages = ordered(question.method, question.request, plains, decoded);
  return {
    status: statusText(raw.code, raw.message),
    ...(method.serverStream ? { messages } : (messages[0] ?? {})),
    canonical: raw.messages.every((bytes) => isCanonical(method.output, bytes)),
    leading: [...raw.leading],
    trailing: [...raw.trailing],
  };
}

export function statusText(code: number, message: string): string {
  return `${CODES[code] ?? code} ${normalizedError(message)}`.trim();
}

/** Takes `rev` and the values the row wants to name from the last message. */
function learn(side: Side, method: Method, raw: RawAnswer, options: RowOptions): void {
  const last = raw.messages.at(-1);
  if (last === undefined) return;
  const plain = decode(method.output, last);
  const revision = at(plain, 'header.revision');
  if (revision !== undefined && revision !== 0) side.names.set('rev', BigInt(revision));
  for (const [name, path] of Object.entries(options.save ?? {})) {
    const value = at(plain, path);
    if (value === undefined) continue;
    const isNumber = typeof value === 'number' || /^-?\d+$/.test(value);
    side.names.set(name, isNumber ? BigInt(value) : value);
  }
}

/** `members.0.ID` inside a plain value. */
function at(plain: Plain, path: string): string | number | undefined {
  let value: unknown = plain;
  for (const key of path.split('.')) {
    if (typeof value !== 'object' || value === null) return undefined;
    value = (value as Record<string, unknown>)[key];
  }
  return typeof value === 'string' || typeof value === 'number' ? value : undefined;
}
