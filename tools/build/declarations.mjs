// Finds the type declarations that a package must ship.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The entry files and all that they import, as paths relative to `folder`. */
export function reachableDeclarations(folder, entries) {
  const seen = new Set(entries);
  for (const name of seen) {
    const text = readFileSync(join(folder, name), 'utf8');
    for (const [, target] of text.matchAll(/(?:from|import\()\s*['"](\.[^'"]+)\.js['"]/g)) {
      seen.add(join(dirname(name), `${target}.d.ts`));
    }
  }
  return [...seen];
}
