// The differences that we want: the rows of docs/reference/DIFFERENCES.md, read by machine.
//
// A row says for which requests, in which field, what the real server says and what ours says
// instead, and why. A difference that no row covers fails the run, and so does a row that a full
// run never met: either we became equal, or the row was never true.

import { readFileSync } from 'node:fs';
import type { Difference } from './compare.js';
import type { Plain, PlainValue } from './literal.js';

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

/** Table rows whose first cell is an id such as `D7`; all other text of the page is for people. */
export function readAccepted(path: string): AcceptedRow[] {
  const rows: AcceptedRow[] = [];
  for (const line of readFileSync(path, 'utf8').split('\n')) {
    const cells = line.split(/(?<!\\)\|/).map(cellText);
    const [, id = '', request = '', field = '', theirs = '', ours = '', reason = ''] = cells;
    if (!/^D\d+$/.test(id)) continue;
    if (cells.length !== 8) throw new Error(`${path}: row ${id} has ${cells.length - 2} cells`);
    if (rows.some((row) => row.id === id)) throw new Error(`${path}: two rows ${id}`);
    if (reason === '') throw new Error(`${path}: row ${id} has no reason`);
    rows.push({ id, request, field, theirs, ours, reason });
  }
  return rows;
}

function cellText(cell: string): string {
  return cell
    .trim()
    .replaceAll('\\|', '|')
    .replace(/^`(.*)`$/, '$1');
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
  if (field === '') throw new Error(`docs/reference/DIFFERENCES.md: bad condition ${condition}`);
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
