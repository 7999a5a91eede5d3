// The programs of a page are one: block for block it waits for its turn, and what one has declared
// the next may use. types.test.ts checks their types.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import type { Block } from './blocks.js';
import { MARK } from './shell.js';

const HEAD = `import { createInterface } from 'node:readline';
const pageTurns = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
await pageTurns.next();
`;
const TURN = `console.log('${MARK}');\nawait pageTurns.next();\n`;

export function isProgram({ language, way }: Block): boolean {
  return language !== 'sh' && (way === 'run' || way === 'terminal');
}

/** Writes it to the folder and gives its path. */
export function writeProgram(blocks: readonly Block[], folder: string): string {
  const path = join(folder, 'program-of-the-page.mjs');
  const text = HEAD + blocks.map((block) => block.text).join(TURN) + TURN;
  writeFileSync(path, transformSync(text, { loader: 'ts', target: 'node20' }).code);
  return path;
}
