// A tree of names and texts as YAML, in the manner of `kubectl get -o yaml`.

import { Document, type ScalarTag, type Tags } from 'yaml';

export type Tree = Scalar | readonly Tree[] | Names;
export type Names = ReadonlyMap<string, Tree>;

/** Told apart from a text: it needs no quotes. */
export class Plain {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

type Scalar = string | Plain;

const PLAIN: ScalarTag = {
  tag: '!plain',
  default: true,
  identify: (value) => value instanceof Plain,
  resolve: (text) => new Plain(text),
  stringify: ({ value }) => (value as Plain).text,
};

/** Characters that a terminal acts on or hides, or that YAML forbids. */
const UNPRINTABLE = /(?![\t\n])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\ufffe\uffff]/gu;
/**
 * Strings that some parsers read differently without quotes: YAML 1.1's merge and value keys, a tab
 * outside a block, and a block that starts with white space.
 */
const AMBIGUOUS = /^(<<|=)$|^[^\n]*\t[^\n]*$|^(?=\s)[^\n]*\n/;

/** The library's own quoting leaves C1 controls and format characters as they are. */
const QUOTED: ScalarTag = {
  tag: '!quoted',
  default: true,
  identify: (value) => typeof value === 'string' && (!isPrintable(value) || AMBIGUOUS.test(value)),
  resolve: (text) => text,
  stringify: ({ value }) => quoted(String(value)),
};

export function yamlText(tree: Tree): string {
  // Parsers disagree on the indentation of a block that is a whole document.
  if (typeof tree === 'string' && tree.includes('\n')) return quoted(tree);
  const options = {
    // kubectl reads YAML 1.1, in which `yes` and `on` are booleans.
    compat: 'yaml-1.1',
    customTags: (tags: Tags): Tags => [QUOTED, ...tags, PLAIN],
    aliasDuplicateObjects: false,
  };
  return new Document(tree, options).toString({ indentSeq: false, lineWidth: 0 }).slice(0, -1);
}

/** Tabs and line feeds count as printable. */
export function isPrintable(text: string): boolean {
  return text.search(UNPRINTABLE) < 0;
}

function quoted(text: string): string {
  return JSON.stringify(text).replace(UNPRINTABLE, (character) => {
    const digits = (character.codePointAt(0) ?? 0).toString(16);
    return digits.length > 4 ? `\\U${digits.padStart(8, '0')}` : `\\u${digits.padStart(4, '0')}`;
  });
}
