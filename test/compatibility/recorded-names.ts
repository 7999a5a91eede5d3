// The public names of the newest recorded release. Earlier releases have only their stored data.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RELEASES } from '../harness/stored-data.js';

export const NAMES_FILE = 'names.txt';

const { compare } = new Intl.Collator('en', { numeric: true });
export const NEWEST_RELEASE = readdirSync(RELEASES).sort(compare).at(-1);

/** The names of that release that the next one removes. Its user docs must not show them. */
export const REMOVED_NAMES: readonly string[] = [];

export function recordedNames(): string[] {
  return readFileSync(join(RELEASES, NEWEST_RELEASE, NAMES_FILE), 'utf8')
    .trimEnd()
    .split('\n');
}
