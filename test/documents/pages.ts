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

/** Pages that a reader follows in this order, in one shell and with the same servers. */
const SEQUENCES: readonly (readonly string[])[] = [
  ['docs/start/GETTING_STARTED.md', 'docs/start/TOUR.md'],
];

/** The pages that run together with `name`, in order. */
export function sequenceOf(name: string): readonly string[] {
  return SEQUENCES.find((names) => names.includes(name)) ?? [name];
}
