// The files of the manual: the README, the pages in docs/, and whatever they link to, so that no link
// is a dead end. Only files of the npm package qualify, because the console serves them without a login.
//
//   node tools/build/manual-sources.mjs    prints their paths, for the container image
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { pathToFileURL } from 'node:url';
import { MANIFEST, ROOT } from './install.mjs';

const RELATIVE_LINK = /\]\(([^\s:)#]+)[#)\s]/g;

/** Sorted paths from the root, with `/`. The time of a folder shows that a file was renamed or deleted. */
export function manualSources() {
  const files = new Set();
  const folders = new Set();
  const due = new Set(['README.md', 'docs']);
  for (const path of due) {
    const status = isPackaged(path) && statSync(join(ROOT, path), { throwIfNoEntry: false });
    if (!status) continue;
    const isFolder = status.isDirectory();
    (isFolder ? folders : files).add(path);
    for (const next of isFolder ? entriesOf(path) : linksOf(path)) due.add(next);
  }
  return { files: [...files].sort(), folders: [...folders].sort() };
}

function isPackaged(path) {
  return MANIFEST.files.some((entry) => path === entry || path.startsWith(`${entry}/`));
}

/** Editors keep their temporary files beside the pages. */
function entriesOf(folder) {
  return readdirSync(join(ROOT, folder))
    .filter((name) => /^\w[\w.-]*$/.test(name))
    .map((name) => posix.join(folder, name));
}

function linksOf(path) {
  if (!path.endsWith('.md')) return [];
  const links = readFileSync(join(ROOT, path), 'utf8').matchAll(RELATIVE_LINK);
  return Array.from(links, ([, link]) => posix.join(path, '..', link).replace(/\/$/, ''));
}

if (process.argv[1] !== undefined && import.meta.url === pathToFileURL(process.argv[1]).href)
  console.log(manualSources().files.join('\n'));
