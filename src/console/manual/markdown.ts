// Parses a page with marked, and divides it into sections that have GitHub's anchors.
//
// Only marked's tokens are used, never its HTML. Raw HTML in a page is text, and a comment is nothing.

import Slugger, { slug } from 'github-slugger';
import { Lexer, type MarkedToken, type Token, type Tokens } from 'marked';

export interface Section {
  /** Undefined for what precedes the first heading. */
  readonly heading: Tokens.Heading | undefined;
  readonly title: string;
  readonly anchor: string;
  readonly blocks: Token[];
}

export interface ManualPage {
  readonly path: string;
  readonly title: string;
  readonly sections: readonly Section[];
}

/** marked resolves numeric character references, and leaves named ones to the browser's parser. */
const ENTITIES: Readonly<Record<string, string>> = {
  '&amp;': '&',
  '&lt;': '<',
  '&gt;': '>',
  '&quot;': '"',
  '&apos;': "'",
  '&nbsp;': '\u00a0',
};
const INLINE_PARENTS = new Set(['paragraph', 'heading', 'text', 'strong', 'em', 'del', 'link']);

export function parsePage(path: string, markdown: string): ManualPage {
  const slugger = new Slugger();
  const sections: Section[] = [];
  for (const token of known(Lexer.lex(markdown))) {
    if (token.type === 'heading') {
      const title = plainText(token.tokens);
      sections.push({ heading: token, title, anchor: slugger.slug(title), blocks: [] });
    } else if (sections.length > 0) sections[sections.length - 1].blocks.push(token);
    else sections.push({ heading: undefined, title: '', anchor: '', blocks: [token] });
  }
  const title = sections.find(({ heading }) => heading?.depth === 1)?.title ?? path;
  return { path, title, sections };
}

/** `name` is an anchor, or the text of a heading, as a message cites it. */
export function findSection({ sections }: ManualPage, name: string): Section | undefined {
  const wanted = slug(name);
  return sections.find(({ anchor }) => anchor === wanted);
}

/** Without extensions, marked produces only its own kinds of tokens. */
export function known(tokens: readonly Token[]): readonly MarkedToken[] {
  return tokens as readonly MarkedToken[];
}

/** What the reader sees of these tokens. */
export function plainText(tokens: readonly Token[]): string {
  return known(tokens).map(textOf).join('');
}

/** All links in these tokens, in the order of the page. */
export function linksIn(tokens: readonly Token[]): (Tokens.Link | Tokens.Image)[] {
  return known(tokens).flatMap((token) => {
    const inner = childrenOf(token).flatMap(linksIn);
    return token.type === 'link' || token.type === 'image' ? [token, ...inner] : inner;
  });
}

function textOf(token: MarkedToken): string {
  const children = childrenOf(token);
  if (children.length > 0) {
    const text = children.map(plainText).join(token.type === 'table' ? ' · ' : '\n');
    return INLINE_PARENTS.has(token.type) ? text : `${text}\n`;
  }
  switch (token.type) {
    case 'text':
      return token.text.replace(/&\w+;/g, (entity) => ENTITIES[entity] ?? entity);
    case 'html':
      return token.text.replace(/<!--[\s\S]*?(-->|$)/g, '');
    case 'code':
      return `\n${token.text}\n`;
    case 'codespan':
    case 'escape':
      return token.text;
    default:
      return '\n';
  }
}

/** One list of tokens for each cell or item. */
function childrenOf(token: MarkedToken): Token[][] {
  if (token.type === 'table') return [token.header, ...token.rows].flat().map((one) => one.tokens);
  if (token.type === 'list') return token.items.map((item) => item.tokens);
  return 'tokens' in token && token.tokens !== undefined ? [token.tokens] : [];
}
