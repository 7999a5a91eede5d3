// JSON in lines, without touching what it says: numbers keep all their digits, which JavaScript's
// own writer would round, and the order and doubles of names stay.

const INDENT = '  ';
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{},:]|[^\s[\]{},:"]+/g;

/** undefined: it is no JSON, or no object and no list. */
export function indentJson(text: string): string | undefined {
  if (!/^\s*[[{]/.test(text) || !isJson(text)) return undefined;
  const tokens = text.match(TOKEN) ?? [];
  let depth = 0;
  let lines = '';
  tokens.forEach((token, i) => {
    const isEmpty = /^[[{]$/.test(tokens[i - 1] ?? '');
    if (/^[\]}]$/.test(token)) {
      depth -= 1;
      lines += isEmpty ? token : newLine(depth) + token;
      return;
    }
    if (isEmpty) lines += newLine(depth);
    lines += token;
    if (/^[[{]$/.test(token)) depth += 1;
    else if (token === ',') lines += newLine(depth);
    else if (token === ':') lines += ' ';
  });
  return lines;
}

function newLine(depth: number): string {
  return `\n${INDENT.repeat(depth)}`;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
