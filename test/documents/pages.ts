// The Markdown pages of the repository, as paths from its root.

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../harness/oracles.js';

export function pagesIn(folder: string, recursive = false): string[] {
  return readdirSync(join(ROOT, folder), { recursive, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => join(folder, name));
}

export const MANUAL: readonly string[] = pagesIn('docs', true);
