// The forms of the tables' rows. A row is one exchange with both servers; tables are read from top
// to bottom, each row relying on the state that the rows before it left.
//
// `expects` is what the *real* server must answer ('OK' or a gRPC code's name): it keeps the table
// honest, since two servers that both refuse a badly written request would agree too.

import type { Literal } from './literal.js';
import type { RawRequest } from './raw-request.js';

export const CODES = [
  'OK',
  'Canceled',
  'Unknown',
  'InvalidArgument',
  'DeadlineExceeded',
  'NotFound',
  'AlreadyExists',
  'PermissionDenied',
  'ResourceExhausted',
  'FailedPrecondition',
  'Aborted',
  'OutOfRange',
  'Unimplemented',
  'Internal',
  'Unavailable',
  'DataLoss',
  'Unauthenticated',
] as const;
export type CodeName = (typeof CODES)[number];

/** `any`: whatever comes, such as for a lease that may be there already. */
export type Expected = CodeName | 'any';

export interface RowOptions {
  /** Names for values of the answer: name → path in the last message, such as `header.revision`. */
  readonly save?: Readonly<Record<string, string>>;
  readonly metadata?: Readonly<Record<string, string>>;
  readonly deadlineMs?: number;
  /** Answers of this row differ between two runs of one server: only the status is compared. */
  readonly statusOnly?: boolean;
  /** Messages come by the clock: of equal ones in a row only the first is compared. */
  readonly isPeriodic?: boolean;
}

/** A unary or server-streaming call: what it shows, method, request, expected code. */
export type CallRow = readonly [
  name: string,
  method: string,
  request: Literal,
  expects: Expected,
  options?: RowOptions,
];

/** A request below gRPC; `expects` is the grpc-status name, or `HTTP <status>` without one. */
export interface RawRow {
  readonly name: string;
  readonly raw: RawRequest;
  readonly expects: string;
}

/** What happens on a stream, in order. */
export type Act =
  | { readonly send: Literal }
  /** Wait for this many more messages. */
  | { readonly receive: number }
  /** Wait for one more message, or for the end. */
  | { readonly settles: true }
  /** Watch only: wait for this many more events, however they are spread over messages. */
  | { readonly events: number }
  /** Watch only: asks for progress and waits for the answer, which all earlier events precede. */
  | { readonly caughtUp: true }
  /** Nothing may arrive meanwhile. */
  | { readonly silentMs: number }
  | { readonly call: readonly [method: string, request: Literal] }
  | { readonly halfClose: true }
  | { readonly cancel: true }
  /** The call must end by itself with this code. */
  | { readonly ends: CodeName };

export interface SessionRow {
  readonly name: string;
  readonly session: string;
  readonly script: readonly Act[];
  readonly options?: RowOptions;
}

/** Two requests that differ in one field, asked from the same beginning (see pairs). */
export interface PairRow {
  readonly pair: string;
  readonly one: Row;
  readonly other: Row;
  /** Runs before each of them, and lays out the same keys each time. */
  readonly before: readonly Row[];
  /** Runs after each of them: its answers count as theirs. */
  readonly after: readonly Row[];
}

export type Row = CallRow | RawRow | SessionRow | PairRow;

export interface Table {
  readonly topic: string;
  /**
   * `after`: leaves ids of the server's choice in the store, so no hash can agree from then on.
   * `alone`: needs servers of its own and runs only when `--only` names it.
   */
  readonly phase: 'before' | 'after' | 'alone';
  readonly rows: readonly Row[];
}

type CallCase = readonly [name: string, fields: Literal, expects?: Expected, options?: RowOptions];

/** Rows for one method. Each case adds its fields to `shared`, and may expect another code. */
export function calls(
  method: string,
  shared: Literal,
  usual: Expected,
  cases: readonly CallCase[],
): CallRow[] {
  return cases.map(([name, fields, expects = usual, options]) => {
    const row = [name, method, { ...shared, ...fields }, expects] as const;
    return options === undefined ? row : [...row, options];
  });
}

/** `count` things made from their number; for requests with many operations. */
export function times<T>(count: number, make: (index: number) => T): T[] {
  return Array.from({ length: count }, (_, index) => make(index));
}

/** Whether a row or request holds the word anywhere, in whatever case. */
export function mentions(value: unknown, word: string): boolean {
  return JSON.stringify(value).toLowerCase().includes(word.toLowerCase());
}
