// The syntax of data-driven test files, as the Go library of that name reads them.
//
//   command key key=value key=(value, value)
//   input lines, up to
//   ----
//   expected output, up to a blank line
//
// A doubled ---- encloses output that contains blank lines. `#` starts a comment between cases, a
// backslash at the end of a directive joins the next line.

export interface Argument {
  readonly key: string;
  readonly values: readonly string[];
}

export interface Directive {
  readonly command: string;
  readonly args: readonly Argument[];
  /** The lines between the directive and ----, trimmed as a whole. */
  readonly input: string;
  readonly expected: string;
  /** Of the directive's first line, from 1. */
  readonly line: number;
}

/** Something in a scenario file that no runner understands. */
export class ScenarioSyntaxError extends Error {
  override readonly name = 'ScenarioSyntaxError';
}

class Lines {
  private readonly lines: readonly string[];
  at = 0;

  constructor(text: string) {
    const lines = text.split('\n');
    if (lines[lines.length - 1] === '') lines.pop();
    this.lines = lines;
  }

  next(): string | undefined {
    const line = this.lines[this.at];
    if (line !== undefined) this.at += 1;
    return line;
  }
}

export function parseDirectives(text: string): Directive[] {
  const lines = new Lines(text);
  const directives: Directive[] = [];
  for (let line = lines.next(); line !== undefined; line = lines.next()) {
    const start = lines.at;
    const joined = joinContinued(line.trim(), lines);
    if (joined === '' || joined.startsWith('#')) continue;
    const { command, args } = parseDirective(joined);
    if (command === 'subtest') continue;
    const { input, separated } = readInput(lines);
    const expected = separated ? readExpected(lines) : '';
    directives.push({ command, args, input, expected, line: start });
  }
  return directives;
}

function joinContinued(first: string, lines: Lines): string {
  let joined = first;
  if (joined.startsWith('#')) return joined;
  while (joined.endsWith('\\')) {
    const next = lines.next();
    if (next === undefined) break;
    joined = `${joined.slice(0, -1)} ${next.trim()}`;
  }
  return joined.trim();
}

function readInput(lines: Lines): { input: string; separated: boolean } {
  const input: string[] = [];
  for (let line = lines.next(); line !== undefined; line = lines.next()) {
    if (line === '----') return { input: input.join('\n').trim(), separated: true };
    input.push(line);
  }
  return { input: input.join('\n').trim(), separated: false };
}

function readExpected(lines: Lines): string {
  let line = lines.next();
  if (line === '----') return readEnclosed(lines);
  let expected = '';
  for (; line !== undefined && line.trim() !== ''; line = lines.next()) expected += `${line}\n`;
  return expected;
}

function readEnclosed(lines: Lines): string {
  let expected = '';
  for (let line = lines.next(); line !== undefined; line = lines.next()) {
    if (line !== '----') {
      expected += `${line}\n`;
      continue;
    }
    const second = lines.next();
    if (second === '----') {
      lines.next();
      break;
    }
    expected += `${line}\n${second ?? ''}\n`;
  }
  return expected;
}

export function parseDirective(line: string): { command: string; args: Argument[] } {
  const end = indexOfAny(line, ' ', 0);
  const args: Argument[] = [];
  let at = skipSpaces(line, end);
  while (at < line.length) {
    const keyEnd = indexOfAny(line, ' =', at);
    const key = line.slice(at, keyEnd);
    if (key === '') throw new ScenarioSyntaxError(`cannot parse directive: ${line}`);
    let values: string[] = [];
    at = keyEnd;
    if (line[at] === '=') ({ values, at } = parseValues(line, at + 1));
    args.push({ key, values });
    at = skipSpaces(line, at);
  }
  return { command: line.slice(0, end), args };
}

function parseValues(line: string, from: number): { values: string[]; at: number } {
  if (line[from] !== '(') {
    const end = indexOfAny(line, ' ', from);
    return { values: [line.slice(from, end)], at: end };
  }
  const values: string[] = [];
  let at = from + 1;
  let start = at;
  for (let depth = 1; depth > 0; ) {
    const char = line[at];
    if (char === undefined) throw new ScenarioSyntaxError(`unclosed parenthesis: ${line}`);
    at += 1;
    if (char === '(') depth += 1;
    if (char === ')') depth -= 1;
    if (char === ',' && depth === 1) {
      values.push(line.slice(start, at - 1));
      at = skipSpaces(line, at);
      start = at;
    }
  }
  values.push(line.slice(start, at - 1));
  return { values, at };
}

function indexOfAny(text: string, chars: string, from: number): number {
  for (let at = from; at < text.length; at++) {
    if (chars.includes(text[at] ?? '')) return at;
  }
  return text.length;
}

function skipSpaces(text: string, from: number): number {
  let at = from;
  while (text[at] === ' ' || text[at] === '\t') at += 1;
  return at;
}
