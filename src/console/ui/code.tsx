// Text with syntax colouring, an editor for it, and the difference between two values.
//
// The editor is a native textarea over a coloured copy of its text, so undo, input methods and
// screen readers work as usual. Tokens become elements, never HTML.

import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { TokenStream } from 'prismjs';
import { inOrder } from '../format/bytes.js';
import { type DiffLine, diffLines } from '../../format/line-diff.js';
import { countOf } from '../format/quantities.js';
import type tokenize from '../format/syntax.js';
import { isSecret, valueTexts } from '../format/value-text.js';
import { Button, Pre } from './controls.js';

const COLOURED_CHARACTERS_MAX = 50_000;
const CONTEXT_LINES = 3;
const LINE_TAGS = { same: 'span', gone: 'del', new: 'ins' } as const;

function languageOf(text: string): string | undefined {
  if (text.length > COLOURED_CHARACTERS_MAX) return undefined;
  if (/^\s*[[{]/.test(text)) return 'json';
  return /^[\w.-]+:(\s|$)/m.test(text) ? 'yaml' : undefined;
}

export function spans(tokens: TokenStream): ComponentChildren {
  if (typeof tokens === 'string') return tokens;
  if (Array.isArray(tokens)) return tokens.map(spans);
  return <span data-token={tokens.type}>{spans(tokens.content)}</span>;
}

export function Coloured({ text }: { text: string }): ComponentChildren {
  const [syntax, setSyntax] = useState<{ default: typeof tokenize }>();
  const language = languageOf(text);
  useEffect(() => {
    // If the chunk does not load, the text stays plain.
    if (language) import('../format/syntax.js').then(setSyntax, () => undefined);
  }, [language]);
  return useMemo(
    () => (syntax && language ? spans(syntax.default(text, language)) : text),
    [syntax, text],
  );
}

export function CodeEditor({
  text,
  onInput,
}: {
  text: string;
  onInput: (text: string) => void;
}): VNode {
  return (
    <div class="code-editor">
      <div>
        <div class="mirror" aria-hidden="true">
          <Coloured text={`${text}\n`} />
        </div>
        <textarea
          aria-label="Value"
          placeholder="Value"
          spellcheck={false}
          value={text}
          onInput={(event) => onInput(event.currentTarget.value)}
        />
      </div>
    </div>
  );
}

export function Diff({ before, after }: { before?: Uint8Array; after?: Uint8Array }): VNode {
  const lines = useMemo(() => folded(compare(before, after)).map(lineView), [before, after]);
  return (
    <SecretGuard before={before} after={after}>
      <Pre class="diff">{lines}</Pre>
    </SecretGuard>
  );
}

/** If either value is a Kubernetes Secret, renders its children only after the user asks. */
export function SecretGuard({
  before,
  after,
  children,
}: {
  before?: Uint8Array;
  after?: Uint8Array;
  children: ComponentChildren;
}): ComponentChildren {
  const [isShown, setShown] = useState(false);
  const hasSecret = useMemo(() => isSecret(before) || isSecret(after), [before, after]);
  if (!hasSecret) return children;
  return (
    <>
      <div class="actions">
        <Button onClick={() => setShown(!isShown)}>{isShown ? 'Hide' : 'Show'} Secret</Button>
      </div>
      {isShown && children}
    </>
  );
}

/** Compares in the most readable format that both values have. */
function compare(...values: (Uint8Array | undefined)[]): DiffLine[] {
  const [old, now] = values.map((value) => (value?.length ? valueTexts(value) : undefined));
  const format = (now ?? old)?.formats.find((one) => old?.formats.includes(one) ?? true) ?? 'hex';
  const lines = diffLines(old?.textAs(format) ?? '', now?.textAs(format) ?? '');
  if (lines.at(-1)?.kind === 'same' && lines.at(-1)?.text === '') lines.pop();
  return lines;
}

/** Replaces each long run of equal lines with its length. */
function folded(lines: readonly DiffLine[]): (DiffLine | number)[] {
  const isNear = new Uint8Array(lines.length);
  for (const [i, { kind }] of lines.entries()) {
    if (kind !== 'same') isNear.fill(1, Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1);
  }
  const shown: (DiffLine | number)[] = [];
  for (const [i, line] of lines.entries()) {
    const last = shown.at(-1);
    if (isNear[i] === 1) shown.push(line);
    else if (typeof last === 'number') shown[shown.length - 1] = last + 1;
    else shown.push(1);
  }
  return shown;
}

function lineView(line: DiffLine | number): VNode {
  if (typeof line === 'number') return <i>{`${countOf(line, 'unchanged line')}\n`}</i>;
  const Tag = LINE_TAGS[line.kind];
  return <Tag>{`${inOrder(line.text)}\n`}</Tag>;
}
