// The differences that we want: the rows of test/interop/differences.yaml.
//
// A row says for which requests, in which field, what the real server says and what ours says
// instead, and why. A difference that no row covers fails the run, and so does a row that a full
// run never met: either we became equal, or the row was never true.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { Difference } from './compare.js';
import type { Plain, PlainValue } from './literal.js';
import { ROOT } from './root.js';

export const DIFFERENCES_FILE = 'test/interop/differences.yaml';

export interface AcceptedRow {
  readonly id: string;
  /** `KV.Range limit>0 sort_target!=0`: a method and conditions on one message of the request. */
  readonly request: string;
  /** Glob over the difference's path. */
  readonly field: string;
  /** Globs over each side's JSON. */
  readonly theirs: string;
  readonly ours: string;
  readonly reason: string;
}

/** What was asked when a difference appeared. */
export interface Question {
  readonly row: string;
  readonly method: string;
  readonly request: Plain;
}

const CONDITION = /^([\w.]+)(!=|>=|<=|=|>|<|~)(.*)$/;

export class Accepted {
  readonly rows: readonly AcceptedRow[];
  private readonly met = new Set<string>();

  constructor(rows: readonly AcceptedRow[]) {
    this.rows = rows;
  }

  /** The row that covers this difference; undefined means that it is not accepted. */
  rowFor(question: Question, difference: Difference): AcceptedRow | undefined {
    const row = this.rows.find(
      (candidate) =>
        isGlob(candidate.field, difference.path) &&
        isGlob(candidate.theirs, difference.theirs) &&
        isGlob(candidate.ours, difference.ours) &&
        asks(candidate.request, question),
    );
    if (row !== undefined) this.met.add(row.id);
    return row;
  }

  get unmet(): AcceptedRow[] {
    return this.rows.filter((row) => !this.met.has(row.id));
  }
}

/** All rows, for every suite that compares the servers. The parser rejects a repeated ID. */
export function readDifferences(path: string = join(ROOT, DIFFERENCES_FILE)): AcceptedRow[] {
  const rows: Record<string, Partial<AcceptedRow>> = parse(readFileSync(path, 'utf8'));
  return Object.entries(rows).map(([id, { request, field = '', theirs, ours, reason }]) => {
    if (!request || !theirs || !ours || !reason) throw new Error(`${path}: ${id} is incomplete`);
    return { id, request, field, theirs, ours, reason };
  });
}

/** The rows about gRPC responses. */
export function readAccepted(): AcceptedRow[] {
  return readDifferences().filter(({ id }) => id.startsWith('D'));
}

/** `*` stands for anything. */
function isGlob(glob: string, text: string): boolean {
  const parts = glob.split('*').map((part) => part.replace(/[.+?^${}()|[\]\\]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`, 's').test(text);
}

function asks(pattern: string, question: Question): boolean {
  const [method = '', ...conditions] = pattern.split(' ').filter((word) => word !== '');
  if (!isGlob(method, question.method)) return false;
  const aboutRow = conditions.filter((condition) => condition.startsWith('row~'));
  const aboutRequest = conditions.filter((condition) => !condition.startsWith('row~'));
  const rowText = question.row.replaceAll(' ', '-');
  return (
    aboutRow.every((condition) => rowText.includes(condition.slice('row~'.length))) &&
    (aboutRequest.length === 0 || someMessage(question.request, aboutRequest))
  );
}

/** Whether the request, or any message inside it, meets all conditions. */
function someMessage(value: PlainValue, conditions: readonly string[]): boolean {
  if (Array.isArray(value)) return value.some((item) => someMessage(item, conditions));
  if (typeof value !== 'object') return false;
  return (
    conditions.every((condition) => meets(value, condition)) ||
    Object.values(value).some((item) => someMessage(item, conditions))
  );
}

/** An absent field counts as proto3's default. */
function meets(message: Plain, condition: string): boolean {
  const [, field = '', operator = '', wanted = ''] = CONDITION.exec(condition) ?? [];
  if (field === '') throw new Error(`${DIFFERENCES_FILE}: bad condition ${condition}`);
  const value = message[field] ?? (/^-?\d+$/.test(wanted) ? 0 : wanted === 'false' ? false : '');
  const text = String(value);
  if (operator === '=') return text === wanted;
  if (operator === '!=') return text !== wanted;
  if (operator === '~') return text.includes(wanted);
  const order = Number(value) - Number(wanted);
  if (operator === '>') return order > 0;
  if (operator === '<') return order < 0;
  return operator === '>=' ? order >= 0 : order <= 0;
}
