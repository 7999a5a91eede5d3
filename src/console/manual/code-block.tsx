// A code block of a page, with syntax colouring and a Copy button.

import type { VNode } from 'preact';
import tokenize from '../format/syntax.js';
import 'prismjs/components/prism-bash.js';
import 'prismjs/components/prism-clike.js';
import 'prismjs/components/prism-javascript.js';
import 'prismjs/components/prism-typescript.js';
import 'prismjs/components/prism-protobuf.js';
import { spans } from '../ui/code.js';
import { Pre } from '../ui/controls.js';
import { CopyButton } from '../ui/copy.js';

/** The language of a fence, or the extension of a file, to Prism's grammar. */
const GRAMMARS: ReadonlyMap<string, string> = new Map([
  ['sh', 'bash'],
  ['console', 'bash'],
  ['js', 'javascript'],
  ['mjs', 'javascript'],
  ['ts', 'typescript'],
  ['typescript', 'typescript'],
  ['json', 'json'],
  ['yaml', 'yaml'],
  ['yml', 'yaml'],
  ['proto', 'protobuf'],
]);

/** `info` follows the fence: the language, and annotations for the tests of the manual. */
export function CodeBlock({ text, info = '' }: { text: string; info?: string }): VNode {
  const [language] = info.split(' ');
  const grammar = GRAMMARS.get(language);
  return (
    <figure class="code-block">
      <Pre>{grammar === undefined ? text : spans(tokenize(text, grammar))}</Pre>
      <CopyButton text={text} />
    </figure>
  );
}
