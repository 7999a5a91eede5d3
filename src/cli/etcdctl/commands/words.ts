// Words of a line that is typed into a transaction or an interactive watch, cut as a shell does:
// double quotes with Go's escapes, single quotes without any. Words are bytes, one a character.

import { ExitCode, Failure } from '../../command/failure.js';
import { bytesOf, unquote } from '../../command/go-text.js';

const WORD = /"(?:[^"\\]|\\.)*"|'[^']*'|[^'"\t\n\f\r ][^\t\n\f\r ]*[^'"\t\n\f\r ]?/g;

export function wordsOf(line: string): string[] {
  if (/['"]/.test(line.replace(WORD, ''))) {
    const message = `a quote is not closed; close it on the same line, and write a line break as \\n`;
    throw new Failure(ExitCode.invalidInput, message);
  }
  return (line.match(WORD) ?? []).map((word) => {
    if (word.startsWith("'")) return bytesOf(word.slice(1, -1));
    if (!word.startsWith('"')) return bytesOf(word);
    const read = unquote(word);
    if (read === undefined) throw new Failure(ExitCode.invalidInput, 'invalid syntax');
    return read.latin1;
  });
}
