// Writes a tree as YAML in the style of `kubectl get -o yaml`. Every string reads back as the same
// string in YAML 1.1, in YAML 1.2 and in kubectl, whose parser has more forms of numbers than either.
//
// Time and output are linear in the size of the tree, so no pattern here may backtrack over its input
// more than once.

import { toBase64 } from './byte-text.js';

export type Tree = Scalar | readonly Tree[] | Names;
export type Names = ReadonlyMap<string, Tree>;

/** A scalar other than a string. Its text is written as it is. */
export class Plain {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

type Scalar = string | Plain;

const INDENT = '  ';
/** Deeper collections use flow style, because indentation multiplies the size by the depth. */
const INDENT_LENGTH_MAX = 80;
/** YAML limits a key without `?` to 1024 characters. */
const IMPLICIT_KEY_LENGTH_MAX = 1000;

/** Characters that a terminal acts on or hides, or that YAML forbids. */
const UNPRINTABLE = /(?![\t\n])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\ufffe\uffff]/gu;
/** A search for this is several times faster than one for Unicode categories. */
const NOT_PRINTABLE_ASCII = /[^\t\n -~]/;
/** Most names and keys. They have no syntax, and only one that starts with `e` can be a number. */
const WORD = /^[a-df-z/][\w./-]*$/i;
const SYNTAX = /^[\s,:[\]{}#&*!|>'"%@`]|^[?-]( |$)|^(---|\.\.\.)|: | #|[\s:]$/;
const KEYWORD = /^(~|null|true|false|yes|no|on|off|y|n|<<|=|[-+]?\.(inf|nan))$/i;
/** Applies after removing underscores, which kubectl ignores anywhere in a number. */
const NUMBER = /^[-+]?(0[box][-+]?[\da-f]*|[\d:]*(\.\d*)?(e[-+]?\d+)?)$/i;
const TIMESTAMP = /^\d{4}-\d\d?-\d\d?($|[t ])/i;
/** Parsers disagree on a block that starts with white space, or whose last line has only that. */
const AMBIGUOUS_BLOCK = /^\s|\n[ \t]+\n*$/;

/** The text lacks the line feed that ends its last line. */
export function yamlText(tree: Tree): string {
  // Parsers disagree on the indentation of a block that is a whole document.
  if (typeof tree === 'string') return inlineString(tree);
  const lines: string[] = [];
  writeNode(lines, tree, { head: '', indent: '' });
  return lines.join('\n');
}

export function binaryTree(bytes: Uint8Array): Plain {
  return new Plain(`!!binary ${toBase64(bytes)}`);
}

/** Tabs and line feeds count as printable. */
export function isPrintable(text: string): boolean {
  return !NOT_PRINTABLE_ASCII.test(text) || text.search(UNPRINTABLE) < 0;
}

/** The node's first line starts with `head`, and its other lines with `indent`. */
interface Position {
  readonly head: string;
  readonly indent: string;
}

function writeNode(lines: string[], tree: Tree, position: Position): void {
  const { head, indent } = position;
  if (typeof tree === 'string') writeString(lines, tree, position);
  else if (!isBlock(tree, indent)) lines.push(head + flowText(tree));
  else if (isList(tree)) writeList(lines, tree, position);
  else writeMapping(lines, tree, position);
}

function writeList(lines: string[], items: readonly Tree[], { head, indent }: Position): void {
  const inner = indent + INDENT;
  for (const [i, item] of items.entries())
    writeNode(lines, item, { head: `${i === 0 ? head : indent}- `, indent: inner });
}

function writeMapping(lines: string[], mapping: Names, { head, indent }: Position): void {
  const inner = indent + INDENT;
  let start = head;
  for (const [name, value] of mapping) {
    const key = inlineString(name);
    const isExplicit = key.length > IMPLICIT_KEY_LENGTH_MAX;
    if (isExplicit) lines.push(`${start}? ${key}`);
    const label = isExplicit ? `${indent}:` : `${start}${key}:`;
    // A list is not indented below its key.
    const below = isList(value) ? indent : inner;
    if (isBlock(value, below)) {
      lines.push(label);
      writeNode(lines, value, { head: below, indent: below });
    } else writeNode(lines, value, { head: `${label} `, indent: inner });
    start = indent;
  }
}

function writeString(lines: string[], text: string, { head, indent }: Position): void {
  if (!text.includes('\n') || !isPrintable(text) || AMBIGUOUS_BLOCK.test(text)) {
    lines.push(head + inlineString(text));
    return;
  }
  const chomping = text.endsWith('\n\n') ? '+' : text.endsWith('\n') ? '' : '-';
  lines.push(`${head}|${chomping}`);
  const body = chomping === '-' ? text : text.slice(0, -1);
  for (const line of body.split('\n')) lines.push(line && indent + line);
}

function isList(tree: Tree): tree is readonly Tree[] {
  return Array.isArray(tree);
}

function isBlock(tree: Tree, indent: string): tree is readonly Tree[] | Names {
  if (typeof tree === 'string' || tree instanceof Plain) return false;
  return indent.length <= INDENT_LENGTH_MAX && (isList(tree) ? tree.length : tree.size) > 0;
}

function flowText(tree: Tree): string {
  if (typeof tree === 'string') return quoted(tree);
  if (tree instanceof Plain) return tree.text;
  if (isList(tree)) return `[${tree.map(flowText).join(', ')}]`;
  const entries = Array.from(tree, ([name, value]) => {
    const key = quoted(name);
    return `${key.length > IMPLICIT_KEY_LENGTH_MAX ? '? ' : ''}${key}: ${flowText(value)}`;
  });
  return `{${entries.join(', ')}}`;
}

function inlineString(text: string): string {
  if (WORD.test(text) && !KEYWORD.test(text)) return text;
  if (/[\t\n]/.test(text) || !isPrintable(text)) return quoted(text);
  const isOtherType =
    KEYWORD.test(text) || NUMBER.test(text.replaceAll('_', '')) || TIMESTAMP.test(text);
  if (!isOtherType && !SYNTAX.test(text)) return text;
  return text.includes('"') && !text.includes("'") ? `'${text}'` : quoted(text);
}

function quoted(text: string): string {
  const json = JSON.stringify(text);
  if (isPrintable(json)) return json;
  return json.replace(UNPRINTABLE, (character) => {
    const digits = (character.codePointAt(0) ?? 0).toString(16);
    return digits.length > 4 ? `\\U${digits.padStart(8, '0')}` : `\\u${digits.padStart(4, '0')}`;
  });
}
