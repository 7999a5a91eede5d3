// What a page tells its reader to do, block by block. The word behind the language says how:
//
//   ```sh                 runs, in the order of the page; behind `# →` stands what it prints, `…` for
//                         anything. A one-line command that ends with `# exits with N` must do so, and
//                         its stderr counts as printed.
//   ```sh &               goes on in a terminal of its own
//   ```sh each            lines that start a server: one after the other
//   ```sh not run: WHY    is held against what it names (command-words.ts)
//   ```js                 a part of the page's one program, with `// →`; like `ts`, it must compile as strict TypeScript
//   ```yaml FILE          is a file that lies there from the start
//
// Blocks inside an HTML comment are hidden. They may cause a fault, wait or check a result, but create
// nothing that a visible command uses unless the page tells the reader to have it (hidden.test.ts).
// The production pages reach their machines with `ssh m1 …` (hosts.ts).
// `<!-- Ctrl-C -->` ends whatever goes on. All other blocks are to be looked at.

import assert from 'node:assert/strict';

export type Way = 'run' | 'terminal' | 'each' | 'words' | 'file' | 'end';

export interface Block {
  readonly way: Way;
  readonly language: string;
  /** Where its text begins, as an editor counts. */
  readonly line: number;
  readonly text: string;
  /** What it prints. */
  readonly printed: readonly string[];
  /** The name of a file; why something is not run. */
  readonly word: string;
  /** Whether it is inside an HTML comment. */
  readonly isHidden: boolean;
}

const STEP = /^```(\S*) *(.*)\n([\s\S]*?)^```$|^<!-- Ctrl-C -->$/gm;
const COMMANDS = new Set(['sh', 'js', 'ts']);
const PRINTED = /(?:#|\/\/) → (.*)$/gm;
const FAILING = /^(.*\S) +# exits with (\d+)$/gm;
const NOT_RUN = /^not run: (.+)$/;
const FILE = /^[\w-]+\.\w+$/;

function wayOf(language: string, words: string): { way: Way; word: string } | undefined {
  const word = NOT_RUN.exec(words)?.[1];
  if (word !== undefined) return { way: 'words', word };
  if (FILE.test(words)) return { way: 'file', word: words };
  if (!COMMANDS.has(language)) return undefined;
  if (words === '') return { way: 'run', word: '' };
  if (words === '&') return { way: 'terminal', word: '' };
  if (words === 'each' && language === 'sh') return { way: 'each', word: '' };
  return assert.fail(`no block is '${language} ${words}'`);
}

function printedBy(text: string): string[] {
  return [...text.matchAll(PRINTED)].map(([, line = '']) => line);
}

/** The block as a script for `bash -e`. */
export function scriptText(text: string): string {
  return text.replace(
    FAILING,
    'status=0; { $1; } 2>&1 || status=$$?; [ $$status = $2 ] || { echo "exit status $$status" >&2; false; }',
  );
}

export function blocksOf(page: string): Block[] {
  return [...page.matchAll(STEP)].flatMap((match): Block[] => {
    const [, language, words = '', text = ''] = match;
    const before = page.slice(0, match.index);
    const line = before.split('\n').length + 1;
    const isHidden = before.lastIndexOf('<!--') > before.lastIndexOf('-->');
    const common = { language: language ?? '', line, text, isHidden };
    if (language === undefined) return [{ ...common, way: 'end', printed: [], word: '' }];
    const how = wayOf(language, words);
    return how === undefined ? [] : [{ ...common, ...how, printed: printedBy(text) }];
  });
}
