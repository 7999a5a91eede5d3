// The files of the web console, in dist/bin/console/. The server's bundles inline them.
// One script and one style sheet for all browsers since 2022, small enough to be there at once.

import { cpSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

const COPIED = ['index.html', 'icon.svg'];

/** Every file that it is made of. */
export function consoleSources(root) {
  const folder = join(root, 'src', 'console');
  return readdirSync(folder, { recursive: true }).map((name) => join(folder, name));
}

export async function buildConsole(root, build) {
  const from = join(root, 'src', 'console');
  const to = join(root, 'dist', 'bin', 'console');
  const builtMs = statSync(join(to, 'console.js'), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (consoleSources(root).every((path) => statSync(path).mtimeMs < builtMs)) return;
  mkdirSync(to, { recursive: true });
  for (const name of COPIED) cpSync(join(from, name), join(to, name));
  await build({
    entryPoints: { console: join(from, 'main.ts') },
    outdir: to,
    bundle: true,
    format: 'esm',
    target: ['chrome100', 'firefox100', 'safari15.4'],
    minify: true,
    charset: 'utf8',
    legalComments: 'none',
    logLevel: 'error',
  });
  await build({
    entryPoints: [join(from, 'console.css')],
    outdir: to,
    target: ['chrome100', 'firefox100', 'safari15.4'],
    minify: true,
    logLevel: 'error',
  });
}
