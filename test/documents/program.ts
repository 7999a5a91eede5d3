// The programs of a page are one: block for block it waits for its turn, and what one has declared
// the next may use. Those in TypeScript are checked for types as a reader's would be.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { ROOT } from '../harness/oracles.js';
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

/** As if the package were installed, with its types from the source. */
export async function checkTypes(blocks: readonly Block[], folder: string): Promise<void> {
  const file = join(folder, 'types-of-the-page.mts');
  writeFileSync(file, blocks.map((block) => block.text).join(''));
  const config = join(folder, 'types-of-the-page.json');
  const paths = {
    'etcd-ts/client': [join(ROOT, 'src', 'client', 'client.ts')],
    'etcd-ts/raft': [join(ROOT, 'src', 'raft', 'raft.ts')],
    'etcd-ts/embed': [join(ROOT, 'src', 'embed', 'etcd.ts')],
  };
  const typeRoots = [join(ROOT, 'node_modules', '@types')];
  const compilerOptions = { incremental: false, tsBuildInfoFile: null, paths, typeRoots };
  const text = { extends: join(ROOT, 'tsconfig.json'), compilerOptions, include: [file] };
  writeFileSync(config, JSON.stringify(text));
  const tsc = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
  const child = spawn(process.execPath, [tsc, '-p', config], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let complaints = '';
  child.stdout.on('data', (bytes: Buffer) => {
    complaints += bytes.toString();
  });
  const [status] = await once(child, 'close');
  assert.equal(status, 0, complaints);
}
