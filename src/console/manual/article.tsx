// Renders a page. Tokens become elements, never HTML, so nothing in a page can run.

import type { Token, Tokens } from 'marked';
import { type ComponentChildren, createElement, type VNode } from 'preact';
import { manualHash } from '../ui/place.js';
import { CodeBlock } from './code-block.js';
import type { Manual, Target } from './manual.js';
import { known, type ManualPage, plainText, type Section } from './markdown.js';

type Resolve = (href: string) => Target;

const TAGS = {
  paragraph: 'p',
  blockquote: 'blockquote',
  strong: 'strong',
  em: 'em',
  del: 'del',
} as const;

/** The prefix keeps a heading from taking the ID of one of the console's own elements. */
export function elementIdOf({ anchor }: Section): string {
  return `section-${anchor}`;
}

export function Article({ manual, page }: { manual: Manual; page: ManualPage }): VNode {
  const { path, sections } = page;
  const resolve: Resolve = (href) => manual.resolve(page, href);
  return (
    <article>
      <p class="quiet mono">{path}</p>
      {sections.map((section) => (
        <section key={section.anchor} id={elementIdOf(section)} tabIndex={-1}>
          {section.heading && (
            <header>
              {headingView(section.heading, resolve)}
              <a
                href={manualHash({ path, section: section.anchor })}
                aria-label={`Link to ${section.title}`}
              >
                #
              </a>
            </header>
          )}
          {views(section.blocks, resolve)}
        </section>
      ))}
    </article>
  );
}

function views(tokens: readonly Token[], resolve: Resolve): ComponentChildren[] {
  return known(tokens).map((token) => {
    switch (token.type) {
      case 'paragraph':
      case 'blockquote':
      case 'strong':
      case 'em':
      case 'del':
        return createElement(TAGS[token.type], null, views(token.tokens, resolve));
      case 'heading':
        return headingView(token, resolve);
      case 'list':
        return listView(token, resolve);
      case 'table':
        return tableView(token, resolve);
      case 'link':
        return linkView(token, resolve);
      case 'image':
        return imageView(token, resolve);
      case 'code':
        return <CodeBlock text={token.text} info={token.lang} />;
      case 'codespan':
        return <code>{textViews(token.text)}</code>;
      case 'br':
      case 'hr':
        return createElement(token.type, null);
      case 'checkbox':
        return token.checked ? '☑ ' : '☐ ';
      case 'text':
        return token.tokens ? views(token.tokens, resolve) : textViews(plainText([token]));
      default:
        return plainText([token]);
    }
  });
}

/** Browsers may break a line after any hyphen, so a flag's dashes are tied to its first word. */
function textViews(text: string): ComponentChildren {
  return text
    .split(/((?<![\w-])--?\w+)/)
    .map((part, at) => (at % 2 === 0 ? part : createElement('span', { class: 'dashes' }, part)));
}

/** The console's own heading is the h1. */
function headingView({ depth, tokens }: Tokens.Heading, resolve: Resolve): ComponentChildren {
  return createElement(`h${Math.min(6, depth + 1)}`, null, views(tokens, resolve));
}

function listView({ ordered, start, items }: Tokens.List, resolve: Resolve): VNode {
  const children = items.map(({ tokens }, at) => <li key={at}>{views(tokens, resolve)}</li>);
  return ordered ? <ol start={Number(start)}>{children}</ol> : <ul>{children}</ul>;
}

function tableView({ header, rows }: Tokens.Table, resolve: Resolve): VNode {
  const cellView = ({ header: isHeader, align, tokens }: Tokens.TableCell): ComponentChildren =>
    createElement(isHeader ? 'th' : 'td', { 'data-align': align }, views(tokens, resolve));
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
    <div class="table" tabIndex={0}>
      <table>
        <thead>
          <tr>{header.map(cellView)}</tr>
        </thead>
        <tbody>
          {rows.map((cells, at) => (
            <tr key={at}>{cells.map(cellView)}</tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function linkView({ href, tokens }: Tokens.Link, resolve: Resolve): ComponentChildren {
  const target = resolve(href);
  const children = views(tokens, resolve);
  if (target.kind === 'page') return <a href={manualHash(target)}>{children}</a>;
  if (target.kind === 'missing') return [children, ` (${href})`];
  return (
    <a href={target.url} target="_blank" rel="noreferrer">
      {children}
    </a>
  );
}

/** The content security policy allows only the member's own images. */
function imageView({ href, tokens }: Tokens.Image, resolve: Resolve): ComponentChildren {
  const target = resolve(href);
  const description = plainText(tokens);
  return target.kind === 'image' ? <img src={target.url} alt={description} /> : description;
}
